"""Draw the result of a budget vote: each project's cost, who paid for it, or how much its supporters had left."""

from __future__ import annotations

from dataclasses import dataclass
from fractions import Fraction

from folkmoot.features.count.counting import CountedElection
from folkmoot.formats.charts.svg import (
    HINT_COLOUR,
    LINE_COLOUR,
    TEXT_COLOUR,
    WINNER_COLOURS,
    Drawing,
    estimate_width,
    mix_colour,
    shorten_to_width,
)
from folkmoot_protocol.counting.elections import BudgetElection, Weight
from folkmoot_protocol.counting.equal_shares import Purchase, Shortfall
from folkmoot_protocol.counting.equal_shares_completions import AddedProject, RaisedShares

_ROW_HEIGHT = 58.0
_BAR_HEIGHT = 20.0


@dataclass(frozen=True, slots=True)
class ProjectLine:
    """One project in the chart of a vote on how to divide a budget.

    project: the project's index.
    bought: whether the project is funded.
    covered: the amount of its cost that its supporters could pay.
    explanation: a few words on why it was funded or not.
    """

    project: int
    cost: Fraction
    bought: bool
    covered: Fraction
    explanation: str


def list_project_lines(counted: CountedElection) -> list[ProjectLine]:
    """Return the rows of the chart for a vote on a budget, one for each project.

    Funded projects come first, in the order in which they were funded. The others follow, sorted by the fraction of
    their cost that their supporters could pay, the highest first.

    counted: the election with its result.
    """
    election = counted.election
    assert isinstance(election, BudgetElection)
    funded: list[ProjectLine] = []
    unfunded: list[ProjectLine] = []
    funds_label = "left"
    rest = Fraction(election.budget) - sum(Fraction(election.projects[one].cost) for one in counted.result.elected)
    for round in counted.result.rounds:
        if isinstance(round, RaisedShares):
            funds_label = "left of their raised shares"
            continue
        cost = Fraction(election.projects[round.project].cost)
        if isinstance(round, Purchase):
            note = f"{_format_weight(round.paying)} paid, each at most {format_money(round.price)}"
            if round.drained:
                note += f"; {_format_weight(round.drained)} gave all they had left"
            funded.append(ProjectLine(round.project, cost, True, cost, note))
        elif isinstance(round, AddedProject):
            note = f"added from what was left, which is then {format_money(round.left)}"
            funded.append(ProjectLine(round.project, cost, True, cost, note))
        elif isinstance(round, Shortfall):
            note = f"{_format_weight(round.supporters)} wanted it and had {format_money(round.funds)} {funds_label}"
            if round.funds > rest:
                note = f"{_format_weight(round.supporters)} wanted it, but only {format_money(rest)} is left"
            if not round.supporters:
                note = "no one wanted it"
            unfunded.append(ProjectLine(round.project, cost, False, min(round.funds, rest, cost), note))
    unfunded.sort(key=lambda line: (-line.covered / line.cost if line.cost else 0, line.project))
    return funded + unfunded


def draw_budget(counted: CountedElection) -> Drawing:
    """Draw the result of a budget vote: one bar for the whole budget, then a row for each project, funded ones first.

    counted: the result of a count with the method of equal shares.
    """
    election = counted.election
    assert isinstance(election, BudgetElection)
    lines = list_project_lines(counted)
    spent = sum((line.cost for line in lines if line.bought), start=Fraction(0))
    budget = Fraction(election.budget)
    width = 1180.0
    left = 40.0
    right = 40.0
    inner_width = width - left - right
    top = 196.0
    funded_count = sum(line.bought for line in lines)
    heading_height = 46.0 if 0 < funded_count < len(lines) else 0.0
    height = top + _ROW_HEIGHT * len(lines) + heading_height + 56
    title = counted.title
    names = ", ".join(counted.names[line.project] for line in lines if line.bought)
    drawing = Drawing(
        width,
        height,
        title=title,
        description=f"Bought by {counted.result.rule}: {names or 'nothing'}; {format_money(spent)} of {format_money(budget)}.",
    )
    drawing.text(left, 52, shorten_to_width(title, 28, inner_width), size=28, bold=True)
    voters = f"{float(counted.total_weight):,.0f} voters".replace(",", "\u202f")
    raised = [
        f" · shares raised by {format_money(round.by)}"
        for round in counted.result.rounds
        if isinstance(round, RaisedShares)
    ]
    drawing.text(left, 80, f"{voters} · counted by {counted.result.rule}{''.join(raised)}", size=16, colour=HINT_COLOUR)
    _draw_total(drawing, lines, budget, spent, left, inner_width)
    scale = inner_width / float(max((line.cost for line in lines), default=Fraction(1)) or 1)
    y = top
    for index, line in enumerate(lines):
        if index == funded_count and heading_height:
            drawing.text(left, y + 24, "Not bought", size=17, bold=True, colour=HINT_COLOUR)
            y += heading_height
        _draw_row(drawing, counted, line, index, y, left, inner_width, scale)
        y += _ROW_HEIGHT
    drawing.text(
        left,
        y + 24,
        "A pale bar is the cost; the grey in it is what supporters still had together.",
        size=13,
        colour=HINT_COLOUR,
    )
    return drawing


