"""Tests of archives of old texts in a council's log.

A later text replaces the one at the same position, and only the member who opened an archive adds to it.
"""

from collections.abc import Sequence

import pytest

from folkmoot_protocol.council.operations import kinds
from folkmoot_protocol.council.operations.archives import ARCHIVE_KINDS
from tests.attacks.councils import copy_council, found_with_members, membership
from tests.support.councils.small_councils import Person, World

ADA, BEN = Person("Ada"), Person("Ben")


def open_archive(world: World, who: Person = ADA) -> bytes:
    return world.say(who, "archive.open", {"title": 0}, texts=("Minutes",))


def add_pages(
    world: World, who: Person, on: bytes, pages: Sequence[tuple[int, int, str | None]], texts: int | None = None
) -> bytes:
    written = tuple(f"text {index}" for index in range(len(pages) if texts is None else texts))
    body = {"on": on, "texts": list(range(len(written))), "pages": [list(one) for one in pages]}
    return world.say(who, "archive.add", body, (on,), texts=written)


def test_a_later_text_replaces_the_one_at_the_same_position() -> None:
    world = found_with_members("Ben")[0]
    archive = open_archive(world)
    first = add_pages(world, ADA, archive, [(0, 0, "1987-03-01"), (0, 1, "1987-03-01")])
    second = add_pages(world, ADA, archive, [(0, 1, "1987-03-02"), (1, 0, None)])
    stored = world.council.archives.find(archive)
    assert stored is not None
    assert stored.by == membership(world, ADA)
    assert {position: (one.operation, one.text, one.day) for position, one in stored.pages.items()} == {
        (0, 0): (first, 0, "1987-03-01"),
        (0, 1): (second, 0, "1987-03-02"),
        (1, 0): (second, 1, None),
    }
    assert world.council.archives.find(first) is None
    assert [one.id for one in world.council.archives.all()] == [archive]


def test_only_the_opener_adds_to_an_archive() -> None:
    world = found_with_members("Ben")[0]
    archive = open_archive(world)
    added = add_pages(world, ADA, archive, [(0, 0, None)])
    for wrong, rule in (
        (add_pages(world, BEN, archive, [(1, 0, None)]), "archive-whose"),
        (add_pages(world, ADA, archive, [(1, 0, None)], texts=2), "archive-pages"),
        (add_pages(world, ADA, added, [(1, 0, None)]), "archive"),
    ):
        assert world.council.without_effect[wrong].rule == rule
    stored = world.council.archives.find(archive)
    assert stored is not None
    assert len(stored.pages) == 1


def test_a_program_without_archives_has_the_same_state(monkeypatch: pytest.MonkeyPatch) -> None:
    world = found_with_members("Ben")[0]
    add_pages(world, ADA, open_archive(world), [(0, 0, None)])
    for kind in ARCHIVE_KINDS:
        monkeypatch.delitem(kinds.OPERATION_KINDS, kind)
    older = copy_council(world)
    assert older.digest() == world.council.digest()
    assert (list(older.items), older.archives.operations) == (list(world.council.items), {})
