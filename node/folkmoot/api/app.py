"""The API as an ASGI application: routes, typed errors and the schema."""

import logging
from collections.abc import Iterator, Sequence
from functools import cache, partial
from importlib import import_module
from itertools import chain
from pkgutil import iter_modules
from typing import TYPE_CHECKING, Any, cast

import msgspec
from litestar import Litestar, Request, Response
from litestar.background_tasks import BackgroundTask
from litestar.di import Provide
from litestar.exceptions import HTTPException, ValidationException
from litestar.openapi.config import OpenAPIConfig
from litestar.openapi.plugins import JsonRenderPlugin, OpenAPIRenderPlugin
from litestar.openapi.spec import Components, License, SecurityScheme
from litestar.status_codes import HTTP_500_INTERNAL_SERVER_ERROR

from folkmoot.api import routes
from folkmoot.api.ignored_parameters import send_with_ignored
from folkmoot.api.lazy_routes import LazyRoutes
from folkmoot.api.request_limits import find_exceeded_limit
from folkmoot.api.routes import hooks
from folkmoot.api.routes.openapi import complete_schema
from folkmoot.api.routes.short_ids import complete_ids
from folkmoot.api.single_routes import SingleRoutes
from folkmoot.api.token_auth import Application, Receive, Scope, Send, TokenGuard
from folkmoot.engine.context import NodeContext
from folkmoot.engine.home.run_files import RunSecrets
from folkmoot.errors import Refused, StoreFailed
from folkmoot.support.size_limits import reword_excess
from folkmoot_protocol.codec import MAX_DEPTH
from folkmoot_protocol.errors import Malformed

if TYPE_CHECKING:
    from litestar.connection import Request as AnyRequest

_LOG = logging.getLogger(__name__)
_Request = Request[Any, Any, Any]
_MAX_JSON_BYTES = 1 << 20


class _SchemaPage(OpenAPIRenderPlugin):
    """The description of the API (its OpenAPI schema) as a plain page, without scripts or external resources."""

    def __init__(self) -> None:
        super().__init__(path="/")

    def render(self, request: "AnyRequest[Any, Any, Any]", openapi_schema: dict[str, Any]) -> bytes:
        """Return the description of the API as an HTML page.

        openapi_schema: this description, as data.
        """
        from html import escape

        rows = []
        for path, methods in sorted(openapi_schema["paths"].items()):
            for method, operation in sorted(methods.items()):
                description = operation.get("description") or operation.get("summary", "")
                rows.append(
                    f"<tr><td>{escape(method.upper())}</td><td><code>{escape(path)}</code></td><td>{escape(description)}</td></tr>"
                )
        return (
            "<!doctype html><html lang=en><meta charset=utf-8><title>Folkmoot's local API</title>"
            "<h1>Folkmoot's local API</h1><p>As data: <a href='/schema/openapi.json'>/schema/openapi.json</a></p>"
            f"<table>{''.join(rows)}</table></html>"
        ).encode()


class _SchemaJson(JsonRenderPlugin):
    """Renders the API's OpenAPI schema as JSON, adding the error responses, binary bodies and event stream to it."""

    def render(self, request: "AnyRequest[Any, Any, Any]", openapi_schema: dict[str, Any]) -> bytes:
        """Return the description of the API as JSON.

        openapi_schema: this description, as Litestar builds it.
        """
        complete_schema(openapi_schema)
        return super().render(request, openapi_schema)


# These messages replace the terse reason phrases of HTTP errors, such as "Not Found".
HTTP_ERROR_TEXTS = {
    404: ("unknown-path", "There is no such path. For the paths that exist, see /schema."),
    405: (
        "method",
        "This path does not support that method. The header 'Allow' lists those that it supports, and /schema describes them.",
    ),
    413: ("size", "The request is too large."),
}


def build_application(
    local: NodeContext,
    token: str,
    run_secrets: RunSecrets | None = None,
    metrics_token: str | None = None,
    *,
    for_command: bool = False,
) -> Application:
    """Build the ASGI application that serves the HTTP API of the node `local`.

    token: the secret that requests have to carry, except those for the schema and the health check.
    for_command: whether it only serves one command, and therefore imports no route before it is requested.
    """
    shared_app = _build_single_routes() if for_command else _build_routes()

    async def app(scope: Scope, receive: Receive, send: Send) -> None:
        scope.setdefault("state", {})["local"] = local
        if scope.get("method") == "GET":
            scope["path"] = complete_ids(local, scope["path"])
        await shared_app(scope, receive, partial(send_with_ignored, send, scope))

    return TokenGuard(
        app, token, open_paths=["/schema", "/health"], run_secrets=run_secrets, metrics_token=metrics_token
    )


def build_litestar_application() -> Litestar:
    """Return the application of `_build_routes`, with all its routes registered."""
    return _build_routes().complete


@cache
def _build_routes() -> LazyRoutes:
    """Build the Litestar application with the API's routes, without the token check and not tied to any node.

    Each request carries its node as `local` in its state. Litestar takes a tenth of a second to build the application,
    so all nodes of one process share it, as in tests.
    """
    return LazyRoutes(_build_litestar, chain.from_iterable(_load_route_groups()))


