"""Parse a vote or an instruction from the command line, without silently choosing between two readings."""

from typing import Any, Final

from node.cli.terminal.consent import is_typed_by_person
from node.cli.terminal.formatting import one_line, print_notes
from node.errors import Refused
from node.formats.parsing.choice import list_ambiguous_numbers, parse_choice
from protocol.tellers.question_fields import BallotQuestion

_SECRET_DOUBT: Final = "A number in your answer is the position of one option, and part of the name of another."


def parse_typed_choice(question: BallotQuestion, text: str, *, is_secret: bool = False) -> Any:
    """Do what `parse_choice` does. If a number has two readings, refuse a person's answer, and warn a script.

    is_secret: whether the message must not name the options.
    """
    choice = parse_choice(question, text)
    if pairs := list_ambiguous_numbers(question, text):
        names = [one_line(option) for option in question.options]
        doubts = (
            f"{one + 1} can mean '{names[other]}', or the option in position {one + 1}, '{names[one]}'."
            for one, other in pairs
        )
        doubt = _SECRET_DOUBT if is_secret else " ".join(doubts)
        advice = 'Write the name of the option, or its position with #, such as "#1".'
        if is_typed_by_person():
            raise Refused("choice", f"{doubt} {advice}")
        print_notes(f"Warning: {doubt} The position is used. {advice}")
    return choice
