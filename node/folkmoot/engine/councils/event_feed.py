"""In-process publish/subscribe for changes to councils, such as a new operation in a log or a new attachment."""

from collections import deque
from collections.abc import Sequence, Set
from dataclasses import dataclass
from types import TracebackType
from typing import Final
from weakref import WeakSet

import msgspec
import trio

from folkmoot_protocol.council.operation_outcomes import LogEvent, OperationAdded


class AttachmentsArrived(msgspec.Struct, frozen=True, gc=False):
    """Attachments arrived for an operation that this node already had."""

    operation: bytes
    indices: frozenset[int]


FeedEvent = LogEvent | AttachmentsArrived
"""An event in a council's log, or the arrival of attachments for it."""
EventSubject = str | type[FeedEvent]
"""What a subscription can be limited to: a kind of operation, for when one is added, or another type of event."""

_MAX_WAITING_EVENTS: Final = 4096


class CouncilEvent(msgspec.Struct, frozen=True, gc=False):
    """An event in a council, such as a new operation in its log. It is published only after the change is on disk."""

    council: bytes
    event: FeedEvent

    @property
    def subject(self) -> EventSubject:
        """The key by which subscriptions filter this event.

        The key of a new operation is its kind, such as `comment.write`. That of any other event is the event's class.
        """
        return self.event.kind if type(self.event) is OperationAdded else type(self.event)


@dataclass(frozen=True, slots=True)
class MissedEvents:
    """A marker that tells a subscriber that events were dropped, so that it has to reload the councils' state.

    count: how many times something was dropped, usually because the subscriber was too slow.
    """

    count: int


class Subscription:
    """An async iterator over the events of one council, or of all, with `MissedEvents` where some were dropped.

    It is also a context manager that ends the subscription on exit. Its queue is bounded, so a subscriber that has
    stopped reading takes little memory.

    subjects: the kinds of operations and types of events to include; None for everything.
    """

    def __init__(self, council: bytes | None, subjects: Set[EventSubject] | None = None) -> None:
        self._council = council
        self._subjects = subjects
        self._waiting_events: deque[CouncilEvent] = deque()
        self._missed = 0
        self._closed = False
        self._wake = trio.Event()

    def add_events(self, events: Sequence[CouncilEvent], subjects: Set[EventSubject]) -> None:
        """Add those of the new events that this subscription includes.

        subjects: the kinds of operations and types of events that occur in `events`.
        """
        if self._subjects is not None:
            if self._subjects.isdisjoint(subjects):
                return
            events = [item for item in events if item.subject in self._subjects]
        if self._council is not None:
            events = [item for item in events if item.council == self._council]
        if not events:
            return
        self._waiting_events.extend(events)
        while len(self._waiting_events) > _MAX_WAITING_EVENTS:
            self._waiting_events.popleft()
            self._missed += 1
        self._wake.set()

    def mark_missed(self) -> None:
        """Queue a `MissedEvents` marker, which makes the subscriber reload the state of the councils."""
        self._missed += 1
        self._wake.set()

    def close(self) -> None:
        """End the subscription. Events that are already queued can still be read."""
        self._closed = True
        self._wake.set()

    def __enter__(self) -> "Subscription":
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self._waiting_events.clear()
        self.close()

    def __aiter__(self) -> "Subscription":
        return self

    async def __anext__(self) -> CouncilEvent | MissedEvents:
        await trio.lowlevel.checkpoint()
        while not self._waiting_events and not self._missed:
            if self._closed:
                raise StopAsyncIteration
            self._wake = trio.Event()
            await self._wake.wait()
        if self._missed:
            missed = self._missed
            self._missed = 0
            return MissedEvents(missed)
        return self._waiting_events.popleft()

    async def wait_for_events(self, seconds: float) -> list[CouncilEvent | MissedEvents] | None:
        """Wait for events, and return all that arrive at once.

        Returns an empty list if there are none for `seconds`, and None if the subscription has ended.
        """
        events: list[CouncilEvent | MissedEvents] | None = None
        with trio.move_on_after(seconds) as scope:
            async for first in self:
                events = [first, *self.drain()]
                break
        return [] if scope.cancelled_caught else events

    def drain(self) -> list[CouncilEvent | MissedEvents]:
        """Remove and return all queued events, without blocking.

        The list begins with a `MissedEvents` marker if some were dropped.
        """
        missed: list[CouncilEvent | MissedEvents] = [MissedEvents(self._missed)] if self._missed else []
        waiting = list(self._waiting_events)
        self._waiting_events.clear()
        self._missed = 0
        return missed + waiting


class EventFeed:
    """Distributes the events of councils to all subscriptions.

    It only has weak references, so a subscription ends when nothing else refers to it.
    """

    def __init__(self) -> None:
        self._subscriptions: WeakSet[Subscription] = WeakSet()
        self._closed = False

    def subscribe(self, council: bytes | None, subjects: Set[EventSubject] | None = None) -> Subscription:
        """Subscribe to the events of one council, or of all, from now on.

        subjects: the kinds of operations and types of events to include; None for everything.
        """
        subscription = Subscription(council, subjects)
        self._subscriptions.add(subscription)
        if self._closed:
            subscription.close()
        return subscription

    def has_subscribers(self) -> bool:
        """Return whether there are any subscriptions."""
        return bool(self._subscriptions)

    def publish(self, batches: Sequence[tuple[bytes, Sequence[FeedEvent]]]) -> None:
        """Send events to the subscribers.

        batches: (council id, its events), all of them saved already.
        """
        subscriptions = list(self._subscriptions)
        if not subscriptions:
            return
        items = [CouncilEvent(council, event) for council, events in batches for event in events]
        subjects = {item.subject for item in items}
        for subscription in subscriptions:
            subscription.add_events(items, subjects)

    def mark_missed(self) -> None:
        """Send every subscriber a `MissedEvents` marker, which makes it reload the state of the councils."""
        for subscription in list(self._subscriptions):
            subscription.mark_missed()

    def close(self) -> None:
        """End all subscriptions, because the node is stopping."""
        self._closed = True
        for subscription in list(self._subscriptions):
            subscription.close()
