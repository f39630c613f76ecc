"""The layout of a federation's picture, in which a person is a dot and a commune is a ring of dots.

Lengths are in the units of the SVG, which are about one pixel on a phone. The federation is at (0, 0).
"""

import math
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Final, Literal, NamedTuple

from folkmoot.formats.i18n.languages import Language
from folkmoot.web.components.federation.picture_labels import estimate_width, omit_shared_words, shorten, wrap_name

MAX_RINGS: Final = 6
"""With more communes than this, all but ours are drawn small, on an oval."""
_HALF_WIDTH: Final = 162
_RING: Final = 43
_HUB: Final = 38
_ROW: Final = 22.5
_MAX_DOTS: Final = 60


class PictureCommune(NamedTuple):
    """A member council to draw.

    people: 0 if it has not reported its size.
    teller: whether its computer that counts the federation's votes can be reached; None if it has none.
    delegate: its sitting delegate, if she has given the federation her name.
    """

    name: str
    people: int
    is_ours: bool = False
    is_quiet: bool = False
    has_delegate: bool = True
    teller: Literal["on", "off"] | None = None
    delegate: str | None = None


class UpperTier(NamedTuple):
    """The council to which the federation belongs, with its other member councils."""

    name: str
    people: int
    others: Sequence[PictureCommune]


class Circle(NamedTuple):
    """A disc or a dot. `style` has its CSS classes, as in the other shapes."""

    x: float
    y: float
    radius: float
    style: str = ""


class Line(NamedTuple):
    """A straight line between two points."""

    start: tuple[float, float]
    end: tuple[float, float]
    style: str = ""


class Label(NamedTuple):
    """A line of text, with `y` as its baseline."""

    x: float
    y: float
    text: str
    style: str = ""
    anchor: str = "middle"


@dataclass
class Picture:
    """The shapes that federation_picture.html draws, in the order in which they cover each other."""

    is_oval: bool
    lines: list[Line] = field(default_factory=list)
    circles: list[Circle] = field(default_factory=list)
    computers: list[Circle] = field(default_factory=list)
    labels: list[Label] = field(default_factory=list)

    @property
    def top(self) -> int:
        """The upper edge, with a margin."""
        return math.floor(min(one.y - one.radius for one in (*self.circles, *self.computers))) - 4

    @property
    def view_box(self) -> str:
        """The SVG's `viewBox`."""
        bottom = math.ceil(max(one.y + one.radius for one in (*self.circles, *self.computers))) + 4
        return f"{-_HALF_WIDTH} {self.top} {2 * _HALF_WIDTH} {bottom - self.top}"


def draw_federation(
    name: str,
    communes: Sequence[PictureCommune],
    language: Language,
    delegate: str = "",
    upper: UpperTier | None = None,
) -> Picture:
    """Lay out a federation among its communes, with ours lowest. Names that do not fit are shortened.

    delegate: the name of our own delegate, if it is to be shown.
    """
    picture = Picture(is_oval=len(communes) > MAX_RINGS)
    names = omit_shared_words([one.name for one in communes])
    communes = [one._replace(name=short) for one, short in zip(communes, names, strict=True)]
    communes.sort(key=lambda one: not one.is_ours)
    if picture.is_oval:
        _draw_oval(picture, communes, language)
    else:
        # An odd number of places leaves the way to an upper tier free.
        _draw_rings(picture, communes, language, places=len(communes) + (upper is not None and len(communes) % 2 == 0))
    people = language.number(sum(one.people for one in communes))
    _draw_disc(picture, Circle(0, 0, _HUB), name, people)
    if delegate:
        picture.circles.append(Circle(0, 53, 11))
        picture.labels.append(Label(0, 58, delegate[0].upper()[0], "inverse"))
        picture.labels.append(Label(14, 64, shorten(delegate.partition(" ")[0], 44, 12), "label small", "start"))
    if upper is not None:
        _draw_upper_tier(picture, upper, language)
    return picture


def _draw_rings(picture: Picture, communes: Sequence[PictureCommune], language: Language, places: int) -> None:
    angles = [math.tau * place / places for place in range(len(communes))]
    widest = max([0.8, *(math.sin(angle) for angle in angles)])
    for commune, angle in zip(communes, angles, strict=True):
        _draw_ring(picture, commune, round(-116 * math.sin(angle) / widest), 114 * math.cos(angle), language)


