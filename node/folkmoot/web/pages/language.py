"""The page on which anyone can choose the language of all pages. By default they use the browser's."""

import msgspec
from litestar import Response, get, post
from litestar.params import JSONBody

from folkmoot.formats.i18n.languages import list_languages
from folkmoot.views.schemas import Accepted
from folkmoot.web.cookies import BrowserRequest
from folkmoot.web.rendering import render_public_page
from folkmoot.web.visits import HallDependency
from folkmoot_protocol.errors import Malformed


class LanguageChoice(msgspec.Struct, frozen=True):
    """The code of a language from `list_languages`."""

    code: str


@get("/language", sync_to_thread=False)
def show_languages(hall: HallDependency, request: BrowserRequest) -> Response[str]:
    """Show the available languages."""
    return render_public_page(hall, request, "language.html")


@post("/language", status_code=200, sync_to_thread=False)
def set_language(hall: HallDependency, data: JSONBody[LanguageChoice]) -> Response[Accepted]:
    """Store the chosen language in the browser."""
    if data.code not in list_languages():
        raise Malformed("request", "There is no such language here.")
    return Response(Accepted(), cookies=[hall.cookies.build_language_cookie(data.code)])


ROUTES = [set_language, show_languages]
