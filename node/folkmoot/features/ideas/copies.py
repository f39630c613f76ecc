"""Find ideas with identical texts, so that a duplicate does not take ratings away from the original."""

import unicodedata
from collections.abc import Mapping
from typing import Final

from folkmoot.support.unicode_forms import normalize
from folkmoot.support.white_space import collapse_spaces
from folkmoot_protocol.council.operations.quick_questions import AnswerChoice
from folkmoot_protocol.ids import Membership

_INVISIBLE: Final = "Cf"
"""The Unicode category of characters that no one sees, such as a zero-width space."""


def normalize_title(title: str) -> str:
    """Return a title without the differences that readers overlook: case, spaces, a full stop, invisible characters."""
    visible = (char for char in normalize("NFKC", title) if unicodedata.category(char) != _INVISIBLE)
    return collapse_spaces("".join(visible)).rstrip(" .!").casefold()


def find_copies(
    texts: Mapping[bytes, str], marks: Mapping[bytes, Mapping[Membership, AnswerChoice]]
) -> dict[bytes, bytes]:
    """Map each duplicate idea to the idea with the same text that is kept.

    Of several equal ideas, the one with the most ratings is kept.

    texts: idea -> its normalized text, in the order of the log.
    marks: idea -> member -> rating (yes, OK or no).
    """
    kept = dict[str, bytes]()
    copies = dict[bytes, bytes]()
    for idea in sorted(texts, key=lambda idea: -len(marks[idea])):
        original = kept.setdefault(texts[idea], idea)
        if original != idea:
            copies[idea] = original
    return copies


def merge_marks(
    marks: Mapping[bytes, Mapping[Membership, AnswerChoice]], copies: Mapping[bytes, bytes]
) -> dict[bytes, dict[Membership, AnswerChoice]]:
    """Return `marks` without duplicate ideas, whose ratings are merged into those of the originals.

    If a member rated both, the rating of the original wins.

    marks: idea -> member -> rating (yes, OK or no).
    copies: the id of a duplicate -> the id of the original.
    """
    merged = {idea: dict(ratings) for idea, ratings in marks.items() if idea not in copies}
    for copy, idea in copies.items():
        for member, mark in marks[copy].items():
            merged[idea].setdefault(member, mark)
    return merged
