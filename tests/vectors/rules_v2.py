"""Build a council's history under version 2 of the rules.

Under these rules, decisions about who decides need a minimum share of all members, including absent ones.
"""

from typing import Any

from folkmoot_protocol.log.operation import Envelope
from tests.attacks.councils import found_with_members, membership, new_tellers
from tests.support.councils.small_councils import Person, Teller, World
from tests.vectors.council_histories import charter_change

__all__ = ["effects_needing_minimum", "rules_v2_history"]


def effects_needing_minimum(world: World, who: Person) -> dict[str, tuple[dict[str, Any], tuple[bytes, ...]]]:
    """Return, by name, each effect that needs a minimum share of all members, with the operations that it refers to.

    who: the member whom the effects concern.
    """
    newcomer = Person(f"newcomer {world.clock}")
    request = world.request(world.invite(world.founder), newcomer)
    member = membership(world, who)
    fresh = Person(who.name, who.number + 1)
    rekey = {"kind": "rekey", "membership": member, "replaces": who.key, **fresh.enrolment(member)}
    return {
        "admission": ({"kind": "admit", "request": request}, (request,)),
        "charter": (charter_change(world, purpose=f"since {world.clock}"), ()),
        "rekey": (rekey, ()),
        "tellers": ({"kind": "tellers", **new_tellers(world.council, Teller("inn")).data()}, ()),
        "removal": ({"kind": "remove", "membership": member}, ()),
    }


def rules_v2_history() -> tuple[Envelope, list[Envelope]]:
    """Return the history of a council in which four of six members are absent.

    Decisions about who decides wait for more than half of all members, but a text is adopted without them.
    """
    world, (ada, ben, cyd, dov, eva, fay) = found_with_members("Ben", "Cyd", "Dov", "Eva", "Fay", rules=["folkmoot/1"])
    for person in (cyd, dov, eva, fay):
        world.say(person, "member.absent", {})
    world.epoch()

    def move_and_assent(effect: dict[str, Any], *needs: bytes) -> bytes:
        motion = world.move(ada, effect, needs)
        world.assent(ben, motion)
        return motion

    # Under the older rules two assents are enough, and with them the council adopts the newer rules.
    move_and_assent(charter_change(world, rules=["folkmoot/1", "folkmoot/2"]))
    world.epoch()
    moved = {**effects_needing_minimum(world, eva), "removal": effects_needing_minimum(world, fay)["removal"]}
    waiting = [move_and_assent(effect, *needs) for effect, needs in moved.values()]
    proposal = world.proposal(ada)
    move_and_assent({"kind": "adopt", "proposal": proposal, "version": proposal}, proposal)
    world.epoch()
    for person in (cyd, dov):
        # Three of six are only half. Absent members can assent, too.
        for motion in waiting:
            world.assent(person, motion)
        world.epoch()
        world.tellers = (Teller("hall"), Teller("inn"))
    # If the charter lets a few members admit someone, that means a few of the whole roll.
    thresholds = {**world.council.charter.data()["thresholds"], "admission": ["at_least", 1, 6]}
    few = move_and_assent(charter_change(world, thresholds=thresholds))
    for person in (cyd, dov):
        world.assent(person, few)
    world.epoch()
    request = world.request(world.invite(ada), Person("Gil"))
    world.move(ada, {"kind": "admit", "request": request}, (request,))
    world.epoch()
    return world.said[0], world.said[1:]
