"""Draw the script of one story from its seed: the faults of computers, the liars, and what members do when."""

from dataclasses import dataclass
from random import Random
from typing import Final

from tests.simulation.count.council import MINUTE, SECOND, CouncilSetup
from tests.simulation.count.fault_plan import LIES, FaultPlan, Outage, Partition

__all__ = ["SCENES", "TWO_FACED", "Script", "Trigger", "draw_script"]

SCENES: Final = ("changes", "upheaval", "succession")
"""The kinds of stories.

changes: a few kinds of events, with either liars or other tellers. With everything at once, few ballots get far.
upheaval: many kinds of events, also together with liars. A teller may lose its keys, or go for good.
succession: the tellers are exchanged early. Then ballots are opened on earlier epochs, and disks are restored.
"""
TWO_FACED: Final = "two-faced"
_OPEN_STEPS: Final = (
    "teller.accept",
    "teller.seen",
    "teller.close",
    "teller.propose",
    "teller.prevote",
    "teller.precommit",
    "teller.certify",
    "council.epoch",
)
_SECRET_STEPS: Final = ("teller.unseal", "teller.count")
_COMMON_EVENTS: Final = ("open", "withdraw", "decide", "revoke", "remove", "leave", "exchange", "replace", "crash")
_UPHEAVAL_EVENTS: Final = (
    *_COMMON_EVENTS,
    *("exchange", "exchange", "withdraw", "admit", "amend", "open_early_ending", "open_lot"),
    *("lose_keys", "vanish", "restore", "backdate"),
)
_SUCCESSION_EVENTS: Final = ("backdate", "restore", "restore", "restore", "open", "exchange", "replace", "crash")


@dataclass
class Trigger:
    """An event that happens just after tellers have signed `remaining` more operations of one kind.

    This reaches windows that are too narrow for random times.
    """

    kind: str
    remaining: int
    event: str


@dataclass
class Script:
    """What may happen in one story. Times are in ms after its beginning. An event is the name of a method of `Events`.

    length: when the faults end.
    reaction: how long a node may need until its teller looks at new operations.
    sorts: of `plain`, `hidden` and `secret`, the sorts of its ballots.
    steps: the kinds of operations that its tellers will sign.
    """

    length: int
    reaction: int
    sorts: list[str]
    steps: tuple[str, ...]
    plan: FaultPlan
    timed: list[tuple[int, str]]
    triggers: list[Trigger]


def draw_script(scene: str, setting: CouncilSetup, chance: Random) -> Script:
    """Draw a script for one of the `SCENES`."""
    length = chance.choice((6, 8, 12, 45)) * MINUTE
    can_spare_liar = setting.profile.f > 0 and setting.profile.n > setting.profile.q
    has_liars = can_spare_liar and chance.random() < (0.25 if scene == "succession" else 0.55)
    all_sorts = ["plain", "hidden", "hidden", "secret"]
    if has_liars or scene == "succession":
        all_sorts += ["secret"] * 4
    sorts = chance.sample(all_sorts, chance.choice((1, 1, 2)))
    script = Script(
        length=length,
        reaction=chance.choice((200, 2 * SECOND)),
        sorts=sorts,
        steps=(*_OPEN_STEPS, *_SECRET_STEPS) if "secret" in sorts else _OPEN_STEPS,
        plan=_draw_plan(setting, length, chance, has_liars=has_liars),
        timed=[(chance.randint(0, MINUTE), "open") for _ in range(chance.randint(1, 2))],
        triggers=[],
    )
    if scene == "succession":
        _add_succession(script, chance)
        return script
    _add_changes(script, chance)
    if scene == "upheaval":
        # A replacement would void most ballots.
        script.triggers = [trigger for trigger in script.triggers if trigger.event != "replace"]
        _add_anywhere(script, chance.sample(_UPHEAVAL_EVENTS, chance.randint(2, 6)), chance)
    return script


def _add_changes(script: Script, chance: Random) -> None:
    events = chance.sample(_COMMON_EVENTS, chance.randint(1, 4))
    for event in chance.choices(events, k=chance.randint(0, 2)):
        script.timed.append((chance.randint(0, min(script.length, 8 * MINUTE)), event))
    triggered = chance.choices(events, k=chance.randint(0, 3))
    if not script.plan.liars:
        triggered.append(chance.choice(("replace", "replace", "replace", "exchange")))
    for event in triggered:
        script.triggers.append(Trigger(chance.choice(script.steps), chance.choice((1, 1, 1, 2, 3, 5)), event))


def _add_succession(script: Script, chance: Random) -> None:
    script.timed.append((chance.randint(0, MINUTE), chance.choice(("exchange", "enlarge", "enlarge"))))
    script.timed.append((chance.randint(MINUTE, 3 * MINUTE), "backdate"))
    _add_anywhere(script, chance.sample(_SUCCESSION_EVENTS, chance.randint(1, 3)), chance)


def _add_anywhere(script: Script, events: list[str], chance: Random) -> None:
    for event in events:
        if chance.random() < 0.6:
            script.triggers.append(Trigger(chance.choice(script.steps), chance.randint(1, 4), event))
        else:
            script.timed.append((chance.randint(0, 3 * MINUTE), event))


def _draw_plan(setting: CouncilSetup, length: int, chance: Random, *, has_liars: bool) -> FaultPlan:
    tellers = [teller.name for teller in setting.tellers]
    everyone = [*tellers, "hall"]
    plan = FaultPlan(
        "any",
        delay=SECOND * 10 ** chance.uniform(-1.5, 0.5),
        loss=chance.choice((0, 0, 0.1, 0.4)),
        meeting=chance.choice((10, 30, 90)) * SECOND,
        crashes=chance.choice((0, 0, 0.02)),
        skews={name: chance.randint(-5, 5) * SECOND for name in tellers},
    )
    for name in chance.sample(tellers, setting.profile.f if has_liars else 0):
        plan.liars[name] = TWO_FACED if chance.random() < 0.85 else chance.choice(LIES)
        plan.halves[name] = frozenset(chance.sample(everyone, len(tellers) // 2))
    for name in tellers:
        if chance.random() < (0.1 if has_liars else 0.25):
            begin = chance.randint(SECOND, 2 * MINUTE)
            end = chance.choice((chance.randint(begin, length), length))
            plan.outages.append(Outage(name, begin, end, chance.choice(("crashed", "crashed", "asleep"))))
    for _ in range(chance.choice((0, 0, 1, 2))):
        begin = chance.randint(0, length)
        end = min(length, begin + chance.randint(5, 300) * SECOND)
        side = chance.sample(everyone, chance.randint(1, len(tellers)))
        plan.cuts.append(Partition(begin, end, frozenset(side)))
    return plan
