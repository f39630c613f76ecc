"""Tell a former delegate why a federation's pages no longer open for her."""

from typing import NamedTuple

from folkmoot.engine.councils.history_index import list_entries
from folkmoot.engine.councils.representation import list_seat_delegates
from folkmoot.formats.i18n.languages import Language
from folkmoot.support.white_space import collapse_spaces
from folkmoot.web.visits import Hall
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id


class EndedMandate(NamedTuple):
    """words: what happened. address: her commune's page on the federation; None if it has left."""

    words: str
    address: str | None


def find_ended_mandate(hall: Hall, device: bytes | None, path: str, language: Language) -> EndedMandate | None:
    """Return the notice for a path in a federation in which the device's owner was a delegate, and is none now."""
    councils = hall.service.councils.values()
    parent = next((one for one in councils if f"{path}/".startswith(f"/c/{format_operation_id(one.id)}/")), None)
    if parent is None or hall.find_membership(parent, device) is not None:
        return None
    for home, me in hall.list_device_memberships(device):
        person = home.head.members[me].person
        seats = parent.branch.seats_of(home.id)
        if not any(who == person for seat in seats for who, _ in list_seat_delegates(parent, seat).values()):
            continue
        names = {"council": collapse_spaces(home.charter.name), "above": collapse_spaces(parent.charter.name)}
        if _was_recalled(home, parent.id, person):
            words = language.gettext("You were recalled, so you no longer represent %(council)s in %(above)s.", **names)
        else:
            words = language.gettext("You do not represent %(council)s in %(above)s at the moment.", **names)
        address = f"/c/{format_operation_id(home.id)}/federation/{format_operation_id(parent.id)}"
        return EndedMandate(words, address if parent.id in home.head.parents else None)
    return None


def _was_recalled(home: Council, parent: bytes, person: bytes) -> bool:
    """Return whether a recall is the last thing that a council decided about this delegate."""
    recalls = [
        number
        for number, entry in list_entries(home, "recall")
        if entry["kind"] == "recall" and entry["parent"] == parent and entry["person"] == person
    ]
    mandates = [
        number
        for number, entry in list_entries(home, "mandate")
        if entry["kind"] == "mandate"
        and entry["parent"] == parent
        and any(one["person"] == person for one in entry["delegates"])
    ]
    return bool(recalls) and max(recalls) >= max(mandates, default=0)
