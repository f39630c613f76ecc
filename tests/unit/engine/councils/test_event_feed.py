import pytest
import trio
import trio.testing

from folkmoot.engine.councils.event_feed import CouncilEvent, EventFeed, MissedEvents
from folkmoot_protocol.council.operation_outcomes import EpochEntered, OperationAdded
from folkmoot_protocol.ids import Digest, OperationId

pytestmark = pytest.mark.trio


def make_event(n: int) -> OperationAdded:
    return OperationAdded(OperationId(b"%032d" % n), "merge", None)


async def test_each_subscriber_gets_its_own_events() -> None:
    feed = EventFeed()
    with feed.subscribe(None) as everything, feed.subscribe(b"a") as one:
        feed.publish([(b"a", [make_event(1)])])
        feed.publish([(b"b", [make_event(2)])])
        assert everything.drain() == [CouncilEvent(b"a", make_event(1)), CouncilEvent(b"b", make_event(2))]
        assert one.drain() == [CouncilEvent(b"a", make_event(1))]


async def test_a_subscriber_gets_only_the_requested_subjects() -> None:
    feed = EventFeed()
    entered = EpochEntered(1, Digest(b"d" * 32), ())
    with feed.subscribe(None, {EpochEntered}) as epochs, feed.subscribe(b"a", {"merge"}) as merges:
        feed.publish([(b"a", [make_event(1), entered]), (b"b", [make_event(2)])])
        feed.publish([(b"b", [make_event(3)])])
        assert epochs.drain() == [CouncilEvent(b"a", entered)]
        assert merges.drain() == [CouncilEvent(b"a", make_event(1))]


async def test_reader_waits_for_the_next_event() -> None:
    feed = EventFeed()
    with feed.subscribe(None) as news:
        async with trio.open_nursery() as nursery:

            async def read() -> None:
                assert await anext(news) == CouncilEvent(b"a", make_event(1))
                nursery.cancel_scope.cancel()

            nursery.start_soon(read)
            await trio.testing.wait_all_tasks_blocked()
            feed.publish([(b"a", [make_event(1)])])
            await trio.sleep_forever()


async def test_a_slow_reader_learns_how_many_events_it_missed() -> None:
    feed = EventFeed()
    with feed.subscribe(None) as first, feed.subscribe(None) as second:
        feed.publish([(b"a", [make_event(n) for n in range(5000)])])
        assert await anext(first) == MissedEvents(904)
        assert await anext(first) == CouncilEvent(b"a", make_event(904))
        missed, *rest = second.drain()
        assert missed == MissedEvents(904)
        assert rest[-1] == CouncilEvent(b"a", make_event(4999))
        feed.publish([(b"a", [make_event(1)])])
        assert second.drain() == [CouncilEvent(b"a", make_event(1))]


async def test_a_former_subscriber_gets_no_more_events() -> None:
    feed = EventFeed()
    with feed.subscribe(None) as news:
        feed.publish([(b"a", [make_event(1)])])
    assert [item async for item in news] == []


async def test_closed_feed_still_delivers_earlier_events() -> None:
    feed = EventFeed()
    news, later = feed.subscribe(None), None
    feed.publish([(b"a", [make_event(1)])])
    feed.close()
    later = feed.subscribe(None)
    assert [item async for item in news] == [CouncilEvent(b"a", make_event(1))]
    assert [item async for item in later] == []
