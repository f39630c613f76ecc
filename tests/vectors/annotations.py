"""Build a council's history for the vectors of annotations, which are operations that do not change its state."""

from typing import Any

from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.log.operation import Envelope
from tests.attacks.councils import found_with_members
from tests.support.councils.small_councils import Person, World
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, open_ballot, run_tellers

__all__ = ["annotations_history"]


def annotations_history() -> tuple[Envelope, list[Envelope]]:
    """Return a history with every kind of annotation, and a counted ballot.

    Each kind occurs with an effect, and without one for every possible reason.
    """
    world, (ada, ben, cyd) = found_with_members(
        "Ben", "Cyd", durations={"discussion": 0, "notice": 0}, rules=["folkmoot/1"]
    )
    tellers = [TellerTasks(world.council, world.teller.seed, PunctualWitness())]

    def say(who: Person, word: str, on: bytes, *also: bytes, words: str | None = None, **body: Any) -> bytes:
        texts = () if words is None else (words,)
        return world.say(who, f"talk.{word}", {"on": on, **body}, (on, *also), texts=texts)

    yard, bench = world.proposal(ben), world.proposal(cyd)
    ballot = open_ballot(world, tellers, {"rule": "majority-simple/1"}, (yard,), proposal=yard, pins=[yard])
    lots = open_ballot(world, tellers, {"rule": "sortition/1", "options": ["Ada", "Ben"]})
    cast_in_ballot(world, ballot, ada, "yes")
    say(cyd, "touch", yard, touched=True)
    touched = say(cyd, "touch", ballot, touched=True, text=0, words="Below my window.")
    say(cyd, "touch", lots, touched=True)
    say(cyd, "touch", touched, touched=True)
    say(cyd, "touch", ballot, touched=True, weight=3)
    world.say(cyd, "talk.touch", {"on": ballot, "touched": True}, deps=(yard,))
    comment = world.say(ben, "comment.write", {"on": yard, "text": 0}, (yard,), texts=("Nonsense.",))
    say(ada, "hide", comment, hidden=True, reason=0, words="Rude.")
    say(ada, "hide", comment, hidden=True)
    say(ben, "hide", comment, hidden=False)
    say(ada, "hide", yard, hidden=True, reason=0, words="No.")
    summary = say(ada, "summary", yard, text=0, words="For: air.")
    say(ben, "summary", yard, summary, replaces=summary, text=0, words="For: air. Against: noise.")
    say(ben, "summary", bench, summary, replaces=summary, text=0, words="For: rest.")
    say(ben, "summary", yard, comment, replaces=comment, text=0, words="For: air.")
    say(ben, "summary", comment, text=0, words="For: air.")
    say(ben, "deed", ballot, does=True, by="2027-03-01", again="2028-02-29")
    say(ben, "deed", ballot, by="2027-02-29")
    say(ben, "deed", ballot, by="1 March")
    say(ben, "deed", ballot, stands="nearly")
    say(ben, "deed", comment, does=True)
    say(ben, "rule", yard, rule=False)
    say(ada, "rule", yard, rule=True)  # Ben proposed it
    say(ada, "rule", bench, rule=False)
    say(ben, "rule", bench, rule=True)
    say(ben, "rule", lots, rule=True)
    say(cyd, "rule", lots)
    say(ada, "rule", comment, rule=True)
    say(ben, "names", yard, names=0, words="plan.pdf")
    say(cyd, "names", yard, names=0, words="plan.pdf")
    say(ben, "edit", comment, text=0, words="I disagree.")
    say(ada, "edit", comment, text=0, words="I agree.")
    say(ben, "edit", yard, text=0, words="Another yard.")
    world.insert(world.draft(world.teller.seed, "talk.touch", {"on": yard, "touched": True}, (yard,)))
    world.say(cyd, "talk.erase", {"operation": touched, "attachments": [0]}, (touched,))
    cast_in_ballot(world, ballot, ben, "yes")
    run_tellers(world, tellers, 700)
    _write_app_entries(world, ben, cyd)
    return world.said[0], world.said[1:]


def _write_app_entries(world: World, ben: Person, cyd: Person) -> None:
    """Write a proposal that stands for an app, and entries in that app, some of which have no effect."""
    app, bench = world.proposal(ben), world.proposal(cyd)
    better = {"proposal": app, "replaces": app, "text": 0}
    newer = world.say(ben, "proposal.amend", better, (app,), texts=("With a better app.",))

    def enter(version: bytes, *also: bytes, deps: tuple[bytes, ...] = (), **more: Any) -> bytes:
        body = {"on": app, "version": version, "word": "bring", "title": 0, **more}
        return world.say(cyd, "app.say", body, deps or (app, version, *also), texts=("Apple cake", "With cream."))

    entry = enter(app)
    data = {"slices": 12, "of": ["apples", None, True], "most": 2**53 - 1, "least": 1 - 2**53, "for": {"": entry.hex()}}
    enter(newer, text=1, data=data)
    enter(newer, deps=(newer,))  # the proposal is an ancestor, but not one of the deps
    enter(newer, deps=(app,))
    enter(bench)
    enter(entry)
    enter(app, on=entry)
    enter(app, data={"slices": 2**53})
    enter(app, data={"of": [b"apples"]})
    enter(app, word="")
    enter(app, later=True)
    world.say(ben, "comment.write", {"on": entry, "text": 0}, (entry,), texts=("I like that.",))
    world.say(ben, "talk.hide", {"on": entry, "hidden": True, "reason": 0}, (entry,), texts=("That was mine.",))
    world.say(cyd, "talk.erase", {"operation": entry, "attachments": [0]}, (entry,))
