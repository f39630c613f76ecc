from itertools import accumulate, pairwise, repeat
from types import SimpleNamespace

import pytest
import trio

from folkmoot.engine.p2p.dial_schedule import FIRST_DELAY, PeerRoute, compute_next_delay, compute_optional_delay
from folkmoot.engine.p2p.relay_search import RelaySearch
from folkmoot.support.dial_delay import MAX_DELAY
from folkmoot.support.isolated_tasks import IsolatedNursery

JITTER = 1.5
"""The largest random factor by which the wait before the next attempt to reach a peer is multiplied."""
MINUTE, HOUR, DAY = 60, 3600, 86_400


@pytest.mark.parametrize(
    ("ways", "after_a_minute", "after_ten", "after_an_hour"), [(1, 18, 60, 300), (50, 24, 66, 300), (250, 60, 150, 360)]
)
def test_absent_peers_are_dialled_at_growing_intervals(
    ways: int, after_a_minute: float, after_ten: float, after_an_hour: float
) -> None:
    waits = list(accumulate(repeat(ways, 4000), compute_next_delay, initial=FIRST_DELAY))
    tries = list(accumulate(waits))

    def longest(away: float) -> float:
        """Return the longest wait in seconds before redialling a peer that returns after `away` seconds."""
        return JITTER * next(wait for wait, at in zip(waits, tries, strict=True) if at > away)

    assert all(one <= other for one, other in pairwise(waits))
    assert longest(MINUTE) <= after_a_minute
    assert longest(10 * MINUTE) <= after_ten
    assert longest(HOUR) <= after_an_hour
    assert longest(10 * DAY) == JITTER * MAX_DELAY
    assert sum(at < DAY for at in tries) < 400, "on the first day; later one in five minutes"


def test_addresses_are_listed_once_in_the_order_of_trust() -> None:
    route = PeerRoute({"roll": ("/a", "/b"), "mdns": ("/c",), "person": ("/b",)})
    assert route.list_addresses() == ("/b", "/a", "/c")


@pytest.mark.trio
async def test_relays_are_queried_again_soon_if_the_roll_changes_during_a_query(autojump_clock: object) -> None:
    """Otherwise a new member who is reachable only through a relay would wait until the next regular query."""
    happened: list[str] = []

    async def answer(_: bytes) -> frozenset[bytes]:
        happened.append("asked")
        if len(happened) == 20:  # the interval is long by now
            search.ask_soon()
            nursery.start_soon(later)
        return frozenset()

    async def later() -> None:
        await trio.sleep(MAX_DELAY / 4)
        happened.append("long after")
        nursery.cancel_scope.cancel()

    relay = SimpleNamespace(list_relays=lambda: [b"relay"], fetch_reachable_peers=answer)
    search = RelaySearch(relay, lambda: {b"missing"}, print, lambda: 0.5)
    async with trio.open_nursery() as nursery:
        nursery.start_soon(search.run, IsolatedNursery(nursery, "peers"))
    assert happened[20] == "asked"


@pytest.mark.parametrize("peers", [4, 30, 500])
def test_members_that_cannot_be_dialled_cost_at_most_one_attempt_a_minute(peers: int) -> None:
    waits = list(accumulate(repeat(peers, 10), compute_optional_delay, initial=FIRST_DELAY))
    assert waits[:3] == [0.5, 2, 8]
    assert waits[-1] == max(30, peers) * MINUTE
