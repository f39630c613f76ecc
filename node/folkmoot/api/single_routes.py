"""Import and register only the routes that are requested, for a process that answers the requests of one command."""

from collections.abc import Callable, Iterable, Sequence
from typing import Any, cast

from litestar import Litestar

from folkmoot.api.token_auth import Application, Receive, Scope, Send


def select_routes(routes: Iterable[Any], method: str, path: str) -> list[Any]:
    """Return the routes that may answer a request. Litestar chooses among them."""
    return [
        route
        for route in routes
        if method in route.http_methods and any(_fits(pattern, path) for pattern in route.paths)
    ]


def _fits(pattern: str, path: str) -> bool:
    parts = zip(pattern.split("/"), path.split("/"), strict=False)
    has_same_length = pattern.count("/") == path.count("/")
    return has_same_length and all(wanted == part or (part and wanted.startswith("{")) for wanted, part in parts)


class SingleRoutes:
    """An ASGI application that answers as one with all routes would, provided that no request fits two groups.

    app: an application without routes.
    load_groups: imports and yields the groups of routes, first those that are most likely to answer the given path.
    build_complete: returns the application with all routes, which answers if no route fits.
    """

    def __init__(
        self,
        app: Litestar,
        load_groups: Callable[[str], Iterable[Sequence[Any]]],
        build_complete: Callable[[], Application],
    ) -> None:
        self._app = app
        self._load_groups = load_groups
        self._build_complete = build_complete
        self._registered: list[Any] = []

    def _choose_application(self, method: str, path: str) -> Application:
        for group in self._load_groups(path):
            routes = select_routes(group, method, path)
            for route in routes:
                if route not in self._registered:
                    self._registered.append(route)
                    self._app.register(route)
            if routes:
                return cast("Application", self._app)
        return self._build_complete()

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        """Answer a request."""
        await self._choose_application(scope.get("method", ""), scope.get("path", ""))(scope, receive, send)
