"""Draw the result of an election as a text chart, for a terminal of any width."""

from __future__ import annotations

from collections.abc import Sequence
from fractions import Fraction

from folkmoot.features.count.counting import CountedElection
from folkmoot.support.text_width import cut_text, measure_width, pad_text
from folkmoot_protocol.counting.approval import SumRound
from folkmoot_protocol.counting.elections import BudgetElection
from folkmoot_protocol.counting.majority_judgement import JudgementRound
from folkmoot_protocol.counting.schulze import SchulzeRound

from .budget import format_money, list_project_lines
from .stages import list_stages

_EIGHTHS = " ▏▎▍▌▋▊▉"


def draw_text_chart(counted: CountedElection, width: int) -> str:
    """Draw the result of an election with characters, in lines of at most ``width`` characters if possible.

    counted: the election with its result.
    """
    width = max(40, min(width, 120))
    first = counted.result.rounds[0] if counted.result.rounds else None
    if isinstance(first, SchulzeRound):
        return _draw_matrix(counted, first, width)
    if isinstance(counted.election, BudgetElection):
        return _draw_budget(counted, width)
    if isinstance(first, SumRound):
        return _draw_sums(counted, first, width)
    if isinstance(first, JudgementRound):
        return _draw_grades(counted, first, width)
    return _draw_stages(counted, width)


def _draw_bar(value: float, maximum: float, width: int) -> str:
    eighths = round(value / maximum * width * 8) if maximum > 0 else 0
    return "█" * (eighths // 8) + (_EIGHTHS[eighths % 8] if eighths % 8 else "")


def _measure_names(counted: CountedElection, numbers: Sequence[int], width: int) -> int:
    """Return the width of the column of names: that of the longest one, but at most a third of the whole width.

    numbers: the candidates whose names are shown.
    """
    return min(max(measure_width(counted.get_label(c)) for c in numbers), max(width // 3, 10))


def _format_votes(votes: float) -> str:
    """Format votes with up to five decimals, as official counts have them."""
    whole, _, rest = f"{votes:.5f}".partition(".")
    return f"{whole}.{rest.rstrip('0') or '0'}"


def _draw_stages(counted: CountedElection, width: int) -> str:
    stages = list_stages(counted)
    order = [c for tier in counted.result.ranking for c in tier]
    name_width = max(_measure_names(counted, order, width), len("nobody"))
    maximum = max((votes for stage in stages for votes in stage.votes), default=1.0)
    bar_width = max(width - name_width - 28, 8)
    lines: list[str] = []
    for number, stage in enumerate(stages, 1):
        quota = ""
        if number == 1 and stage.quota is not None:
            quota = f" (quota {stage.quota:.0f} of {sum(stage.votes):.12g} valid votes)"
        lines.append(f"{number}. {cut_text(stage.title, width - 5)}{quota}")
        for candidate in order:
            if stage.votes[candidate] <= 0 and candidate != stage.source:
                continue
            gain = dict(stage.moves).get(candidate, 0.0)
            if candidate in stage.elected:
                suffix = "  elected"
            elif gain > 0:
                suffix = f"  +{_format_votes(gain)}"
            else:
                suffix = ""
            name = pad_text(cut_text(counted.get_label(candidate), name_width), name_width)
            bar = _draw_bar(stage.votes[candidate], maximum, bar_width)
            lines.append(f"  {name} {bar}{' ' if bar else ''}{_format_votes(stage.votes[candidate])}{suffix}")
        if stage.gone > 0:
            lines.append(
                f"  {'no one':<{name_width}} {_draw_bar(stage.gone, maximum, bar_width)} {_format_votes(stage.gone)}"
            )
        lines.append("")
    return "\n".join(lines).rstrip()


def _draw_matrix(counted: CountedElection, round: SchulzeRound, width: int) -> str:
    """Draw how many voters prefer each candidate to each other one, as a matrix sorted by rank.

    Rows show the candidates' numbers and names, and columns only their numbers.
    """
    order = [c for tier in counted.result.ranking for c in tier]
    cells = [[str(round.pairwise[a][b]) for b in order] for a in order]
    cell = max(3, *(len(text) for row in cells for text in row), len(str(len(order))) + 1) + 2
    name_width = _measure_names(counted, order, width)
    lines = [" " * (name_width + 5) + "".join(f"{number:>{cell - 1}} " for number in range(1, len(order) + 1))]
    for row, a in enumerate(order):
        text = f"{row + 1:>3}. {pad_text(cut_text(counted.get_label(a), name_width), name_width)}"
        for column, b in enumerate(order):
            if a == b:
                content = "· "
            elif round.pairwise[a][b] > round.pairwise[b][a]:
                content = cells[row][column] + "*"
            else:
                content = cells[row][column] + " "
            text += content.rjust(cell)
        lines.append(text.rstrip())
    lines += ["", "A row says how many ballots rank its candidate above that of each column; * where they are more."]
    return "\n".join(lines)


def _draw_budget(counted: CountedElection, width: int) -> str:
    projects = list_project_lines(counted)
    max_cost = float(max((line.cost for line in projects), default=Fraction(1)))
    lines: list[str] = []
    for line in projects:
        lines.append(cut_text(f"{'✓' if line.bought else ' '} {counted.get_label(line.project)}", width))
        cost = format_money(line.cost)
        bar_width = max(width - len(cost) - 6, 8)
        full = 0
        covered = 0
        if max_cost:
            full = round(float(line.cost) / max_cost * bar_width)
            covered = full if line.bought else round(float(line.covered) / max_cost * bar_width)
        lines.append(f"    {'█' * covered}{'░' * (full - covered)} {cost}")
        lines.append(cut_text(f"    {line.explanation}", width))
    return "\n".join(lines)


def _draw_sums(counted: CountedElection, round: SumRound, width: int) -> str:
    order = [c for tier in counted.result.ranking for c in tier]
    name_width = _measure_names(counted, order, width)
    maximum = float(max(round.sums))
    bar_width = max(width - name_width - 14, 8)
    return "\n".join(
        f"{'✓' if c in counted.result.elected else ' '} {pad_text(cut_text(counted.get_label(c), name_width), name_width)} "
        f"{_draw_bar(float(round.sums[c]), maximum, bar_width)} {float(round.sums[c]):.6g}"
        for c in order
    )


def _draw_grades(counted: CountedElection, round: JudgementRound, width: int) -> str:
    """Draw how many voters gave each grade to each candidate, the best grade first.

    A bar consists of the grades' own digits or letters.

    counted: the election with its result.
    round: the round with these grades.
    """
    order = [c for tier in counted.result.ranking for c in tier]
    name_width = _measure_names(counted, order, width)
    bar_width = max(width - name_width - 10, 8)
    cast = float(round.cast) or 1.0
    symbols = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ"
    lines: list[str] = []
    for c in order:
        bar = ""
        filled = 0.0
        for grade in reversed(range(len(round.grades[c]))):
            filled += float(round.grades[c][grade]) / cast * bar_width
            bar += symbols[grade % len(symbols)] * (int(filled + 0.5) - len(bar))
        mark = "✓" if c in counted.result.elected else " "
        lines.append(
            f"{mark} {pad_text(cut_text(counted.get_label(c), name_width), name_width)} {bar} {round.medians[c]}"
        )
    return "\n".join(lines)
