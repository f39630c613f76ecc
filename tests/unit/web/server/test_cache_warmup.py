"""Tests of loading a council's texts in advance, so that the first search does not wait for the disk."""

from typing import Any

import pytest
import trio
from trio.testing import MockClock

from folkmoot.web.search_index import SearchIndex
from folkmoot.web.server.cache_warmup import keep_caches_warm
from tests.support.nodes.council_on_node import ADA, BEN, CouncilOnNode
from tests.support.nodes.proposals_on_node import hall

__all__ = ["hall"]

pytestmark = pytest.mark.trio


async def test_searches_read_no_texts_from_disk_once_the_cache_is_warm(
    hall: CouncilOnNode, autojump_clock: MockClock, monkeypatch: pytest.MonkeyPatch, nursery: Any
) -> None:
    index, service = SearchIndex(), hall.service
    bins = hall.world.proposal(ADA, "Bins", "By the door.")
    await hall.settle()

    def search(query: str) -> list[bytes]:
        """Return the ids of the matching texts, and fail if the search reads any text from disk."""
        with monkeypatch.context() as patch:
            patch.setattr(service, "list_texts", lambda *_: pytest.fail("somebody waits while texts are read"))
            return [one.id for one in index.search(service, [hall.council], query)]

    nursery.start_soon(keep_caches_warm, service, index)
    await trio.sleep(10)
    assert search("door") == [bins]
    hall.world.say(BEN, "comment.write", {"on": bins, "text": 0}, (bins,), texts=("Behind the door, too.",))
    await hall.settle()
    await trio.sleep(10)
    assert len(search("door")) == 2
