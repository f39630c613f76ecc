"""Plots that need so many things to coincide that random moves rarely find them."""

from .events import agree, lose_phone
from .logs import Log
from .plots import GRADED, build_choice, cast, open_ballot
from .scene import Scene, list_names
from .wishes import WORDS, build_wish


def plot_former_majority(scene: Scene, old: Log) -> None:
    """In a private copy, vote with a majority that the council has just ended by new phones or new shares."""
    actors = scene.list_actors(old)
    outsider = scene.random.choice(actors)
    yes = [actor for actor in actors if actor != outsider] or actors
    if old.council.charter.shares and scene.chance(0.7):
        shares = sum(old.council.head.members[actor.member].shares for actor in yes) + scene.random.choice([-1, 0, 1])
        scene.tell("about half of the shares", outsider.person.name)
        agree(scene, {"kind": "shares", "shares": [[outsider.member, max(1, shares)]]})
    else:
        lose_phone(scene, yes[len(actors) // 2 + scene.chance(0.3) :])
    scene.run_tellers(scene.log)
    old.clock = scene.log.clock
    effect = build_wish(scene, old, scene.random.choice(["admit", "remove", "charter", "tellers"]))
    scene.tell("former majority", f"{effect['kind']}; yes: {list_names(yes)}")
    if ballot := open_ballot(scene, old, yes[0], effect=effect):
        for actor in yes:
            cast(scene, old, ballot, actor, "yes")


def plot_spare_seat(scene: Scene, log: Log) -> None:
    """Elect two, although all honest members want the same candidate."""
    actors, random = scene.list_actors(log), scene.random
    rule, office = random.choice(["approval/1", "stv-scottish/1", *GRADED]), random.choice(WORDS["office"])
    standing = actors[:3]
    question = {"rule": rule, "options": [actor.person.name for actor in standing], "seats": 2}
    question |= {"settings": {"best": 5}} if rule in GRADED else {}
    effect = {"kind": "elect", "office": office, "candidates": [actor.member for actor in standing]}
    scene.tell("spare seat", f"for {office} by {rule} among {list_names(standing)}")
    if ballot := open_ballot(scene, log, actors[0], question=question, effect=effect):
        for actor in actors:
            cast(
                scene, log, ballot, actor, build_choice(rule, [0 if actor.plots else len(standing) - 1], len(standing))
            )
