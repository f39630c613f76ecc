"""List the differences between two versions of a text, paragraph by paragraph."""

from bisect import bisect_left, bisect_right
from collections.abc import Iterator, Sequence
from itertools import accumulate
from typing import Final, NamedTuple

from node.texts.invisible import build_revealer, differs_only_in_joiners, reveal_controls, reveal_passage
from node.texts.pairing import pair_up
from node.texts.paragraphs import Paragraph, find_style, list_paragraphs, list_sentence_spans, normalize_line_breaks
from node.texts.text_diff import DiffPart, diff_texts

_MARKS: Final = {"gone": ("[-", "-]"), "new": ("{+", "+}")}


class Change(NamedTuple):
    """One difference between two versions, for people to read.

    old, new: the indexes of the paragraphs that it touches in each version. The range is empty, and starts at the
        place of the change, in the version that lacks them.
    heading: the nearest heading above it in the earlier version, without its sign.
    parts: the changed sentences, word by word, with invisible characters made visible. "…" stands for unchanged
        sentences between them.
    """

    old: range
    new: range
    heading: str | None
    parts: list[DiffPart]


class Difference(NamedTuple):
    """Paragraphs that differ between two versions, with their exact characters.

    old, new: as in `Change`.
    start: the offset in the later version at which `parts` begin.
    """

    old: range
    new: range
    start: int
    parts: list[DiffPart]


def list_changes(before: str, after: str) -> list[Change]:
    """Return all differences in reading order. The list is empty only if the texts are equal once normalized."""
    before, after = normalize_line_breaks(before), normalize_line_breaks(after)
    if before == after:
        return []
    old = list_paragraphs(before)
    changes, heading, read = list[Change](), None, 0
    for difference in list_differences(before, after, old, list_paragraphs(after)):
        heading, read = _find_last_heading(old[read : difference.old.start]) or heading, difference.old.start
        changes.append(Change(difference.old, difference.new, heading, _reveal(_keep_changed(difference.parts))))
    return changes


def format_changes(before: str, after: str) -> list[str]:
    """Return all differences as lines for a terminal: `We spend [-20-] {+2000+} euros on paint.`"""
    return [line for change in list_changes(before, after) for line in _format_parts(change.parts).split("\n")]


def list_differences(before: str, after: str, old: list[Paragraph], new: list[Paragraph]) -> Iterator[Difference]:
    """Yield the differences between two normalized texts, whose paragraphs are `old` and `new`.

    The blank lines around added or removed paragraphs are part of that change, and are not listed.
    """
    for left, right, is_pair, follows_pair in _list_stretches(before, after, old, new):
        (start, end), (new_start, new_end) = _find_span(old, left), _find_span(new, right)
        if is_pair and follows_pair:
            gaps = old[left.start - 1].end if left.start else 0, new[right.start - 1].end if right.start else 0
            if before[gaps[0] : start] != after[gaps[1] : new_start]:
                start, new_start = gaps
        if is_pair and (left.stop, right.stop) == (len(old), len(new)) and before[end:] != after[new_end:]:
            end, new_end = len(before), len(after)
        if before[start:end] != after[new_start:new_end]:
            yield Difference(left, right, new_start, diff_texts(before[start:end], after[new_start:new_end]))


def _list_stretches(
    before: str, after: str, old: list[Paragraph], new: list[Paragraph]
) -> Iterator[tuple[range, range, bool, bool]]:
    """Yield the paragraphs that may differ: `(in old, in new, whether they are a pair, whether a pair precedes)`."""
    if not old and not new:
        yield range(0), range(0), True, True
        return
    # Skip the paragraphs at both ends that are equal and at the same distance from that end.
    most, first, last, shift = min(len(old), len(new)) - 1, 0, 0, len(after) - len(before)
    while first < most and old[first] == new[first]:
        first += 1
    while first + last < most and old[~last].text == new[~last].text and old[~last].end + shift == new[~last].end:
        last += 1
    # Equal distances do not prove equal blank lines, and the line break before the common end may have changed.
    if first and before[: old[first - 1].end] != after[: new[first - 1].end]:
        first = 0
    if last and before[old[-last].start :] != after[new[-last].start :]:
        last = 0
    last = max(last - 1, 0)
    ends = len(old) - last, len(new) - last
    texts = [one.text for one in old[first : ends[0]]], [one.text for one in new[first : ends[1]]]
    left = right = first
    for a, b in [*((first + a, first + b) for a, b in _pair_paragraphs(*texts)), ends]:
        is_adjacent = (left, right) == (a, b)
        if not is_adjacent:
            yield range(left, a), range(right, b), False, False
        if (a, b) != ends:
            yield range(a, a + 1), range(b, b + 1), True, is_adjacent
        left, right = a + 1, b + 1


