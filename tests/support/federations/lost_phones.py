"""Let a delegate lose a phone, on which her key for the federation may be."""

from tests.attacks.councils import membership, revoke
from tests.support.councils.small_councils import Person, World

__all__ = ["lose_phone"]


def lose_phone(world: World, who: Person) -> None:
    """Let a member add a second device, and report it as lost."""
    me = membership(world, who)
    keys = {name: value for name, value in who.enrolment(me, 1).items() if name != "person"}
    world.say(who, "device.enrol", {"membership": me, **keys})
    world.epoch()
    revoke(world, who, 1)
    World.epoch(world, world.clock)
