"""The pages of plans: their list, the form for a new one, and each plan with its figures."""

from collections.abc import Iterator
from functools import partial

from litestar import Response, get, post
from litestar.params import FromPath, JSONBody
from msgspec import Struct

from folkmoot.errors import Refused
from folkmoot.features.plan.amounts import to_decimal
from folkmoot.features.plan.messages import SPREADSHEET_TYPE, STATES, describe_figures, describe_gap, export_plan
from folkmoot.features.plan.postings_queries import index_plans
from folkmoot.features.plan.queries import build_plan_answer, get_plan, list_plans, list_threads
from folkmoot.features.plan.schemas import PlanStepAsked, PlanStepDraft
from folkmoot.features.plan.source_queries import find_source_plan
from folkmoot.features.plan.steps_queries import draft_step
from folkmoot.web import hooks
from folkmoot.web.delegate_roles import find_represented_council
from folkmoot.web.hooks import FormDefaults, SharedItem
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import Visit, VisitDependency
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.time_units import DAY_MS


@hooks.list_shared_items.implement
def list_shared_items(visit: Visit) -> Iterator[SharedItem]:
    """Yield the row under "Us", "Tools"."""
    is_used = bool(list_threads(visit.service, visit.council))
    purpose = get_reader(visit).language.gettext("Match what we need with what we can provide")
    yield SharedItem(8, "plans", get_reader(visit).language.gettext("Plan together"), is_used=is_used, purpose=purpose)


@get("/c/{council:str}/plans", sync_to_thread=False)
def show_plans(visit: VisitDependency) -> Response[str]:
    """List the plans that were not withdrawn."""
    plans = [one for one in list_plans(visit.service, visit.council) if one.highest.progress.state != "withdrawn"]
    return render_page(visit, "plans.html", "us", plans=plans, states=STATES)


@get("/c/{council:str}/plans/new", sync_to_thread=False)
def show_plan_form(visit: VisitDependency) -> Response[str]:
    """Show the form for a new plan."""
    ends = {days: get_reader(visit).now + days * DAY_MS for days in (7, 14, 28)}
    return render_page(visit, "new_plan.html", "us", ends=ends)


@get("/c/{council:str}/plans/{plan:str}", sync_to_thread=False)
def show_plan(visit: VisitDependency, plan: FromPath[str]) -> Response[str]:
    """Show a plan's gap, the reader's figures, and her next steps."""
    found = get_plan(visit.service, visit.council, plan)
    language = get_reader(visit).language
    unsent = [found.above[seat].council.id for seat in found.list_unsent() if visit.me in found.list_delegates(seat)]
    below = find_represented_council(visit) if found.own else None
    return render_page(
        visit,
        "plan.html",
        "us",
        it=build_plan_answer(found),
        mine=found.own.answers.get(visit.me) if found.own else None,
        steps={step for step, members in found.allowed.items() if visit.me in members},
        unsent=[format_operation_id(id) for id in unsent],
        below=below if below and visit.council.id in below.council.head.parents else None,
        asked=len(visit.council.head.members),
        has_communes=bool(visit.council.head.seats),
        states=STATES,
        describe_figures=partial(describe_figures, language=language),
        describe_gap=partial(describe_gap, language=language),
        format_field=lambda amount: f"{to_decimal(amount):f}".replace(".", language.decimal_separator),
    )


@get("/c/{council:str}/plans/{plan:str}/plan.xlsx", sync_to_thread=False)
def download_plan(visit: VisitDependency, plan: FromPath[str]) -> Response[bytes]:
    """Export a plan as a spreadsheet."""
    data = export_plan(build_plan_answer(get_plan(visit.service, visit.council, plan)), get_reader(visit).language)
    headers = {"content-disposition": 'attachment; filename="plan.xlsx"'}
    return Response(data, media_type=SPREADSHEET_TYPE, headers=headers)


class _CheckedStep(Struct, frozen=True):
    """What to sign for a step, or the sentence that says why it is refused."""

    draft: PlanStepDraft | None = None
    problem: str = ""


@post("/c/{council:str}/plans/draft", status_code=200, sync_to_thread=False)
def check_plan_step(visit: VisitDependency, data: JSONBody[PlanStepAsked]) -> _CheckedStep:
    """Check a step that the reader wants to take."""
    try:
        return _CheckedStep(draft_step(visit.service, visit.council, visit.me, data))
    except Refused as refused:
        if not refused.rule.startswith("plan-"):
            raise
        return _CheckedStep(problem=refused.message)


@hooks.prefill_form.implement
def prefill_form(visit: Visit, id: str, _what: str) -> FormDefaults | None:
    """Fill in a proposal with a plan's present totals, unless the plan has closed since its page was opened."""
    if parse_operation_id(id) not in index_plans(visit.council).by_id:
        return None
    try:
        draft = draft_step(visit.service, visit.council, visit.me, PlanStepAsked("propose", id))
    except Refused:
        return None
    return FormDefaults(draft.fields["title"], draft.fields["text"], sources=tuple(draft.needs))


@hooks.list_decision_sections.implement
def list_decision_sections(visit: Visit, id: bytes) -> Iterator[hooks.AnswerForm]:
    """Yield a link from a text to its plan."""
    if (plan := find_source_plan(visit.service, visit.council, id)) and plan.own:
        values = {"title": plan.own.words.title, "address": f"{visit.path}/plans/{plan.id}"}
        yield hooks.AnswerForm("plan_section.html", values)


ROUTES = hooks.page_routes.provide([check_plan_step, download_plan, show_plan, show_plan_form, show_plans])
