"""Tests of encrypted backups: the format, the commands, and the program `age` as a second implementation."""

import io
import os
import pty
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path
from random import Random

import pytest

from folkmoot.errors import Refused
from folkmoot.runtime.maintenance import backup, backup_encryption
from folkmoot.runtime.maintenance.backup_encryption import DecryptingReader, EncryptingWriter
from tests.support.nodes.homes import Home, run_in_thread

CHUNK = 1 << 16
SECRET = "Lärche am Bach"


@pytest.fixture(autouse=True)
def _cheap(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(backup_encryption, "WORK_FACTOR", 2)


@pytest.fixture(scope="module")
def mill(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Home]:
    with run_in_thread(tmp_path_factory.mktemp("mill")) as node:
        node.home.person("ana")
        node.home.sign("council", "found", "--name", "Mill Street", "--min", "1", "--reason", "few")
        yield node.home


def encrypt(data: bytes) -> bytes:
    out = io.BytesIO()
    writer = EncryptingWriter(out, SECRET.encode())
    for start in range(0, len(data), 50_000):
        writer.write(data[start : start + 50_000])
    writer.finish()
    return out.getvalue()


def decrypt(data: bytes) -> bytes:
    return DecryptingReader(io.BytesIO(data), SECRET.encode(), "file").readall()


@pytest.mark.parametrize("size", [0, 1, CHUNK - 1, CHUNK, CHUNK + 1, 3 * CHUNK])
def test_contents_come_back_from_any_position(size: int) -> None:
    chance = Random(size)
    data = chance.randbytes(size)
    reader = io.BufferedReader(DecryptingReader(io.BytesIO(encrypt(data)), SECRET.encode(), "file"))
    assert reader.read() == data
    for _ in range(20):
        start, length = reader.seek(chance.randint(0, size + 1)), chance.randint(0, 2 * CHUNK)
        assert reader.read(length) == data[start : start + length]


def test_every_cut_change_and_reordering_is_noticed() -> None:
    whole, chance, sealed = encrypt(bytes(3 * CHUNK)), Random(1), CHUNK + 16
    start = len(whole) - 3 * sealed
    places = [*range(start + 20), start + sealed, start + 2 * sealed, *chance.sample(range(len(whole)), 30)]
    first, second, third = (whole[start + index * sealed :][:sealed] for index in range(3))
    for damaged in [*(whole[:place] for place in places), whole + b"\0", whole[:start] + second + first + third]:
        with pytest.raises(Refused, match="damaged or incomplete"):
            decrypt(damaged)
    for place in places:
        with pytest.raises(Refused):
            decrypt(whole[:place] + bytes([whole[place] ^ 1]) + whole[place + 1 :])


@pytest.mark.parametrize(("ours", "theirs"), [(b" 2\n", b" 40\n"), (b"scrypt", b"ssh-rsa"), (b"/v1", b"/v2")])
def test_other_kinds_of_age_files_are_refused_at_once(ours: bytes, theirs: bytes) -> None:
    with pytest.raises(Refused, match="Decrypt it with 'age --decrypt'"):
        decrypt(encrypt(b"").replace(ours, theirs, 1))


def test_encrypted_backup_is_restored_only_whole_and_with_its_passphrase(mill: Home, tmp_path: Path) -> None:
    file, new = tmp_path / "mill.backup", Home(tmp_path / "new")
    assert mill.moot("backup", "--encrypt", str(file), "--json", passphrase=SECRET).json["encrypted"] is True
    whole = file.read_bytes()
    assert not any(text in whole for text in (b"Mill Street", b"backup.json", b"ana.key"))
    for data, passphrase, message in (
        (whole, "oak", "That passphrase does not open"),
        (whole[:-1], SECRET, "is damaged or incomplete"),
        (whole[:70_000] + bytes(16) + whole[70_016:], SECRET, "is damaged or incomplete"),
        (encrypt(b"holiday" * 999), SECRET, "is not a backup"),
    ):
        file.write_bytes(data)
        done = new.moot("restore", str(file), passphrase=passphrase)
        assert (done.code, message in done.err) == (1, True), done.err
        assert {path.name for path in new.path.rglob("*")} <= {"settings.toml", new.config.lock_path.name}
    file.write_bytes(whole)
    restored = new.moot("restore", str(file), "--json", passphrase="La\u0308rche am Bach").json
    assert (restored["councils"], restored["people"]) == (1, ["ana"])
    assert new.config.node_key_path.read_bytes() == mill.config.node_key_path.read_bytes()


def test_encrypted_backup_is_replaced_only_with_its_passphrase(mill: Home, tmp_path: Path) -> None:
    file = tmp_path / "mill.backup"
    assert mill.moot("backup", str(file), passphrase=SECRET).code == 2, "a passphrase alone does not encrypt"
    assert mill.moot("backup", str(file)).code == 0
    assert mill.moot("backup", "--encrypt", str(file), passphrase=SECRET).code == 0
    before = file.read_bytes()
    assert "To replace it, add --encrypt." in mill.moot("backup", str(file)).err
    assert "another passphrase" in mill.moot("backup", "--encrypt", str(file), passphrase="oak").err
    assert file.read_bytes() == before
    assert mill.moot("backup", "--encrypt", str(file), passphrase=SECRET).code == 0
    assert (file.read_bytes() != before, list(tmp_path.iterdir())) == (True, [file])


def test_nothing_unencrypted_is_written_to_the_backups_disk(
    mill: Home, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    write, seen = backup.write_archive, list[bytes]()

    def write_and_look(*args: object) -> int:
        size = write(*args)
        seen.extend(path.read_bytes()[:14] for path in tmp_path.rglob("*") if path.is_file())
        return size

    monkeypatch.setattr(backup, "write_archive", write_and_look)
    assert mill.moot("backup", "--encrypt", str(tmp_path / "mill.backup"), passphrase=SECRET).code == 0
    assert seen == [b"age-encryption"]
    assert not list(mill.path.glob(".folkmoot-part-*"))


def run_age(*args: str | Path, prompts: int) -> None:
    """Run `age`, which asks for the passphrase `prompts` times, and only at a terminal."""
    ours, theirs = pty.openpty()
    os.write(ours, f"{SECRET}\n".encode() * prompts)
    try:
        subprocess.run(["setsid", "--ctty", "--wait", "age", *args], stdin=theirs, check=True, timeout=120)
    finally:
        os.close(ours)
        os.close(theirs)


@pytest.mark.long
@pytest.mark.skipif(shutil.which("age") is None, reason="age is not installed")
def test_age_reads_our_files_and_we_read_its(tmp_path: Path) -> None:
    plain, ours, theirs = (tmp_path / name for name in ("plain", "ours", "theirs"))
    for size in (0, CHUNK + 1, 2 * CHUNK):
        data = Random(size).randbytes(size)
        ours.write_bytes(encrypt(data))
        plain.write_bytes(b"")
        run_age("--decrypt", "--output", plain, ours, prompts=1)
        assert plain.read_bytes() == data
    run_age("--passphrase", "--output", theirs, plain, prompts=2)
    assert decrypt(theirs.read_bytes()) == data
