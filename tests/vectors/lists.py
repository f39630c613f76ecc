"""Build a council's history for the vector of shared lists: a shopping list and a lending list."""

from folkmoot_protocol.log.operation import Envelope
from tests.attacks.councils import found_with_members
from tests.support.councils.small_councils import Person

__all__ = ["lists_history"]


def lists_history() -> tuple[Envelope, list[Envelope]]:
    """Return a history with every kind of operation about shared lists.

    Each kind occurs with an effect, and without one for every possible reason.
    """
    world, (ada, ben, cyd) = found_with_members(
        "Ben", "Cyd", durations={"discussion": 0, "notice": 0}, rules=["folkmoot/1"]
    )

    def add(who: Person, title: str, to: str = "shopping") -> bytes:
        return world.say(who, "list.add", {"to": to, "title": 0}, texts=(title,))

    def mark(who: Person, item: bytes, state: str, deps: tuple[bytes, ...] | None = None) -> bytes:
        return world.say(who, "list.mark", {"item": item, "state": state}, (item,), deps=deps)

    milk, bread, salt, drill = add(ada, "Milk"), add(ben, "Bread"), add(cyd, "Salt"), add(ada, "Drill", "lending")
    heads = (milk, *world.council.heads())
    mark(ben, milk, "taken", heads)
    mark(cyd, milk, "taken", heads)  # both bought it
    mark(ada, milk, "gone")
    mark(cyd, bread, "taken")
    mark(cyd, bread, "gone")
    mark(ada, bread, "free")
    mark(ben, salt, "gone")
    mark(cyd, salt, "taken")
    mark(ben, drill, "taken")
    returned = mark(ada, drill, "free")
    mark(cyd, drill, "taken")
    mark(ben, drill, "lost")
    mark(ben, returned, "taken")
    mark(ben, drill, "free", deps=(milk,))
    add(ada, "Nothing", "")
    world.insert(world.draft(world.teller.seed, "list.mark", {"item": salt, "state": "free"}, (salt,)))
    return world.said[0], world.said[1:]
