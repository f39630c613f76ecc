from dataclasses import replace
from typing import Any

import pytest

from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.epoch.branch import Branch, read_epoch_claim
from folkmoot_protocol.council.epoch.record import ComposedEpoch, seal_epoch
from folkmoot_protocol.council.epoch.signatures import sign_replacement
from folkmoot_protocol.errors import Malformed, Refusal
from folkmoot_protocol.ids import digest
from tests.attacks.councils import found_with_members, new_tellers
from tests.support.councils.small_councils import Person, Teller, World, seed
from tests.support.harness.table_tests import for_each_row

BASIS = [seed("basis")]
GOOD: dict[str, Any] = {"version": 1, "number": 3, "previous": seed("previous"), "basis": BASIS, "effects": []}


def test_epoch_claim_has_the_fields_of_its_record() -> None:
    data = encode(GOOD)
    claim = read_epoch_claim(3, data, 7, [(b"key", b"signature")])
    assert (claim.number, claim.previous, claim.basis, claim.effects) == (3, seed("previous"), tuple(BASIS), [])
    assert (claim.data, claim.digest, claim.round) == (data, digest(data), 7)
    assert claim.signatures == [(b"key", b"signature")]


@for_each_row(
    "value",
    [
        None,
        [],
        {},
        {**GOOD, "version": 2},
        {**GOOD, "number": 4},
        {**GOOD, "previous": None},
        {**GOOD, "previous": "a" * 32},
        {**GOOD, "basis": []},
        {**GOOD, "basis": {}},
        {**GOOD, "basis": ["a"]},
        {**GOOD, "effects": None},
        {field: value for field, value in GOOD.items() if field != "effects"},
    ],
)
def test_invalid_records_are_refused(value: Any) -> None:
    with pytest.raises(Malformed) as caught:
        read_epoch_claim(3, encode(value), 0, [])
    assert caught.value.rule == "epoch-record"


def test_a_branch_continues_from_epoch_to_epoch() -> None:
    world, _ = found_with_members("Ben", "Cyd")
    links = world.council.branch.links
    assert [link.number for link in links] == [0, 1, 2]
    assert links[0].operation == world.council.id
    assert [len(link.members) for link in links] == [1, 2, 3]
    assert [[effect["kind"] for effect in link.effects] for link in links] == [[], ["admit"], ["admit"]]
    branch = Branch(world.council.head)
    record = seal_epoch(world.council.head, BASIS, [], world.council.head)
    branch.enter(record, seed("one"))
    assert (branch.head.number, branch.links[-1].operation) == (3, seed("one"))
    branch.carried(1, seed("another"))
    assert branch.links[1] == replace(branch.links[1], operation=seed("another"))


def test_the_next_record_needs_signatures_of_the_current_tellers() -> None:
    world, (ada, ben) = found_with_members("Ben")
    branch = world.council.branch
    record = world.council.compose_replacement(new_tellers(world.council, Teller("barn")))
    assert isinstance(record, ComposedEpoch)
    signatures = sorted((p.device(), sign_replacement(p.device_seed(), record.digest)) for p in (ada, ben))
    claim = read_epoch_claim(record.number, record.data, 0, signatures)
    assert branch.signed(claim)
    assert branch.replacement(claim) == record
    assert not branch.signed(replace(claim, signatures=signatures[:1]))
    assert not branch.signed(replace(claim, previous=seed("elsewhere")))
    assert not branch.signed(replace(claim, number=claim.number + 1))
    assert branch.replacement(replace(claim, effects=[])) is None


@pytest.mark.parametrize(
    "change", [{"tellers": []}, {"kind": "remove"}, {"more": 1}, {"profile": 1}, {"replaces": b""}]
)
def test_malformed_replacement_record_is_refused(change: dict[str, Any]) -> None:
    world, _ = found_with_members("Ben")
    record = world.council.compose_replacement(new_tellers(world.council, Teller("barn")))
    assert isinstance(record, ComposedEpoch)
    data = decode(record.data, len(record.data))
    data["effects"][0] |= change
    outcome = world.council.branch.replacement(read_epoch_claim(record.number, encode(data), 0, []))
    assert isinstance(outcome, Refusal)
    assert outcome.rule == "epoch-record"


def test_a_link_has_the_nodes_of_its_epoch() -> None:
    world = World(founder=Person("Ada"))
    world.admit(Person("Ben"), Person("Ada"))
    founding, after = world.council.branch.links
    assert founding.nodes() == {Person("Ada").node, Teller("hall").node}
    assert after.nodes() == founding.nodes() | {Person("Ben").node} == world.council.head.entitled()