def _draw_total(
    drawing: Drawing, lines: list[ProjectLine], budget: Fraction, spent: Fraction, left: float, width: float
) -> None:
    """Draw the budget that was voted on as one bar, with a part for each funded project and one for what is left.

    budget: the amount that was available.
    spent: the cost of all funded projects.
    left, width: the left edge of the bar, and its width.
    """
    y = 106.0
    height = 34.0
    total = float(max(budget, spent)) or 1.0
    drawing.rect(left, y, width, height, mix_colour(LINE_COLOUR, 0.6), round=4)
    x = left
    for index, line in enumerate(line for line in lines if line.bought):
        segment = width * float(line.cost) / total
        drawing.rect(x, y, max(segment - 1.5, 1), height, WINNER_COLOURS[index % len(WINNER_COLOURS)], round=3)
        if segment > 34:
            drawing.text(x + segment / 2, y + 22, str(index + 1), size=15, colour="#ffffff", anchor="middle", bold=True)
        x += segment
    share = f" ({float(spent / budget):.0%})" if budget else ""
    drawing.text(left, y + height + 22, f"{format_money(spent)} of {format_money(budget)} is allocated{share}", size=15)
    drawing.text(
        left + width,
        y + height + 22,
        f"{format_money(budget - spent)} is left",
        size=15,
        anchor="end",
        colour=HINT_COLOUR,
    )


def _draw_row(
    drawing: Drawing,
    counted: CountedElection,
    line: ProjectLine,
    index: int,
    y: float,
    left: float,
    row_width: float,
    scale: float,
) -> None:
    colour = WINNER_COLOURS[index % len(WINNER_COLOURS)] if line.bought else "#8a96a1"
    cost = format_money(line.cost)
    name = counted.names[line.project]
    id = counted.get_id(line.project)
    label = f"{index + 1}. {name}" if line.bought else name
    if isinstance(id, str) and id != name:
        label = f"{label}  [{id}]"
    reserved = estimate_width(line.explanation, 13) + estimate_width(cost, 15) + 52
    shown = shorten_to_width(label, 15, row_width - reserved)
    drawing.text(left, y + 18, shown, size=15, bold=line.bought, colour=TEXT_COLOUR)
    drawing.text(left + row_width, y + 18, cost, size=15, anchor="end", bold=line.bought)
    drawing.text(
        left + row_width - estimate_width(cost, 15) - 16,
        y + 18,
        line.explanation,
        size=13,
        anchor="end",
        colour=HINT_COLOUR,
    )
    width = max(float(line.cost) * scale, 2)
    drawing.rect(left, y + 27, width, _BAR_HEIGHT, mix_colour(colour, 1 if line.bought else 0.18), round=3)
    if not line.bought and line.covered:
        drawing.rect(left, y + 27, max(float(line.covered) * scale, 1), _BAR_HEIGHT, colour, round=3)


def format_money(value: Weight) -> str:
    """Format an amount, such as euros, for a chart, without a currency sign: ``1 234`` or ``1 234.50``."""
    return f"{float(value):,.2f}".replace(",", "\u202f").removesuffix(".00")


def _format_weight(weight: Fraction) -> str:
    return f"{float(weight):,.6g}".replace(",", "\u202f")
