"""Carry the answers that imports remember in a backup's database, since older versions refuse an unknown file."""

from contextlib import closing
from pathlib import Path

import msgspec

from folkmoot.engine.home.import_answers import MAX_ANSWERS
from folkmoot.engine.storage.store import Store
from folkmoot.support import private_files


def pack_answers(home: Path, database: Path) -> None:
    """Save the answers of a data folder in `database`, the copy for a backup."""
    with closing(Store(database)) as store:
        for name in MAX_ANSWERS:
            answers = _read_answers(home / name)
            store.save_fact(_name_fact(name), msgspec.json.encode(answers) if answers else None)
        store.prepare_move()


def unpack_answers(home: Path, database: Path) -> list[str]:
    """Move the answers out of a backup's unpacked database, and return the names of the files that lack any in `home`.

    For each, a file beside `database` has the answers of both. Those of the data folder take precedence.
    """
    names = []
    with closing(Store(database)) as store:
        for name in MAX_ANSWERS:
            present = _read_answers(home / name)
            if lost := _select_lost(name, _load_answers(store, name), present):
                private_files.write(database.with_name(name), msgspec.json.encode(lost | present))
                names.append(name)
            store.save_fact(_name_fact(name), None)
    return names


def list_lost_answers(older: Store, newer: Store) -> list[str]:
    """Return the names of the files of which the database of a backup lacks answers that an earlier one has."""
    return [name for name in MAX_ANSWERS if _select_lost(name, _load_answers(older, name), _load_answers(newer, name))]


def _select_lost(name: str, saved: dict[str, str], present: dict[str, str]) -> dict[str, str]:
    if len(present) >= MAX_ANSWERS[name]:
        return {}
    return {question: answer for question, answer in saved.items() if question not in present}


def _name_fact(name: str) -> str:
    return f"backed-up {name.removesuffix('.json')}"


def _load_answers(store: Store, name: str) -> dict[str, str]:
    return _decode(store.load_fact(_name_fact(name)))


def _read_answers(path: Path) -> dict[str, str]:
    return _decode(path.read_bytes()) if path.is_file() else {}


def _decode(data: bytes | None) -> dict[str, str]:
    try:
        return msgspec.json.decode(data or b"{}", type=dict[str, str])
    except (msgspec.MsgspecError, UnicodeDecodeError):
        return {}  # Imports of bank statements ignore a damaged file too.
