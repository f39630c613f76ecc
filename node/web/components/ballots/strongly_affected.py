"""Ask the reader whether a proposal or ballot strongly affects them."""

from collections.abc import Sequence
from typing import NamedTuple

from node.api.messages.reader_context import Reader
from node.api.schemas.annotations import TouchAnswer


class AffectedSection(NamedTuple):
    """The reader's own statement that a proposal or ballot strongly affects them.

    on: the id of the version or ballot that the reader is asked about, None if it is no longer open.
    """

    mine: TouchAnswer | None
    on: str | None


def build_affected_section(statements: Sequence[TouchAnswer], on: str | None, reader: Reader) -> AffectedSection:
    """Build the section about strongly affected members for a proposal or a ballot.

    statements: what these members wrote.
    on: the id of the version or ballot that the reader is asked about, None if no one is asked.
    """
    own_statement = next((statement for statement in statements if statement.member.membership == reader.me), None)
    return AffectedSection(own_statement, on)
