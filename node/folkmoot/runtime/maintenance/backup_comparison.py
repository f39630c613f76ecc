"""Find what would be lost if a new backup replaced an earlier one."""

import shutil
import tarfile
from collections.abc import Iterator
from contextlib import closing
from hashlib import sha256
from pathlib import Path
from typing import Final

from folkmoot.engine.home.keystore import find_key_owner, has_same_keys
from folkmoot.engine.storage.store import Store
from folkmoot.errors import Refused, StoreFailed
from folkmoot.runtime.hosting.saved_lists import SavedLists, find_newer_facts
from folkmoot.runtime.hosting.start_link import LINK_FACT
from folkmoot.runtime.maintenance.backup_answers import list_lost_answers
from folkmoot.runtime.maintenance.backup_archive import (
    DATABASE_FILE,
    SETTINGS_FILE,
    Manifest,
    hash_file,
    is_receipt,
    open_archive,
    open_folder_beside,
    read_manifest,
    read_small_file,
)
from folkmoot.runtime.maintenance.backup_encryption import Secret
from folkmoot.runtime.maintenance.lost_records import find_lost_records
from folkmoot.runtime.maintenance.repair import REPAIR_FACT

DAMAGED_PARTS: Final = "damaged parts that could not be compared"
_EMPTY_DIGEST: Final = sha256().hexdigest()


def list_losses(
    file: Path, secret: Secret | None, new: Manifest, small_files: dict[str, bytes], database: Path
) -> tuple[str, ...]:
    """Describe what only the backup `file` has, in phrases such as `2 operations`. Raise `OSError` if a disk fails.

    If damage prevents the comparison, the last phrase is `DAMAGED_PARTS`.

    new, small_files, database: the parts of the new backup. The earlier database is unpacked beside `database`.
    """
    losses: list[str] = []
    try:
        with open_archive(file, secret) as tar, open_folder_beside(database) as folder:
            old = read_manifest(tar.next(), tar, file)
            losses += _compare_manifests(old, new)
            losses += _compare_keys(tar, old, small_files)
            if _unpack_database(tar, old, folder / DATABASE_FILE):
                losses += _compare_databases(folder / DATABASE_FILE, database)
            elif DATABASE_FILE in old.files:
                losses.append(DAMAGED_PARTS)
    except tarfile.TarError:
        losses.append(DAMAGED_PARTS)
    except Refused as refused:
        if refused.rule != "backup-damaged":
            raise
        losses.append(DAMAGED_PARTS)
    return tuple(losses)


def _compare_manifests(old: Manifest, new: Manifest) -> Iterator[str]:
    if _has_settings(old) and not _has_settings(new):
        yield SETTINGS_FILE
    changed = [name for name, digest in old.files.items() if digest not in (new.files.get(name), _EMPTY_DIGEST)]
    yield from _describe_count(sum(map(is_receipt, changed)), "receipt", "receipts")


def _has_settings(manifest: Manifest) -> bool:
    return manifest.files.get(SETTINGS_FILE, _EMPTY_DIGEST) != _EMPTY_DIGEST


def _compare_keys(tar: tarfile.TarFile, old: Manifest, small_files: dict[str, bytes]) -> Iterator[str]:
    present = [data for name, data in small_files.items() if name.startswith("people/")]
    for name in old.files:
        if name.startswith("people/"):
            saved = read_small_file(tar, name)
            if find_key_owner(saved) is not None and not any(has_same_keys(saved, data) for data in present):
                yield f"another version of {name}" if name in small_files else name


def _unpack_database(tar: tarfile.TarFile, manifest: Manifest, target: Path) -> bool:
    """Write a backup's database to `target`, and return whether it has an intact one."""
    entry = next((entry for entry in tar if entry.name == DATABASE_FILE and entry.isreg()), None)
    content = None if entry is None else tar.extractfile(entry)
    if content is None:
        return False
    with target.open("xb") as out:
        shutil.copyfileobj(content, out)
    return hash_file(target) == manifest.files.get(DATABASE_FILE)


def _compare_databases(old: Path, new: Path) -> list[str]:
    if not new.exists():
        return [DATABASE_FILE]
    try:
        with closing(Store(old)) as older, closing(Store(new)) as newer:
            return [*_compare_records(older, newer), *_compare_lists(older, newer)]
    except (Refused, StoreFailed):  # For example, a newer version wrote it.
        return ["a database that could not be compared"]


def _compare_records(older: Store, newer: Store) -> Iterator[str]:
    lost = find_lost_records(older, newer)
    yield from _describe_count(len(lost.operations), "operation", "operations")
    yield from _describe_count(len(lost.attachments), "text or attachment", "texts or attachments")
    arrivals = older.load_receipts().keys() - newer.load_receipts().keys() - lost.operations
    if arrivals or older.list_signed_epochs() - newer.list_signed_epochs():
        yield "records of this counting computer"
    # People remove such names on purpose, which leaves no trace.
    was_repaired = older.load_fact(REPAIR_FACT) != newer.load_fact(REPAIR_FACT)
    if was_repaired and older.petnames().keys() - newer.petnames().keys():
        yield "names that you gave people"
    for name in list_lost_answers(older, newer):
        yield f"entries of {name}"


def _compare_lists(older: Store, newer: Store) -> Iterator[str]:
    facts = find_newer_facts(SavedLists(newer), SavedLists(older))
    if "gate names" in facts:
        yield "changes to the names that this gate lends"
    if "rooms" in facts or "refused councils" in facts:
        yield "changes to the list of hosted councils"
    elif LINK_FACT in facts:
        yield "a newer link for starting a council"


def _describe_count(count: int, singular: str, plural: str) -> Iterator[str]:
    if count:
        yield f"{count} {singular if count == 1 else plural}"
