"""Test helpers for councils that lose epochs and go on from a backup."""

import copy
from typing import Any

from folkmoot_protocol.codec import decode
from folkmoot_protocol.council.epoch.signatures import sign_replacement
from folkmoot_protocol.council.federation.epochs_to_carry import find_next_carriage
from folkmoot_protocol.log.operation import MAX_PARTS
from tests.attacks.councils import copy_council, new_tellers
from tests.support.councils.small_councils import Person, Teller, World, build_epoch_operation
from tests.support.federations.federations import deliver_epochs

__all__ = ["back_up", "build_resume", "carry_all", "replace_teller", "sign_effects"]


def back_up(world: World) -> World:
    """Return a copy of a council that goes on by itself, with the same keys."""
    twin = copy.copy(world)
    twin.council, twin.said, twin.clock = copy_council(world), list(world.said), world.clock + 77
    return twin


def build_resume(parent: World, seat: bytes) -> dict[str, Any]:
    """Return the effect that resumes the epoch at which a seat is."""
    return {"kind": "resume", "after": parent.council.head.seats[seat].digest}


def sign_effects(commune: World, *effects: dict[str, Any]) -> bytes:
    """Let a commune's only member decide these effects in one epoch, and return its digest."""
    for effect in effects:
        commune.move(commune.founder, effect)
    assert commune.epoch() is not None
    return commune.council.head.digest


def replace_teller(commune: World, people: list[Person], name: str) -> None:
    """Let these members replace a commune's teller by their signatures."""
    record = commune.council.compose_replacement(new_tellers(commune.council, Teller(name)))
    signed = [(who.device(), sign_replacement(who.device_seed(), record.digest)) for who in people]
    commune.insert(build_epoch_operation(commune.council, record, signed, people[0].device_seed()))
    commune.tellers = (Teller(name),)


def carry_all(parent: World, child: World, seat: bytes) -> list[bytes]:
    """Carry what a node with both logs would, and return the ids of the operations."""
    said = {envelope.operation.id: envelope for envelope in child.said}
    carried: list[bytes] = []
    while batch := find_next_carriage(parent.council, child.council, seat, lambda id: tuple(said[id].parts())):
        epochs = decode(batch.epochs, MAX_PARTS)
        carried.append(deliver_epochs(parent, parent.teller.seed, seat, epochs, after=batch.after))
        assert carried[-1] not in parent.council.without_effect
        assert len(carried) < 10, "the carrier never ends"
    return carried
