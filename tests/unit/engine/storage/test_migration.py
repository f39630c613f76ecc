"""Tests of data folders of earlier versions: their databases stay readable for ever, and are upgraded completely or not
at all.
"""

import shutil
import sqlite3
from contextlib import closing
from pathlib import Path

import pytest

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.storage import database
from folkmoot.engine.storage.store import Store
from folkmoot.errors import Refused
from tests.support.councils.small_councils import Person, World, small_charter

FOLDER = Path(__file__).parents[3] / "vectors"
ADA = Person("Ada")


def build_version_1_world() -> World:
    """Return the council whose operations are in the first version's database in the test vectors."""
    world = World(charter=small_charter(rules=["folkmoot/1"]))
    world.proposal(ADA)
    world.admit(Person("Ben"), ADA)
    return world


def read_schema_version(path: Path) -> int:
    with closing(sqlite3.connect(path)) as db:
        found = db.execute("pragma user_version").fetchone()[0]
    assert isinstance(found, int)
    return found


def test_version_1_database_is_read(tmp_path: Path) -> None:
    path = tmp_path / "folkmoot.db"
    shutil.copy(FOLDER / "store-1.db", path)
    world = build_version_1_world()
    service = CouncilService(Store(path), lambda: 0, ADA.node, world.teller.key)
    assert service.load() == len(world.said)
    assert service.get_council(world.council.id).digest() == world.council.digest()
    assert service.petnames() == {ADA.key: "mother"}
    content = service.find_attachment(world.council.id, world.said[1].operation.id, 1)
    assert content is not None
    assert content.data == b"Buy a stove."


def test_newer_schema_keeps_existing_data(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    path = tmp_path / "folkmoot.db"
    shutil.copy(FOLDER / "store-1.db", path)
    steps = (*database._SCHEMA, "create table songs (name text); insert into songs values ('one');")
    monkeypatch.setattr(database, "_SCHEMA", steps)
    Store(path).close()
    assert read_schema_version(path) == len(steps)
    service = CouncilService(Store(path), lambda: 0, ADA.node)
    assert service.load() == len(build_version_1_world().said)
    Store(path).close()  # the step must not run again
    with closing(sqlite3.connect(path)) as db:
        assert db.execute("select * from songs").fetchall() == [("one",)]
    # The earlier version refuses the newer database, and says what to do.
    monkeypatch.setattr(database, "_SCHEMA", steps[:-1])
    with pytest.raises(Refused, match=r"written by a newer version of Folkmoot\. Install that version again"):
        Store(path)


def test_a_step_that_fails_leaves_the_database_as_it_was(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    path = tmp_path / "folkmoot.db"
    shutil.copy(FOLDER / "store-1.db", path)
    steps = database._SCHEMA
    monkeypatch.setattr(
        database, "_SCHEMA", (*steps, "create table songs (name text); insert into nowhere values (1);")
    )
    with pytest.raises(Refused, match="cannot be used"):
        Store(path)
    monkeypatch.setattr(database, "_SCHEMA", steps)
    assert read_schema_version(path) == len(steps)
    service = CouncilService(Store(path), lambda: 0, ADA.node)
    assert service.load() == len(build_version_1_world().said)
    with closing(sqlite3.connect(path)) as db:
        assert not db.execute("select * from sqlite_master where name = 'songs'").fetchall()
