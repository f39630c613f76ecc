"""Build the history of a federation for test vectors, whose decisions need the endorsement of its communes."""

from folkmoot_protocol.council.charter import parse_charter
from folkmoot_protocol.log.operation import Envelope
from tests.support.federations.endorsing_federations import found_commune, found_federation

__all__ = ["endorsements_history"]


def endorsements_history() -> tuple[Envelope, list[Envelope]]:
    """Return the history of a federation with a text that its communes endorse, and a newer version that they do not.

    It also has a text about a subject that communes handed up, and a charter.
    """
    half = ["more_than", 1, 2]
    low = {"admission": half, "adoption": half, "charter": half, "removal": half}
    top = found_federation(found_commune("mill"), found_commune("barn"), found_commune("weir", 8), thresholds=low)
    proposal, version = top.adopt()
    ballot = top.ask(version)
    top.answer(0, ballot, "yes")
    top.answer(1, ballot, "no", why="Too dear.")
    top.answer(2, ballot, "yes")
    top.count(ballot)
    _, second = top.adopt(proposal)
    refused = top.ask(second)
    top.answer(0, refused, "yes")
    top.count(refused)
    top.below[2].decide({"kind": "hand-up", "parent": top.id, "matter": "Roads", "handed": True})
    top.bring(2)
    _, roads = top.adopt(matter="Roads")
    asked = top.ask(roads)
    top.answer(2, asked, "yes")
    top.count(asked)
    council = top.world.council
    charter = {name: value for name, value in council.charter.data().items() if name != "endorsement"}
    top.decide({"kind": "suspend", "seat": top.seats[1], "suspended": True})
    top.decide({"kind": "charter", "charter": charter, "replaces": council.charter.digest()})
    last = top.ask(parse_charter(charter).digest())
    top.answer(0, last, "yes")
    top.answer(2, last, "yes")
    top.count(last)
    assert council.charter.endorsement is None
    return top.world.said[0], top.world.said[1:]
