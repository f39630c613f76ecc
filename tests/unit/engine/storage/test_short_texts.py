"""Tests of the store's in-memory cache of short texts, which must drop erased ones."""

from pathlib import Path

import pytest

from folkmoot.engine.storage.store import AttachmentLocation, SavedAttachment, Store, StoreBatch
from folkmoot_protocol.log.operation import Content

NO = "✗"


@pytest.fixture
def store(tmp_path: Path) -> Store:
    return Store(tmp_path / "folkmoot.db")


def save_texts(store: Store, **texts: str) -> dict[str, AttachmentLocation]:
    """Save each text as an attachment of a different operation. Return where each is stored, by name."""
    places = dict(zip(texts, (AttachmentLocation(row, 1) for row in store.reserve_rows(len(texts))), strict=True))
    store.save(
        StoreBatch(contents=[SavedAttachment(places[name], Content(bytes(16), texts[name].encode())) for name in texts])
    )
    return places


@pytest.mark.parametrize("early", [True, False])
def test_objections_are_found_whenever_they_arrived(store: Store, early: bool) -> None:
    if early:
        assert store.list_rows_by_prefix(NO) == set()
    places = save_texts(store, no="✗ Too dear", blank="\n  ✗", yes="Yes ✗", long=NO + "x" * 20_000)
    assert store.list_rows_by_prefix(NO) == {places["no"].row, places["blank"].row}


def test_erased_texts_are_dropped_from_memory(store: Store) -> None:
    places = save_texts(store, one="✗ One", other="✗ Other", third="✗ Third")
    assert [store.find_attachment(place) is not None for place in places.values()] == [True] * 3
    assert len(store.list_rows_by_prefix(NO)) == 3
    store.save(StoreBatch(erased={places["one"]}))
    store.save(StoreBatch(dropped=[places["other"].row]))
    assert [store.find_attachment(place) is not None for place in places.values()] == [False, False, True]
    assert store.list_rows_by_prefix(NO) == {places["third"].row}


def test_text_cache_is_bounded(store: Store, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("folkmoot.engine.storage.store._MAX_CACHED_TEXTS", 2)
    places = save_texts(store, **{f"t{number}": f"{number}" for number in range(5)})
    for _ in range(2):
        assert [found.data for place in places.values() if (found := store.find_attachment(place))] == [
            b"0",
            b"1",
            b"2",
            b"3",
            b"4",
        ]
        assert len(store._short_texts) <= 2
