"""Read from a tally among how many answers a council has shared its vote."""

from typing import Any, NamedTuple

from folkmoot_protocol.light_client.instruction import Instruction
from folkmoot_protocol.light_client.tally import SEAT_UNITS


class TallySize(NamedTuple):
    """Among how many a council says that it shared its vote: answers or, in a middle tier, member councils."""

    number: int
    of_councils: bool


def measure_tally(tally: Instruction) -> TallySize:
    """Return the size of a tally. Answers that do not fit the question are left out."""
    if tally.units % SEAT_UNITS == 0:
        return TallySize(tally.units // SEAT_UNITS, of_councils=True)
    return TallySize(sum(units for units, _ in list_units(tally)), of_councils=False)


def list_units(tally: Instruction) -> list[tuple[int, Any]]:
    """List a tally's choices, each after its whole number of units. These add up far faster than the shares."""
    return [(share.numerator * tally.units // share.denominator, choice) for share, choice in tally.split]
