"""Draw a Sankey diagram of a ranked election: each stage of the count is a column, and votes that move are ribbons."""

from __future__ import annotations

from collections.abc import Sequence

from folkmoot.features.count.counting import CountedElection
from folkmoot.formats.charts.svg import (
    HINT_COLOUR,
    LINE_COLOUR,
    OTHER_COLOUR,
    TEXT_COLOUR,
    WINNER_COLOURS,
    Drawing,
    estimate_width,
    mix_colour,
    shorten_to_width,
    wrap_to_width,
)

from .stages import CountStage, list_stages

_BLOCK_WIDTH = 18.0
_BLOCK_GAP = 18.0
_TOP = 176.0
_NAME_SIZE = 15.0
_SMALL_SIZE = 12.0


def draw_transfers(counted: CountedElection) -> Drawing:
    """Draw how votes move between candidates in a single transferable vote or instant run-off election.

    counted: the election with its result.
    """
    return _TransferChart(counted).draw()


class _TransferChart:
    """Lays out and draws a Sankey diagram of how votes move between candidates in the stages of an election count."""

    def __init__(self, counted: CountedElection) -> None:
        self._counted = counted
        self._stages = list_stages(counted)
        first = self._stages[0]
        ranked = [c for tier in counted.result.ranking for c in tier]
        self._order = [*ranked, *(c for c in range(len(counted.names)) if c not in ranked and first.votes[c])]
        self._seat = {candidate: index for index, candidate in enumerate(counted.result.elected)}
        self._total = max(sum(first.votes) + first.gone, 1.0)
        self._scale = max(380.0, 30.0 * len(self._order)) / self._total
        self._label_width = max(160.0, *(min(estimate_width(name, _NAME_SIZE), 300.0) for name in counted.names)) + 24
        self._column_width = 172.0
        self._tops = [self._compute_block_tops(step) for step in self._stages]
        width = (
            56
            + self._label_width
            + self._column_width * (len(self._stages) - 1)
            + _BLOCK_WIDTH
            + self._label_width
            + 40
        )
        lowest = max(tops[None] + step.gone * self._scale for tops, step in zip(self._tops, self._stages, strict=True))
        height = lowest + 48
        seats = len(counted.result.elected)
        title = counted.title
        self._drawing = Drawing(
            max(width, 760),
            height,
            title=title,
            description=f"{seats} elected by {counted.result.rule}: "
            + ", ".join(counted.names[c] for c in counted.result.elected),
        )

    def draw(self) -> Drawing:
        drawing = self._drawing
        drawing.text(40, 52, shorten_to_width(self._counted.title, 28, drawing.width - 80), size=28, bold=True)
        drawing.text(40, 80, self._format_subtitle(), size=16, colour=HINT_COLOUR)
        for index in range(len(self._stages)):
            self._draw_heading(index)
        for index in range(1, len(self._stages)):
            self._draw_ribbons(index)
        for index in range(len(self._stages)):
            self._draw_blocks(index)
        self._draw_names()
        self._draw_winners()
        return drawing

    def _format_subtitle(self) -> str:
        quota = self._stages[0].quota
        ballots = f"{float(self._counted.total_weight):,.0f} ballots".replace(",", "\u202f")
        parts = [ballots, f"counted by {self._counted.result.rule}"]
        if quota is not None:
            parts.append(f"quota {quota:,.0f} votes".replace(",", "\u202f"))
        return " · ".join(parts)

    def _compute_block_tops(self, stage: CountStage) -> dict[int | None, float]:
        """Return the upper edge of each candidate's block at this stage.

        The key None is for votes that count for no candidate any more.
        """
        tops: dict[int | None, float] = {}
        y = _TOP
        for candidate in self._order:
            if stage.votes[candidate] > 0:
                tops[candidate] = y
                y += stage.votes[candidate] * self._scale + _BLOCK_GAP
        tops[None] = y
        return tops

    def _get_column_position(self, index: int) -> float:
        return 40 + self._label_width + self._column_width * index

    def _get_colour(self, candidate: int | None) -> str:
        if candidate is None:
            return LINE_COLOUR
        seat = self._seat.get(candidate)
        return OTHER_COLOUR if seat is None else WINNER_COLOURS[seat % len(WINNER_COLOURS)]

    def _draw_heading(self, index: int) -> None:
        x = self._get_column_position(index) + _BLOCK_WIDTH / 2
        drawing = self._drawing
        drawing.text(x, 116, f"{index + 1}", size=17, bold=True, anchor="middle")
        rows = wrap_to_width(self._stages[index].title, _SMALL_SIZE, self._column_width - 26, 2)
        for row, text in enumerate(rows):
            drawing.text(x, 134 + row * 15, text, size=_SMALL_SIZE, colour=HINT_COLOUR, anchor="middle")

    def _draw_ribbons(self, index: int) -> None:
        """Draw bands from the previous stage's column to this one's, as wide as the votes that they carry.

        Votes that stay with a candidate are drawn first, and transferred votes on top of them.

        index: the index of the later stage.
        """
        previous = self._stages[index - 1]
        current = self._stages[index]
        left = self._get_column_position(index - 1) + _BLOCK_WIDTH
        right = self._get_column_position(index)
        tops_before = self._tops[index - 1]
        tops_now = self._tops[index]
        for candidate in self._order:
            retained = min(previous.votes[candidate], current.votes[candidate])
            if retained > 0:
                colour = mix_colour(self._get_colour(candidate), 0.28)
                edge = (left, tops_before[candidate])
                self._drawing.ribbon(edge, (right, tops_now[candidate]), retained * self._scale, colour, 1)
        if previous.gone > 0:
            edge = (left, tops_before[None])
            self._drawing.ribbon(
                edge, (right, tops_now[None]), previous.gone * self._scale, mix_colour(LINE_COLOUR, 0.6), 1
            )
        if current.source is None or current.source not in tops_before:
            return
        start = tops_before[current.source] + current.votes[current.source] * self._scale
        moves: list[tuple[int | None, float]] = [*sorted(current.moves, key=lambda move: self._order.index(move[0]))]
        moves.append((None, current.gone - previous.gone))
        colour = self._get_colour(current.source)
        for to, votes in moves:
            if votes <= 0:
                continue
            end = tops_now[to] + ((previous.votes[to] if to is not None else previous.gone) * self._scale)
            self._drawing.ribbon((left, start), (right, end), votes * self._scale, colour, 0.62)
            start += votes * self._scale

    def _draw_blocks(self, index: int) -> None:
        step = self._stages[index]
        tops = self._tops[index]
        x = self._get_column_position(index)
        for candidate in self._order:
            votes = step.votes[candidate]
            if votes <= 0:
                continue
            height = max(votes * self._scale, 2)
            self._drawing.rect(x, tops[candidate], _BLOCK_WIDTH, height, self._get_colour(candidate), round=2)
            label = _format_votes(votes)
            if index:
                middle = tops[candidate] + height / 2 + 4
                if not self._stages[index - 1].votes[candidate]:  # This candidate has no name label yet.
                    label = f"{shorten_to_width(self._counted.names[candidate], _SMALL_SIZE, self._column_width - 70)} {label}"
                mark = f"{label} ✓" if candidate in step.elected else label
                bold = candidate in step.elected
                self._drawing.text(x - 7, middle, mark, size=_SMALL_SIZE, anchor="end", bold=bold, halo=True)
        if step.gone * self._scale >= 0.5:
            height = max(step.gone * self._scale, 2)
            self._drawing.rect(x, tops[None], _BLOCK_WIDTH, height, LINE_COLOUR, round=2)
            middle = tops[None] + height / 2 + 4
            self._drawing.text(
                x - 7, middle, _format_votes(step.gone), size=_SMALL_SIZE, colour=HINT_COLOUR, anchor="end", halo=True
            )
            if index == len(self._stages) - 1:
                self._drawing.text(
                    x + _BLOCK_WIDTH + 12, middle, "without a further choice", size=_SMALL_SIZE, colour=HINT_COLOUR
                )

    def _draw_names(self) -> None:
        """Draw each candidate's name and number of first-preference votes, left of the chart's first column."""
        step = self._stages[0]
        tops = self._tops[0]
        x = self._get_column_position(0) - 12
        for candidate in self._order:
            votes = step.votes[candidate]
            if votes <= 0:
                continue
            middle = tops[candidate] + votes * self._scale / 2
            max_width = self._label_width - 16
            size, above = (_NAME_SIZE, 2) if votes * self._scale + _BLOCK_GAP >= 34 else (_NAME_SIZE - 2, 4)
            name = self._counted.names[candidate]
            mark = " ✓" if candidate in step.elected else ""
            bold = candidate in self._seat
            if above == 2:
                self._drawing.text(
                    x, middle - 3, shorten_to_width(name, size, max_width), size=size, anchor="end", bold=bold
                )
                label = _format_votes(votes) + mark
                self._drawing.text(
                    x, middle + 13, label, size=_SMALL_SIZE, colour=HINT_COLOUR, anchor="end", bold=bool(mark)
                )
            else:
                label = f"{_format_votes(votes)}{mark}"
                name = shorten_to_width(name, size, max_width - estimate_width(label, _SMALL_SIZE) - 8)
                self._drawing.text(x, middle + 4, f"{name}  {label}", size=size, anchor="end", bold=bold)

    def _draw_winners(self) -> None:
        """Draw the names of the elected candidates in order, right of the last column."""
        step = self._stages[-1]
        tops = self._tops[-1]
        x = self._get_column_position(len(self._stages) - 1) + _BLOCK_WIDTH + 12
        for candidate, seat in self._seat.items():
            if step.votes[candidate] <= 0:
                continue
            middle = tops[candidate] + step.votes[candidate] * self._scale / 2
            name = shorten_to_width(self._counted.names[candidate], _NAME_SIZE, self._label_width - 16)
            self._drawing.text(x, middle - 3, name, size=_NAME_SIZE, bold=True, colour=self._get_colour(candidate))
            label = f"{_format_ordinal(seat + 1)} elected" if len(self._seat) > 1 else "elected"
            self._drawing.text(x, middle + 13, label, size=_SMALL_SIZE, colour=TEXT_COLOUR)


def _format_votes(votes: float) -> str:
    text = f"{votes:,.1f}".replace(",", "\u202f")
    return text.removesuffix(".0")


def _format_ordinal(number: int) -> str:
    suffixes: Sequence[str] = ("th", "st", "nd", "rd")
    return f"{number}{suffixes[number % 10] if number % 10 < 4 and number % 100 not in (11, 12, 13) else 'th'}"
