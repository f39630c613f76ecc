"""Say where each paragraph stands in its text, since "dogs" means one thing under "Allowed"
and another under "Banned".
"""

import re
from collections import Counter
from collections.abc import Sequence
from functools import lru_cache
from typing import Final, NamedTuple

from folkmoot.formats.texts.invisible import reveal_invisible
from folkmoot.formats.texts.paragraphs import Paragraph, find_style
from folkmoot.support.white_space import collapse_spaces

_MAX_LABEL: Final = 120
_MAX_CACHED: Final = 2_000
"""The longest paragraph that is parsed only once for all versions of a text, in characters."""
_MAX_DEPTH: Final = 6
"""The most levels of a list that count. Deeper items belong to the last of them."""
_COLONS: Final = (":", "：")
_SECTION_TITLE: Final = re.compile(r"(?:§|Art\w*\.?|Section) ?\d.{0,60}(?<![.!?])")
"""A heading as statutes have it, without a sign."""
_SECTION_NUMBER: Final = re.compile(r"^(?:\d+\.)+\d* ")


class Place(NamedTuple):
    """Where a paragraph stands. The first three fields are shortened for display, and may be empty.

    heading, intro: the headings above it, and the lines that introduce its list.
    after: the paragraph before it. If that occurs twice, the nearest one that does not comes first.
    key: equal for paragraphs under the same headings and introducing lines, even if sections were renumbered.
    parents: the indexes of those headings and lines, in the order of `key`.
    """

    heading: str = ""
    intro: str = ""
    after: str = ""
    key: tuple[str, ...] = ()
    parents: tuple[int, ...] = ()

    @property
    def section(self) -> str:
        """The headings and introducing lines: `1. Booking › Each flat can book:`."""
        return " › ".join(filter(None, (self.heading, self.intro)))

    @property
    def label(self) -> str:
        """The section, or else the paragraph before."""
        return self.section or self.after


class _Parent(NamedTuple):
    """A paragraph under which others can stand. level: its sign, in a form that its siblings share."""

    level: str
    label: str
    key: str
    position: int


def list_places(paragraphs: Sequence[Paragraph]) -> list[Place]:
    """Return the place of each paragraph of a text."""
    parsed = [(_parse_cached if len(one.text) <= _MAX_CACHED else _parse)(one.text) for one in paragraphs]
    counts = Counter(name for *_, name in parsed)
    places = list[Place]()
    headings = list[_Parent]()
    intros = list[_Parent]()
    after = ""
    unique = ""
    for paragraph, (style, level, label, words, name) in zip(paragraphs, parsed, strict=True):
        if style == "heading":
            level = level or "####"
            headings = [one for one in headings if len(one.level) < len(level)]
            intros = []
        elif style == "item":
            intros = _list_parents(intros, level)
        else:  # Paragraphs without signs are a list too, if they follow a colon.
            is_listed = not name.endswith(_COLONS) and not any(one.level for one in intros)
            intros = [one for one in intros[:1] if is_listed and one.key.endswith(_COLONS)]
        heading, intro = (" › ".join(one.label for one in parents) for parents in (headings, intros))
        above = [*headings, *intros]
        keys = tuple(one.key for one in above)
        positions = tuple(one.position for one in above)
        places.append(Place(heading, intro, after, keys, positions))
        is_unique = counts[name] == 1
        key = name if is_unique or (style == "heading" and name == words) else paragraph.text.strip()
        (headings if style == "heading" else intros).append(_Parent(level, label, key, len(places) - 1))
        after, unique = (label, label) if is_unique else (f"{unique} … {label}".lstrip(), unique)
    return places


def is_prose(text: str) -> bool:
    """Return whether a paragraph ends as a sentence does, and is neither a heading nor an item of a list."""
    return find_style(text)[0] not in ("heading", "item") and text.rstrip().endswith(tuple(".!?。؟"))


def _parse(text: str) -> tuple[str, str, str, str, str]:
    """Return a paragraph's style, level and label, and its words with and without a section number."""
    style, sign = ("heading", "") if _SECTION_TITLE.fullmatch(text) else find_style(text)
    words = text[len(sign) :].strip()
    level = re.sub(r"\d+", "1", re.sub(r"[^\W\d]+", "a", sign.rstrip()))
    return style, level, shorten(words if style == "heading" else text), words, _SECTION_NUMBER.sub("", words)


_parse_cached = lru_cache(maxsize=512)(_parse)


def _list_parents(candidates: Sequence[_Parent], level: str) -> list[_Parent]:
    """Return the paragraphs under which an item stands: those before the first that is its sibling,
    or indented more.
    """
    parents = list[_Parent]()
    indent = len(level) - len(level.lstrip())
    for one in candidates[:_MAX_DEPTH]:
        if one.level == level or len(one.level) - len(one.level.lstrip()) > indent:
            break
        parents.append(one)
    return parents


def shorten(text: str) -> str:
    """Return a paragraph on one line, without its middle if it is long."""
    line = collapse_spaces(text)
    half = _MAX_LABEL // 2
    if len(line) > _MAX_LABEL:
        line = f"{line[:half].rsplit(' ', 1)[0]} … {line[-half:].split(' ', 1)[-1]}"
    return reveal_invisible(line)
