"""The query for a question or proposal from above, for pages and commands. A node without the log asks its teller."""

import logging
from collections.abc import Awaitable, Callable, Sequence
from itertools import pairwise
from typing import Final, TypeVar

import msgspec
from msgspec.structs import asdict, replace

from folkmoot.engine.councils.foreign_subjects import can_pass, find_subject
from folkmoot.engine.councils.history_index import list_instructing_ballots
from folkmoot.engine.councils.passed_questions import shares_debate
from folkmoot.engine.councils.post_elections import read_post_election
from folkmoot.engine.councils.visitor_view import CouncilSource, VisitorView
from folkmoot.engine.federation.questions_above import sends_tallies
from folkmoot.formats.documents.instruction_text import describe_instruction
from folkmoot.formats.i18n.languages import TERMINAL_LANGUAGE
from folkmoot.views.messages.ballots.opener_choices import describe_post_election
from folkmoot.views.messages.ballots.shown_question import build_shown_question
from folkmoot.views.messages.federation.answer_force import describe_answer_force
from folkmoot.views.messages.federation.passed_words import read_whole_answer
from folkmoot.views.messages.federation.relay_notes import (
    COPY_NOTE,
    INCOMPLETE_NOTE,
    MISSING_NOTE,
    RelayNotes,
    build_relay_notes,
)
from folkmoot.views.messages.federation.waiting_details import describe_asked_effect
from folkmoot.views.messages.federation.waiting_effects import AskedEffect, build_sheet
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_states import takes_votes
from folkmoot.views.queries.ballots.ballot_texts import build_pinned_text, build_pinned_texts
from folkmoot.views.queries.ballots.ballots import describe_ballot_effect, read_ballot_text
from folkmoot.views.queries.discussion.alternatives import carries_data
from folkmoot.views.queries.discussion.change_summary import summarize_change
from folkmoot.views.queries.discussion.comments import list_comments
from folkmoot.views.queries.discussion.proposal_status import ProposalStatuses
from folkmoot.views.queries.federation.answer_force import build_answer_force
from folkmoot.views.queries.federation.answer_prospect import describe_obstacle
from folkmoot.views.queries.federation.answer_windows import AnswerWindow, find_answer_window
from folkmoot.views.queries.federation.binding_decisions import get_endorsement_title
from folkmoot.views.queries.federation.councils_above import (
    ItemAbove,
    find_item_above,
    has_logs_above,
    list_questions,
    list_readable_paths,
    list_tiers_above,
)
from folkmoot.views.queries.federation.endorsements import get_endorsement
from folkmoot.views.queries.federation.extensions_above import describe_extension_above
from folkmoot.views.queries.federation.federation_questions import list_open_texts
from folkmoot.views.queries.federation.foreign_debates import SubjectReader
from folkmoot.views.queries.federation.helper_ballots import is_helper_ballot
from folkmoot.views.queries.federation.home_votes import list_deciding_votes
from folkmoot.views.queries.federation.instructions import own_instruction
from folkmoot.views.queries.federation.list_routes import find_list_route, find_question_route, list_running_routes
from folkmoot.views.queries.federation.outcomes_above import OutcomesAbove
from folkmoot.views.queries.federation.passed_progress import (
    build_passed_vote,
    describe_lack_of_force,
    describe_passed_force,
    list_effect_lines,
)
from folkmoot.views.queries.federation.passed_questions import (
    PassedQuestion,
    find_passed_question,
    find_question_behind,
    list_passed_questions,
)
from folkmoot.views.queries.federation.post_holders import find_post_result
from folkmoot.views.queries.federation.reported_lists import add_opening, build_answer_route, check_reported_list
from folkmoot.views.queries.federation.seats import find_seat
from folkmoot.views.queries.federation.texts_above import list_texts_above
from folkmoot.views.queries.federation.tier_ballots import find_tier_question
from folkmoot.views.queries.federation.upward_proposals import can_propose_up
from folkmoot.views.queries.federation.upward_suggestions import read_wording
from folkmoot.views.queries.operations import find_title
from folkmoot.views.queries.outcomes.question_outcomes import QuestionOutcomes
from folkmoot.views.schemas.asked import AskedItem, AskedLine, CommuneArguments, SuggestionBase, TierStanding
from folkmoot.views.schemas.endorsements import AnswerTime
from folkmoot.views.schemas.news import DecidedAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.kinds import CharterChange
from folkmoot_protocol.council.operations.talks import About
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_node_key, format_operation_id, parse_operation_id

