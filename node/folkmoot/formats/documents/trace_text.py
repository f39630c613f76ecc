"""Describe a trace, the chain of decisions from a result down to one person's vote: who decided what, and why.

A summary is read from a trace that was verified (`folkmoot_protocol.light_client.trace`), so the file is enough,
without a node.
"""

from collections.abc import Mapping, Sequence
from fractions import Fraction
from itertools import pairwise
from typing import Any, Final, Literal, NamedTuple

import msgspec

from folkmoot.formats.documents.ballot_verdicts import describe_verdict
from folkmoot.formats.documents.instruction_text import describe_instruction
from folkmoot.formats.documents.proof_limits import CANDIDATES_LIMIT
from folkmoot.formats.documents.result_explanation import format_approval, format_result
from folkmoot.formats.documents.signed_results import LabelFormat, check_results, check_shown_choice, format_options
from folkmoot.formats.documents.tally_size import measure_tally
from folkmoot.formats.parsing.choice import format_choice
from folkmoot.formats.parsing.opened_ballots import classify_question, list_candidates
from folkmoot.support.white_space import collapse_spaces
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.ballots import OpenBallot
from folkmoot_protocol.council.operations.kinds import parse_body
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.voting.decision_record import is_decision_adopted, read_decision
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_did_key, format_operation_id
from folkmoot_protocol.light_client.instruction import Instruction
from folkmoot_protocol.light_client.trace import SeatAnswer, TraceStep, VerifiedTrace, read_trace
from folkmoot_protocol.log.operation import Envelope, decode_envelope
from folkmoot_protocol.tellers.ballot_question import check_choice
from folkmoot_protocol.tellers.question_fields import BallotQuestion
from folkmoot_protocol.tellers.teller_profiles import TELLER_PROFILES

_NOT_SHOWN: Final = "(not shown)"
"""In place of an answer in a tally, if the trace lacks its list or the ballot does not accept that."""
_ON_ANSWER: Final = {
    "yes": "supported",
    "agree": "supported",
    "no": "opposed",
    "disagree": "opposed",
    "abstain": "abstained on",
}
_ON_DELEGATE: Final = {
    "yes": "approved that delegate",
    "no": "opposed that delegate",
    "abstain": "abstained on that delegate",
}


class TraceSummaryStep(msgspec.Struct, frozen=True):
    """The decision of one council in a trace (the chain of decisions down to a person's vote).

    council, name: the council's id and name.
    ballot, title: the id and the title of the ballot that decided.
    words, figures: its result as a sentence, such as "Adopted.", and in short, such as `412-97`.
    people: how many were asked. This and the ballot's other fields are null if the members decided by signing a
        proposal.
    voted: the number of votes or assents (signatures under a proposal) that counted.
    said: how the council voted in its parent council; null for the first council.
    """

    council: str
    name: str
    ballot: str | None
    title: str | None
    words: str | None
    figures: str | None
    voted: int
    people: int | None
    answers: list[tuple[str, str]]
    """The answers to a question, each with the weight of its votes."""
    said: str | None
    delegate: str | None
    """The delegate who chose, if the council had not decided it itself."""
    signed: int
    """The number of the `tellers` that signed the ballot's result."""
    tellers: int
    sole: bool
    """True if a single dishonest teller could have said anything in the council's name."""
    replaced: bool
    """True if the council's members once replaced its tellers without the tellers' signatures."""
    by_rejection: bool = False
    """True if the ballot did not propose `said`, which instead follows from its failure."""
    approval: str | None = None
    """If member councils were asked to approve something, how many did, and with how many people, in words."""
    answer: str | None = None
    """The council's own answer to a question further up. `said` is then a yes or no to the answer that its parent
    proposed to give."""
    is_lead: bool = False
    """True if the council had not decided `said`. It was the leading answer, and `voted` counts those who gave it when
    it began to lead. If its own member councils were asked, it needed their leading answers."""
    is_tally: bool = False
    """True if the council's vote was shared among its members' answers. `said` then has none of these, and `voted`
    is the council's own claim of how many members or member councils have a part in it."""


