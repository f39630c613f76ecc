"""Parse a vote or an instruction from the command line. A script's options are never guessed."""

from typing import Any

from folkmoot.cli.terminal.consent import is_typed_by_person
from folkmoot.cli.terminal.corrections import offer_corrections
from folkmoot.errors import Refused
from folkmoot.formats.parsing.ballot_question import describe_answer_format
from folkmoot.formats.parsing.choice import format_exact_choice, list_readings, parse_choice, read_choice
from folkmoot.formats.parsing.option_lookup import UnclearOption
from folkmoot_protocol.tellers.question_fields import BallotQuestion


def parse_typed_choice(question: BallotQuestion, text: str, *, is_secret: bool = False) -> Any:
    """Do what `parse_choice` does for a person, and what `read_choice` does for a script.

    If an option is unclear, the refusal has a command for each reading.

    is_secret: whether the refusal must not show what the vote may have been.
    """
    try:
        return parse_choice(question, text) if is_typed_by_person() else read_choice(question, text)
    except UnclearOption as unclear:
        readings = [] if is_secret else list_readings(question, text)
        advice = offer_corrections(text, [format_exact_choice(question, one) for one in readings], ["--allow"])
        if not advice and question.options:
            advice = f"For example: {describe_answer_format(question)}"
        raise Refused(unclear.rule, f"{unclear} {advice}".rstrip()) from unclear