log = logging.getLogger("folkmoot.above")

_MAX_TIERS: Final = 8
"""How many tiers of a teller's report are shown at most."""
_MAX_REPORTED: Final = 16
"""How many reported votes with lists are fetched for an inbox at most."""
_T = TypeVar("_T")
AskTeller = Callable[[Council, bytes | None], Awaitable[tuple[bytes, bytes] | None]]
"""See `folkmoot.engine.p2p.above.ask_teller`."""


async def fetch_asked(service: CouncilSource, ask: AskTeller | None, home: Council, id: bytes) -> AskedItem | None:
    """Return a ballot or proposal above as the members of `home` read it. None if it is unknown, or not for them."""
    passed = find_question_behind(service, home, id)
    item = await (_fetch_unpassed(service, ask, home, id) if passed is None else _fetch_passed(ask, passed))
    if item is None:
        return None
    return replace(item, post_result=find_post_result(service, home, parse_operation_id(item.id)))


async def _fetch_unpassed(service: CouncilSource, ask: AskTeller | None, home: Council, id: bytes) -> AskedItem | None:
    answer = await _build_answer(service, home, id)
    names = PeopleNames(service, home)
    is_here = answer is not None and _has_log(service, parse_operation_id(answer.council))
    reported = None
    if not is_here and (report := await _fetch_report(ask, home, id, AskedItem)):
        reported = report[1]
        # A teller must not replace the question that a member is about to answer.
        kept = ("id", "title", "text", "version", "base", *RelayNotes._fields) if answer and answer.asks else ()
        own = {name: getattr(answer, name) for name in kept}
        answer = replace(report[1], reported_by=names.computer(report[0]), **own)
    outcomes = OutcomesAbove(service, home)
    if answer is None:
        answer = _build_ended(service, home, id, outcomes.find(id))
    elif answer.version is None:
        ballot = parse_operation_id(answer.id)
        # An endorsement further up has its outcome under the ballot that relays it.
        answer = replace(answer, result=outcomes.find(ballot) or outcomes.find_for_subject(ballot))
    else:
        answer = replace(
            answer, result=None if answer.open else outcomes.find_for_subject(parse_operation_id(answer.version))
        )
    if answer is None:
        return None
    window = _find_window(service, home, parse_operation_id(answer.id))
    force = None if window is None else build_answer_force(service, home, window)
    tier = find_tier_question(service, home, parse_operation_id(answer.id))
    obstacle, other_votes = ("", []) if tier is None else describe_obstacle(tier, home)
    deciding = [] if window is None else list_deciding_votes(service, home, window)
    through = None if tier is None or tier.middle is home else format_operation_id(tier.middle.id)
    route = find_question_route(service, home, parse_operation_id(answer.id))
    answer = replace(
        _add_discussion(service, home, answer),
        route=None if route is None else build_answer_route(service, route, through),
        deciding_votes=[format_operation_id(one.id) for one in deciding],
        obstacle=obstacle or None,
        through=through,
        other_votes=[one.id for one in other_votes],
        binds=None if force is None else describe_answer_force(force, names.language),
        answer_time=None if window is None else window.time,
        open=answer.open and answer.result is None,
        advice_only=describe_lack_of_force(service, home, parse_operation_id(answer.id)),
        extension=describe_extension_above(service, home, parse_operation_id(answer.id)),
        passed=None,
    )
    return answer if route is not None else _add_reported_list(home, answer, reported)


async def fetch_reported_lists(service: CouncilSource, ask: AskTeller | None, home: Council) -> list[AskedItem]:
    """List the open votes that share a commune's vote, and that only its teller can report."""
    if home.head.seats or not sends_tallies(home) or has_logs_above(service, home):
        return []
    report = await _fetch_report(ask, home, None, list[AskedLine])
    ids = [parse_operation_id(one.id) for one in (report[1] if report else ()) if one.open and one.takes_lists]
    missing = [id for id in ids if find_question_route(service, home, id) is None][:_MAX_REPORTED]
    items = [await fetch_asked(service, ask, home, id) for id in missing]
    return [one for one in items if one is not None and one.route is not None]


