"""Tests of the link with which groups start a hosted council."""

from contextlib import closing
from pathlib import Path

from folkmoot.engine.storage.store import Store
from folkmoot.runtime.hosting.start_link import StartLink


def test_the_link_stays_until_it_is_replaced(tmp_path: Path) -> None:
    with closing(Store(tmp_path / "store.db")) as store:
        link = StartLink(store)
        old = link.path.removeprefix("/start/")
        assert link.matches(old)
        assert not any(link.matches(text) for text in ("", old[:-1], f"{old}x", "é"))
        assert StartLink(store).path == link.path, "after a restart"
        link.replace()
        assert not link.matches(old)
        assert StartLink(store).path == link.path != f"/start/{old}"
