"""Turn changes in this node's councils into the API's stream of server-sent events."""

from collections.abc import AsyncGenerator, Iterator
from contextlib import AbstractContextManager, aclosing, nullcontext

import msgspec
import trio
from litestar.response.sse import ServerSentEventMessage

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.cursors import NOW, START, parse_cursor
from folkmoot.engine.councils.event_feed import (
    AttachmentsArrived,
    CouncilEvent,
    EventSubject,
    MissedEvents,
    Subscription,
)
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.errors import Refused, StoreFailed
from folkmoot.views.queries.arrival_events import ArrivalReader
from folkmoot.views.queries.federation.events_above import EventsAbove
from folkmoot.views.queries.members.join_requests import build_join_answer
from folkmoot.views.schemas import Answer
from folkmoot.views.schemas.events import (
    AttachmentEvent,
    ErasedEvent,
    ForgottenEvent,
    JoiningEvent,
    MissedEvent,
    MomentEvent,
)
from folkmoot_protocol.council import operation_outcomes
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id

LIVE_EVENTS: frozenset[EventSubject] = frozenset(
    {AttachmentsArrived, operation_outcomes.AttachmentsErased, operation_outcomes.OperationsForgotten}
)
"""The events that cannot be derived from the log, so that only connected clients get them."""

_BATCH_DELAY = 0.05  # seconds
# After this many seconds without an event, a keepalive is sent, so that clients notice when a node is gone.
_KEEPALIVE_INTERVAL = 10.0


class ChangeSource:
    """What a stream of changes follows besides its subscription, and when its client hears of a change."""

    def __init__(self, service: CouncilSource) -> None:
        self._service = service

    @property
    def changed(self) -> trio.Event:
        """The event that the next change sets."""
        return self._service.changed

    @property
    def moment(self) -> str:
        """The id of the current state."""
        return self._service.state_id

    def open(self) -> AbstractContextManager[None]:
        """Return a context that lasts as long as the stream."""
        return nullcontext()

    def refresh(self) -> float | None:
        """Apply the changes that time alone causes. Return the seconds until the next one, or None if none is due."""
        return None

    async def wait_for_turn(self) -> AsyncGenerator[ServerSentEventMessage, None]:
        """Delay `changed`, which then also stands for the changes in the meantime. Yield what to send until then."""
        for message in list[ServerSentEventMessage]():
            yield message


async def stream_changes(
    source: ChangeSource, subscription: Subscription
) -> AsyncGenerator[ServerSentEventMessage, None]:
    """Yield a `changed` event without details whenever anything changes, at most about 20 times a second.

    This is for clients that reload the state after each event. The first event, `ready`, carries the id of the initial
    state, and each `changed` the id of the new one. A client that has already seen that state need not reload it.
    """
    with subscription, source.open():
        changed = source.changed
        seen = source.moment
        yield _build_message("ready", MomentEvent(moment=seen))
        while True:
            try:
                event = await wait_for_event(subscription, changed, source.refresh())
            except StopAsyncIteration:
                return
            if event is None and seen == source.moment:
                yield _build_message("alive", MomentEvent())
                continue
            async with aclosing(source.wait_for_turn()) as messages:
                async for message in messages:
                    yield message
            changed = source.changed
            seen = source.moment
            # Receiving a log causes thousands of events. Merge them, since one reload afterwards covers them all.
            subscription.drain()
            yield _build_message("changed", MomentEvent(moment=seen))
            await trio.sleep(_BATCH_DELAY)


class EventPosition:
    """How far a stream of events has come in one council, or in all councils of this node.

    Raises what `parse_cursor` raises.

    council: the council's id, or None for all.
    cursor: where to begin. None means now, and that the stream goes on even if its place becomes invalid.
    """

    def __init__(self, service: CouncilService, council: bytes | None = None, cursor: str | None = None) -> None:
        self._service = service
        self.council = council
        self.is_strict = cursor is not None
        self.move_to(cursor or NOW)

    @property
    def cursor(self) -> str:
        """The cursor after the last event that was read."""
        return ".".join(reader.cursor for reader in self._readers.values()) or START

    def move_to(self, cursor: str) -> None:
        """Continue after a cursor. Raise what `parse_cursor` raises."""
        councils = self._list_councils()
        places = parse_cursor(cursor, councils.values())
        self._readers = {id: ArrivalReader(self._service, council, places[id]) for id, council in councils.items()}

    def read_messages(self) -> Iterator[ServerSentEventMessage]:
        """Yield the events of new operations. Raise `Refused` if the log has changed before this place."""
        councils = self._list_councils()
        if councils.keys() != self._readers.keys() or any(
            councils[id] is not reader.council for id, reader in self._readers.items()
        ):
            self.move_to(self.cursor)
        for reader in self._readers.values():
            for name, data in reader.read_events():
                yield _build_message(name, data, self.cursor)

    def _list_councils(self) -> dict[bytes, Council]:
        return {id: council for id, council in self._service.councils.items() if self.council in (None, id)}