class TraceSummary(msgspec.Struct, frozen=True):
    """A readable summary of how a decision came about (its trace), from the top council down to one vote.

    choice, device: the choice of that vote, and the device that signed it. Null if the trace does not reach a vote.
    """

    steps: list[TraceSummaryStep]
    choice: str | None
    device: str | None


def summarize_trace(trace: VerifiedTrace, format_label: LabelFormat = str) -> TraceSummary:
    """Summarize a trace, which proves how councils came to a decision, down to one vote.

    Raises `Malformed` if a ballot in it cannot be read.
    """
    steps: list[TraceSummaryStep] = []
    question: BallotQuestion | None = None
    is_in_tally = False
    try:
        for step in trace.steps:
            vote_words = _format_vote(step, question, is_in_tally=is_in_tally)
            steps.append(_summarize_step(step, vote_words, format_label))
            is_in_tally = step.is_tally
            if not is_in_tally:  # A tally's lists answer the question above it.
                question = None if step.opening is None else _read_question(step, format_label)
        own_vote = trace.own
        choice = None
        if own_vote is not None and is_in_tally:
            choice = _format_tallied(question, [(Fraction(1), trace.own_list)])
        elif own_vote is not None:
            choice = _format_choices(question, [(Fraction(1), own_vote.body.get("choice"))])
    except (KeyError, TypeError, IndexError, ValueError, AttributeError) as error:
        raise Malformed("trace-record", "A ballot in the trace is malformed.") from error
    return TraceSummary(steps, choice, None if own_vote is None else format_did_key(own_vote.author))


def read_claimed_title(data: bytes) -> str | None:
    """Return the title of the first ballot in an encoded trace, without verifying anything. None if it has none."""
    try:
        legs = read_trace(data).legs
        ballot = legs[0].ballot if legs else None
        return None if ballot is None else _read_title(decode_envelope(ballot.opening))
    except Malformed:
        return None


def _read_title(opening: Envelope) -> str | None:
    data = opening.find_content("title")
    return None if data is None else collapse_spaces(data.decode("utf-8", "replace"))


def _read_opening(step: TraceStep) -> OpenBallot:
    assert step.opening is not None
    body = parse_body(step.opening.operation)
    if not isinstance(body, OpenBallot):
        raise Malformed("trace-opening", "One of the ballots in the trace is not a ballot.")
    return body


def _read_question(step: TraceStep, format_label: LabelFormat) -> BallotQuestion:
    assert step.shown is not None
    # A trace lacks the present charter, but the record shows whether that gave the votes weights.
    has_weights = "equal" in read_decision(step.shown.record)
    return format_options(classify_question(_read_opening(step), is_weighted=has_weights), format_label)


def _format_vote(step: TraceStep, question: BallotQuestion | None, *, is_in_tally: bool) -> str | None:
    """Return how a council voted on the `question` above it, or None for the first council."""
    if step.word is None:
        return None
    if not step.is_tally:
        return (_format_tallied if is_in_tally else _format_choices)(question, step.word.parts)
    assert question is not None, "no motion counts a tally"
    return describe_instruction(question, _read_tally(step.word))


def _read_tally(vote: SeatAnswer) -> Instruction:
    return Instruction(vote.number, vote.parts, (), is_tally=True, units=vote.decided["of"])


def _format_tallied(question: BallotQuestion | None, parts: Sequence[tuple[Fraction, Any]]) -> str:
    """Format a part of a tally. No rule has checked its choices, and they are None if the trace lacks them."""
    is_valid = question is not None and all(check_choice(question, choice) is None for _, choice in parts)
    return _format_choices(question, parts) if is_valid else _NOT_SHOWN


