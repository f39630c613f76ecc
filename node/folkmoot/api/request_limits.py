"""Find the limit for which Litestar has refused a request, to the API or to a page."""

from typing import Any

from litestar import Request
from litestar.exceptions import HTTPException
from litestar.status_codes import HTTP_413_REQUEST_ENTITY_TOO_LARGE

from folkmoot.support.size_limits import Excess, find_excess


def find_exceeded_limit(request: Request[Any, Any, Any], error: HTTPException) -> Excess | None:
    """Return the limit that a request's body, or a field in it, exceeds. None for other errors."""
    if error.status_code == HTTP_413_REQUEST_ENTITY_TOO_LARGE:
        limit = request.route_handler.resolve_request_max_body_size()
        return None if limit is None else Excess(limit, "bytes")
    for fault in error.extra if isinstance(error.extra, list) else []:
        if isinstance(fault, dict) and (excess := find_excess(fault.get("message", ""), fault.get("key", ""))):
            return excess
    return None
