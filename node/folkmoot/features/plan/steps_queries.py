"""Draft the operation for each step of a plan. Pages and programs sign what this returns."""

from typing import Any

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.errors import Refused
from folkmoot.features.plan.amounts import parse_amount
from folkmoot.features.plan.messages import write_plan_text
from folkmoot.features.plan.postings_queries import clean_words, list_last_figures
from folkmoot.features.plan.queries import LoggedPlan, Plan, build_plan_answer, get_plan
from folkmoot.features.plan.schemas import PlanStepAsked, PlanStepDraft
from folkmoot.views.messages.audience_language import audience_language
from folkmoot.views.queries.last_answers import MAX_NAMED_ANSWERS
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import Membership, format_operation_id
from folkmoot_protocol.time_units import DAY_MS


def draft_step(service: CouncilSource, council: Council, me: Membership, asked: PlanStepAsked) -> PlanStepDraft:
    """Return what the member signs. Raise `Refused`, in the reader's language, if she cannot take this step.

    council: for `send`, the council whose totals are sent if `asked.parent` is given, and otherwise its parent.
    """
    language = audience_language(service)
    until = service.clock() + asked.days * DAY_MS
    if asked.step == "start":
        if (words := clean_words(asked.title, asked.items)) is None:
            problem = language.gettext(
                "Write a title of up to 200 characters, and 1 to 20 different items of up to 100 characters each."
            )
            raise Refused("plan-items", problem)
        return _build_draft(council, "plan.open", [], title=words.title, names="\n".join(words.items), until=until)
    if asked.step == "send":
        return _draft_totals(service, council, me, asked)
    plan = get_plan(service, council, asked.plan)
    record = plan.nearest
    progress = plan.highest.progress
    if me not in plan.allowed.get(asked.step, ()):
        raise _refuse_step(plan)
    seen = min(asked.round or progress.round, progress.round)
    needs = [record.thread.id]
    match asked.step:
        case "answer":
            return _draft_answer(record, me, asked, seen)
        case "again":
            return _build_draft(council, "plan.again", needs, plan=plan.id, round=seen + 1, until=until)
        case "withdraw":
            return _build_draft(council, "plan.end", needs, plan=plan.id)
        case "propose":
            needs.append(record.thread.answers[min(record.answers)][-1].id)
            text = write_plan_text(build_plan_answer(plan), language)
            return _build_draft(council, "proposal.open", needs, title=record.words.title, text=text)
        case _:
            return _draft_pass(plan)


def _build_draft(council: Council, kind: str, needs: list[bytes], **fields: Any) -> PlanStepDraft:
    ids = [format_operation_id(id) for id in needs]
    return PlanStepDraft(council=format_operation_id(council.id), kind=kind, fields=fields, needs=ids)


def _refuse_step(plan: Plan) -> Refused:
    language = audience_language(plan.highest.service)
    if not plan.is_open:
        return Refused("plan-closed", language.gettext("This plan is closed, so nothing was changed."))
    return Refused("plan-step", language.gettext("You cannot take this step now. Open the plan to see what is next."))


def _draft_pass(plan: Plan) -> PlanStepDraft:
    words = plan.highest.words
    progress = plan.highest.progress
    return _build_draft(
        plan.council,
        "plan.pass",
        [plan.own.source.id] if plan.own else [],
        origin=words.build_origin(plan.highest.thread.root),
        title=words.title,
        names="\n".join(words.items),
        round=progress.round,
        until=progress.until,
        state=progress.state,
        figures=progress.totals.figures,
        people=progress.totals.people,
    )


def _draft_answer(record: LoggedPlan, me: Membership, asked: PlanStepAsked, round: int) -> PlanStepDraft:
    language = audience_language(record.service)
    now = record.service.clock()
    items = record.words.items
    earlier = record.answers.get(me)
    at = max(0, now - asked.age)
    if unknown := sorted(asked.figures.keys() - set(items)):
        raise Refused("plan-items", f"This plan has no item {unknown[0]!r}. Its items are: {', '.join(items)}.")
    # An answer that is dated in the future must not keep her from changing it.
    if earlier and at < earlier.time <= now:
        raise Refused("plan-later", language.gettext("You have sent newer figures since, and those count."))
    figures = list(earlier.totals.figures) if earlier else [(0, 0)] * len(items)
    for item, (needed, offered) in asked.figures.items():
        figures[items.index(item)] = parse_amount(needed, item, language), parse_amount(offered, item, language)
    return _draft_figures(record, me, round=max(round, earlier.round if earlier else 1), figures=figures, at=at)


def _draft_totals(service: CouncilSource, council: Council, me: Membership, asked: PlanStepAsked) -> PlanStepDraft:
    child: Council | None = council
    if not asked.parent:
        child = service.councils.get(council.head.seats[me].council) if me in council.head.seats else None
    if child is None:
        raise Refused("plan-step", "A delegate sends totals in the federation, from a node that has both logs.")
    plan = get_plan(service, child, asked.plan)
    for seat, parent in plan.above.items():
        is_hers = format_operation_id(parent.council.id) == asked.parent and me in plan.list_delegates(seat)
        if plan.own and plan.is_open and (is_hers or seat == me):
            totals = plan.own.totals
            round = parent.progress.round
            return _draft_figures(
                parent, seat, round=round, figures=totals.figures, people=totals.people, at=service.clock()
            )
    raise _refuse_step(plan)


def _draft_figures(record: LoggedPlan, who: Membership, **fields: Any) -> PlanStepDraft:
    earlier = list_last_figures(record.council, record.thread, who, len(record.words.items))[:MAX_NAMED_ANSWERS]
    needs = [record.source.id, *(one.id for one in earlier)]
    return _build_draft(record.council, "plan.say", needs, plan=format_operation_id(record.source.id), **fields)
