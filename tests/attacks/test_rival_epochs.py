"""Tests with two epochs (signed states of a council) that have the same number: a node keeps the one that it follows,
and stores the other as proof.
"""

from dataclasses import replace

from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.record import ComposedEpoch, seal_epoch
from folkmoot_protocol.council.epoch.signatures import sign_epoch, sign_replacement
from folkmoot_protocol.council.operation_outcomes import InsertedOperation, RivalEpoch, WaitingOperation
from folkmoot_protocol.ids import Digest
from folkmoot_protocol.log.operation import Envelope
from tests.support.councils.operation_delivery import comparable_state, deliver
from tests.support.councils.small_councils import Person, Teller, World, broken_rule, build_epoch_operation

from .councils import copy_council, found_with_members, membership, new_tellers, remove
from .test_assents import second_device

BARN = Teller("barn")


def compose_epoch(world: World, basis: tuple[bytes, ...] | None = None) -> ComposedEpoch:
    """Return the epoch (the next state of the council, to be signed) that follows from the operations `basis`, or from
    the latest ones.
    """
    composed = world.council.compose(basis)
    assert isinstance(composed, ComposedEpoch)
    return composed


def make_rival_epochs() -> tuple[World, list[Person], Envelope, Envelope]:
    """Return a council, its people, and two epochs (signed states of it) with the same number, neither of which is
    inserted.

    Each is correct for the operations on which it builds, as if the teller's computer had been restored from a backup.
    """
    world, people = found_with_members("Ben", "Cyd", "Dov")
    old = tuple(world.council.heads())
    world.say(people[1], "member.absent", {}, deps=old)
    one = world.teller.seal(world.council, compose_epoch(world))
    world.say(people[2], "member.absent", {}, deps=old)
    other = world.teller.seal(world.council, compose_epoch(world))
    assert one.operation.body == other.operation.body
    return world, people, one, other


def test_a_second_epoch_with_the_same_number_is_a_rival() -> None:
    world, people, one, other = make_rival_epochs()
    elsewhere = copy_council(world)
    assert isinstance(world.insert(one), InsertedOperation)
    snapshot = comparable_state(world.council)
    outcome = world.insert(other)
    assert isinstance(outcome, RivalEpoch)
    assert outcome.number == world.council.head.number
    assert outcome.ours == world.council.head.digest != outcome.digest
    assert comparable_state(world.council) == snapshot
    # A node that received the other one first keeps that one, and stores this one as proof.
    assert isinstance(elsewhere.insert(other), InsertedOperation)
    assert isinstance(elsewhere.insert(one), RivalEpoch)
    # Operations on the branch that a node does not follow are neither inserted nor refused: their deps never arrive.
    world.council = elsewhere
    operation = world.say(people[0], "merge", {})
    assert isinstance(copy_council(world, world.said[:-2]).insert(world.said[-1]), WaitingOperation)
    assert operation in elsewhere


def test_a_restored_teller_composes_the_same_record_from_the_same_basis() -> None:
    """A teller restored from a backup writes exactly the same signed state of the council as before, if it has the same
    operations. It may sign it a second time without harm.
    """
    world, _, one, _ = make_rival_epochs()
    before = copy_council(world, world.said[:-1])
    same = before.compose(one.operation.deps)
    assert isinstance(same, ComposedEpoch)
    assert isinstance(world.insert(one), InsertedOperation)
    assert same.digest == world.council.head.digest


def test_a_node_never_switches_to_a_longer_rival_branch() -> None:
    world, people, one, other = make_rival_epochs()
    elsewhere = copy_council(world)
    assert isinstance(world.insert(one), InsertedOperation)
    assert isinstance(elsewhere.insert(other), InsertedOperation)
    longer = World(charter=world.charter)
    longer.council = elsewhere
    for person in people:
        longer.say(person, "comment.write", {"on": elsewhere.id, "text": 0}, (elsewhere.id,), texts=("here we are",))
        longer.say(person, "member.return" if person in people[1:3] else "merge", {})
        longer.epoch()
    assert elsewhere.head.number > world.council.head.number
    digest = world.council.head.digest
    deliver(world.council, longer.said)
    assert world.council.head.digest == digest
    assert isinstance(world.insert(other), RivalEpoch)


def test_a_person_can_choose_the_branch() -> None:
    world, _, one, other = make_rival_epochs()
    elsewhere = copy_council(world)
    assert isinstance(elsewhere.insert(other), InsertedOperation)
    number, digest = elsewhere.head.number, elsewhere.head.digest
    chosen = Council.found(world.said[0], choices={number: digest})
    assert isinstance(chosen, Council)
    outcomes = deliver(chosen, [*world.said, one])
    assert outcomes[one.operation.id] == RivalEpoch(number, read_epoch_digest(world, one), digest)
    assert chosen.head.number == number - 1
    assert isinstance(chosen.insert(other), InsertedOperation)
    assert chosen.head.digest == digest
    assert isinstance(chosen.insert(one), RivalEpoch)
    assert comparable_state(chosen) == comparable_state(elsewhere)


