"""Carry `payers.json` in a backup's database, since version 0.4.0 refuses a backup with an unknown file."""

from contextlib import closing
from pathlib import Path
from typing import Final

import msgspec

from node.engine.home.payers_file import MAX_PAYERS, PAYERS_FILE
from node.engine.storage.store import Store
from node.support import private_files

_FACT: Final = "backed-up payers"


def pack_payers(home: Path, database: Path) -> None:
    """Save the payers of a data folder in `database`, the copy for a backup."""
    payers = _read_payers(home)
    with closing(Store(database)) as store:
        store.save_fact(_FACT, msgspec.json.encode(payers) if payers else None)
        store.prepare_move()


def unpack_payers(home: Path, database: Path) -> bool:
    """Move the payers out of a backup's unpacked database, and return whether the data folder lacks any.

    If so, a file beside `database` has those of both. The data folder's accounts take precedence.
    """
    with closing(Store(database)) as store:
        saved = _decode(store.load_fact(_FACT))
        store.save_fact(_FACT, None)
    present = _read_payers(home)
    lost = _select_lost(saved, present)
    if lost:
        private_files.write(database.with_name(PAYERS_FILE), msgspec.json.encode(lost | present))
    return bool(lost)


def has_lost_payers(older: Store, newer: Store) -> bool:
    """Return whether the database of a backup lacks payers of an earlier one."""
    return bool(_select_lost(_decode(older.load_fact(_FACT)), _decode(newer.load_fact(_FACT))))


def _select_lost(saved: dict[str, str], present: dict[str, str]) -> dict[str, str]:
    if len(present) >= MAX_PAYERS:
        return {}
    return {payer: account for payer, account in saved.items() if payer not in present}


def _read_payers(home: Path) -> dict[str, str]:
    path = home / PAYERS_FILE
    return _decode(path.read_bytes()) if path.is_file() else {}


def _decode(data: bytes | None) -> dict[str, str]:
    try:
        return msgspec.json.decode(data or b"{}", type=dict[str, str])
    except (msgspec.MsgspecError, UnicodeDecodeError):
        return {}  # Imports of bank statements ignore a damaged file too.
