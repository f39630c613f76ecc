"""The page of a host that says who runs it, how to report something, and what is stored."""

from typing import Any

from litestar import MediaType, Request, Response, get

from folkmoot.engine.home.hosted_room import HostNotice
from folkmoot.formats.i18n.languages import load_language, parse_accept_language
from folkmoot.web.rendering import render_host_page


def build_notice_route(notice: HostNotice) -> Any:
    """Return the route of the page that says who runs the server, how to report something, and what is stored."""

    @get("/notice", sync_to_thread=False)
    def show_notice(request: Request[Any, Any, Any]) -> Response[str]:
        """Show who runs the server, how to report something, and what is stored, in the reader's language."""
        language = load_language(parse_accept_language(request.headers.get("accept-language", "")))
        return Response(render_host_page(language, notice, "legal_notice.html"), media_type=MediaType.HTML)

    return show_notice
