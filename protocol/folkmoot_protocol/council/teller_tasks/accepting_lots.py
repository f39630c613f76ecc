"""Decide which lots may have an effect. No one votes in a lot, and its opener chooses the candidates."""

from collections.abc import Callable
from typing import Final

from ...ids import Membership
from ...time_units import DAY_MS
from ..core import CoreCouncil
from ..membership.offices import can_fill_by_lot, is_same_office
from ..operations.ballot_effects import read_effect
from ..operations.ballots import OpenBallot
from ..operations.kinds import Elect
from ..voting.ballot import Ballot

__all__ = ["find_lot_fault"]

_LOT_PERIOD: Final = 30 * DAY_MS
"""The period for which a member's lots are limited, ms. A lot that ends even later does not hold up another."""


def find_lot_fault(
    council: CoreCouncil, body: OpenBallot, opener: Membership | None, is_accepted: Callable[[Ballot], bool]
) -> str:
    """Return the rule by which tellers decline a new lot, or an empty string.

    `lot`: its effect is not to fill a vacant office without rights.
    `lots`: another lot is about to fill that office, or the opener has drawn too many.

    is_accepted: returns whether another ballot counts as accepted.
    """
    effect = read_effect(body.effect)
    state = council.coming()
    if effect is None:
        return ""
    # Drawing "no one" would end the assents to a motion for the office, as often as the opener likes.
    if not isinstance(effect, Elect) or None in effect.candidates:
        return "lot"
    occupied = [office for office, holders in state.offices.items() if holders]
    if not can_fill_by_lot(effect.office, occupied, state.charter.ballots.openers):
        return "lot"
    own_count = 0
    for other in council.ballot_box.promised.values():
        if not other.drawn or other.body.deadline > body.deadline + _LOT_PERIOD or not is_accepted(other):
            continue
        if isinstance(rival := read_effect(other.body.effect), Elect):
            is_running = other.id not in state.decided and other.epoch >= state.replaced and not other.left()
            if is_running and is_same_office(rival.office, effect.office) and not other.withdrawn():
                return "lots"
            own_count += other.opener == opener and other.body.deadline >= body.deadline - _LOT_PERIOD
    # Each office that is filled adds to the age of all open motions. A limit for the whole council would let one
    # member use it up for everyone.
    return "lots" if own_count >= max(1, state.charter.durations.motion_epochs // 10) else ""
