"""Write and unpack the tar file of a node's backup, without loading large files into memory.

Each unpacked file is checked against its SHA-256 in the archive's manifest, `backup.json`.
"""

import io
import os
import re
import tarfile
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from hashlib import sha256
from pathlib import Path
from typing import BinaryIO, Final

import msgspec

from folkmoot.errors import Refused
from folkmoot.runtime.maintenance.backup_encryption import (
    DecryptingReader,
    EncryptingWriter,
    Secret,
    is_encrypted,
    make_damaged_refusal,
)
from folkmoot.support import private_files
from folkmoot.support.system import move_into_place, sync_file

MANIFEST: Final = "backup.json"
FORMAT_VERSION: Final = 3
"""The version of new backups. Earlier versions differ only in having fewer kinds of files."""
_MAX_MANIFEST_BYTES: Final = 1 << 24  # Enough for 60,000 receipts.
_MAX_SMALL_FILE_BYTES: Final = 1 << 20  # Applies to every file except the database and receipts.
DATABASE_FILE: Final = "folkmoot.db"
NODE_KEY_FILE: Final = "node.key"
SETTINGS_FILE: Final = "settings.toml"
ALLOWED_NAME: Final = re.compile(
    r"folkmoot\.db|node\.key|settings\.toml|people/[^/\x00]{1,200}\.key|gate/names\.json|hall/gate\.json"
    r"|receipts/[a-z2-7]{50,70}/\d{4}-\d\d-\d\d [a-z2-7]{50,70}-\d{1,9}(?:\.[a-z]{3,4})?",
    re.ASCII,
)
_RECEIPTS_PREFIX: Final = "receipts/"
_MAX_RECEIPT_BYTES: Final = 1 << 25  # An attachment is at most half this size.
GATE_FILES: Final = ("gate/names.json", "hall/gate.json")
"""The files with the names that a gate lends to halls, and with the gate through which this hall's phones connect.

Without them, a gate would lend its names to others again, and a hall would not find its phones. A gate is a public
server through which phones reach halls, the web servers of groups.
"""
_CHUNK_BYTES: Final = 1 << 20


