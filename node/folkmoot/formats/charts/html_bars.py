"""Show a certified result on a page, as rows with a bar each. Names can wrap, and the page chooses the colours.

The rows are read from the plain data that the tellers signed. A bar is SVG without text or colour; the page's
stylesheet has classes for both.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from fractions import Fraction
from typing import Any, Final, NamedTuple

from folkmoot.formats.parsing.ballot_question import get_rule
from folkmoot.formats.parsing.elections import count_ticks, is_election
from folkmoot.formats.parsing.pledges import AMOUNT_NAMES, PledgeTotal, sum_pledges
from folkmoot_protocol.counting.elections import BudgetElection, QuestionElection, RankedElection, ScoreElection
from folkmoot_protocol.counting.sortition import Pool
from folkmoot_protocol.counting.stv import VOTE_UNIT
from folkmoot_protocol.tellers.ballot_question import BallotQuestion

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

    def format_figure(figure: Figure) -> str:
        return figure if isinstance(figure, str) else number(figure)

    return [
        row._replace(figure=format_figure(row.figure), other_figure=format_figure(row.other_figure))
        for row in _build_rows(question, result)
    ]


def _build_rows(question: BallotQuestion, result: Mapping[str, Any] | None) -> list[BarRow]:
    rounds = (result or {}).get("rounds") or [{"digest": ""}]
    if result is None or "refused" in result or "digest" in rounds[0] or get_rule(question).takes is Pool:
        return []
    election_type = get_rule(question).takes
    first = rounds[0]
    if election_type is QuestionElection:
        return _build_answer_rows(first)
    if election_type is BudgetElection:
        return _build_budget_rows(question, result)[:MAX_ROWS]
    if is_election(question):
        return _build_candidate_rows(question, result)
    if election_type is RankedElection:
        return (
            _build_pair_rows(question, result) if "pairwise" in first else _build_final_round_rows(question, result)
        )[:MAX_ROWS]
    if totals := sum_pledges(question, result):
        return [row for total in totals for row in _build_pledge_rows(total)]
    order = [option for tier in result["ranking"] for option in tier]
    if "medians" in first:
        return [_build_grade_row(question, result, option) for option in order[:MAX_ROWS]]
    max_sum = Fraction(first["cast"]) * (question.settings["best"] if election_type is ScoreElection else 1)
    return [
        _build_sum_row(question, result, option, Fraction(first["sums"][option]), max_sum)
        for option in order[:MAX_ROWS]
    ]


def _build_bar(parts: Sequence[tuple[Fraction, str]], line: Fraction | None = None) -> str:
    """Return a horizontal stacked bar as SVG.

    parts: `(fraction of the width, CSS class)` for each segment, from left to right.
    line: the fraction of the width at which to draw a vertical line, such as the required majority; None for no line.
    """
    shapes = []
    offset = Fraction(0)
    for share, css_class in parts:
        if share > 0:
            shapes.append(
                f'<rect class="{css_class}" x="{float(offset * 100):.2f}%" width="{float(share * 100):.2f}%" height="100%"/>'
            )
        offset += share
    if line is not None:
        x = f"{float(line * 100):.2f}%"
        shapes += [f'<line{attribute} x1="{x}" x2="{x}" y1="0" y2="100%"/>' for attribute in (' class="gap"', "")]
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
            AMOUNT_NAMES[level],
            Fraction(amount),
            "",
            "",
            level == totals.enough,
            _build_bar(
                [(_compute_share(Fraction(amount), whole), "won" if level == totals.enough else "")],
                totals.need / whole,
            ),
        )
        for level, amount in enumerate(totals.shown_sums)
    ]


def _build_sum_row(
    question: BallotQuestion, result: Mapping[str, Any], option: int, votes: Fraction, whole: Fraction
) -> BarRow:
    won = option in result["elected"]
    bar = _build_bar([(_compute_share(votes, whole), "won" if won else "")])
    return BarRow(question.options[option], Fraction(votes), "", Fraction(whole), won, bar)


def _build_grade_row(question: BallotQuestion, result: Mapping[str, Any], option: int) -> BarRow:
    """Return a bar that shows how many voters gave each grade to one option, with the best grade at the left.

    The line marks the middle voter, whose grade counts.

    option: the option's index.
    """
    round = result["rounds"][0]
    grades = [Fraction(weight) for weight in round["grades"][option]]
    whole = sum(grades, start=Fraction(0))
    best = len(grades) - 1
    parts = [
        (_compute_share(grades[grade], whole), f"mark{_divide_rounding_up(5 * grade, best)}")
        for grade in range(best, -1, -1)
    ]
    median = round["medians"][option]
    won = option in result["elected"]
    return BarRow(
        question.options[option],
        "-" if median is None else str(median),
        "",
        str(best),
        won,
        _build_bar(parts, Fraction(1, 2)),
    )


def _divide_rounding_up(part: int, whole: int) -> int:
    """Return `part / whole`, rounded up to an integer."""
    return -(-part // whole)


def _build_candidate_rows(question: BallotQuestion, result: Mapping[str, Any]) -> list[BarRow]:
    """Return a row for each candidate, with the yes votes out of all yes and no votes, and a line at half of these."""
    rows = []
    for option, yes, no in count_ticks(result):
        won = option in result["elected"]
        bar = _build_bar([(_compute_share(yes, yes + no), "won" if won else "")], Fraction(1, 2))
        rows.append(BarRow(question.options[option], yes, "", yes + no, won, bar))
    return rows


def _build_pair_rows(question: BallotQuestion, result: Mapping[str, Any]) -> list[BarRow]:
    """Return a row for each losing option, with the votes for and against the winner in their head-to-head contest."""
    wins = result["rounds"][0]["pairwise"]
    order = [option for tier in result["ranking"] for option in tier]
    winner = (result["elected"] or order)[0]
    rows = []
    for other in order:
        if other == winner:
            continue
        in_favour = Fraction(wins[winner][other])
        against = Fraction(wins[other][winner])
        bar = _build_bar([(_compute_share(in_favour, in_favour + against), "won")])
        names = question.options[winner], question.options[other]
        rows.append(BarRow(names[0], Fraction(in_favour), names[1], Fraction(against), in_favour > against, bar))
    return rows


def _build_final_round_rows(question: BallotQuestion, result: Mapping[str, Any]) -> list[BarRow]:
    """Return chart rows with each candidate's votes in the last counting round of a ranked ballot, winners first.

    Losers without votes are left out. A line marks the quota (the votes needed to be elected), if there is one.
    """
    last = result["rounds"][-1]
    unit = VOTE_UNIT if "quota" in last else 1
    votes = [Fraction(value) / unit for value in last["votes"]]
    whole = sum(votes, start=Fraction(last["exhausted"]) / unit)
    quota = _compute_share(Fraction(last["quota"]) / unit, whole) if "quota" in last else None
    order = sorted(range(len(votes)), key=lambda option: (option not in result["elected"], -votes[option], option))
    rows = []
    for option in order:
        won = option in result["elected"]
        if votes[option] or won:
            bar = _build_bar([(_compute_share(votes[option], whole), "won" if won else "")], quota)
            rows.append(BarRow(question.options[option], Fraction(votes[option]), "", Fraction(whole), won, bar))
    return rows


def _build_budget_rows(question: BallotQuestion, result: Mapping[str, Any]) -> list[BarRow]:
    """Return a chart row for each project in a budget vote, the funded ones first.

    The bar of an unfunded project shows what share of its cost its supporters could pay.
    """
    costs = question.settings["costs"]
    elected = result["elected"]
    funds = {round["project"]: Fraction(round["funds"]) for round in result["rounds"] if "funds" in round}
    share = {index: _compute_share(funds.get(index, Fraction(0)), Fraction(cost)) for index, cost in enumerate(costs)}
    others = sorted(share.keys() - set(elected), key=lambda index: (-share[index], index))
    funded = [
        BarRow(question.options[index], Fraction(costs[index]), "", "", True, _build_bar([(Fraction(1), "won")]))
        for index in elected
    ]
    unfunded = [
        BarRow(question.options[index], Fraction(costs[index]), "", "", False, _build_bar([(share[index], "")]))
        for index in others
    ]
    return [*funded, *unfunded]
