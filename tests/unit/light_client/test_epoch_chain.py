"""Tests of following a council's epochs without its log: which are accepted, and by which rule others are refused."""

from collections.abc import Callable
from dataclasses import replace
from typing import Any

import msgspec
import pytest

from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.epoch.record import ComposedEpoch
from folkmoot_protocol.council.epoch.signatures import pack_signatures, sign_epoch, sign_replacement
from folkmoot_protocol.council.membership.roll import build_tellers
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import digest
from folkmoot_protocol.light_client.epoch_chain import EpochChain
from folkmoot_protocol.light_client.epoch_link import EpochLink, follow_epoch
from folkmoot_protocol.light_client.founding import read_founding_link
from folkmoot_protocol.light_client.roll import read_roll
from folkmoot_protocol.log.operation import Draft, Envelope
from tests.attacks.councils import forge_epoch, found_with_members, new_tellers
from tests.support.councils.small_councils import Person, Teller, World, broken_rule, seed
from tests.support.federations.federations import (
    epochs_of,
    new_light_client,
    pack_seals,
    roll_summary,
    synced_light_client,
)

FOUR = tuple(Teller(name) for name in ("hall", "barn", "mill", "forge"))
ID = seed("an id")


def build_four_teller_world() -> World:
    """Return a council with four tellers, of whom three must sign, after two signed changes."""
    world, _ = found_with_members("Ben", "Cyd", halls=FOUR)
    return world


def test_a_chain_goes_from_the_founding_to_the_latest_epoch() -> None:
    world = build_four_teller_world()
    chain = new_light_client(world.said[0])
    first = chain.tip
    assert (first.council, first.number) == (world.council.id, 0)
    assert first.digest == digest(world.said[0].operation.header)
    assert (first.people, first.counted, first.nodes) == (1, 0, (world.founder.node,))
    for record, signatures in epochs_of(world.council, world.said):
        assert isinstance(chain.take(record, signatures), EpochLink)
    tip, head = chain.tip, world.council.head
    assert (tip.number, tip.digest, tip.roll, tip.charter) == (
        2,
        head.digest,
        head.roll_digest(),
        head.charter.digest(),
    )
    assert (tip.profile, [key for key, _ in tip.tellers]) == ("4", sorted(teller.key for teller in FOUR))
    assert not tip.sole
    assert (tip.people, tip.counted) == (1, 0)  # no roll was shown since the founding


def test_people_and_nodes_are_read_from_a_shown_roll() -> None:
    world = build_four_teller_world()
    chain = new_light_client(world.said[0])
    for number, (record, signatures) in enumerate(epochs_of(world.council, world.said)):
        chain.take(record, signatures, roll_summary(world.council, number + 1))
    assert (chain.tip.people, chain.tip.counted) == (3, 2)
    assert chain.tip.nodes == tuple(sorted(Person(name).node for name in ("Ada", "Ben", "Cyd")))
    assert chain.tip.counting(roll_summary(world.council, 1)) == chain.tip  # another epoch's roll is ignored


def test_council_with_one_teller_is_marked_as_sole() -> None:
    world, _ = found_with_members("Ben")
    assert synced_light_client(world.council, world.said).tip.sole


def test_epochs_after_a_teller_change_need_the_new_tellers_signatures() -> None:
    world, (ada, ben) = found_with_members("Ben")
    barn = Teller("barn")
    effect = {"kind": "tellers", **new_tellers(world.council, barn).data()}
    world.assent(ben, world.move(ada, effect))
    before = world.epoch()
    assert before is not None
    world.tellers = (barn,)
    world.admit(Person("Cyd"), ada, ben)
    tip = synced_light_client(world.council, world.said).tip
    assert (tip.number, tip.tellers) == (3, ((barn.key, barn.node),))
    chain = new_light_client(world.said[0])
    (one, seal), (two, _), (three, _) = epochs_of(world.council, world.said)
    assert isinstance(chain.take(one, seal), EpochLink)
    # The new tellers' signatures count only after the epoch that appoints them, and the old ones' end with it.
    assert broken_rule(chain.take(two, pack_seals(two, barn))) == "seat-signatures"
    assert isinstance(chain.take(two, pack_seals(two, Teller("hall"))), EpochLink)
    assert broken_rule(chain.take(three, pack_seals(three, Teller("hall")))) == "seat-signatures"