def _add_reported_list(home: Council, answer: AskedItem, reported: AskedItem | None) -> AskedItem:
    """Return an item with what a teller has reported on how to answer it, if that fits the ballot's opening."""
    if reported is None or reported.id != answer.id:
        return answer
    checked = check_reported_list(home, replace(reported, text=answer.text))  # This node's own text has priority.
    if checked is None or checked.route is None:
        return answer
    answer = replace(answer, title=checked.title, text=checked.text, options=checked.options, route=checked.route)
    is_recorded = (parse_operation_id(checked.route.parent), parse_operation_id(answer.id)) in home.coming().tallies
    return answer if is_recorded else replace(answer, binds=checked.binds, answer_time=checked.answer_time)


def _add_list_report(service: CouncilSource, home: Council, answer: AskedItem) -> AskedItem:
    """Return an item with what a member needs to answer it with a list on a node without its council's log."""
    route = find_question_route(service, home, parse_operation_id(answer.id))
    if route is None or not answer.open:
        return answer
    answer = replace(answer, route=add_opening(service, route, build_answer_route(service, route)))
    if (window := find_answer_window(service, home, route.ballot)) is None:
        return answer
    binds = describe_answer_force(build_answer_force(service, home, window), PeopleNames(service, home).language)
    return replace(answer, binds=binds, answer_time=window.time)


def _add_discussion(service: CouncilSource, home: Council, answer: AskedItem) -> AskedItem:
    names = PeopleNames(service, home)
    anchors = read_at_home(service, home, answer).list_anchors()
    return replace(
        answer,
        anchor=format_operation_id(anchors[0]) if anchors else None,
        discussion=[one for anchor in anchors for one in list_comments(service, home, names, anchor)],
    )


async def _fetch_passed(ask: AskTeller | None, question: PassedQuestion) -> AskedItem:
    """Return a passed vote. A teller's report only adds the debate, and the tiers whose logs are not here."""
    service = question.service
    home = question.home
    answer = await _build_passed(question)
    tiers = list[TierStanding]()
    report = None if question.way.origin is not None else await _fetch_report(ask, home, question.id, AskedItem)
    if (
        report is not None
        and (told := report[1]).passed is not None
        and len(told.passed.tiers) > len(question.way.tiers)
    ):
        tiers = told.passed.tiers[:_MAX_TIERS]
        debate = {name: getattr(told, name) for name in ("readable", "debates", "arguments", "arrived")}
        answer = replace(answer, reported_by=PeopleNames(service, home).computer(report[0]), **debate)
    result = OutcomesAbove(service, home).find_final(question.id)
    own_votes = [] if question.is_by_vote else list_instructing_ballots(home, question.id)
    return replace(
        _add_discussion(service, home, answer),
        result=result,
        open=answer.open and result is None,
        passed=build_passed_vote(question, tiers, has_result=result is not None),
        binds=describe_passed_force(question),
        answer_time=AnswerTime(question.deadline, all_answered=False) if question.is_open else None,
        advice_only=describe_lack_of_force(service, home, question.id),
        extension=describe_extension_above(service, home, question.id),
        deciding_votes=[format_operation_id(one.id) for one in own_votes if takes_votes(service, home, one)],
    )


async def _build_passed(question: PassedQuestion) -> AskedItem:
    """Return a passed vote as the logs here show it, with the debate if members may read that."""
    service = question.service
    language = PeopleNames(service, question.home).language
    line = _build_passed_line(question)
    words = question.words
    item = await _build_answer(service, question.home, question.id)
    if item is None or item.id != line.id:
        item = _build_bare(line, on=line.id)
    cautions = []
    if words is not None and question.original is None:
        cautions.append(language.gettext(COPY_NOTE))
    if words is not None and words.is_incomplete:
        cautions.append(language.gettext(INCOMPLETE_NOTE))
    return replace(
        item,
        title=line.title or item.title,
        open=line.open,
        text=None if words is None else words.text or None,
        base=None,
        changes=list_effect_lines(question),
        asks=question.has_vote,
        instruction=read_whole_answer(question.instruction),
        origin=question.asker,
        caution=" ".join(cautions) or None,
        missing=language.gettext(MISSING_NOTE) if words is None else None,
        passed=build_passed_vote(question, has_result=False),
    )


