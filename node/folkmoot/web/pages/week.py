"""The next seven days: who does what, when people meet, and who is away."""

from litestar import Response, get

from folkmoot.web.components.days import list_days
from folkmoot.web.rendering import render_page
from folkmoot.web.visits import VisitDependency


@get("/c/{council:str}/week", sync_to_thread=False)
def show_week(visit: VisitDependency) -> Response[str]:
    """Show the council's next seven days: shifts, meetings and absences."""
    return render_page(visit, "week.html", "now", days=list_days(visit))


ROUTES = [show_week]
