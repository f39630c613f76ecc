"""The list "Topics" of everything that is open: votes, questions, proposals, changes to decisions, and talks."""

from collections.abc import Callable, Iterator, Mapping
from functools import partial
from typing import Final, NamedTuple

from litestar import Response, get
from litestar.params import FromQuery
from msgspec.structs import replace

from folkmoot.engine.councils.foreign_subjects import find_subject
from folkmoot.views.messages.ballots.ballot_ends import describe_deadline, describe_until
from folkmoot.views.messages.ballots.ballot_status import describe_ballot_status, is_running
from folkmoot.views.messages.discussion.attachments import proposal_title
from folkmoot.views.messages.discussion.current_text import find_current_text
from folkmoot.views.messages.discussion.proposal_status import describe_proposal_status, describe_returned_text
from folkmoot.views.messages.federation.delegate_wording import adapt_language
from folkmoot.views.messages.motions.effect_wording import word_line
from folkmoot.views.messages.motions.motion_status import describe_motion_status, is_short_of_shares
from folkmoot.views.messages.motions.objections import list_objections
from folkmoot.views.messages.reader_context import StatusText
from folkmoot.views.pending.feature import ItemKind, PendingItem
from folkmoot.views.pending.registry import list_pending_items, load_item_kinds
from folkmoot.views.queries.ballots import ballots
from folkmoot.views.queries.councils import count_voters
from folkmoot.views.queries.discussion import proposals
from folkmoot.views.queries.discussion.alternatives import Wording
from folkmoot.views.queries.discussion.discussions import find_discussion, list_contributions
from folkmoot.views.queries.discussion.drafts import is_draft
from folkmoot.views.queries.discussion.hidden_comments import is_hidden
from folkmoot.views.queries.discussion.proposal_status import ProposalStatuses, list_comment_ids
from folkmoot.views.queries.discussion.suggestions import is_base_erased, list_suggestions
from folkmoot.views.queries.discussion.text_changes import compare_versions
from folkmoot.views.queries.federation.answer_windows import find_answer_window
from folkmoot.views.queries.federation.deciding_delegates import name_deciding_federation
from folkmoot.views.queries.federation.foreign_debates import SubjectReader
from folkmoot.views.queries.federation.passed_questions import PassedQuestion, list_passed_questions
from folkmoot.views.queries.federation.recorded_outcomes import is_refused
from folkmoot.views.queries.federation.repeated_endorsements import is_spare_endorsement
from folkmoot.views.queries.federation.seat_status import list_seat_standings
from folkmoot.views.queries.federation.tier_ballots import is_step_of_question
from folkmoot.views.queries.federation.upward_proposals import list_proposed_up
from folkmoot.views.queries.motions import motions
from folkmoot.views.queries.motions.rules_and_tasks import is_rule
from folkmoot.views.schemas.ballots import BallotLine
from folkmoot.web.components.discussion.talks import build_talk_heading
from folkmoot.web.components.discussion.topic_rows import (
    RECENT_OPERATIONS,
    TopicRow,
    build_last_message,
    find_shown_title,
    map_last_messages,
)
from folkmoot.web.components.discussion.unread_comments import read_visible
from folkmoot.web.components.pending_items import list_waiting
from folkmoot.web.components.tellers.counting_status import get_counting_status
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import Visit, VisitDependency
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.annotations import Annotation
from folkmoot_protocol.council.discussion.proposals import Proposal
from folkmoot_protocol.council.discussion.talks import Talk
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

_PAGE_ROWS: Final = 50
"""The number of rows on one page of the list."""
_COUNTED_STATES: Final = frozenset({"agreed", "new", "open"})
"""States in which a proposal or motion only needs more people who agree."""


class _Topic(NamedTuple):
    """An entry of the list. Its row is only built when it is shown.

    messages: its part of the discussion, where a decided text and its amendments share one.
    """

    id: bytes
    build_row: Callable[[], TopicRow]
    messages: list[bytes] | None = None
    anchor: bytes | None = None
    """Where this council discusses it, if it is a vote of a parent council."""


