"""Find the texts that repeat a sentence of another one, which its author is about to erase."""

import re
from collections.abc import Mapping
from typing import Final, TypeVar

from folkmoot.formats.texts.paragraphs import list_sentences

K = TypeVar("K")

_POSSIBLE_END: Final = re.compile(r"(?<=[.!?]) ")
_MIN_PART_LENGTH: Final = 12
"""Shorter parts of a sentence, such as the number of an article, are in many texts."""


def select_repeating(text: str | None, others: Mapping[K, str | None]) -> list[K]:
    """Return the keys of those `others` that share a sentence with `text`. None stands for a text that is missing."""
    sentences = _collect_sentences(text or "")
    return [key for key, other in others.items() if other and not sentences.isdisjoint(_collect_sentences(other))]


def _collect_sentences(text: str) -> set[str]:
    """Return the sentences of a text, and their parts that may be sentences too: a short last word hides the end."""
    sentences = set(list_sentences(text))
    return sentences | {part for one in sentences for part in _POSSIBLE_END.split(one) if len(part) >= _MIN_PART_LENGTH}
