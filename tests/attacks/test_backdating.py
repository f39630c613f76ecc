"""Tests: an operation that builds on old ones is judged by the members of that time, and changes nothing
decided since.
"""

from folkmoot_protocol.council.epoch.record import ComposedEpoch
from folkmoot_protocol.council.epoch.signatures import sign_replacement
from folkmoot_protocol.council.operation_outcomes import InsertedOperation, RivalEpoch
from folkmoot_protocol.council.rules import Rules
from folkmoot_protocol.keys import derive_public_key
from tests.support.councils.operation_delivery import deliver
from tests.support.councils.small_councils import (
    Invitation,
    Person,
    Teller,
    World,
    broken_rule,
    build_epoch_operation,
    seed,
)

from .councils import copy_council, forge_epoch, found_with_members, membership, new_tellers, remove

NAMES = ("Ben", "Cyd", "Dov", "Eva", "Fay", "Gus", "Hal")


def backdate_invitation(world: World) -> Invitation:
    secret = seed("backdated", world.invited)
    body = {"key": derive_public_key(secret), "uses": 1}
    return Invitation(world.say(world.founder, "council.invite", body, deps=(world.council.id,)), secret, 1)


def move_to_admit_puppets(world: World, count: int) -> list[bytes]:
    """Let the founder move to admit invented people, and return the ids of the motions.

    The motions build on the time when she was the only member.
    """
    ada, founding = world.founder, world.council.id
    motions = []
    for n in range(count):
        world.invited += 1
        request = world.request(backdate_invitation(world), Person(f"puppet {n}"))
        effect = {"kind": "admit", "request": request}
        motions.append(world.move(ada, effect, (request,), deps=(request, founding)))
    return motions


def test_a_founder_cannot_admit_fake_members_by_backdated_motions() -> None:
    world, people = found_with_members(*NAMES)
    roll = set(world.council.head.members)
    motions = move_to_admit_puppets(world, 10)
    # All motions are valid: their author was in standing at epoch 0, where her assent was enough.
    assert all(motion in world.council for motion in motions)
    # But motions are judged by the roll of the previous epoch, where only one of eight is in favour.
    assert world.epoch() is None
    assert set(world.council.head.members) == roll
    for motion in motions:
        count = world.council.count(world.council.pending().motions[motion])
        assert (len(count.yes), count.of, count.met) == (1, len(people), False)


def test_a_backdated_epoch_that_admits_a_fake_member_is_a_rival() -> None:
    """The only teller lies: it signs another first state of the council, in which the founder alone could admit an
    invented member.

    Nodes that have received the real one do not follow it.
    """
    world, _ = found_with_members(*NAMES)
    early = copy_council(world, world.said[:1])
    before = world.council.digest()
    private_copy = World(charter=world.charter)  # the founder's own copy, as it was at the start
    puppet = Person("puppet")
    invitation = private_copy.invite(private_copy.founder)
    request = private_copy.request(invitation, puppet)
    private_copy.move(private_copy.founder, {"kind": "admit", "request": request}, (request,))
    record = private_copy.council.compose()
    assert isinstance(record, ComposedEpoch)
    deliver(world.council, private_copy.said)
    outcome = world.insert(world.teller.seal(world.council, record))
    assert isinstance(outcome, RivalEpoch)
    assert (outcome.number, outcome.digest) == (1, record.digest)
    assert outcome.ours == world.council.branch.links[1].digest
    assert puppet.key not in world.council.head.persons()
    assert world.council.digest() != before  # her operations are in the log,
    assert world.epoch() is None  # but have no effect
    # A node at epoch 0 that receives the false epoch first follows it, since a sole teller is trusted with the order.
    deliver(early, [*private_copy.said, private_copy.teller.seal(private_copy.council, record)])
    assert puppet.key in early.head.persons()