def _summarize_step(step: TraceStep, vote_words: str | None, format_label: LabelFormat) -> TraceSummaryStep:
    vote = step.word
    title = words = figure = approval = None
    answers: list[tuple[str, str]] = []
    if step.shown is not None and step.opening is not None:
        body = _read_opening(step)
        record = read_decision(step.shown.record)
        title = _read_title(step.opening)
        if record["outcome"] == "decided":
            result = record["result"]
            question = _read_question(step, format_label)
            check_results(question, record)
            words = describe_verdict(body, question, record, format_label)
            figure = format_result(question, result)
            if body.endorses is not None:
                approval = format_approval(record)
            first = (result.get("rounds") or [{}])[0]
            answers = [(str(answer), str(weight)) for answer, weight in first.get("answers", [])]
        else:
            words = "Without effect: too few members voted, or the tellers ended it without a count."
    return TraceSummaryStep(
        council=format_operation_id(step.line.council),
        name=step.line.name,
        ballot=None if step.decided is None else format_operation_id(step.decided.ballot),
        title=title,
        words=words,
        figures=figure,
        voted=measure_tally(_read_tally(vote)).number if vote is not None and step.is_tally else len(step.voices),
        people=None if step.decided is None else step.decided.people,
        answers=answers,
        said=vote_words,
        delegate=None if vote is None or vote.delegate is None else format_did_key(vote.delegate),
        signed=step.signed,
        tellers=TELLER_PROFILES[step.deciding_link.profile].n,
        sole=any(link.sole for link in step.history),
        replaced=any(link.by_members for link in step.history),
        by_rejection=_follows_from_rejection(step),
        approval=approval,
        answer=None if vote is None else _format_answer(vote.answer, format_label),
        is_lead=vote is not None and vote.decided.get("kind") == "lead",
        is_tally=step.is_tally,
    )


def _format_answer(answer: str | None, format_label: LabelFormat) -> str | None:
    """Return a council's answer to a question from above. No rule has checked it, so it can be any text."""
    if answer is None or answer in (*_ON_ANSWER, "block"):
        return answer
    return format_label(collapse_spaces(answer))


def _follows_from_rejection(step: TraceStep) -> bool:
    """Return whether a council answered as it did because its ballot failed, as one that passes a question on can."""
    if step.word is None or step.shown is None:
        return False
    effect = read_effect(_read_opening(step).effect)
    if isinstance(effect, Instruct):
        given = [choice for _, choice in step.word.parts] if step.word.answer is None else [step.word.answer]
        return [choice for _, _, choice in effect.split] != given
    return not is_decision_adopted(read_decision(step.shown.record))


def _format_choices(question: BallotQuestion | None, parts: Sequence[tuple[Fraction, Any]]) -> str:
    """Return a council's vote as text, such as `yes`.

    question: the ballot's question; None if members decided by signing a proposal, which counts as a yes.
    parts: (share, choice) pairs; there are several if the council split its vote.
    """
    if question is None or not parts:
        return "yes"
    if parts[0][1] is None:  # The signed vote of a secret or hidden ballot does not have its choice.
        return "in secret"
    for _, choice in parts:
        check_shown_choice(question, choice)
    if len(parts) == 1 and parts[0][0] == 1:
        return format_choice(question, parts[0][1])
    return ", ".join(f"{share} {format_choice(question, choice)}" for share, choice in parts)


def describe_trace(summary: TraceSummary, mine: bool, names: Mapping[str, str] | None = None) -> list[str]:
    """Describe how a decision came about: one sentence for each council, and one about the vote at the end.

    mine: whether it is the reader's vote.
    names: `did:key` -> name, for the people that this node knows.
    summary: the trace, which leads from the decision down to a vote.
    """
    lines = [_describe_step(step, summary.steps[:index]) for index, step in enumerate(summary.steps)]
    last = summary.steps[-1]
    if last.is_tally:
        return [*lines, _describe_tallied_answer(summary.choice, mine)]
    is_by_answers = last.is_lead and last.people is None
    if summary.choice is None and is_by_answers:
        return [*lines, "A trace names only those who first made that answer lead. Later answers counted too."]
    if summary.choice is None:
        return [*lines, f"None of the votes that counted in {last.name} is yours."]
    subject = "You" if mine else "The owner of this trace"
    if is_by_answers:
        return [*lines, f"{subject} gave that answer, and helped it into the lead."]
    if last.people is None and last.delegate is not None:
        delegate = (names or {}).get(last.delegate, f"{last.name}'s delegate")
        return [*lines, f"{subject} agreed that {delegate} should represent {last.name}, and this was counted."]
    if action := describe_indirect_answer(summary.choice, summary.steps):
        return [*lines, f"{subject} {action}, and this was counted."]
    if last.people is None:
        return [*lines, f"{subject} agreed, and this was counted."]
    return [*lines, f"{subject} voted {summary.choice}, and this was counted."]


