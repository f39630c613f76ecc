"""Render the pages of a public council for guests, visitors who read them without being members.

`Guest` is the context of such a request, and `GuestLine` an item in the lists that guests see.
"""

from dataclasses import dataclass
from functools import cached_property
from typing import Any, NamedTuple

from litestar import Response

from folkmoot.engine.councils.visitor_view import VisitorView
from folkmoot.views.messages.overview import describe_decision
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.schemas.news import DecidedAnswer
from folkmoot.web.cookies import BrowserRequest
from folkmoot.web.rendering import render_guest_page
from folkmoot.web.visits import Hall
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id


class GuestLine(NamedTuple):
    """A list item on a public page for non-members, such as a vote or a decision.

    words: its status, as text.
    address: the path of the page to which the title links.
    """

    title: str
    words: str
    address: str


@dataclass(frozen=True)
class Guest:
    """The context for rendering a public council's page for a visitor who is not a member.

    It holds the web server (`hall`), the HTTP request (`browser`) and the council.
    """

    hall: Hall
    browser: BrowserRequest
    council: Council

    @cached_property
    def reader(self) -> Reader:
        """The `Reader` with which texts are formatted for this visitor: the current time and the browser's language.

        Its member is None, since the visitor is not a member.
        """
        return Reader(self.hall.local.clock(), None, self.hall.get_language(self.browser))

    @cached_property
    def service(self) -> VisitorView:
        """The node's access to its councils, wrapped so that the texts built with it suit a visitor.

        They are in the visitor's language, and omit the private names that this computer's user gave to people.
        """
        return VisitorView(self.hall.local.service, self.reader.language)

    @cached_property
    def names(self) -> PeopleNames:
        """The lookup for the names of the council's people. Queries need it, but guests are never shown the names."""
        return PeopleNames(self.service, self.council)

    @property
    def path(self) -> str:
        """The URL path below which all web pages of the visited council are found: `/c/<council id>`."""
        return f"/c/{format_operation_id(self.council.id)}"

    def render(self, template: str, **context: Any) -> Response[Any]:
        """Render `template` as a page of a public council, for a visitor who is not a member.

        context: the values for the template.

        Search engines may list the page only if the council allows that. The response header `readers` tells a member's
        browser that signing in would give it the members' version (`static/pages/worker.js`).
        """
        response: Response[Any] = render_guest_page(
            self.hall,
            self.browser,
            self.council,
            template,
            purpose=self.council.charter.purpose,
            is_signed_in=self.hall.find_device(self.browser) is not None,
            **context,
        )
        response.headers["readers"] = "everyone"
        if self.hall.storage.search_engines.find(self.council.id) is None:
            response.headers["x-robots-tag"] = "noindex"
        return response


def build_decision_line(guest: Guest, decision: DecidedAnswer) -> GuestLine:
    """Return the list item for a decision on a public page: its title, its outcome and its link."""
    return GuestLine(
        decision.title or "", describe_decision(decision, guest.reader).words, f"{guest.path}/{decision.page}"
    )
