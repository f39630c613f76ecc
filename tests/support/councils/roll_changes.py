"""Change members' devices and keys, and let the teller sign the changes."""

from folkmoot_protocol.council.operations.kinds import enrolment_message
from folkmoot_protocol.keys import ENROLMENT_DOMAIN, POSSESSION_DOMAIN, derive_public_key, sign
from tests.attacks.councils import membership
from tests.support.councils.small_councils import Person, World


def enrol(world: World, who: Person, secret: bytes, *, carrier: Person | None = None) -> bytes:
    """Register the device with the seed `secret` for the member `who`, and return the operation's id.

    carrier: the member who publishes it, by default `who`.
    """
    message = enrolment_message(membership(world, who), who.key, derive_public_key(secret))
    body = {
        "membership": membership(world, who),
        "device": derive_public_key(secret),
        "grant": sign(who.seed, ENROLMENT_DOMAIN, message),
        "possession": sign(secret, POSSESSION_DOMAIN, message),
    }
    return world.say(carrier or who, "device.enrol", body)


def rekey(world: World, who: Person, fresh: Person) -> dict[str, object]:
    """Return the decision that gives the member `who` the keys of `fresh`."""
    member = membership(world, who)
    return {"kind": "rekey", "membership": member, "replaces": who.key, **fresh.enrolment(member)}


def sign_due_changes(world: World) -> list[str]:
    """Let the council's teller sign all changes that are due, and return their kinds."""
    record = world.epoch()
    return [] if record is None else [effect["kind"] for effect in record.effects]


def sign_lapse(world: World) -> str:
    """Let the teller sign the only change that is due, the lapse of a motion, and return the reason for it."""
    record = world.epoch()
    assert record is not None
    (effect,) = record.effects
    assert effect["kind"] == "lapse"
    text: str = effect["why"]
    return text
