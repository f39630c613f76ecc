"""Tests of `moot repair` with databases that are damaged in many ways."""

import os
import random
import resource
import shutil
import sqlite3
from collections.abc import Sequence
from contextlib import closing
from functools import partial
from pathlib import Path

import msgspec
import pytest
import trio

from folkmoot.engine.councils.orphaned_operations import OrphanSubmitter
from folkmoot.engine.councils.waiting_bundles import BUNDLE_PATTERN
from folkmoot.engine.home.config import Config
from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.engine.storage.metadata import PendingJoin
from folkmoot.engine.storage.store import Store
from folkmoot.errors import Refused
from folkmoot.loopback_nodes import LOOPBACK
from folkmoot.runtime.maintenance.backup import create_backup, restore_backup
from folkmoot.runtime.maintenance.repair import repair_database
from folkmoot.runtime.run import Node, lock_home, read_clock
from folkmoot.support.peer_addresses import parse_address
from folkmoot.testing import address, connected, node_at, settled
from folkmoot.web.startup_page import describe_fault
from folkmoot_protocol.council import charter as charters
from folkmoot_protocol.log.bundle import BundleHeader, pack_envelope, pack_header
from folkmoot_protocol.log.operation import Envelope, select_inline_contents
from tests.network.councils import HALL, keys_of
from tests.support.backups.home_scenes import start
from tests.support.councils.small_councils import Person, World, small_charter, wire
from tests.support.harness.repetitions import repetitions
from tests.support.nodes.homes import Home

# All tests damage copies of one database, so they share one worker.
pytestmark = pytest.mark.xdist_group("repair")

ADA = Person("Ada")


def build_commented_world(count: int = 160) -> World:
    """Return a council with many comments, some of them too large to be sent inside an operation."""
    world = World()
    for n in range(count):
        text = f"{n} " * (20_000 if n % 40 == 20 else 5)
        world.say(ADA, "comment.write", {"on": world.council.id, "text": 0}, (world.council.id,), texts=(text,))
    return world


async def create_home(home: Path, world: World) -> Config:
    """Return the data folder of a stopped node that has the council."""
    async with node_at(home, keys=keys_of(world.teller)) as node:
        await submit_with_attachments(node, world, world.said)
    return Config(home, LOOPBACK)


async def submit_with_attachments(node: Node, world: World, said: Sequence[Envelope]) -> None:
    """Submit operations to a node with all their attachments, including those too large to be sent inline."""
    await node.service.submit([wire(e) for e in said])
    for envelope in said:
        for index, (content, inline) in enumerate(
            zip(envelope.contents, select_inline_contents(envelope.contents), strict=True)
        ):
            if content is not None and inline is None:
                await node.service.add_attachment(world.council.id, envelope.operation.id, index, content)


@pytest.fixture(scope="module")
def world() -> World:
    return build_commented_world()


@pytest.fixture(scope="module")
def begun(tmp_path_factory: pytest.TempPathFactory, world: World) -> Config:
    return trio.run(create_home, tmp_path_factory.mktemp("begun") / "home", world)


@pytest.fixture
def home(tmp_path: Path, begun: Config) -> Config:
    """A fresh copy of the data folder `begun` for each test."""
    return Config(shutil.copytree(begun.home, tmp_path / "home"), LOOPBACK)


def test_a_sound_database_is_left_alone(home: Config, world: World) -> None:
    before = home.database_path.read_bytes()
    report = repair_database(home)
    assert (report.damage, report.kept) == ([], None)
    (council,) = report.councils.values()
    assert (council.operations, council.lost) == (len(world.said), 0)
    assert report.contents == sum(1 for e in world.said for c in e.contents if c is not None and c.salt)
    assert home.database_path.read_bytes() == before
    assert not [path for path in home.home.iterdir() if path.name.startswith(".folkmoot")]