def _build_passed_line(question: PassedQuestion) -> AskedLine:
    # Nodes with different logs have to name the same council, or they would not find each other's comments.
    nearest = question.way.tiers[0]
    return AskedLine(
        id=format_operation_id(question.id),
        title=question.title,
        council=format_operation_id(nearest.parent),
        council_name=question.asker,
        open=question.is_running,
        passed=question.has_vote,
    )


def list_passed_lines(service: CouncilSource, home: Council) -> list[AskedLine]:
    """List the uncounted votes that tellers have passed down to `home`."""
    return [_build_passed_line(one) for one in list_passed_questions(service, home) if one.has_vote]


def _build_bare(line: AskedLine, on: str) -> AskedItem:
    """Return an item without words or debate."""
    return AskedItem(
        id=line.id,
        title=line.title,
        council=line.council,
        council_name=line.council_name,
        open=line.open,
        on=on,
        text=None,
        changes=[],
        options=[],
        asks=False,
        readers=[],
        can_pass=False,
        public=False,
        readable=False,
        debates=[],
        arguments=[],
        arrived={},
        instruction=None,
    )


async def fetch_asked_lines(service: CouncilSource, ask: AskTeller | None, home: Council) -> list[AskedLine]:
    """List the ballots and proposals above that the members of `home` may read, one for each subject."""
    parents = [path[0] for path in list_readable_paths(service, home)]
    is_here = all(_has_log(service, id) for one in (home, *parents) for id in one.head.parents)
    report = None if is_here else await _fetch_report(ask, home, None, list[AskedLine])
    lines = (*_list_outcome_lines(service, home), *(report[1] if report else ()), *list_logged_lines(service, home))
    return list({line.id: line for line in lines}.values())


async def build_report(service: VisitorView, home: Council, id: bytes | None) -> bytes | None:
    """Return the JSON that a member's node gets for the item `id`, or for the list. None if there is no such item."""
    answer: list[AskedLine] | AskedItem | None
    if id is None:
        answer = list_logged_lines(service, home)
    elif (passed := find_passed_question(service, home, id)) is not None:
        answer = await _build_passed(passed)
    elif (answer := await _build_answer(service, home, id)) is not None:
        answer = _add_list_report(service, home, answer)
    return None if answer is None else msgspec.json.encode(answer)


def read_at_home(service: CouncilSource, home: Council, answer: AskedItem) -> SubjectReader:
    """Return the reader for the anchors and passes that `home` has on the subject of an answer."""
    about = About(parse_operation_id(answer.council), parse_operation_id(answer.on))
    item = find_item_above(service, home, parse_operation_id(answer.id))
    aliases = (About(about.council, parse_operation_id(id)) for id in answer.aliases)
    return SubjectReader(service, home, about, item.about if item else about, *aliases)


def find_debated_version(service: CouncilSource, council: Council, proposal: bytes) -> bytes:
    """Return the version of a proposal about which its council is asked: an open change, or else its text."""
    statuses = ProposalStatuses(service, council, PeopleNames(service, council))
    return statuses.find_asked(council.discussion.proposals[proposal]).version.id


def list_voted_rules(service: CouncilSource, council: Council, ballot: Ballot) -> list[str]:
    """List the rules that the delegates' running ballot would change. Empty if it is not about the charter."""
    effect = read_effect(ballot.body.effect)
    if ballot.endorsing or not isinstance(effect, CharterChange) or not takes_votes(service, council, ballot):
        return []
    asked = AskedEffect(build_sheet(service, council, effect.data()))
    return describe_asked_effect(asked, PeopleNames(service, council).language).split("\n\n")


def _find_window(service: CouncilSource, home: Council, id: bytes) -> AnswerWindow | None:
    if (route := find_question_route(service, home, id)) is not None:
        return find_answer_window(service, home, route.ballot)
    for council, _ in list_tiers_above(service, home):
        if (ballot := council.ballot_box.running.get(id)) is not None:
            return find_answer_window(service, home, ballot)
    return None


def _build_ended(service: CouncilSource, home: Council, id: bytes, result: DecidedAnswer | None) -> AskedItem | None:
    """Return an item of which only the result is known, or the wording in force. None if there is neither."""
    text = None
    if result is None:
        found = (one for one in list_texts_above(service, home) if one.text.id == format_operation_id(id))
        if (binding := next(found, None)) is None:
            return None
        text = binding.text.text
        result = binding.build_decision()
    assert result.council is not None
    line = AskedLine(result.id, result.title, result.council, result.council_name or "", open=False)
    reported_by = result.reported_by if text else None
    return replace(_build_bare(line, on=result.id), text=text, reported_by=reported_by, result=result)


