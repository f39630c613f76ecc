"""Create SVG drawings that are readable from afar and on paper: a light background, few colours, large type."""

from __future__ import annotations

import unicodedata
from typing import Literal
from xml.sax.saxutils import escape, quoteattr

from folkmoot.support.text_files import make_printable

BACKGROUND_COLOUR = "#ffffff"
TEXT_COLOUR = "#16202b"
HINT_COLOUR = "#5b6773"
LINE_COLOUR = "#d9dfe5"
GOOD_COLOUR = "#1b7f79"
BAD_COLOUR = "#c2552d"
OTHER_COLOUR = "#aab4be"

WINNER_COLOURS = (
    "#1f6fb2",
    "#c8452f",
    "#2c8a57",
    "#8a4fa3",
    "#b9820a",
    "#0f8a93",
    "#b23a72",
    "#5f6f1f",
    "#4553a6",
    "#9a5a26",
    "#3f7d8c",
    "#74485f",
)
"""Colours of winners and bought projects. They differ in print, and for most colour-blind people."""

_FONT = "'Source Sans 3','Noto Sans','Segoe UI',Roboto,'Helvetica Neue',Arial,'DejaVu Sans',sans-serif"

_NARROW_LETTERS = frozenset("iljtfrI.,:;'|!()[] -")
_WIDE_LETTERS = frozenset("mwMW@%")

Anchor = Literal["start", "middle", "end"]


class Drawing:
    """An SVG image to which shapes are added, each on top of the earlier ones. `str()` returns its source.

    title, description: texts for screen readers.
    """

    def __init__(self, width: float, height: float, *, title: str, description: str) -> None:
        self.width = width
        self.height = height
        self._title = title
        self._description = description
        self._shapes: list[str] = []

    def rect(
        self,
        x: float,
        y: float,
        width: float,
        height: float,
        fill: str,
        *,
        stroke: str | None = None,
        round: float = 0,
        opacity: float = 1,
    ) -> None:
        """Draw a rectangle from its upper left corner.

        x, y: that corner.
        fill, stroke: the colours of the area and of its outline.
        round: the radius of the corners.
        """
        line = "" if stroke is None else f' stroke="{stroke}" stroke-width="1.5"'
        corner = f' rx="{format_coordinate(round)}"' if round else ""
        self._shapes.append(
            f'<rect x="{format_coordinate(x)}" y="{format_coordinate(y)}" width="{format_coordinate(max(width, 0))}" height="{format_coordinate(max(height, 0))}"'
            f' fill="{fill}"{corner}{line}{_format_opacity(opacity)}/>'
        )

    def line(self, x1: float, y1: float, x2: float, y2: float, colour: str = LINE_COLOUR, *, dash: str = "") -> None:
        """Draw a thin line.

        x1, y1, x2, y2: its ends.
        dash: the pattern of a dashed line, as in SVG.
        """
        dashes = f' stroke-dasharray="{dash}"' if dash else ""
        self._shapes.append(
            f'<line x1="{format_coordinate(x1)}" y1="{format_coordinate(y1)}" x2="{format_coordinate(x2)}" y2="{format_coordinate(y2)}"'
            f' stroke="{colour}" stroke-width="1.5"{dashes}/>'
        )

    def ribbon(
        self, left: tuple[float, float], right: tuple[float, float], width: float, colour: str, opacity: float
    ) -> None:
        """Draw a curved band between two points, as in a Sankey diagram.

        left, right: the ``(x, y)`` of the band's upper edge at each end.
        width: its vertical thickness.
        """
        x1, y1 = left
        x2, y2 = right
        middle = (x1 + x2) / 2
        d = (
            f"M{format_coordinate(x1)} {format_coordinate(y1)}C{format_coordinate(middle)} {format_coordinate(y1)} {format_coordinate(middle)} {format_coordinate(y2)} {format_coordinate(x2)} {format_coordinate(y2)}"
            f"v{format_coordinate(width)}"
            f"C{format_coordinate(middle)} {format_coordinate(y2 + width)} {format_coordinate(middle)} {format_coordinate(y1 + width)} {format_coordinate(x1)} {format_coordinate(y1 + width)}Z"
        )
        self._shapes.append(f'<path d="{d}" fill="{colour}"{_format_opacity(opacity)}/>')

    def text(
        self,
        x: float,
        y: float,
        text: str,
        *,
        size: float = 14,
        colour: str = TEXT_COLOUR,
        anchor: Anchor = "start",
        bold: bool = False,
        halo: bool = False,
        turn: float = 0,
    ) -> None:
        """Draw one line of text.

        y: the baseline.
        anchor: the part of the line that is at ``x``: its start, middle or end.
        halo: whether to add an outline in the background colour.
        turn: the rotation around ``(x, y)``, in degrees.
        """
        style = "" if anchor == "start" else f' text-anchor="{anchor}"'
        style += ' font-weight="700"' if bold else ""
        style += (
            f' stroke="{BACKGROUND_COLOUR}" stroke-width="4" stroke-linejoin="round" paint-order="stroke"'
            if halo
            else ""
        )
        style += (
            f' transform="rotate({format_coordinate(turn)} {format_coordinate(x)} {format_coordinate(y)})"'
            if turn
            else ""
        )
        self._shapes.append(
            f'<text x="{format_coordinate(x)}" y="{format_coordinate(y)}" font-size="{format_coordinate(size)}" fill="{colour}"{style}>{_escape_text(text)}</text>'
        )

    def __str__(self) -> str:
        size = f"{format_coordinate(self.width)} {format_coordinate(self.height)}"
        return "\n".join(
            (
                f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {size}" width="{format_coordinate(self.width)}"'
                f' height="{format_coordinate(self.height)}" role="img" aria-label={quoteattr(make_printable(self._title))}'
                f' font-family={quoteattr(_FONT)} font-variant-numeric="tabular-nums">',
                f"<title>{_escape_text(self._title)}</title>",
                f"<desc>{_escape_text(self._description)}</desc>",
                f'<rect width="100%" height="100%" fill="{BACKGROUND_COLOUR}"/>',
                *self._shapes,
                "</svg>\n",
            )
        )


