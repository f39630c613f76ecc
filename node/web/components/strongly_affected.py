"""Show which members say that a proposal or ballot strongly affects them, and ask the reader whether it does.

Their statements appear above the answer buttons, so that others read them before they answer.
"""

from collections.abc import Sequence
from typing import NamedTuple

from node.api.messages.reader_context import Reader
from node.api.messages.strongly_affected import describe_affected
from node.api.schemas.annotations import TouchAnswer

_MAX_SHOWN = 3
"""The number of people whose comments are visible at once.

The others appear after one press, in the order in which they were written.
"""


class AffectedSection(NamedTuple):
    """The section of a page about members who say that a proposal or ballot strongly affects them.

    Other members' statements are shown above the answer buttons, and the reader's own below them.

    words: a sentence that names the other members, empty if there are none.
    first: their statements that are shown at once.
    more: those that appear after a press.
    on: the id of the version or ballot that the reader is asked about, None if it is no longer open.
    """

    words: str
    first: Sequence[TouchAnswer]
    more: Sequence[TouchAnswer]
    mine: TouchAnswer | None
    on: str | None


def build_affected_section(statements: Sequence[TouchAnswer], on: str | None, reader: Reader) -> AffectedSection:
    """Build the section about strongly affected members for a proposal or a ballot.

    statements: what these members wrote. Those who gave no reason are only named in the summary sentence.
    on: the id of the version or ballot that the reader is asked about, None if no one is asked.
    """
    own_statement = next((statement for statement in statements if statement.member.membership == reader.me), None)
    others = [statement for statement in statements if statement is not own_statement]
    with_text = [statement for statement in others if statement.text is not None]
    return AffectedSection(
        describe_affected(others, reader), with_text[:_MAX_SHOWN], with_text[_MAX_SHOWN:], own_statement, on
    )
