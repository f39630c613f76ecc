"""Draw how a decision came about: each council with a dot for each voter, and the path down to one person's vote."""

from __future__ import annotations

from folkmoot.formats.charts.svg import (
    BACKGROUND_COLOUR,
    BAD_COLOUR,
    GOOD_COLOUR,
    HINT_COLOUR,
    LINE_COLOUR,
    OTHER_COLOUR,
    TEXT_COLOUR,
    Drawing,
    estimate_width,
    mix_colour,
    shorten_to_width,
)
from folkmoot.formats.documents.trace_text import TraceSummary, TraceSummaryStep, describe_indirect_answer

_WIDTH = 1000.0
_MARGIN = 40.0
_TOP = 118.0
_CARD_HEIGHT = 108.0
_CARD_GAP = 62.0
_DOT_SIZE = 20.0
_NAME_WIDTH = (_WIDTH - 2 * _MARGIN) / 2 - 10
"""The width for a council's name, and for the figures beside it."""
_MAX_DOTS = 60
"""The number of dots in one row. Larger councils only have figures."""
_ANSWER_COLOURS = {
    "yes": GOOD_COLOUR,
    "agree": GOOD_COLOUR,
    "no": BAD_COLOUR,
    "disagree": BAD_COLOUR,
    "block": BAD_COLOUR,
}


def draw_trace(trace: TraceSummary) -> Drawing:
    """Draw how one person's vote led, through a chain of member councils, to a parent council's decision.

    The decision is at the top and the vote at the bottom. Each council is a box with a dot for each voter.

    trace: the councils' results, from the parent council down to the voter's own.
    """
    first = trace.steps[0]
    height = _TOP + (_CARD_HEIGHT + _CARD_GAP) * len(trace.steps) + 44
    title = first.title or f"A decision of {first.name}"
    drawing = Drawing(
        _WIDTH,
        height,
        title=title,
        description=" · ".join(f"{step.name}: {step.said if step.is_tally else step.figures}" for step in trace.steps),
    )
    drawing.text(_MARGIN, 52, shorten_to_width(title, 28, _WIDTH - 2 * _MARGIN), size=28, bold=True)
    subtitle = f"{first.name}: {first.words or ''} How it came to that:"
    drawing.text(_MARGIN, 80, shorten_to_width(subtitle, 16, _WIDTH - 2 * _MARGIN), size=16, colour=HINT_COLOUR)
    y = _TOP
    for index, step in enumerate(trace.steps):
        below = trace.steps[index + 1].said if index + 1 < len(trace.steps) else trace.choice
        x = _draw_card(drawing, y, step, below)
        y += _CARD_HEIGHT
        if below is not None:
            is_last = index + 1 == len(trace.steps)
            drawing.line(x, y - 22, x, y + _CARD_GAP - (18 if is_last else 0), TEXT_COLOUR)
            label = _label_answer(trace, index, below)
            drawing.text(x + 12, y + 22, shorten_to_width(label, 15, _WIDTH - _MARGIN - x - 12), size=15, bold=True)
        y += _CARD_GAP
    if trace.choice is not None:
        x = _get_path_position(trace.steps[-1], trace.choice)
        _draw_dot(drawing, x, y - 8, _ANSWER_COLOURS.get(trace.choice, OTHER_COLOUR), chosen=True)
        drawing.text(
            x + 22, y - 2, "in the tally" if trace.steps[-1].is_tally else "counted", size=15, colour=HINT_COLOUR
        )
    return drawing


def _label_answer(trace: TraceSummary, index: int, choice: str) -> str:
    """Say who gave the answer `choice` in the step with this index, and what it meant."""
    is_in_tally = trace.steps[index].is_tally
    action = None if is_in_tally else describe_indirect_answer(choice, trace.steps[: index + 1])
    if index + 1 < len(trace.steps):
        below = trace.steps[index + 1]
        if below.is_tally:
            return f"{below.name}: {choice}"
        if below.answer is not None:
            return f"{below.name} answered {below.answer}, which counted as {choice} here"
        who = below.name if below.delegate is None else f"The delegate of {below.name}"
        return f"{who} {action}" if action else f"{who} said {choice}"
    if is_in_tally:
        return f"one answer: {choice}"
    if action:
        return f"one member {action}"
    if trace.steps[index].is_lead and trace.steps[index].people is None:
        return "one answer"
    return "one assent" if trace.steps[index].people is None else f"one vote: {choice}"


