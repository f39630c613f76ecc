"""Build the history of a group whose members choose newcomers, with helpers for choosing and accepting."""

from folkmoot_protocol.council.charter import GROUP_RULES
from folkmoot_protocol.council.operations.kinds import enrolment_message
from folkmoot_protocol.keys import POSSESSION_DOMAIN, sign
from folkmoot_protocol.log.operation import Envelope
from tests.attacks.councils import leave
from tests.support.councils.small_councils import Person, World, attachment, seed, small_charter

__all__ = ["choose", "choose_and_accept", "found_group", "group_history", "sign_acceptance"]

ELSEWHERE = seed("the invitation with which someone joined another council")


def found_group(most: int = 4, founder: str = "Ada") -> World:
    """Found a group whose members can choose newcomers."""
    size = {"min": 1, "max": most, "reason": "a test"}
    return World(founder=Person(founder), charter=small_charter(rules=["folkmoot/5", GROUP_RULES], size=size))


def choose(world: World, by: Person, who: Person, deps: tuple[bytes, ...] | None = None) -> bytes:
    """Let a member choose a person, and return the operation's id. deps: as in `World.say`."""
    return world.say(by, "council.choose", {"person": who.key}, deps=deps)


def sign_acceptance(
    world: World, choice: bytes, who: Person, author: Person | None = None, device: int = 0, **changed: object
) -> Envelope:
    """Return the signed `council.accept` with which `who` accepts being chosen. Its grant is from another council.

    author: who signs it, if not the chosen person.
    device: the number of the person's device.
    changed: fields of the body to override.
    """
    key = who.device_seed(device)
    possession = sign(key, POSSESSION_DOMAIN, enrolment_message(choice, who.key, who.device(device)))
    contents = (attachment(who.name),)
    body = {**who.enrolment(ELSEWHERE, device), "context": ELSEWHERE, "possession": possession, "name": 0, **changed}
    signer = key if author is None else author.device_seed()
    return world.draft(signer, "council.accept", body, deps=(choice,), contents=contents)


def choose_and_accept(world: World, by: Person, who: Person) -> None:
    """Let a member choose a person, and the person accept."""
    world.insert(sign_acceptance(world, choose(world, by, who), who))


def group_history() -> tuple[Envelope, list[Envelope]]:
    """Return the history of a group: two people join by accepting, one needs assents, and one finds it full."""
    world = found_group()
    ada, ben, cyd, dov, eva = map(Person, ("Ada", "Ben", "Cyd", "Dov", "Eva"))
    founding = (world.council.id,)
    choices = [choose(world, ada, who, founding) for who in (ben, cyd, eva)]
    withdrawn = choose(world, ada, dov, founding)
    world.say(ada, "council.uninvite", {"invitation": withdrawn}, (withdrawn,))
    for choice, who in zip((*choices[:2], withdrawn), (ben, cyd, dov), strict=True):
        world.insert(sign_acceptance(world, choice, who))
    world.epoch()
    choose_and_accept(world, ben, dov)
    request = max(
        world.council.pending().requests, key=lambda one: world.council.dag.depth[world.council.dag.rows[one]]
    )
    motion = world.move(ada, {"kind": "admit", "request": request}, (request,))
    world.assent(cyd, motion)
    world.epoch()
    world.insert(sign_acceptance(world, choices[2], eva))
    leave(world, ben)
    world.epoch()
    world.insert(sign_acceptance(world, choices[0], ben))
    world.proposal(dov)
    return world.said[0], world.said[1:]
