"""Tell a page that waits for its turn to reload how many have voted. All members may know that, in every ballot."""

from collections.abc import AsyncGenerator
from typing import Final
from weakref import WeakKeyDictionary

import msgspec
import trio
from litestar.response import ServerSentEventMessage

from node.views.queries.ballots.votes import count_voters
from node.web.visits import Visit
from protocol.ids import format_operation_id

_MIN_PAUSE_SECONDS: Final = 0.25
_PAUSE_PER_PAGE_SECONDS: Final = 0.002
"""Keeps the share of a core that these events take the same, however many pages wait."""
_MAX_SILENCE_SECONDS: Final = 10
"""A page replaces a stream that is silent for a minute, and would lose its place in the queue."""
_TURNOUTS: "WeakKeyDictionary[object, dict[bytes, str]]" = WeakKeyDictionary()
"""The service's `changed` event -> a council's id -> the data of the event `turnout`."""


async def report_turnout_until_turn(visit: Visit) -> AsyncGenerator[ServerSentEventMessage, None]:
    """Wait for a page's turn to reload. Meanwhile, yield `turnout` with the number of voters of each running ballot."""
    turns = visit.hall.storage.reload_turns
    since = trio.current_time()
    sent = "{}"
    sent_at = since
    while not await turns.wait(since, max(_MIN_PAUSE_SECONDS, len(turns) * _PAUSE_PER_PAGE_SECONDS)):
        turnout = _encode_turnout(visit)
        if turnout != sent or trio.current_time() > sent_at + _MAX_SILENCE_SECONDS:
            sent = turnout
            sent_at = trio.current_time()
            yield ServerSentEventMessage(event="turnout", data=turnout)


def _encode_turnout(visit: Visit) -> str:
    turnouts = _TURNOUTS.setdefault(visit.hall.service.changed, {})
    if visit.council.id not in turnouts:
        council = visit.hall.service.councils.get(visit.council.id, visit.council)  # It may have been loaded again.
        counts = {format_operation_id(id): count_voters(council, ballot) for id, ballot in council.box.running.items()}
        turnouts[council.id] = msgspec.json.encode(counts).decode()
    return turnouts[visit.council.id]