def _describe_tallied_answer(choice: str | None, mine: bool) -> str:
    if choice is None:
        return "The trace does not show that an answer of yours is one of them."
    subject = "Your answer" if mine else "The answer of the owner of this trace"
    return f"{subject} is one of them." if choice == _NOT_SHOWN else f"{subject} is one of them: {choice}."


def describe_indirect_answer(choice: str, above: Sequence[TraceSummaryStep]) -> str | None:
    """Say what a vote meant, such as `approved that delegate`. None if it reads rightly as one on the first question.

    above: the steps from the first council down to the one in which the vote was cast.
    """
    _, *between = above
    mandates = [step for step in between if step.delegate is not None]
    if not mandates and all(step.said == "yes" or step.by_rejection for step in between):
        return None
    parent = between[-1]
    if parent.delegate is not None:
        return _ON_DELEGATE.get(choice, f"voted {choice} in the choice of that delegate")
    if parent.by_rejection:  # The parent passed its own question on.
        return describe_indirect_answer(choice, above[:-1])
    verb = _ON_ANSWER.get(choice, f"voted {choice} on")
    if parent.answer is not None:
        return f"{verb} that answer ({parent.answer})"
    if mandates:
        return f"{verb} that answer about the delegate of {mandates[-1].name}"
    if describe_indirect_answer(parent.said or "", above[:-1]):
        return f"{verb} that decision of {parent.name}"
    return f"{verb} that answer ({parent.said})"


def _describe_tally(step: TraceSummaryStep, parent: TraceSummaryStep) -> str:
    subject = f"The part of {step.name} in that" if parent.is_tally else f"The vote of {step.name} there"
    return f"{subject} was {step.said}, by its own count."


def _describe_step(step: TraceSummaryStep, above: Sequence[TraceSummaryStep]) -> str:
    if step.is_tally:
        return _describe_tally(step, above[-1])
    title = "something" if step.title is None else f"“{step.title}”"
    if step.people is None:
        count = f"{step.voted} agreed to a motion"
    elif step.approval is not None:
        count = step.approval
    else:
        figures = "" if step.figures is None else f"{step.figures}, "
        count = f"{figures}{step.voted} of {step.people} voted"
    if step.said is None:
        verb = "voted on" if (step.words or "").startswith("Without effect") else "decided"
        return f"{step.name} {verb} {title}: {step.words} {count[0].upper()}{count[1:]}."
    suffix = "" if step.people is None else f" (asked {title})"
    cause = f"its members had decided that: {count}{suffix}"
    if step.is_lead and step.people is None:
        cause = f"that answer led among its members: {step.voted} had given it when it began to lead, and may have changed it since"
    elif step.is_lead:
        cause = f"that answer led among its communes: {count}{suffix}"
    if step.answer is not None:
        return (
            f"{step.name} answered {step.answer} to the question from above, because {cause}."
            f" This counted as {step.said} to giving the answer that was proposed in {above[-1].name}."
        )
    action = describe_indirect_answer(step.said, above)
    if above[-1].is_tally:
        action = "gave one of these answers" + ("" if step.said == _NOT_SHOWN else f" ({step.said})")
    elif action is None:
        action = "agreed to that" if above[-1].people is None else f"voted {step.said} there"
    if step.delegate is None:
        return f"{step.name} {action}, because {cause}."
    return f"The delegate of {step.name} {action}, with a mandate from its members: {count}."


COMMON_TRACE_LIMITS: Final = (
    "That all votes add up to these results: a trace follows only one of them. A council's log has them all.",
    "The wording of any question or proposal: a trace only shows titles. A council's log has the wording.",
    "That voting ended at its deadline: it can stay open longer, and a trace cannot show that. A council's log does.",
)
"""What no trace proves. The warnings about a particular one come from `list_trace_limits`."""