def read_epoch_digest(world: World, envelope: Envelope) -> Digest:
    """Return the digest of the epoch (the signed state of the council) that an operation contains."""
    council = copy_council(world)
    assert isinstance(council.insert(envelope), InsertedOperation)
    return council.head.digest


def test_choosing_a_branch_does_not_admit_unsigned_epochs() -> None:
    world, people, one, _ = make_rival_epochs()
    chosen = Council.found(world.said[0], choices={world.council.head.number + 1: bytes(32)})
    assert isinstance(chosen, Council)
    deliver(chosen, world.said)
    forged = build_epoch_operation(world.council, compose_epoch(world), [], people[0].device_seed())
    assert broken_rule(chosen.insert(forged)) == "epoch-signatures"
    assert isinstance(chosen.insert(one), RivalEpoch)


def test_an_unsigned_rival_epoch_is_refused() -> None:
    """Nodes refuse another version of a council's state without its tellers' signatures. Otherwise anyone could make
    nodes warn their members that the tellers have signed two states.
    """
    world, people, one, other = make_rival_epochs()
    assert isinstance(world.insert(one), InsertedOperation)
    rival = compose_epoch(copy_before_last_epoch(world), other.operation.deps)
    mine = Teller("mine")
    for signatures in ([], [(mine.key, bytes(64))], [(world.teller.key, bytes(64))]):
        forged = build_epoch_operation(world.council, rival, signatures, people[0].device_seed(), other.operation.deps)
        assert broken_rule(world.insert(forged)) == "epoch-signatures"


def copy_before_last_epoch(world: World) -> World:
    """Return a separate copy of the council as it was before its last signed change."""
    copy = World(charter=world.charter)
    copy.council = copy_council(world, world.said[:-1])
    return copy


def test_a_rival_of_an_earlier_epoch_is_evidence() -> None:
    """The council's teller has signed two histories.

    Nodes store the first state of the one that they do not follow as proof, even much later. They never insert the
    states that build on it.
    """
    world, people, one, other = make_rival_epochs()
    elsewhere = copy_council(world)
    assert isinstance(world.insert(one), InsertedOperation)
    assert isinstance(elsewhere.insert(other), InsertedOperation)
    world.say(people[0], "member.absent", {})
    assert world.epoch() is not None
    assert isinstance(world.insert(other), RivalEpoch)
    rival_world = World(charter=world.charter)
    rival_world.council = elsewhere
    rival_world.say(people[3], "member.absent", {})
    second = rival_world.teller.seal(elsewhere, compose_epoch(rival_world))
    assert isinstance(world.insert(second), WaitingOperation)


# --- replacement by the members ---------------------------------------------------------------


def make_replacement(world: World, people: list[Person], teller: Teller = BARN) -> Envelope:
    """Return the operation with which these members replace the council's tellers by this one."""
    composed = world.council.compose_replacement(new_tellers(world.council, teller))
    assert isinstance(composed, ComposedEpoch)
    signatures = [(person.device(), sign_replacement(person.device_seed(), composed.digest)) for person in people]
    return build_epoch_operation(world.council, composed, signatures, people[0].device_seed())


def test_two_thirds_of_the_whole_roll_can_replace_missing_tellers() -> None:
    world, people = found_with_members("Ben", "Cyd", "Dov", "Eva", "Fay")
    world.say(people[5], "member.absent", {})
    assert world.epoch() is not None
    # Three of six are not enough, though they would be more than half of the five who are not absent.
    assert broken_rule(world.insert(make_replacement(world, people[:3]))) == "epoch-signatures"
    outcome = world.insert(make_replacement(world, people[:4]))
    assert isinstance(outcome, InsertedOperation)
    assert [teller.key for teller in world.council.head.tellers] == [BARN.key]
    # The new teller signs the next epoch, and the old one no longer can.
    motion = remove(world, people[5], *people[:4])
    composed = compose_epoch(world)
    assert broken_rule(world.insert(world.teller.seal(world.council, composed))) == "standing"
    old = [(world.teller.key, sign_by(world.teller, composed))]
    assert (
        broken_rule(world.insert(build_epoch_operation(world.council, composed, old, people[0].device_seed())))
        == "epoch-signatures"
    )
    assert isinstance(world.insert(BARN.seal(world.council, composed)), InsertedOperation)
    assert motion in world.council.settled


def sign_by(teller: Teller, composed: ComposedEpoch) -> bytes:
    return sign_epoch(teller.seed, composed.digest)


