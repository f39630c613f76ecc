"""Plans in simulated communes: members say what they need and what they can provide."""

from collections.abc import Iterator, Mapping
from typing import ClassVar

from folkmoot.errors import Refused
from folkmoot.features.plan.queries import list_plans
from folkmoot.features.plan.schemas import PlanStepAsked
from folkmoot.features.plan.steps_queries import draft_step
from folkmoot_protocol.ids import format_operation_id
from tests.life.commune import Commune, ImpossibleAction
from tests.life.feature import Deed, Feature, OfferedAction, PlannedMember
from tests.support.councils.plan_drafts import unpack_draft

__all__ = ["PlansFeature"]


def _take_step(c: Commune, who: str, step: str, on: bytes = b"", **values: object) -> bytes:
    asked = PlanStepAsked(step, format_operation_id(on) if on else "", **values)
    try:
        kind, body, needs, texts = unpack_draft(draft_step(c.shelf, c.council, c.member(who), asked))
    except Refused as refused:
        raise ImpossibleAction(refused.message) from refused
    return c.say(who, kind, body, *needs, texts=texts)


def start_plan(c: Commune, who: str, _: bytes, __: int) -> bytes:
    """starts a plan"""
    return _take_step(c, who, "start", title="March", items=["Care (hours)", "Meals"])


def give_figures(c: Commune, who: str, on: bytes, how: int) -> None:
    """says what they need and can provide"""
    _take_step(c, who, "answer", on, figures={"Care (hours)": ("12 h", f"{how},5")})


def revise_plan(c: Commune, who: str, on: bytes, _: int) -> None:
    """asks everyone to revise their figures"""
    _take_step(c, who, "again", on)


def withdraw_plan(c: Commune, who: str, on: bytes, _: int) -> None:
    """withdraws the plan"""
    _take_step(c, who, "withdraw", on)


def forge_plan(c: Commune, who: str, on: bytes, _: int) -> None:
    """signs figures that do not fit a plan, and claims that it comes from above and is in force"""
    if on not in c.council:
        raise ImpossibleAction("there is no such plan")
    figures = {"round": 3, "figures": [[1, 1]], "people": 99}
    c.say(who, "plan.say", {"plan": on, "at": 0, **figures}, on)
    claim = {"origin": f"{format_operation_id(on)} 0", "title": 0, "names": 0, "until": 0, "state": "in force"}
    c.say(who, "plan.pass", claim | figures, texts=("March",))


class PlansFeature(Feature):
    """The simulated plans: members start, answer, revise and withdraw them."""

    of = ("folkmoot.features.plan.pending",)
    usual = ("Ada start_plan; Ben give_figures 1; Ben forge_plan 1; Ada revise_plan 1; Ben give_figures 1 2",)
    back: ClassVar[Mapping[Deed, Deed]] = {start_plan: withdraw_plan}

    def can(self, c: Commune, who: str) -> Iterator[OfferedAction]:
        yield OfferedAction(start_plan)
        for plan in list_plans(c.shelf, c.council):
            for step, deed in (("answer", give_figures), ("again", revise_plan), ("withdraw", withdraw_plan)):
                if c.member(who) in plan.allowed.get(step, ()):
                    yield OfferedAction(deed, plan.own.thread.id, 3 if step == "answer" else 1)

    def counted(self, c: Commune) -> Iterator[PlannedMember]:
        for plan in list_plans(c.shelf, c.council):
            if plan.is_open:
                yield from (PlannedMember(who, "a plan includes them") for who in (*plan.missing, *plan.own.answers))

    def shows(self, c: Commune) -> Iterator[str]:
        yield from (f"a plan with {plan.own.totals}" for plan in list_plans(c.shelf, c.council) if plan.is_open)

    @staticmethod
    def find_wrong_totals(c: Commune) -> Iterator[str]:
        """Add up each current member's last figures from the signed operations, and compare them with each plan's."""
        for plan in list_plans(c.shelf, c.council):
            said = [one.operation for one in c.world.said if one.operation.body.get("plan") == plan.own.thread.id]
            answers = [one for one in said if len(one.body.get("figures", ())) == 2 and one.id in c.council]
            replaced = {(dep, c.council.membership_of(one.id)) for one in answers for dep in one.deps}
            last = {}
            for one in sorted(answers, key=lambda one: (-one.body["at"], one.id)):
                who, is_kept = c.council.membership_of(one.id), c.council.dag.is_kept(c.council.dag.rows[one.id])
                if is_kept and who in c.council.head.members and (one.id, who) not in replaced:
                    last.setdefault(who, one.body["figures"][0])
            care = tuple(sum(pair[side] for pair in last.values()) for side in (0, 1))
            if (plan.own.totals.figures[0], plan.own.totals.people) != (care, len(last)):
                yield f"a plan shows {plan.own.totals}, but {len(last)} members signed {care}"
