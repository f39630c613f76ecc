"""Tests of backups: a data folder becomes one file and is restored from it, complete, verified,
and marked as a copy.
"""

import contextlib
import fcntl
import json
import os
import shutil
import signal
import subprocess
import sys
import tarfile
import tempfile
from collections.abc import Callable
from contextlib import closing
from io import BytesIO
from pathlib import Path

import pytest

from folkmoot.engine.home.config import Config
from folkmoot.engine.home.keystore import Keystore, NodeKeys
from folkmoot.engine.storage.database import copy_database
from folkmoot.engine.storage.store import Store
from folkmoot.errors import Refused
from folkmoot.loopback_nodes import LOOPBACK, give_keys
from folkmoot.runtime.gateway.name_registry import NameRegistry
from folkmoot.runtime.maintenance.backup import create_backup, restore_backup
from folkmoot.runtime.run import lock_home
from folkmoot.support import private_files
from folkmoot.support.private_files import open_temporary_folder
from folkmoot.testing import node_at
from folkmoot_protocol.ids import format_operation_id
from tests.network.councils import keys_of
from tests.support.councils.small_councils import Person, World, wire
from tests.support.harness.clocks import BLINK
from tests.support.nodes.homes import CHEAP, PASSPHRASE, Home

NOW = 1_790_000_000_000
ADA = Person("Ada")


def encode_log(world: World) -> list[bytes]:
    return [wire(e) for e in world.said]


@pytest.mark.trio
async def test_a_home_is_restored_from_a_backup_made_while_its_node_was_running(tmp_path: Path) -> None:
    world = World()
    for n in range(20):
        world.say(ADA, "comment.write", {"on": world.council.id, "text": 0}, (world.council.id,), texts=(f"{n}",))
    home = Home(tmp_path / "home")
    person = home.person("ana")
    file = tmp_path / "backup.tar"
    async with node_at(home.path, keys=keys_of(world.teller)) as node:
        await node.service.submit(encode_log(world)[:-1])
        made = create_backup(home.config, file, NOW)
        # Operations that arrive during and after the backup belong to the node, not to the backup.
        await node.service.submit(encode_log(world)[-1:])
    assert (made.people, made.councils, made.operations) == (("ana",), 1, len(world.said) - 1)
    assert (file.stat().st_mode & 0o777, file.stat().st_size) == (0o600, made.bytes)

    fresh = Config(tmp_path / "fresh", LOOPBACK)
    done = restore_backup(fresh, file)
    assert (done.made, done.people, done.operations) == (NOW, made.people, made.operations)
    back = Home(tmp_path / "fresh")
    (who,) = json.loads(back.moot("key", "list", "--json").out)["people"]
    assert who["person"] == person
    async with node_at(tmp_path / "fresh") as node:
        assert len(node.service.get_council(world.council.id)) == made.operations
        # This teller has signed before, so it stays silent until it has its earlier operations back.
        assert "restored from a copy" in (node.teller.find_silence_reason(world.council.id) or "")
    assert sorted(path.name for path in (tmp_path / "fresh").iterdir() if path.name.startswith(".")) == []


@pytest.mark.trio
async def test_restore_in_place_is_detected_as_a_copy(tmp_path: Path) -> None:
    """The node must notice that its database is a copy, although the file system may give it the inode number of the
    old one.
    """
    world = World()
    config = Config(tmp_path / "home", LOOPBACK)
    async with node_at(config.home, keys=keys_of(world.teller)) as node:
        await node.service.submit(encode_log(world))
    create_backup(config, tmp_path / "backup", NOW)
    for path in (config.database_path, config.node_key_path):
        path.unlink()
    restore_backup(config, tmp_path / "backup")
    async with node_at(config.home) as node:
        assert node.teller.find_silence_reason(world.council.id) is not None


def test_home_with_only_keys_is_backed_up_and_restored(tmp_path: Path) -> None:
    home = Home(tmp_path / "home")
    home.person("ana")
    done = home.moot("backup", str(tmp_path / "b"))
    assert done.code == 0, done.err
    assert f"{tmp_path / 'b'}: the keys of ana (" in done.out
    back = Home(tmp_path / "back")
    (back.path / "settings.toml").unlink()
    done = back.moot("restore", str(tmp_path / "b"), "--json")
    assert (done.json["people"], done.json["councils"]) == (["ana"], 0)
    assert (back.path / "settings.toml").exists()
    assert back.config.keys_dir.joinpath("ana.key").stat().st_mode & 0o077 == 0


