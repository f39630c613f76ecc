"""Build the history of a federation whose decisions a coalition reviews."""

from folkmoot_protocol.council.charter import parse_charter
from folkmoot_protocol.log.operation import Envelope
from tests.support.federations.reviewed_federations import SPAN, ReviewedFederation

__all__ = ["reviews_history"]


def reviews_history() -> tuple[Envelope, list[Envelope]]:
    """Return the history of a federation with texts that a coalition reviews.

    The coalition asks more questions about the first text than it may, and sends it back once. The second text takes
    effect before the coalition responds. In the end, the charter no longer names a coalition.
    """
    valley = ReviewedFederation()
    _, version = valley.top.adopt()
    for text in ("Who pays?", "Who cleans?", "Who else?"):
        valley.says("ask", version, text)
    assert valley.endorse(version)["kind"] == "endorsed"
    valley.answer(version, "Who pays?")
    early = valley.ask(version)
    valley.says("stay", version, "The river was forgotten.")
    valley.top.count(early)
    assert valley.top.came_of(early)["kind"] == "lapse"
    valley.answer(version, "Who cleans?")
    valley.answer(version, "Who else?")
    running = valley.ask(version, deadline=SPAN + 1)
    valley.says("stay", version, "And the meadow.")
    for place in range(2):
        valley.top.answer(place, running, "yes")
    valley.top.count(running)
    proposal, second = valley.top.adopt()
    valley.endorse(second)
    valley.says("stay", second, "Too late.")
    assert valley.in_force(proposal) == second
    _remove_coalition(valley)
    return valley.top.world.said[0], valley.top.world.said[1:]


def _remove_coalition(valley: ReviewedFederation) -> None:
    """Remove the coalition from the charter, after which it can vote like the other member councils."""
    charter = valley.top.world.council.charter
    reinstate = {"kind": "suspend", "seat": valley.seat, "suspended": False}
    assert valley.top.decide(reinstate)["kind"] == "lapse"
    data = {name: value for name, value in charter.data().items() if name != "check"}
    new = parse_charter(data).digest()
    valley.top.decide({"kind": "charter", "charter": data, "replaces": charter.digest()})
    valley.says("ask", new, "Why are we not wanted?")
    assert valley.endorse(new)["kind"] == "endorsed"
    valley.answer(new, "Why are we not wanted?")
    assert valley.last() == ["answer", "charter"]
    assert valley.top.decide(reinstate)["kind"] == "suspend"
