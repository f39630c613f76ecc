"""Turn the inbox items that one answer settles into questions that name exactly what is to be signed."""

from collections.abc import Sequence
from hashlib import sha256
from typing import Final

import msgspec
from msgspec.structs import replace

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.answer_steps import IMPLIED_ANSWER, Step, find_step
from folkmoot.views.messages.ballots.shown_question import build_shown_question
from folkmoot.views.messages.discussion.attachments import proposal_title
from folkmoot.views.messages.effect_lines import list_marked_lines
from folkmoot.views.messages.json_data import effect_data
from folkmoot.views.messages.motions.effect_wording import word_effect
from folkmoot.views.messages.motions.motion_details import list_motion_consequences
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballots import NO_VOTER, build_ballot_answer, build_question
from folkmoot.views.queries.councils import list_join_requests
from folkmoot.views.queries.discussion.proposal_status import find_proposed_matter
from folkmoot.views.queries.federation.answer_ballots import list_answer_ballots, needs_answer_ballot
from folkmoot.views.queries.federation.asked import AskTeller, fetch_asked
from folkmoot.views.queries.federation.federation_start import can_start
from folkmoot.views.queries.federation.implied_answers import find_implied_answer
from folkmoot.views.queries.federation.wordings import read_version_text
from folkmoot.views.queries.motions.assent_history import get_effect
from folkmoot.views.queries.motions.assent_operations import list_replaced_assents
from folkmoot.views.queries.motions.overtaken_rules import find_overtaken_change
from folkmoot.views.queries.motions.yes_terms import build_terms
from folkmoot.views.schemas.asked import AskedItem
from folkmoot.views.schemas.ballots import QuestionAnswer
from folkmoot.views.schemas.pending import TurnAnswer
from folkmoot.views.schemas.questions import Question
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.kinds import Admit, Effect
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.tellers.question_fields import BallotQuestion

_REPLACES_TEXT: Final = "This would replace the version that is adopted now."
_REPLACES_YES: Final = "Your yes replaces your agreement to the earlier text."
_ALSO_VOTES: Final = "Your yes or no is also a vote on whether your council says yes, and starts that vote if needed."
_TIER_VOTES: Final = "Your answer is a vote among the delegates, and starts that vote if needed."


async def fetch_questions(
    service: CouncilSource, ask: AskTeller | None, home: Council, me: bytes, turns: Sequence[TurnAnswer]
) -> list[Question]:
    """List the questions among the inbox items of the membership `me`, in their order."""
    questions = list[Question]()
    for turn in turns:
        with service.faults.isolate("features", f"a question of the kind {turn.kind}"):
            if (question := await _fetch_question(service, ask, home, me, turn)) is not None:
                questions.append(_add_key(_add_terms(service, home, question), turn))
    return questions


async def _fetch_question(
    service: CouncilSource, ask: AskTeller | None, home: Council, me: bytes, turn: TurnAnswer
) -> Question | None:
    step = find_step(turn)
    question = Question(
        id=turn.id,
        kind="agreement",
        title=turn.title,
        details=[turn.warning] if turn.warning else [],
        asker=turn.council_name,
        council=turn.council,
        membership=format_operation_id(me),
        answers=["yes"],
        how=turn.how or "yes",
        deadline=turn.until,
        method="assent",
    )
    if turn.version is not None and turn.section == "waiting":
        return _describe_version(service, home, me, replace(question, id=turn.version))
    if step in ("agreement", "requests") or turn.kind == "agree-again":
        return _describe_motion(service, home, question)
    if step == "again":
        return _describe_overtaken(service, home, question)
    if step == "seat" and not can_start(service, home):  # Granting one seat would rule out the start.
        return replace(question, title=f"Let {turn.words} join {turn.council_name}", method="seat")
    if step == "vote":
        return _describe_vote(service, home, question)
    if step not in ("approval", "instruction", "tier vote"):
        return None
    item = await fetch_asked(service, ask, home, parse_operation_id(turn.id))
    return None if item is None or item.id != turn.id else _describe_above(service, home, question, item, step)


def _describe_version(service: CouncilSource, home: Council, me: bytes, question: Question) -> Question:
    id = parse_operation_id(question.id)
    proposal = home.discussion.proposals[home.discussion.proposal_of[id]]
    title = proposal_title(service, home, proposal, proposal.versions[id])
    adopted = home.head.adopted.get(proposal.id)
    holds = "" if adopted is None else format_operation_id(adopted.version)
    matter = find_proposed_matter(home, proposal, id)
    details = [_REPLACES_TEXT] if holds else []
    if matter:
        details.append(f"Subject: {matter}")
    if list_replaced_assents(service, home, proposal, id, me):
        details.append(_REPLACES_YES)
    text = read_version_text(service, home, id)
    return replace(question, title=title, text=text, details=details, holds=holds, matter=matter)


def _describe_motion(service: CouncilSource, home: Council, question: Question) -> Question:
    """Complete the question on a motion or a request to join."""
    id = parse_operation_id(question.id)
    if id in home.pending().requests:
        names = PeopleNames(service, home)
        letter = next((one.letter for one in list_join_requests(service, home) if one.request == question.id), None)
        return replace(question, title=word_effect(service, home, names, Admit(id)).title, text=letter)
    return _describe_effect(service, home, question, get_effect(home, id), id)


