"""Build a council's history for the vector of the rota."""

from typing import Any

from folkmoot_protocol.log.operation import Envelope
from tests.attacks.councils import found_with_members, membership
from tests.support.councils.small_councils import Person

__all__ = ["rota_history"]


def rota_history() -> tuple[Envelope, list[Envelope]]:
    """Return a history with every kind of operation about the rota.

    Each kind occurs with an effect, and without one for every possible reason.
    """
    world, (ada, ben, cyd) = found_with_members(
        "Ben", "Cyd", durations={"discussion": 0, "notice": 0}, rules=["folkmoot/1"]
    )

    def say(who: Person, what: str, *needs: bytes, **body: Any) -> bytes:
        return world.say(who, f"rota.{what}", body, needs)

    text, other = world.proposal(ada), world.proposal(ben)
    say(ada, "task", task="Cooking", days=[0, 2], people=2, weeks=2, since="2027-03-01")
    say(ben, "task", task="Bins", days=[])
    say(ben, "task", task="Bins", days=[7])
    say(ben, "task", task="Bins", days=[3], since="2027-02-29")
    say(ben, "say", task="Cooking", was="leading", can="rather not")
    say(ben, "say", task="Cooking")
    say(cyd, "part", quarters=2, away=[["2027-03-01", "2027-03-07"]])
    say(cyd, "part", away=[["2027-03-01", "2027-13-07"]])
    say(cyd, "week", never=[1])
    say(cyd, "week", never=[7])
    people = sorted(membership(world, one) for one in (ada, ben))
    march: dict[str, Any] = {
        "day": "2027-03-01",
        "days": 3,
        "tasks": [["Cooking", "heavy"]],
        "people": [[one, 12] for one in people],
        "shifts": [[0, 0, 0], [2, 0, 1], [2, 0]],
    }
    plan = say(ada, "list", text, on=text, **march)
    for wrong in (
        {"on": other},
        {"on": plan},
        {"day": "2027-02-29"},
        {"day": "9999-12-30"},
        {"people": [[people[0], 12]] * 2},
        {"tasks": [["Cooking", "heavy"], ["Cooking", "plain"]]},
        {"shifts": [[3, 0]]},
        {"shifts": [[0, 1]]},
        {"shifts": [[0, 0, 2]]},
        {"shifts": [[0]]},
    ):
        say(ada, "list", text, other, plan, **{"on": text, **march, **wrong})
    offer = say(ada, "swap", plan, list=plan, shift=2)
    say(ada, "swap", plan, list=plan, shift=3)
    say(ada, "swap", offer, list=offer, shift=0)
    say(ben, "take", offer, swap=offer)
    say(ben, "take", plan, swap=plan)
    world.say(ben, "rota.take", {"swap": offer}, deps=(text,))
    world.insert(world.draft(world.teller.seed, "rota.take", {"swap": offer}, (offer,)))
    motion = world.move(ada, {"kind": "adopt", "proposal": text, "version": text}, (text,))
    world.assent(ben, motion)
    world.epoch()
    # Another list, for the last of these days and the next ones: it replaces the first list from then on.
    newer = world.proposal(ben)
    days = {"day": "2027-03-03", "days": 2, "tasks": [["Bins", "plain"], ["Cooking", "plain"]]}
    say(ben, "list", newer, on=newer, **march | days | {"shifts": [[0, 1, 0], [1, 0]]})
    motion = world.move(ben, {"kind": "adopt", "proposal": newer, "version": newer}, (newer,))
    world.assent(ada, motion)
    world.epoch()
    say(cyd, "say", task="Cooking", was="heavy")
    return world.said[0], world.said[1:]
