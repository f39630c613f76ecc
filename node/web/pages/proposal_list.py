"""The list "Topics" of everything that is open: votes, questions, proposals, changes to decisions, and talks."""

import math
from collections.abc import Callable, Iterator, Mapping
from functools import partial
from typing import Final, NamedTuple

from litestar import Response, get
from litestar.params import FromQuery
from msgspec.structs import replace

from node.api.messages import status
from node.api.messages.attachments import proposal_title
from node.api.messages.motion_details import format_short_question
from node.api.messages.reader_context import StatusText, capitalize
from node.api.queries import ballots, motions, proposals
from node.api.queries.comments import get_comment_subject
from node.api.queries.councils import count_voters
from node.api.queries.hidden_comments import is_hidden
from node.api.queries.proposal_status import ProposalStatuses
from node.api.queries.rules_and_tasks import is_rule
from node.api.queries.seat_status import list_seat_standings
from node.api.queries.suggestions import is_base_erased, list_suggestions
from node.api.queries.twins import group_twins
from node.api.schemas.ballots import BallotLine
from node.pending.feature import ItemKind, PendingItem
from node.pending.registry import list_pending_items, load_item_kinds
from node.web.components.counting_status import get_counting_status
from node.web.components.pending_items import QUIET_MS, list_waiting
from node.web.components.talks import build_talk_heading
from node.web.components.unread_comments import describe_unread
from node.web.rendering import get_reader, render_page
from node.web.visits import Visit, VisitDependency
from protocol.council.council import Council
from protocol.council.discussion.annotations import Annotation
from protocol.council.discussion.proposals import Proposal
from protocol.council.discussion.talks import Talk
from protocol.ids import format_operation_id, parse_operation_id

_PAGE_ROWS: Final = 50
"""The number of rows on one page of the list."""
_COUNTED_STATES: Final = frozenset({"agreed", "new", "open"})
"""States in which a proposal or motion only needs more people who agree."""


class _Row(NamedTuple):
    """A row in the list "Topics" of everything that is open, with a dot for each person.

    answered: how many have answered, or agree.
    people: the number of people who are asked, 0 for no dots.
    needed: how many of them have to answer, None for all.
    unread: what is new for the reader, such as `2 new comments`.
    """

    title: str | None
    words: str
    address: str
    answered: int = 0
    people: int = 0
    needed: int | None = None
    suggestions: int = 0
    unread: str = ""


class _OpenItem(NamedTuple):
    """A vote, question, proposal or motion that is open. Its row is only built when it is shown.

    until, time: when it ends and when it began, ms. For a talk, `time` is that of its last comment.
    is_quiet: whether no one has answered or commented for a month.
    """

    until: float
    time: int
    id: str
    build_row: Callable[[], _Row]
    is_quiet: bool = False
    is_talk: bool = False


@get("/c/{council:str}/proposals", sync_to_thread=False)
def show_proposals(visit: VisitDependency, after: FromQuery[int] = 0) -> Response[str]:
    """Show everything that is open, in the same order as on the home page.

    Items that end soon come first, then the oldest, then talks with the latest comments. Those that no one has answered
    for a month come last.

    after: how many rows earlier pages have shown.
    """
    start = max(after, 0)
    discussed = _map_discussed(visit.council, get_reader(visit).now - QUIET_MS)
    items = [*_list_votes(visit), *_list_questions(visit), *_list_motions(visit, discussed)]
    items += [*_list_proposals(visit, discussed), *_list_talks(visit, discussed)]
    items.sort(key=_get_rank)
    waiting = {item.id for item_visit, item in list_waiting(visit) if item_visit is visit}
    rows = visit.service.faults.build_each(
        "features",
        "a line under Topics",
        items[start : start + _PAGE_ROWS],
        lambda item: (_build_row(visit, item), item.id in waiting, item.is_quiet),
    )
    return render_page(
        visit,
        "proposal_list.html",
        "proposals",
        rows=[(row, is_waiting) for row, is_waiting, is_quiet in rows if not is_quiet],
        quiet=[(row, is_waiting) for row, is_waiting, is_quiet in rows if is_quiet],
        number_quiet=sum(item.is_quiet for item in items),
        next=start + _PAGE_ROWS if len(items) > start + _PAGE_ROWS else None,
    )


