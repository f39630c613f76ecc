"""Build a council's history for the vector of sign-up lists."""

from typing import Any

from folkmoot_protocol.log.operation import Envelope
from tests.attacks.councils import found_with_members

__all__ = ["signups_history"]


def signups_history() -> tuple[Envelope, list[Envelope]]:
    """Return a history with every kind of operation about sign-up lists.

    Each kind occurs with an effect, and without one for every possible reason.
    """
    world, (ada, ben, _) = found_with_members("Ben", "Cyd", rules=["folkmoot/1"])

    def offer(day: str) -> bytes:
        return world.say(ada, "signup.offer", {"title": 0, "day": day, "places": [1, 2]}, texts=("The lake",))

    def tell(kind: str, body: dict[str, Any], *needs: bytes) -> None:
        world.insert(world.draft(world.teller.seed, kind, body, needs))

    on, *_ = map(offer, ("2027-03-01", "2027-02-30", "3000-01-01"))
    answer = {"on": on, "slot": 1, "says": "place"}
    first = world.say(ben, "signup.answer", answer, (on,))
    tell("teller.signups", {"on": on, "seen": [first]}, on, first)
    world.say(ben, "signup.answer", {**answer, "slot": 2}, (on,))
    world.say(ben, "signup.answer", answer)
    world.say(ben, "signup.answer", {**answer, "on": first}, (first,))
    tell("signup.answer", answer, on)
    tell("teller.signups", {"on": on, "seen": [first]}, on)
    world.say(ben, "teller.signups", {"on": on, "seen": [first]}, (on, first))
    world.say(ada, "signup.change", {"on": on, "places": [0, 3], "state": "closed"}, (on,))
    world.say(ada, "signup.change", {"on": on, "places": [3]}, (on,))
    world.say(ben, "signup.change", {"on": on, "state": "cancelled"}, (on,))
    return world.said[0], world.said[1:]