def test_replacing_tellers_leaves_pending_motions_pending() -> None:
    world, people = found_with_members("Ben", "Cyd")
    motion = remove(world, people[2], *people[:2])
    assert isinstance(world.insert(make_replacement(world, people)), InsertedOperation)
    assert len(world.council.head.members) == 3
    assert motion in world.council.pending().motions
    composed = compose_epoch(world)
    assert [effect["kind"] for effect in composed.effects] == ["remove"]
    assert isinstance(world.insert(BARN.seal(world.council, composed)), InsertedOperation)


def test_signatures_from_several_devices_of_one_member_count_once() -> None:
    world, people = found_with_members("Ben", "Cyd")
    second_device(world, people[0])
    assert world.epoch() is not None
    composed = world.council.compose_replacement(new_tellers(world.council, Teller("mine")))
    assert isinstance(composed, ComposedEpoch)
    ada = people[0]
    signatures = [(ada.device(n), sign_replacement(ada.device_seed(n), composed.digest)) for n in range(2)]
    envelope = build_epoch_operation(world.council, composed, signatures, ada.device_seed())
    assert broken_rule(world.insert(envelope)) == "epoch-signatures"


def test_members_cannot_sign_anything_but_a_replacement() -> None:
    """A signed state of the council that changes anything but its tellers needs the tellers' signatures, even if all
    members sign it.
    """
    world, people = found_with_members("Ben", "Cyd")
    remove(world, people[2], *people[:2])
    composed = compose_epoch(world)
    signatures = [(person.device(), sign_replacement(person.device_seed(), composed.digest)) for person in people]
    envelope = build_epoch_operation(world.council, composed, signatures, people[0].device_seed())
    assert broken_rule(world.insert(envelope)) == "epoch-signatures"


def test_a_replacement_of_tellers_cannot_change_anything_else() -> None:
    """All members sign a new state of the council that claims to replace the tellers, but makes another change, or one
    more.
    """
    world, people = found_with_members("Ben", "Cyd")
    composed = world.council.compose_replacement(new_tellers(world.council, Teller("barn")))
    assert isinstance(composed, ComposedEpoch)
    (effect,) = composed.effects
    emptied = replace(composed.state, members={})
    removal = {"kind": "remove", "membership": membership(world, people[2]), "by": "members"}
    for effects, after, rule in (
        ([removal], emptied, "epoch-record"),
        ([effect], emptied, "epoch-reasons"),
        ([effect | {"replaces": bytes(32)}], composed.state, "replaces"),
        ([effect | {"profile": "4"}], composed.state, "tellers"),
        ([effect, {**removal}], emptied, "epoch-signatures"),
    ):
        forged = seal_epoch(world.council.head, composed.basis, effects, after)
        signatures = [(person.device(), sign_replacement(person.device_seed(), forged.digest)) for person in people]
        assert (
            broken_rule(world.insert(build_epoch_operation(world.council, forged, signatures, people[0].device_seed())))
            == rule
        )


def test_tellers_cannot_sign_a_replacement_as_the_members() -> None:
    world, _ = found_with_members("Ben", "Cyd")
    composed = world.council.compose_replacement(new_tellers(world.council, Teller("mine")))
    assert isinstance(composed, ComposedEpoch)
    assert broken_rule(world.insert(world.teller.seal(world.council, composed))) == "epoch-signatures"


def test_new_tellers_must_prove_their_keys_and_match_the_profile() -> None:
    world, people = found_with_members("Ben")
    council = world.council
    barn, mill = Teller("barn"), Teller("mill")
    stolen = new_tellers(council, barn)
    stolen.tellers[0] = type(stolen.tellers[0])(mill.key, barn.node, stolen.tellers[0].possession)
    for effect, rule in (
        (stolen, "tellers"),
        (new_tellers(council, barn, mill), "tellers"),
        (new_tellers(council, barn, barn, mill, profile="3-absence"), "tellers"),
        (new_tellers(council, barn, profile="5"), "tellers"),
    ):
        assert broken_rule(council.compose_replacement(effect)) == rule
    wrong = type(stolen)("1", new_tellers(council, barn).tellers, bytes(32))
    assert broken_rule(council.compose_replacement(wrong)) == "replaces"
    assert isinstance(world.insert(make_replacement(world, people)), InsertedOperation)
    assert membership(world, people[1]) in council.head.members


def test_a_replacement_signed_for_an_earlier_epoch_is_not_accepted() -> None:
    """The members' signatures name the state of the council that they follow, so no one can keep them and use them
    later.
    """
    world, people = found_with_members("Ben", "Cyd")
    early = make_replacement(world, people)
    world.say(people[1], "member.absent", {})
    assert world.epoch() is not None
    assert isinstance(world.insert(early), RivalEpoch)
    # Nor is it accepted with the later epoch in its past.
    contents = tuple(content for content in early.contents if content is not None)
    late = world.draft(people[0].device_seed(), "council.epoch", early.operation.body, contents=contents)
    assert broken_rule(world.insert(late)) == "epoch-basis"
