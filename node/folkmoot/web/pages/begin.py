"""The page that the "New" button opens, on which a member starts a talk, a proposal, a vote or something else."""

from collections.abc import Iterator

from litestar import Response, get

from folkmoot.views.queries.councils import count_voters
from folkmoot.web import hooks
from folkmoot.web.hooks import Beginning
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import Visit, VisitDependency


@get("/c/{council:str}/begin", sync_to_thread=False)
def show_beginnings(visit: VisitDependency) -> Response[str]:
    """Show the "New" page: a feature's form, such as for a quick question, and links to other activities."""
    beginnings = [*_list_core_beginnings(visit), *hooks.list_beginnings.collect(visit.service.faults, visit)]
    beginnings.sort(key=lambda one: one.place)
    return render_page(
        visit, "begin.html", "new", beginnings=beginnings, form=hooks.build_new_form.find(visit.service.faults, visit)
    )


def _list_core_beginnings(visit: Visit) -> Iterator[Beginning]:
    """Yield the entries of the "New" menu that belong to no feature: a talk, a proposal and a vote."""
    council = visit.council
    language = get_reader(visit).language
    gettext = language.gettext
    needed = council.charter.thresholds["adoption"].needed(count_voters(council))
    hint = gettext("A rule, or something to do")
    if needed > 1 and not council.head.forming:
        hint = gettext("Decided once %(needed)s of us agree", needed=language.number(needed))
    yield Beginning(
        1, "t/new", gettext("Talk about something"), gettext("No deadline, nothing to decide"), icon="proposals"
    )
    yield Beginning(2, "new?what=proposal", gettext("Propose a text"), hint, icon="text")
    yield Beginning(3, "new?what=vote", gettext("Vote or elect"), gettext("Decided by a deadline"), icon="decided")


ROUTES = [show_beginnings]