# --- refused ----------------------------------------------------------------------------------


def _at(world: World, number: int) -> EpochLink:
    return synced_light_client(world.council, world.said).links[number]


def test_epochs_out_of_order_are_refused_with_a_rule() -> None:
    world, other = build_four_teller_world(), found_with_members("Dan")[0]
    (first, one), (second, two) = epochs_of(world.council, world.said)
    founding, middle, tip = synced_light_client(world.council, world.said).links
    assert broken_rule(follow_epoch(founding, second, two)) == "seat-order"
    assert broken_rule(follow_epoch(tip, first, one)) == "seat-stale"
    assert broken_rule(follow_epoch(tip, second, two)) == "seat-known"
    assert broken_rule(follow_epoch(middle, *epochs_of(other.council, other.said)[0])) == "seat-council"
    assert broken_rule(follow_epoch(replace(tip, number=1), second, two)) == "seat-known"
    assert broken_rule(follow_epoch(replace(middle, digest=digest(b"another")), second, two)) == "seat-conflict"
    assert broken_rule(follow_epoch(middle, b"\xff", two)) == "seat-record"
    assert broken_rule(follow_epoch(middle, second, b"\xff")) == "seat-record"
    assert broken_rule(follow_epoch(middle, encode({}), two)) == "seat-record"


def _sign_in_mixed_rounds(record: bytes) -> bytes:
    """Return three tellers' signatures of the epoch `record` that do not all belong to the same round."""
    by = [(t.key, sign_epoch(t.seed, digest(record), n)) for n, t in enumerate((FOUR[0], FOUR[1], FOUR[1]))]
    third = (FOUR[2].key, sign_epoch(FOUR[2].seed, digest(record), 0))
    return pack_signatures(0, [*by[:2], third])


@pytest.mark.parametrize(
    "forged",
    [
        lambda record: pack_seals(record),
        lambda record: pack_seals(record, *FOUR[:2]),
        lambda record: pack_seals(record, *FOUR[:2], Teller("a stranger")),
        lambda record: pack_seals(record[:-1] + b"\0", *FOUR[:3]),
        lambda record: pack_signatures(1, [(t.key, sign_epoch(t.seed, digest(record), 0)) for t in FOUR]),
        lambda record: pack_signatures(0, [(FOUR[0].key, bytes(64)), *((t.key, bytes(63)) for t in FOUR[1:])]),
        _sign_in_mixed_rounds,
    ],
)
def test_epoch_needs_a_quorum_of_known_teller_keys(forged: Callable[[bytes], bytes]) -> None:
    world = build_four_teller_world()
    record, signatures = epochs_of(world.council, world.said)[-1]
    assert broken_rule(follow_epoch(_at(world, 1), record, forged(record))) == "seat-signatures"
    assert isinstance(follow_epoch(_at(world, 1), record, signatures), EpochLink)


def _follow_teller_change(world: World, change: Callable[[dict[str, Any]], None]) -> object:
    """Follow an epoch that appoints a new teller, after `change` has altered its effect. Return the outcome."""
    barn = Teller("barn")
    effect = {"kind": "tellers", **new_tellers(world.council, barn).data(), "reason": ID}
    after = replace(world.council.head, profile="1", tellers=build_tellers(new_tellers(world.council, barn).tellers))
    change(effect)
    record = forge_epoch(world, [effect], after)
    return follow_epoch(_at(world, -1), record.data, pack_seals(record.data, *FOUR))