TraceLimitKind = Literal["sole", "former sole", "replaced", "unbound", "assembly", "committee", "candidates"]
"""Why a trace proves less than others.

sole: one teller alone could have signed the council's decision.
former sole: one of its earlier tellers alone could have handed over to false successors.
replaced: its members replaced the tellers.
unbound: the trace does not show that the parent counted the delegate's vote for this council.
assembly: the vote is one of an assembly, whose other votes decide whether it counts.
committee: only a committee voted, not the council.
candidates: the first vote is an election, whose opener chose the names of the options.
"""


class TraceLimit(NamedTuple):
    """A warning about one particular trace: something that it does not prove, although others do.

    claim: the short form, for the `claims` of `--json`.
    explanation: what could have happened, and what helps. It can stand alone.
    council: the name of the council that it is about.
    """

    claim: str
    explanation: str
    kind: TraceLimitKind
    council: str


def list_trace_limits(trace: VerifiedTrace, format_label: LabelFormat = str) -> list[TraceLimit]:
    """List the reasons why the signatures in this trace do not fully prove its councils' decisions.

    A seal removes none of them. It says nothing of the first council's earlier epochs, or of the other councils.
    """
    steps = trace.steps
    limits = [_describe_sole_teller(step, format_label) for step in steps if any(link.sole for link in step.history)]
    limits += [
        _describe_replacement(step, format_label) for step in steps if any(link.by_members for link in step.history)
    ]
    for parent, step in pairwise(steps):
        if step.word is not None and not step.word.is_bound:
            limits.append(_describe_unbound_vote(step, parent, format_label))
    for step in steps:
        if step.opening is not None and (committee := _read_opening(step).committee) is not None:
            claim = f"That all of {format_label(step.line.name)} decided this: only its committee “{format_label(committee).strip('“”')}” voted."
            limits.append(TraceLimit(claim, claim, "committee", step.line.name))
    opening = steps[0].opening
    if opening is not None and opening.operation.kind == "assembly.open":
        claim = "That this vote counts. The proof of the whole assembly shows that, and its other votes."
        limits.append(TraceLimit(claim, claim, "assembly", steps[0].line.name))
    if opening is not None and list_candidates(_read_opening(steps[0])):
        limits.append(TraceLimit(CANDIDATES_LIMIT, CANDIDATES_LIMIT, "candidates", steps[0].line.name))
    return limits


def _describe_sole_teller(step: TraceStep, format_label: LabelFormat) -> TraceLimit:
    name = format_label(step.line.name)
    deciding = step.deciding_link
    claim = f"{name} has, or had, only one teller. Anyone with its key could sign false results in its name."
    # The tellers after the ballot signed the epoch that applied it.
    sole = next((link for link in step.history if link.sole and link.number >= deciding.number), None)
    if sole is not None:
        who = "Its only counting computer" if len(sole.tellers) == 1 else "One of its counting computers"
        explanation = f"That {name} really decided this. {who} could have made it up alone. A check on a member's computer compares this with its log. With four counting computers, one alone cannot do this."
        return TraceLimit(claim, explanation, "sole", step.line.name)
    explanation = f"That the earlier history of {name} is true. Before it had {len(deciding.tellers)} counting computers, one alone could have signed false decisions, or handed over to false successors. A check on a member's computer compares this with its log."
    return TraceLimit(claim, explanation, "former sole", step.line.name)


def _describe_replacement(step: TraceStep, format_label: LabelFormat) -> TraceLimit:
    name = format_label(step.line.name)
    return TraceLimit(
        f"The members of {name} once replaced its tellers without their signatures. Two thirds of the members signed this.",
        f"That {name} accepts its new counting computers: members replaced the old ones, which did not sign that. Ask a member.",
        "replaced",
        step.line.name,
    )


def _describe_unbound_vote(step: TraceStep, parent: TraceStep, format_label: LabelFormat) -> TraceLimit:
    name = format_label(step.line.name)
    above = format_label(parent.line.name)
    return TraceLimit(
        f"The trace does not show that {above} counted the delegate's vote for {name}.",
        f"That {above} counted the delegate's vote for {name}. The delegate may have cast it for someone else. The log of {above} shows whose vote it was.",
        "unbound",
        step.line.name,
    )
