"""Helpers for tests of attacks: councils of several people, and forged signed states."""

from itertools import takewhile
from typing import Any

import msgspec

from folkmoot_protocol.council.charter import TELLER_PROFILES
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.record import ComposedEpoch, EpochState, seal_epoch
from folkmoot_protocol.council.epoch.signatures import sign_epoch, sign_replacement
from folkmoot_protocol.council.operation_outcomes import InsertedOperation, InsertOutcome
from folkmoot_protocol.council.operations.kinds import TellerKeys, TellersChange
from folkmoot_protocol.council.operations.members import leave_message, revocation_message
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.keys import LEAVE_DOMAIN, REVOCATION_DOMAIN, sign
from folkmoot_protocol.log.operation import Envelope
from tests.support.councils.operation_delivery import build_replica, comparable_state
from tests.support.councils.small_councils import Person, Teller, World, build_epoch_operation, small_charter

__all__ = [
    "QuorumWorld",
    "compare_orders",
    "copy_council",
    "forge_epoch",
    "found_with_members",
    "insert_signed_epoch",
    "leave",
    "membership",
    "new_tellers",
    "remove",
    "revoke",
    "sign_new_teller",
]


class QuorumWorld(World):
    """A test council whose epochs are signed by exactly a quorum of its tellers."""

    def epoch(self) -> ComposedEpoch | None:
        record = self.council.compose()
        if record is not None:
            serving = {teller.key for teller in self.council.head.tellers}
            quorum = TELLER_PROFILES[self.council.head.profile].q
            outcome = insert_signed_epoch(
                self, record, *[teller for teller in self.tellers if teller.key in serving][:quorum]
            )
            assert isinstance(outcome, InsertedOperation), outcome
        return record


def found_with_members(
    *others: str,
    founder: Person = Person("Ada"),  # noqa: B008  # never mutated
    halls: tuple[Teller, ...] = (Teller("hall"),),
    **charter: Any,
) -> tuple[World, list[Person]]:
    """Found a council of `founder` and `others`, and return it with these people in the same order.

    halls: its tellers. One of three may be absent, and one of four may lie.
    charter: terms of its charter.
    """
    profile = {1: "1", 3: "3-absence", 4: "4"}[len(halls)]
    world = QuorumWorld(founder=founder, charter=small_charter(tellers=profile, **charter), tellers=halls)
    people = [world.founder]
    for name in others:
        person = Person(name)
        world.admit(person, *people)
        people.append(person)
    return world, people


def membership(world: World, person: Person) -> Membership:
    """Return the id of someone's membership, according to the council's current list of members."""
    return world.council.head.persons()[person.key]


def copy_council(world: World, said: list[Envelope] | None = None) -> Council:
    """Return a second copy of the council, created from the same operations, or only from those in `said`."""
    council = Council.found(world.said[0])
    assert isinstance(council, Council)
    for envelope in (world.said if said is None else said)[1:]:
        council.insert(envelope)
    return council


def forge_epoch(
    world: World,
    effects: list[dict[str, Any]],
    after: EpochState | None = None,
    *,
    of: EpochState | None = None,
    basis: tuple[bytes, ...] | None = None,
) -> ComposedEpoch:
    """Return an unsigned epoch (a numbered state of the council) that does not follow from any operations.

    effects: the changes that it lists.
    after: the state that it claims, by default unchanged.
    of: the epoch that it follows, by default the latest.
    basis: the operations on which it claims to build.
    """
    state = world.council.head if of is None else of
    heads = tuple(world.council.heads()) if basis is None else basis
    return seal_epoch(state, heads, effects, state if after is None else after)


def insert_signed_epoch(world: World, record: ComposedEpoch, *tellers: Teller, round: int = 0) -> InsertOutcome:
    """Insert an epoch with the signatures of these tellers, and return the outcome.

    tellers: the signers, by default the council's first teller. The first of them writes the operation.
    round: the round of agreement for which they sign.
    """
    by = tellers or (world.teller,)
    signatures = [(teller.key, sign_epoch(teller.seed, record.digest, round)) for teller in by]
    return world.insert(build_epoch_operation(world.council, record, signatures, by[0].seed))


def new_tellers(council: Council, *tellers: Teller, profile: str = "1") -> TellersChange:
    """Return the decision that replaces the council's present tellers by these.

    profile: the kind of group that they form, such as `4` for four tellers of whom one may lie.
    """
    keys = [msgspec.convert(teller.keys(council.id), TellerKeys, builtin_types=(bytes,)) for teller in tellers]
    return TellersChange(profile, keys, council.head.tellers_digest())


def sign_new_teller(world: World, *people: Person) -> Envelope:
    """Return, without inserting it, the operation by which these members replace the tellers with a new one."""
    record = world.council.compose_replacement(new_tellers(world.council, Teller("barn")))
    assert isinstance(record, ComposedEpoch)
    signatures = [(who.device(), sign_replacement(who.device_seed(), record.digest)) for who in people]
    return build_epoch_operation(world.council, record, signatures, people[0].device_seed())


def compare_orders(world: World, before: int, replacement: Envelope) -> set[str]:
    """Assert that replacing the tellers has the same result, whichever of their operations arrive before the
    replacement.

    before: how many operations the replacement builds on. Return the kinds of operations that were tried, without the
    prefix `teller.`.
    """
    base = world.said[1:before]
    envelopes = list(takewhile(lambda envelope: envelope.operation.kind != "council.epoch", world.said[before:]))
    expected = comparable_state(build_replica(world.said[0], [*base, replacement]))
    for count in range(1, len(envelopes) + 1):
        council = build_replica(world.said[0], [*base, *envelopes[:count], replacement])
        assert replacement.operation.id in council
        assert comparable_state(council) == expected, envelopes[count - 1].operation.kind
    return {envelope.operation.kind.removeprefix("teller.") for envelope in envelopes}


def remove(world: World, person: Person, *by: Person) -> bytes:
    """Move to remove `person` with the assents of `by`, and return the motion's id. No epoch applies it yet."""
    motion = world.move(by[0], {"kind": "remove", "membership": membership(world, person)})
    for other in by[1:]:
        world.assent(other, motion)
    return motion


def leave(world: World, person: Person, **more: Any) -> bytes:
    """Let someone leave the council, which takes effect with the next change that the tellers sign.

    more: other fields of the operation.
    """
    grant = sign(person.seed, LEAVE_DOMAIN, leave_message(world.council.id, membership(world, person)))
    return world.say(person, "member.leave", {"grant": grant}, **more)


def revoke(world: World, person: Person, device: int = 0, *, carrier: Person | None = None, **more: Any) -> bytes:
    """Revoke a device of `person`, and return the operation's id.

    carrier: the member who publishes it, by default `person`.
    more: other fields of the operation.
    """
    who = membership(world, person)
    grant = sign(person.seed, REVOCATION_DOMAIN, revocation_message(world.council.id, who, person.device(device)))
    body = {"membership": who, "device": person.device(device), "grant": grant}
    return world.say(carrier or person, "device.revoke", body, **more)
