"""The differences between two texts, word by word."""

import re
from collections.abc import Iterator, Sequence
from itertools import groupby
from operator import itemgetter
from typing import Final, Literal
from unicodedata import category

MAX_TEXT_LENGTH: Final = 200_000
"""The longest text that a page shows and accepts, in characters. That is a thick booklet."""
_MAX_PAIRS: Final = 100_000_000
"""The largest product of two texts' numbers of words up to which they are compared in one step.

That takes a tenth of a second.
"""
_PART_LENGTH: Final = 2_000
"""The number of words of each text that are compared in one step if the texts are longer."""
_MAX_WORDS: Final = 100_000
"""The number of words, in both texts together, up to which they are compared completely.

For longer texts, which are rare, everything between the first and the last difference counts as one change, because a
complete comparison would block the node.
"""
_UNSPACED: Final = "\u0e00-\u0eff\u0f00-\u0fff\u1000-\u109f\u1780-\u17ff\u3001-\u30ff\u3400-\u9fff\uf900-\ufaff\uff01-\uff0f\uff1a-\uff9f\U00020000-\U0003ffff"
"""Scripts without spaces between words: Thai, Lao, Tibetan, Burmese, Khmer, Japanese and Chinese."""
_COMBINING: Final = "".join(char for char in map(chr, range(0xE00, 0x1800)) if category(char) in ("Mn", "Mc"))
_WORD_PATTERN: Final = re.compile(
    rf"(?:(?>(?:[.,;:!?]*+[^\s.,;:!?{_UNSPACED}]++)+)|[.,;:!?]++|\S[{_COMBINING}\u3099\u309a]*+|\s)[^\S\n]*+"
)
"""A word, the punctuation after it, a character of a script without spaces, or a line break, with the spaces after it.

Amounts such as "-1,000.50" are one word.
"""
_KINDS: Final[tuple[Literal["same", "gone", "new"], ...]] = ("same", "gone", "new")
DiffPart = tuple[Literal["same", "gone", "new"], str]


def diff_texts(before: str, after: str) -> list[DiffPart]:
    """Compare two texts word by word. Returns what stayed, what is gone and what is new, in reading order.

    The parts that are not new add up to exactly `before`, and those that are not gone to `after`.
    """
    old = _WORD_PATTERN.findall(before)
    new = _WORD_PATTERN.findall(after)
    if len(old) + len(new) > _MAX_WORDS:
        return _diff_ends(old, new)
    parts = list[DiffPart]()
    same = list[str]()
    gone = list[str]()
    added = list[str]()

    def flush() -> None:
        """Finish the unchanged words and the change after them. A space that ends both wordings is unchanged."""
        removed = "".join(gone)
        inserted = "".join(added)
        space = _find_common_start(*(text[len(text.rstrip()) :][::-1] for text in (removed, inserted)))[::-1]
        texts = "".join(same), removed.removesuffix(space), inserted.removesuffix(space)
        parts.extend((kind, text) for kind, text in zip(_KINDS, texts, strict=True) if text)
        same[:] = [space]
        gone[:] = []
        added[:] = []

    pairs = list(align_items([word.strip() for word in old], [word.strip() for word in new]))
    for index, (left, right) in enumerate(pairs):
        old_word = "" if left is None else old[left]
        new_word = "" if right is None else new[right]
        if old_word and new_word and not _is_isolated(pairs, index, new_word):
            common = _find_common_start(old_word, new_word)
            if common and (gone or added):
                flush()
            same.append(common)
            old_word = old_word[len(common) :]
            new_word = new_word[len(common) :]
        if old_word or new_word:
            gone.append(old_word)
            added.append(new_word)
    flush()
    flush()  # The first may have left a space.
    return _join_unchanged(parts)


def _find_common_start(old: str, new: str) -> str:
    return old if old == new else old[: _count_common_words(old, new)]


def _join_unchanged(parts: list[DiffPart]) -> list[DiffPart]:
    return [(kind, "".join(text for _, text in group)) for kind, group in groupby(parts, key=itemgetter(0))]


def align_items(old: Sequence[str], new: Sequence[str]) -> Iterator[tuple[int | None, int | None]]:
    """Align two lists like `align_sequences`, but quickly if they begin or end alike, and in parts if they are long."""
    prefix = _count_common_words(old, new)
    suffix = _count_common_words(old[prefix:][::-1], new[prefix:][::-1])
    ends = len(old) - suffix, len(new) - suffix
    yield from zip(range(prefix), range(prefix), strict=True)
    for left, right in _align_words(old[prefix : ends[0]], new[prefix : ends[1]]):
        yield None if left is None else prefix + left, None if right is None else prefix + right
    yield from zip(range(ends[0], len(old)), range(ends[1], len(new)), strict=True)


def _align_words(old: Sequence[str], new: Sequence[str]) -> Iterator[tuple[int | None, int | None]]:
    """Yield `(index in old, index in new)` for two lists of words, with None on the side that lacks a word.

    In long texts, unchanged lines are matched first, and then the words between them.
    """
    if len(old) * len(new) <= _MAX_PAIRS:
        yield from align_sequences(old, new)
        return
    lines = [_find_lines(words) for words in (old, new)]
    texts = [
        [" ".join(words[start:end]) for start, end in ranges] for words, ranges in zip((old, new), lines, strict=True)
    ]
    left = right = 0
    for old_line, new_line in align_sequences(*texts) if len(texts[0]) * len(texts[1]) <= _MAX_PAIRS else ():
        if old_line is None or new_line is None:
            continue
        start, end = lines[0][old_line]
        new_start, _ = lines[1][new_line]
        yield from _align_in_parts(old, new, (left, start), (right, new_start))
        yield from ((index, new_start + index - start) for index in range(start, end))
        left = end
        right = new_start + end - start
    yield from _align_in_parts(old, new, (left, len(old)), (right, len(new)))


