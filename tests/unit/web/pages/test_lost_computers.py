"""A node whose device was removed is found, however it was listed and however the device was removed."""

import pytest

from folkmoot.views.queries.members.own_nodes import list_own_nodes, list_personal_nodes
from folkmoot.views.queries.members.signed_operations import map_old_nodes
from folkmoot_protocol.council.operations.members import revocation_message
from folkmoot_protocol.ids import format_did_key, format_node_key
from folkmoot_protocol.keys import REVOCATION_DOMAIN, sign
from folkmoot_protocol.time_units import DAY_MS
from tests.attacks.councils import membership
from tests.network.councils import keys_of
from tests.support.councils.small_councils import Person, Teller, World
from tests.support.federations.federations import decide
from tests.support.pages.page_client import open_pages

ADA, BEN, CLEO = map(Person, ("Ada", "Ben", "Cleo"))
WARNING = "can still read everything here"


def found() -> tuple[World, bytes]:
    """Return a council and Ben's membership. His device 0 listed his node, and he also has device 1."""
    world = World(ADA)
    ben = world.admit(BEN, ADA)
    world.admit(CLEO, ADA, BEN)
    proofs = BEN.enrolment(ben, 1)
    del proofs["person"]
    world.say(ADA, "device.enrol", {"membership": ben, **proofs})
    world.epoch()
    return world, ben


def list_node(world: World, who: Person, owner: Person, device: int = 0) -> None:
    proof = owner.listing(membership(world, who))["node_possession"]
    world.say(who, "node.enrol", {"node": owner.node, "possession": proof, "addresses": []}, device=device)
    world.epoch()


@pytest.mark.trio
@pytest.mark.slow
@pytest.mark.parametrize("answer", ["remove", "keep"])
async def test_owner_is_asked_about_the_node_of_a_device_that_a_neighbour_removed(tmp_path, answer):
    world, ben = found()
    async with open_pages(tmp_path, world) as hall:
        assert WARNING not in await hall.page(BEN, device=1)
        grant = sign(BEN.seed, REVOCATION_DOMAIN, revocation_message(world.council.id, ben, BEN.device()))
        world.say(ADA, "device.revoke", {"membership": ben, "device": BEN.device(), "grant": grant})
        world.epoch(world.clock)
        await hall.hears()
        assert WARNING in await hall.page(BEN, device=1)
        assert WARNING not in await hall.page(ADA)
        peer = (await hall.page(BEN, "/me", device=1)).partition("show=computer&amp;id=")[2].partition('"')[0]
        assert f'data-node="{BEN.node.hex()}"' in await hall.page(BEN, f"/me?show=computer&id={peer}", device=1)
        if answer == "keep":
            list_node(world, BEN, BEN, 1)
        else:
            world.say(BEN, "node.revoke", {"node": BEN.node}, device=1)
            world.epoch()
        await hall.hears()
        assert WARNING not in await hall.page(BEN, device=1)


@pytest.mark.parametrize("is_own_motion", [True, False])
def test_new_keys_orphan_a_node_and_take_it_over_if_they_were_proposed_there(is_own_motion):
    (world, ben), fresh = found(), Person("Ben", 1)
    effect = {"kind": "rekey", "membership": ben, "replaces": BEN.key, **fresh.enrolment(ben)}
    decide(world, [BEN, ADA, CLEO] if is_own_motion else [ADA, CLEO], effect)
    (node,) = list_own_nodes(world.council, ben, ADA.node)
    assert node.orphaned is not None
    assert node.device == format_did_key((fresh if is_own_motion else BEN).device())


def test_the_hall_a_teller_and_a_shared_computer_are_not_removed_unasked():
    world, ben = found()
    assert list_own_nodes(world.council, ben, ADA.node)[0].personal
    assert not list_own_nodes(world.council, ben, BEN.node)[0].personal
    list_node(world, CLEO, BEN)
    assert not list_own_nodes(world.council, ben, ADA.node)[0].personal
    counting = World(ADA, tellers=(Teller("Ada"),)).council
    (node,) = list_own_nodes(counting, counting.id, BEN.node)
    assert (node.counts, node.personal) == (True, False)


