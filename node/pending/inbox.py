"""The inbox: what is waiting for one member, the most urgent first.

It is ordered by what matters to people: first anything that could let a stranger act in a member's name, then what ends
soon, then what changed after they answered.
"""

from collections.abc import Collection, Iterator
from datetime import tzinfo
from typing import Final

from node.api.messages.people import PeopleNames
from node.api.schemas import PersonAnswer
from node.api.schemas.pending import TurnAnswer
from node.councils.council_service import CouncilService
from node.pending.feature import ActionRequest, PendingItem
from node.pending.registry import find_open_requests, load_item_kinds
from protocol.council.council import Council
from protocol.ids import Membership, format_operation_id, parse_operation_id

_URGENT_PERIOD_MS: Final = 86_400_000
"""The time before the end of a vote at which it moves up the list, in ms."""


def list_inbox_items(
    service: CouncilService,
    council: Council,
    me: bytes | None,
    seen: int = 0,
    *,
    zone: tzinfo | None = None,
    only: Collection[str] | None = None,
) -> list[TurnAnswer]:
    """List the votes, questions and tasks that the membership `me` is asked about, or any member if it is None.

    seen: when they last looked (ms). Notices that only inform are left out if they are older than that.
    zone: the time zone in which days begin; None for the computer's own.
    only: restrict the list to these kinds (`ItemKind`).
    """
    names, now = PeopleNames(service, council), service.clock()
    waits, told = find_open_requests(service, council, seen, zone, only)
    every = [(one, ask) for one in waits for ask in _find_request(one, me, seen)]
    last = {ask.kind: one.id for one, ask in every}
    found = list[TurnAnswer]()
    for one, ask in every:
        if (only is None or ask.kind in only) and not (ask.together and last[ask.kind] != one.id):
            turn = told.get((id(one), id(ask)))
            if turn is None:
                with service.faults.isolate("features", f"a pending item of the kind {ask.kind}"):
                    turn = _build_inbox_item(council, names, one, ask, now)
                    if not load_item_kinds()[ask.kind].vote:  # votes become more urgent with time
                        told[id(one), id(ask)] = turn
            if turn is not None:
                found.append(turn)
    found.sort(key=lambda turn: (turn.urgency, turn.until or turn.time, turn.id))
    together = {one.page for one, _ in every if one.page}
    first = {turn.page: turn for turn in reversed(found) if turn.page in together}
    return [turn for turn in found if first.get(turn.page, turn) is turn]


def list_votes_to_cast(service: CouncilService, council: Council, me: bytes) -> list[TurnAnswer]:
    """List the inbox items that ask the member `me` to cast a vote, the earliest deadline first."""
    found = list_inbox_items(service, council, me, only=[name for name, sort in load_item_kinds().items() if sort.vote])
    return sorted(found, key=lambda turn: (turn.until or 0, turn.id))


def _find_request(item: PendingItem, me: bytes | None, seen: int) -> Iterator[ActionRequest]:
    """Yield at most one request: what a pending item asks of the member `me`, or of any member if `me` is None.

    seen: when the member last looked (ms). Requests that only inform are skipped unless they are newer.
    """
    for ask in item.requests:
        if (ask.members if me is None else me in ask.members) and not (ask.fresh and ask.time <= seen):
            yield ask
            return


def _build_inbox_item(
    council: Council, names: PeopleNames, one: PendingItem, ask: ActionRequest, now: int
) -> TurnAnswer:
    sort = load_item_kinds()[ask.kind]
    urgency = sort.urgency if ask.urgency is None else ask.urgency
    if sort.vote and one.until is not None and one.until - now < _URGENT_PERIOD_MS:
        urgency = 2
    return TurnAnswer(
        kind=ask.kind,
        urgency=urgency,
        council=format_operation_id(council.id),
        council_name=" ".join(council.charter.name.split()),
        id=one.id,
        title=one.title,
        words=ask.words,
        who=ask.by if ask.by is None or isinstance(ask.by, PersonAnswer) else names.person(Membership(ask.by)),
        time=ask.time,
        until=one.until,
        agree=one.agree,
        needed=one.needed,
        how=one.how,
        idle=one.idle,
        says=ask.says or sort.says,
        can=list(sort.can),
        page=one.page or sort.page.format(id=one.id) or _get_item_page(council, parse_operation_id(one.id)),
        command=" ".join(sort.command.format(id=one.id, how=one.how or "").split()),
        section=sort.section or ("news" if ask.fresh else "waiting"),
    )


def _get_item_page(council: Council, id: bytes) -> str:
    """Return the path of the page of a ballot, proposal or motion, relative to the council's URL, such as `b/ID`."""
    sort = "b" if id in council.box.ballots else "p" if id in council.talk.proposals else "m"
    return f"{sort}/{format_operation_id(id)}"
