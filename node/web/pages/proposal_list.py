"""The list "Proposals" of everything that is open: votes, questions, proposals and other motions."""

import math
from collections.abc import Callable, Iterator
from functools import partial
from typing import Final, NamedTuple

from litestar import Response, get
from litestar.params import FromQuery

from node.api.messages import status
from node.api.messages.motion_details import format_short_question
from node.api.messages.reader_context import StatusText, capitalize
from node.api.queries import ballots, motions, proposals
from node.api.queries.proposal_status import ProposalStatuses
from node.api.queries.seat_status import list_seat_standings
from node.api.schemas.ballots import BallotLine
from node.pending.feature import ItemKind, PendingItem
from node.pending.registry import list_pending_items, load_item_kinds
from node.web.components.counting_status import get_counting_status
from node.web.components.pending_items import QUIET_MS, list_waiting
from node.web.rendering import get_reader, render_page
from node.web.visits import Visit, VisitDependency
from protocol.council.council import Council
from protocol.council.discussion.proposals import Proposal
from protocol.ids import format_operation_id, parse_operation_id

_PAGE_ROWS: Final = 50
"""The number of rows on one page of the list."""
_COUNTED_STATES: Final = frozenset({"agreed", "new", "open"})
"""States in which a proposal or motion only needs more people who agree."""


class _Row(NamedTuple):
    """A row in the list "Proposals" of everything that is open, with a dot for each person.

    answered: how many have answered, or agree.
    people: the number of people who are asked, 0 for no dots.
    needed: how many of them have to answer, None for all.
    """

    title: str | None
    words: str
    address: str
    answered: int = 0
    people: int = 0
    needed: int | None = None


class _OpenItem(NamedTuple):
    """A vote, question, proposal or motion that is open. Its row is only built when it is shown.

    until, time: when it ends and when it began, ms.
    is_quiet: whether no one has answered or commented for a month.
    """

    until: float
    time: int
    id: str
    build_row: Callable[[], _Row]
    is_quiet: bool = False


@get("/c/{council:str}/proposals", sync_to_thread=False)
def show_proposals(visit: VisitDependency, after: FromQuery[int] = 0) -> Response[str]:
    """Show everything that is open, in the same order as on the home page.

    Items that end soon come first, then the oldest. Those that no one has answered for a month come last.

    after: how many rows earlier pages have shown.
    """
    start = max(after, 0)
    items = [*_list_votes(visit), *_list_questions(visit), *_list_motions(visit), *_list_proposals(visit)]
    items.sort(key=lambda item: (item.is_quiet, item.until, item.time, item.id))
    waiting = {item.id for item_visit, item in list_waiting(visit) if item_visit is visit}
    rows = visit.service.faults.build_each(
        "features",
        "a line under Proposals",
        items[start : start + _PAGE_ROWS],
        lambda item: (item.build_row(), item.id in waiting, item.is_quiet),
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
    """Build a ballot's row in the list "Proposals": its title, its deadline or status, and how many have voted.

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
    text = item.requests[0].words or capitalize(reader.language.until(item.until or 0, reader.now), reader.language)
    return _Row(item.title, text, f"{visit.path}/{kind.page.format(id=item.id)}", len(item.answered), len(asked))


def _list_motions(visit: Visit) -> Iterator[_OpenItem]:
    """Yield the open motions that are not about the text of a proposal, such as those about offices or rules."""
    council, pages = visit.council, set[str]()
    pending, since = council.pending().motions, get_reader(visit).now - QUIET_MS
    discussed = _list_discussed(council, since)
    for item in list_pending_items(visit.service, council, get_reader(visit).language.zone):
        id, page = parse_operation_id(item.id), item.page or f"m/{item.id}"
        if id in pending and not item.is_optional and page not in pages:
            pages.add(page)
            is_quiet = id not in discussed and not _has_recent_assent(council, id, since)
            build = partial(_build_motion_row, visit, id, page)
            yield _OpenItem(math.inf, council.motions[id].time, item.id, build, is_quiet)


def _build_motion_row(visit: Visit, id: bytes, page: str) -> _Row:
    council, reader = visit.council, get_reader(visit)
    motion = motions.build_motion_answer(visit.service, council, visit.names, council.motions[id])
    title = format_short_question(council, visit.names, council.pending().motions[id].effect, reader.language)
    text = _describe_support(visit, status.describe_motion_status(motion, reader), motion.needed - motion.yes)
    title = title or capitalize(motion.words, reader.language)
    return _Row(title, text, f"{visit.path}/{page}", motion.yes, len(council.head.members), motion.needed)


def _list_proposals(visit: Visit) -> Iterator[_OpenItem]:
    """Yield the open proposals, and the adopted texts to which the member councils did not agree."""
    service, council, since = visit.service, visit.council, get_reader(visit).now - QUIET_MS
    standings, discussed = ProposalStatuses(service, council, visit.names), _list_discussed(council, since)
    for proposal in proposals.list_open_proposals(council):
        motion_ids = [fact.id for fact in standings.adoptions.get(proposal.id, ())]
        is_quiet = (
            all(version.time <= since for version in proposal.versions.values())
            and discussed.isdisjoint((*proposal.versions, *motion_ids))
            and not any(_has_recent_assent(council, id, since) for id in motion_ids)
        )
        build = partial(_build_proposal_row, visit, proposal, standings)
        yield _OpenItem(math.inf, proposal.ordered()[0].time, format_operation_id(proposal.id), build, is_quiet)
    for id in council.head.referred:
        answer = proposals.build_proposal_answer(service, council, council.talk.proposals[id], newest=0)
        state = status.describe_proposal_status(answer, get_reader(visit))
        if state.name == "returned":
            row = _Row(answer.title, state.words, f"{visit.path}/p/{answer.proposal}")
            yield _OpenItem(math.inf, answer.time, answer.proposal, partial(_Row, *row))


def _build_proposal_row(visit: Visit, proposal: Proposal, standings: ProposalStatuses) -> _Row:
    line = proposals.build_proposal_line(visit.service, visit.council, standings, proposal)
    assert line.standing is not None
    agree, needed = len(line.standing.agree), line.standing.needed
    text = _describe_support(visit, status.describe_proposal_status(line, get_reader(visit)), needed - agree)
    people = line.standing.people if line.standing.ballot is None else 0  # The vote has a row of its own.
    return _Row(line.title, text, f"{visit.path}/p/{line.proposal}", agree, people, needed)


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


def _list_discussed(council: Council, since: int) -> set[bytes]:
    """Return the ids of the operations, such as proposals, on which someone has commented after `since` (ms)."""
    discussed, remarks = set[bytes](), council.talk.remarks
    for id in council.talk.since(since):
        while id in remarks:
            id = remarks[id].on
        discussed.add(id)
    return discussed


def _has_recent_assent(council: Council, motion: bytes, since: int) -> bool:
    """Return whether someone agreed to a motion after a time (ms)."""
    pending = council.pending().motions.get(motion)
    return pending is not None and any(council.time_of(id) > since for id in pending.assents)


ROUTES = [show_proposals]