def _draw_card(drawing: Drawing, y: float, step: TraceSummaryStep, below: str | None) -> float:
    """Draw the box with one council's decision, and return the x position of the line that leads down from it.

    y: the box's upper edge.
    step: the council's decision.
    below: the answer of the member council or person drawn below the box, which selects the voter's dot to mark; None
        if nothing is drawn below.
    """
    drawing.rect(_MARGIN - 16, y, _WIDTH - 2 * _MARGIN + 32, _CARD_HEIGHT - 8, mix_colour(LINE_COLOUR, 0.35), round=10)
    drawing.text(_MARGIN, y + 30, shorten_to_width(step.name, 20, _NAME_WIDTH), size=20, bold=True)
    count = f"{step.voted} assented" if step.people is None else f"{step.voted} of {step.people} voted"
    if step.is_lead and step.people is None:
        count = f"{step.voted} first made it lead"
    if step.is_tally:
        count = f"{step.voted} answered, by its own count"
    max_width = _NAME_WIDTH - estimate_width(f" · {count}", 16)
    figure = count if step.figures is None else f"{shorten_to_width(step.figures, 16, max_width)} · {count}"
    drawing.text(_WIDTH - _MARGIN, y + 30, step.approval or figure, size=16, anchor="end", colour=HINT_COLOUR)
    if step.voted > _MAX_DOTS:
        return _get_path_position(step, below)
    chosen = None if below is None else _find_dot(step, below)
    for number, colour in enumerate(_list_dot_colours(step)):
        _draw_dot(drawing, _get_dot_position(step, number), y + 66, colour, chosen=number == chosen)
    return _get_path_position(step, below)


def _draw_dot(drawing: Drawing, x: float, y: float, colour: str, *, chosen: bool) -> None:
    if chosen:
        drawing.rect(x - 13, y - 13, 26, 26, TEXT_COLOUR, round=13)
        drawing.rect(x - 10.5, y - 10.5, 21, 21, BACKGROUND_COLOUR, round=10.5)
    size = _DOT_SIZE if chosen else 15.0
    drawing.rect(x - size / 2 + 1, y - size / 2 + 1, size - 2, size - 2, colour, round=size / 2)


def _list_dot_colours(step: TraceSummaryStep) -> list[str]:
    """Return a colour for each voter's dot in the chart of one council's decision (`step`).

    The colour shows the voter's answer. All dots get the same colour if the totals do not match whole votes.
    """
    colours = [
        _ANSWER_COLOURS.get(answer, OTHER_COLOUR)
        for answer, votes in step.answers
        if votes.isdecimal()
        for _ in range(int(votes))
    ]
    if step.people is None and not step.is_tally:
        return [GOOD_COLOUR] * step.voted
    return colours if len(colours) == step.voted else [OTHER_COLOUR] * step.voted


def _find_dot(step: TraceSummaryStep, choice: str) -> int:
    """Return the index of the first dot with the answer `choice`, in a chart's row with one dot for each voter.

    step: one council's result. Its dots are grouped by answer, in the order of `step.answers`.
    """
    index = 0
    for answer, votes in step.answers:
        if answer == choice or not votes.isdecimal():
            break
        index += int(votes)
    return index if index < step.voted else 0


def _get_dot_position(step: TraceSummaryStep, number: int) -> float:
    row_width = _WIDTH - 2 * _MARGIN - 26
    return _MARGIN + 13 + number * min(30.0, row_width / max(1, step.voted - 1))


def _get_path_position(step: TraceSummaryStep, below: str | None) -> float:
    return _get_dot_position(step, 0 if below is None or step.voted > _MAX_DOTS else _find_dot(step, below))
