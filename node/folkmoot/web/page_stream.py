"""The event stream of an open page: `changed` when it is its turn to reload, and `preview` while it waits for that."""

from collections.abc import AsyncGenerator, Hashable
from contextlib import aclosing
from dataclasses import replace
from typing import Final
from weakref import WeakKeyDictionary

import msgspec
import trio
from litestar.response import ServerSentEvent, ServerSentEventMessage

from folkmoot.api.streaming import build_event_stream
from folkmoot.engine.councils.event_feed import Subscription
from folkmoot.views.queries.event_stream import ChangeSource, stream_changes
from folkmoot.web.previews import Preview, build_public_visit, format_preferences
from folkmoot.web.visits import Visit

_MIN_PAUSE_SECONDS: Final = 0.25
_PAUSE_PER_PAGE_SECONDS: Final = 0.002
"""Keeps the share of a core that previews take the same, however many pages wait."""
_MAX_SILENCE_SECONDS: Final = 10
"""A page replaces a stream that is silent for a minute, and would lose its place in the queue."""
_PREVIEWS: "WeakKeyDictionary[trio.Event, dict[Hashable, tuple[str, list[Preview]]]]" = WeakKeyDictionary()
"""The service's `changed` event -> a kind of page, its subject and preferences -> a moment and its previews."""


class PageStream(ChangeSource):
    """The changes of a council, for one open page of a member.

    subject: the id of what the page is about, if it has previews.
    """

    def __init__(self, visit: Visit, subject: bytes = b"") -> None:
        super().__init__(visit.service)
        self.visit = visit
        self.subject = subject
        self._preferences = format_preferences(visit)
        self._shown: dict[str, Hashable] = {}
        """The name of each preview -> the version that the page has."""
        self.loaded: dict[str, Hashable] = {}
        """The same, as of the page's last turn."""

    def build_response(self, *, behind: bool) -> ServerSentEvent:
        """Return the stream, which ends when `can_read` is false.

        behind: whether the page has lost its earlier stream, and asks for a turn to reload.
        """
        subscription = self.visit.service.subscribe(self.visit.council.id)
        if behind:
            subscription.mark_missed()
        else:
            self._note_reload()
        return build_event_stream(self._stream_while_allowed(subscription), subscription)

    def can_read(self) -> bool:
        """Return whether the page's reader still has access."""
        return self.visit.hall.find_membership(self.visit.council, self.visit.device) is not None

    def list_previews(self, public: Visit) -> list[Preview]:
        """List the page's previews in the order in which they are sent. All its readers share them."""
        return []

    async def render_preview(self, preview: Preview, visit: Visit) -> str | None:
        """Return a preview's HTML for this page, as `Preview.render` does."""
        return await preview.render(visit)

    async def wait_for_turn(self) -> AsyncGenerator[ServerSentEventMessage, None]:
        """Wait for the page's turn. In a crowded queue, yield its new previews meanwhile."""
        turns = self.visit.hall.storage.reload_turns
        since = trio.current_time()
        sent_at = since
        while not await self.wait_in_queue(since, max(_MIN_PAUSE_SECONDS, len(turns) * _PAUSE_PER_PAGE_SECONDS)):
            messages = await self._render_new_previews() if turns.is_crowded else []
            if messages is None:
                break
            if not messages and trio.current_time() > sent_at + _MAX_SILENCE_SECONDS:
                messages = [ServerSentEventMessage(event="alive", data="{}")]
            for message in messages:
                sent_at = trio.current_time()
                yield message
        self._note_reload()

    async def wait_in_queue(self, since: float, patience: float) -> bool:
        """Return whether the page may reload now, as `ReloadTurns.wait` does."""
        return await self.visit.hall.storage.reload_turns.wait(since, patience)

    def _get_previews(self) -> list[Preview]:
        if not self.subject:
            return []
        service = self.visit.hall.service
        cached = _PREVIEWS.setdefault(service.changed, {})
        key = (type(self), self.subject, self._preferences)
        moment, previews = cached.get(key, ("", []))
        if moment != self.moment:
            previews = []
            with service.faults.isolate("features", "a preview"):
                previews = self.list_previews(build_public_visit(self._renew_visit()))
            cached[key] = (self.moment, previews)
        return previews

    def _renew_visit(self) -> Visit:
        """Return the reader's visit without what it has cached. The council may also have been loaded again."""
        visit = self.visit
        return replace(visit, council=visit.hall.service.councils.get(visit.council.id, visit.council))

    def _note_reload(self) -> None:
        self._shown = {preview.name: preview.version for preview in self._get_previews()}
        self.loaded = dict(self._shown)

    async def _render_new_previews(self) -> list[ServerSentEventMessage] | None:
        """Return an event for each preview that the page lacks, or None if its reader needs the whole page at once."""
        service = self.visit.hall.service
        now = service.clock()
        messages = []
        for preview in self._get_previews():
            if self._shown.get(preview.name) == preview.version or not self.can_read():
                continue
            self._shown[preview.name] = preview.version
            html: str | None = ""
            with service.faults.isolate("features", "a preview"):  # The page's turn brings it anyway.
                html = await self.render_preview(preview, self._renew_visit())
            if html is None:
                return None
            if html:
                data = msgspec.json.encode({"name": preview.name, "now": now, "html": html})
                messages.append(ServerSentEventMessage(event="preview", data=data.decode()))
        return messages

    async def _stream_while_allowed(self, subscription: Subscription) -> AsyncGenerator[ServerSentEventMessage, None]:
        async with aclosing(stream_changes(self, subscription)) as events:
            async for event in events:
                if not self.can_read():
                    return
                yield event