@get("/c/{council:str}/proposals", sync_to_thread=False)
def show_proposals(visit: VisitDependency, after: FromQuery[int] = 0) -> Response[str]:
    """Show the topics, ordered by when their last message arrived.

    after: how many rows earlier pages have shown.
    """
    council = visit.council
    start = max(after, 0)
    last = map_last_messages(visit, -RECENT_OPERATIONS)
    waiting = {item.id for item_visit, item in list_waiting(visit) if item_visit is visit}
    standings = ProposalStatuses(visit.service, council, visit.names)
    positions = council.dag.rows
    topics = [*_list_votes(visit), *_list_votes_above(visit), *_list_questions(visit)]
    topics += [*_list_motions(visit), *_list_talks(visit, last)]
    topics += [*_list_proposals(visit, standings), *_list_changes(visit, standings, last, waiting)]

    def get_rank(topic: _Topic) -> int:
        if topic.id not in positions:  # A vote of a parent council comes first.
            return len(positions)
        if topic.messages is not None:
            ids = [id for id in topic.messages if read_visible(visit, id) is not None]
        elif message := last.get(
            find_discussion(council, topic.id) if topic.id in council.ballot_box.ballots else topic.id
        ):
            ids = [message]
        else:
            ids = [
                id
                for id in council.discussion.thread.get(topic.id, ())[-1:]
                if positions[id] < len(positions) - RECENT_OPERATIONS
            ]
        return max(positions[id] for id in (topic.id, *ids))

    def build_row(topic: _Topic) -> TopicRow:
        row = topic.build_row()
        if topic.messages is None:
            row = row._replace(is_waiting=format_operation_id(topic.id) in waiting)
        id = topic.anchor or topic.id
        return row._replace(last=build_last_message(visit, id, topic.messages)) if id in positions else row

    shown = sorted(topics, key=get_rank, reverse=True)[start : start + _PAGE_ROWS]
    rows = visit.service.faults.build_each("features", "a line under Topics", shown, build_row)
    following = start + _PAGE_ROWS if len(topics) > start + _PAGE_ROWS else None
    return render_page(visit, "proposal_list.html", "proposals", rows=rows, next=following)


def _list_votes(visit: Visit) -> Iterator[_Topic]:
    """Yield the open votes of this council. A helper ballot is only listed if its vote above is not here."""
    service = visit.service
    council = visit.council
    for line in ballots.list_running_ballots(service, council):
        ballot = council.ballot_box.ballots[parse_operation_id(line.ballot)]
        if not is_running(line, get_reader(visit).now) or is_spare_endorsement(council, ballot):
            continue
        if not is_step_of_question(service, council, ballot):
            title = line.part_of.label if line.part_of else line.title
            yield _Topic(ballot.id, partial(_build_vote_row, visit, line, title, line.committee, f"b/{line.ballot}"))


def _list_votes_above(visit: Visit) -> Iterator[_Topic]:
    """Yield the open votes of the councils above in which this council takes part, with its members' deadline."""
    service = visit.service
    council = visit.council
    passed = {one.id: one for one in list_passed_questions(service, council) if one.has_vote and one.running}
    for question in passed.values():
        about = find_subject(service.councils, question.way.tiers[0].parent, question.id)
        anchors = SubjectReader(service, council, about).list_anchors()
        yield _Topic(question.id, partial(_build_passed_row, visit, question), anchor=next(iter(anchors), None))
    for seat in list_seat_standings(service, council, running=True):
        line = seat.ballot
        parent = service.councils[parse_operation_id(seat.parent)]
        ballot = parent.ballot_box.ballots[parse_operation_id(line.ballot)]
        if line.phase != "open" or line.part_of or ballot.id in passed or is_spare_endorsement(parent, ballot):
            continue
        window = find_answer_window(service, council, ballot)
        is_through_tier = window is not None and (window.tier is not None or window.route is not None)
        if seat.council != format_operation_id(council.id) and not is_through_tier:
            continue
        if window is not None:
            line = replace(line, limit=window.end)
        build = partial(_build_vote_row, visit, line, seat.title, seat.parent_name, f"question/{line.ballot}")
        anchors = SubjectReader(service, council, find_subject(service.councils, parent.id, ballot.id)).list_anchors()
        yield _Topic(ballot.id, build, anchor=next(iter(anchors), None))


