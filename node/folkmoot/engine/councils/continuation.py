"""Continue a council that can no longer decide in a new one, which inherits only its charter."""

from folkmoot.engine.councils.founding_rules import build_usual_charter, is_founding_charter
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot_protocol.council.charter import Charter, parse_charter
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.rules import NEWEST_RULES, get_rules, with_version
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.light_client.epoch_link import read_resumed_epochs


def copy_charter(old: Charter, name: str, minimum: int, reason: str, template: str) -> Charter:
    """Return `old` for a new council with one teller and the newest rules.

    Classes and a reviewing council are left out, since they refer to the old members.

    reason: explains the size, if `old` does not.
    """
    data = build_usual_charter(old) if is_founding_charter(old) else old.data()
    data["ballots"].pop("classes", None)
    data.pop("check", None)
    if old.shares == 0:  # No one has been given any yet.
        data["shares"] = 1
    # The founder of a federation takes up a place until its start.
    maximum = max(minimum, data["size"]["max"], 50 if template == "federation" else 0)
    size = {"min": minimum, "max": maximum, "reason": old.size.reason.strip() or reason}
    rules = with_version(old.rules, NEWEST_RULES)
    return parse_charter(data | {"name": name, "template": template, "size": size, "tellers": "1", "rules": rules})


def is_charter_copied(old: Charter, new: Charter) -> bool:
    """Return whether `new` has the voting rules that `copy_charter` would give it. A founder can sign any charter."""
    try:
        copy = copy_charter(old, old.name, old.size.min, old.name, old.template).data()
        actual = new.data()
    except Malformed:  # The newest rules do not allow the old terms.
        return False
    if new.behaviour.one_door:  # An earlier release may have made the copy.
        copy["rules"] = with_version(copy["rules"], get_rules(new.rules).version)
    compared = (copy.keys() | actual.keys()) - {"name", "purpose", "template", "size", "tellers"}
    return all(copy.get(part) == actual.get(part) for part in compared)


def format_predecessor_fact(council: bytes) -> str:
    """Return the name of the fact with the id of the council that `council` continues."""
    return f"continues:{council.hex()}"


def find_predecessor(service: CouncilSource, council: Council) -> bytes | None:
    """Return the id of the council that this one continues. Only the node on which it was founded knows it."""
    return service.load_fact(format_predecessor_fact(council.id))


def needs_resume(council: Council) -> bool:
    """Return whether a council has to decide `resume` on its own founding before it can get a new seat.

    A parent believes only one epoch of an applicant. So after a second rescue, one epoch has to stand for them all.
    """
    rescues = 0
    is_resumed = False
    for link in council.branch.links:
        if any(entry["kind"] == "tellers" and entry.get("by") == "members" for entry in link.effects):
            rescues = rescues + 1
            is_resumed = False
        is_resumed = is_resumed or council.id in read_resumed_epochs(link.effects)
    return rescues > 1 and not is_resumed
