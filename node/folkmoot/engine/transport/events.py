"""Events about connected and discovered peers.

Each subscriber reads them from a bounded queue of its own, in which the latest event of each peer replaces older ones.
"""

from collections import OrderedDict
from collections.abc import Iterable
from dataclasses import dataclass
from weakref import WeakSet

import trio

from folkmoot.support.peer_addresses import PeerKey

_MAX_DISCOVERED = 256


@dataclass(frozen=True, slots=True)
class Connected:
    """A peer was connected. `address` is its multiaddr, without a PeerId."""

    peer: PeerKey
    address: str


@dataclass(frozen=True, slots=True)
class Disconnected:
    """The last open connection to `peer` was closed."""

    peer: PeerKey


@dataclass(frozen=True, slots=True)
class Discovered:
    """A program on the local network announced that `peer` listens at these addresses. This is not verified."""

    peer: PeerKey
    addresses: tuple[str, ...]


Event = Connected | Disconnected | Discovered


class EventStream:
    """An async iterator over events, which begins with the peers that are connected or discovered now.

    If the reader is slow, only the latest event of each peer waits, and a peer that connected and disconnected in the
    meantime is not mentioned. So the queue is bounded by the number of connections.
    """

    def __init__(self, initial: Iterable[Event]) -> None:
        self._waiting_events: OrderedDict[tuple[bool, PeerKey], Event] = OrderedDict()
        self._reported_peers: set[PeerKey] = set()
        self._closed = False
        self._wake = trio.Event()
        for event in initial:
            self.add(event)

    def add(self, event: Event) -> None:
        key = (isinstance(event, Discovered), event.peer)
        self._waiting_events.pop(key, None)
        if isinstance(event, Disconnected) and event.peer not in self._reported_peers:
            return
        self._waiting_events[key] = event
        if isinstance(event, Discovered):
            discovered = [key for key in self._waiting_events if key[0]]
            if len(discovered) > _MAX_DISCOVERED:
                del self._waiting_events[discovered[0]]
        self._wake.set()

    def close(self) -> None:
        self._closed = True
        self._wake.set()

    def __aiter__(self) -> "EventStream":
        return self

    async def __anext__(self) -> Event:
        await trio.lowlevel.checkpoint()
        while not self._waiting_events:
            if self._closed:
                raise StopAsyncIteration
            self._wake = trio.Event()
            await self._wake.wait()
        _, event = self._waiting_events.popitem(last=False)
        if isinstance(event, Connected):
            self._reported_peers.add(event.peer)
        elif isinstance(event, Disconnected):
            self._reported_peers.discard(event.peer)
        return event


class EventBus:
    """Tells all subscribers when a peer connects, disconnects, or is discovered on the local network.

    It remembers the latest discovered peers for new subscribers, and only has weak references to the subscribers.
    """

    def __init__(self) -> None:
        self._listeners: WeakSet[EventStream] = WeakSet()
        self._discoveries: OrderedDict[PeerKey, Discovered] = OrderedDict()
        self._closed = False
        self.changed = trio.Event()
        """A `trio.Event` that is set when something is published, and then replaced by a new one."""

    def subscribe(self, connected: Iterable[Connected]) -> EventStream:
        events = EventStream([*connected, *self._discoveries.values()])
        self._listeners.add(events)
        if self._closed:
            events.close()
        return events

    def publish(self, event: Event) -> None:
        if isinstance(event, Discovered):
            self._discoveries.pop(event.peer, None)
            self._discoveries[event.peer] = event
            if len(self._discoveries) > _MAX_DISCOVERED:
                self._discoveries.popitem(last=False)
        for subscriber in list(self._listeners):
            subscriber.add(event)
        self.changed.set()
        self.changed = trio.Event()

    def close(self) -> None:
        self._closed = True
        for subscriber in list(self._listeners):
            subscriber.close()
