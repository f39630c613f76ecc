"""Show a certified result on a page, as rows with a bar each. Names can wrap, and the page chooses the colours.

The rows are read from the plain data that the tellers signed. A bar is SVG without text or colour; the page's
stylesheet has classes for both.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from fractions import Fraction
from typing import Any, Final, NamedTuple

from node.parsing.ballot_question import get_rule
from node.parsing.pledges import AMOUNT_NAMES, PledgeTotal, sum_pledges
from protocol.counting.elections import BudgetElection, QuestionElection, RankedElection, ScoreElection
from protocol.counting.sortition import Pool
from protocol.counting.stv import VOTE_UNIT
from protocol.tellers.ballot_question import BallotQuestion

MAX_ROWS: Final = 12
"""The largest number of rows in a chart. Options further down are far from winning."""


Figure = Fraction | str


class BarRow(NamedTuple):
    """One row of the bar chart of a ballot's result: a bar, and the labels beside it.

    name, figure: the option or answer, and its votes, amount or grade.
    other, other_figure: the option or answer with which it is compared, such as "no" beside "yes", and its figure. If
        `other` is empty, `other_figure` is the highest possible figure, such as all votes, or empty too.
    won: whether the option won or the question was adopted.
    """

    name: str
    figure: Figure
    other: str
    other_figure: Figure
    won: bool
    bar: str
    """The bar as SVG."""


def format_number(value: Any) -> str:
    """Format a number with thousands separators: `1,200` if it is whole, otherwise with two decimals."""
    exact = Fraction(value)
    return f"{exact.numerator:,}" if exact.denominator == 1 else f"{float(exact):,.2f}"


def build_bar_rows(
    question: BallotQuestion, result: Mapping[str, Any] | None, number: Callable[[Fraction], str] = format_number
) -> list[BarRow]:
    """Return the rows of the bar chart of a ballot's result, each a bar with its labels, the best option first.

    The list is empty if the result has no figures, or if there were too many to be signed with it.

    number: formats a number in the readers' language.
    """

    def told(figure: Figure) -> str:
        return figure if isinstance(figure, str) else number(figure)

    return [
        row._replace(figure=told(row.figure), other_figure=told(row.other_figure))
        for row in _build_rows(question, result)
    ]


def _build_rows(question: BallotQuestion, result: Mapping[str, Any] | None) -> list[BarRow]:
    counted = (result or {}).get("rounds") or [{"digest": ""}]
    if result is None or "refused" in result or "digest" in counted[0] or get_rule(question).takes is Pool:
        return []
    takes, first = get_rule(question).takes, counted[0]
    if takes is QuestionElection:
        return _build_answer_rows(first)
    if takes is BudgetElection:
        return _build_budget_rows(question, result)[:MAX_ROWS]
    if takes is RankedElection:
        return (
            _build_pair_rows(question, result) if "pairwise" in first else _build_final_round_rows(question, result)
        )[:MAX_ROWS]
    if came := sum_pledges(question, result):
        return [row for one in came for row in _build_pledge_rows(one)]
    order = [place for tier in result["ranking"] for place in tier]
    if "medians" in first:
        return [_build_grade_row(question, result, place) for place in order[:MAX_ROWS]]
    most = Fraction(first["cast"]) * (question.settings["best"] if takes is ScoreElection else 1)
    return [_build_sum_row(question, result, place, Fraction(first["sums"][place]), most) for place in order[:MAX_ROWS]]


def _build_bar(parts: Sequence[tuple[Fraction, str]], line: Fraction | None = None) -> str:
    """Return a horizontal stacked bar as SVG.

    parts: `(fraction of the width, CSS class)` for each segment, from left to right.
    line: the fraction of the width at which to draw a vertical line, such as the required majority; None for no line.
    """
    shapes, at = [], Fraction(0)
    for share, sort in parts:
        if share > 0:
            shapes.append(
                f'<rect class="{sort}" x="{float(at * 100):.2f}%" width="{float(share * 100):.2f}%" height="100%"/>'
            )
        at += share
    if line is not None:
        place = f"{float(line * 100):.2f}%"
        shapes += [f'<line{sort} x1="{place}" x2="{place}" y1="0" y2="100%"/>' for sort in (' class="gap"', "")]
    return f'<svg aria-hidden="true">{"".join(shapes)}</svg>'


def _compute_share(part: Fraction, whole: Fraction) -> Fraction:
    return min(part / whole, Fraction(1)) if whole else Fraction(0)


def _build_answer_rows(round: Mapping[str, Any]) -> list[BarRow]:
    """Return the chart rows for a yes/no ballot: one bar for the share of yes, with a line at the required share.

    If voters could also block the question, each answer has its own bar.

    round: the round in the signed result that has the answers.
    """
    answers = {name: Fraction(value) for name, value in round["answers"]}
    won = round["outcome"] == "adopted"
    if "block" in answers:
        cast = Fraction(round["cast"])
        return [
            BarRow(
                name,
                Fraction(votes),
                "",
                Fraction(cast),
                won,
                _build_bar([(_compute_share(votes, cast), "won" if name == "agree" else "")]),
            )
            for name, votes in answers.items()
        ]
    line = None if round["threshold"] is None else Fraction(round["threshold"]["share"])
    bar = _build_bar([(_compute_share(answers["yes"], Fraction(round["whole"])), "won")], line)
    return [BarRow("yes", Fraction(answers["yes"]), "no", Fraction(answers["no"]), won, bar)]


def _build_pledge_rows(totals: PledgeTotal) -> list[BarRow]:
    """Return the chart rows for a pledge round, in which each member names three rising amounts that they can give.

    There is a bar for the sum of the first amounts, of the second ones and of the third ones, up to the first sum that
    reaches the needed amount. A line marks that amount.
    """
    whole = Fraction(max(totals.counted_sum, totals.need) * 11, 10)
    return [
        BarRow(
            AMOUNT_NAMES[place],
            Fraction(has),
            "",
            "",
            place == totals.enough,
            _build_bar(
                [(_compute_share(Fraction(has), whole), "won" if place == totals.enough else "")], totals.need / whole
            ),
        )
        for place, has in enumerate(totals.shown_sums)
    ]


def _build_sum_row(
    question: BallotQuestion, result: Mapping[str, Any], place: int, got: Fraction, whole: Fraction
) -> BarRow:
    won = place in result["elected"]
    bar = _build_bar([(_compute_share(got, whole), "won" if won else "")])
    return BarRow(question.options[place], Fraction(got), "", Fraction(whole), won, bar)


def _build_grade_row(question: BallotQuestion, result: Mapping[str, Any], place: int) -> BarRow:
    """Return a bar that shows how many voters gave each grade to one option, with the best grade at the left.

    The line marks the middle voter, whose grade counts.

    place: the option's index.
    """
    round = result["rounds"][0]
    grades = [Fraction(weight) for weight in round["grades"][place]]
    whole, best = sum(grades, start=Fraction(0)), len(grades) - 1
    parts = [
        (_compute_share(grades[mark], whole), f"mark{_divide_rounding_up(5 * mark, best)}")
        for mark in range(best, -1, -1)
    ]
    median = round["medians"][place]
    won = place in result["elected"]
    return BarRow(
        question.options[place],
        "-" if median is None else str(median),
        "",
        str(best),
        won,
        _build_bar(parts, Fraction(1, 2)),
    )


def _divide_rounding_up(part: int, whole: int) -> int:
    """Return `part / whole`, rounded up to an integer."""
    return -(-part // whole)


def _build_pair_rows(question: BallotQuestion, result: Mapping[str, Any]) -> list[BarRow]:
    """Return a row for each option except the winner, with how many voters prefer the winner to it, and how many prefer
    it to the winner.
    """
    wins = result["rounds"][0]["pairwise"]
    order = [place for tier in result["ranking"] for place in tier]
    first = (result["elected"] or order)[0]
    found = []
    for other in order:
        if other == first:
            continue
        for_it, against = Fraction(wins[first][other]), Fraction(wins[other][first])
        bar = _build_bar([(_compute_share(for_it, for_it + against), "won")])
        names = question.options[first], question.options[other]
        found.append(BarRow(names[0], Fraction(for_it), names[1], Fraction(against), for_it > against, bar))
    return found


def _build_final_round_rows(question: BallotQuestion, result: Mapping[str, Any]) -> list[BarRow]:
    """Return chart rows with each candidate's votes in the last counting round of a ranked ballot, winners first.

    Losers without votes are left out. A line marks the quota (the votes needed to be elected), if there is one.
    """
    last = result["rounds"][-1]
    unit = VOTE_UNIT if "quota" in last else 1
    votes = [Fraction(value) / unit for value in last["votes"]]
    whole = sum(votes, start=Fraction(last["exhausted"]) / unit)
    quota = _compute_share(Fraction(last["quota"]) / unit, whole) if "quota" in last else None
    order = sorted(range(len(votes)), key=lambda place: (place not in result["elected"], -votes[place], place))
    found = []
    for place in order:
        won = place in result["elected"]
        if votes[place] or won:
            bar = _build_bar([(_compute_share(votes[place], whole), "won" if won else "")], quota)
            found.append(BarRow(question.options[place], Fraction(votes[place]), "", Fraction(whole), won, bar))
    return found


def _build_budget_rows(question: BallotQuestion, result: Mapping[str, Any]) -> list[BarRow]:
    """Return a chart row for each project in a budget vote, the funded ones first.

    The bar of an unfunded project shows what share of its cost its supporters could pay.
    """
    costs, elected = question.settings["costs"], result["elected"]
    had = {round["project"]: Fraction(round["funds"]) for round in result["rounds"] if "funds" in round}
    share = {place: _compute_share(had.get(place, Fraction(0)), Fraction(cost)) for place, cost in enumerate(costs)}
    others = sorted(share.keys() - set(elected), key=lambda place: (-share[place], place))
    bought = [
        BarRow(question.options[place], Fraction(costs[place]), "", "", True, _build_bar([(Fraction(1), "won")]))
        for place in elected
    ]
    missed = [
        BarRow(question.options[place], Fraction(costs[place]), "", "", False, _build_bar([(share[place], "")]))
        for place in others
    ]
    return [*bought, *missed]
