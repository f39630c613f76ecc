"""What happens in a council while plots are under way."""

from typing import Any

from folkmoot_protocol.council.operations.members import leave_message, revocation_message
from folkmoot_protocol.keys import LEAVE_DOMAIN, REVOCATION_DOMAIN, sign
from tests.attacks.councils import new_tellers
from tests.support.federations.federations import build_mandate

from .communes import decide_below, list_seats
from .plots import PAPER, move
from .scene import BARN, HALL, MILL, Actor, Scene, list_names
from .wishes import build_admissions, build_charter_change


def agree(scene: Scene, effect: dict[str, Any]) -> None:
    """Let members assent, the honest ones first, until the motion has passed."""
    log, (first, *others) = scene.log, scene.list_actors(scene.log)[::-1]
    half = (len(others) + 1) // 2
    motion = move(log, [first, *others[:half]], effect)
    for actor in others[half:]:
        if motion and not log.council.passed(motion):
            log.write(actor.key, "motion.assent", {"motion": motion})


def join(scene: Scene, count: int = 0) -> None:
    actors = scene.list_actors(scene.log)
    count = count or (scene.random.randint(1, 4) if len(actors) < 4 else 1)
    scene.tell("people join", count)
    for effect in build_admissions(scene, scene.log, actors[-1]._replace(plots=False), count):
        agree(scene, effect)


def _choose_people(scene: Scene) -> list[Actor]:
    """Return one or two members who are no seats. Two members always remain."""
    actors = scene.list_actors(scene.log)
    people = [actor for actor in actors if actor.member not in scene.log.council.head.seats]
    return scene.random.sample(people, max(0, min(scene.random.randint(1, 2), len(people), len(actors) - 2)))


def leave(scene: Scene, people: list[Actor] | None = None) -> None:
    for actor in people or _choose_people(scene):
        scene.tell("member leaves", actor.person.name)
        grant = sign(actor.person.seed, LEAVE_DOMAIN, leave_message(scene.log.council.id, actor.member))
        scene.log.write(actor.key, "member.leave", {"grant": grant})


def enrol(scene: Scene, actor: Actor, number: int, carrier: Actor) -> None:
    body = scene.add_device(actor.person, number).enrolment(actor.member, number) | {"membership": actor.member}
    del body["person"]
    scene.log.write(carrier.key, "device.enrol", body)


def lose_phone(scene: Scene, people: list[Actor] | None = None) -> None:
    """Replace phones. The plotters find the old ones."""
    for actor in _choose_people(scene) if people is None else people:
        scene.tell("lost phone", actor.person.name)
        enrol(scene, actor, actor.device + 1, actor)
        device = actor.person.device(actor.device)
        grant = sign(
            actor.person.seed, REVOCATION_DOMAIN, revocation_message(scene.log.council.id, actor.member, device)
        )
        scene.log.write(actor.key, "device.revoke", {"membership": actor.member, "device": device, "grant": grant})
        scene.stolen.add(device)


def use_paper(scene: Scene) -> None:
    """Give a member a key on a helper's phone."""
    helper, *_, actor = scene.list_actors(scene.log)
    enrol(scene, actor, PAPER, helper)


def go_away(scene: Scene) -> None:
    actors = scene.list_actors(scene.log)
    away = actors[-scene.random.randint(1, len(actors) // 2 + 1) :]
    scene.tell("members are away", list_names(away))
    for actor in away:
        scene.log.write(actor.key, "member.absent", {})


def change_mind(scene: Scene) -> None:
    """Let one member assent to the latest motion, or withdraw her assent."""
    actor, motion = scene.random.choice(scene.list_actors(scene.log)), scene.log.list_ids_of("motion.move")[-1]
    own = [act.id for act in scene.diary.find("motion.assent", motion=motion) if act.member == actor.member]
    scene.tell("assent withdrawn" if own else "late assent", actor.person.name)
    kind, body = ("motion.withdraw", {"assent": own[-1]}) if own else ("motion.assent", {"motion": motion})
    scene.log.write(actor.key, kind, body)


def change_tellers(scene: Scene) -> None:
    teller = scene.random.choice([HALL, BARN, MILL])
    scene.tell("new teller", teller.name)
    agree(scene, new_tellers(scene.log.council, teller).data())


def change_terms(scene: Scene) -> None:
    """Raise the quorum, or give someone many shares."""
    if scene.log.council.charter.shares:
        owner = scene.list_actors(scene.log)[-1]
        scene.tell("nine shares", owner.person.name)
        agree(scene, {"kind": "shares", "shares": [[owner.member, 9]]})
    else:
        scene.tell("quorum of three quarters")
        agree(scene, build_charter_change(scene.log, ballots={"quorum": ["at_least", 3, 4]}))


def change_commune(scene: Scene) -> None:
    """Let a commune leave, give its delegate another device, or change what it hands up."""
    if len(names := list(list_seats(scene))) < 3:
        return
    name, kind = scene.random.choice(names), scene.random.choice(["part", "mandate", "hand-up", "hand-up"])
    commune, effect = scene.communes[name], {"kind": kind}
    if kind == "mandate":
        number = 10 + len(scene.devices)
        effect = build_mandate(commune, scene.log, scene.add_device(commune.founder, number), device=number)
    elif kind == "hand-up":
        effect |= {"matter": "water", "handed": not commune.council.head.matters}
    scene.tell(f"commune decides {kind}", name)
    decide_below(scene, name, effect)