@cache
def _build_single_routes() -> SingleRoutes:
    return SingleRoutes(_build_litestar([]), _load_route_groups, _build_routes)


def _load_route_groups(path: str = "") -> Iterator[Sequence[Any]]:
    """Import and yield the routes of each module, and last those of all features together.

    path: modules whose names occur in it come first, beginning at its end.
    """
    names = [info.name for info in iter_modules(routes.__path__)]
    for name in sorted(names, key=lambda name: -path.rfind(f"/{name}")):
        yield getattr(import_module(f"{routes.__name__}.{name}"), "ROUTES", ())
    yield list(chain.from_iterable(hooks.api_routes.values))


def _build_litestar(handlers: list[Any]) -> Litestar:
    return Litestar(
        handlers,
        dependencies={"local": Provide(_get_node, sync_to_thread=False)},
        exception_handlers={
            Refused: _handle_refused,
            Malformed: _handle_malformed,
            UnicodeDecodeError: _handle_invalid_text,
            RecursionError: _handle_deep_nesting,
            StoreFailed: _handle_store_failure,
            HTTPException: _handle_http_error,
            Exception: _handle_unexpected_error,
        },
        openapi_config=OpenAPIConfig(
            title="Folkmoot's local API",
            version="1",
            description="For programs on the same computer. Send the text of api.token as a bearer token.",
            license=License(name="Apache-2.0", identifier="Apache-2.0"),
            path="/schema",
            use_handler_docstrings=True,
            render_plugins=[_SchemaPage(), _SchemaJson(path="/openapi.json")],
            components=Components(security_schemes={"token": SecurityScheme(type="http", scheme="bearer")}),
            security=[{"token": []}],
        ),
        request_max_body_size=_MAX_JSON_BYTES,
        logging_config=None,
    )


def _build_refusal(status: int, rule: str, message: str) -> Response[bytes]:
    body = msgspec.json.encode({"rule": rule, "message": message})
    return Response(body, status_code=status, media_type="application/json")


def _get_node(request: _Request) -> NodeContext:
    return cast("NodeContext", request.scope["state"]["local"])


def _handle_store_failure(request: _Request, error: StoreFailed) -> Response[bytes]:
    _LOG.error("the disk or the database failed: %s", error)
    response = _build_refusal(503, "store", f"The node stops: {error}")
    # Stop in the background, so that the client still gets the response.
    response.background = BackgroundTask(_stop_node, request.scope["state"]["local"], error)
    return response


async def _stop_node(local: NodeContext, error: StoreFailed) -> None:
    local.service.disk.record_failure(error)


def _handle_refused(_: _Request, refused: Refused) -> Response[bytes]:
    status = 404 if refused.rule.startswith("unknown-") else 409
    return _build_refusal(status, refused.rule, reword_excess(refused.message))


def _handle_malformed(_: _Request, malformed: Malformed) -> Response[bytes]:
    return _build_refusal(400, malformed.rule, reword_excess(malformed.message))


def _handle_invalid_text(_: _Request, __: UnicodeDecodeError) -> Response[bytes]:
    return _build_refusal(400, "body", "The request is malformed: its text is not UTF-8.")


def _handle_deep_nesting(_: _Request, __: RecursionError) -> Response[bytes]:
    # The node's own code never recurses this deeply, so the request is the cause.
    return _build_refusal(400, "body", f"The request is nested too deeply. The limit is {MAX_DEPTH} levels.")


def _handle_http_error(request: _Request, error: HTTPException) -> Response[bytes]:
    limit = find_exceeded_limit(request, error)
    excess = None if limit is None else limit.describe()
    if isinstance(error, ValidationException) or error.status_code == 400:
        return _build_refusal(400, "body", excess or f"The request is malformed: {_describe_http_error(error)}.")
    rule, message = HTTP_ERROR_TEXTS.get(error.status_code, ("http", f"{error.detail.rstrip('.')}."))
    response = _build_refusal(error.status_code, rule, excess or message)
    response.headers.update(error.headers or {})
    return response


def _describe_http_error(error: HTTPException) -> str:
    extra = error.extra if isinstance(error.extra, list) else []
    # This is all that Litestar says about a missing body.
    if [item.get("message") for item in extra if isinstance(item, dict)] == ["'data'"]:
        return "it has no body"
    parts = [f"{item.get('key', 'body')}: {item.get('message', '')}" for item in extra if isinstance(item, dict)]
    return ("; ".join(parts) or error.detail).rstrip(".")


def _handle_unexpected_error(_: _Request, error: Exception) -> Response[bytes]:
    _LOG.error("a request failed", exc_info=error)
    message = (
        "Something went wrong in the node. Its log has the details. "
        "Check whether your request was carried out before you repeat it."
    )
    return _build_refusal(HTTP_500_INTERNAL_SERVER_ERROR, "fault", message)
