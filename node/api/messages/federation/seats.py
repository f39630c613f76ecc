"""Describe the applications and news of member councils.

A seat is the place of a member council in its parent council, where a delegate votes for it.
"""

from collections.abc import Iterable, Mapping
from typing import Any

from node.api.messages.people import PeopleNames
from node.api.messages.phrases import format_term
from protocol.council.council import Council
from protocol.council.operations.base import Body
from protocol.council.operations.seats import Apply, Bring, Carry, Mandated, Tell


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


def describe_carried(names: PeopleNames, entry: Mapping[str, Any]) -> str:
    """Describe the entry that records a member council's new epoch, without a full stop."""
    name = _get_council_name(names, entry["seat"])
    if entry["left"]:
        return names.language.gettext("%(council)s left", council=name)
    return names.language.gettext("news arrived from %(council)s", council=name)


SeatEffect = Mandated


def _join_delegates(persons: Iterable[bytes], names: PeopleNames) -> str:
    """Join the names of a delegate and the substitutes: `Ana, then Ben`."""
    text = ""
    for person in persons:
        name = names.key_holder(person)
        text = names.language.gettext("%(before)s, then %(after)s", before=text, after=name) if text else name
    return text


def describe_seat_motion(council: Council, names: PeopleNames, effect: SeatEffect) -> str:
    """Describe a mandate in the small print of a form."""
    return names.language.gettext(
        "let %(people)s represent us in %(council)s %(time)s",
        people=_join_delegates([one.person for one in effect.delegates], names),
        council=names.council(effect.parent),
        time=format_term(effect.since, effect.until, names.language),
    )
