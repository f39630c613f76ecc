"""Register routes with Litestar when their section is first requested. Each takes it about 2 ms, and there are 400."""

import re
from collections.abc import Callable, Iterable
from functools import cached_property
from typing import Any, Final, cast

from litestar import Litestar

from folkmoot.api.token_auth import Application, Receive, Scope, Send

_COUNCIL_PREFIX: Final = re.compile(r"^/+(c|v1/+councils)/+[^/]+|^/+v1(?=/)")


def _get_section(path: str) -> str:
    """Return the first part of a path after the council, such as `rota` in `/c/ID/rota/swaps`."""
    return _COUNCIL_PREFIX.sub("", path.strip()).lstrip("/").partition("/")[0]


class LazyRoutes:
    """An ASGI application that answers as `build(routes)` would. It uses only Litestar's public `register`."""

    def __init__(self, build: Callable[[list[Any]], Litestar], routes: Iterable[Any]) -> None:
        self._build = build
        self._routes = list(routes)
        self._app = build([])
        self._waiting = [(route, set(map(_get_section, getattr(route, "paths", ())))) for route in self._routes]
        self._sections = set[str]().union(*(sections for _, sections in self._waiting))
        for route, sections in list(self._waiting):
            if not sections or any("{" in section for section in sections):  # It can answer in any section.
                self._waiting.remove((route, sections))
                self._app.register(route)

    @cached_property
    def complete(self) -> Litestar:
        """A separate application with all routes, whose order does not depend on earlier requests."""
        return self._build(self._routes)

    def _register(self, section: str) -> None:
        for route, sections in self._waiting:
            if section in sections:
                self._app.register(route)
        self._waiting = [(route, sections) for route, sections in self._waiting if section not in sections]
        self._sections.remove(section)

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Answer a request."""
        section = _get_section(scope.get("path", ""))
        # A host builds `complete` before it forks, so that the processes of its councils share it.
        uses_complete = "complete" in vars(self) or (section == "schema" and self._app.openapi_config is not None)
        if not uses_complete and section in self._sections:
            self._register(section)
        await cast("Application", self.complete if uses_complete else self._app)(scope, receive, send)
