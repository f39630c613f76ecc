"""Name, in a header of the response, the query parameters that a route does not know. The libraries warn of them."""

from functools import cache
from typing import Any
from urllib.parse import parse_qsl, quote

from litestar.handlers import HTTPRouteHandler

from folkmoot.api.token_auth import Scope, Send
from folkmoot.engine.home.run_files import IGNORED_HEADER

_MAX_NAMES = 10
_MAX_NAME_LENGTH = 50


async def send_with_ignored(send: Send, scope: Scope, message: Any) -> None:
    """Send a part of the response to the request `scope`, with the header if it is needed."""
    if message["type"] == "http.response.start" and (names := _list_ignored(scope)):
        value = ", ".join(quote(name[:_MAX_NAME_LENGTH], safe="") for name in names[:_MAX_NAMES])
        message = {**message, "headers": [*message.get("headers", ()), (IGNORED_HEADER.encode(), value.encode())]}
    await send(message)


def _list_ignored(scope: Scope) -> list[str]:
    handler = scope.get("route_handler")
    if handler is None or not scope.get("query_string"):
        return []
    known = _find_parameters(handler, frozenset(scope["path_params"]))
    if known is None:
        return []
    sent = parse_qsl(scope["query_string"].decode("latin-1"), keep_blank_values=True)
    return sorted({name for name, _ in sent} - known)


@cache
def _find_parameters(handler: HTTPRouteHandler, path_parameters: frozenset[str]) -> frozenset[str] | None:
    """Return the names of a route's query parameters. None if it takes the whole request, and so may read any."""
    if "request" in handler.parsed_fn_signature.parameters:
        return None
    definitions: dict[str, Any] = dict.fromkeys(path_parameters)  # Litestar reads only the names.
    model = handler.create_kwargs_model(definitions)
    return frozenset(parameter.field_alias for parameter in model.expected_query_params)
