"""Describe instructions: decisions of a council on how its own vote in its parent council is cast."""

from collections.abc import Sequence
from fractions import Fraction
from typing import Any

from folkmoot.formats.documents.tally_size import measure_tally
from folkmoot.formats.parsing.choice import format_choice
from folkmoot_protocol.light_client.instruction import Instruction
from folkmoot_protocol.tellers.ballot_question import check_choice
from folkmoot_protocol.tellers.question_fields import BallotQuestion


def describe_instruction(question: BallotQuestion, instruction: Instruction) -> str:
    """Describe how a council has told its delegate to vote.

    Examples: `yes`, `70 % yes and 30 % no`, or `yes or abstain` if the delegate may choose. A tally only has its size.
    """
    if instruction.is_tally:
        number, of_councils = measure_tally(instruction)
        plural = "" if number == 1 else "s"
        parts = f"the answers from {number} council" if of_councils else f"{number} answer"
        return f"shared among {parts}{plural}"
    if instruction.allowed:
        return " or ".join(_describe_choice(question, choice) for choice in instruction.allowed)
    return describe_split(question, instruction.split)


def describe_split(question: BallotQuestion, parts: Sequence[tuple[Fraction, Any]]) -> str:
    """Describe how one vote is split between choices: `70 % yes and 30 % no`.

    parts: each share with its choice.
    """
    if len(parts) == 1 and parts[0][0] == 1:
        return _describe_choice(question, parts[0][1])
    return " and ".join(f"{_format_share(share)} {_describe_choice(question, choice)}" for share, choice in parts)


def _format_share(share: Fraction) -> str:
    return f"{share * 100} %" if (share * 100).denominator == 1 else str(share)


def _describe_choice(question: BallotQuestion, choice: Any) -> str:
    error = check_choice(question, choice)
    return quote_choice(format_choice(question, choice)) if error is None else "an invalid answer"


def quote_choice(choice: str) -> str:
    """Return a voter's choice for use within a sentence, quoted if it has several words: `yes`, but `'new roof'`."""
    return f"'{choice}'" if " " in choice else choice
