"""Tests: which operations nodes keep must not depend on the order of arrival, and dropped ones do not return with a
readmitted person.
"""

from itertools import permutations

from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.log.operation import Envelope
from tests.support.councils.operation_delivery import build_replica, comparable_state
from tests.support.councils.small_councils import Person, World

from .councils import found_with_members, remove, revoke
from .test_assents import second_device


def insert_backdated(world: World, who: Person, deps: tuple[bytes, ...], count: int = 3) -> list[Envelope]:
    """Insert operations that `who` writes on an old state of the council, given by `deps`. No one builds on them, so
    the log does not keep them.
    """
    envelopes = [world.draft(who.device_seed(), "merge", {}, deps=deps) for _ in range(count)]
    for envelope in envelopes:
        outcome = world.insert(envelope)
        assert isinstance(outcome, InsertedOperation)
        assert not outcome.kept
    return envelopes


def filter_kept(world: World, envelopes: list[Envelope]) -> list[Envelope]:
    """Return those of the operations that the log of a node keeps if it receives only these."""
    council = build_replica(world.said[0], envelopes)
    return [e for e in envelopes if e.operation.id in council and council.dag.is_kept(council.dag.rows[e.operation.id])]


def test_readmitting_a_member_does_not_restore_released_operations() -> None:
    """The log has dropped operations of a removed member. If they returned when she is admitted again, some nodes would
    keep them and others would not.
    """
    world, (ada, ben, cyd) = found_with_members("Ben", "Cyd")
    old = tuple(world.council.heads())
    remove(world, cyd, ada, ben)
    assert world.epoch() is not None
    removed = len(world.said)
    dropped = insert_backdated(world, cyd, old)
    world.admit(Person("Cyd", 1), ada, ben)
    assert not any(world.council.dag.is_kept(world.council.dag.rows[envelope.operation.id]) for envelope in dropped)
    early = [*world.said[:removed], *dropped]
    late = [envelope for envelope in world.said if envelope not in dropped]
    assert not set(map(id, filter_kept(world, early))) & set(map(id, dropped))
    for one, other in ((early, late), (late, early), (world.said, early), (early, world.said)):
        whole = build_replica(world.said[0], [*one, *other])
        parts = build_replica(world.said[0], [*filter_kept(world, one), *filter_kept(world, other)])
        assert comparable_state(parts) == comparable_state(whole) == comparable_state(world.council)


def test_tickets_do_not_make_nodes_keep_different_requests() -> None:
    """Three people ask to join with an invitation that admits one person, and each node receives only some of their
    requests at first. In the end, all nodes must keep the same requests.
    """
    world, (ada, _ben) = found_with_members("Ben")
    invitation = world.invite(ada, uses=1)
    before = list(world.said)
    for n in range(3):
        world.request(invitation, Person("Eve", n))
    requests = world.said[len(before) :]
    expected = comparable_state(build_replica(world.said[0], world.said))
    for one, two, three in permutations(requests):
        a, b = filter_kept(world, [*before, one, two]), filter_kept(world, [*before, three, two])
        assert comparable_state(build_replica(world.said[0], [*a, *b])) == expected
        assert comparable_state(build_replica(world.said[0], [*before, three, one, two])) == expected


def test_backdated_operations_of_a_revoked_device_are_not_kept() -> None:
    """The log still keeps the revoked device's operations on which others built, and those from the member's other
    device.
    """
    world, (ada, ben) = found_with_members("Ben")
    second_device(world, ben)
    assert world.epoch() is not None
    old = tuple(world.council.heads())
    answered = world.say(ben, "merge", {}, deps=old, device=1)
    alone = world.say(ben, "merge", {}, deps=old, device=1)
    own = world.say(ben, "merge", {}, deps=old)
    world.say(ada, "merge", {}, deps=(answered,))
    revoke(world, ben, 1)
    record = world.council.compose([*old, world.said[-1].operation.id])
    assert record is not None
    heads = set(world.council.heads())
    assert alone not in heads  # The revocation builds on all heads, including this operation.
    assert isinstance(world.insert(world.teller.seal(world.council, record)), InsertedOperation)
    late = world.draft(ben.device_seed(1), "merge", {}, deps=old)
    assert isinstance(world.insert(late), InsertedOperation)
    dag = world.council.dag
    assert [dag.is_kept(dag.rows[id]) for id in (answered, alone, own, late.operation.id)] == [True, True, True, False]
    assert comparable_state(build_replica(world.said[0], reversed(world.said))) == comparable_state(world.council)