def test_a_flipped_byte_is_found_and_reported(home: Config, world: World) -> None:
    victim = world.said[100].operation
    with closing(sqlite3.connect(home.database_path)) as db:
        (raw,) = db.execute("select raw from operations where id = ?", (victim.id,)).fetchone()
        wrong = raw[:60] + bytes((raw[60] ^ 1,)) + raw[61:]
        db.execute("update operations set raw = ? where id = ?", (wrong, victim.id))
        db.commit()
    with pytest.raises(Refused, match="moot repair"):
        trio.run(start_and_stop, home.home)
    report = repair_database(home)
    assert report.kept == home.home / "folkmoot-damaged-1.db"
    (council,) = report.councils.values()
    # The operations that build on the lost one can be checked only after it is back.
    assert (council.operations, council.lost, council.unplaced) == (100, 1, len(world.said) - 101)
    assert repair_database(home).damage == []
    trio.run(start_and_stop, home.home)


async def start_and_stop(home: Path) -> None:
    async with node_at(home):
        pass


def test_a_changed_attachment_is_fetched_again(home: Config, world: World) -> None:
    with closing(sqlite3.connect(home.database_path)) as db:
        db.execute("update contents set data = x'00' where key = (select min(key) from contents)")
        db.commit()
    report = repair_database(home)
    assert (report.contents_lost, report.damage) == (1, ["attachments differ from what was signed"])
    assert report.contents_missing == 1, "the node will fetch it again"
    store = Store(home.database_path)
    assert len(store.list_missing_attachments(1, 10)) == 1
    store.close()


@pytest.mark.parametrize("part", [0.3, pytest.param(0.6, marks=pytest.mark.long), 0.95])
def test_a_truncated_file_is_read_as_far_as_possible(home: Config, world: World, part: float) -> None:
    os.truncate(home.database_path, int(home.database_path.stat().st_size * part) // 4096 * 4096)
    with pytest.raises(Refused, match="moot repair"):
        trio.run(start_and_stop, home.home)
    report = repair_database(home)
    assert report.kept is not None
    assert report.damage
    assert world.council.id in report.councils
    assert repair_database(home).damage == []
    trio.run(start_and_stop, home.home)


@pytest.mark.parametrize("seed", repetitions(range(3), quick=1, long=0))
def test_only_data_on_damaged_pages_is_lost(home: Config, world: World, seed: int) -> None:
    rng = random.Random(seed)
    pages = home.database_path.stat().st_size // 4096
    with home.database_path.open("r+b") as file:
        for page in rng.sample(range(16, pages), 3):
            file.seek(page * 4096)
            file.write(rng.randbytes(4096))
    report = repair_database(home)
    (council,) = report.councils.values()
    assert report.damage
    if council.council is not None:
        trio.run(start_and_stop, home.home)
    assert repair_database(home).damage == []


def test_an_unreadable_database_is_reported_and_kept(home: Config) -> None:
    rubbish = os.urandom(1 << 16)
    home.database_path.write_bytes(rubbish)
    done = Home(home.home).moot("repair")
    assert (done.code, done.out) == (1, "")
    assert "Nothing in" in done.err
    assert "moot restore FILE" in done.err
    assert home.database_path.read_bytes() == rubbish


def test_backup_replaces_an_unreadable_database(home: Config, tmp_path: Path) -> None:
    """`moot repair` sends people to their backup, so `moot restore` must not send them back."""
    made = create_backup(home, tmp_path / "a.backup", 1)
    rubbish = os.urandom(1 << 16)
    home.database_path.write_bytes(rubbish)
    done = Home(home.home).moot("restore", str(tmp_path / "a.backup"))
    assert (done.code, done.err) == (0, "")
    with closing(Store(home.database_path)) as store:
        assert store.count() == (made.councils, made.operations)
    assert (home.home / "folkmoot-damaged-1.db").read_bytes() == rubbish


def test_repair_without_disk_space_leaves_the_database_unchanged(home: Config) -> None:
    with closing(Store(home.database_path)) as store:
        store.save_fact("large", bytes(2_000_000))
    before = home.database_path.read_bytes()
    limits = resource.getrlimit(resource.RLIMIT_FSIZE)
    resource.setrlimit(resource.RLIMIT_FSIZE, (1_000_000, limits[1]))
    try:
        done = Home(home.home).moot("repair")
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, limits)
    assert (done.code, done.out) == (1, "")
    assert done.err.startswith(f"moot: {home.database_path} was not repaired, and has not changed: ")
    assert home.database_path.read_bytes() == before
    assert not list(home.home.glob(".folkmoot-part-*"))
    assert repair_database(home).damage == []


