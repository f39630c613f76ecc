"""Ask the reader whether a proposal or ballot strongly affects them."""

from collections.abc import Sequence
from typing import NamedTuple

from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.queries.ballots.handovers import can_hand_over
from folkmoot.views.schemas.annotations import TouchAnswer
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.discussion.proposals import Proposal


class AffectedSection(NamedTuple):
    """The reader's own statement that a proposal or ballot strongly affects them.

    on: the id of the version or ballot that the reader is asked about, None if it is no longer open.
    can_hand_over: whether to offer that those who are affected decide. Only a proposal does.
    """

    mine: TouchAnswer | None
    on: str | None
    can_hand_over: bool = False


def build_affected_section(statements: Sequence[TouchAnswer], on: str | None, reader: Reader) -> AffectedSection:
    """Build the section about strongly affected members for a proposal or a ballot.

    statements: what these members wrote.
    on: the id of the version or ballot that the reader is asked about, None if no one is asked.
    """
    own_statement = next((statement for statement in statements if statement.member.membership == reader.me), None)
    return AffectedSection(own_statement, on)


def build_proposal_section(
    visit: Visit, proposal: Proposal, statements: Sequence[TouchAnswer], on: str | None
) -> AffectedSection:
    """Build the section like `build_affected_section`, with the offer to hand the proposal over."""
    is_offered = bool(on and statements) and can_hand_over(visit.service, visit.council, proposal)
    return build_affected_section(statements, on, get_reader(visit))._replace(can_hand_over=is_offered)
