"""The page on which members see the shares that weight everyone's votes, and can propose to change them."""

from litestar import Response, get

from folkmoot.views.messages.ballots.assembly_rules import describe_share_risk
from folkmoot.views.queries.councils import count_voters
from folkmoot.views.schemas import PersonAnswer
from folkmoot.web import hooks
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import VisitDependency
from folkmoot_protocol.ids import Membership, parse_operation_id


@get("/c/{council:str}/assembly/shares", sync_to_thread=False)
def show_shares(visit: VisitDependency) -> Response[str]:
    """Show each member's shares, such as thousandths of a house, by which votes at assemblies can be weighted."""
    head = visit.council.head
    charter = visit.council.charter
    members = head.members
    people: list[tuple[PersonAnswer, int, bool]] = []
    for person in visit.people:
        if person.membership is None:
            continue
        member = Membership(parse_operation_id(person.membership))
        is_unset = charter.shares == 0 and member not in head.shares
        people.append((person, members[member].shares, is_unset))
    return render_page(
        visit,
        "assembly_shares.html",
        "us",
        people=people,
        total=sum(shares for _, shares, _ in people),
        warning=describe_share_risk(visit.council, get_reader(visit).language),
        usual=visit.council.charter.shares,
        needed=visit.council.charter.thresholds["charter"].needed(count_voters(visit.council)),
    )


ROUTES = hooks.page_routes.provide([show_shares])