def test_the_administrator_of_a_hall_is_told_what_a_backup_lacks(tmp_path: Path) -> None:
    home = Home(tmp_path / "home")
    home.person("ana")
    for name, is_warned in (("", False), ("hall.test", True)):
        (home.path / "settings.toml").write_text(f'hall = "{name}"\n')
        assert home.moot("backup", str(tmp_path / "b")).code == 0
        back = Home(tmp_path / f"back {name}")
        (back.path / "settings.toml").unlink()
        done = back.moot("restore", str(tmp_path / "b"))
        assert (done.code, "Make new invitations" in done.out) == (0, is_warned)


def test_gateway_names_and_leases_are_restored(tmp_path: Path) -> None:
    """The backup includes the names that a gateway has leased to halls.

    Otherwise the gateway could lease them to others, and phones would not find their councils.
    """
    home, file = Home(tmp_path / "home"), tmp_path / "b"
    give_keys(home.config, NodeKeys(bytes(32), bytes(32)))
    with closing(Store(home.config.database_path)) as store:
        names = NameRegistry(home.path / "gate" / "names.json", store)
        names.redeem_invitation("mill", names.invite("mill"), bytes(32))
    private_files.write(home.path / "hall" / "gate.json", b"{}")
    home.person("ana")
    assert home.moot("backup", str(file)).code == 0
    back = Home(tmp_path / "back")
    done = back.moot("restore", str(file))
    assert (done.code, "Make new invitations" in done.out) == (0, True)
    assert (back.path / "hall" / "gate.json").read_bytes() == b"{}"
    (back.path / "gate" / "names.json").write_bytes(b"{")  # damaged, and restored into the complete home
    assert "gate/names.json" in back.moot("restore", str(file)).out
    with closing(Store(back.config.database_path)) as store:
        assert NameRegistry(back.path / "gate" / "names.json", store).find_hall("mill") == bytes(32)


def test_copies_of_receipts_are_restored(tmp_path: Path) -> None:
    """People can erase the receipts attached to accounting entries, so the treasurer's copy may be the only one."""
    home, file, council = Home(tmp_path / "home"), tmp_path / "b", format_operation_id(bytes(32))
    give_keys(home.config, NodeKeys(bytes(32), bytes(32)))
    Store(home.config.database_path).close()
    home.person("ana")
    folder = Path("receipts") / council
    names = [folder / f"2027-03-0{day} {format_operation_id(bytes([day] * 32))}-0.pdf" for day in (1, 2)]
    for name in names:
        private_files.write(home.path / name, b"%PDF-" + bytes(2_000_000))
    (home.path / folder / ".folkmoot-part-1").write_bytes(b"half of one")
    assert "2 receipts" in home.moot("backup", str(file)).out
    back = Home(tmp_path / "back")
    assert back.moot("restore", str(file)).code == 0
    assert sorted(path.relative_to(back.path) for path in (back.path / folder).iterdir()) == names
    (back.path / names[0]).unlink()
    assert "Restored 1 receipt." in back.moot("restore", str(file)).out
    assert (back.path / names[0]).read_bytes() == (home.path / names[0]).read_bytes()


def test_backup_of_an_empty_home_is_refused(tmp_path: Path) -> None:
    with pytest.raises(Refused, match="nothing to back up"):
        create_backup(Config(tmp_path), tmp_path / "b", NOW)


@pytest.mark.trio
async def test_a_backup_replaces_only_an_older_one_of_the_same_home(tmp_path: Path) -> None:
    homes = [Home(tmp_path / name) for name in ("home", "other")]
    for home in homes:
        async with node_at(home.path):
            pass
    home = homes[0]
    create_backup(homes[1].config, tmp_path / "theirs", NOW)
    (tmp_path / "minutes.odt").write_text("what we decided")
    for file, why in (
        (home.config.database_path, "is inside the data folder"),
        (tmp_path / "theirs", "is not a backup of this computer's data"),
        (tmp_path / "minutes.odt", "is not a backup of this computer's data"),
    ):
        before = file.read_bytes()
        assert why in home.moot("backup", str(file)).err
        assert file.read_bytes() == before
    for size in (10_000, 0):  # one that was cut off while it was copied is replaced too
        assert home.moot("backup", str(tmp_path / "ours")).code == 0
        os.truncate(tmp_path / "ours", size)
    assert home.moot("backup", str(tmp_path / "ours")).code == 0