def _draw_ring(picture: Picture, commune: PictureCommune, x: float, y: float, language: Language) -> None:
    line_style = ""
    size = number = language.number(commune.people) if commune.people else "?"
    if commune.is_ours:
        line_style = "ours"
        size = language.gettext("%(number)s of us", number=number)
    elif commune.is_quiet:
        line_style = "loose"
        size = language.gettext("%(number)s, quiet", number=number)
    picture.lines.append(Line((0, 0), (x, y), line_style))
    picture.circles.append(Circle(x, y, _RING, "disc ours" if commune.is_ours else "disc"))
    lines = wrap_name(commune.name, 64)
    _write_name(picture, x, y, lines, size if len(lines) == 1 and estimate_width(size, 12) <= 60 else number)
    dots = min(commune.people, _MAX_DOTS)
    _draw_dots(picture, Circle(x, y, 36.5), dots, 3.4 if dots < 10 else min(2.6, 90 / dots), commune.is_quiet)
    share = 49 / math.hypot(x, y)
    picture.circles.append(Circle(x * share, y * share, 6, "" if commune.has_delegate else "hollow"))
    if commune.teller:
        picture.computers.append(Circle(x + (-33 if x < 0 else 33), y + (-35 if y < -1 else 35), 12, commune.teller))


def _draw_oval(picture: Picture, communes: Sequence[PictureCommune], language: Language) -> None:
    others = communes[communes[0].is_ours :]
    rows = math.ceil(len(others) / 2)
    reach = max(_ROW * (rows - 1) / 2, 90)
    for place, commune in enumerate(others):
        side = -1 if place < rows else 1
        y = reach * (2 * (place % rows) / (rows - 1) - 1)
        x = side * 88 * math.sqrt(1 - (y / max(1.15 * reach, 142)) ** 2)
        share = 1 - 12 / math.hypot(x, y)
        picture.lines.append(Line((0, 0), (x * share, y * share), "loose" if commune.is_quiet else "faint"))
        _draw_dots(picture, Circle(x, y, 7.2), 8, 1.8, commune.is_quiet)
        name = shorten(commune.name, _HALF_WIDTH - abs(x) - 10, 12)
        picture.labels.append(Label(x + side * 13, y + 4, name, "label small", "end" if side < 0 else "start"))
        if commune.teller:
            # On the ring itself where our delegate's name takes the room beside it.
            is_crowded = side > 0 and 40 < y < 80
            picture.computers.append(Circle(x if is_crowded else x - side * 19, y, 10, commune.teller))
    if communes[0].is_ours:
        _draw_ring(picture, communes[0], 0, reach + 50, language)


def _draw_upper_tier(picture: Picture, upper: UpperTier, language: Language) -> None:
    """Add a row on top. Of more than two other councils there, all but the first share one disc."""
    y = picture.top - 56
    picture.lines.append(Line((0, 0), (0, y), "ours"))
    others = list(upper.others)
    if len(others) > 2:
        others[1:] = [PictureCommune(f"+{language.number(len(others) - 1)}", sum(one.people for one in others[1:]))]
    for side, other in zip((-1, 1), others, strict=False):
        picture.lines.append(Line((0, y), (side * 118, y)))
        picture.circles.append(Circle(side * 53, y, 6, "" if other.has_delegate else "hollow"))
        _draw_disc(picture, Circle(side * 118, y, 36, "disc"), other.name, language.number(other.people))
    _draw_disc(picture, Circle(0, y, 42), upper.name, language.number(upper.people))


def _draw_dots(picture: Picture, ring: Circle, count: int, radius: float, is_hollow: bool) -> None:
    for place in range(count):
        angle = math.tau * place / count
        x = ring.x + ring.radius * math.sin(angle)
        y = ring.y - ring.radius * math.cos(angle)
        picture.circles.append(Circle(x, y, radius, "hollow" if is_hollow else ""))


def _draw_disc(picture: Picture, disc: Circle, name: str, size: str) -> None:
    picture.circles.append(disc)
    _write_name(picture, disc.x, disc.y, wrap_name(name, 2 * disc.radius - 6), size, "" if disc.style else "inverse")


def _write_name(
    picture: Picture, x: float, y: float, lines: Sequence[tuple[str, str]], size: str, style: str = ""
) -> None:
    """Write the result of `wrap_name` into the middle of a disc, and the number of people below it."""
    baselines = (0,) if len(lines) == 1 else (-7, 6)
    for baseline, (text, font) in zip(baselines, lines, strict=True):
        picture.labels.append(Label(x, y + baseline, text, f"{style} {font}"))
    picture.labels.append(Label(x, y + baselines[-1] + 15, shorten(size, 60, 12), f"{style} minor"))
