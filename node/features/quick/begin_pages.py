"""The page that the "New" button opens, on which a member can ask a quick question or start another activity."""

from collections.abc import Iterator

from litestar import Response, get

from node import features
from node.features import Beginning
from node.features.quick.pages import build_question_form
from node.web.rendering import get_reader, render_page
from node.web.visits import Visit, VisitDependency


@get("/c/{council:str}/begin", sync_to_thread=False)
def show_beginnings(visit: VisitDependency) -> Response[str]:
    """Show the "New" page: the form for a quick question, and links to other activities, such as calling a meeting."""
    beginnings = features.collect_from_features(visit.service.faults, "pages", "list_beginnings", visit)
    beginnings.sort(key=lambda one: one.place)
    can_ask = visit.council.head.members[visit.me].seat is None and len(visit.council.head.members) > 1
    form = build_question_form(visit) if can_ask else {}
    return render_page(visit, "begin.html", "new", beginnings=beginnings, can_ask=can_ask, **form)


def list_beginnings(visit: Visit) -> Iterator[Beginning]:
    """Yield the entries of the "New" menu that belong to no feature: "Propose something" and "I'm away"."""
    gettext = get_reader(visit).language.gettext
    hint = gettext("A rule, or something to do")
    yield Beginning(1, "new?what=proposal", gettext("Propose something"), hint)
    if visit.council.head.members[visit.me].seat is None:
        yield Beginning(6, "away", gettext("I’m away"))


ROUTES = [show_beginnings]