def _build_row(visit: Visit, item: _OpenItem) -> _Row:
    id = parse_operation_id(item.id)
    is_ours = id in visit.council.dag.rows  # A vote of a parent council is discussed there.
    return item.build_row()._replace(unread=describe_unread(visit, id) if is_ours else "")


def _get_rank(item: _OpenItem) -> tuple[int, float, int, str]:
    if item.is_quiet or item.is_talk:
        return 1 + item.is_quiet, item.until, -item.time, item.id
    return 0, item.until, item.time, item.id


def _list_votes(visit: Visit) -> Iterator[_OpenItem]:
    """Yield the open votes of this council, and the open votes of parent councils in which this council takes part."""
    service, council, now = visit.service, visit.council, get_reader(visit).now
    for ballot in ballots.list_running_ballots(service, council):
        if status.is_running(ballot, now):
            build = partial(_build_vote_row, visit, ballot, ballot.title, ballot.committee, f"b/{ballot.ballot}")
            yield _OpenItem(ballot.deadline, ballot.time, ballot.ballot, build)
    for seat in list_seat_standings(service, council) if council.head.parents else ():
        if seat.council == format_operation_id(council.id) and seat.ballot.state == "open":
            ballot = seat.ballot
            build = partial(_build_vote_row, visit, ballot, seat.title, seat.parent_name, f"asked/{ballot.ballot}")
            yield _OpenItem(ballot.deadline, ballot.time, ballot.ballot, build)


def _build_vote_row(visit: Visit, ballot: BallotLine, title: str | None, owner: str | None, page: str) -> _Row:
    """Build a ballot's row in the list "Topics": its title, its deadline or status, and how many have voted.

    owner: the name of the committee or parent council that holds the ballot, if any.
    page: the ballot's path, relative to the council's address.
    """
    reader, (lacks_tellers, needs_administrator) = (
        get_reader(visit),
        get_counting_status(visit.hall.local, visit.council),
    )
    state = status.describe_ballot_status(ballot, reader, off=lacks_tellers, held=needs_administrator)
    text = state.words
    if state.name == "open":
        text = reader.language.gettext("Vote %(until)s", until=reader.language.until(ballot.deadline, reader.now))
    people = ballot.people if state.name in ("open", "extended") else 0
    return _Row(title, f"{owner}: {text}" if owner else text, f"{visit.path}/{page}", ballot.voted, people)


def _list_questions(visit: Visit) -> Iterator[_OpenItem]:
    """Yield the open informal questions, such as quick polls, which decide nothing."""
    for item in list_pending_items(visit.service, visit.council, get_reader(visit).language.zone):
        for request in item.requests[:1]:
            kind = load_item_kinds()[request.kind]
            if kind.is_question and item.until is not None:
                yield _OpenItem(item.until, request.time, item.id, partial(_build_question_row, visit, item, kind))


def _build_question_row(visit: Visit, item: PendingItem, kind: ItemKind) -> _Row:
    reader, asked = get_reader(visit), item.answered.union(*(request.members for request in item.requests))
    until = reader.language.until(item.until or 0, reader.now)
    text = item.requests[0].words or reader.language.gettext("Open for answers %(until)s", until=until)
    return _Row(item.title, text, f"{visit.path}/{kind.page.format(id=item.id)}", len(item.answered), len(asked))


def _list_motions(visit: Visit, discussed: Mapping[bytes, int]) -> Iterator[_OpenItem]:
    """Yield the open motions that are not about the text of a proposal, such as those about offices or rules."""
    council, pages = visit.council, set[str]()
    pending, since = council.pending().motions, get_reader(visit).now - QUIET_MS
    for item in list_pending_items(visit.service, council, get_reader(visit).language.zone):
        id, page = parse_operation_id(item.id), item.page or f"m/{item.id}"
        if id in pending and not item.is_optional and page not in pages:
            pages.add(page)
            is_discussed = any(twin in discussed for twin in group_twins(council).list_group(id))
            is_quiet = not is_discussed and not _has_recent_assent(council, id, since)
            build = partial(_build_motion_row, visit, id, page)
            yield _OpenItem(math.inf, council.motions[id].time, item.id, build, is_quiet)


