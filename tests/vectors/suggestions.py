"""Build a council's history for the vectors of suggestions, likes and talks, which do not change its state."""

from typing import Any

from folkmoot_protocol.log.operation import Envelope
from tests.attacks.councils import found_with_members, leave
from tests.support.councils.small_councils import Person, World
from tests.vectors.council_histories import decide

__all__ = ["suggestions_history"]


def suggestions_history() -> tuple[Envelope, list[Envelope]]:
    """Return a history with suggestions, likes and talks, which members comment on, hide and erase.

    Each kind occurs with an effect, and without one for every possible reason.
    """
    world, people = found_with_members("Ben", "Cyd", "Dov", rules=["folkmoot/5"])
    ada, ben, cyd, dov = people

    def say(who: Person, kind: str, on: bytes, *texts: str, **body: Any) -> bytes:
        return world.say(who, kind, {"on": on, **body}, (on,), texts=texts)

    yard = world.proposal(ada)
    amended = {"proposal": yard, "replaces": yard, "text": 0}
    paved = world.say(ben, "proposal.amend", amended, (yard,), texts=("We pave the yard.",))
    comment = say(ben, "comment.write", yard, "> We heat\n@Ada With what?", text=0)
    pond = say(cyd, "proposal.suggest", yard, "We dig a pond.", text=0)
    half = say(dov, "proposal.suggest", paved, "We pave half of it.", "Half a yard", "Rain.", text=0, title=1, note=2)
    say(ada, "proposal.suggest", yard, "We plant a tree.", text=0, title=None, note=None)
    say(ben, "proposal.suggest", pond, "We dig two ponds.", text=0)
    say(ben, "proposal.suggest", comment, "With wood.", text=0)
    say(ben, "proposal.suggest", yard, "Only one attachment.", text=0, note=1)
    world.say(ben, "proposal.suggest", {"on": yard, "text": 0}, deps=(paved,), texts=("Not a dep.",))
    world.say(ben, "proposal.amend", {**amended, "replaces": pond}, (pond,), texts=("Not based on a version.",))
    adoption = {"kind": "adopt", "proposal": yard, "version": pond}
    world.say(ben, "motion.move", {"effect": adoption}, (pond,))

    slugs = world.say(cyd, "talk.open", {"title": 0}, texts=("Slugs",))
    parking = world.say(dov, "talk.open", {"title": 0, "text": 1, "files": [2]}, texts=("Parking", "Again!", "A map"))
    untitled = world.say(dov, "talk.open", {"text": 0}, texts=("No title.",))
    say(dov, "talk.names", parking, "map.txt", names=0)
    world.insert(world.draft(world.teller.seed, "talk.open", {"title": 0}, contents=world.said[-1].contents))
    beer = say(ada, "comment.write", slugs, "Beer traps work.", text=0)
    say(ada, "comment.write", pond, "Too deep.", text=0)

    for who, on, likes in (
        (ada, pond, True), (ben, pond, True), (ben, pond, False), (dov, pond, True), (cyd, pond, True),
        (ada, comment, False), (ada, comment, True), (ben, beer, True), (ben, beer, True), (ben, half, False),
    ):  # fmt: skip
        like = say(who, "talk.like", on, likes=likes)
    for on in (yard, slugs, like):
        say(ada, "talk.like", on, likes=True)
    say(ada, "talk.like", half, likes=1)
    world.say(ada, "talk.like", {"on": comment, "likes": False}, deps=(yard,))

    for on in (half, parking, slugs, untitled):
        say(ada, "talk.hide", on, "Rude.", hidden=True, reason=0)
    say(ben, "talk.hide", slugs, hidden=False)
    say(dov, "talk.hide", parking, hidden=False)
    _erase(world, people, own=(half, parking), by_motion=(pond, slugs))
    leave(world, dov)
    world.epoch()
    return world.said[0], world.said[1:]


def _erase(world: World, people: list[Person], own: tuple[bytes, ...], by_motion: tuple[bytes, ...]) -> None:
    """Let the last of `people` erase the first attachment of her `own` operations, and everyone that of the others."""
    for operation in own:
        for who in (people[0], people[-1]):
            world.say(who, "talk.erase", {"operation": operation, "attachments": [0]}, (operation,))
    for operation in by_motion:
        decide(world, people, {"kind": "erase", "operation": operation, "attachment": 0}, (operation,))
    world.epoch()