def _build_passed_row(visit: Visit, question: PassedQuestion) -> TopicRow:
    language = visit.names.language
    words = language.gettext("Vote %(until)s", until=describe_deadline(question.end, language, visit.service.clock()))
    address = f"{visit.path}/question/{format_operation_id(question.id)}"
    return TopicRow(question.title or language.gettext("A vote"), f"{question.asker}: {words}", address)


def _build_vote_row(visit: Visit, ballot: BallotLine, title: str | None, owner: str | None, page: str) -> TopicRow:
    """Build a ballot's row in the list "Topics": its title, its deadline or status, and how many have voted.

    owner: the name of the committee or parent council that holds the ballot, if any.
    page: the ballot's path, relative to the council's address.
    """
    reader = get_reader(visit)
    (lacks_tellers, needs_administrator) = get_counting_status(visit.hall.local, visit.council)
    state = describe_ballot_status(ballot, reader, off=lacks_tellers, held=needs_administrator)
    text = state.words
    if state.name == "open":
        text = reader.language.gettext("Vote %(until)s", until=describe_until(ballot, reader.language, reader.now))
    people = ballot.people if state.name in ("open", "extended") else 0
    return TopicRow(title, f"{owner}: {text}" if owner else text, f"{visit.path}/{page}", ballot.voted, people)


def _list_questions(visit: Visit) -> Iterator[_Topic]:
    """Yield the open informal questions, such as quick polls, which decide nothing."""
    for item in list_pending_items(visit.service, visit.council, get_reader(visit).language.zone):
        for request in item.requests[:1]:
            kind = load_item_kinds()[request.kind]
            if kind.is_question and item.until is not None:
                yield _Topic(parse_operation_id(item.id), partial(_build_question_row, visit, item, kind))


def _build_question_row(visit: Visit, item: PendingItem, kind: ItemKind) -> TopicRow:
    reader = get_reader(visit)
    asked = item.answered.union(*(request.members for request in item.requests))
    until = reader.language.until(item.until or 0, reader.now)
    text = item.requests[0].words or reader.language.gettext("Open for answers %(until)s", until=until)
    return TopicRow(item.title, text, f"{visit.path}/{kind.page.format(id=item.id)}", len(item.answered), len(asked))


def _list_motions(visit: Visit) -> Iterator[_Topic]:
    """Yield the open motions that are not about the text of a proposal, such as those about offices or rules."""
    council = visit.council
    pending = visit.council.pending().motions
    pages = set[str]()
    for item in list_pending_items(visit.service, council, get_reader(visit).language.zone):
        id = parse_operation_id(item.id)
        page = item.page or f"m/{item.id}"
        if item.requests and item.requests[0].kind in ("rules-carried", "rules-overlap"):
            words = visit.names.language.gettext("Not decided yet. Another change came first.")
            yield _Topic(id, partial(TopicRow, item.title, words, f"{visit.path}/{page}"))
        elif id in pending and not item.is_optional and page not in pages:
            pages.add(page)
            yield _Topic(id, partial(_build_motion_row, visit, id, page))


