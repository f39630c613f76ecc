"""The page that the "New" button opens, on which a member can ask a quick question or start another activity."""

from collections.abc import Iterator

from litestar import Response, get

from node import features
from node.api.queries.councils import count_voters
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
    """Yield the entries of the "New" menu that belong to no feature: a talk, a proposal and a vote."""
    council, language = visit.council, get_reader(visit).language
    gettext, needed = language.gettext, council.charter.thresholds["adoption"].needed(count_voters(council))
    hint = gettext("A rule, or something to do")
    if needed > 1 and not council.head.forming:
        hint = gettext("Decided once %(needed)s of us agree", needed=language.number(needed))
    yield Beginning(1, "t/new", gettext("Talk about something"), gettext("No deadline, nothing to decide"))
    yield Beginning(2, "new?what=proposal", gettext("Propose a text"), hint)
    yield Beginning(3, "new?what=vote", gettext("Vote or elect"), gettext("Decided by a deadline"))


ROUTES = [show_beginnings]