def _list_outcome_lines(service: CouncilSource, home: Council) -> list[AskedLine]:
    return [
        AskedLine(row.id, row.title, row.council, row.council_name or "", open=False)
        for row in OutcomesAbove(service, home).list_without_debate()
        if row.council is not None
    ]


def _has_log(service: CouncilSource, id: bytes) -> bool:
    return id in service.councils and service.may_read(service.councils[id], service.node)


async def _fetch_report(
    ask: AskTeller | None, home: Council, id: bytes | None, shape: type[_T]
) -> tuple[bytes, _T] | None:
    if ask is None or not home.head.parents or (reply := await ask(home, id)) is None:
        return None
    try:
        return reply[0], msgspec.json.decode(reply[1], type=shape)
    except (msgspec.DecodeError, UnicodeDecodeError, RecursionError) as error:
        log.warning("%s sent an invalid answer about a council above: %s", format_node_key(reply[0]), error)
        return None


def list_logged_lines(service: CouncilSource, home: Council) -> list[AskedLine]:
    """Return `fetch_asked_lines` as far as the logs on this node have them."""
    found = dict[About, tuple[Council, bytes, bool]]()
    routes = list_running_routes(service, home)
    questions = [(one.origin, one.ballot) for one in routes if not one.is_direct]
    questions += list_questions(service, home)
    shared = [path[-1] for path in list_readable_paths(service, home) if shares_debate(path[-1])]
    for top in shared:
        unsettled = _list_open_proposals(service, top)
        found |= {About(top.id, id): (top, id, id in unsettled) for id in top.discussion.proposals}
    for council, ballot in (*((top, one) for top in shared for one in top.ballot_box.ballots.values()), *questions):
        if is_helper_ballot(service, council, ballot):
            continue
        about = find_subject(service.councils, council.id, ballot.id)
        if (is_open := takes_votes(service, council, ballot)) or about not in found:
            found[about] = council, ballot.id, is_open
    lines = [_build_line(service, *entry) for entry in reversed(found.values())]
    routed = {format_operation_id(one.ballot.id) for one in routes}
    lines = [replace(one, takes_lists=one.id in routed) for one in lines]
    passed = [_build_passed_line(one) for one in reversed(list_passed_questions(service, home, ended=True))]
    ids = {one.id for one in passed}
    return [*passed, *(one for one in lines if one.id not in ids)]


def _list_open_proposals(service: CouncilSource, council: Council) -> set[bytes]:
    outcomes = QuestionOutcomes(service, council)
    texts = list_open_texts(service, council, outcomes.statuses)
    return {council.discussion.proposal_of[id] for id, _ in texts if outcomes.find(id).is_open}


def _build_line(service: CouncilSource, council: Council, id: bytes, is_open: bool) -> AskedLine:
    ballot = council.ballot_box.ballots.get(id)
    title = get_endorsement_title(service, council, ballot) if ballot and ballot.endorsing else None
    return AskedLine(
        id=format_operation_id(id),
        title=title or find_title(service, council, id),
        council=format_operation_id(council.id),
        council_name=PeopleNames(service, council).council(council.id),
        open=is_open,
    )