def test_new_tellers_must_be_well_formed_and_prove_key_possession() -> None:
    world = build_four_teller_world()
    assert isinstance(_follow_teller_change(world, lambda effect: None), EpochLink)
    broken: list[Callable[[dict[str, Any]], None]] = [
        lambda effect: effect.pop("tellers"),
        lambda effect: effect.update(tellers=[{"key": ID}]),
        lambda effect: effect.update(profile="2"),
        lambda effect: effect.update(profile="4"),
        lambda effect: effect.update(tellers=effect["tellers"] * 2),
        lambda effect: effect.update(tellers=[{**effect["tellers"][0], "possession": bytes(64)}]),
        lambda effect: effect.update(tellers=[Teller("mill").keys(world.council.id)]),
        lambda effect: effect.update(kind="adopt"),
    ]
    for change in broken:
        assert broken_rule(_follow_teller_change(world, change)) == "seat-tellers"


def test_one_key_cannot_be_used_by_three_tellers() -> None:
    world = build_four_teller_world()
    effect = {"kind": "tellers", "profile": "3-liar", "tellers": [Teller("barn").keys(world.council.id)] * 3}
    record = forge_epoch(world, [effect])
    assert broken_rule(follow_epoch(_at(world, -1), record.data, pack_seals(record.data, *FOUR))) == "seat-tellers"


# --- the founding -----------------------------------------------------------------------------


def _read_changed_founding(
    world: World, *, author: Person | None = None, kind: str = "council.found", **changes: Any
) -> object:
    operation = world.said[0].operation
    body = {key: value for key, value in {**operation.body, **changes}.items() if value is not ...}
    who = author or world.founder
    return read_founding_link(Draft(b"", who.device(), 0, (), operation.time, kind, body).signed(who.device_seed()))


def test_chain_requires_a_valid_founding() -> None:
    world, _ = found_with_members("Ben")
    body = world.said[0].operation.body
    charter = body["charter"]
    assert isinstance(_read_changed_founding(world), EpochLink)
    without_node = _read_changed_founding(world, node=..., node_possession=..., addresses=...)
    assert isinstance(without_node, EpochLink)
    assert without_node.nodes == ()
    assert broken_rule(_read_changed_founding(world, kind="merge")) == "seat-founding"
    assert broken_rule(_read_changed_founding(world, person=...)) == "seat-founding"
    assert broken_rule(_read_changed_founding(world, author=Person("Ben"))) == "seat-founding"
    assert broken_rule(read_founding_link(world.said[1])) == "seat-founding"
    unsigned = Envelope(msgspec.structs.replace(world.said[0].operation, signature=bytes(64)), ())
    assert broken_rule(read_founding_link(unsigned)) == "seat-founding"
    for tellers in ("2", "4", 1):
        assert broken_rule(_read_changed_founding(world, charter={**charter, "tellers": tellers})) == "seat-tellers"
    assert broken_rule(_read_changed_founding(world, tellers=body["tellers"] * 2)) == "seat-tellers"
    assert (
        broken_rule(_read_changed_founding(world, tellers=[{**body["tellers"][0], "possession": bytes(64)}]))
        == "seat-tellers"
    )
    repeated = {"tellers": body["tellers"] * 3, "charter": {**charter, "tellers": "3-liar"}}
    assert broken_rule(_read_changed_founding(world, **repeated)) == "seat-tellers"


@pytest.mark.parametrize("rows", [None, [[ID]], [[ID, ID, 0, [], [], 0]], [[ID, ID, 0, [], [], False]] * 2])
def test_invalid_rolls_are_refused(rows: Any) -> None:
    with pytest.raises(Malformed) as caught:
        read_roll(encode(rows))
    assert caught.value.rule == "seat-roll"


# --- members that replace the tellers ------------------------------------------------------------


def _sign_teller_replacement(world: World, *by: Person) -> tuple[ComposedEpoch, bytes]:
    record = world.council.compose_replacement(new_tellers(world.council, Teller("barn")))
    assert isinstance(record, ComposedEpoch)
    signatures = [(who.device(), sign_replacement(who.device_seed(), record.digest)) for who in by]
    return record, pack_signatures(0, signatures)


