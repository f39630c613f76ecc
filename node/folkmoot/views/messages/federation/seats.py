"""Describe the applications and news of member councils.

A seat is the place of a member council in its parent council, where a delegate votes for it.
"""

from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch_entry import CarriedEntry
from folkmoot_protocol.council.operations.base import Body
from folkmoot_protocol.council.operations.seats import Apply, Bring, Carry, Tell


def _get_council_name(names: PeopleNames, seat: bytes) -> str:
    return names.applicant_council(seat) or names.language.gettext("an unknown council")


def describe_seat_operation(council: Council, names: PeopleNames, id: bytes, body: Body | None) -> str | None:
    """Describe an operation about a member council as a phrase such as `submitted the application of Oak Farm`.

    The phrase follows the name of the operation's author. None for other operations.
    """
    match body:
        case Apply():
            return f"submitted the application of {_get_council_name(names, id)}"
        case Carry(seat):
            return f"passed on the decisions of {_get_council_name(names, seat)}"
        case Bring(parent) if parent in council.head.parents:
            return f"recorded the addresses of {names.council(parent)}"
        case Tell(seat=seat):
            return f"passed on to a vote what {_get_council_name(names, seat)} decided"
        case _:
            return None


def describe_carried(names: PeopleNames, entry: CarriedEntry) -> str:
    """Describe the entry that records a member council's new epoch, without a full stop."""
    name = _get_council_name(names, entry["seat"])
    if entry["left"]:
        return names.language.gettext("%(council)s left", council=name)
    return names.language.gettext("news arrived from %(council)s", council=name)
