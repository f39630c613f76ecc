"""The time bank page for hours of help between communes (councils) that belong to the same parent council."""

from typing import Any

from litestar import Response, get

from folkmoot.features.hours import intercouncil_messages as words
from folkmoot.features.hours import intercouncil_queries as views
from folkmoot.features.hours.intercouncil_schemas import AboveHours
from folkmoot.features.hours.messages import HOURS_NOTICE
from folkmoot.web import hooks
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import Visit, VisitDependency


@get("/c/{council:str}/hours/others", sync_to_thread=False)
def show_intercouncil_hours(visit: VisitDependency) -> Response[str]:
    """Show the hours of help exchanged between the reader's council and others with the same parent council.

    The page also lists entries that are missing from the accounts of either the reader's council or its parent.
    """
    language = get_reader(visit).language
    return render_page(
        visit,
        "intercouncil.html",
        "us",
        above=[
            _build_parent_view(visit, hours)
            for hours in views.list_parent_hours(visit.service, visit.council, visit.me)
        ],
        how=language.gettext(words.INSTRUCTIONS),
        promise=language.gettext(HOURS_NOTICE),
        members=visit.people,
    )


def _build_parent_view(visit: Visit, hours: AboveHours) -> dict[str, Any]:
    """Return the template variables that show the hours of help exchanged with the other members of one parent council.

    Besides the balance and the headings, there are three lists of accounting entries: `asked` (our delegate has to
    confirm them), `lacks` (missing from the parent's accounts) and `ours` (missing from our own). Each item is a tuple
    of the other council, the entry and its description.

    hours: our balance with the other members of this parent council.
    """
    reader = get_reader(visit)

    def list_rows(field: str) -> list[Any]:
        return [
            (other, entry, words.describe_help(entry, other, reader))
            for other in hours.beside
            for entry in getattr(other, field)
        ]

    return {
        "it": hours,
        "balance": words.describe_balance(hours, reader),
        "asked": list_rows("asked"),
        "asks": words.describe_questions(hours, reader),
        "lacks": list_rows("lacks"),
        "lacking": words.describe_missing_in_parent(hours, reader),
        "speaks": words.describe_delegates(hours, reader),
        "ours": list_rows("ours"),
        "apart": words.describe_differences(hours, reader),
        "whose": words.describe_missing_in_child(hours, reader),
    }


ROUTES = hooks.page_routes.provide([show_intercouncil_hours])