def _build_motion_row(visit: Visit, id: bytes, page: str) -> _Row:
    council, reader = visit.council, get_reader(visit)
    motion = motions.build_motion_answer(visit.service, council, visit.names, council.motions[id])
    title = format_short_question(council, visit.names, council.pending().motions[id].effect, reader.language)
    missing = 0 if status.is_short_of_shares(motion) else motion.needed - motion.yes
    text = _describe_support(visit, status.describe_motion_status(motion, reader), missing)
    title = title or capitalize(motion.words, reader.language)
    return _Row(title, text, f"{visit.path}/{page}", motion.yes, count_voters(council), motion.needed)


def _list_proposals(visit: Visit, discussed: Mapping[bytes, int]) -> Iterator[_OpenItem]:
    """Yield the open proposals, proposed changes to decided ones, and texts to which the member councils did not agree."""
    service, council, since = visit.service, visit.council, get_reader(visit).now - QUIET_MS
    standings, suggested = ProposalStatuses(service, council, visit.names), council.beside.suggested

    def is_quiet(proposal: Proposal) -> bool:
        motion_ids = [fact.id for fact in standings.adoptions.get(proposal.id, ())]
        return (
            proposal.id not in discussed
            and all(version.time <= since for version in proposal.versions.values())
            and not any(id in discussed or _has_recent_assent(council, id, since) for id in motion_ids)
            and (
                suggested.keys().isdisjoint(proposal.versions)
                or all(one.time <= since for one, _ in list_suggestions(council, proposal))
            )
        )

    for proposal in proposals.list_open_proposals(council):
        build, time = partial(_build_proposal_row, visit, proposal, standings), proposal.versions[proposal.id].time
        yield _OpenItem(math.inf, time, format_operation_id(proposal.id), build, is_quiet(proposal))
    returned = set[bytes]()
    for id in council.head.referred:
        answer = proposals.build_proposal_answer(service, council, council.talk.proposals[id], brief=True)
        state = status.describe_proposal_status(answer, get_reader(visit))
        if state.name == "returned":
            row = _Row(answer.title, state.words, f"{visit.path}/p/{answer.proposal}")
            returned.add(id)
            yield _OpenItem(math.inf, answer.time, answer.proposal, partial(_Row, *row))
    for id, time in _map_changed_decisions(visit).items():
        if id not in returned:
            proposal = council.talk.proposals[id]
            build = partial(_build_change_row, visit, proposal, standings)
            yield _OpenItem(math.inf, time, format_operation_id(id), build, is_quiet(proposal))


def _map_changed_decisions(visit: Visit) -> dict[bytes, int]:
    """Map the decided proposals that have an open alternative or suggestion to the time of the latest one (ms)."""
    council, changed = visit.council, dict[bytes, int]()
    for version in council.beside.suggested:
        id = council.talk.proposal_of.get(version, b"")
        is_decided = id in council.head.adopted and council.head.adopted[id].version == version
        if is_decided and (suggestions := _list_open_suggestions(council, council.talk.proposals[id])):
            changed[id] = max(one.time for one in suggestions)
    # The pending items are cached, and arranging the versions of all decided proposals again would take long.
    for item in list_pending_items(visit.service, council, get_reader(visit).language.zone):
        if "proposal.amend" in item.can and (id := parse_operation_id(item.id)) in council.head.adopted:
            changed[id] = max(changed.get(id, 0), *(one.time for one in council.talk.proposals[id].versions.values()))
    return changed


def _list_open_suggestions(council: Council, proposal: Proposal) -> list[Annotation]:
    """List the visible suggestions for a proposal. Once it is decided, only those for the decided version count."""
    adopted = council.head.adopted.get(proposal.id)
    return [
        annotation
        for annotation, body in list_suggestions(council, proposal)
        if (adopted is None or body.on == adopted.version)
        and not is_base_erased(council, body)
        and not is_hidden(council, annotation.id)
    ]