def _build_motion_row(visit: Visit, id: bytes, page: str) -> TopicRow:
    council = visit.council
    reader = get_reader(visit)
    motion = motions.build_motion_answer(visit.service, council, visit.names, council.motions[id])
    title = word_line(visit.service, council, visit.names, council.pending().motions[id].effect)
    missing = 0 if is_short_of_shares(motion) else motion.needed - motion.yes
    text = _describe_support(visit, describe_motion_status(motion, reader), missing)
    return TopicRow(title, text, f"{visit.path}/{page}", motion.yes, count_voters(council), motion.needed)


def _list_proposals(visit: Visit, standings: ProposalStatuses) -> Iterator[_Topic]:
    """Yield the open proposals and drafts, and texts to which the member councils did not agree."""
    council = visit.council
    for proposal in proposals.list_open_proposals(council):
        yield _Topic(proposal.id, partial(_build_proposal_row, visit, proposal, standings))
    for id in council.head.referred:
        if is_refused(council, council.head.adopted[id].version):
            yield _Topic(id, partial(_build_returned_row, visit, council.discussion.proposals[id]), [])


def _build_returned_row(visit: Visit, proposal: Proposal) -> TopicRow:
    council = visit.council
    is_change = find_current_text(council, proposal).version.id != council.head.adopted[proposal.id].version
    language = adapt_language(get_reader(visit).language, name_deciding_federation(visit.council))
    state = describe_returned_text(language, is_change=is_change)
    return TopicRow(proposal_title(visit.service, council, proposal), state.words, visit.get_page_path(proposal.id))


def _list_changes(
    visit: Visit, standings: ProposalStatuses, last: Mapping[bytes, bytes], waiting: set[str]
) -> Iterator[_Topic]:
    """Yield the open amendments, and the decided texts with suggestions, or with messages since the decision."""
    council = visit.council
    adopted = visit.council.head.adopted

    def is_later(message: bytes, id: bytes) -> bool:
        return council.dag.rows[message] > council.dag.rows[council.branch.links[adopted[id].epoch].operation]

    # The pending items are cached, and arranging the versions of all decided proposals again would take long.
    items = list_pending_items(visit.service, council, get_reader(visit).language.zone)
    versions: list[bytes] = [parse_operation_id(item.id) for item in items if "proposal.amend" in item.can]
    versions += [text.version for text in adopted.values() if text.version in council.annotations.suggested]
    versions += [id for id, message in last.items() if id in adopted and is_later(message, id)]
    for id in adopted.keys() & {council.discussion.proposal_of.get(version, b"") for version in versions}:
        proposal = council.discussion.proposals[id]
        rest = set(list_contributions(council, id))
        unsigned = [Wording(one.origin) for one in standings.list_carried(proposal) if one.wording is None]
        for wording in (*standings.list_open_alternatives(proposal), *unsigned):
            if standings.is_rejected(proposal, wording):
                continue
            carried = standings.find_carried(proposal, wording.version.id)
            ids = {*wording.ids, *(carried.ids if carried else ())}
            messages = list_comment_ids(council, ids)
            rest -= {*messages, *ids}
            if standings.find_ballot(proposal, wording) is None:
                build = partial(_build_change_row, visit, proposal, wording, standings, waiting)
                yield _Topic(wording.version.id, build, messages)
        suggestions = len(_list_open_suggestions(council, proposal))
        if suggestions or any(is_later(one, id) and read_visible(visit, one) is not None for one in rest):
            yield _Topic(id, partial(_build_decided_row, visit, id, suggestions), list(rest))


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


