"""A federation in which everyone agrees can lock itself. Its communes then continue in a new one."""

import re

import pytest

from folkmoot.engine.councils.continuation import needs_resume
from folkmoot_protocol.codec import decode
from folkmoot_protocol.council.charter import NEWEST_RULES, parse_charter
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.attacks.valleys import DELEGATE, Valley
from tests.support.councils.real_charters import build_adoption
from tests.support.councils.restored_councils import replace_teller
from tests.support.councils.small_councils import World, wire
from tests.support.federations.federation_starts import ADA, decide, found_commune, join, run_founders_node
from tests.support.federations.federations import build_mandate, found_test_commune
from tests.support.harness.repetitions import repetitions
from tests.support.pages.page_client import open_pages

pytestmark = pytest.mark.slow

DEADLOCKS = [(2, 2, 0), (4, 1, 1), (3, 2, 0), (4, 2, 0), (5, 3, 0), (9, 4, 0)]
"""The numbers of all communes, of rescued ones, and of dormant ones."""


def try_repair(valley: Valley, rescued: int, dormant: int) -> list[bool]:
    """Rescue communes, and let all who are awake agree to every repair. Return whether each is heard again."""
    awake = range(len(valley.seats) - dormant)
    beliefs = [valley.rescue(number) for number in range(rescued)]
    for propose in (valley.move, valley.vote):
        for seat in valley.seats[len(awake) :]:
            propose({"kind": "suspend", "seat": seat, "suspended": True}, awake)
            valley.endorse(awake)
        for number, belief in enumerate(beliefs):
            if not valley.is_heard(number):
                propose(belief, awake)
                valley.endorse(awake)
    return [valley.is_heard(number) for number in range(rescued)]


@pytest.mark.parametrize(
    ("version", "size", "rescued", "dormant"),
    [
        *(("folkmoot/6", *one) for one in DEADLOCKS),
        *((NEWEST_RULES, *one, 0) for one in [(3, 1), (4, 1), (5, 2), (9, 3)]),
    ],
)
def test_older_rules_or_fewer_rescues_recover_in_place(version, size, rescued, dormant):
    assert all(try_repair(Valley(size, version), rescued, dormant))


@pytest.mark.trio
@pytest.mark.parametrize("deadlock", repetitions(DEADLOCKS, quick=2, long=0), ids=str)
async def test_locked_federation_continues_with_its_charter_and_decides_again(tmp_path, deadlock):
    size, rescued, dormant = deadlock
    valley = Valley(size, endorsement={"threshold": ["at_least", 2, 3], "notice": 8 * 86_400})
    assert not any(try_repair(valley, rescued, dormant))
    communes, old = valley.communes[: size - dormant], format_operation_id(valley.council.id)
    home = communes[-1]
    home.clock = valley.world.clock
    async with open_pages(tmp_path / "old", home) as hall:
        assert "The usual rules apply" in await hall.page(home.founder, f"/continue/{old}")
        await hall.node.service.submit([wire(one) for one in valley.world.said])
        await hall.page(home.founder, f"//c/{old}/continue", device=DELEGATE)
        assert "We keep our rules" in await hall.page(home.founder, "/" + hall.headers["location"])
        _, draft = await hall.press(home.founder, "/above/draft", {"name": "Valley 2", "old": old})
    charter = parse_charter(decode(bytes.fromhex(draft["body"]), 1 << 16)["charter"])
    assert charter.endorsement == valley.council.charter.endorsement

    new = World(ADA, charter, clock=home.clock)
    async with run_founders_node(tmp_path / "new", new) as node:
        head = await node.start(node.sign(await node.prepare(*(join(one, new) for one in communes))))
        assert {link.digest for link in head.seats.values()} == {one.council.head.digest for one in communes}
        for id in sorted(node.council.dag.rows.keys() - new.council.dag.rows.keys(), key=node.council.dag.rows.get):
            new.insert(node.pages.node.service.find_envelope(new.council.id, id))
    valley.world, valley.council = new, new.council
    valley.seats = [seat for one in communes for seat, link in head.seats.items() if link.council == one.council.id]
    valley.start_tellers(new.teller)
    text = new.say(home.founder, "proposal.open", {"title": 0, "text": 1}, texts=("Ferry", "Daily."), device=DELEGATE)
    valley.move(build_adoption(text), range(len(communes)), text)
    valley.endorse(range(len(communes)))
    assert new.council.head.is_version_in_force(text)


def test_each_rescue_after_the_first_needs_a_resume():
    commune = found_commune("Alder")
    for number in range(3):
        replace_teller(commune, [commune.founder], f"computer {number}")
        assert needs_resume(commune.council) == (number > 0)
        if number:
            decide(commune, {"kind": "resume", "after": commune.council.id})
            assert not needs_resume(commune.council)


@pytest.mark.trio
async def test_question_whether_to_join_includes_the_resume(tmp_path):
    (world, people), parent = found_test_commune("Hill"), World().council.id
    for name in ("second", "third"):
        replace_teller(world, people, name)
    joining, path = (
        world.move(people[0], {"kind": "join", "parent": parent}),
        f"/together/{format_operation_id(parent)}",
    )
    async with open_pages(tmp_path, world) as hall:
        assert 'name="resume"' in await hall.page(people[1], "/together?start=true")
        assert "Propose to confirm them" in await hall.page(people[1], path)
        resume = world.move(people[0], {"kind": "resume", "after": world.council.id})
        await hall.hears()
        asked = re.search('data-motions="(.*?)"', await hall.page(people[1], path))[1].split()
        assert list(map(parse_operation_id, asked)) == [joining, resume]
        assert (await hall.press(people[1], f"/agree/{asked[1]}", {}))[1]["assent"] == asked[1:]


@pytest.mark.trio
@pytest.mark.parametrize("has_joined", [False, True])
async def test_question_whether_to_join_shows_each_motion_that_its_yes_signs(tmp_path, has_joined):
    world, people = found_test_commune("Hill")
    parent = World()
    if has_joined:
        joining = world.move(people[0], {"kind": "join", "parent": parent.council.id})
        for who in people[1:]:
            world.assent(who, joining)
        assert world.epoch() is not None
    for name in ("second", "third"):
        replace_teller(world, people, name)
    if not has_joined:
        world.move(people[0], {"kind": "join", "parent": parent.council.id})
    world.move(people[0], build_mandate(world, parent, *people, since=world.clock))
    world.move(people[0], {"kind": "resume", "after": world.council.id})
    async with open_pages(tmp_path, world) as hall:
        page = await hall.page(people[1], f"/together/{format_operation_id(parent.council.id)}")
    motions, form = re.search('data-motions="(.*?)"(.*?)</form>', page, re.DOTALL).groups()
    assert len(motions.split()) == (2 if has_joined else 3)
    assert "with no end date" in form
    assert "Lost decisions stop counting" in form
    assert has_joined or "ask a second person there to confirm it" in form
