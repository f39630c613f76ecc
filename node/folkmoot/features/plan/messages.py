"""A plan in words: its figures, its state, the text that proposes it, and its spreadsheet."""

from collections.abc import Iterator
from decimal import Decimal
from typing import Final

from folkmoot.features.plan.amounts import to_decimal
from folkmoot.features.plan.schemas import CommonPlanAnswer
from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.views.messages import hooks
from folkmoot.views.messages.hooks import OperationTexts

SPREADSHEET_TYPE: Final = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
STATES: Final = {
    "open": gettext_noop("These figures bind no one. Only an approved text does."),
    "proposed": gettext_noop("A text was proposed. It is not decided yet."),
    "rejected": gettext_noop("A text was proposed, but it is not in force."),
    "waiting": gettext_noop("A text was approved. The communes still have to agree."),
    "in force": gettext_noop("A text is in force. Only its words are binding."),
    "withdrawn": gettext_noop("This plan was withdrawn."),
}


def describe_figures(pair: tuple[int, int], language: Language) -> str:
    """Say how much of an item is needed and offered. Translations keep this order, in which texts are read back."""
    needed, offered = (language.number(to_decimal(amount)) for amount in pair)
    return language.gettext("%(needed)s needed · %(offered)s offered", needed=needed, offered=offered)


def describe_gap(pair: tuple[int, int], language: Language) -> str:
    """Say how much of an item is lacking, or that there is enough. Empty if no one needs or offers any."""
    needed, offered = pair
    if needed > offered:
        return language.gettext("%(amount)s short", amount=language.number(to_decimal(needed - offered)))
    return language.gettext("Enough") if offered else ""


def write_plan_text(plan: CommonPlanAnswer, language: Language) -> str:
    """Return the text that proposes a plan's totals."""
    lines = [
        f"- {item}: " + " · ".join(filter(None, (describe_figures(pair, language), describe_gap(pair, language))))
        for item, pair in zip(plan.items, plan.totals.figures, strict=True)
    ]
    people = language.gettext("People included: %(number)s", number=language.number(plan.totals.people))
    return "\n\n".join([language.gettext("We agree on this plan:"), "\n".join(lines), people])


def export_plan(plan: CommonPlanAnswer, language: Language) -> bytes:
    """Return an .xlsx file with a row for each item's totals, and then for each member's figures."""
    from folkmoot.formats.file_formats.spreadsheets.writing import write_xlsx

    return write_xlsx(_list_rows(plan, language))


def _list_rows(plan: CommonPlanAnswer, language: Language) -> Iterator[list[str | Decimal]]:
    gettext = language.gettext
    yield [gettext("Figures"), gettext("Name"), gettext("What"), gettext("Needed"), gettext("Offered"), gettext("Gap")]
    groups = [(gettext("All communes together"), "", plan.overall)] if plan.overall else []
    groups.append((gettext("Our totals"), "", plan.totals))
    groups += [(gettext("Answers"), one.by.name, one.totals) for one in plan.answers]
    for group, name, totals in groups:
        for item, (needed, offered) in zip(plan.items, totals.figures, strict=True):
            yield [group, name, item, *map(to_decimal, (needed, offered, needed - offered))]


SIGNED: Final = hooks.operation_texts.provide({
    "plan.open": OperationTexts("started a plan", gettext_noop("You started a plan")),
    "plan.say": OperationTexts("sent figures for a plan", gettext_noop("You sent figures for a plan")),
    "plan.again": OperationTexts("asked again about a plan", gettext_noop("You asked again about a plan")),
    "plan.end": OperationTexts("withdrew a plan", gettext_noop("You withdrew a plan")),
    "plan.pass": OperationTexts("passed on a plan", gettext_noop("You passed on a plan")),
})  # fmt: skip
