"""Find the paragraphs or sentences of one version again in another."""

from collections.abc import Sequence
from typing import Final

from folkmoot.formats.texts.text_diff import align_items

MAX_LINES: Final = 2_000
"""The most lines of a text that is merged, and the most paragraphs among which reworded ones are found."""
_MIN_LIKENESS: Final = 0.5
_MAX_PAIRS: Final = 2_500
"""The most pairs of changed items that are compared in one stretch. Beyond that, none counts as reworded."""


def pair_up(old: Sequence[str], new: Sequence[str]) -> list[tuple[int, int]]:
    """Return the ascending pairs `(index in old, index in new)` of items that are equal or reworded.

    A single item that replaces a single item counts as reworded, unless one of them has moved.
    """
    equal = [(a, b) for a, b in align_items(old, new) if a is not None and b is not None]
    if max(len(old), len(new)) > MAX_LINES:
        return equal
    old_set = set(old)
    new_set = set(new)
    pairs = list[tuple[int, int]]()
    left = 0
    right = 0
    for a, b in [*equal, (len(old), len(new))]:
        if left < a and right < b:
            # An item that is still there in full has moved, so a similar one is not its new wording.
            gone = {index: old[index] for index in range(left, a) if old[index] not in new_set}
            added = {index: new[index] for index in range(right, b) if new[index] not in old_set}
            pairs += [(left, right)] if gone and added and a - left == b - right == 1 else _pair_similar(gone, added)
        pairs.append((a, b))
        left = a + 1
        right = b + 1
    return pairs[:-1]


def _pair_similar(gone: dict[int, str], added: dict[int, str]) -> list[tuple[int, int]]:
    """Pair the most similar items first, and never across an earlier pair."""
    if not 0 < len(gone) * len(added) <= _MAX_PAIRS:
        return []
    old, new = ([(index, _list_triples(words)) for index, words in side.items()] for side in (gone, added))
    scores = [(-2 * len(x & y) / (len(x) + len(y)), a, b) for a, x in old for b, y in new]
    pairs = list[tuple[int, int]]()
    for score, a, b in sorted(scores):
        if -score >= _MIN_LIKENESS and all((a - c) * (b - d) > 0 for c, d in pairs):
            pairs.append((a, b))
    return sorted(pairs)


def _list_triples(words: str) -> set[str]:
    """Return all runs of three characters. Unlike words, they exist in every script."""
    padded = f" {words.casefold()} "
    return {padded[index : index + 3] for index in range(len(padded) - 2)}
