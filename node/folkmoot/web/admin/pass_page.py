"""Send a browser for its pass (`auth/local_pass.py`) when it opens a page that is only for people at this computer."""

import re
from typing import Any, Final, cast

from litestar import Response

from folkmoot.web.admin.restored_backup import find_restored_councils
from folkmoot.web.admin.start_over import is_founder_alone
from folkmoot.web.auth import pass_port
from folkmoot.web.auth.local_users import has_pass, is_forwarded
from folkmoot.web.cookies import BrowserRequest
from folkmoot.web.rendering import render_public_page
from folkmoot.web.server.request_guard import CONTENT_SECURITY_POLICY
from folkmoot.web.visits import Hall

_LOCAL_PAGES: Final = re.compile(r"/(keeper|bring|wall)(/|$)")


class PassNeeded(Exception):
    """Raised if a browser has to fetch its pass before it gets a page."""


def needs_pass(hall: Hall, request: BrowserRequest) -> bool:
    """Return whether a browser without a pass opens a page at `localhost` that has more to show with one.

    This only helps browsers to get it. Each route checks its visitor itself, with `auth/local_users.py`.
    """
    if pass_port.SCOPE_KEY not in request.scope or is_forwarded(request.scope):
        return False
    if request.method != "GET" or "text/html" not in request.headers.get("accept", ""):
        return False
    path = request.scope["path"]
    is_local_page = _offers_setup(hall, request) if path == "/" else bool(_LOCAL_PAGES.match(path))
    return is_local_page and not has_pass(request.scope)


def _offers_setup(hall: Hall, request: BrowserRequest) -> bool:
    """Return whether the start page would let an administrator found a council, start again, or finish a restore."""
    if hall.list_device_memberships(hall.find_device(request)):
        return False
    return not hall.service.councils or is_founder_alone(hall) or bool(find_restored_councils(hall))


def send_for_pass(hall: Hall, request: BrowserRequest) -> Response[Any]:
    """Return the page that fetches the pass and then reloads, or says which port the browser could not reach.

    A redirect would leave someone with a single `ssh -L` at her browser's own error page. Only programs get one: they
    do not send `Sec-Fetch-Mode`, and may run no scripts.
    """
    scope = cast("dict[str, Any]", request.scope)
    second = cast("pass_port.PassPort", scope[pass_port.SCOPE_KEY]).open()
    if "sec-fetch-mode" not in request.headers:
        target = b"?".join(filter(None, [scope["raw_path"], scope["query_string"]])).decode("latin-1")
        return Response(b"", status_code=303, headers={"location": second.origin + target})
    response = render_public_page(
        hall, request, "local_pass.html", 403, first=hall.address, second=second, empty=not hall.service.councils
    )
    policy = CONTENT_SECURITY_POLICY.format(origin=hall.address.origin)
    response.headers["content-security-policy"] = policy.replace("img-src", f"img-src {second.origin}")
    return response
