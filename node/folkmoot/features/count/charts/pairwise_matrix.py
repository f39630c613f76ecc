"""Draw all pairs of candidates in one table: who is preferred to whom, and by how many."""

from __future__ import annotations

from folkmoot.features.count.counting import CountedElection
from folkmoot.formats.charts.svg import (
    BAD_COLOUR,
    GOOD_COLOUR,
    HINT_COLOUR,
    LINE_COLOUR,
    TEXT_COLOUR,
    Drawing,
    estimate_width,
    mix_colour,
    shorten_to_width,
)
from folkmoot_protocol.counting.schulze import SchulzeRound

_NAME_SIZE = 15.0


def draw_matrix(counted: CountedElection) -> Drawing:
    """Draw an election that was counted by the Schulze method as a table of all pairs of candidates.

    Each cell says how many ballots rank the row's candidate above the column's. Rows and columns are sorted by the
    final ranking, the best at the top and left.

    counted: the election with its result.
    """
    round = counted.result.rounds[0]
    assert isinstance(round, SchulzeRound)
    pairs = [[float(votes) for votes in row] for row in round.pairwise]
    order = [candidate for tier in counted.result.ranking for candidate in tier]
    ranks = [(order.index(tier[0]) + 1, candidate) for tier in counted.result.ranking for candidate in tier]
    count = len(order)
    if count <= 8:
        cell = 66.0
        font_size = 15.0
    elif count <= 14:
        cell = 54.0
        font_size = 13.0
    else:
        cell = 42.0
        font_size = 10.5
    longest = max(estimate_width(counted.names[c], _NAME_SIZE) for c in order)
    left_margin = max(130.0, min(longest, 280.0)) + 94
    header_height = max(60.0, min(longest, 190.0) * 0.72 + 30)
    top = 112 + header_height
    title = counted.title
    winners = ", ".join(counted.names[c] for c in counted.result.elected)
    drawing = Drawing(
        max(left_margin + cell * count + header_height * 0.8 + 60, 720),
        top + cell * count + 96,
        title=title,
        description=f"Elected by {counted.result.rule}: {winners}. "
        "Each row says how many ballots rank its candidate above the one of the column.",
    )
    drawing.text(40, 52, shorten_to_width(title, 28, drawing.width - 80), size=28, bold=True)
    ballots = f"{float(counted.total_weight):,.0f} ballots".replace(",", "\u202f")
    elected = shorten_to_width(f"elected: {winners}", 16, drawing.width - 420)
    drawing.text(40, 80, f"{ballots} · {elected} · counted by {counted.result.rule}", size=16, colour=HINT_COLOUR)
    winner_ids = set(counted.result.elected)
    for column, other in enumerate(order):
        x = left_margin + cell * column + cell / 2 + 4
        name = shorten_to_width(counted.names[other], _NAME_SIZE - 1, 190)
        drawing.text(x, top - 10, name, size=_NAME_SIZE - 1, turn=-42, bold=other in winner_ids)
    for row, (rank, candidate) in enumerate(ranks):
        y = top + cell * row
        middle = y + cell / 2 + 5
        drawing.text(60, middle, str(rank), size=_NAME_SIZE, colour=HINT_COLOUR, anchor="end")
        name = shorten_to_width(counted.names[candidate], _NAME_SIZE, left_margin - 84)
        drawing.text(72, middle, name, size=_NAME_SIZE, bold=candidate in winner_ids)
        for column, other in enumerate(order):
            x = left_margin + cell * column
            if other == candidate:
                drawing.rect(x + 1, y + 1, cell - 2, cell - 2, mix_colour(LINE_COLOUR, 0.45), round=3)
                continue
            _draw_cell(drawing, x, y, cell, font_size, pairs[candidate][other], pairs[other][candidate])
    _draw_legend(drawing, left_margin, top + cell * count + 40)
    return drawing


def _draw_cell(drawing: Drawing, x: float, y: float, cell: float, size: float, votes: float, against: float) -> None:
    margin = abs(votes - against) / (votes + against) if votes + against else 0.0
    if votes == against:
        fill = mix_colour(LINE_COLOUR, 0.8)
        ink = TEXT_COLOUR
    elif votes > against:
        strength = 0.24 + 0.76 * margin
        fill = mix_colour(GOOD_COLOUR, strength)
        ink = "#ffffff" if strength > 0.62 else TEXT_COLOUR
    else:
        fill = mix_colour(BAD_COLOUR, 0.06 + 0.22 * margin)
        ink = HINT_COLOUR
    drawing.rect(x + 1, y + 1, cell - 2, cell - 2, fill, round=3)
    text = f"{votes:,.4g}" if votes != int(votes) else f"{int(votes)}"
    drawing.text(
        x + cell / 2, y + cell / 2 + size * 0.36, text, size=size, colour=ink, anchor="middle", bold=votes > against
    )


def _draw_legend(drawing: Drawing, x: float, y: float) -> None:
    x = 40
    for fill, text in (
        (mix_colour(GOOD_COLOUR, 0.9), "the row's candidate is preferred, darker by more"),
        (mix_colour(BAD_COLOUR, 0.2), "the column's is preferred"),
        (mix_colour(LINE_COLOUR, 0.8), "as many for each"),
    ):
        drawing.rect(x, y - 12, 16, 16, fill, round=3)
        drawing.text(x + 24, y + 1, text, size=13, colour=HINT_COLOUR)
        x += estimate_width(text, 13) + 52
    drawing.text(
        40,
        y + 28,
        "Read a row from left to right: how many ballots rank its candidate above each other one.",
        size=13,
        colour=HINT_COLOUR,
    )
