"""Find the texts that repeat a sentence of another one, which its author is about to erase."""

from collections.abc import Mapping
from typing import TypeVar

from node.formats.texts.paragraphs import list_sentences

K = TypeVar("K")


def select_repeating(text: str | None, others: Mapping[K, str | None]) -> list[K]:
    """Return the keys of those `others` that share a sentence with `text`. None stands for a text that is missing."""
    sentences = set(list_sentences(text or ""))
    return [key for key, other in others.items() if other and not sentences.isdisjoint(list_sentences(other))]
