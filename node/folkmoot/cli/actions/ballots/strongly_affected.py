"""Print which members have said that a proposal or ballot affects them strongly, and how the reader can say so too."""

from collections.abc import Sequence

from folkmoot.cli.terminal.formatting import clean_text, indent, print_lines, short_id
from folkmoot.views.messages.ballots.strongly_affected import QUESTION, describe_affected, describe_affected_votes
from folkmoot.views.messages.motions.assignments import describe_assignment
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.schemas.annotations import TouchAnswer
from folkmoot.views.schemas.ballots import BallotAnswer


def show_strongly_affected(statements: Sequence[TouchAnswer], reader: Reader, label: str | None) -> None:
    """Print the statements of members who say that a text affects them strongly.

    Then suggest the command with which the reader can say so too.

    label: the text's name in that command, or None to leave it out because an answer would no longer change anything.
    """
    if statements:
        print_lines("")
        print_lines(clean_text(describe_affected(statements, reader)))
    for statement in statements:
        if statement.text is not None and not (statement.folding is not None and statement.folding.folded):
            earlier = ", about an earlier version" if statement.earlier else ""
            print_lines(f"  {clean_text(statement.member.name)}{earlier}:")
            print_lines(indent(statement.text), hang=0)
    if label is not None and all(statement.member.membership != reader.me for statement in statements):
        print_lines("")
        print_lines(clean_text(reader.language.gettext(QUESTION)))
        print_lines(f"  moot touched {label} --text TEXT")


def show_affected_by_ballot(answer: BallotAnswer, reader: Reader, *, is_voter: bool) -> None:
    """Print what members wrote who have said that an open ballot affects them strongly.

    Once there is a result, print a sentence about these members' votes instead, and who carries out the decision.

    is_voter: whether the reader is asked in it, and so can say the same.
    """
    if answer.result is not None:
        if summary := describe_affected_votes(answer, reader):
            print_lines(clean_text(summary))
        if answer.deed is not None:
            print_lines(clean_text(describe_assignment(answer.deed, reader)))
    elif answer.asks_touch:
        show_strongly_affected(answer.touched, reader, short_id(answer.ballot) if is_voter else None)
        print_lines("")
