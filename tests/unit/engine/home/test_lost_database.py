"""Tests of a data folder whose database is missing or empty: the node reports it, does not start over, and never signs
twice.
"""

import os
import shutil
from collections.abc import Callable
from contextlib import closing
from pathlib import Path

import msgspec
import pytest

from folkmoot.engine.councils.branch_choice import load_choices
from folkmoot.engine.councils.orphaned_operations import OrphanSubmitter
from folkmoot.engine.councils.program_limits import find_program_limit, limit_program
from folkmoot.engine.home.config import Config
from folkmoot.engine.home.start_record import find_node_key, is_database_restored, record_start
from folkmoot.engine.storage.store import Store
from folkmoot.errors import Refused
from folkmoot.loopback_nodes import LOOPBACK
from folkmoot.runtime.maintenance.backup import create_backup, restore_backup
from folkmoot.runtime.maintenance.repair import repair_database
from folkmoot.runtime.run import lock_home
from folkmoot.support.peer_addresses import parse_address
from folkmoot.support.system import read_wall_clock
from folkmoot.testing import address, connected, node_at, settled
from tests.network.councils import keys_of
from tests.support.councils.small_councils import Person, Teller, World, wire
from tests.support.nodes.homes import Home

pytestmark = pytest.mark.trio

ADA = Person("Ada")


def encode_log(world: World) -> list[bytes]:
    return [wire(e) for e in world.said]


async def create_teller_home(path: Path, world: World) -> Home:
    """Return the data folder of the council's teller, with the council, after its node has stopped."""
    async with node_at(path, keys=keys_of(world.teller)) as node:
        await node.service.submit(encode_log(world))
    return Home(path)


def truncate_file(database: Path) -> None:
    os.truncate(database, 0)


def drop_write_ahead_log(database: Path) -> None:
    """Make the database file look as if its write-ahead log were lost.

    It has only the one page that a new database has while everything that was saved is still in that log.
    """
    young = database.with_name("young.db")
    store = Store(young)
    shutil.copy(young, database)
    store.close()
    young.unlink()


LOSSES = pytest.mark.parametrize("lose", [Path.unlink, truncate_file, drop_write_ahead_log])


@LOSSES
async def test_a_node_without_its_database_does_not_start_over(tmp_path: Path, lose: Callable[[Path], object]) -> None:
    home = await create_teller_home(tmp_path / "home", World())
    create_backup(home.config, tmp_path / "backup", 1)
    kept = (tmp_path / "backup").read_bytes()
    lose(home.config.database_path)
    for _ in range(2):
        with pytest.raises(
            Refused, match=r"run here before\. .*: moot repair\. .*: moot restore FILE\. .*: moot repair --anew"
        ):
            async with node_at(home.path):
                pass
    assert "! database: " in home.moot("doctor").out
    # A backup that contains the database must not be overwritten by one that lacks it.
    done = home.moot("backup", str(tmp_path / "backup"))
    assert (done.code, (tmp_path / "backup").read_bytes()) == (1, kept)
    done = home.moot("repair")
    assert (done.code, done.out) == (1, "")
    assert "Nothing in" in done.err


async def test_a_new_home_starts(tmp_path: Path) -> None:
    home = Home(tmp_path / "home")
    home.person("ana")
    async with node_at(home.path) as node:
        assert not node.service.councils
    async with node_at(home.path):
        pass


@pytest.mark.slow
@LOSSES
async def test_a_teller_that_starts_over_first_recovers_what_it_signed(
    tmp_path: Path, lose: Callable[[Path], object]
) -> None:
    world = World()
    home = await create_teller_home(tmp_path / "home", world)
    # Ben would join with the next epoch.
    request = world.request(world.invite(ADA), Person("Ben"))
    world.move(ADA, {"kind": "admit", "request": request}, (request,))
    lose(home.config.database_path)
    done = home.moot("repair", "--anew")
    assert "so an empty one was created" in done.out
    assert "moot node follow COUNCIL --from ADDRESS" in done.out
    async with node_at(tmp_path / "ada", keys=keys_of(ADA)) as member, node_at(home.path) as node:
        await member.service.submit(encode_log(world))
        await node.service.fetch_council(world.council.id, [(member.host.peer, (address(member),))])
        # An imported log does not replace an answer from the nodes that know which operations the teller signed.
        await node.service.submit(encode_log(world))
        assert "restored from a copy" in (node.teller.find_silence_reason(world.council.id) or "")
        await node.peer_connections.add_peer(parse_address(address(member)))
        await connected(node, member.host.peer)
        await settled(node, lambda: node.service.get_council(world.council.id).head.number == 1)
        assert node.teller.find_silence_reason(world.council.id) is None


async def test_a_council_founded_after_the_loss_needs_no_recovery(tmp_path: Path) -> None:
    world = World()
    home = await create_teller_home(tmp_path / "home", world)
    home.config.database_path.unlink()
    repair_database(home.config, anew=True)
    async with node_at(home.path) as node:
        later = World(Person("Ben"), clock=read_wall_clock())
        await node.service.submit(encode_log(later))
        assert node.teller.find_silence_reason(later.council.id) is None