def _pair_paragraphs(old: list[str], new: list[str]) -> Iterator[tuple[int, int]]:
    """Yield the pairs of `pair_up`, except where paragraphs were only split or joined."""
    left, right, reworded = 0, 0, list[tuple[int, int]]()
    for a, b in [*pair_up(old, new), (len(old), len(new))]:
        if a < len(old) and old[a] != new[b]:
            reworded.append((a, b))
            continue
        if reworded and (a - left == b - right or " ".join(old[left:a]).split() != " ".join(new[right:b]).split()):
            yield from reworded
        if a < len(old):
            yield a, b
        left, right, reworded = a + 1, b + 1, []


def _find_span(paragraphs: Sequence[Paragraph], indexes: range) -> tuple[int, int]:
    """Return the offsets of some paragraphs. An empty range lies at the end of the paragraph before it."""
    end = paragraphs[indexes.stop - 1].end if indexes.stop else 0
    return paragraphs[indexes.start].start if indexes else end, end


def _find_last_heading(paragraphs: Sequence[Paragraph]) -> str | None:
    for paragraph in reversed(paragraphs):
        if paragraph.text[0] == "#" and (sign := find_style(paragraph.text)[1]):
            return reveal_controls(paragraph.text[len(sign) :].strip())
    return None


def _keep_changed(parts: list[DiffPart]) -> list[DiffPart]:
    """Leave out the sentences in which nothing changed."""
    whole = "".join(text for _, text in parts)
    starts, ends = zip(*list_sentence_spans(whole), strict=True)
    offsets = [0, *accumulate(len(text) for _, text in parts)]

    def find_sentences(index: int) -> tuple[int, int]:
        """Return the offsets of the sentences that a changed part touches. White space touches both neighbours."""
        text, start, end = parts[index][1], offsets[index], offsets[index + 1]
        if text.isspace():
            start, end = max(start - 1, 0), min(end + 1, len(whole))
        else:
            start, end = end - len(text.lstrip()), start + len(text.rstrip())
        return starts[bisect_right(starts, start) - 1], ends[bisect_left(ends, end)]

    kept = list[DiffPart]()
    for index, (kind, text) in enumerate(parts):
        if kind == "same":
            start, end, is_last = offsets[index], offsets[index + 1], index == len(parts) - 1
            head = max(find_sentences(index - 1)[1], start) if index else start
            tail = end if is_last else min(find_sentences(index + 1)[0], end)
            if not index or is_last:
                text = whole[start:head] + whole[tail:end]
            elif whole[head:tail].strip():
                text = f"{whole[start:head]} … {whole[tail:end]}"
        if text:
            kept.append((kind, text))
    return kept


def _reveal(parts: list[DiffPart]) -> list[DiffPart]:
    reveal = build_revealer("".join(text for _, text in parts))
    return [
        (kind, reveal(text))
        if kind == "same"
        else (kind, reveal_passage(text, joiners=differs_only_in_joiners(parts, index)))
        for index, (kind, text) in enumerate(parts)
    ]


def _format_parts(parts: Sequence[DiffPart]) -> str:
    """Put the marks around each line of a changed passage, so that every line can be read alone."""
    pieces, previous = list[str](), "same"
    for kind, text in parts:
        if kind != "same":
            opening, closing = _MARKS[kind]
            lines = [
                line.replace(words, f"{opening}{words}{closing}", 1) if (words := line.strip()) else line
                for line in text.split("\n")
            ]
            text = " " * (previous == "gone") + "\n".join(lines)
        pieces.append(text)
        previous = kind
    return "".join(pieces)