def test_teller_replacement_by_members_is_accepted_once_decided() -> None:
    world, (ada, ben, cyd) = found_with_members("Ben", "Cyd")
    chain, roll = synced_light_client(world.council, world.said), roll_summary(world.council)
    record, signatures = _sign_teller_replacement(world, ada, cyd)
    assert broken_rule(chain.take(record.data, signatures)) == "seat-roll"
    assert broken_rule(chain.take(record.data, signatures, roll_summary(world.council, 1))) == "seat-roll"
    assert broken_rule(chain.take(record.data, _sign_teller_replacement(world, ben)[1], roll)) == "seat-signatures"
    assert broken_rule(chain.take(record.data, pack_seals(record.data, Teller("hall")), roll)) == "seat-signatures"
    assert broken_rule(chain.take(record.data, signatures, roll)) == "seat-replacement"
    assert chain.tip.number == 2
    taken = chain.take(record.data, signatures, roll, decided=True)
    assert isinstance(taken, EpochLink)
    assert taken.by_members
    assert (taken.number, [key for key, _ in taken.tellers]) == (3, [Teller("barn").key])


def test_members_cannot_change_the_roll_in_place_of_the_tellers() -> None:
    world, (ada, ben) = found_with_members("Ben")
    effect = {"kind": "tellers", **new_tellers(world.council, Teller("barn")).data(), "by": "members"}
    alone = {key: member for key, member in world.council.head.members.items() if member.person == ada.key}
    record = forge_epoch(world, [effect], replace(world.council.head, members=alone))
    signatures = pack_signatures(
        0, [(p.device(), sign_replacement(p.device_seed(), record.digest)) for p in (ada, ben)]
    )
    assert (
        broken_rule(follow_epoch(_at(world, -1), record.data, signatures, roll_summary(world.council))) == "seat-roll"
    )


def test_two_thirds_of_no_members_authorise_nothing() -> None:
    world, (ada,) = found_with_members()
    record, signatures = _sign_teller_replacement(world, ada)
    empty_roll = read_roll(encode([]))
    fields = decode(record.data, 1 << 17)
    data = encode({**fields, "roll": empty_roll.digest})
    link = replace(_at(world, 0), roll=empty_roll.digest)
    assert broken_rule(follow_epoch(link, data, signatures, empty_roll)) == "seat-signatures"


# --- rival epochs -----------------------------------------------------------------------------


def test_later_rival_epoch_is_recorded_and_the_chain_continues() -> None:
    world, (ada, ben) = found_with_members("Ben")
    rival = forge_epoch(world, [{"kind": "remove", "membership": world.council.id, "reason": ID, "assents": []}])
    world.admit(Person("Cyd"), ada, ben)
    chain = synced_light_client(world.council, world.said)
    before = list(chain.links)
    assert broken_rule(chain.take(rival.data, pack_seals(rival.data, Teller("a stranger")))) == "seat-signatures"
    assert not chain.rivals
    for _ in range(2):
        assert broken_rule(chain.take(rival.data, pack_seals(rival.data, Teller("hall")))) == "seat-rival"
    assert [(one.link.number, one.record) for one in chain.rivals.values()] == [(2, rival.data)]
    assert chain.links == before
    world.admit(Person("Dan"), ada, ben)
    assert isinstance(chain.take(*epochs_of(world.council, world.said)[-1]), EpochLink)


def test_known_and_unjustified_epochs_are_refused() -> None:
    world, _ = found_with_members("Ben", "Cyd")
    chain = synced_light_client(world.council, world.said)
    assert broken_rule(chain.take(*epochs_of(world.council, world.said)[0])) == "seat-known"
    begin = EpochChain(chain.links[:1])
    ahead = forge_epoch(world, [])
    assert broken_rule(begin.take(ahead.data, pack_seals(ahead.data, Teller("hall")))) == "seat-order"
    lost = replace(chain.tip, digest=digest(b"elsewhere"))
    assert (
        broken_rule(EpochChain([*chain.links[:2], lost]).take(ahead.data, pack_seals(ahead.data, Teller("hall"))))
        == "seat-conflict"
    )