def test_a_missing_folder_is_reported(tmp_path: Path) -> None:
    home = Home(tmp_path / "home")
    home.person("ana")
    with pytest.raises(
        Refused, match=f"There is no folder {tmp_path / 'nowhere'}, so nothing was written. If it is on a USB stick"
    ):
        create_backup(home.config, tmp_path / "nowhere" / "b", NOW)
    done = Home(tmp_path / "other").moot("restore", str(tmp_path / "none"))
    assert done.err.startswith(f"moot: There is no file {tmp_path / 'none'}. Check its name, and whether the USB stick")


def test_a_backup_on_the_homes_own_disk_is_warned_about(tmp_path: Path) -> None:
    """The backup is to be written to a USB stick. The stick is not plugged in, but the folder for it still exists on
    the data folder's own disk.
    """
    home = Home(tmp_path / "home")
    home.person("ana")
    assert "on the same disk as the data" in home.moot("backup", str(tmp_path / "b")).out
    other_disk = next(
        path for path in map(Path, ("/dev/shm", "/var/tmp")) if path.stat().st_dev != tmp_path.stat().st_dev
    )
    with tempfile.TemporaryDirectory(dir=other_disk) as stick:
        assert "on the same disk" not in home.moot("backup", f"{stick}/b").out


def test_a_path_that_the_disk_refuses_is_reported(tmp_path: Path) -> None:
    """Here the file system does not accept the name of the backup file.

    The same happens if the user who runs the node may not write into the folder.
    """
    home = Home(tmp_path / "home")
    home.person("ana")
    done = home.moot("backup", str(tmp_path / ("x" * 300)))
    assert (done.code, done.out) == (1, "")
    assert "cannot be written (File name too long). Nothing was changed." in done.err


