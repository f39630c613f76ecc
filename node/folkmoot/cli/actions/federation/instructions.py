"""Instructions: show a parent council's question, and decide how one's own council wants its seat to vote.

A seat is a council's place among the members of another, its parent council. A delegate votes for it, unless the
council gives an instruction. An instruction is the council's decision how the delegate has to vote.
"""

from collections.abc import Mapping, Sequence
from fractions import Fraction
from typing import TYPE_CHECKING, Any

from msgspec.structs import replace

from folkmoot.cli.actions.ballots.ballot_output import show_ballot_texts
from folkmoot.cli.actions.ballots.ballot_phrases import format_options
from folkmoot.cli.actions.federation.answer_standing import fetch_standing, format_advice_only
from folkmoot.cli.actions.federation.answer_warnings import describe_deciding_votes
from folkmoot.cli.actions.federation.endorsement_output import format_answer_time
from folkmoot.cli.actions.motions.motions import confirm_and_sign, fetch_motion_status, show_motion_status
from folkmoot.cli.actions.motions.seen_terms import show_reasons
from folkmoot.cli.actions.motions.sole_decisions import explain_missing_say
from folkmoot.cli.actions.open_questions import fetch_answerable
from folkmoot.cli.actions.signing import Signer
from folkmoot.cli.actions.wait_for_effect import describe_motion_status, raise_if_lapsed
from folkmoot.cli.terminal.confirmation import is_at_terminal
from folkmoot.cli.terminal.formatting import clean_text, indent, one_line, print_lines, print_notes
from folkmoot.cli.terminal.selection import pick_operation
from folkmoot.client import Client
from folkmoot.client.motions import MotionPlan, plan_motion
from folkmoot.errors import Refused
from folkmoot.formats.parsing.pledges import restore_question
from folkmoot.views.messages.answer_steps import IMPLIED_ANSWER
from folkmoot.views.messages.federation.head_counts import HEAD_NOTICE
from folkmoot.views.schemas import MotionAnswer
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot.views.schemas.mandates import MandateAnswer
from folkmoot_protocol.ids import format_operation_id

if TYPE_CHECKING:
    from folkmoot_protocol.council.operations.seats import Instruct

_MAX_DENOMINATOR = 1_000_000
REPLACES_TALLY = "This is not one answer among others. It needs a decision of your council, and then takes the place of the members' answers."
_SECOND_SEAT = "Your council also has a seat of its own in that vote. You give the same answer for both."


def pick_parent_ballot(client: Client, mandate: MandateAnswer, query: str) -> BallotAnswer:
    """Return the parent council's ballot that `query` names."""

    parent = mandate.parent_name
    if not mandate.here:
        raise Refused("parent-log", f"The log of {parent} is not on this computer, so its votes cannot be shown here.")
    picked = pick_operation(client, query, mandate.parent, ("ballot.open",))
    return client.get(f"/v1/councils/{mandate.parent}/ballots/{picked.id}", BallotAnswer)


def parse_instruction(
    ballot: BallotAnswer, choice: str | None, shares: Sequence[tuple[str, str]], allowed: Sequence[str]
) -> "tuple[Instruct, str]":
    """Return an instruction, which tells a council's delegate how to vote in a parent's ballot, and its description.

    Choices are written as a voter types them.

    choice: the only choice.
    shares: parts of the vote and their choices, if it is split.
    allowed: the choices among which the delegate may decide.
    """
    from folkmoot.cli.actions.ballots.typed_choices import parse_typed_choice
    from folkmoot.client.parent_motions import build_instruction
    from folkmoot.formats.documents.instruction_text import describe_instruction
    from folkmoot_protocol.light_client.instruction import Instruction

    raw_question = ballot.question
    question = restore_question(raw_question)
    if shares and raw_question.round:
        raise Refused(
            "instruction", "This vote adds up amounts, so your council's answer cannot be split. Give one answer."
        )
    parts = [("100", choice)] if choice is not None else list(shares)
    split = [(_parse_share(text), parse_typed_choice(question, answer)) for text, answer in parts]
    allowed_choices = [parse_typed_choice(question, answer) for answer in allowed]
    _check_total([share for share, _ in split])
    effect = build_instruction(ballot, split, allowed_choices)
    return effect, describe_instruction(question, Instruction(0, tuple(split), tuple(allowed_choices)))


