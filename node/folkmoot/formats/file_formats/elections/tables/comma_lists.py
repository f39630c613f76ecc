"""Decide for each comma in a column of votes whether it separates two names, or belongs to one.

Forms save the ticks ``Lake, Hills`` just like the single answer ``Lee, Ann``. Only the other cells tell them apart.

A *part* is the text between commas. A *pair* is the part before a comma (its *head*) and the part after it (its
*tail*). A pair is *closed* if its parts could be halves of names throughout the column, as in ``Saturday, early`` and
``Sunday, early``: each head is always followed by a tail, and each tail always follows a head.
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping, Sequence
from itertools import pairwise
from typing import Final, Literal, NoReturn

from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words, parse_phrases
from folkmoot.support.text_files import raise_file_error, shorten_text

from .yes_no_words import parse_tick

Separator = Literal["comma", "semicolon", "line", "bar", "slash", "arrow", "none"]
SEPARATOR_SIGNS: Final[dict[Separator, str]] = {
    "comma": ",",
    "semicolon": ";",
    "line": "\n",
    "bar": "|",
    "slash": "/",
    "arrow": ">",
    "none": "",
}
"""The values of ``--separator`` -> their signs."""

_Pair = tuple[str, str]

_EDGE = ""
"""Stands for the beginning or the end of a list."""
_MAX_LOOKALIKES = 2
"""How many options can be expected that consist of the same part and another option, such as ``Lee, Ann``."""
_NUMBER_OR_COMMA = re.compile(r"(?<![\d:./])\d+(?:(?:,\d{3})+(?!\d)|,\d\d?(?![\d:./]))|,")
_BARE_NUMBERS = re.compile(r"\d+(?:,[1-9]\d*)+")
_YEAR_OR_TIME = re.compile(r"\d{4}$|\d\d?:\d\d")
_WEEKDAYS = parse_phrases("""
    monday | tuesday | wednesday | thursday | friday | saturday | sunday | mon | tue | wed | thu | fri | sat | sun |
    montag | dienstag | mittwoch | donnerstag | freitag | samstag | sonntag |
    lundi | mardi | mercredi | jeudi | vendredi | samedi | dimanche |
    lunes | martes | miércoles | jueves | viernes | sábado | domingo |
    pazartesi | salı | çarşamba | perşembe | cuma | cumartesi | pazar |
    الاثنين | الثلاثاء | الأربعاء | الخميس | الجمعة | السبت | الأحد
""")


class UnclearSign(Exception):
    """A sign in a cell may separate names, or belong to one.

    text: the parts with the sign between them.
    """

    def __init__(self, line: int, text: str, parts: Sequence[str], sign: str = ",") -> None:
        super().__init__(text)
        self.line = line
        self.text = text
        self.parts = [part.strip() for part in parts]
        self.sign = sign

    def refuse(self, cells: Sequence[str]) -> NoReturn:
        """Raise `Malformed` with the option for each reading of the column, whose arrows are all written as ``>``."""
        name = shorten_text(self.text)
        options = [
            f"--separator {word}"
            for word, sign in SEPARATOR_SIGNS.items()
            if sign and any(sign in cell for cell in cells)
        ]
        if self.sign in (";", ""):
            repair = f"write such names as '{shorten_text(' - '.join(self.parts))}'"
        else:
            separated = shorten_text("; ".join(self.parts))
            repair = f"write a semicolon after each name, in all cells like this one: '{name};' for one name, or '{separated};' for two"
        raise_file_error(
            self.line,
            "table.comma",
            f"'{name}' may be one name or two. If each cell is one answer, add --separator none. If cells list several, add "
            f"{' or '.join(options)}. If the sign between names also occurs within names, {repair}.",
        )


def split_at_commas(text: str) -> list[str]:
    """Split a text at its commas, except within brackets and numbers. The parts keep their spaces."""
    parts = []
    start = 0
    for match in _NUMBER_OR_COMMA.finditer(text):
        part = text[start : match.start()]
        if match[0] == "," and part.count("(") <= part.count(")"):
            parts.append(part)
            start = match.end()
    return [part for part in (*parts, text[start:]) if part.strip()]


def split_comma_lists(
    texts: Sequence[tuple[int, str]], declared: set[str], *, other_lists: Sequence[Sequence[str]]
) -> dict[str, list[str]]:
    """Return the names in each text of a column. Raise `UnclearSign` for a doubtful comma.

    texts: each with the number of its line.
    declared: the texts that are known to be one name.
    other_lists: the texts of each cell, as other signs than commas separate them. Cells that may have been corrected by
        hand are left out, since they do not show how the form separates names.
    """
    parts = {text: split_at_commas(text) for _, text in texts}
    column = _Neighbours(parts[text] for _, text in texts)
    inner = {pair for text in declared for pair in _list_pairs(parts[text])}
    undecided = column.pairs.keys() - inner
    if _has_other_separator(other_lists) and not any(column.is_beginning(tail) for _, tail in undecided):
        return {text: [text] for text in parts}
    # Corrections remove the very cells that showed how commas are used, so wording proves nothing beside them.
    if declared or any(len(listed) > 1 for listed in other_lists):
        separating = set(filter(column.is_between_names, undecided))
    else:
        inner = set(filter(column.is_within_name, column.pairs))
        separating = column.find_separating(undecided - inner)
    names = {text: _join_parts(parts[text], inner) for text in parts}
    whole = {_get_key(found[0]) for found in names.values() if len(found) == 1}
    for line, text in texts:
        if _BARE_NUMBERS.fullmatch(text) and text not in declared:
            raise UnclearSign(line, text, text.split(","))
        for name in names[text]:
            if _get_key(name) not in whole and len(split_at_commas(name)) > 1:
                raise UnclearSign(line, name, split_at_commas(name))
        for head, tail in pairwise(parts[text]):
            pair = (_get_key(head), _get_key(tail))
            if pair not in inner and pair not in separating:
                raise UnclearSign(line, f"{head},{tail}".strip(), [head, tail])
    return names


def _has_other_separator(lists: Sequence[Sequence[str]]) -> bool:
    """Return whether two neighbours in a list also occur apart, unlike the halves of a voter's own sentence."""
    column = _Neighbours(lists)
    return not all(map(column.is_attached, column.pairs))


