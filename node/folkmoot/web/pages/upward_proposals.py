"""What a delegate's phone asks before it takes a text up to the parent council (upward_proposals.js)."""

import msgspec
from litestar import post
from litestar.params import FromPath

from folkmoot.views.queries.federation.upward_proposals import build_upward_plan
from folkmoot.views.schemas.upward_proposals import UpwardPlanAnswer
from folkmoot.web.visits import AccessDenied, VisitDependency
from folkmoot_protocol.ids import parse_operation_id


class CheckablePlan(msgspec.Struct, frozen=True):
    """A plan, with the salts that a phone needs to compare attachments with their signed hashes.

    salts: `operation/index` -> the salt, in hex.
    """

    plan: UpwardPlanAnswer
    salts: dict[str, str]


@post("/c/{council:str}/up/{parent:str}/{version:str}", status_code=200, sync_to_thread=False)
def plan_taking_up(visit: VisitDependency, parent: FromPath[str], version: FromPath[str]) -> CheckablePlan:
    """Tell the delegate what is left to do. Nothing is stored. parent: the text's destination."""
    destination = parse_operation_id(parent)
    plan = build_upward_plan(visit.service, visit.council, visit.me, parse_operation_id(version), destination)
    if not plan.is_delegate:
        raise AccessDenied
    above = parse_operation_id(plan.status.parent)
    salts = {
        f"{id}/{index}": content.salt.hex()
        for council, parts in ((visit.council.id, plan.parts), (above, plan.copied_parts))
        for id, index in parts
        if (content := visit.service.find_attachment(council, parse_operation_id(id), index)) is not None
    }
    return CheckablePlan(plan, salts)


ROUTES = [plan_taking_up]
