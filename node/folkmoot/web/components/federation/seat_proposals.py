"""What the pages offer a delegate who wants a decision about a seat, or about the time for answers."""

from typing import Literal, NamedTuple

from folkmoot.views.messages.federation.referrals import find_waiting
from folkmoot.views.queries.ballots.ballot_states import is_open
from folkmoot.views.queries.federation.federation_margin import (
    FederationMargin,
    SeatDecision,
    find_way,
    suggest_ballot_days,
    takes_rescue_ballot,
)
from folkmoot.views.queries.motions.motion_drafts import build_motion_plan
from folkmoot.web.visits import Visit
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.kinds import CharterChange
from folkmoot_protocol.ids import format_operation_id


class SeatProposal(NamedTuple):
    """The next step towards a decision, for seat_proposal.html.

    step: `motion` or `ballot` to start one, `open` if one is at `page`, `waiting` if the communes are being asked.
    effect: as hex CBOR.
    days: how long a ballot lasts.
    """

    step: Literal["motion", "ballot", "open", "waiting"]
    effect: str = ""
    days: int = 0
    page: str = ""


def plan_seat_proposal(visit: Visit, margin: FederationMargin | None, effect: SeatDecision) -> SeatProposal | None:
    """Return the next step for a member of a federation, or None if the decision could not pass.

    margin: None if no seat has a vote, so that the members in person decide alone.
    """
    council = visit.council
    amendment = visit.council.head.amendment
    if (way := "motion" if margin is None else find_way(council, margin, effect)) is None:
        return None
    waiting_charter = None if amendment is None or amendment.returned else amendment.charter.data()
    is_waiting = find_waiting(council, effect) is not None and not takes_rescue_ballot(council, margin, effect)
    if is_waiting or (isinstance(effect, CharterChange) and effect.charter == waiting_charter):
        return SeatProposal("waiting")
    for ballot in council.ballot_box.running.values():
        if read_effect(ballot.body.effect) == effect and is_open(visit.service, council, ballot):
            return SeatProposal("open", page=f"b/{format_operation_id(ballot.id)}")
    if way == "motion" and (motions := build_motion_plan(council, effect, visit.me, visit.service.clock()).motions):
        return SeatProposal("open", page=f"m/{motions[0]}")
    return SeatProposal(way, encode(effect.data()).hex(), suggest_ballot_days(council, effect))
