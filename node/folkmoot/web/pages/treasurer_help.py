"""The steps of docs/guides/federation-accounts.md, for members who have no copy of the manual."""

from litestar import Response, get

from folkmoot.web.rendering import render_page
from folkmoot.web.visits import VisitDependency


@get("/c/{council:str}/help/treasurer", sync_to_thread=False)
def show_treasurer_help(visit: VisitDependency) -> Response[str]:
    """Show how an elected treasurer keeps a federation's accounts."""
    return render_page(visit, "treasurer_help.html", "decided")


ROUTES = [show_treasurer_help]
