"""API routes for plans, in which members say what they need and what they can provide."""

from litestar import Response, get, post
from litestar.params import FromPath, FromQuery, JSONBody

from folkmoot.api.routes import hooks
from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.features.plan.messages import SPREADSHEET_TYPE, export_plan
from folkmoot.features.plan.queries import build_plan_answer, get_plan, list_plans
from folkmoot.features.plan.schemas import CommonPlanAnswer, PlanStepAsked, PlanStepDraft
from folkmoot.features.plan.steps_queries import draft_step
from folkmoot.views.messages.audience_language import audience_language
from folkmoot_protocol.ids import Membership, parse_operation_id

_BASE = "/v1/councils/{council:str}/plans"


@get(_BASE, sync_to_thread=False)
def list_common_plans(local: NodeDependency, council: FromPath[str]) -> list[CommonPlanAnswer]:
    """Return the plans of this council and those that its parents ask it about, the latest first."""
    return [build_plan_answer(plan) for plan in list_plans(local.service, local.get_council(council))]


@get(f"{_BASE}/{{plan:str}}", sync_to_thread=False)
def get_common_plan(local: NodeDependency, council: FromPath[str], plan: FromPath[str]) -> CommonPlanAnswer:
    """Return one plan: its totals, each member's figures, what the delegate sent, and what became of it."""
    return build_plan_answer(get_plan(local.service, local.get_council(council), plan))


@get(f"{_BASE}/{{plan:str}}/spreadsheet", sync_to_thread=False, media_type=SPREADSHEET_TYPE)
def export_common_plan(local: NodeDependency, council: FromPath[str], plan: FromPath[str]) -> Response[bytes]:
    """Return a plan's totals and each member's figures as an .xlsx file."""
    answer = build_plan_answer(get_plan(local.service, local.get_council(council), plan))
    return Response(export_plan(answer, audience_language(local.service)), media_type=SPREADSHEET_TYPE)


@post(f"{_BASE}/draft", status_code=200, sync_to_thread=False)
def draft_plan_step(
    local: NodeDependency, council: FromPath[str], member: FromQuery[str], data: JSONBody[PlanStepAsked]
) -> PlanStepDraft:
    """Check a step of a plan, and return the operation to sign for it. Nothing is stored.

    member: the membership of the signer.
    """
    return draft_step(local.service, local.get_council(council), Membership(parse_operation_id(member)), data)


ROUTES = hooks.api_routes.provide([draft_plan_step, export_common_plan, get_common_plan, list_common_plans])
