"""Tests of the cache from which a node restores councils at startup, and of when it reads their logs instead."""

import pickle
import shutil
import sys
from collections.abc import Callable
from contextlib import closing
from pathlib import Path

import pytest
import trio

from folkmoot.engine.councils import state_cache
from folkmoot.engine.councils.council_reader import CouncilReader
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.state_cache import pack_state, unpack_state
from folkmoot.engine.storage.snapshot_store import SnapshotStore
from folkmoot.engine.storage.store import Store, StoreBatch
from folkmoot.errors import Refused, StoreFailed
from folkmoot.testing import node_at
from folkmoot_protocol.council.core_fold import CoreFold
from folkmoot_protocol.council.council import Council
from tests.support.councils.operation_delivery import comparable_state
from tests.support.councils.small_councils import World, wire
from tests.support.federations.leads import Cedar
from tests.unit.engine.councils.test_replay_cache import BEN, Home, has_same_state, home, store_council, write_comments

pytestmark = pytest.mark.trio

__all__ = ["home"]


@pytest.fixture(autouse=True)
def early(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(state_cache, "_MIN_OPERATIONS", 10)


def start_without_cache(home: Home) -> CouncilService:
    shutil.rmtree(cache_path(home).parent)
    return home.start()


async def add_comments(service: CouncilService, world: World, count: int) -> None:
    known = len(world.said)
    write_comments(world, world.said[-1].operation.id, count)
    await service.submit([wire(envelope) for envelope in world.said[known:]])


def cache_path(home: Home) -> Path:
    return home.path.parent / "states" / "1"


async def test_a_start_reads_only_new_operations(home: Home) -> None:
    world = await store_council(home)
    assert has_same_state(home.start(), world)
    again = home.start()
    assert has_same_state(again, world)
    assert home.heard == 0
    before = cache_path(home).read_bytes()
    more = len(world.said)
    write_comments(world, world.said[-1].operation.id, 3)
    await again.submit([wire(envelope) for envelope in world.said[more:]])
    assert has_same_state(home.start(), world)
    assert home.heard == 3
    assert cache_path(home).read_bytes() == before  # so few new operations are not worth saving the cache again
    assert [one.operation for one in home.start().list_envelopes(world.council.id)] == [
        one.operation for one in sorted(world.said, key=lambda one: (one.operation.depth, one.operation.id))
    ]


async def test_each_council_has_its_own_cache(home: Home) -> None:
    one, other = World(), World(founder=BEN)
    for world in (one, other):
        write_comments(world, world.council.id, 20)
    await home.start().submit([wire(each) for pair in zip(one.said, other.said, strict=True) for each in pair])
    home.start()
    cache_path(home).unlink()
    again = home.start()
    assert 0 < home.heard <= 20
    assert has_same_state(again, one)
    assert has_same_state(again, other)


async def test_progress_counts_only_the_operations_that_no_cache_covers(home: Home) -> None:
    world = await store_council(home)
    service, cached = home.start(), len(world.said)
    write_comments(world, world.said[-1].operation.id, 15)
    await service.submit([wire(envelope) for envelope in world.said[cached:]])
    reports = []
    CouncilService(Store(home.path), lambda: 0, bytes(32)).load(lambda *numbers: reports.append(numbers))
    assert reports == [(10, 15), (15, 15)]


async def test_the_cache_depends_on_pythons_version_but_not_on_its_build(monkeypatch: pytest.MonkeyPatch) -> None:
    hash_rules = state_cache._hash_rules.__wrapped__
    before, (major, minor, micro, *_) = hash_rules(), sys.version_info
    with monkeypatch.context() as patch:
        patch.setattr(sys, "version", f"{major}.{minor}.{micro + 1} (main, Jan  1 2027, 00:00:00) [GCC 12.2.0]")
        patch.setattr(sys, "version_info", (major, minor, micro + 1, "final", 0))
        assert hash_rules() == before
        patch.setattr(sys, "version_info", (major, minor + 1, 0, "final", 0))
        assert hash_rules() != before


async def test_the_cache_of_another_version_is_not_used(
    home: Home, monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture
) -> None:
    world = await store_council(home)
    home.start()
    caplog.set_level("INFO")
    monkeypatch.setattr(state_cache, "_hash_rules", lambda: b"newer")
    monkeypatch.setattr(state_cache, "_StateUnpickler", None)
    assert has_same_state(home.start(), world)
    assert "another version of this program" in caplog.text


@pytest.mark.slow
@pytest.mark.parametrize(
    ("change", "words"),
    [
        (lambda data: data[:-9] + bytes([data[-9] ^ 1]) + data[-8:], "damaged"),
        (lambda data: bytes([data[0] ^ 1]) + data[1:], "damaged"),
        (lambda data: data + b"\0", "damaged"),
        (lambda data: data[:-1], "damaged"),
        (lambda data: data[:200], "damaged"),
        (lambda data: data[:70], "damaged"),
        (lambda data: b"", "another version"),
    ],
)
async def test_damaged_cache_is_ignored_and_rewritten(
    home: Home, caplog: pytest.LogCaptureFixture, change: Callable[[bytes], bytes], words: str
) -> None:
    world = await store_council(home)
    home.start()
    caplog.set_level("INFO")
    cache_path(home).write_bytes(change(cache_path(home).read_bytes()))
    assert has_same_state(home.start(), world)
    assert words in caplog.text
    caplog.clear()
    assert has_same_state(home.start(), world)  # the cache was written again
    assert words not in caplog.text


async def test_the_cache_of_another_log_is_not_used(home: Home, caplog: pytest.LogCaptureFixture) -> None:
    world = await store_council(home)
    home.start()
    home.change(f"delete from operations where row = {len(world.said)}")
    assert len(home.start().councils[world.council.id]) == len(world.council) - 1
    assert "belongs to another log" in caplog.text


async def test_a_full_disk_does_not_prevent_reading(home: Home, caplog: pytest.LogCaptureFixture) -> None:
    (home.path.parent / "states").write_text("in the way")
    world = await store_council(home)
    assert has_same_state(home.start(), world)
    assert "could not be saved for the next start" in caplog.text


async def test_reload_after_an_internal_error_restores_the_state(home: Home) -> None:
    world = await store_council(home)
    home.start()
    service = CouncilService(Store(home.path), lambda: 0, bytes(32))
    service.load()
    home.heard = 0
    service._reload_councils({world.council.id})
    assert has_same_state(service, world)


async def test_a_bug_in_the_cache_does_not_prevent_reading(
    home: Home, monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture
) -> None:
    world = await store_council(home)
    with monkeypatch.context() as wrong:
        wrong.setattr(state_cache, "pack_state", lambda council, rows: pickle.dumps(lambda: council))
        assert has_same_state(home.start(), world)
    assert "Because of an error in this program" in caplog.text
    home.start()
    monkeypatch.setattr(state_cache, "_ALLOWED_TYPES", frozenset())
    assert has_same_state(home.start(), world)
    assert "has an error at" in caplog.text


class UnknownClass:
    """A class that occurs in no council, so that the cache must refuse it."""


@pytest.mark.parametrize("thing", [UnknownClass(), [].append, print])
async def test_cached_state_cannot_load_foreign_types(thing: object) -> None:
    with pytest.raises(pickle.UnpicklingError):
        state_cache.unpack_state(pickle.dumps(thing))


async def test_the_cache_of_other_subjects_is_not_used(home: Home, monkeypatch: pytest.MonkeyPatch) -> None:
    world = await store_council(home)
    with monkeypatch.context() as fewer:
        fewer.setattr(Council, "_fold_type", CoreFold)
        home.start()
    assert home.start().councils[world.council.id].book.entries() == world.council.book.entries()


@pytest.mark.parametrize("name", ["dataclass", "Heads.__init__.__globals__.get"])
async def test_cached_state_cannot_reach_what_the_protocol_imports(name: str) -> None:
    with pytest.raises(pickle.UnpicklingError):
        state_cache.unpack_state(b"\x80\x04cprotocol.council.core\n%s\n." % name.encode())


@pytest.mark.parametrize("ending", ["return", "cancel"])
async def test_a_clean_stop_saves_the_state_that_a_replay_gives(home: Home, ending: str) -> None:
    world = World()
    world.admit(BEN, world.founder)
    proposal = world.proposal(BEN, title="A text to erase")
    world.say(BEN, "talk.erase", {"operation": proposal, "attachments": [0]}, (proposal,))
    with trio.CancelScope() as scope:
        async with node_at(home.path.parent) as node:
            await node.service.submit([wire(envelope) for envelope in world.said])
            await add_comments(node.service, world, 20)
            if ending == "cancel":
                scope.cancel()
                await trio.sleep_forever()
    assert b"A text to erase" not in cache_path(home).read_bytes()
    cached = home.start()
    assert home.heard == 0
    replayed = start_without_cache(home)
    id = world.council.id
    assert comparable_state(cached.councils[id]) == comparable_state(replayed.councils[id])
    assert cached.get_rows(id) == replayed.get_rows(id)


async def test_a_node_that_ends_with_an_error_saves_no_state(home: Home) -> None:
    await store_council(home)
    world = World(founder=BEN)

    async def fail() -> None:
        async with node_at(home.path.parent) as node:
            await node.service.submit([wire(world.said[0])])
            await add_comments(node.service, world, 20)
            raise ZeroDivisionError

    with pytest.RaisesGroup(ZeroDivisionError, flatten_subgroups=True, allow_unwrapped=True):
        await fail()
    assert list(cache_path(home).parent.iterdir()) == [cache_path(home)]


@pytest.mark.parametrize(
    "spoil",
    [
        lambda service: service.disk.record_failure(StoreFailed("The disk is full.")),
        lambda service: service.faults.record_fault("teller", "a test", ValueError()),
    ],
    ids=["disk", "fault"],
)
async def test_a_state_that_may_be_wrong_is_not_saved(home: Home, spoil: Callable[[CouncilService], object]) -> None:
    world = await store_council(home)
    service = home.start()
    before = cache_path(home).read_bytes()
    await add_comments(service, world, 10)
    spoil(service)
    service.save_states()
    assert cache_path(home).read_bytes() == before


async def test_a_saved_state_hides_no_damage_from_the_time_when_the_node_ran(home: Home) -> None:
    world = await store_council(home)
    service = home.start()
    await add_comments(service, world, 10)
    home.change("update operations set raw = (select raw from operations where row = 9) where row = 8")
    service.save_states()
    with pytest.raises(Refused, match="is inconsistent"):
        home.start()


async def test_a_state_is_not_used_once_one_of_its_operations_was_deleted(home: Home) -> None:
    world = await store_council(home)
    service = home.start()
    await add_comments(service, world, 10)
    service.disk.save(StoreBatch(dropped=[len(world.said)]))  # as in trimming the limbo
    service.save_states()
    assert len(home.start().get_rows(world.council.id)) == len(world.said) - 1


async def test_a_state_from_before_the_choice_of_a_branch_is_not_used(home: Home) -> None:
    ours, theirs = World(), World()
    for world, absent in ((ours, ours.founder), (theirs, BEN)):
        world.admit(BEN, world.founder)
        world.say(absent, "member.absent", {})
        world.epoch()
    service = home.start()
    await service.submit([wire(envelope) for envelope in (*ours.said, *theirs.said)])
    await add_comments(service, ours, 10)
    service.choose_branch(ours.council.id, theirs.council.head.digest)
    service.save_states()
    assert cache_path(home).exists()
    assert home.start().councils[ours.council.id].head.digest == theirs.council.head.digest


async def test_a_save_removes_what_an_interrupted_one_left(home: Home) -> None:
    world = await store_council(home)
    home.start()
    cache_path(home).rename(cache_path(home).with_name(".1.abc.new"))
    assert has_same_state(home.start(), world)
    assert list(cache_path(home).parent.iterdir()) == [cache_path(home)]


async def test_another_process_may_replace_a_file_that_is_being_loaded(home: Home) -> None:
    one, other = await store_council(home), await store_council(home, BEN)
    home.start()
    with closing(Store(home.path)) as store:
        states = state_cache.load_states(store)
        first, _ = next(states)
        cache_path(home).with_name(str(first)).replace(cache_path(home).with_name(str(3 - first)))
        ((second, state),) = states
    assert state.council.digest() == (one, other)[second - 1].council.digest()


@pytest.mark.parametrize("folder", ["own", "foreign", "unwritable"])
async def test_a_command_that_only_reads_saves_the_state_where_it_may(
    home: Home, monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture, folder: str
) -> None:
    world = await store_council(home)
    if folder == "foreign":
        monkeypatch.setattr(state_cache, "get_user", lambda: home.path.stat().st_uid + 1)
    if folder == "unwritable":
        cache_path(home).parent.symlink_to("missing")
    caplog.set_level("WARNING")
    with closing(SnapshotStore(home.path)) as store:
        assert CouncilReader(store).load_councils() == len(world.said)
    assert cache_path(home).exists() == (folder == "own")
    assert caplog.text == ""
    assert has_same_state(home.start(), world)


async def test_a_saved_state_keeps_leads_and_goes_on_counting_them() -> None:
    cedar = Cedar(7)
    cedar.answer(range(3), "yes")
    cedar.report()
    cedar.world.move(cedar.people[0], cedar.build_answer("no"))
    assert cedar.council.count_answers(cedar.valley.id, cedar.question).lead is None  # This fills its caches.
    for world in (cedar.world, cedar.top):
        world.council, _ = unpack_state(pack_state(world.council, []))
    assert cedar.world.council.head.leads
    assert cedar.top.council.ballot_box.ballots[cedar.question].standpoints.counts_leads
    cedar.world.epoch()
    assert not cedar.world.council.head.leads
