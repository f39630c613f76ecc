"""API routes for texts that members propose to a parent council."""

from litestar import get
from litestar.params import FromPath, FromQuery

from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.views.queries.federation.destinations import map_destinations
from folkmoot.views.queries.federation.upward_outcomes import add_question_above
from folkmoot.views.queries.federation.upward_proposals import build_upward_plan, list_upward_proposals
from folkmoot.views.schemas.upward_proposals import DestinationAnswer, UpwardPlanAnswer, UpwardProposalAnswer
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

_BASE = "/v1/councils/{council:str}/upward-proposals"


@get(_BASE, sync_to_thread=False)
def list_proposed_up(local: NodeDependency, council: FromPath[str]) -> list[UpwardProposalAnswer]:
    """List the texts that members propose to parent councils, and whether the delegate has taken them up."""
    home = local.get_council(council)
    return [add_question_above(local.service, home, one) for one in list_upward_proposals(local.service, home)]


@get(f"{_BASE}/{{version:str}}", sync_to_thread=False)
def plan_proposing_up(
    local: NodeDependency,
    council: FromPath[str],
    version: FromPath[str],
    member: FromQuery[str],
    parent: FromQuery[str | None] = None,
    matter: FromQuery[str] = "",
) -> UpwardPlanAnswer:
    """Return what a member needs to propose a text to a parent council, or a delegate to copy it into this one.

    version: the id of the exact version, in the member's own council.
    member: the id of the membership, or of the delegate's seat.
    parent: the id of the council that is to decide, at any tier; by default the one that was asked for, or the parent.
    matter: the subject under which the delegate will move the text in this council.
    """
    me = parse_operation_id(member)
    above = None if parent is None else parse_operation_id(parent)
    return build_upward_plan(local.service, local.get_council(council), me, parse_operation_id(version), above, matter)


@get("/v1/councils/{council:str}/destinations", sync_to_thread=False)
def list_destinations(local: NodeDependency, council: FromPath[str]) -> list[DestinationAnswer]:
    """List the councils above this one that the logs on this node mention, the nearest first."""
    found = map_destinations(local.service, local.get_council(council))
    return [DestinationAnswer(format_operation_id(id), name) for id, name in found.items()]


ROUTES = [list_destinations, list_proposed_up, plan_proposing_up]