def check_separator(cells: Sequence[tuple[int, str]], sign: re.Pattern[str], *, is_doubtful: bool) -> None:
    """Raise `UnclearSign` if a sign may belong to a name, as in ``Bar/Café`` or ``Wed | 19:00``.

    cells: each with the number of its line.
    is_doubtful: whether the column has another separator too, so that this sign is unclear wherever it stands.
    """
    column = _Neighbours(sign.split(cell) for _, cell in cells)
    is_doubtful = is_doubtful or not any(map(column.is_proven, column.pairs))
    # The shortest cell is the clearest example.
    for line, cell in sorted(cells, key=lambda entry: len(entry[1])):
        for between, (head, tail) in zip(sign.findall(cell), pairwise(sign.split(cell)), strict=True):
            if is_doubtful or column.is_closed((_get_key(head), _get_key(tail))):
                raise UnclearSign(line, f"{head}{between}{tail}".strip(), [head, tail], between.strip())


def check_punctuation(cells: Sequence[tuple[int, str]], sign: str) -> None:
    """Raise `UnclearSign` if a semicolon or a line break may be within an answer, as in ``Yes; with a fence``.

    cells: each with the number of its line.
    """
    lists = [(line, [part for part in cell.split(sign) if part.strip()]) for line, cell in cells]
    column = _Neighbours(parts for _, parts in lists)
    # A form writes no space after the semicolon between two ticks.
    suspects = [
        (line, head, tail)
        for line, parts in lists
        for head, tail in pairwise(parts)
        if sign != ";" or tail.startswith(" ")
    ]
    has_lists = any(column.is_proven((_get_key(head), _get_key(tail))) for _, head, tail in suspects)
    for line, head, tail in suspects:
        if not has_lists or column.is_worded_as_one((_get_key(head), _get_key(tail))):
            raise UnclearSign(line, f"{head}{sign}{tail}".strip(), [head, tail], sign.strip())


def shows_lists(lists: Iterable[Sequence[str]]) -> bool:
    """Return whether the other lists of a column show, for some pair, that it is two names."""
    column = _Neighbours(lists)
    return any(map(column.is_proven, column.pairs))