async def _build_answer(service: CouncilSource, home: Council, id: bytes) -> AskedItem | None:
    if (item := find_item_above(service, home, id)) is None:
        return None
    council = item.council
    about = item.about
    path = item.path
    names = PeopleNames(service, council)
    ballot = council.ballot_box.ballots.get(item.id)
    is_open = takes_votes(service, council, ballot) if ballot else item.id in _list_open_proposals(service, council)
    line = _build_line(service, council, item.id, is_open)
    line = replace(line, council=format_operation_id(about.council), council_name=names.council(about.council))
    text, changes, base = await _read_text(service, item)
    tiers = [SubjectReader(service, one, about) for one in (home, *path)]
    readers = list(dict.fromkeys([*(one.id for one in path), about.council]))
    question = None if ballot is None else build_shown_question(names, ballot)
    route = None if ballot is None else find_list_route(service, home, ballot)
    instruction = own_instruction(home, council.id, item.id) if route is None else own_instruction(home, *route.key)
    aliases = {home.anchors.operations[id].body.on for id in tiers[0].list_anchors()} - {about.on}
    return AskedItem(
        **{name: value for name, value in asdict(line).items() if name not in ("passed", "takes_lists")},
        **build_relay_notes(service, ballot)._asdict(),
        on=format_operation_id(about.on),
        text=text,
        changes=changes,
        options=list(question.options) if question else [],
        asks=item.asks,
        readers=[names.council(one) for one in readers],
        can_pass=bool(path) and about.council in {path[0].id, *path[0].head.parents} and can_pass(home, *path),
        public=any(one.charter.visibility == "public" for one in path),
        readable=any(one.id == about.council and shares_debate(one) for one in path),
        debates=[tier.build_debate() for tier in reversed(tiers[1:]) if shares_debate(tier.council)],
        arguments=_list_arguments(tiers),
        arrived=_trace_passes(tiers),
        instruction=describe_instruction(question, instruction) if question and instruction else None,
        base=base,
        aliases=sorted(map(format_operation_id, aliases)),
        version=None if ballot else format_operation_id(find_debated_version(service, council, item.id)),
    )


async def _read_text(service: CouncilSource, item: ItemAbove) -> tuple[str | None, list[str], SuggestionBase | None]:
    """Return the words that an item decides, the lines on what they change, and the version to suggest changes for."""
    council, id = item.find_origin()
    names = PeopleNames(service, council)
    if (ballot := council.ballot_box.ballots.get(id)) is None:
        version = find_debated_version(service, council, id)
        texts = [build_pinned_text(service, council, names, version)]
        words = []
    else:
        texts = build_pinned_texts(service, council, names, ballot)
        own_text = read_ballot_text(service, council, names, ballot)
        words = [describe_ballot_effect(service, council, names, ballot), own_text]
        if election := read_post_election(service, ballot):
            words = [describe_post_election(election.post, TERMINAL_LANGUAGE), own_text]
        if ballot.endorsing:
            words = [] if texts else [get_endorsement(service, item.council, item.id).text]
    changes = [] if ballot is None else list_voted_rules(service, council, ballot)
    # These lines name drafts and objectors, which belong to the debate.
    for text in texts if council in item.path and shares_debate(council) else ():
        changes += await summarize_change(service, council, parse_operation_id(text.version), None)
    base = _build_base(service, council, texts[0].version, texts[0].text) if len(texts) == 1 else None
    return "\n\n".join(filter(None, (*(one.text for one in texts), *words))) or None, changes, base


def _build_base(service: CouncilSource, council: Council, version: str, text: str | None) -> SuggestionBase | None:
    id = parse_operation_id(version)
    if not text or not can_propose_up(council, id) or carries_data(service, council, id):
        return None
    title, _ = read_wording(service, council, id)
    name = PeopleNames(service, council).council(council.id)
    return None if title is None else SuggestionBase(version, title, name, len(text))


def _list_arguments(tiers: Sequence[SubjectReader]) -> list[CommuneArguments]:
    """List each argument once, from the highest log in which members may read it. tiers: from their own upwards."""
    groups = list[CommuneArguments]()
    carried = set[bytes]()
    for below, tier in reversed(list(pairwise(tiers))):
        seat = find_seat(tier.council, below.council.id)
        is_shared = shares_debate(tier.council)
        if is_shared or (seat is not None and below is tiers[0]):
            passes = [one for one in tier.list_passes() if one.onward_source not in carried]
            groups += tier.group_arguments(passes, only=None if is_shared else seat)
            carried = {one.body.source for one in passes if one.body.seat == seat}
    return sorted(groups, key=lambda group: group.name.casefold())


def _trace_passes(tiers: Sequence[SubjectReader]) -> dict[str, str]:
    """Return `AskedItem.arrived`. A copy with other words does not count."""
    arrived = dict[str, str]()
    for own in tiers[0].list_passes():
        source = own.onward_source
        words = tiers[0].read_pass(own)
        for below, tier in pairwise(tiers):
            copies = tier.council.passes.copies(find_seat(tier.council, below.council.id), source)
            if words is None or not copies or tier.read_pass(copies[0]) != words:
                break
            arrived[format_operation_id(own.body.source)] = tier.names.council(tier.council.id)
            source = copies[0].onward_source
    return arrived
