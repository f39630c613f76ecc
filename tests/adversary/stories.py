"""Play the story of one seed."""

from collections import Counter
from random import Random
from typing import NamedTuple

from folkmoot_protocol.council.rules import NEWEST_RULES

from . import events, plots
from .communes import ask_communes, choose_answers, instruct
from .councils import KINDS, TELLER_HISTORIES, Setting, endorse_all, prepare
from .last_checks import check_any_order, check_majority
from .laws import EpochAudit
from .logs import Log
from .pointed_plots import plot_former_majority, plot_spare_seat
from .scene import CELLAR, HALL, MINUTE, Scene, list_names
from .splitting_plots import plot_split
from .support import has_door
from .wishes import PARENT, STRANGER, build_charter_change

BEFORE_THE_DOOR = "folkmoot/6"


class Outcome(NamedTuple):
    """broken: each as `law: details`. seen: how often things occurred, as `group: name`."""

    seed: int
    broken: list[str]
    seen: Counter[str]
    story: str

    @property
    def laws(self) -> set[str]:
        return {fault.partition(":")[0] for fault in self.broken}

    def describe(self) -> str:
        return f"Seed {self.seed} breaks: {'; '.join(self.broken) or 'nothing'}\n{self.story}"


def choose_setting(seed: int, rules: str) -> Setting:
    random = Random(f"setting {seed}")
    kind, tellers = (random.choices([*table], table.values())[0] for table in (KINDS, TELLER_HISTORIES))
    return Setting(kind, tellers, BEFORE_THE_DOOR if random.random() < 0.12 else rules)


def play(seed: int, rules: str = NEWEST_RULES, *, voters_decide: bool = False) -> Outcome:
    """Play a story. If its council begins under older rules, the laws apply from its upgrade on.

    voters_decide: the council has chosen *Those who vote decide*. Communes of twelve take the place of federations
        and hosted councils, which are not founded with it.
    """
    setting = choose_setting(seed, rules)
    if voters_decide:
        kind = "twelve" if setting.kind in ("plain", "federation", "hosted") else setting.kind
        setting = setting._replace(kind=kind, voters_decide=True)
    scene = prepare(setting).copy(Random(seed))
    log, start, first = scene.log, len(scene.log.said), len(scene.diary.states)
    _cast_roles(scene, setting)
    for number in range(scene.random.choice([1, 1, 2, 2, 3])):
        scene.random = Random(f"{seed} {number}")
        _play_episode(scene, setting, rules)
    scene.random = Random(f"{seed} end")
    _finish(scene)
    broken = [*check_majority(scene)] if rules in log.council.charter.rules else []
    for link in log.council.branch.links[first:]:
        entries = [entry["kind"] + (f" ({entry['why']})" if "why" in entry else "") for entry in link.effects]
        scene.told.append(f"epoch {link.number}, {len(link.members)} members: {', '.join(entries)}")
        if setting.rules == rules or has_door(scene.diary.states[link.number - 1]):
            broken += EpochAudit(scene.diary, link.number, scene.seen).check(link.effects)
    scene.random = Random(f"{seed} split")
    if scene.chance(0.25):
        broken += plot_split(scene)
    broken += check_any_order(scene)
    scene.seen["council: upgraded"] += setting.rules not in log.council.charter.rules
    scene.seen.update({f"kind: {one.operation.kind}" for one in log.said[start:]})
    return Outcome(seed, broken, +scene.seen, "\n".join(f"    {line}" for line in scene.told))


