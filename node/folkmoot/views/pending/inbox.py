"""The inbox: what is waiting for one member, the most urgent first.

It is ordered by what matters to people: first anything that could let a stranger act in a member's name, then what ends
soon, then what changed after they answered.
"""

from collections.abc import Collection, Iterator
from datetime import tzinfo
from typing import Final

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.pending.feature import ActionRequest, PendingItem
from folkmoot.views.pending.registry import find_open_requests, load_item_kinds
from folkmoot.views.queries.news_times import NewsTimes
from folkmoot.views.schemas import PersonAnswer
from folkmoot.views.schemas.pending import TurnAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import Membership, format_operation_id, parse_operation_id
from folkmoot_protocol.time_units import DAY_MS

QUIET_MS: Final = 30 * DAY_MS
"""The time in ms after which pages and emails stop asking about a proposal that no one has answered."""
_URGENT_PERIOD_MS: Final = DAY_MS
"""The time before the end of a vote at which it moves up the list, in ms."""


def list_inbox_items(
    service: CouncilSource,
    council: Council,
    me: bytes | None,
    seen: int = 0,
    *,
    zone: tzinfo | None = None,
    only: Collection[str] | None = None,
    each: bool = False,
) -> list[TurnAnswer]:
    """List the votes, questions and tasks that the membership `me` is asked about, or any member if it is None.

    seen: when they last looked (ms). Notices that only inform are left out if they were here by then.
    zone: the time zone in which days begin; None for the computer's own.
    only: restrict the list to these kinds (`ItemKind`).
    each: list every item that needs a command of its own. Otherwise, the first item on a page stands for all there.
    """
    names = PeopleNames(service, council)
    now = service.clock()
    times = NewsTimes(service, seen)
    items, cached = find_open_requests(service, council, times.start, zone, only)
    pairs = [(item, request) for item in items for request in _find_request(item, me, times)]
    last_id_by_kind = {request.kind: item.id for item, request in pairs}
    entries = list[TurnAnswer]()
    for item, request in pairs:
        if (only is None or request.kind in only) and not (
            request.together and last_id_by_kind[request.kind] != item.id
        ):
            entry = cached.get((id(item), id(request)))
            if entry is None:
                with service.faults.isolate("features", f"a pending item of the kind {request.kind}"):
                    entry = _build_inbox_item(council, names, item, request, now)
                    if not load_item_kinds()[request.kind].vote:  # Votes are not cached, since their urgency changes.
                        cached[id(item), id(request)] = entry
            if entry is not None:
                entries.append(entry)
    entries.sort(key=lambda entry: (entry.urgency, entry.until or entry.time, entry.id))
    separate_ids = {item.id for item, _ in pairs if each and item.has_own_command and item.page}
    shared_pages = {item.page for item, _ in pairs if item.page and item.id not in separate_ids}
    first_by_page = {entry.page: entry for entry in reversed(entries) if entry.page in shared_pages}
    return [entry for entry in entries if entry.id in separate_ids or first_by_page.get(entry.page, entry) is entry]


def list_votes_to_cast(service: CouncilSource, council: Council, me: bytes) -> list[TurnAnswer]:
    """List the inbox items that ask the member `me` to cast a vote, the earliest deadline first."""
    entries = list_inbox_items(
        service, council, me, only=[name for name, kind in load_item_kinds().items() if kind.vote]
    )
    return sorted(entries, key=lambda entry: (entry.until or 0, entry.id))


def falls_due(kind: str) -> bool:
    """Return `ItemKind.falls_due`, or False for an unknown kind."""
    found = load_item_kinds().get(kind)
    return found is not None and found.falls_due


def _find_request(item: PendingItem, me: bytes | None, times: NewsTimes) -> Iterator[ActionRequest]:
    """Yield at most one request: what a pending item asks of the member `me`, or of any member if `me` is None.

    Requests that only inform are skipped unless they are news.
    """
    for request in item.requests:
        is_asked = request.members if me is None else me in request.members
        if is_asked and (not request.fresh or times.is_new(request.time, falls_due=falls_due(request.kind))):
            yield request
            return


def _build_inbox_item(
    council: Council, names: PeopleNames, item: PendingItem, request: ActionRequest, now: int
) -> TurnAnswer:
    kind = load_item_kinds()[request.kind]
    urgency = kind.urgency if request.urgency is None else request.urgency
    if kind.vote and item.until is not None and item.until - now < _URGENT_PERIOD_MS:
        urgency = 2
    return TurnAnswer(
        kind=request.kind,
        urgency=urgency,
        council=format_operation_id(council.id),
        council_name=collapse_spaces(council.charter.name),
        id=item.id,
        title=item.title,
        words=request.words,
        who=request.by
        if request.by is None or isinstance(request.by, PersonAnswer)
        else names.person(Membership(request.by)),
        time=request.time,
        until=item.until,
        latest_end=item.latest_end,
        agree=item.agree,
        needed=item.needed,
        how=item.how,
        idle=item.idle,
        warning=item.warning,
        lead=item.lead,
        version=None if request.version is None else format_operation_id(request.version),
        says=request.says or kind.says,
        can=list(kind.can),
        page=request.page
        or item.page
        or kind.page.format(id=item.id)
        or _get_item_page(council, parse_operation_id(item.id)),
        command=collapse_spaces(kind.command.format(id=item.id, how=item.how or "")),
        section=kind.section or ("news" if request.fresh else "waiting"),
    )


def _get_item_page(council: Council, id: bytes) -> str:
    """Return the path of the page of a ballot, proposal or motion, relative to the council's URL, such as `b/ID`."""
    if id in council.ballot_box.ballots:
        prefix = "b"
    elif id in council.discussion.proposals:
        prefix = "p"
    else:
        prefix = "m"
    return f"{prefix}/{format_operation_id(id)}"