class _Neighbours:
    """Which parts follow each other in the lists of a column.

    pairs: how often each pair occurs.
    """

    def __init__(self, lists: Iterable[Sequence[str]]) -> None:
        self.pairs: Counter[_Pair] = Counter()
        self._after: dict[str, set[str]] = defaultdict(set)
        self._before: dict[str, set[str]] = defaultdict(set)
        self._lower_case: set[str] = set()
        self._repeated: set[str] = set()
        for parts in filter(None, lists):
            self.pairs.update(_list_pairs(parts))
            self._lower_case.update(_get_key(part) for part in parts if part.strip()[:2].islower())
            self._repeated.update(key for key, count in Counter(map(_get_key, parts)).items() if count > 1)
            for head, tail in _list_pairs([_EDGE, *parts, _EDGE]):
                self._after[head].add(tail)
                self._before[tail].add(head)
        self._name_ends = _find_name_ends(self._after, self._before)

    def is_beginning(self, part: str) -> bool:
        """Return whether some list begins with this part."""
        return _EDGE in self._before[part]

    def is_closed(self, pair: _Pair) -> bool:
        """Return whether nothing in the column shows that a name ends at this comma."""
        return pair[0] not in self._name_ends

    def is_between_names(self, pair: _Pair) -> bool:
        """Return whether the head ends some list, and the tail begins one."""
        head, tail = pair
        return _EDGE in self._after[head] and _EDGE in self._before[tail]

    def is_proven(self, pair: _Pair) -> bool:
        """Return whether these are two names: in other lists they stand apart, change places or enclose a third."""
        head, tail = pair
        is_swapped = head != tail and (tail, head) in self.pairs
        between = (self._after[head] & self._before[tail]) - {_EDGE}
        return self.is_between_names(pair) or is_swapped or bool(between)

    def is_attached(self, pair: _Pair) -> bool:
        """Return whether one of the two parts never occurs without the other."""
        head, tail = pair
        return self._after[head] == {tail} or self._before[tail] == {head}

    def is_within_name(self, pair: _Pair) -> bool:
        """Return whether the wording and the other cells agree that a pair is one name, such as ``Yes, but later``."""
        head, tail = pair
        if not self.is_worded_as_one(pair):
            return False
        is_answer = len(head) > 1 and parse_tick(head) is not None
        is_only_pair = len(self.pairs) == 1 and self.pairs[head, tail] > 1
        return self.is_closed(pair) or is_answer or is_only_pair

    def find_separating(self, pairs: set[_Pair]) -> set[_Pair]:
        """Return those of `pairs` that the column shows to be two names."""
        if not any(map(self.is_proven, pairs)):
            # Nothing shows that voters could choose several options.
            return set()
        return set(filter(self._is_two_names, pairs))

    def _is_two_names(self, pair: _Pair) -> bool:
        if self.is_between_names(pair):
            return True
        if self.is_attached(pair) or self.is_closed(pair) or self.is_worded_as_one(pair):
            return False
        # If one voter has a part twice, it seems to belong to two options.
        if not self._repeated.isdisjoint(pair):
            return False
        # A form's first option rarely ends a list, and its last one rarely begins one.
        sides = (self._after[pair[0]], self._before[pair[1]])
        return self.is_proven(pair) or all(_EDGE in side or len(side) > _MAX_LOOKALIKES for side in sides)

    def is_worded_as_one(self, pair: _Pair) -> bool:
        """Return whether the tail begins no list, and goes on with the head's phrase or date."""
        head, tail = pair
        if _EDGE in self._before[tail]:
            return False
        if normalize_words(head) in _WEEKDAYS and re.search(r"\d", tail):
            return True
        if _YEAR_OR_TIME.match(tail):
            return head[0].isalpha() or (self.is_closed(pair) and re.match(r"\d+\.? \w", head) is not None)
        has_capitals = head not in self._lower_case or self._lower_case.isdisjoint(self._after[_EDGE])
        return has_capitals and tail[0].isalpha() and tail in self._lower_case


def _find_name_ends(after: Mapping[str, set[str]], before: Mapping[str, set[str]]) -> set[str]:
    """Return the parts that end a name: what follows an end is a beginning, and what precedes a beginning is an end."""
    ends = {_EDGE}
    beginnings = {_EDGE, *after[_EDGE]}
    waiting = list(beginnings)
    while waiting:
        for end in before[waiting.pop()] - ends:
            ends.add(end)
            waiting.extend(after[end] - beginnings)
            beginnings.update(after[end])
    return ends


def _get_key(part: str) -> str:
    return part.strip().casefold()


def _list_pairs(parts: Sequence[str]) -> list[_Pair]:
    return list(pairwise(map(_get_key, parts)))


def _join_parts(parts: Sequence[str], inner: set[_Pair]) -> list[str]:
    """Return the names in a list, given the pairs whose comma is within a name."""
    names = list(parts[:1])
    for pair, tail in zip(_list_pairs(parts), parts[1:], strict=True):
        if pair in inner:
            names[-1] += f",{tail}"
        else:
            names.append(tail)
    return [name.strip() for name in names]
