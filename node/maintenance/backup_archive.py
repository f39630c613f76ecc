"""Write and unpack the tar file of a node's backup, without loading large files into memory.

Each unpacked file is checked against its SHA-256 in the archive's manifest, `backup.json`.
"""

import io
import os
import re
import tarfile
from collections.abc import Callable
from hashlib import sha256
from pathlib import Path
from typing import Final

import msgspec

from node import private_files
from node.errors import Refused

MANIFEST: Final = "backup.json"
_MOST_MANIFEST: Final = 1 << 24  # bytes, enough for 60,000 receipts
_MOST_SMALL: Final = 1 << 20  # bytes of any file except the database and receipts
DATABASE_FILE: Final = "folkmoot.db"
NODE_KEY_FILE: Final = "node.key"
ALLOWED_NAME: Final = re.compile(
    r"folkmoot\.db|node\.key|settings\.toml|people/[^/\x00]{1,200}\.key|gate/names\.json|hall/gate\.json"
    r"|receipts/[a-z2-7]{50,70}/\d{4}-\d\d-\d\d [a-z2-7]{50,70}-\d{1,9}(?:\.[a-z]{3,4})?",
    re.ASCII,
)
_RECEIPTS: Final = "receipts/"
_MOST_RECEIPT: Final = 1 << 25  # bytes; an attachment has at most half as many
GATE_FILES: Final = ("gate/names.json", "hall/gate.json")
"""The files with the names that a gate lends to halls, and with the gate through which this hall's phones connect.

Without them, a gate would lend its names to others again, and a hall would not find its phones. A gate is a public
server through which phones reach halls, the web servers of groups.
"""
_PIECE: Final = 1 << 20


class Manifest(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    format: str
    version: int
    made: int
    files: dict[str, str]


def write_archive(
    new: Path, file: Path, manifest: Manifest, found: dict[str, bytes], large: dict[str, Path], earlier: Path | None
) -> int:
    descriptor = os.open(new, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
    with os.fdopen(descriptor, "wb") as out:
        with tarfile.open(fileobj=out, mode="w", format=tarfile.PAX_FORMAT) as tar:
            seconds = manifest.made // 1000
            for name, data in {MANIFEST: msgspec.json.encode(manifest), **found}.items():
                tar.addfile(_entry(name, len(data), seconds), io.BytesIO(data))
            for name, path in large.items():
                with path.open("rb") as content:
                    tar.addfile(_entry(name, path.stat().st_size, seconds), content)
        out.flush()
        os.fsync(out.fileno())
    size = new.stat().st_size
    if earlier is not None:
        file.rename(earlier)
    new.replace(file)
    private_files.sync_folder(file.absolute().parent)
    return size


def _entry(name: str, size: int, seconds: int) -> tarfile.TarInfo:
    entry = tarfile.TarInfo(name)
    entry.size, entry.mode, entry.mtime = size, 0o600, seconds
    return entry


def hash_file(path: Path) -> str:
    digest = sha256()
    with path.open("rb") as file:
        while piece := file.read(_PIECE):
            digest.update(piece)
    return digest.hexdigest()


def is_receipt(name: str) -> bool:
    return name.startswith(_RECEIPTS)


def unpack_archive(file: Path, folder: Path, check: Callable[[Path, Manifest], None]) -> tuple[int, Manifest]:
    """Unpack the files of a backup into `folder`, and check each one.

    Return the backup's size in bytes, and its manifest.

    `check` may refuse the backup before its database is unpacked, which may be large, and comes last.
    """
    with file.open("rb") as begun:
        if not MANIFEST.encode().startswith(begun.read(len(MANIFEST))):
            raise _stranger(file)
    with file.open("rb") as opened, tarfile.open(fileobj=opened, mode="r:") as tar:
        manifest = read_manifest(tar.next(), tar, file)
        left = dict(manifest.files)
        while (entry := tar.next()) is not None:
            wanted = left.pop(entry.name, None)
            most = _MOST_RECEIPT if is_receipt(entry.name) else _MOST_SMALL
            small = entry.name == DATABASE_FILE or entry.size <= most
            content = tar.extractfile(entry) if wanted is not None and entry.isreg() and small else None
            if content is None:
                raise make_damaged_refusal(file)
            if entry.name == DATABASE_FILE:
                check(folder, manifest)
            private_files.create_folder((folder / entry.name).parent)
            target = folder / entry.name
            with os.fdopen(os.open(target, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "wb") as out:
                while piece := content.read(_PIECE):
                    out.write(piece)
                out.flush()
                os.fsync(out.fileno())
            if hash_file(target) != wanted:
                raise make_damaged_refusal(file)
        if left:
            raise make_damaged_refusal(file)
        if DATABASE_FILE not in manifest.files:
            check(folder, manifest)
        return file.stat().st_size, manifest


def read_manifest(entry: tarfile.TarInfo | None, tar: tarfile.TarFile, file: Path) -> Manifest:
    if entry is None or entry.name != MANIFEST or not entry.isreg() or entry.size > _MOST_MANIFEST:
        raise _stranger(file)
    content = tar.extractfile(entry)
    assert content is not None  # a regular file
    data = content.read()
    try:
        head = msgspec.json.decode(data)
        if type(head) is not dict or head.get("format") != "folkmoot backup":
            raise _stranger(file)
        if head.get("version") != choose_format_version(head.get("files")):
            raise Refused(
                "backup-version", f"{file} was made by a newer version of Folkmoot. Install that version to restore it."
            )
        manifest = msgspec.convert(head, Manifest)
    except (msgspec.MsgspecError, RecursionError) as fault:
        raise make_damaged_refusal(file) from fault
    if not all(ALLOWED_NAME.fullmatch(name) for name in manifest.files):
        raise make_damaged_refusal(file)
    return manifest


def choose_format_version(files: object) -> int:
    """Return the lowest version of the backup format that can contain these files.

    Older programs would report a gateway's files or copies of receipts as damage. A higher version makes them ask for
    an update instead.

    files: a dict whose keys are the file names. Anything else gives version 1.
    """
    if not isinstance(files, dict):
        return 1
    return 3 if any(map(is_receipt, files)) else 2 if any(name in files for name in GATE_FILES) else 1


def _stranger(file: Path) -> Refused:
    return Refused("backup", f"{file} is not a backup. Backups are made with 'moot backup'.")


def make_damaged_refusal(file: Path) -> Refused:
    return Refused("backup-damaged", f"{file} is damaged or incomplete. Copy it again from where you keep it.")
