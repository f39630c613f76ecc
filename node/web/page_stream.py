"""The event stream of an open page: `changed` when it is its turn to reload, and `turnout` while it waits for that."""

from collections.abc import AsyncGenerator
from contextlib import aclosing
from typing import Final
from weakref import WeakKeyDictionary

import msgspec
import trio
from litestar.response import ServerSentEvent, ServerSentEventMessage

from node.api.streaming import build_event_stream
from node.engine.councils.event_feed import Subscription
from node.views.queries.ballots.votes import count_voters
from node.views.queries.event_stream import ChangeSource, stream_changes
from node.web.visits import Visit
from protocol.ids import format_operation_id

_MIN_PAUSE_SECONDS: Final = 0.25
_PAUSE_PER_PAGE_SECONDS: Final = 0.002
"""Keeps the share of a core that `turnout` takes the same, however many pages wait."""
_MAX_SILENCE_SECONDS: Final = 10
"""A page replaces a stream that is silent for a minute, and would lose its place in the queue."""
_TURNOUTS: "WeakKeyDictionary[trio.Event, dict[bytes, str]]" = WeakKeyDictionary()
"""The service's `changed` event -> a council's id -> the data of the event `turnout`."""


class PageStream(ChangeSource):
    """The changes of a council, for one open page of a member."""

    def __init__(self, visit: Visit) -> None:
        super().__init__(visit.service)
        self.visit = visit

    def build_response(self, *, behind: bool) -> ServerSentEvent:
        """Return the stream, which ends when `can_read` is false.

        behind: whether the page has lost its earlier stream, and asks for a turn to reload.
        """
        subscription = self.visit.service.subscribe(self.visit.council.id)
        if behind:
            subscription.mark_missed()
        return build_event_stream(self._stream_while_allowed(subscription), subscription)

    def can_read(self) -> bool:
        """Return whether the page's reader still has access."""
        return self.visit.hall.find_membership(self.visit.council, self.visit.device) is not None

    async def wait_for_turn(self) -> AsyncGenerator[ServerSentEventMessage, None]:
        """Wait for the page's turn. Meanwhile, yield `turnout` with the number of voters of each running ballot."""
        turns = self.visit.hall.storage.reload_turns
        since = trio.current_time()
        sent = "{}"
        sent_at = since
        while not await self.wait_in_queue(since, max(_MIN_PAUSE_SECONDS, len(turns) * _PAUSE_PER_PAGE_SECONDS)):
            turnout = _encode_turnout(self.visit)
            if turnout != sent or trio.current_time() > sent_at + _MAX_SILENCE_SECONDS:
                sent = turnout
                sent_at = trio.current_time()
                yield ServerSentEventMessage(event="turnout", data=turnout)

    async def wait_in_queue(self, since: float, patience: float) -> bool:
        """Return whether the page may reload now, as `ReloadTurns.wait` does."""
        return await self.visit.hall.storage.reload_turns.wait(since, patience)

    async def _stream_while_allowed(self, subscription: Subscription) -> AsyncGenerator[ServerSentEventMessage, None]:
        async with aclosing(stream_changes(self, subscription)) as events:
            async for event in events:
                if not self.can_read():
                    return
                yield event


def _encode_turnout(visit: Visit) -> str:
    """Return each running ballot's id and number of voters, as JSON. Every member may know these, in every ballot."""
    turnouts = _TURNOUTS.setdefault(visit.hall.service.changed, {})
    if visit.council.id not in turnouts:
        council = visit.hall.service.councils.get(visit.council.id, visit.council)  # It may have been loaded again.
        counts = {format_operation_id(id): count_voters(council, ballot) for id, ballot in council.box.running.items()}
        turnouts[council.id] = msgspec.json.encode(counts).decode()
    return turnouts[visit.council.id]