async def test_data_in_the_write_ahead_log_is_saved(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The power failed before a new node had moved the database's write-ahead log into the database file, which is
    empty afterwards.
    """
    monkeypatch.setattr(Store, "overwrite_erased", lambda store: False)
    world = World()
    broken = Config(tmp_path / "broken", LOOPBACK)
    async with node_at(tmp_path / "home") as node:
        await node.service.submit(encode_log(world))
        shutil.copytree(tmp_path / "home", broken.home)
    truncate_file(broken.database_path)
    with pytest.raises(Refused, match="moot repair"):
        async with node_at(broken.home):
            pass
    report = repair_database(broken)
    assert "but not its log" in report.damage[0]
    assert [one.operations for one in report.councils.values()] == [len(world.said)]
    async with node_at(broken.home) as node:
        assert node.service.get_council(world.council.id).digest() == world.council.digest()


async def test_write_ahead_log_without_its_database_is_preserved(tmp_path: Path) -> None:
    """The write-ahead log of an older database has only the latest changes, which are useless without the rest."""
    world = World()
    home = await create_teller_home(tmp_path / "home", world)
    broken = Home(tmp_path / "broken")
    async with node_at(home.path):
        shutil.copytree(home.path, broken.path, dirs_exist_ok=True)
    broken.config.database_path.unlink()
    log = (broken.path / "folkmoot.db-wal").read_bytes()
    assert "Nothing in" in broken.moot("repair").err
    assert not broken.config.database_path.exists()
    assert (broken.path / "folkmoot.db-wal").read_bytes() == log
    assert broken.moot("repair", "--anew").code == 0
    assert (broken.path / "folkmoot-damaged-1.db-wal").read_bytes() == log
    async with node_at(broken.path) as node:
        assert not node.service.councils


@pytest.mark.slow
@LOSSES
async def test_a_backup_restores_the_database(tmp_path: Path, lose: Callable[[Path], object]) -> None:
    world = World()
    home = await create_teller_home(tmp_path / "home", world)
    home.person("ana")
    create_backup(home.config, tmp_path / "backup", 1)
    home.person("ben")
    settings = home.config.settings_path.read_text() + "relay = false\n"
    home.config.settings_path.write_text(settings)
    lose(home.config.database_path)

    other = await create_teller_home(tmp_path / "other", World(tellers=(Teller("another"),)))
    create_backup(other.config, tmp_path / "theirs", 1)
    assert "Use a backup of that node" in home.moot("restore", str(tmp_path / "theirs")).err

    assert home.moot("restore", str(tmp_path / "backup")).code == 0
    assert (home.path / "people" / "ben.key").exists()
    assert home.config.settings_path.read_text() == settings
    async with node_at(home.path) as node:
        assert len(node.service.get_council(world.council.id)) == len(world.said)
        assert "restored from a copy" in (node.teller.find_silence_reason(world.council.id) or "")


async def test_restored_database_is_still_detected_after_an_interrupted_start(tmp_path: Path) -> None:
    """The database is replaced by an older copy, and the node is killed before its teller records that."""
    home = await create_teller_home(tmp_path / "home", World())
    copy = tmp_path / "copy.db"
    shutil.copy(home.config.database_path, copy)
    async with node_at(home.path):
        pass
    shutil.copy(copy, home.config.database_path)
    with lock_home(home.config):
        store = Store(home.config.database_path)
        assert is_database_restored(home.config, store)
        assert is_database_restored(home.config, store)
        record_start(home.config, store, find_node_key(home.config) or b"")
        assert not is_database_restored(home.config, store)
        store.close()


async def test_a_restored_teller_with_an_empty_database_first_recovers_what_it_signed(tmp_path: Path) -> None:
    world = World()
    home = await create_teller_home(tmp_path / "home", world)
    council = world.council.id
    with closing(Store(home.config.database_path)) as store:
        store.set_petname(ADA.key, "mother")
        store.save_signed_epoch(council, 1, b"signed, and said to some")
        store.save_fact(f"branches {council.hex()}", msgspec.msgpack.encode({1: b"chosen"}))
    create_backup(home.config, tmp_path / "backup", 1)
    request = world.request(world.invite(ADA), Person("Ben"))
    world.move(ADA, {"kind": "admit", "request": request}, (request,))
    home.config.database_path.unlink()
    repair_database(home.config, anew=True)
    with closing(Store(home.config.database_path)) as store:
        store.set_petname(world.teller.key, "hall")
    done = restore_backup(home.config, tmp_path / "backup")
    assert (done.restored_operations, done.restored_notes) == (1, 3)  # petname, signature, arrival time
    with closing(Store(home.config.database_path)) as store:
        assert store.petnames() == {ADA.key: "mother", world.teller.key: "hall"}
        assert store.save_signed_epoch(council, 1, b"another") == b"signed, and said to some"
        assert load_choices(store, council) == {1: b"chosen"}
    async with node_at(home.path) as node:
        await OrphanSubmitter(node.service, home.path, 0.0).submit_all()
        await node.service.submit(encode_log(world))
        assert "restored from a copy" in (node.teller.find_silence_reason(world.council.id) or "")


async def test_a_programs_limit_returns_from_the_backup_after_a_repair(tmp_path: Path) -> None:
    config = Config(tmp_path / "home", LOOPBACK)
    async with node_at(config.home) as node:
        limit_program(node.service, ADA.device(1), ["comment.write"])
    create_backup(config, tmp_path / "backup", 1)
    config.database_path.unlink()
    repair_database(config, anew=True)
    restore_backup(config, tmp_path / "backup")
    async with node_at(config.home) as node:
        assert find_program_limit(node.service, ADA.device(1)) == ["comment.write"]