async def stream_events(
    service: CouncilSource, subscription: Subscription, position: EventPosition
) -> AsyncGenerator[ServerSentEventMessage, None]:
    """Yield the events after `position` as server-sent events, until the node stops.

    The first event is `ready`, and `alive` is sent in quiet periods. A `joining` event is added whenever this node's
    requests to join councils change, since these are not part of any council's log. The stream of one council also
    has the events `above`.

    subscription: supplies the `LIVE_EVENTS`.
    """
    with subscription:
        joining = service.list_pending_joins()
        above = None if position.council is None else EventsAbove(service, position.council)
        yield _build_message("ready", MomentEvent(), position.cursor)
        event: CouncilEvent | MissedEvents | bool | None = False
        while True:
            changed = service.changed
            if joining != (joining := service.list_pending_joins()):
                requests = [build_join_answer(service, pending) for pending in joining]
                yield _build_message("joining", JoiningEvent(joining=requests))
            try:
                for message in position.read_messages():
                    yield message
                    await trio.lowlevel.checkpoint()
            except StoreFailed:
                return  # The node is stopping, and reports why.
            except Refused as refused:
                if refused.rule != "cursor-invalid":
                    raise
                if position.is_strict:
                    return  # The client gets this refusal when it connects again.
                position.move_to(NOW)
                if not isinstance(event, MissedEvents):
                    subscription.mark_missed()
            for news in () if above is None else above.read_events():
                yield _build_message("above", news)
            if isinstance(event, MissedEvents):
                yield _build_message("missed", MissedEvent(count=event.count))
            elif isinstance(event, CouncilEvent):
                for message in _build_live_messages(event):
                    yield message
            elif event is None:
                yield _build_message("alive", MomentEvent())
            try:
                event = await wait_for_event(subscription, changed)
            except StopAsyncIteration:
                return


async def wait_for_event(
    subscription: Subscription, changed: trio.Event, timeout: float | None = None
) -> CouncilEvent | MissedEvents | bool | None:
    """Wait for the subscription's next event, and return it.

    Returns False if `changed` was set first, and None on timeout. Raises `StopAsyncIteration` if the subscription has
    ended.

    timeout: the timeout in seconds. It is capped at the interval between `alive` events, which is also the default.
    """
    received: list[CouncilEvent | MissedEvents] = []
    ended: list[StopAsyncIteration] = []
    async with trio.open_nursery() as nursery:

        async def receive_event() -> None:
            try:
                received.append(await anext(subscription))
            except StopAsyncIteration as end:
                ended.append(end)
            nursery.cancel_scope.cancel()

        async def wait_for_change() -> None:
            await changed.wait()
            # Changes to a council arrive as events too, so give such an event the chance to be received first.
            await trio.lowlevel.checkpoint()
            nursery.cancel_scope.cancel()

        nursery.cancel_scope.deadline = trio.current_time() + min(
            _KEEPALIVE_INTERVAL, _KEEPALIVE_INTERVAL if timeout is None else timeout
        )
        nursery.start_soon(receive_event)
        nursery.start_soon(wait_for_change)
    if ended:
        raise ended[0]
    if received:
        return received[0]
    return False if changed.is_set() else None


def _build_message(name: str, data: Answer, cursor: str | None = None) -> ServerSentEventMessage:
    return ServerSentEventMessage(event=name, data=msgspec.json.encode(data).decode(), id=cursor)


def _build_live_messages(event: CouncilEvent) -> Iterator[ServerSentEventMessage]:
    """Yield the message for an event that cannot be derived from the log, if it is one."""
    id_text = format_operation_id(event.council)
    match event.event:
        case AttachmentsArrived(operation, indices):
            arrived = AttachmentEvent(
                council=id_text, operation=format_operation_id(operation), attachments=sorted(indices)
            )
            yield _build_message("attachment", arrived)
        case operation_outcomes.AttachmentsErased(operation, indices):
            erased = ErasedEvent(council=id_text, operation=format_operation_id(operation), attachments=sorted(indices))
            yield _build_message("erased", erased)
        case operation_outcomes.OperationsForgotten(operations):
            ids = [format_operation_id(id) for id in operations]
            yield _build_message("forgotten", ForgottenEvent(council=id_text, operations=ids))