def _describe_overtaken(service: CouncilSource, home: Council, question: Question) -> Question | None:
    """Complete the question whether she still agrees to a rule change that another one has overtaken."""
    change = find_overtaken_change(home, parse_operation_id(question.id))
    if change is None or change.merged is None:
        return None
    question = replace(question, method="move", effect=effect_data(change.merged.data()))
    return _describe_effect(service, home, question, change.merged, None)


def _describe_effect(
    service: CouncilSource, home: Council, question: Question, effect: Effect, motion: bytes | None
) -> Question:
    names = PeopleNames(service, home)
    wording = word_effect(service, home, names, effect, motion)
    rows = map("".join, list_marked_lines(wording.rows))
    consequences = list_motion_consequences(home, names, effect, names.language)
    return replace(question, title=wording.title, details=[*rows, *consequences])


def _describe_vote(service: CouncilSource, home: Council, question: Question) -> Question:
    ballot = build_ballot_answer(
        service, home, home.ballot_box.ballots[parse_operation_id(question.id)], voter=NO_VOTER
    )
    words = (*(one.text for one in ballot.texts), ballot.effect_words, ballot.text)
    question = replace(
        question,
        kind="vote",
        method="vote",
        text="\n\n".join(filter(None, words)) or None,
        details=[*question.details, *map("".join, list_marked_lines(ballot.effect_rows)), *ballot.notes],
        how=ballot.question.how,
    )
    if ballot.secret or ballot.hidden:
        question = replace(question, privacy="secret" if ballot.secret else "hidden")
    return _add_rule(question, ballot.question)


def _describe_above(service: CouncilSource, home: Council, question: Question, item: AskedItem, step: Step) -> Question:
    question = replace(
        question,
        title=item.title or question.title,
        text=item.text,
        details=list(filter(None, (*question.details, *item.changes, item.caution, item.binds))),
        asker=item.origin or item.council_name,
        missing=item.missing,
    )
    if step == "approval":
        details = [*question.details, *_list_further_signatures(service, home, parse_operation_id(item.id))]
        return replace(question, kind="approval", method="endorse", answers=question.how.split(" | "), details=details)
    question = replace(question, kind="instruction", method="instruct")
    if item.passed is not None:
        rule = build_question(BallotQuestion(item.passed.rule), 0)
        parent = item.passed.parent
    elif item.route is not None:
        return _add_rule(question, item.route.question)
    else:
        id = parse_operation_id(item.id)
        origin = next(one for one in service.councils.values() if id in one.ballot_box.ballots)
        ballot = origin.ballot_box.ballots[id]
        rule = build_question(build_shown_question(PeopleNames(service, origin), ballot), len(ballot.roll))
        parent = item.through or format_operation_id(origin.id)
    if step == "tier vote":
        question = replace(question, method="tier votes", parent=parent, details=[*question.details, _TIER_VOTES])
    elif item.through is not None:
        question = replace(question, method="tier instructions", parent=parent)
    return _add_rule(question, rule)


def _list_further_signatures(service: CouncilSource, home: Council, approval: bytes) -> list[str]:
    """Say what is signed together with an answer to the ballot `approval`."""
    above = next(
        one.ballot_box.ballots[approval] for one in service.councils.values() if approval in one.ballot_box.ballots
    )
    running = list_answer_ballots(service, home, above)
    lines = [_ALSO_VOTES] if running or needs_answer_ballot(service, home, above, running) else []
    return lines if find_implied_answer(service, above) is None else [*lines, IMPLIED_ANSWER]


def _add_rule(question: Question, rule: QuestionAnswer) -> Question:
    possible = question.how.split(" | ")  # A yes that would be refused is left out there.
    answers = [one for one in rule.answers if one in possible]
    details = list(question.details)
    if "costs" in rule.settings:
        details += [
            f"{option} costs {cost}." for option, cost in zip(rule.options, rule.settings["costs"], strict=True)
        ]
    if rule.round:  # Its options only name the three amounts.
        return replace(question, rule=rule, details=[*details, f"How it is counted: {'; '.join(rule.terms)}."])
    return replace(question, rule=rule, options=rule.options, answers=answers, details=details)


def _add_terms(service: CouncilSource, home: Council, question: Question) -> Question:
    terms = build_terms(service, home, parse_operation_id(question.id))
    late = None if terms.has_text else "The text has not arrived on this computer yet."
    if missing := question.missing or terms.missing or late:
        answers = [one for one in question.answers if one not in ("yes", "agree")]
        question = replace(question, missing=missing, answers=answers)
    return replace(question, attached=terms.attached, details=list(dict.fromkeys([*question.details, *terms.words])))


def _add_key(question: Question, turn: TurnAnswer) -> Question:
    is_again = turn.kind.endswith("-again")
    state = (question.membership, question.attached, is_again, question.title is None, question.text is None)
    terms = (question.holds, question.matter, question.effect, question.missing is None)
    digest = sha256(msgspec.json.encode([*state, *terms], order="sorted")).hexdigest()
    return replace(question, key=f"{question.id}-{digest[:12]}")