def _diff_ends(old: list[str], new: list[str]) -> list[DiffPart]:
    """Compare two long lists of words, treating everything between the first and the last difference as one change."""
    prefix = _count_common_words(old, new)
    suffix = _count_common_words(old[prefix:][::-1], new[prefix:][::-1])
    ends = len(old) - suffix, len(new) - suffix
    parts: list[DiffPart] = [
        ("same", "".join(new[:prefix])),
        ("gone", "".join(old[prefix : ends[0]])),
        ("new", "".join(new[prefix : ends[1]])),
        ("same", "".join(new[ends[1] :])),
    ]
    return [(kind, words) for kind, words in parts if words]


def _count_common_words(old: Sequence[str], new: Sequence[str]) -> int:
    """Return the number of equal words at the beginning of two texts."""
    pairs = enumerate(zip(old, new, strict=False))
    return next((index for index, (left, right) in pairs if left != right), min(len(old), len(new)))


def _align_in_parts(
    old: Sequence[str], new: Sequence[str], old_range: tuple[int, int], new_range: tuple[int, int]
) -> Iterator[tuple[int | None, int | None]]:
    """Yield pairs of matching positions in two long lists of words, with None on the side that lacks a word.

    The lists are compared in chunks, so that the work grows only linearly with their lengths.

    old_range, new_range: the `(start, end)` ranges of `old` and of `new` to compare.
    """
    left, old_end = old_range
    right, new_end = new_range
    while left < old_end or right < new_end:
        ends = min(left + _PART_LENGTH, old_end), min(right + _PART_LENGTH, new_end)
        pairs = list(align_sequences(old[left : ends[0]], new[right : ends[1]]))
        if ends != (old_end, new_end):
            # Words near the end of a part may belong to what follows it.
            cuts = range(3 * len(pairs) // 4, len(pairs) // 4, -1)
            pairs = pairs[: next((cut for cut in cuts if None not in pairs[cut - 1]), len(pairs))]
        for a, b in pairs:
            old_position = None if a is None else left + a
            new_position = None if b is None else right + b
            yield old_position, new_position
        left += sum(1 for a, _ in pairs if a is not None)
        right += sum(1 for _, b in pairs if b is not None)


def _find_lines(words: Sequence[str]) -> list[tuple[int, int]]:
    """Return the `(start, end)` range of each line in a list of words, in which an empty string marks a line break."""
    ends = [index + 1 for index, word in enumerate(words) if not word]
    return [(start, end) for start, end in zip([0, *ends], [*ends, len(words)], strict=True) if start < end]


def _is_isolated(pairs: list[tuple[int | None, int | None]], index: int, word: str) -> bool:
    """Return whether an unchanged word is between two changed ones.

    The comparison is easier to read if such a word is shown as part of the change.

    pairs: the aligned positions of the words in both texts.
    index: the index of the word's pair.
    """
    neighbors = (pairs[index - 1], pairs[index + 1]) if 0 < index < len(pairs) - 1 else ()
    return bool(neighbors) and bool(word.strip()) and all(None in pair for pair in neighbors)


def align_sequences(old: Sequence[str], new: Sequence[str]) -> Iterator[tuple[int | None, int | None]]:
    """Yield pairs of positions in reading order: equal items, or None on the side that lacks one.

    Removed items come before the new ones in their place. The time depends only on the lengths, while `difflib` takes
    minutes for a thousand repeated words, which any member could write. The longest common subsequence is found with
    one integer for each row (Hyyrö, "Bit-parallel LCS-length computation revisited", 2004), and then read off
    backwards.
    """
    return reversed(list(_trace_alignment(old, new, _compute_common_rows(old, new))))


def _compute_common_rows(old: Sequence[str], new: Sequence[str]) -> list[int]:
    """Return the table for finding the longest common subsequence of two lists, with each row packed into an integer.

    Row `j` is for `new[:j]`. Its bit `i` is 0 if `old[:i + 1]` has a longer common subsequence with it than `old[:i]`.
    """
    masks: dict[str, int] = {}
    for index, item in enumerate(old):
        masks[item] = masks.get(item, 0) | 1 << index
    all_bits = (1 << len(old)) - 1
    row = all_bits
    rows = [all_bits]
    for item in new:
        common = row & masks.get(item, 0)
        row = ((row + common) | (row - common)) & all_bits
        rows.append(row)
    return rows


def _trace_alignment(
    old: Sequence[str], new: Sequence[str], rows: list[int]
) -> Iterator[tuple[int | None, int | None]]:
    left = len(old)
    right = len(new)
    while left and right:
        if rows[right] >> (left - 1) & 1:
            left -= 1
            yield left, None
            continue
        right -= 1
        if not rows[right] >> (left - 1) & 1:
            yield None, right
        else:
            left -= 1
            yield left, right
    yield from ((None, index) for index in reversed(range(right)))
    yield from ((index, None) for index in reversed(range(left)))
