"""One list of a council's meetings and assemblies, which the features supply."""

from typing import Final

from litestar import Response, get
from litestar.params import FromQuery

from folkmoot.web import hooks
from folkmoot.web.rendering import render_page
from folkmoot.web.visits import VisitDependency

_PAGE_SIZE: Final = 10
_MAX_SKIPPED: Final = 1_000_000


@get("/c/{council:str}/meetings", sync_to_thread=False)
def show_meetings(visit: VisitDependency, after: FromQuery[int] = 0) -> Response[str]:
    """List the meetings and assemblies to come, and then the past ones, the latest first.

    after: how many past ones to skip.
    """
    faults = visit.service.faults
    start = min(max(after, 0), _MAX_SKIPPED)
    end = start + _PAGE_SIZE
    past = sorted(hooks.list_past_gatherings.collect_first(faults, end + 1, visit), key=lambda row: -row.time)
    return render_page(
        visit,
        "meetings.html",
        "us",
        coming=[] if start else sorted(hooks.list_coming_gatherings.collect(faults, visit)),
        past=past[start:end],
        older=end if past[end:] else None,
        buttons=[
            *hooks.list_links.collect(faults, visit, "new meeting"),
            *hooks.list_links.collect(faults, visit, "new assembly"),
        ],
        menu=hooks.list_links.collect(faults, visit, "meetings"),
    )


ROUTES = [show_meetings]
