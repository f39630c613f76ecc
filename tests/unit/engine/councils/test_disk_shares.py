"""One member cannot fill a disk, and a disk that is nearly full silences no voter."""

import shutil

import pytest

from folkmoot.engine.councils.submission_result import Accepted, Rejected
from folkmoot.engine.councils.validation import BUNDLE_SOURCE
from folkmoot_protocol.time_units import DAY_MS
from tests.support.councils.small_councils import attachment, wire
from tests.support.pages.page_client import open_pages
from tests.support.pages.phone_requests import ADA, BEN, CYD, found_council

from .test_storage_quota import start_service
from .test_votes_beyond_quota import prepare_vote, start_full_node

pytestmark = pytest.mark.trio

MEGABYTE = 1 << 20
STRANGER = b"s" * 32


def leave_free(monkeypatch, service, room):
    """Let the disk have `room` bytes for more records. Return a function that tells what is left."""
    usage = shutil.disk_usage(".")
    before = service.get_content_bytes()

    def measure():
        return room - (service.get_content_bytes() - before)

    monkeypatch.setattr(shutil, "disk_usage", lambda _: usage._replace(used=usage.total - measure(), free=measure()))
    return measure


def draft_filler(world, seed, number):
    return wire(world.draft(seed, "later.kind", {"data": f"{number:012000}"}))


async def flood(service, world, seed, source=None, count=30):
    """Submit large operations one by one, and return how many were accepted."""
    outcomes = [(await service.submit([draft_filler(world, seed, number)], source))[0] for number in range(count)]
    assert {one.refusal.rule for one in outcomes if isinstance(one, Rejected)} <= {"host-disk"}
    return sum(isinstance(one, Accepted) for one in outcomes)


@pytest.mark.parametrize("limit", [MEGABYTE, 1024 * MEGABYTE])
async def test_a_member_who_floods_the_pages_leaves_room_for_his_removal(tmp_path, monkeypatch, limit):
    world = found_council(limits={"storage": limit})
    motion = world.move(ADA, {"kind": "remove", "membership": world.council.head.persons()[BEN.key]})
    async with open_pages(tmp_path, world) as pages:
        measure_free = leave_free(monkeypatch, pages.node.service, MEGABYTE)
        for number in range(90):
            _, answer = await pages.press(BEN, "//operations", draft_filler(world, BEN.device_seed(), number))
        assert answer["rule"] == "host-disk"
        assert measure_free() > MEGABYTE // 4
        assent = world.draft(CYD.device_seed(), "motion.assent", {"motion": motion}, (motion,))
        assert (await pages.press(CYD, "//operations", wire(assent)))[1]["state"] == "accepted"
        body = {"on": world.council.id, "text": 0}
        comment = world.draft(CYD.device_seed(), "comment.write", body, contents=(attachment("We need a new card."),))
        assert (await pages.press(CYD, "//operations", wire(comment)))[1]["state"] == "accepted"


@pytest.mark.parametrize(
    ("source", "accepted"), [(None, 1), (BEN.node, 1), (STRANGER, 1), (ADA.node, 30), (BUNDLE_SOURCE, 30)]
)
async def test_only_what_a_member_brings_himself_is_limited(tmp_path, monkeypatch, source, accepted):
    """Honest members build on what their nodes have taken, so refusing that would lose their votes."""
    world = found_council()
    assert {ADA.node, BEN.node} <= world.council.head.entitled()
    service = await start_full_node(tmp_path, [wire(one) for one in world.said])
    leave_free(monkeypatch, service, MEGABYTE)
    assert await flood(service, world, BEN.device_seed(), source) == accepted


async def test_batches_and_waiting_operations_are_limited_too(tmp_path, monkeypatch):
    world = found_council()
    service = await start_full_node(tmp_path, [wire(one) for one in world.said])
    leave_free(monkeypatch, service, MEGABYTE)
    count = len(service.councils[world.council.id])
    start = len(world.said)
    for number in range(200):
        body = {"on": world.council.id, "text": 0}
        world.insert(world.draft(BEN.device_seed(), "comment.write", body, contents=(attachment(str(number)),)))
    chain = [wire(one) for one in world.said[start:]]
    for batch in (chain[::-1], chain):
        await service.submit(batch, BEN.node)
        assert count < len(service.councils[world.council.id]) < count + 60


async def test_one_batch_does_not_go_far_beyond_the_limit(tmp_path, monkeypatch):
    world = found_council()
    service = start_service(tmp_path / "store.db")
    await service.submit([wire(one) for one in world.said])
    leave_free(monkeypatch, service, 100_000)
    outcomes = await service.submit([draft_filler(world, BEN.device_seed(), number) for number in range(20)], BEN.node)
    assert 5 < sum(isinstance(one, Accepted) for one in outcomes) < 12


async def test_the_limit_ends_with_the_day_or_with_more_room(tmp_path, monkeypatch):
    world = found_council()
    service = await start_full_node(tmp_path, [wire(one) for one in world.said])
    leave_free(monkeypatch, service, MEGABYTE)
    assert await flood(service, world, BEN.device_seed(), count=3) == 1
    assert service.predict_outcome(draft_filler(world, BEN.device_seed(), 2)).refusal.rule == "host-disk"
    service.clock = lambda: DAY_MS
    assert await flood(service, world, BEN.device_seed(), count=3) == 1
    leave_free(monkeypatch, service, 1024 * MEGABYTE)
    assert await flood(service, world, BEN.device_seed()) == 30


@pytest.mark.parametrize("source", [None, STRANGER])
@pytest.mark.parametrize("setting", ["plain", "secret"])
async def test_a_member_who_has_used_his_share_can_vote_but_not_flood_with_votes(
    tmp_path, monkeypatch, setting, source
):
    service, vote, sign = await prepare_vote(tmp_path, setting)
    leave_free(monkeypatch, service, MEGABYTE)
    useless = await service.submit([sign((), ballot=bytes(32)) for _ in range(60)], source)
    assert useless[-1].refusal.rule == "host-disk"
    assert isinstance((await service.submit([wire(vote)], source))[0], Accepted)
    changes = await service.submit([sign((), revision=revision) for revision in range(1, 80)], source)
    assert changes[-1].refusal.rule == "host-disk"


async def test_a_member_who_has_used_his_share_can_assent_and_erase(tmp_path, monkeypatch):
    world = found_council()
    persons = world.council.head.persons()
    motion = world.move(ADA, {"kind": "remove", "membership": persons[CYD.key]})
    own_motion = world.move(BEN, {"kind": "remove", "membership": persons[ADA.key]})
    service = await start_full_node(tmp_path, [wire(one) for one in world.said])
    leave_free(monkeypatch, service, MEGABYTE)
    seed = BEN.device_seed()
    assert await flood(service, world, seed, count=3) == 1
    drafts = [
        world.draft(seed, "motion.assent", {"motion": motion}),
        world.draft(seed, "talk.erase", {"operation": own_motion}),
        world.draft(seed, "motion.assent", {"motion": own_motion}),
        world.draft(seed, "motion.assent", {"motion": []}),
    ]
    outcomes = await service.submit([wire(one) for one in drafts])
    assert [type(one) for one in outcomes] == [Accepted, Accepted, Rejected, Rejected]


async def test_a_teller_goes_on_signing(tmp_path, monkeypatch):
    world = found_council()
    service = await start_full_node(tmp_path, [wire(one) for one in world.said])
    leave_free(monkeypatch, service, MEGABYTE)
    assert await flood(service, world, world.teller.seed, count=3) == 3
