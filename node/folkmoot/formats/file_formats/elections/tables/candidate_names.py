"""Find the candidates of a file that does not list them: all names in the votes, in any spelling."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable
from functools import lru_cache

from folkmoot.formats.file_formats.spreadsheets.word_matching import remove_accents
from folkmoot.support.text_files import raise_file_error, shorten_text
from folkmoot.support.unicode_forms import normalize

from ..election_file import MAX_CANDIDATES

_MAX_SHOWN = 6
_SCANNER_CODE = re.compile(r" \((\d{3,})\)$")
"""The code that scanners add to a candidate on some of the ballot papers."""
_NAME_SEPARATORS = re.compile(r"[\s.'’\-–]+")


class CandidateNames:
    """The candidates' names, collected from the cells of a table of votes, with different spellings merged.

    Case and a trailing full stop are ignored, and the most frequent spelling is used. ``José`` and ``Jose`` are one
    name, unless a ballot has both.

    all: the names in natural order, ``2`` before ``10``.
    notes: tell the user which spellings were merged, and which rare names may be typing errors or remarks.
    """

    def __init__(self, cells: Iterable[tuple[int, str]]) -> None:
        spellings: dict[str, Counter[str]] = {}
        lines: dict[str, set[int]] = {}
        for line, name in cells:
            key = _normalize_name(name)
            spellings.setdefault(key, Counter())[name] += 1
            lines.setdefault(key, set()).add(line)
            if len(spellings) > MAX_CANDIDATES:
                raise_file_error(
                    line, "table.candidates", f"more than {MAX_CANDIDATES} names; check which column has the votes."
                )
        self._variants = _find_variants(lines)
        merged: list[str] = []
        for variant, key in self._variants.items():
            merged.append(
                f"'{shorten_text(_get_usual_spelling(spellings[variant]))}' with '{shorten_text(_get_usual_spelling(spellings[key]))}'"
            )
            spellings[key] += spellings.pop(variant)
        keys = sorted(spellings, key=_get_sort_key)
        self.all = tuple(_get_usual_spelling(spellings[key]) for key in keys)
        self._numbers = {key: number for number, key in enumerate(keys)}
        self.notes = (*_format_note("Counted as one name", merged, ""), *_format_note(*_find_rare_names(spellings)))

    def get_number(self, name: str) -> int:
        """Return a candidate's index in the sorted names (`all`), given any spelling from the table of votes."""
        key = _normalize_name(name)
        return self._numbers[self._variants.get(key, key)]


def _get_usual_spelling(spellings: Counter[str]) -> str:
    return spellings.most_common(1)[0][0]


def _format_note(title: str, names: list[str], advice: str) -> tuple[str, ...]:
    if not names:
        return ()
    more = f" and {len(names) - _MAX_SHOWN} more" if len(names) > _MAX_SHOWN else ""
    return (f"{title}: {', '.join(names[:_MAX_SHOWN])}{more}.{advice}",)


def _find_variants(lines: dict[str, set[int]]) -> dict[str, str]:
    """Map each variant of a candidate's name to its most frequent spelling.

    Variants differ only by accents, punctuation, or a code that ballot scanners append, as in ``Ann (1234)``.

    lines: name -> the numbers of the lines in which it occurs.
    """
    groups: dict[str, list[str]] = {}
    for key in lines:
        groups.setdefault(_NAME_SEPARATORS.sub(" ", remove_accents(_remove_code(key))), []).append(key)
    variants: dict[str, str] = {}
    for keys in groups.values():
        codes = {match[1] for key in keys if (match := _SCANNER_CODE.search(key))}
        spellings = len(set(map(_remove_code, keys)))
        disjoint = len(set.union(*(lines[key] for key in keys))) == sum(len(lines[key]) for key in keys)
        if len(keys) > 1 and len(codes) < 2 and (spellings == 1 or disjoint):
            usual = max(keys, key=lambda key: len(lines[key]))
            variants |= {key: usual for key in keys if key != usual}
    return variants


def _remove_code(key: str) -> str:
    return _normalize_name(_SCANNER_CODE.sub("", key))


def _find_rare_names(spellings: dict[str, Counter[str]]) -> tuple[str, list[str], str]:
    """Return a note on names that occur once, if others occur often: its title, the names, and advice.

    Such names may be misspelled, or remarks.

    spellings: each name in the votes -> how often it was spelled in each way.
    """
    once = [f"'{shorten_text(_get_usual_spelling(names))}'" for names in spellings.values() if names.total() == 1]
    advice = " If one of them is a remark, or a misspelled name, correct that cell."
    return "Named once", once if (len(spellings) - len(once)) * 2 >= max(4, len(once)) else [], advice


@lru_cache(10_000)
def _normalize_name(name: str) -> str:
    """Return a key for comparing candidates' names, without differences in case, Unicode form or final punctuation.

    For example, ``ANN.`` and ``Ann`` both become ``ann``.
    """
    # Turkish has an i without a dot, and a capital one with a dot.
    folded = normalize("NFKC", name).replace("İ", "i").casefold().replace("ı", "i")
    return folded.rstrip(" .,;:!") or folded


def _get_sort_key(name: str) -> tuple[list[tuple[int, int, str]], str]:
    parts = re.findall(r"\d{1,15}|\D+|\d+", name, re.ASCII)
    return [(0, int(part), "") if part.isdecimal() and len(part) < 16 else (1, 0, part) for part in parts], name
