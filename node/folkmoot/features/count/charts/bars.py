"""Draw an election's result as a bar chart of each candidate's approvals, total score or distribution of grades."""

from __future__ import annotations

from folkmoot.features.count.counting import CountedElection
from folkmoot.formats.charts.svg import (
    BAD_COLOUR,
    GOOD_COLOUR,
    HINT_COLOUR,
    LINE_COLOUR,
    OTHER_COLOUR,
    TEXT_COLOUR,
    WINNER_COLOURS,
    Drawing,
    estimate_width,
    mix_colour,
    shorten_to_width,
)
from folkmoot_protocol.counting.approval import SumRound
from folkmoot_protocol.counting.majority_judgement import JudgementRound

_ROW_HEIGHT = 54.0
_BAR_HEIGHT = 22.0


def draw_bars(counted: CountedElection) -> Drawing:
    """Draw a bar chart of an approval, score or majority judgement election, with the best candidate at the top.

    counted: the election with its result.
    """
    round = counted.result.rounds[0]
    order = [candidate for tier in counted.result.ranking for candidate in tier]
    title = counted.title
    winners = ", ".join(counted.names[c] for c in counted.result.elected)
    width = 1080.0
    bar_width = width - 80
    has_grades = isinstance(round, JudgementRound)
    drawing = Drawing(
        width,
        124 + _ROW_HEIGHT * len(order) + (64 if has_grades else 28),
        title=title,
        description=f"Elected by {counted.result.rule}: {winners}.",
    )
    drawing.text(40, 52, shorten_to_width(title, 28, bar_width), size=28, bold=True)
    ballots = f"{float(counted.total_weight):,.0f} ballots".replace(",", "\u202f")
    drawing.text(40, 80, f"{ballots} · counted by {counted.result.rule}", size=16, colour=HINT_COLOUR)
    y = 112.0
    seats = {candidate: index for index, candidate in enumerate(counted.result.elected)}
    for candidate in order:
        name = shorten_to_width(counted.names[candidate], 16, bar_width - 220)
        drawing.text(40, y + 16, name, size=16, bold=candidate in seats)
        if candidate in seats:
            drawing.text(40 + estimate_width(name, 16) + 18, y + 16, "elected", size=13, colour=GOOD_COLOUR, bold=True)
        if isinstance(round, SumRound):
            best = float(max(round.sums)) or 1.0
            colour = WINNER_COLOURS[seats[candidate] % len(WINNER_COLOURS)] if candidate in seats else OTHER_COLOUR
            drawing.rect(40, y + 25, bar_width, _BAR_HEIGHT, mix_colour(LINE_COLOUR, 0.45), round=3)
            drawing.rect(
                40, y + 25, max(bar_width * float(round.sums[candidate]) / best, 1), _BAR_HEIGHT, colour, round=3
            )
            label = f"{float(round.sums[candidate]):,.6g}".replace(",", "\u202f")
            drawing.text(width - 40, y + 16, label, size=16, anchor="end", bold=candidate in seats)
        elif isinstance(round, JudgementRound):
            _draw_grades(drawing, round, candidate, y, bar_width)
        y += _ROW_HEIGHT
    if isinstance(round, JudgementRound):
        _draw_scale(drawing, len(round.grades[0]), y + 24)
    return drawing


def _draw_grades(drawing: Drawing, round: JudgementRound, candidate: int, y: float, bar_width: float) -> None:
    """Draw the grades of one candidate, the best at the left.

    The line marks the middle voter, whose grade decides.

    y: the upper edge.
    bar_width: the width of the whole bar.
    round: the result, with everyone's grades.
    """
    grades = round.grades[candidate]
    cast = float(round.cast) or 1.0
    x = 40.0
    for grade in reversed(range(len(grades))):
        segment_width = bar_width * float(grades[grade]) / cast
        drawing.rect(x, y + 25, segment_width, _BAR_HEIGHT, _get_grade_colour(grade, len(grades)))
        x += segment_width
    drawing.line(40 + bar_width / 2, y + 22, 40 + bar_width / 2, y + 50, TEXT_COLOUR)
    median = round.medians[candidate]
    if median is not None:
        drawing.text(40 + bar_width, y + 16, f"majority grade {median}", size=14, anchor="end", colour=HINT_COLOUR)


def _draw_scale(drawing: Drawing, count: int, y: float) -> None:
    x = 40.0
    for grade in reversed(range(count)):
        drawing.rect(x, y - 12, 16, 16, _get_grade_colour(grade, count), round=3)
        drawing.text(x + 22, y + 1, str(grade), size=13, colour=HINT_COLOUR)
        x += 62
    drawing.text(x, y + 1, "grades, the best first; the line marks the median", size=13, colour=HINT_COLOUR)


def _get_grade_colour(grade: int, count: int) -> str:
    middle = (count - 1) / 2
    distance = (grade - middle) / middle
    return mix_colour(GOOD_COLOUR if distance >= 0 else BAD_COLOUR, 0.25 + 0.75 * abs(distance))