@pytest.mark.trio
async def test_removed_usb_stick_is_reported_as_the_cause(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    home, stick = Home(tmp_path / "home"), tmp_path / "stick"
    async with node_at(home.path):
        pass

    def pulled_out(source: Path, target: Path) -> tuple[int, int]:
        shutil.rmtree(stick)
        return copy_database(source, target)

    stick.mkdir()
    monkeypatch.setattr("folkmoot.runtime.maintenance.backup.copy_database", pulled_out)
    done = home.moot("backup", str(stick / "backup"))
    assert (done.code, done.out) == (1, "")
    assert done.err.startswith(f"moot: {stick / 'backup'} is not complete, because its disk or USB stick was removed")


def test_restore_never_overwrites_a_home(tmp_path: Path) -> None:
    home = Home(tmp_path / "home")
    home.person("ana")
    create_backup(home.config, tmp_path / "b", NOW)
    before = (home.config.keys_dir / "ana.key").read_bytes()
    done = home.moot("restore", str(tmp_path / "b"))
    assert (done.code, done.out) == (1, "")
    assert "already contains Folkmoot's data (ana.key), so nothing was changed" in done.err
    assert (home.config.keys_dir / "ana.key").read_bytes() == before


@pytest.mark.trio
async def test_the_backup_of_another_home_is_refused_before_its_database_is_read(tmp_path: Path) -> None:
    homes = [Home(tmp_path / name) for name in ("home", "other")]
    for home in homes:
        async with node_at(home.path) as node:
            await node.service.submit(encode_log(World()))
    file = tmp_path / "theirs"
    create_backup(homes[1].config, file, NOW)
    rewrite_backup(file, lambda name, data: (name, data[:100] if name == "folkmoot.db" else data))
    assert "already contains Folkmoot's data (folkmoot.db)" in homes[0].moot("restore", str(file)).err
    homes[0].config.database_path.unlink()
    assert "Use a backup of that node" in homes[0].moot("restore", str(file)).err


def test_backup_is_not_restored_under_a_running_node(tmp_path: Path) -> None:
    home = Home(tmp_path / "home")
    home.person("ana")
    create_backup(home.config, tmp_path / "b", NOW)
    other = Config(tmp_path / "other")
    other.prepare()
    with lock_home(other):
        other.lock_path.write_text("4711")
        with pytest.raises(Refused, match=r"already running for .* \(process 4711\)"):
            restore_backup(other, tmp_path / "b")


def test_backup_of_a_damaged_database_is_refused(tmp_path: Path) -> None:
    home = Home(tmp_path / "home")
    home.config.database_path.write_bytes(b"no database at all" * 1000)
    with pytest.raises(Refused, match="moot repair"):
        create_backup(home.config, tmp_path / "b", NOW)
    assert [path.name for path in tmp_path.iterdir()] == ["home"]


def make_backup(tmp_path: Path) -> Path:
    home = Home(tmp_path / "home")
    home.person("ana")
    create_backup(home.config, tmp_path / "b", NOW)
    return tmp_path / "b"


def rewrite_backup(file: Path, change: Callable[[str, bytes], tuple[str, bytes] | None]) -> None:
    """Rewrite a backup file with each entry as `change` returns it; None leaves it out."""
    with tarfile.open(file) as tar:
        entries = [(entry.name, content.read()) for entry in tar if (content := tar.extractfile(entry)) is not None]
    with tarfile.open(file, "w") as tar:
        for changed in (change(*entry) for entry in entries):
            if changed is not None:
                name, data = changed
                entry = tarfile.TarInfo(name)
                entry.size = len(data)
                tar.addfile(entry, BytesIO(data))


def change_manifest(**changes: object) -> Callable[[str, bytes], tuple[str, bytes]]:
    return lambda name, data: (
        (name, json.dumps({**json.loads(data), **changes}).encode()) if name == "backup.json" else (name, data)
    )


@pytest.mark.parametrize(
    ("change", "rule"),
    [
        (lambda name, data: (name, data.replace(b"argon2id", b"argon2ix")), "backup-damaged"),
        (lambda name, data: None if name.endswith(".key") else (name, data), "backup-damaged"),
        (lambda name, data: ("../evil" if name.endswith(".key") else name, data), "backup-damaged"),
        (lambda name, data: ("notes.txt" if name == "backup.json" else name, data), "backup"),
        (lambda name, data: (name, b"{" if name == "backup.json" else data), "backup-damaged"),
        (lambda name, data: (name, b"[" * 9000 if name == "backup.json" else data), "backup-damaged"),
        (change_manifest(format="another"), "backup"),
        (change_manifest(version=4), "backup-version"),
        (change_manifest(files={"../../etc/passwd": "00"}), "backup-damaged"),
        (change_manifest(files={"people/../../x.key": "00"}), "backup-damaged"),
        (change_manifest(more=1), "backup-damaged"),
    ],
)
def test_an_invalid_backup_restores_nothing(
    tmp_path: Path, change: Callable[[str, bytes], tuple[str, bytes] | None], rule: str
) -> None:
    file = make_backup(tmp_path)
    rewrite_backup(file, change)
    target = Config(tmp_path / "target")
    with pytest.raises(Refused) as refused:
        restore_backup(target, file)
    assert refused.value.rule == rule
    assert [path.name for path in target.home.iterdir()] == ["lock"]


@pytest.mark.parametrize("version", [1, 2])
def test_a_backup_of_an_earlier_format_is_restored(tmp_path: Path, version: int) -> None:
    file = make_backup(tmp_path)
    with tarfile.open(file) as tar:
        assert json.loads(tar.extractfile("backup.json").read())["version"] == 3
    rewrite_backup(file, change_manifest(version=version))
    target = Config(tmp_path / "target")
    restore_backup(target, file)
    assert list(target.keys_dir.glob("*.key"))


def test_symlink_in_a_backup_is_refused(tmp_path: Path) -> None:
    file = make_backup(tmp_path)
    with tarfile.open(file) as tar:
        head = tar.extractfile("backup.json")
        assert head is not None
        data = head.read()
    with tarfile.open(file, "w") as tar:
        entry = tarfile.TarInfo("backup.json")
        entry.size = len(data)
        tar.addfile(entry, BytesIO(data))
        link = tarfile.TarInfo("people/ana.key")
        link.type, link.linkname = tarfile.SYMTYPE, "/etc/passwd"
        tar.addfile(link)
    with pytest.raises(Refused, match="damaged"):
        restore_backup(Config(tmp_path / "target"), file)


@pytest.mark.parametrize("size", [0, 100, 600, 1500])
def test_a_truncated_backup_restores_nothing(tmp_path: Path, size: int) -> None:
    file = make_backup(tmp_path)
    os.truncate(file, size)
    with pytest.raises(Refused, match=r"damaged|no backup"):
        restore_backup(Config(tmp_path / "target"), file)


def test_unrelated_file_is_reported_as_not_a_backup(tmp_path: Path) -> None:
    (tmp_path / "bench.txt").write_text("We build a bench.\r\n")
    with pytest.raises(Refused, match=r"bench.txt is not a backup\. Backups are made with 'moot backup'\."):
        restore_backup(Config(tmp_path / "target"), tmp_path / "bench.txt")


def test_a_restored_key_is_unlocked_with_its_passphrase(tmp_path: Path) -> None:
    file = make_backup(tmp_path)
    target = Config(tmp_path / "target")
    restore_backup(target, file)
    opened = Keystore(target.keys_dir, cost=CHEAP).unlock("ana", PASSPHRASE.encode())
    assert opened == Keystore(tmp_path / "home" / "people", cost=CHEAP).unlock("ana", PASSPHRASE.encode())


def test_leftovers_of_an_interrupted_backup_are_deleted_by_the_next(tmp_path: Path) -> None:
    """An interrupted backup leaves a hidden copy of the whole database, which would take the space that the next backup
    needs.
    """
    home = Home(tmp_path / "home")
    home.person("ana")
    leftover, in_use = tmp_path / ".folkmoot-part-1", tmp_path / ".folkmoot-part-2"
    for folder in (leftover, in_use):
        folder.mkdir()
        (folder / "folkmoot.db").write_bytes(b"half")
    descriptor = os.open(in_use, os.O_RDONLY)
    fcntl.flock(descriptor, fcntl.LOCK_EX)  # as a running backup does
    create_backup(home.config, tmp_path / "b", NOW)
    os.close(descriptor)
    assert sorted(path.name for path in tmp_path.iterdir()) == [".folkmoot-part-2", "b", "home"]


@pytest.mark.long
def test_a_second_backup_waits_for_the_first(tmp_path: Path) -> None:
    """A manual backup starts while the nightly one is paused, as by a slow USB stick."""
    home, stick = Home(tmp_path / "home"), tmp_path / "stick"
    home.person("ana")
    stick.mkdir()
    with contextlib.closing(Store(home.config.database_path)) as store:
        store.save_fact("ballast", bytes(1 << 24))
    command = [sys.executable, "-m", "cli", "backup", str(stick / "b"), "--json"]

    def start_backup() -> "subprocess.Popen[str]":
        environment = {**os.environ, "MOOT_HOME": str(home.path)}
        return subprocess.Popen(command, env=environment, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)

    with contextlib.ExitStack() as stack:
        while True:
            earlier = stack.enter_context(start_backup())
            while earlier.poll() is None and not list(stick.glob(".folkmoot-part-*")):
                with contextlib.suppress(subprocess.TimeoutExpired):
                    earlier.wait(BLINK / 4)
            earlier.send_signal(signal.SIGSTOP)
            if list(stick.glob(".folkmoot-part-*")):
                break
            earlier.send_signal(signal.SIGCONT)  # it finished before it could be paused
        home.person("ben")
        later = stack.enter_context(start_backup())
        assert later.stderr is not None
        assert later.stderr.readline().startswith("Another backup is being written to that file")
        earlier.send_signal(signal.SIGCONT)
        people = [json.loads(done.communicate()[0])["people"] for done in (earlier, later)]
    assert people == [["ana"], ["ana", "ben"]]
    assert [path.name for path in stick.iterdir()] == ["b"]
    assert restore_backup(Config(tmp_path / "fresh", LOOPBACK), stick / "b").people == ("ana", "ben")


def test_temporary_folder_is_recreated_if_a_cleanup_removes_it_before_locking(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Between its creation and its locking, the folder looks like a leftover of an interrupted backup."""
    real_mkdtemp = tempfile.mkdtemp

    def create_then_clean_up(*args: object, **kwargs: object) -> str:
        monkeypatch.undo()
        name = real_mkdtemp(*args, **kwargs)
        with open_temporary_folder(tmp_path):  # another user's folder
            assert not os.path.exists(name)
        return name

    monkeypatch.setattr(tempfile, "mkdtemp", create_then_clean_up)
    with open_temporary_folder(tmp_path) as folder:
        assert list(tmp_path.iterdir()) == [folder]
    assert not list(tmp_path.iterdir())
