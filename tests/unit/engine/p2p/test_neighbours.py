"""The choice of neighbours is small, settles, and cannot be captured by three members."""

from collections import Counter
from dataclasses import replace
from types import SimpleNamespace

from hypothesis import given
from hypothesis import strategies as st

from bench._village import BenchCouncil
from folkmoot.engine.p2p.neighbours import NEIGHBOURS, SMALL_COUNCIL, PeerPlan, PeerStates, choose_neighbours
from folkmoot_protocol.light_client.epoch_link import EpochLink
from tests.support.councils.small_councils import seed

Members = dict[bytes, set[bytes]]
secrets = st.binary(min_size=32, max_size=32)


def build_members(node_counts: list[int]) -> Members:
    return {seed(member): {seed(member, n) for n in range(count)} for member, count in enumerate(node_counts)}


def choose(secret: bytes, members: Members, direct: set[bytes], failed: set[bytes]) -> set[bytes]:
    return set(choose_neighbours(secret, members, PeerStates(direct, failed, lambda _: False)))


def settle(secret: bytes, members: Members, answering: set[bytes], incoming: set[bytes]) -> set[bytes]:
    """Dial the chosen nodes until nothing changes, and return those that are connected."""
    direct, failed = set(incoming), set[bytes]()
    while untried := (chosen := choose(secret, members, direct, failed)) - direct - failed:
        assert len(untried) <= NEIGHBOURS
        direct |= untried & answering
        failed |= untried - answering
    return chosen & direct


@given(secrets, st.lists(st.integers(0, 3), min_size=4, max_size=40), st.data())
def test_four_members_that_answer_are_found_if_there_are_that_many(
    secret: bytes, node_counts: list[int], data: st.DataObject
) -> None:
    members = build_members(node_counts)
    answering = {node for nodes in members.values() for node in sorted(nodes) if data.draw(st.booleans())}
    connected = settle(secret, members, answering, set())
    available = sum(bool(nodes & answering) for nodes in members.values())
    assert sum(bool(nodes & connected) for nodes in members.values()) == len(connected) == min(NEIGHBOURS, available)


@given(secrets)
def test_three_members_with_many_nodes_that_all_connect_leave_a_place_for_the_only_honest_one(secret: bytes) -> None:
    members = build_members([8, 8, 8] + [1] * 20)
    dishonest, honest = {seed(member, n) for member in range(3) for n in range(8)}, seed(11, 0)
    assert honest in settle(secret, members, dishonest | {honest}, dishonest)


def test_listing_many_nodes_or_connecting_first_earns_no_better_place() -> None:
    members = build_members([8] + [1] * 19)
    everyone, eager = set[bytes]().union(*members.values()), members[seed(0)]
    chosen = Counter(bool(settle(seed("secret", n), members, everyone, eager) & eager) for n in range(200))
    assert 25 < chosen[True] < 55, "one in five"


def test_connected_neighbour_is_kept_until_better_ones_have_answered() -> None:
    """Otherwise a node that forgets its failures would drop the only member that it can reach, again and again."""
    members = build_members([1] * 20)
    best = choose(seed("secret"), members, set(), set())
    other = min(set[bytes]().union(*members.values()) - best)
    assert choose(seed("secret"), members, {other}, set()) == best | {other}
    assert choose(seed("secret"), members, best | {other}, set()) == best


def plan_for(village: BenchCouncil, member: int, resting: frozenset[bytes] = frozenset()) -> PeerPlan:
    plan = PeerPlan()
    plan.add_council(village.council, village.node(member), seed("s"), PeerStates(set(), set(), resting.__contains__))
    return plan


def test_roles_in_a_small_and_in_a_large_council() -> None:
    small, large = BenchCouncil(SMALL_COUNCIL), BenchCouncil(SMALL_COUNCIL + 1)
    teller, *members = map(large.node, range(SMALL_COUNCIL + 1))
    plan = plan_for(small, 1)
    assert (set(plan.wanted), plan.optional, plan.watched) == ({teller, *members[1:-1]}, set(), {teller})
    assert plan.wanted[0] == teller
    plan = plan_for(large, 1)
    assert (list(plan.required), len(plan.neighbours), plan.watched) == ([teller], NEIGHBOURS, set())
    assert plan.optional == set(members[1:])
    plan = plan_for(large, 0)
    assert (set(plan.required), plan.optional) == (set(members), set())
    assert not plan.watched & set(members)


def test_member_that_claims_to_exit_when_idle_is_left_to_the_tellers() -> None:
    village = BenchCouncil(SMALL_COUNCIL + 1)
    resting = frozenset(list(plan_for(village, 1).neighbours)[:2])
    plan = plan_for(village, 1, resting)
    assert resting.isdisjoint(plan.wanted)
    assert resting <= plan.optional
    assert len(plan.neighbours) == NEIGHBOURS
    assert resting <= plan_for(village, 0, resting).required.keys()


def test_hosted_member_council_is_woken_by_every_node() -> None:
    village = BenchCouncil(SMALL_COUNCIL + 1)
    head, hosted = village.council.head, village.node(2)
    link = EpochLink(seed("commune"), 0, head.digest, b"", b"", b"", "1", ((seed("teller"), hosted),))
    parent = SimpleNamespace(id=village.id, head=replace(head, seats={seed("seat"): link}))
    plan = PeerPlan()
    plan.add_council(parent, village.node(1), seed("s"), PeerStates(set(), set(), hosted.__eq__))
    assert list(plan.required) == [village.node(0), hosted]


def test_two_councils_of_the_same_people_share_their_neighbours() -> None:
    first, second = BenchCouncil(12), BenchCouncil(12, addresses=["/ip4/127.0.0.1/tcp/1"] * 12)
    assert first.council.head.members.keys().isdisjoint(second.council.head.members)
    assert plan_for(first, 1).neighbours == plan_for(second, 1).neighbours
