"""Tests of a host's backups that are encrypted to a public key."""

import io
import os
import shutil
import subprocess
from pathlib import Path

import pytest

from folkmoot.errors import Refused
from folkmoot.runtime.maintenance import backup
from folkmoot.runtime.maintenance.age_keys import parse_public_key
from folkmoot.runtime.maintenance.backup_encryption import DecryptingReader, EncryptingWriter, derive_host_keys
from folkmoot.support import private_files
from tests.support.backups.home_scenes import (
    MILL,
    PUBLIC_KEY,
    RECEIPT,
    SECRET_KEY,
    held_by,
    ids,
    ok,
    start,
    store,
    talk,
    used_host,
)
from tests.support.nodes.homes import Home

OTHER_PUBLIC_KEY = "age19trnuylll53jffuc9stdqf6gj8yn26zkymvh3u7w747en4jvau6qk3ntzr"
OTHER_SECRET_KEY = "AGE-SECRET-KEY-17FFPQX4UDV5K980YETNKJDLLWRA79CNKNAD90X0WS5GDP43P03WSKMKN0T"


def back_up(host: Home, folder: Path, key: str = PUBLIC_KEY):
    return host.moot("gate", "backup", str(folder), "--encrypt-to", key, "--json")


def read_files(folder: Path) -> dict[str, bytes]:
    return {path.name: path.read_bytes() for path in folder.rglob("*") if path.is_file()}


def encrypt(data: bytes) -> bytes:
    out = io.BytesIO()
    writer = EncryptingWriter(out, derive_host_keys(b"node", parse_public_key(PUBLIC_KEY)))
    writer.write(data)
    writer.finish()
    return out.getvalue()


def decrypt(data: bytes) -> bytes:
    return DecryptingReader(io.BytesIO(data), SECRET_KEY.encode(), "file").readall()


def test_only_the_secret_key_restores_and_the_new_server_continues_the_folder(tmp_path: Path) -> None:
    host, worlds = used_host(tmp_path, (MILL,))
    folder = tmp_path / "kept"
    ok(back_up(host, folder))
    new = Home(tmp_path / "new")
    for key, message in ((OTHER_SECRET_KEY, "does not open"), (PUBLIC_KEY, "is no secret key")):
        done = new.moot("restore", str(folder), passphrase=key)
        assert (done.code, message in done.err) == (1, True), done.err
        assert not new.config.node_key_path.exists()
    ok(new.moot("restore", str(folder), passphrase=SECRET_KEY))
    assert ids(worlds[MILL]) <= start(new.path / "rooms" / MILL)
    assert ok(back_up(new, folder)).json["written"] == 1
    assert read_files(folder).keys() == {"host.backup", f"{MILL}.backup"}


def test_a_file_with_lost_records_is_kept_without_the_secret_key(tmp_path: Path) -> None:
    host, worlds = used_host(tmp_path, (MILL,))
    folder = tmp_path / "kept"
    room = host.path / "rooms" / MILL
    shutil.copytree(room, tmp_path / "snapshot")
    store(room, talk(worlds[MILL], "After the snapshot."))
    ok(back_up(host, folder))
    shutil.rmtree(room)
    shutil.copytree(tmp_path / "snapshot", room)
    ok(back_up(host, folder))
    assert not ids(worlds[MILL]) <= held_by(folder / f"{MILL}.backup")
    ok(host.moot("restore", str(folder), passphrase=SECRET_KEY))
    assert ids(worlds[MILL]) <= start(room)


def test_a_folder_takes_one_key_or_none(tmp_path: Path) -> None:
    host, _ = used_host(tmp_path, (MILL,))
    folder = tmp_path / "kept"
    ok(back_up(host, folder))
    before = read_files(folder)
    assert "not encrypted" in back_up(host, tmp_path / "stick").err
    assert "Add --encrypt-to" in host.moot("gate", "backup", str(folder)).err
    assert "another key" in back_up(host, folder, OTHER_PUBLIC_KEY).err
    for key in ("", SECRET_KEY, PUBLIC_KEY[:-1], PUBLIC_KEY.replace("prs3", "psr3")):
        done = back_up(host, folder, key)
        assert (done.code, SECRET_KEY in done.err) == (2, False)
    assert read_files(folder) == before
    (folder / "host.backup").unlink()
    assert "another key" in back_up(host, folder, OTHER_PUBLIC_KEY).err, "the quiet council has the old key"


def test_a_quiet_councils_new_files_are_backed_up_and_never_written_unencrypted(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    host, _ = used_host(tmp_path, (MILL,))
    folder = tmp_path / "kept"
    room = host.path / "rooms" / MILL
    write = backup.write_archive
    starts = set[bytes]()

    def write_and_look(*args: object) -> int:
        starts.update(data[:14] for data in read_files(folder).values())
        assert not list(room.glob(".folkmoot-part-*"))
        return write(*args)

    monkeypatch.setattr(backup, "write_archive", write_and_look)
    ok(back_up(host, folder))
    assert back_up(host, folder).json["written"] == 0
    for name in ("banks.json", RECEIPT):
        private_files.write(room / name, b'{"question": "answer"}')
        assert back_up(host, folder).json["written"] == 1
    os.utime(room / RECEIPT, (1 << 32, 1 << 32))
    ok(back_up(host, folder))
    private_files.write(room / "banks.json", b'{"question": "another answer"}')
    assert back_up(host, folder).json["written"] == 1, "a receipt with a wrong date hides nothing"
    assert starts == {b"age-encryption"}
    assert not list(host.path.glob(".folkmoot-part-*"))


def test_every_cut_and_change_is_noticed() -> None:
    whole = encrypt(b"minutes")
    assert decrypt(whole) == b"minutes"
    for place in range(len(whole)):
        with pytest.raises(Refused, match="damaged or incomplete"):
            decrypt(whole[:place])
        with pytest.raises(Refused):
            decrypt(whole[:place] + bytes([whole[place] ^ 1]) + whole[place + 1 :])
    share = whole.split(b"\n")[1].removeprefix(b"-> X25519 ")
    with pytest.raises(Refused, match="does not open"):
        decrypt(whole.replace(share, 43 * b"A"))


@pytest.mark.skipif(shutil.which("age") is None, reason="age is not installed")
def test_age_reads_our_files_and_we_read_its(tmp_path: Path) -> None:
    def run_age(data: bytes, *args: str | Path) -> bytes:
        return subprocess.run(["age", *args], input=data, capture_output=True, check=True).stdout

    data = os.urandom(70_000)
    (tmp_path / "key").write_text(SECRET_KEY)
    assert run_age(encrypt(data), "--decrypt", "-i", tmp_path / "key") == data
    assert decrypt(run_age(data, "-r", OTHER_PUBLIC_KEY, "-r", PUBLIC_KEY)) == data
