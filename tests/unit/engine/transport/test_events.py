"""Tests of events about a node's connections: those that wait take limited space, and the final state is never lost."""

import pytest
import trio
import trio.testing

from folkmoot.engine.transport.events import Connected, Disconnected, Discovered, Event, EventBus, EventStream

pytestmark = pytest.mark.trio


async def drain_events(events: EventStream) -> list[Event]:
    events.close()
    return [event async for event in events]


async def test_events_arrive_in_order() -> None:
    events = EventStream([Connected(b"a", "here")])
    events.add(Connected(b"b", "there"))
    assert await drain_events(events) == [Connected(b"a", "here"), Connected(b"b", "there")]


async def test_a_peer_that_disconnected_before_it_was_noticed_is_not_reported() -> None:
    events = EventStream([])
    for number in range(10_000):
        events.add(Connected(number.to_bytes(2, "big"), "x"))
        events.add(Disconnected(number.to_bytes(2, "big")))
    events.add(Connected(b"stays", "x"))
    assert await drain_events(events) == [Connected(b"stays", "x")]


async def test_a_peer_that_reconnects_is_reported_again() -> None:
    events = EventStream([Connected(b"a", "x")])
    assert await anext(events) == Connected(b"a", "x")
    events.add(Disconnected(b"a"))
    events.add(Connected(b"a", "y"))
    assert await anext(events) == Connected(b"a", "y")
    events.add(Disconnected(b"a"))
    assert await drain_events(events) == [Disconnected(b"a")]


async def test_only_the_newest_discoveries_stay_queued() -> None:
    events = EventStream([Connected(b"a", "x")])
    for number in range(1000):
        events.add(Discovered(number.to_bytes(2, "big"), ()))
    first, *found = await drain_events(events)
    assert first == Connected(b"a", "x"), "they push nothing else out"
    assert [event.peer for event in found] == [number.to_bytes(2, "big") for number in range(744, 1000)]


async def test_late_listeners_get_the_earlier_discoveries() -> None:
    board = EventBus()
    for number in range(300):
        board.publish(Discovered(number.to_bytes(2, "big"), ("old",)))
    board.publish(Discovered(bytes(1) + bytes([200]), ("new",)))
    found = await drain_events(board.subscribe([Connected(b"a", "x")]))
    assert found[0] == Connected(b"a", "x")
    assert found[-1] == Discovered(bytes(1) + bytes([200]), ("new",))
    assert len(found) == 257


async def test_subscriber_waits_for_the_next_event() -> None:
    board = EventBus()
    events = board.subscribe([])
    async with trio.open_nursery() as nursery:
        got: list[Event] = []

        async def collect() -> None:
            got.extend([event async for event in events])

        nursery.start_soon(collect)
        await trio.testing.wait_all_tasks_blocked()
        board.publish(Connected(b"b", "x"))
        await trio.testing.wait_all_tasks_blocked()
        board.close()
    assert got == [Connected(b"b", "x")]
    assert [event async for event in board.subscribe([])] == []


async def test_garbage_collected_subscriber_is_removed() -> None:
    board = EventBus()
    events = board.subscribe([])
    assert len(board._listeners) == 1
    del events
    board.publish(Disconnected(b"a"))
    assert len(board._listeners) == 0
