"""Tests of the advice on which branch of a split council a node should follow."""

from bench._village import BenchCouncil, seed
from folkmoot.engine.councils.branch_choice import PeerBranch, find_branch_to_follow, has_heard_enough
from folkmoot_protocol.council.operations.kinds import node_message
from folkmoot_protocol.keys import NODE_DOMAIN, derive_public_key, sign
from tests.support.councils.small_councils import Person, World

OTHER = PeerBranch(1, seed("other"), 1)


def test_member_gets_no_advice_until_most_members_have_answered() -> None:
    village = BenchCouncil(9)
    teller, node, *others = map(village.node, range(9))
    branches = dict.fromkeys([teller, *others[:2]], OTHER)
    assert not has_heard_enough(village.council, node, branches.keys())
    assert find_branch_to_follow(village.council, node, branches) is None
    assert find_branch_to_follow(village.council, node, branches | {others[2]: None}) == OTHER.digest
    assert find_branch_to_follow(village.council, teller, {node: OTHER}) == OTHER.digest, "it has tried to ask all"


def test_nodes_of_one_member_count_once() -> None:
    ada, ben, cleo = map(Person, ("Ada", "Ben", "Cleo"))
    world = World(founder=ada)
    membership = world.admit(ben, ada)
    world.admit(cleo, ada, ben)
    secrets = [seed("spare", number) for number in range(2)]
    for secret in secrets:
        possession = sign(secret, NODE_DOMAIN, node_message(membership, derive_public_key(secret)))
        world.say(ben, "node.enrol", {"node": derive_public_key(secret), "possession": possession, "addresses": []})
        world.epoch()
    bens = world.council.head.members[membership].nodes
    assert len(bens) == 3
    branches = dict.fromkeys([world.teller.node, *bens], OTHER)
    assert find_branch_to_follow(world.council, ada.node, branches | {cleo.node: None}) is None
    assert find_branch_to_follow(world.council, ada.node, branches) == OTHER.digest