def summarize_force(signer: Signer, ballot: str, binds: str | None = None) -> dict[str, str]:
    """Return the row of a summary that says whom an answer to a ballot above binds. Empty if no one reads it.

    binds: the sentence, if the node has already given one for this very answer.
    """
    if not binds and is_at_terminal(signer.caller):
        item = fetch_answerable(signer.client, signer.council.council, ballot)
        binds = None if item is None else item.binds
        if binds and item is not None and item.route is not None and item.route.is_shared:
            return {"Effect": binds}  # It says what the federation learns.
    return summarize_binding(signer, binds)


def summarize_binding(signer: Signer, binds: str | None) -> dict[str, str]:
    """Return the rows of a summary with the sentence `binds`, and what the federation learns of a member's answer."""
    if not binds:
        return {}
    return {"Effect": binds} if signer.seat is not None else {"Effect": binds, "Note": HEAD_NOTICE}


def summarize_implied(signer: Signer, effect: "Instruct") -> dict[str, str]:
    """Return the row of a summary that says which answer `instruct_seat` signs too. Empty if no one reads it."""
    plan = plan_motion(signer, effect) if is_at_terminal(signer.caller) else None
    return {} if plan is None or plan.implied is None else {"Also": _describe_implied(plan)}


def _describe_implied(plan: MotionPlan) -> str:
    return _SECOND_SEAT if plan.has_second_seat else IMPLIED_ANSWER


def show_implied(signer: Signer, plan: MotionPlan) -> None:
    """Before an assent, say which other answer it signs, if any."""
    if plan.implied is None:
        return
    signer.show_summary({"Also": _describe_implied(plan)})
    show_reasons(signer, plan.implied)
    if not is_at_terminal(signer.caller) and not signer.caller.as_json:
        print_notes([_describe_implied(plan)])


def instruct_seat(
    signer: Signer,
    effect: "Instruct",
    description: str,
    params: Mapping[str, Any],
    next_step: str = "",
    *,
    binding: Sequence[str] = (),
) -> str:
    """Propose how the council's delegate has to vote (an instruction), or agree if others have proposed the same.

    The signer's support for other instructions for the same ballot is withdrawn. If the council has already decided the
    same, nothing is proposed. Return the motion's id.

    effect: the instruction.
    description: its description for messages.
    params: the options of the command.
    next_step: a sentence about the next step, which is printed at the end.
    binding: the motions for a middle tier's helper ballots, without which the answer is only advice.
    """
    plan = plan_motion(signer, effect)
    if plan.implied is not None:
        show_reasons(signer, plan.implied)
        if not is_at_terminal(signer.caller) and not signer.caller.as_json:
            print_notes([_describe_implied(plan)])
    _note_second_reason(signer, effect, plan.motions)
    try:
        (motion,) = confirm_and_sign(signer, [plan], params["reason"])
    except Refused as refused:
        if refused.rule != "decided-before":
            raise
        raise Refused(
            "instructed",
            f"{clean_text(signer.council.name)} has already held a vote, and decided to answer {description} there.",
        ) from refused
    if binding and not signer.caller.as_json:
        _show_binding_status(signer, description, [motion, *binding], params)
    else:
        show_motion_status(signer, motion, params, next_step)
    _show_how_answers_count(signer, effect)
    return motion


