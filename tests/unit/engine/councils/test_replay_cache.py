"""Tests of the replay summaries that a node stores, and of when it parses the operations again instead."""

from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest

from folkmoot.engine.councils import replay, replay_cache
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.storage.store import Store
from folkmoot.errors import Refused
from folkmoot_protocol.council.core_fold import CoreFold
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.kinds import OPERATION_KINDS
from folkmoot_protocol.log.operation import Operation
from tests.support.councils.account_entries import write_entry
from tests.support.councils.small_councils import Person, World, wire

pytestmark = pytest.mark.trio

ADA, BEN = Person("Ada"), Person("Ben")


class Home:
    """A node's database that is loaded repeatedly. `heard` counts the operations parsed during the last start."""

    def __init__(self, path: Path) -> None:
        self.path = path
        self.heard = 0

    def hear(self, council: Council, operations: Iterator[Operation]) -> int:
        count = hear(council, operations)
        self.heard += count
        return count

    def start(self) -> CouncilService:
        self.heard = 0
        service = CouncilService(Store(self.path), lambda: 0, bytes(32))
        service.load()
        return service

    def change(self, query: str) -> None:
        with closing(Store(self.path)) as store:
            store._db.execute(query)


hear = replay.insert_simple_operations


@pytest.fixture
def home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Home:
    home = Home(tmp_path / "folkmoot.db")
    monkeypatch.setattr(replay, "insert_simple_operations", home.hear)
    monkeypatch.setattr(replay, "_CHUNK_SIZE", 10)
    monkeypatch.setattr(replay_cache, "_MIN_OPERATIONS", 3)
    return home


async def store_council(home: Home, founder: Person = ADA) -> World:
    """Store a council with 30 operations in the node's database: comments before and after a decision."""
    world = World(founder=founder)
    proposal = world.proposal(founder)
    write_comments(world, proposal, 12)
    motion = world.move(founder, {"kind": "adopt", "proposal": proposal, "version": proposal}, (proposal,))
    world.assent(founder, motion)
    world.epoch()
    write_comments(world, proposal, 30 - len(world.said))
    await home.start().submit([wire(envelope) for envelope in world.said])
    return world


def write_comments(world: World, on: bytes, count: int) -> None:
    for number in range(count):
        world.say(world.founder, "comment.write", {"on": on, "text": 0}, (on,), texts=(f"{number}",))


def has_same_state(service: CouncilService, world: World) -> bool:
    council = service.councils[world.council.id]
    return council.digest() == world.council.digest() and list(council.items) == list(world.council.items)


async def test_operations_are_not_read_twice(home: Home) -> None:
    world = await store_council(home)
    assert has_same_state(home.start(), world)
    assert home.heard > 20
    again = home.start()
    assert has_same_state(again, world)
    assert home.heard == 0
    more = len(world.said)
    write_comments(world, world.said[-1].operation.id, 3)
    await again.submit([wire(envelope) for envelope in world.said[more:]])
    assert has_same_state(home.start(), world)
    assert home.heard == 3


async def test_unknown_operations_are_read_once_the_program_supports_them(
    home: Home, monkeypatch: pytest.MonkeyPatch
) -> None:
    world = World()
    write_comments(world, world.council.id, 30 - len(world.said))
    with monkeypatch.context() as older:
        older.delitem(OPERATION_KINDS, "comment.write")
        await home.start().submit([wire(envelope) for envelope in world.said])
        home.start()
        assert not home.start().councils[world.council.id].discussion.remarks
        assert home.heard == 0
    assert len(home.start().councils[world.council.id].discussion.remarks) == 29


async def test_interleaved_operations_of_two_councils_are_replayed(home: Home) -> None:
    one, other = World(), World(founder=BEN)
    for world in (one, other):
        write_comments(world, world.council.id, 20)
    await home.start().submit([wire(each) for pair in zip(one.said, other.said, strict=True) for each in pair])
    home.start()
    again = home.start()
    assert home.heard < 10
    assert has_same_state(again, one)
    assert has_same_state(again, other)


async def test_a_damaged_operation_is_found_although_its_summary_exists(home: Home) -> None:
    await store_council(home)
    home.start()
    home.change("update operations set raw = (select raw from operations where row = 9) where row = 8")
    with pytest.raises(Refused, match="has a different hash"):
        home.start()


@pytest.mark.parametrize(
    "change",
    [
        "update facts set value = zeroblob(length(value)) where name like 'gist %'",
        "update facts set value = x'' where name like 'gist %'",
        "update facts set value = (select value from facts where name like 'gist % 3') where name like 'gist % 2'",
    ],
)
async def test_a_wrong_summary_is_created_again(home: Home, change: str) -> None:
    world = await store_council(home)
    home.start()
    home.change(change)
    assert has_same_state(home.start(), world)
    assert home.heard > 0
    assert has_same_state(home.start(), world)
    assert home.heard == 0


async def test_operations_after_a_change_are_read_again(home: Home) -> None:
    world = await store_council(home)
    home.start()
    last = len(world.said)
    home.change(f"delete from operations where row = {last}")
    home.change(f"update operations set row = {last} where row = {last - 1}")
    service = home.start()
    assert home.heard > 0
    assert len(service.councils[world.council.id]) == len(world.council) - 1


async def test_a_disk_that_cannot_be_written_does_not_prevent_reading(
    home: Home, caplog: pytest.LogCaptureFixture
) -> None:
    world = await store_council(home)
    store = Store(home.path)
    store._db.execute("pragma query_only=on")
    service = CouncilService(store, lambda: 0, bytes(32))
    service.load()
    assert has_same_state(service, world)
    assert "could not be saved" in caplog.text


async def test_summaries_of_a_program_with_other_subjects_are_not_used(
    home: Home, monkeypatch: pytest.MonkeyPatch
) -> None:
    world = World()
    world.admit(BEN, ADA)
    write_entry(world, BEN, (BEN, 60), (ADA, -60))
    write_comments(world, world.council.id, 30 - len(world.said))
    await home.start().submit([wire(envelope) for envelope in world.said])
    home.start()
    with monkeypatch.context() as fewer:
        fewer.setattr(Council, "_fold_type", CoreFold)
        home.start()
        assert home.heard > 0
    assert len(home.start().councils[world.council.id].book.entries()) == 1
    assert home.heard > 0
