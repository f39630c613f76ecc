"""Draw the result of a vote on how to divide a budget: what each project costs, who paid for it, and how much the
supporters of the other projects had.
"""

from __future__ import annotations

from dataclasses import dataclass
from fractions import Fraction

from node.elections.counting import CountedElection
from protocol.counting.elections import BudgetElection, Weight
from protocol.counting.equal_shares import Purchase, Shortfall
from protocol.counting.equal_shares_completions import AddedProject, RaisedShares

from .svg import (
    HINT_COLOUR,
    LINE_COLOUR,
    TEXT_COLOUR,
    WINNER_COLOURS,
    Drawing,
    estimate_width,
    mix_colour,
    shorten_to_width,
)

_ROW_HEIGHT = 58.0
_BAR_HEIGHT = 20.0


@dataclass(frozen=True, slots=True)
class ProjectLine:
    """One project in the chart of a vote on how to divide a budget.

    project: the project's index.
    bought: whether the project is funded.
    covered: the amount of its cost that its supporters could pay.
    said: a few words on why it was funded or not.
    """

    project: int
    cost: Fraction
    bought: bool
    covered: Fraction
    said: str


def list_project_lines(counted: CountedElection) -> list[ProjectLine]:
    """Return the rows of the chart for a vote on a budget, one for each project.

    Funded projects come first, in the order in which they were funded. The others follow, sorted by the fraction of
    their cost that their supporters could pay, the highest first.

    counted: the election with its result.
    """
    election = counted.election
    assert isinstance(election, BudgetElection)
    bought: list[ProjectLine] = []
    missed: list[ProjectLine] = []
    purse = "left"
    for round in counted.result.rounds:
        if isinstance(round, RaisedShares):
            purse = "left of their raised shares"
            continue
        cost = Fraction(election.projects[round.project].cost)
        if isinstance(round, Purchase):
            said = f"{_format_weight(round.paying)} paid, each at most {format_money(round.price)}"
            if round.drained:
                said += f"; {_format_weight(round.drained)} gave all they had left"
            bought.append(ProjectLine(round.project, cost, True, cost, said))
        elif isinstance(round, AddedProject):
            said = f"added from what was left, which is then {format_money(round.left)}"
            bought.append(ProjectLine(round.project, cost, True, cost, said))
        elif isinstance(round, Shortfall):
            said = f"{_format_weight(round.supporters)} wanted it and had {format_money(round.funds)} {purse}"
            if not round.supporters:
                said = "no one wanted it"
            missed.append(ProjectLine(round.project, cost, False, min(round.funds, cost), said))
    missed.sort(key=lambda line: (-line.covered / line.cost if line.cost else 0, line.project))
    return bought + missed


def draw_budget(counted: CountedElection) -> Drawing:
    """Draw how a budget was divided among projects.

    counted: the result of a count with the method of equal shares.
    """
    election = counted.election
    assert isinstance(election, BudgetElection)
    lines = list_project_lines(counted)
    spent = sum((line.cost for line in lines if line.bought), start=Fraction(0))
    budget = Fraction(election.budget)
    width, left, right = 1180.0, 40.0, 40.0
    room = width - left - right
    top = 196.0
    bought = sum(line.bought for line in lines)
    extra = 46.0 if 0 < bought < len(lines) else 0.0
    height = top + _ROW_HEIGHT * len(lines) + extra + 56
    title = counted.title
    names = ", ".join(counted.names[line.project] for line in lines if line.bought)
    drawing = Drawing(
        width,
        height,
        title=title,
        description=f"Bought by {counted.result.rule}: {names or 'nothing'}; {format_money(spent)} of {format_money(budget)}.",
    )
    drawing.text(left, 52, shorten_to_width(title, 28, room), size=28, bold=True)
    voters = f"{float(counted.total_weight):,.0f} voters".replace(",", "\u202f")
    raised = [
        f" · shares raised by {format_money(round.by)}"
        for round in counted.result.rounds
        if isinstance(round, RaisedShares)
    ]
    drawing.text(left, 80, f"{voters} · counted by {counted.result.rule}{''.join(raised)}", size=16, colour=HINT_COLOUR)
    _draw_total(drawing, lines, budget, spent, left, room)
    scale = room / float(max((line.cost for line in lines), default=Fraction(1)) or 1)
    y = top
    for place, line in enumerate(lines):
        if place == bought and extra:
            drawing.text(left, y + 24, "Not bought", size=17, bold=True, colour=HINT_COLOUR)
            y += extra
        _draw_row(drawing, counted, line, place, y, left, room, scale)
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
    drawing: Drawing, lines: list[ProjectLine], budget: Fraction, spent: Fraction, left: float, room: float
) -> None:
    """Draw the budget that was voted on as one bar, with a part for each funded project and one for what is left.

    budget: the amount that was available.
    spent: the cost of all funded projects.
    left, room: the left edge of the bar, and its width.
    """
    y, tall = 106.0, 34.0
    whole = float(max(budget, spent)) or 1.0
    drawing.rect(left, y, room, tall, mix_colour(LINE_COLOUR, 0.6), round=4)
    x = left
    for place, line in enumerate(line for line in lines if line.bought):
        part = room * float(line.cost) / whole
        drawing.rect(x, y, max(part - 1.5, 1), tall, WINNER_COLOURS[place % len(WINNER_COLOURS)], round=3)
        if part > 34:
            drawing.text(x + part / 2, y + 22, str(place + 1), size=15, colour="#ffffff", anchor="middle", bold=True)
        x += part
    share = f" ({float(spent / budget):.0%})" if budget else ""
    drawing.text(left, y + tall + 22, f"{format_money(spent)} of {format_money(budget)} is spent{share}", size=15)
    drawing.text(
        left + room, y + tall + 22, f"{format_money(budget - spent)} is left", size=15, anchor="end", colour=HINT_COLOUR
    )


def _draw_row(
    drawing: Drawing,
    counted: CountedElection,
    line: ProjectLine,
    place: int,
    y: float,
    left: float,
    room: float,
    scale: float,
) -> None:
    colour = WINNER_COLOURS[place % len(WINNER_COLOURS)] if line.bought else "#8a96a1"
    cost = format_money(line.cost)
    name, id = counted.names[line.project], counted.get_id(line.project)
    label = f"{place + 1}. {name}" if line.bought else name
    if isinstance(id, str) and id != name:
        label = f"{label}  [{id}]"
    taken = estimate_width(line.said, 13) + estimate_width(cost, 15) + 52
    shown = shorten_to_width(label, 15, room - taken)
    drawing.text(left, y + 18, shown, size=15, bold=line.bought, colour=TEXT_COLOUR)
    drawing.text(left + room, y + 18, cost, size=15, anchor="end", bold=line.bought)
    drawing.text(
        left + room - estimate_width(cost, 15) - 16, y + 18, line.said, size=13, anchor="end", colour=HINT_COLOUR
    )
    width = max(float(line.cost) * scale, 2)
    drawing.rect(left, y + 27, width, _BAR_HEIGHT, mix_colour(colour, 1 if line.bought else 0.18), round=3)
    if not line.bought and line.covered:
        drawing.rect(left, y + 27, max(float(line.covered) * scale, 1), _BAR_HEIGHT, colour, round=3)


def format_money(value: Weight) -> str:
    """Format an amount in whole currency units for a chart, without a currency sign: ``1 234`` or ``1 234.50``."""
    return f"{float(value):,.2f}".replace(",", "\u202f").removesuffix(".00")


def _format_weight(weight: Fraction) -> str:
    return f"{float(weight):,.6g}".replace(",", "\u202f")