def _build_proposal_row(visit: Visit, proposal: Proposal, standings: ProposalStatuses) -> TopicRow:
    reader = get_reader(visit)
    line = proposals.build_proposal_line(visit.service, visit.council, standings, proposal)
    if (asked := standings.find_asked(proposal)) is not standings.arrange(proposal).text:  # the text was erased
        title = line.title or proposal_title(visit.service, visit.council, proposal, asked.version)
        line = replace(line, title=title, standing=standings.build_standing(proposal, asked))
    suggestions = len(_list_open_suggestions(visit.council, proposal))
    if is_draft(visit.council, proposal.id):
        is_unsent = proposal.id not in list_proposed_up(visit.service, visit.council)
        return TopicRow(line.title, "", visit.get_page_path(proposal.id), suggestions=suggestions, is_draft=is_unsent)
    assert line.standing is not None
    agree = len(line.standing.agree)
    needed = line.standing.needed
    state = describe_proposal_status(line, reader)
    text = _describe_support(visit, state, needed - agree)
    is_decided_elsewhere = line.standing.ballot or line.standing.assembly or line.standing.committee
    people = 0 if is_decided_elsewhere else count_voters(visit.council)
    return TopicRow(line.title, text, f"{visit.path}/p/{line.proposal}", agree, people, needed, suggestions)


def _build_change_row(
    visit: Visit, proposal: Proposal, wording: Wording, standings: ProposalStatuses, waiting: set[str]
) -> TopicRow:
    """Build the row of an amendment: the decided title with the headings that it touches, and its support."""
    service = visit.service
    council = visit.council
    language = visit.names.language
    id = wording.version.id
    carried = standings.find_carried(proposal, id)
    versions = (carried.base, carried.origin.id) if carried else (council.head.adopted[proposal.id].version, id)
    changes = compare_versions(service, council, *versions, quick=True).changes
    title = proposal_title(service, council, proposal)
    headings = dict.fromkeys(one.place.heading for one in changes)
    if title and len(headings) == 1 and all(headings) and read_visible(visit, id) is not None:
        title = f"{title}: {next(iter(headings))}"
    words = (
        language.gettext("Change to a rule")
        if is_rule(council, proposal.id)
        else language.gettext("Change to a decision")
    )
    if carried and carried.text is None:
        return TopicRow(title, language.gettext("Not decided. It needs a new wording."), visit.get_version_path(id))
    is_asked = format_operation_id(proposal.id) in waiting
    has_answered = visit.me in wording.yes or visit.me in list_objections(
        service, council, [*wording.ids, *(carried.ids if carried else ())]
    )
    dots = wording.agree, count_voters(council), standings.get_needed(wording)
    return TopicRow(title, words, visit.get_version_path(id), *dots, is_waiting=is_asked and not has_answered)


def _build_decided_row(visit: Visit, id: bytes, suggestions: int = 0) -> TopicRow:
    words = ""
    if (adopted := visit.council.head.adopted.get(id)) is not None:
        language = adapt_language(visit.names.language, name_deciding_federation(visit.council, adopted.epoch))
        words = language.gettext("We decided this")
    return TopicRow(find_shown_title(visit, id), words, visit.get_page_path(id), suggestions=suggestions)


def _list_talks(visit: Visit, last: Mapping[bytes, bytes]) -> Iterator[_Topic]:
    """Yield the talks, and the votes with messages since their result. An erased talk stays if it has comments."""
    council = visit.council
    for talk in council.talks.operations.values():
        if council.discussion.thread.get(talk.id) or talk.body.title not in council.erased(talk.id):
            yield _Topic(talk.id, partial(_build_talk_row, visit, talk))
    for id in last.keys() & council.ballot_box.ballots.keys():
        if (result := council.ballot_box.ballots[id].final) is not None and council.time_of(last[id]) > result.time:
            yield _Topic(id, partial(_build_decided_row, visit, id))


def _build_talk_row(visit: Visit, talk: Talk) -> TopicRow:
    heading = build_talk_heading(visit, talk)
    gettext = get_reader(visit).language.gettext
    words = {
        "shown": "",
        "hidden": gettext("This is hidden"),
        "muted": gettext("You have muted this person"),
        "erased": gettext("This was deleted."),
        "fetching": gettext("This has not arrived yet."),
    }
    return TopicRow(heading.title, words[heading.state], f"{visit.path}/t/{format_operation_id(talk.id)}")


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


ROUTES = [show_proposals]