def test_repair_is_refused_while_the_node_runs(home: Config) -> None:
    with lock_home(home):
        home.lock_path.write_text("4711")
        with pytest.raises(Refused, match=r"already running for .* \(process 4711\)"):
            repair_database(home)


def test_without_a_database_there_is_nothing_to_repair(tmp_path: Path) -> None:
    with pytest.raises(Refused, match="moot restore"):
        repair_database(Config(tmp_path))


@pytest.mark.trio
async def test_lost_operations_are_fetched_from_another_node(tmp_path: Path, world: World) -> None:
    """Half of a node's database is lost, with or without the council's founding operation. A member's node has
    everything.
    """
    hall, member = tmp_path / "hall", tmp_path / "member"
    config = await create_home(hall, world)
    os.truncate(config.database_path, config.database_path.stat().st_size // 2 // 4096 * 4096)
    repair_database(config)
    ana = NodeKeys(ADA.node_seed, ADA.seed)
    with trio.fail_after(60):
        async with node_at(member, keys=ana) as source:
            await source.service.submit([wire(e) for e in world.said])
            async with node_at(hall) as repaired:
                assert "restored from a copy" in (repaired.teller.find_silence_reason(world.council.id) or "")
                await repaired.peer_connections.add_peer(parse_address(address(source)))
                await connected(repaired, source.host.peer)
                held = repaired.service.councils
                await settled(repaired, lambda: len(held[world.council.id]) == len(world.said))
                assert (
                    repaired.service.get_council(world.council.id).digest()
                    == source.service.get_council(world.council.id).digest()
                )


@pytest.mark.slow
@pytest.mark.trio
@pytest.mark.parametrize(
    "place", [pytest.param(0, id="the beginning"), pytest.param(90, id="the middle", marks=pytest.mark.long)]
)
async def test_local_operations_are_added_again_after_their_dependencies(
    tmp_path: Path, world: World, place: int
) -> None:
    """Another member's node lacks everything after the 110th operation, and the rest is only in this damaged database.

    place: where the database is damaged.
    """
    config = await create_home(tmp_path / "hall", world)
    with closing(sqlite3.connect(config.database_path)) as db:
        db.execute("update operations set raw = x'00' where id = ?", (world.said[place].operation.id,))
        db.commit()
    (one,) = repair_database(config).councils.values()
    assert one.unplaced == len(world.said) - place - 1
    (bundle,) = config.home.glob(BUNDLE_PATTERN)
    assert bundle.stat().st_mode & 0o777 == 0o600
    with trio.fail_after(60):
        async with node_at(tmp_path / "member", keys=NodeKeys(ADA.node_seed, ADA.seed)) as member:
            await member.service.submit([wire(e) for e in world.said[:110]])
            async with node_at(config.home) as hall:
                await hall.service.fetch_council(world.council.id, [(member.host.peer, ())])
                await hall.peer_connections.add_peer(parse_address(address(member)))
                for node in (hall, member):
                    await settled(node, partial(has_whole_log, node, world))
                # The node also does this by itself, but less often.
                await OrphanSubmitter(hall.service, config.home, 0.0).submit_all()
    assert not bundle.exists()
    assert repair_database(config).damage == []


@pytest.mark.trio
async def test_a_backup_restores_operations_that_no_other_node_has(tmp_path: Path, world: World) -> None:
    """The only node of a council loses the beginning of the log and a text. There is a backup of half of the log."""
    half = len(world.said) // 2
    home = tmp_path / "home"
    async with node_at(home, keys=keys_of(world.teller)) as node:
        await submit_with_attachments(node, world, world.said[:half])
        create_backup(Config(home, LOOPBACK), tmp_path / "half.backup", 1)
        await submit_with_attachments(node, world, world.said[half:])
    config = Config(home, LOOPBACK)
    with closing(sqlite3.connect(config.database_path)) as db:
        db.execute("update operations set raw = x'00' where row = 1")
        db.execute("update contents set data = x'00' where key = (select min(key) from contents)")
        db.commit()
    repair_database(config)
    done = restore_backup(config, tmp_path / "half.backup")
    assert (done.restored_operations, done.operations) == (half, half)
    async with node_at(home) as node:
        await OrphanSubmitter(node.service, home, 0.0).submit_all()
        assert has_whole_log(node, world)
    assert restore_backup(config, tmp_path / "half.backup").restored_operations == 0
    assert not list(home.glob(BUNDLE_PATTERN))


def test_backup_from_before_a_repair_is_not_overwritten(
    home: Config, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """A backup from before the damage must stay until its data is recovered.

    After a power failure, the clock starts in 1970, and is right again at night.
    """
    file = tmp_path / "a.backup"
    create_backup(home, file, read_clock() - 1_000_000)
    for path in home.home.iterdir():
        os.utime(path, (read_clock() / 1000, read_clock() / 1000))
    before = file.read_bytes()
    home.database_path.unlink()
    with monkeypatch.context() as early:
        early.setattr("folkmoot.runtime.maintenance.repair.read_wall_clock", lambda: 0)
        assert repair_database(home, anew=True).damage
    done = Home(home.home).moot("backup", str(file))
    (earlier,) = tmp_path.glob("a.backup.before-loss-*")
    assert (done.code, earlier.read_bytes()) == (0, before)
    assert f"moot restore {earlier}" in done.out
    for made in (1, read_clock()):  # the earlier backup is kept however wrong the clock was
        create_backup(home, file, made)
    assert Home(home.home).moot("backup", str(file), "--json").json["earlier"] is None
    assert restore_backup(home, earlier).restored_operations
    assert sorted(tmp_path.glob("a.backup*")) == [file, earlier]


def test_a_backup_is_not_restored_into_a_damaged_database(home: Config, tmp_path: Path) -> None:
    create_backup(home, tmp_path / "a.backup", 1)
    os.truncate(home.database_path, home.database_path.stat().st_size // 2 // 4096 * 4096)
    with pytest.raises(Refused, match="repair it with 'moot repair'"):
        restore_backup(home, tmp_path / "a.backup")


@pytest.mark.trio
async def test_an_unreadable_file_left_by_a_repair_is_kept(tmp_path: Path) -> None:
    bundle = tmp_path / BUNDLE_PATTERN.replace("*", "1")
    bundle.write_bytes(b"rubbish")
    async with node_at(tmp_path) as node:
        await OrphanSubmitter(node.service, tmp_path, 0.0).submit_all()
    assert bundle.read_bytes() == b"rubbish"


@pytest.mark.trio
async def test_bundle_of_orphaned_operations_is_deleted_once_they_are_accepted(tmp_path: Path, world: World) -> None:
    bundle = tmp_path / BUNDLE_PATTERN.replace("*", "1")
    with trio.fail_after(60):
        async with node_at(tmp_path) as node, trio.open_nursery() as nursery:
            nursery.start_soon(OrphanSubmitter(node.service, tmp_path, 0.0).watch)
            await submit_with_attachments(node, world, world.said[:50])
            bundle.write_bytes(pack_header(BundleHeader(world.council.id, 1, ())) + pack_envelope(world.said[51]))
            await submit_with_attachments(node, world, world.said[50:51])
            while bundle.exists():
                await trio.lowlevel.checkpoint()
            assert world.said[51].operation.id in node.service.get_council(world.council.id)
            nursery.cancel_scope.cancel()


def has_whole_log(node: Node, world: World) -> bool:
    """Return whether a node has every operation of the council, with its attachments."""
    service, id = node.service, world.council.id
    return id in service.councils and all(
        e.operation.id in service.councils[id]
        and all(
            service.find_attachment(id, e.operation.id, n) is not None for n, c in enumerate(e.contents) if c and c.salt
        )
        for e in world.said
    )


@pytest.mark.parametrize(
    ("nodes", "told"),
    [
        ((), "no other computer is known: moot node follow"),
        (((HALL.node, ()),), "as soon as a computer that has it is connected"),
    ],
)
def test_a_council_without_its_founding_operation_has_to_be_fetched(
    home: Config, world: World, nodes: tuple[tuple[bytes, tuple[str, ...]], ...], told: str
) -> None:
    """The council is fetched from the nodes that provided it before, even if many others have been seen since.

    nodes: the nodes that provided it.
    told: part of the message of the pending download.
    """
    with closing(Store(home.database_path)) as store:
        store.save_pending_join(PendingJoin(world.council.id, world.council.id, b"", nodes, "admitted", ""))
        for n in range(20 * len(nodes)):
            store.save_peer_seen(b"%032d" % n, n, "/ip4/127.0.0.1/tcp/1")
    with closing(sqlite3.connect(home.database_path)) as db:
        db.execute("delete from operations where row = 1")
        db.commit()
    done = Home(home.home).moot("repair")
    assert "the beginning of this council's log is lost" in done.out
    assert ("so the rest cannot be checked. Restore it from a backup" in done.out) == (not nodes)
    store = Store(home.database_path)
    (pending,) = store.load_pending_joins()
    assert (pending.council, pending.state) == (world.council.id, "waiting")
    assert told in pending.message
    assert {*nodes} <= {*pending.nodes}
    store.close()


def test_repair_command_reports_its_result(home: Config, world: World) -> None:
    shown = Home(home.home).moot("repair")
    assert shown.out.startswith("Nothing is damaged: every hash, signature and rule holds.")
    with closing(sqlite3.connect(home.database_path)) as db:
        db.execute("delete from operations where row = 120")
        db.commit()
    done = Home(home.home).moot("repair", "--json").json
    assert done["damaged"]
    assert done["kept"].endswith("folkmoot-damaged-1.db")
    (line,) = done["councils"]
    assert line["name"] == "Mill Lane"
    assert line["operations"] == 119


@pytest.mark.trio
async def test_an_operation_that_only_peers_may_send_does_not_block_a_restore(tmp_path: Path) -> None:
    world = World(charter=small_charter(limits={"devices": 2, "nodes": 2, "storage": 1 << 20}))
    world.proposal(ADA, text="x" * ((1 << 20) + 1))
    world.admit(Person("Ben"), ADA)
    config = Config(tmp_path / "home", LOOPBACK)
    async with node_at(config.home) as node:
        await node.service.submit([wire(world.said[0])])
        await node.service.submit([wire(one) for one in world.said], ADA.node)
        assert len(node.service.councils[world.council.id]) == len(world.said)
    create_backup(config, tmp_path / "all.backup", 1)
    with closing(sqlite3.connect(config.database_path)) as db:
        db.execute("update operations set raw = x'00' where row = 1")
        db.commit()
    repair_database(config)
    restore_backup(config, tmp_path / "all.backup")
    async with node_at(config.home) as node:
        with trio.fail_after(20):
            await OrphanSubmitter(node.service, config.home, 0.0).submit_all()
        assert len(node.service.councils[world.council.id]) == len(world.said)


def test_a_changed_council_number_is_corrected(home: Config, world: World) -> None:
    with closing(sqlite3.connect(home.database_path)) as db:
        db.execute("update operations set council = 9 where row in (1, 50)")
        db.commit()
    report = repair_database(home)
    assert len(report.damage) == 1
    assert report.councils[world.council.id].operations == len(world.said)
    trio.run(start_and_stop, home.home)


def test_a_council_that_is_missing_from_the_list_is_entered_again(home: Config, world: World) -> None:
    with closing(sqlite3.connect(home.database_path)) as db:
        db.execute("delete from councils")
        db.commit()
    report = repair_database(home)
    assert report.damage == ["a council was missing from the list of councils"]
    assert report.councils[world.council.id].operations == len(world.said)
    assert repair_database(home).damage == []
    trio.run(start_and_stop, home.home)


@pytest.mark.parametrize(
    "change",
    [
        "update operations set raw = x'00' where row = 50",
        "update contents set data = x'00' where key = (select min(key) from contents)",
    ],
    ids=["operation", "attachment"],
)
def test_damage_that_sqlite_overlooks_replaces_no_backup(home: Config, tmp_path: Path, change: str) -> None:
    file = tmp_path / "a.backup"
    create_backup(home, file, 1)
    before = file.read_bytes()
    with closing(sqlite3.connect(home.database_path)) as db:
        db.execute(change)
        db.commit()
    with pytest.raises(Refused, match="moot repair"):
        create_backup(home, file, 2)
    with pytest.raises(Refused, match="was written"):
        create_backup(home, tmp_path / "what is left", 2)
    assert (tmp_path / "what is left").exists()
    repair_database(home)
    earlier = create_backup(home, file, 3).earlier
    assert earlier is not None
    assert earlier.read_bytes() == before


@pytest.mark.parametrize("since", ["the founding", "a later epoch"])
def test_an_older_program_does_not_take_newer_rules_for_damage(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, since: str
) -> None:
    ben = Person("Ben")
    rules = ["folkmoot/1", "folkmoot/99"]
    with monkeypatch.context() as newer:
        newer.setattr(charters, "KNOWN_RULES", charters.KNOWN_RULES | {"folkmoot/99"})
        world = World(ADA, small_charter(rules=rules) if since == "the founding" else small_charter())
        world.admit(ben, ADA)
        if since != "the founding":
            effect = {"kind": "charter", "charter": {**world.council.charter.data(), "rules": rules}}
            world.assent(ben, world.move(ADA, {**effect, "replaces": world.council.charter.digest()}))
            assert world.epoch() is not None
        config = trio.run(create_home, tmp_path / "home", world)
    before = config.database_path.read_bytes()
    with pytest.raises(Refused, match="Install the latest version"):
        repair_database(config)
    assert config.database_path.read_bytes() == before
    file = tmp_path / "mill.backup"
    for now in (1, 2):
        assert create_backup(config, file, now).earlier is None
    assert restore_backup(config, file).restored_operations == 0
    assert "moot repair" not in Home(config.home).moot("doctor").out
    for choices in (None, msgspec.msgpack.encode({9: bytes(32)})):  # Nor are they taken for an abandoned branch.
        with closing(Store(config.database_path)) as store:
            store.save_fact(f"branches {world.council.id.hex()}", choices)
        with pytest.raises(Refused, match=r"folkmoot/99.*Update Folkmoot") as refused:
            start(config.home)
        assert "repair" not in refused.value.message.replace(str(tmp_path), "")
        assert "too old" in describe_fault(refused.value)[0]


def test_a_gap_is_found_although_a_branch_was_once_chosen(home: Config, world: World) -> None:
    with closing(Store(home.database_path)) as store:
        store.save_fact(f"branches {world.council.id.hex()}", msgspec.msgpack.encode({9: bytes(32)}))
    with closing(sqlite3.connect(home.database_path)) as db:
        db.execute("delete from operations where id = ?", (world.said[100].operation.id,))
        db.commit()
    (council,) = repair_database(home).councils.values()
    assert (council.operations, council.unplaced) == (100, len(world.said) - 101)
    assert list(home.home.glob(BUNDLE_PATTERN))