def _cast_roles(scene: Scene, setting: Setting) -> None:
    actors = scene.list_actors(scene.log)
    plotters = actors if setting.kind == "federation" else actors[: scene.random.randint(1, len(actors) // 2)]
    scene.plotters |= {actor.person.name for actor in plotters}
    scene.liars = [HALL, CELLAR] if setting.tellers != "sole" or scene.chance(0.6) else []
    tellers = setting.tellers + (" with a liar" if scene.liars else "")
    scene.seen.update([f"council: {setting.kind}", f"tellers: {tellers}"])
    scene.told.append(f"{setting.kind} council under {setting.rules}; tellers: {tellers}")
    scene.told.append(f"members: {list_names(actors)}; plotters: {list_names(plotters)}")


def _play_episode(scene: Scene, setting: Setting, rules: str) -> None:
    """Play one plot, and what happens before its end."""
    if scene.chance(0.15):
        _play_event(scene)
    weights = {plots.plot_ballot: 8, plots.plot_election: 5, plots.plot_anything: 2, plots.plot_replacement: 1}
    weights[plots.plot_motion] = 16 if setting.kind in ("federation", "classes") else 4
    weights[plots.plot_assembly] = {"co-op": 20, "shares": 4, "secret": 4}.get(setting.kind, 0)
    weights[plots.plot_choice] = 20 * (setting.kind == "group")
    weights[plot_spare_seat] = 2
    if HALL in scene.liars and setting.tellers == "sole":
        weights[plot_former_majority] = {"shares": 20, "federation": 0}.get(setting.kind, 3)
    (plot,) = scene.random.choices([*weights], weights.values())
    # A replacement in an old copy is a rival epoch, which a node only follows if its owner chooses to.
    is_private = plot not in (plots.plot_replacement, plot_spare_seat) and scene.chance(0.5 if scene.liars else 0.2)
    if plot is plot_former_majority:
        log = scene.log.rewind(len(scene.log.said))
    else:
        log = _choose_copy(scene) if is_private else scene.log
    length = len(log.said)
    plot(scene, log)
    if log is not scene.log:
        _hand_in(scene, log, length)
    if scene.chance(0.7) or scene.log.council.head.seats:
        scene.run_tellers(scene.log)
    _ask_about_waiting(scene)
    if rules not in scene.log.council.charter.rules:
        scene.tell("upgrade")
        events.agree(scene, build_charter_change(scene.log, rules=[rules, *scene.log.council.charter.rules[1:]]))
        scene.run_tellers(scene.log)
        endorse_all(scene)
    for _ in range(scene.random.choice([0, 0, 1, 1, 2])):
        _play_event(scene)
    if scene.chance(0.15):  # The time between the count and its epoch matters too.
        scene.run_tellers(scene.log, scene.deadline + MINUTE - scene.log.clock, until="teller.close")
        _play_event(scene)
    if scene.chance(0.3):
        _finish(scene)


def _choose_copy(scene: Scene) -> Log:
    log, random = scene.log, scene.random
    stages, now = list(log.saved)[1:], len(log.said)
    anywhere = stages[0] + int(random.random() * (now - stages[0]))
    old = log.rewind(random.choice([random.choice(stages), random.choice(stages), anywhere, now]))
    scene.tell("concurrent copy" if len(old.said) == now else "old copy", f"of epoch {old.council.head.number}")
    return old


def _hand_in(scene: Scene, old: Log, length: int) -> None:
    """Let a lying sole teller finish its count. Then show the council all, nothing, or all but the count."""
    middle = len(old.said)
    scene.log.clock = max(scene.log.clock, old.clock)
    if len(old.council.head.tellers) == 1:
        scene.run_tellers(old, scene.deadline + MINUTE - old.clock)
    shown = scene.random.choice([length, middle, len(old.said)])
    scene.tell("handed in", f"{shown - length} of {len(old.said) - length} operations")
    scene.hand_in(old.said[length:shown])
    scene.held += old.said[shown:]


def _play_event(scene: Scene) -> None:
    head = scene.log.council.head
    weights = {events.join: 12 if len(head.members) < 4 else 2, events.leave: 3, events.lose_phone: 2}
    weights |= {events.change_tellers: 1, events.change_terms: 2}
    if head.charter.endorsement:
        weights = {events.change_commune: 8}
    weights |= {events.go_away: 1, events.change_mind: 2}
    scene.random.choices([*weights], weights.values())[0](scene)
    if scene.chance(0.7):
        scene.run_tellers(scene.log)


def _ask_about_waiting(scene: Scene) -> None:
    head = scene.log.council.head
    questions = [(subject, {}) for subject in head.waiting() if subject not in scene.asked]
    if head.seats and scene.chance(0.03):
        questions.append((STRANGER, {"effect": {"kind": "instruct", "parent": PARENT, "ballot": STRANGER}}))
    for subject, fields in questions:
        if ballot := ask_communes(scene, subject, **fields):
            instruct(scene, ballot, choose_answers(scene))


def _finish(scene: Scene) -> None:
    """Hand in what was held back, and let all ballots end."""
    scene.tell("ballots end")
    scene.hand_in(scene.held)
    scene.held = []
    scene.run_tellers(scene.log, max(0, scene.deadline - scene.log.clock) + 5 * MINUTE)
    _ask_about_waiting(scene)
    if scene.deadline > scene.log.clock:
        scene.run_tellers(scene.log, scene.deadline - scene.log.clock + 5 * MINUTE)