def _show_how_answers_count(signer: Signer, effect: "Instruct") -> None:
    """Where a lead or a tally counts, say how to change one's answer. A terminal has shown the terms before."""
    ballot = format_operation_id(effect.ballot)
    me = signer.me.membership
    standing = None if signer.caller.as_json else fetch_standing(signer.client, signer.council.council, ballot, me)
    if standing is None or (standing.tally is not None and len(effect.split) != 1):
        return
    print_lines([standing.tally.own_words] if standing.tally and standing.tally.own_words else [])
    if (item := fetch_answerable(signer.client, signer.council.council, ballot)) is not None:
        print_lines([] if is_at_terminal(signer.caller) else [one_line(item.binds or "", 2000)])
        print_lines("To change your answer, type the same command with another one.")


def _show_binding_status(signer: Signer, description: str, motions: Sequence[str], params: Mapping[str, Any]) -> None:
    """Print whether an answer binds the delegate. motions: that of the answer, then those for the helper ballots."""
    answer, *helpers = (fetch_motion_status(signer, one, params) for one in motions)
    undecided = [one for one in helpers if one.state != "effective"]
    if answer.standing is not None or not undecided or not (answer.met or answer.state == "effective"):
        print_lines(describe_motion_status(answer, explain_missing_say(signer, answer.effect)))
    else:
        weakest = min(undecided, key=lambda one: one.yes)
        insisting = replace(weakest, words=f"insist on our answer, {description}")
        print_lines(describe_motion_status(insisting, explain_missing_say(signer, weakest.effect)))
        print_lines("So far, our answer does not bind our delegate.")
    if params["wait"]:
        raise_if_lapsed(signer.client, signer.path, answer)


def _note_second_reason(signer: Signer, effect: "Instruct", same: Sequence[MotionAnswer]) -> None:
    """Say that an instruction's `why` does not travel, if the `same` answer was already proposed without it."""
    if effect.why and same and all(motion.effect.get("why") != effect.why for motion in same):
        print_notes(
            [
                f"This answer was already proposed, so your reason stays in {clean_text(signer.council.name)}, as a comment on it."
            ]
        )


def _check_total(shares: Sequence[Fraction]) -> None:
    """Raise `Refused` if shares are more than the whole vote, and warn if they are less."""
    total = sum(shares, Fraction(0))
    if total > 1:
        raise Refused("instruction", "The shares add up to more than 100.")
    if 0 < total < 1:
        print_notes(
            f"The shares add up to {float(total * 100):g}%. The other {float(100 - total * 100):g}% of your council's vote "
            "counts for no answer. A share is a percentage or a fraction: for half, write 50 or 1/2."
        )


def _parse_share(text: str) -> Fraction:
    """Parse a share of the whole: `70`, `70%` or `1/3`."""
    number = text.strip().removesuffix("%").strip()
    try:
        share = Fraction(number) if "/" in number else Fraction(number) / 100
    except (ValueError, ZeroDivisionError):
        share = Fraction(0)
    if share <= 0 or share.denominator > _MAX_DENOMINATOR:
        raise Refused(
            "instruction", f"{text!r} is not a share of a vote. Write it like this: --share 70 yes, or --share 1/3 yes"
        )
    return share


def show_parent_question(signer: Signer, mandate: MandateAnswer, ballot: BallotAnswer, changes: list[str]) -> None:
    """Print the signer's own deadline, and the title, text and options of a ballot above her council."""
    item = fetch_answerable(signer.client, signer.council.council, ballot.ballot)
    time = format_answer_time(item.answer_time) if item and item.answer_time else ""
    print_lines(
        f"{clean_text(mandate.parent_name)} asks for an answer{time}: {one_line(ballot.title or '(no title)', 200)}"
    )
    print_lines(changes)
    if ballot.text:
        print_lines(indent(ballot.text), hang=0)
    show_ballot_texts(ballot)
    for number, option in enumerate(format_options(ballot), 1):
        print_lines(f"  {number:>3}. {option}")
    if item is not None and item.advice_only and is_at_terminal(signer.caller):
        print_notes(format_advice_only(item))
    print_notes(describe_deciding_votes(item, signer.council.council))
