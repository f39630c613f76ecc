"""The page of a committee: members who may decide alone on one subject, and what they decided."""

from litestar import Response, get
from litestar.params import FromQuery

from node.api.messages import status
from node.api.queries.ballots import ballots
from node.api.queries.motions.committees import list_committees
from node.web.components.tellers.counting_status import get_counting_status
from node.web.rendering import get_reader, render_page
from node.web.visits import AccessDenied, VisitDependency


@get("/c/{council:str}/committee", sync_to_thread=False)
def show_committee(visit: VisitDependency, name: FromQuery[str]) -> Response[str]:
    """Show what a committee may decide, its members, its ballots and its decisions."""
    committee = next(
        (committee for committee in list_committees(visit.service, visit.council) if committee.committee == name), None
    )
    if committee is None:
        raise AccessDenied
    reader = get_reader(visit)
    lacks_tellers, needs_administrator = get_counting_status(visit.hall.local, visit.council)
    votes = [
        (ballot, status.describe_ballot_status(ballot, reader, off=lacks_tellers, held=needs_administrator).words)
        for ballot in ballots.list_ballots(visit.service, visit.council)
        if ballot.committee == name and ballot.state in ("waiting", "open", "closed")
    ]
    return render_page(visit, "committee.html", "us", it=committee, votes=votes)


ROUTES = [show_committee]
