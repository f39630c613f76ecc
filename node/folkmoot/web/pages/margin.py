"""The page "Can we still decide?": how many members take part, whom to call, and how to tidy the roll."""

from litestar import Response, get
from litestar.response import Redirect

from folkmoot.views.queries.members.margin import find_margin, list_quiet_members
from folkmoot.web.components.members.quiet_members import build_quiet_rows, list_revived_links
from folkmoot.web.rendering import render_page
from folkmoot.web.visits import VisitDependency
from folkmoot_protocol.council.epoch.motions import compute_removal_threshold
from folkmoot_protocol.ids import format_operation_id


@get("/c/{council:str}/margin", sync_to_thread=False)
def show_margin(visit: VisitDependency) -> Response[str]:
    """Show whether enough members take part. Removals are only offered while enough do to decide them."""
    council = visit.council
    now = visit.service.clock()
    if (margin := find_margin(council, now)) is None:
        page = f"federation/{format_operation_id(council.id)}/margin" if council.head.seats else "us"
        return Redirect(f"{visit.path}/{page}")
    quiet = {id: time for id, time in list_quiet_members(council, now).items() if id != visit.me}
    rows = build_quiet_rows(visit, quiet)
    voters = council.head.list_voters()
    can_tidy = "removal" not in margin.blocked and visit.me in voters
    # Members without a vote do not change the threshold, and a council below its minimum decides nothing.
    fewer = range(len(quiet) + 1) if quiet.keys() <= voters.keys() else range(0)
    spare_places = len(council.head.members) - council.charter.size.min
    return render_page(
        visit,
        "margin.html",
        "us",
        margin=margin,
        rows=rows,
        can_tidy=can_tidy,
        can_continue=not council.charter.chooses,
        revived=list_revived_links(visit, quiet) if can_tidy and quiet else [],
        needed_after=[compute_removal_threshold(council.charter, margin.members - number) for number in fewer],
        smallest=council.charter.size.min if len(quiet) > spare_places else None,
    )


ROUTES = [show_margin]