def _escape_text(text: str) -> str:
    return escape(make_printable(text))


def _format_opacity(value: float) -> str:
    return "" if value == 1 else f' fill-opacity="{format_coordinate(value)}"'


def format_coordinate(value: float) -> str:
    """Format a coordinate without needless digits, such as ``12.5`` or ``3``."""
    return f"{value:.2f}".rstrip("0").rstrip(".")


def estimate_width(text: str, size: float) -> float:
    """Estimate the width of ``text`` at the font size ``size``.

    Font metrics are not available, so the estimate is generous enough for bold letters.
    """
    return sum(map(_estimate_letter_width, text)) * size


def _estimate_letter_width(letter: str) -> float:
    if unicodedata.east_asian_width(letter) in "WF":
        return 1.0
    if letter in _NARROW_LETTERS:
        return 0.33
    if letter in _WIDE_LETTERS:
        return 0.97
    return 0.72 if letter.isupper() else 0.61


def shorten_to_width(text: str, size: float, max_width: float) -> str:
    """Truncate `text` with an ellipsis if it is wider than `max_width` at the font size `size`."""
    if estimate_width(text, size) <= max_width:
        return text
    while text and estimate_width(text + "…", size) > max_width:
        text = text[:-1]
    return text.rstrip() + "…"


def wrap_to_width(text: str, size: float, max_width: float, max_lines: int) -> list[str]:
    """Wrap ``text`` between words, on at most ``max_lines`` lines.

    max_width: the width of a line.
    """
    rows: list[str] = [""]
    for word in text.split():
        longer = f"{rows[-1]} {word}".strip()
        if estimate_width(longer, size) <= max_width or not rows[-1]:
            rows[-1] = longer
        else:
            rows.append(word)
    if len(rows) > max_lines:
        rows = [*rows[: max_lines - 1], " ".join(rows[max_lines - 1 :])]
    return [shorten_to_width(row, size, max_width) for row in rows]


def mix_colour(colour: str, share: float, background: str = BACKGROUND_COLOUR) -> str:
    """Blend a colour with the background colour ``background``, and return the result as ``#rrggbb``.

    share: the colour's opacity, from 0 (only the background) to 1 (only the colour).
    """
    parts = (
        round(int(background[i : i + 2], 16) * (1 - share) + int(colour[i : i + 2], 16) * share) for i in (1, 3, 5)
    )
    return "#" + "".join(f"{part:02x}" for part in parts)