def _build_proposal_row(visit: Visit, proposal: Proposal, standings: ProposalStatuses) -> _Row:
    reader, line = get_reader(visit), proposals.build_proposal_line(visit.service, visit.council, standings, proposal)
    if (asked := standings.find_asked(proposal)) is not standings.arrange(proposal).text:  # the text was erased
        title = line.title or proposal_title(visit.service, visit.council, proposal, asked.version)
        line = replace(line, title=title, standing=standings.build_standing(proposal, asked))
    assert line.standing is not None
    agree, needed = len(line.standing.agree), line.standing.needed
    state = status.describe_proposal_status(line, reader)
    text = _describe_support(visit, state, needed - agree)
    if text != state.words:
        text = reader.language.join_parts([reader.language.gettext("Proposal"), text])
    # A vote has a row of its own, and no one can agree to a text that waits for an assembly.
    people = count_voters(visit.council) if line.standing.ballot is None and line.standing.assembly is None else 0
    suggestions = len(_list_open_suggestions(visit.council, proposal))
    return _Row(line.title, text, f"{visit.path}/p/{line.proposal}", agree, people, needed, suggestions)


def _build_change_row(visit: Visit, proposal: Proposal, standings: ProposalStatuses) -> _Row:
    """Build the row of a decided proposal: its decided title, and the support for the leading alternative."""
    council, gettext = visit.council, get_reader(visit).language.gettext
    row = _Row(
        proposal_title(visit.service, council, proposal),
        gettext("Change to a rule") if is_rule(council, proposal.id) else gettext("Change to a decision"),
        f"{visit.path}/p/{format_operation_id(proposal.id)}",
        suggestions=len(_list_open_suggestions(council, proposal)),
    )
    for wording in standings.list_open_alternatives(proposal)[:1]:
        if standings.find_ballot(proposal, wording) is None:
            people = count_voters(council)
            return row._replace(answered=wording.agree, people=people, needed=standings.get_needed(wording))
    return row


def _list_talks(visit: Visit, discussed: Mapping[bytes, int]) -> Iterator[_OpenItem]:
    """Yield the talks. An erased one stays only if there are comments on it."""
    council, now = visit.council, get_reader(visit).now
    for talk in council.talks.said.values():
        if council.talk.thread.get(talk.id) or talk.body.title not in council.erased(talk.id):
            time, build = max(talk.time, discussed.get(talk.id, 0)), partial(_build_talk_row, visit, talk)
            yield _OpenItem(math.inf, time, format_operation_id(talk.id), build, time <= now - QUIET_MS, is_talk=True)


def _build_talk_row(visit: Visit, talk: Talk) -> _Row:
    heading, gettext = build_talk_heading(visit, talk), get_reader(visit).language.gettext
    words = {
        "shown": gettext("Talk"),
        "hidden": gettext("This is hidden"),
        "muted": gettext("You have muted this person"),
        "erased": gettext("This was deleted."),
        "fetching": gettext("This has not arrived yet."),
    }
    return _Row(heading.title, words[heading.state], f"{visit.path}/t/{format_operation_id(talk.id)}")


def _describe_support(visit: Visit, state: StatusText, missing: int) -> str:
    """Return the status line of an open item, such as "2 more needed" if `missing` more members have to agree.

    Return the text of `state` instead if none are missing, if the item is held up by something else, or if the council
    is still forming.
    """
    if missing < 1 or state.name not in _COUNTED_STATES or visit.council.head.forming:
        return state.words
    language = get_reader(visit).language
    return language.ngettext(
        "%(number)s more needed", "%(number)s more needed", missing, number=language.number(missing)
    )


def _map_discussed(council: Council, since: int) -> dict[bytes, int]:
    """Map the proposals, talks and other subjects with comments after `since` to the time of the last one (ms)."""
    return {get_comment_subject(council, id): council.talk.remarks[id].time for id in council.talk.since(since)}


def _has_recent_assent(council: Council, motion: bytes, since: int) -> bool:
    """Return whether someone agreed to a motion after a time (ms)."""
    pending = council.pending().motions.get(motion)
    twins = () if pending is None else council.twins(pending) or [pending]
    return any(council.time_of(id) > since for twin in twins for id in twin.assents)


ROUTES = [show_proposals]