class Manifest(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    format: str
    version: int
    made: int
    files: dict[str, str]


def write_archive(
    temporary: Path,
    file: Path,
    manifest: Manifest,
    small_files: dict[str, bytes],
    large_files: dict[str, Path],
    earlier: Path | None,
    secret: Secret | None,
) -> int:
    descriptor = os.open(temporary, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
    with os.fdopen(descriptor, "wb") as out:
        writer = None if secret is None else EncryptingWriter(out, secret)
        with tarfile.open(fileobj=writer or out, mode="w", format=tarfile.PAX_FORMAT) as tar:
            seconds = manifest.made // 1000
            for name, data in {MANIFEST: msgspec.json.encode(manifest), **small_files}.items():
                tar.addfile(_make_tar_info(name, len(data), seconds), io.BytesIO(data))
            for name, path in large_files.items():
                with path.open("rb") as content:
                    tar.addfile(_make_tar_info(name, path.stat().st_size, seconds), content)
        if writer is not None:
            writer.finish()
        out.flush()
        sync_file(out.fileno())
    size = temporary.stat().st_size
    if earlier is not None:
        try:
            earlier.hardlink_to(file)  # An interruption then leaves a backup under the usual name.
        except OSError:  # Most USB sticks have no hard links.
            file.rename(earlier)
    move_into_place(temporary, file)
    private_files.sync_folder(file.absolute().parent)
    return size


def _make_tar_info(name: str, size: int, seconds: int) -> tarfile.TarInfo:
    entry = tarfile.TarInfo(name)
    entry.size = size
    entry.mode = 0o600
    entry.mtime = seconds
    return entry


def hash_file(path: Path) -> str:
    digest = sha256()
    with path.open("rb") as file:
        while chunk := file.read(_CHUNK_BYTES):
            digest.update(chunk)
    return digest.hexdigest()


def is_receipt(name: str) -> bool:
    return name.startswith(_RECEIPTS_PREFIX)


@contextmanager
def open_archive(file: Path, secret: Secret | None) -> Iterator[tarfile.TarFile]:
    """Open a backup's tar archive. Raise `Refused` if it is none, or is encrypted and `secret` does not open it."""
    with file.open("rb") as opened:
        content: BinaryIO = opened
        if is_encrypted(file):
            if secret is None:
                raise Refused("backup-passphrase", f"{file} is encrypted, and needs its passphrase or its secret key.")
            content = io.BufferedReader(DecryptingReader(opened, secret, str(file)))
        if not MANIFEST.encode().startswith(content.read(len(MANIFEST))):
            raise _make_not_backup_refusal(file)
        content.seek(0)
        with tarfile.open(fileobj=content, mode="r:") as tar:
            yield tar


def unpack_archive(
    file: Path, folder: Path, check: Callable[[Path, Manifest], None], passphrase: bytes | None = None
) -> tuple[int, Manifest]:
    """Unpack the files of a backup into `folder`, and verify each against its hash in the backup's manifest.

    Return the backup's size in bytes, and the manifest.

    check: may refuse the backup by raising. It is called before the database, the last and often large file, is
        unpacked.
    """
    with open_archive(file, passphrase) as tar:
        manifest = read_manifest(tar.next(), tar, file)
        remaining = dict(manifest.files)
        while (entry := tar.next()) is not None:
            digest = remaining.pop(entry.name, None)
            max_bytes = _MAX_RECEIPT_BYTES if is_receipt(entry.name) else _MAX_SMALL_FILE_BYTES
            fits = entry.name == DATABASE_FILE or entry.size <= max_bytes
            content = tar.extractfile(entry) if digest is not None and entry.isreg() and fits else None
            if content is None:
                raise make_damaged_refusal(file)
            if entry.name == DATABASE_FILE:
                check(folder, manifest)
            private_files.create_folder((folder / entry.name).parent)
            target = folder / entry.name
            with os.fdopen(os.open(target, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "wb") as out:
                while chunk := content.read(_CHUNK_BYTES):
                    out.write(chunk)
                out.flush()
                sync_file(out.fileno())
            if hash_file(target) != digest:
                raise make_damaged_refusal(file)
        if remaining:
            raise make_damaged_refusal(file)
        if DATABASE_FILE not in manifest.files:
            check(folder, manifest)
        return file.stat().st_size, manifest


def read_manifest(entry: tarfile.TarInfo | None, tar: tarfile.TarFile, file: Path) -> Manifest:
    if entry is None or entry.name != MANIFEST or not entry.isreg() or entry.size > _MAX_MANIFEST_BYTES:
        raise _make_not_backup_refusal(file)
    content = tar.extractfile(entry)
    assert content is not None  # The entry is a regular file.
    data = content.read()
    try:
        raw = msgspec.json.decode(data)
        if type(raw) is not dict or raw.get("format") != "folkmoot backup":
            raise _make_not_backup_refusal(file)
        if raw.get("version") not in range(1, FORMAT_VERSION + 1):
            raise Refused(
                "backup-version", f"{file} was made by a newer version of Folkmoot. Install that version to restore it."
            )
        manifest = msgspec.convert(raw, Manifest)
    except (msgspec.MsgspecError, RecursionError) as error:
        raise make_damaged_refusal(file) from error
    if not all(ALLOWED_NAME.fullmatch(name) for name in manifest.files):
        raise make_damaged_refusal(file)
    return manifest


def read_small_file(tar: tarfile.TarFile, name: str) -> bytes:
    """Return a file of a backup, such as a key file. Empty if it is missing or too large."""
    for entry in tar:
        if entry.name == name and entry.isreg() and entry.size <= _MAX_SMALL_FILE_BYTES:
            content = tar.extractfile(entry)
            assert content is not None  # The entry is a regular file.
            return content.read()
    return b""


def _make_not_backup_refusal(file: Path) -> Refused:
    return Refused("backup", f"{file} is not a backup. Backups are made with 'moot backup'.")


def make_unwritable_refusal(file: Path, error: OSError) -> Refused:
    if isinstance(error, FileNotFoundError):
        message = f"There is no folder {file.absolute().parent}, so nothing was written. If it is on a USB stick, check that the stick is plugged in, and what its folder is called."
        return Refused("file", message)
    return Refused("file", f"{file} cannot be written ({error.strerror}). Nothing was changed.")


@contextmanager
def open_folder_beside(file: Path) -> Iterator[Path]:
    """Create a private folder on the same disk as `file`, and delete it when the context ends."""
    with ExitStack() as stack:
        try:
            folder = stack.enter_context(private_files.open_temporary_folder(file.absolute().parent))
        except OSError as error:
            raise make_unwritable_refusal(file, error) from error
        yield folder