@pytest.mark.trio
@pytest.mark.parametrize(("is_shared", "words"), [(False, "no new texts"), (True, "can read everything")])
async def test_removing_a_teller_ends_its_texts_unless_another_member_lists_it(tmp_path, is_shared, words):
    world = World(ADA, tellers=(Teller("Ben"),))
    world.admit(BEN, ADA)
    if is_shared:
        list_node(world, ADA, BEN)
    async with open_pages(tmp_path, world, keys=keys_of(CLEO)) as hall:
        assert words in await hall.page(BEN, f"/me?show=computer&id={format_node_key(BEN.node)}")


FRESH = Person("Ben", 1)
NOTHING = {"nodes": [], "devices": []}


def renew_keys(world: World, ben: bytes, *signers: Person) -> None:
    decide(world, list(signers), {"kind": "rekey", "membership": ben, "replaces": BEN.key, **FRESH.enrolment(ben)})


@pytest.mark.trio
@pytest.mark.parametrize("is_thiefs_motion", [True, False])
async def test_only_the_new_phone_is_told_to_remove_old_nodes_and_only_until_it_has(tmp_path, is_thiefs_motion):
    world, ben = found()
    list_node(world, BEN, CLEO)  # shared
    list_node(world, BEN, ADA)  # a teller
    renew_keys(world, ben, *[BEN] * is_thiefs_motion, ADA, CLEO)
    list_node(world, FRESH, Person("New laptop"))
    world.say(FRESH, "device.enrol", {"membership": ben} | _omit_person(FRESH.enrolment(ben, 1)))
    world.epoch()
    async with open_pages(tmp_path, world) as hall:
        assert "data-removals" in await hall.page(FRESH)
        assert await hall.press(FRESH, "/removals", {}) == (200, {"nodes": [BEN.node.hex()], "devices": []})
        assert await hall.press(FRESH, "/removals", {}, device=1) == (200, NOTHING)
        assert await hall.press(ADA, "/removals", {}) == (200, NOTHING)
        world.say(FRESH, "node.revoke", {"node": BEN.node})  # No teller has recorded it yet.
        await hall.hears()
        assert await hall.press(FRESH, "/removals", {}) == (200, NOTHING)
        assert "data-removals" not in await hall.page(FRESH)


def _omit_person(proofs: dict) -> dict:
    return {name: value for name, value in proofs.items() if name != "person"}


@pytest.mark.trio
@pytest.mark.parametrize(("days_in_use", "is_removed"), [(0, True), (6, True), (8, False)])
async def test_old_nodes_are_removed_however_late_the_phone_connects_but_not_after_a_week_of_use(
    tmp_path, days_in_use, is_removed
):
    world, ben = found()
    renew_keys(world, ben, ADA, CLEO)
    list_node(world, FRESH, Person("New laptop"))
    if days_in_use:
        world.proposal(FRESH, "A bench", "Of larch.")
    async with open_pages(tmp_path, world) as hall:
        world.clock += (days_in_use or 90) * DAY_MS
        assert bool(map_old_nodes(hall.node.service, world.council, ben)) == is_removed


@pytest.mark.trio
async def test_removing_one_old_node_by_hand_does_not_spare_the_others(tmp_path):
    world, ben = found()
    spare = Person("Spare laptop")
    list_node(world, BEN, spare)
    renew_keys(world, ben, ADA, CLEO)
    world.say(FRESH, "node.revoke", {"node": spare.node})
    async with open_pages(tmp_path, world) as hall:
        assert list(map_old_nodes(hall.node.service, world.council, ben)) == [BEN.node]


def test_new_keys_never_remove_the_node_that_is_in_use():
    world, ben = found()
    renew_keys(world, ben, ADA, CLEO)
    epoch = world.council.head.number
    assert list_personal_nodes(world.council, ben, ADA.node, epoch) == [BEN.node]
    assert list_personal_nodes(world.council, ben, BEN.node, epoch) == []
