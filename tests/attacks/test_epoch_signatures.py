"""Tests: an epoch (the next numbered state of a council) needs the signatures of enough current tellers, in the same
round of agreement.
"""

from typing import Any

import pytest

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.epoch.record import ComposedEpoch
from folkmoot_protocol.council.epoch.signatures import epoch_message, pack_signatures, sign_epoch, unpack_signatures
from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.keys import OPERATION_DOMAIN, REPLACEMENT_DOMAIN, sign
from folkmoot_protocol.log.operation import Content
from tests.support.councils.small_councils import Person, Teller, World, broken_rule, build_epoch_operation
from tests.support.harness.table_tests import for_each_row

from .councils import found_with_members

FOUR = (Teller("hall"), Teller("barn"), Teller("mill"), Teller("forge"))


def compose_epoch(world: World) -> ComposedEpoch:
    composed = world.council.compose()
    assert isinstance(composed, ComposedEpoch)
    return composed


def found_with_four_tellers() -> tuple[World, list[Person], ComposedEpoch]:
    """Found a council with four tellers, of whom one may lie and three must sign.

    Return it, its people, and the epoch (its next numbered state) that the tellers must sign.
    """
    world, people = found_with_members("Ben", halls=FOUR)
    world.say(people[1], "member.absent", {})
    return world, people, compose_epoch(world)


def insert_epoch(world: World, record: ComposedEpoch, signatures: list[tuple[bytes, bytes]], *, round: int = 0) -> Any:
    """Insert an epoch (the next numbered state of the council) with these signatures; return the outcome.

    signatures: pairs of a key and a signature of this round of agreement.
    """
    parts = (Content(b"", record.data), Content(b"", pack_signatures(round, signatures)))
    body = {"number": record.number, "record": 0, "signatures": 1}
    return world.insert(world.draft(FOUR[0].seed, "council.epoch", body, deps=record.basis, contents=parts))


def sign_record(record: ComposedEpoch, *tellers: Teller, round: int = 0) -> list[tuple[bytes, bytes]]:
    return [(teller.key, sign_epoch(teller.seed, record.digest, round)) for teller in tellers]


def test_a_quorum_must_sign_in_one_round() -> None:
    world, _, record = found_with_four_tellers()
    assert broken_rule(insert_epoch(world, record, sign_record(record, *FOUR[:2]))) == "epoch-signatures"
    assert isinstance(insert_epoch(world, record, sign_record(record, *FOUR[:3], round=7), round=7), InsertedOperation)


def test_signatures_from_different_rounds_do_not_form_a_quorum() -> None:
    """Three tellers sign the council's next state, but each in another round of agreement, so that no round has enough
    signatures.
    """
    world, _, record = found_with_four_tellers()
    mixed = [pair for n, teller in enumerate(FOUR[:3]) for pair in sign_record(record, teller, round=n)]
    for round in range(4):
        assert broken_rule(insert_epoch(world, record, mixed, round=round)) == "epoch-signatures"
    two = [*sign_record(record, *FOUR[:2], round=1), *sign_record(record, *FOUR[2:], round=2)]
    for round in (1, 2):
        assert broken_rule(insert_epoch(world, record, two, round=round)) == "epoch-signatures"


def test_a_teller_who_signs_twice_does_not_complete_a_quorum() -> None:
    world, _, record = found_with_four_tellers()
    once = sign_record(record, *FOUR[:2])
    twice = encode({"round": 0, "signatures": [list(pair) for pair in sorted([*once, once[0]])]})
    parts = (Content(b"", record.data), Content(b"", twice))
    body = {"number": record.number, "record": 0, "signatures": 1}
    envelope = world.draft(FOUR[0].seed, "council.epoch", body, deps=record.basis, contents=parts)
    assert broken_rule(world.insert(envelope)) == "epoch-signatures"


def test_signatures_of_strangers_and_members_do_not_count() -> None:
    world, people, record = found_with_four_tellers()
    strangers = sign_record(record, Teller("stranger"), Teller("passer-by"))
    members = [(person.device(), sign_epoch(person.device_seed(), record.digest)) for person in people]
    assert (
        broken_rule(insert_epoch(world, record, [*sign_record(record, *FOUR[:2]), *strangers, *members]))
        == "epoch-signatures"
    )
    # Extra signatures are harmless if a quorum of tellers has signed.
    assert isinstance(insert_epoch(world, record, [*sign_record(record, *FOUR[:3]), *strangers]), InsertedOperation)


def test_signatures_of_other_data_are_refused() -> None:
    world, people, record = found_with_four_tellers()
    world.say(people[0], "member.absent", {})
    other = compose_epoch(world)
    good = sign_record(record, *FOUR[:2])
    message = epoch_message(record.digest, 0)
    for last in (
        sign_record(other, FOUR[2])[0][1],
        sign(FOUR[2].seed, OPERATION_DOMAIN, message),
        sign(FOUR[2].seed, REPLACEMENT_DOMAIN, record.digest),
        sign(FOUR[3].seed, b"folkmoot epoch 1\n", message),
        bytes(64),
        b"",
    ):
        assert broken_rule(insert_epoch(world, record, [*good, (FOUR[2].key, last)])) == "epoch-signatures"


def test_signatures_of_a_former_teller_are_refused() -> None:
    """The council has replaced its teller. The old one continues to sign states of the council."""
    world, (ada, ben) = found_with_members("Ben")
    barn = Teller("barn")
    effect = {
        "kind": "tellers",
        "profile": "1",
        "tellers": [barn.keys(world.council.id)],
        "replaces": world.council.head.tellers_digest(),
    }
    world.assent(ben, world.move(ada, effect))
    assert world.epoch() is not None
    world.say(ben, "member.absent", {})
    record = compose_epoch(world)
    hall = sign_record(record, world.teller)
    for author in (ada.device_seed(), barn.seed):
        assert (
            broken_rule(world.insert(build_epoch_operation(world.council, record, hall, author))) == "epoch-signatures"
        )
    assert (
        broken_rule(world.insert(build_epoch_operation(world.council, record, hall, world.teller.seed))) == "standing"
    )
    assert isinstance(world.insert(barn.seal(world.council, record)), InsertedOperation)


@for_each_row(
    "data",
    [
        b"",
        encode([]),
        encode({"round": 0}),
        encode({"round": 0, "signatures": [], "more": 1}),
        encode({"round": -1, "signatures": []}),
        encode({"round": 1 << 32, "signatures": []}),
        encode({"round": True, "signatures": []}),
        encode({"round": None, "signatures": []}),
        encode({"round": 0, "signatures": {}}),
        encode({"round": 0, "signatures": [b"a"]}),
        encode({"round": 0, "signatures": [[b"a"]]}),
        encode({"round": 0, "signatures": [[b"a", "b"]]}),
        encode({"round": 0, "signatures": [[b"b", b""], [b"a", b""]]}),
        encode({"round": 0, "signatures": [[b"a", b"x"], [b"a", b"y"]]}),
    ],
)
def test_malformed_signatures_are_refused(data: bytes) -> None:
    with pytest.raises(Malformed):
        unpack_signatures(data)


def test_signatures_are_returned_sorted() -> None:
    assert unpack_signatures(pack_signatures(3, [(b"b", b"2"), (b"a", b"1")])) == (3, [(b"a", b"1"), (b"b", b"2")])
    assert unpack_signatures(pack_signatures(0, [])) == (0, [])