def test_a_backdated_replacement_of_tellers_by_the_founder_is_a_rival() -> None:
    """The founder signs a new teller as if she were still the only member.

    Her signature alone was enough then. Nodes that have received a later state of the council do not follow this one.
    """
    world, _ = found_with_members(*NAMES)
    early = copy_council(world, world.said[:1])
    mine = Teller("mine")
    record = early.compose_replacement(new_tellers(early, mine))
    assert isinstance(record, ComposedEpoch)
    ada = world.founder
    signatures = [(ada.device(), sign_replacement(ada.device_seed(), record.digest))]
    envelope = build_epoch_operation(world.council, record, signatures, ada.device_seed())
    assert isinstance(world.insert(envelope), RivalEpoch)
    assert [teller.key for teller in world.council.head.tellers] == [world.teller.key]
    # It would have been valid at its time, and still is for a node that has received nothing later.
    assert isinstance(early.insert(envelope), InsertedOperation)
    assert [teller.key for teller in early.head.tellers] == [mine.key]


def test_later_operations_do_not_make_a_node_follow_a_rival_epoch() -> None:
    """The tellers have signed two states of the council with the same number. Members who signed the second one write
    more operations. Each node still follows the state that it received first.
    """
    world, people = found_with_members(*NAMES)
    at_seven = copy_council(world)
    world.say(people[1], "comment.write", {"on": world.council.id, "text": 0}, (world.council.id,), texts=("on",))
    remove(world, people[7], *people[:6])
    epoch = world.epoch()
    assert epoch is not None
    # Six of eight sign different tellers instead, based on the epoch before.
    record = at_seven.compose_replacement(new_tellers(at_seven, Teller("rival")))
    assert isinstance(record, ComposedEpoch)
    signatures = [(p.device(), sign_replacement(p.device_seed(), record.digest)) for p in people[:6]]
    rival = build_epoch_operation(at_seven, record, signatures, people[0].device_seed())
    assert isinstance(world.insert(rival), RivalEpoch)
    for person in people[:7]:
        world.say(person, "merge", {})  # This builds on the epoch, even for those who signed its rival.
        assert isinstance(world.insert(rival), RivalEpoch)
        assert world.council.head.digest == epoch.digest
    deliver(at_seven, reversed(world.said))  # The order of arrival at another node does not matter.
    assert at_seven.head.digest == epoch.digest


def test_an_accepted_operation_stays_after_its_author_is_removed() -> None:
    world, (ada, ben, cyd) = found_with_members("Ben", "Cyd")
    operation = world.say(cyd, "merge", {})
    world.say(ben, "merge", {})  # This builds on Cyd's operation.
    remove(world, cyd, ada, ben)
    assert world.epoch() is not None
    assert operation in world.council
    assert world.council.dag.is_kept(world.council.dag.rows[operation])
    assert operation in copy_council(world, [*world.said[:1], *sorted(world.said[1:], key=lambda e: e.operation.depth)])


def test_a_backdated_assent_by_a_removed_member_does_not_count(rules: Rules) -> None:
    world, (ada, ben, cyd, dov) = found_with_members("Ben", "Cyd", "Dov")
    old = tuple(world.council.heads())
    gone = membership(world, dov)
    motion = world.move(ada, {"kind": "remove", "membership": membership(world, cyd)})
    remove(world, dov, ada, ben, cyd)
    assert world.epoch() is not None
    assert gone not in world.council.head.members
    # She assents as if she were still a member. Her operation is valid, but not part of the log.
    envelope = world.draft(dov.device_seed(), "motion.assent", {"motion": motion}, deps=(*old, motion))
    outcome = world.insert(envelope)
    assert isinstance(outcome, InsertedOperation)
    assert not outcome.kept
    # Once a member builds on her assent, it is kept, but it still does not count.
    late = world.say(
        ben, "motion.assent", {"motion": motion}, deps=(motion, envelope.operation.id, *world.council.heads())
    )
    assert world.council.dag.is_kept(world.council.dag.rows[envelope.operation.id])
    pending = world.council.pending().motions[motion]
    listed = set() if rules.assents_need_enrolled_device else {envelope.operation.id}
    assert set(pending.assents) == {motion, late, *listed}
    assert world.council.count(pending).yes == {membership(world, ada), membership(world, ben)}


def test_an_epoch_that_restores_an_earlier_state_is_refused() -> None:
    """The teller signs a next state of the council that restores the first one, when the founder was the
    only member.
    """
    world, _ = found_with_members(*NAMES)
    past = copy_council(world, world.said[:1]).head
    forged = forge_epoch(world, [], past, of=world.council.head)
    outcome = world.insert(world.teller.seal(world.council, forged))
    assert broken_rule(outcome) == "epoch-reasons"
