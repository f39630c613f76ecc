"""Build the history of a council for test vectors, with an archive of old minutes."""

from collections.abc import Sequence

from folkmoot_protocol.log.operation import Envelope
from tests.attacks.councils import found_with_members
from tests.support.councils.small_councils import Person

__all__ = ["archives_history"]


def archives_history() -> tuple[Envelope, list[Envelope]]:
    """Return a history with every kind of archive operation, both valid and without effect for each possible reason."""
    world, (ada, ben, _) = found_with_members(
        "Ben", "Cyd", durations={"discussion": 0, "notice": 0}, rules=["folkmoot/1"]
    )

    def add(who: Person, on: bytes, pages: Sequence[tuple[int, int, str | None]], texts: int = 0) -> bytes:
        written = tuple(f"text {index}" for index in range(texts or len(pages)))
        body = {"on": on, "texts": list(range(len(written))), "pages": [list(page) for page in pages]}
        return world.say(who, "archive.add", body, (on,), texts=written)

    minutes = world.say(ada, "archive.open", {"title": 0}, texts=("Minutes",))
    world.say(ben, "archive.open", {"title": 0}, texts=("Letters",))
    first = add(ada, minutes, [(0, 0, "1987-03-01"), (0, 1, "1987-03-01"), (1, 0, None)])
    add(ada, minutes, [(1, 0, "1990-01-02"), (2, 0, "2001-01-01")])
    add(ben, minutes, [(3, 0, None)])
    add(ada, minutes, [(3, 0, None)], texts=2)
    add(ada, first, [(3, 0, None)])
    world.insert(world.draft(world.teller.seed, "archive.open", {"title": 0}, ()))
    return world.said[0], world.said[1:]
