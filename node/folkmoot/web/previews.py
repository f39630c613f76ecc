"""Render *previews*: the parts of a page that a whole room waits for, which are sent before the page's turn to reload.

Their values are built once, in a visit by no one, so they cannot depend on who asks first. Readers whose own few values
are equal share the HTML too.
"""

from collections.abc import Awaitable, Callable, Hashable
from dataclasses import dataclass, field
from typing import Any, Final

import trio
from litestar import Request

from folkmoot.views.queries.ballots.votes import count_voters
from folkmoot.web.cookies import BrowserRequest
from folkmoot.web.rendering import render_preview
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import Membership, format_operation_id

Values = dict[str, Any]
_NO_ONE: Final = Membership(bytes(32))


def format_preferences(visit: Visit) -> str:
    """Return the cookies for a reader's language and the members whom she has muted. Previews follow only these."""
    cookies = visit.hall.cookies
    language = cookies.build_language_cookie(visit.service.language.code)
    muted = cookies.build_muted_cookie(cookies.list_muted_suffixes(visit.browser))
    return f"{language.key}={language.value}; {muted.key}={muted.value}"


def build_public_visit(visit: Visit) -> Visit:
    """Return a visit by no member and with no session, that has only the `format_preferences` of this one."""
    scope: Any = {"type": "http", "headers": [(b"cookie", format_preferences(visit).encode())], "state": {}}
    browser: BrowserRequest = Request(scope)
    return Visit(visit.hall, browser, visit.council, _NO_ONE, b"")


@dataclass
class Preview:
    """Some live parts of a page, in one state and one language.

    name: tells it from the page's other previews. The template gets it as `preview_name`.
    version: it is sent whenever this changes. That is checked for every state, so it has to be cheap.
    public: from `build_public_visit`.
    build: returns the template's shared values, or None if there is nothing to show.
    personalize: returns a reader's own values, whose `repr` has to tell them apart. None if she needs her whole page.
    """

    name: str
    version: Hashable
    public: Visit
    template: str
    build: Callable[[], Awaitable[Values | None]]
    personalize: Callable[[Visit, Values], Values | None] = lambda visit, shared: {}
    _lock: trio.Lock = field(default_factory=trio.Lock)
    _is_built: bool = False
    _shared: Values | None = None
    _rendered: dict[str, str] = field(default_factory=dict)

    async def render(self, visit: Visit, **page_values: Hashable) -> str | None:
        """Return the HTML for a reader, which may be empty. None if she needs her whole page at once.

        page_values: further values for the template, which depend on what her page shows.
        """
        if not self._is_built:
            async with self._lock:
                if not self._is_built:
                    self._shared = await self.build()
                    self._is_built = True
        if self._shared is None:
            return ""
        own = self.personalize(visit, self._shared)
        if own is None:
            return None
        own = {**own, **page_values}
        key = repr(own)
        if key not in self._rendered:
            async with self._lock:
                if key not in self._rendered:
                    page = render_preview(self.public, self.template, preview_name=self.name, **self._shared, **own)
                    self._rendered[key] = await page.finish()
        return self._rendered[key]


def preview_turnout(public: Visit, ballot: Ballot) -> Preview:
    """Return the number of voters in a running ballot. Every member may know it, also in a secret one."""
    id = format_operation_id(ballot.id)
    voted = count_voters(public.council, ballot)

    async def build() -> Values:
        return {"ballot": id, "voted": voted, "people": len(ballot.roll)}

    return Preview(f"turnout {id}", voted, public, "turnout_preview.html", build)
