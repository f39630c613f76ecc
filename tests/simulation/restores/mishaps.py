"""What worn disks and careless hands do to the data folder of a stopped node. Each does nothing without a target."""

import json
import shutil
import sqlite3
from contextlib import closing
from pathlib import Path
from random import Random

from .record import DATABASE, UNREADABLE, has_database


def lose_folder(home: Path, chance: Random) -> None:
    shutil.rmtree(home)


def lose_database(home: Path, chance: Random) -> None:
    for file in home.glob(f"{DATABASE}*"):
        file.unlink()


def destroy_database(home: Path, chance: Random) -> None:
    lose_database(home, chance)
    (home / DATABASE).touch(0o600)
    (home / DATABASE).write_bytes(chance.choice([b"", UNREADABLE]))


def damage_operation(home: Path, chance: Random) -> None:
    _damage_row(home, chance, "operations", "raw")


def damage_text(home: Path, chance: Random) -> None:
    _damage_row(home, chance, "contents", "data")


def lose_file(home: Path, chance: Random) -> None:
    if files := _list_files(home):
        chance.choice(files).unlink()


def empty_file(home: Path, chance: Random) -> None:
    if files := _list_files(home):
        chance.choice(files).write_bytes(b"")


def damage_key(home: Path, chance: Random) -> None:
    """Change one letter of a person's key, so that the file still looks right."""
    if files := sorted(file for file in home.glob("people/*.key") if file.stat().st_size):
        file = chance.choice(files)
        box = json.loads(file.read_text())["box"]
        letter = "b" if box[0] == "a" else "a"
        file.write_text(file.read_text().replace(box, letter + box[1:]))


def _list_files(home: Path) -> list[Path]:
    return sorted(file for pattern in ("node.key", "people/*.key", "receipts/*/*.pdf") for file in home.glob(pattern))


def _damage_row(home: Path, chance: Random, table: str, column: str) -> None:
    if not has_database(home):
        return
    with closing(sqlite3.connect(home / DATABASE)) as database, database:
        if rows := database.execute(f"select rowid, {column} from {table} order by rowid").fetchall():
            row, data = chance.choice(rows)
            damaged = bytearray(data)
            damaged[len(data) // 2] ^= 1
            database.execute(f"update {table} set {column} = ? where rowid = ?", (damaged, row))


MISHAPS = {
    mishap.__name__: mishap
    for mishap in (
        lose_folder,
        lose_database,
        destroy_database,
        damage_operation,
        damage_text,
        lose_file,
        empty_file,
        damage_key,
    )
}
