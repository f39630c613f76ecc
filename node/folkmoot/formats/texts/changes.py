"""List the differences between two versions of a text, paragraph by paragraph."""

from bisect import bisect_left, bisect_right
from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from functools import cached_property
from itertools import accumulate
from typing import Final, NamedTuple

from folkmoot.formats.texts.invisible import build_revealer, differs_only_in_joiners, reveal_invisible, reveal_passage
from folkmoot.formats.texts.pairing import pair_up
from folkmoot.formats.texts.paragraphs import Paragraph, list_paragraphs, list_sentence_spans, normalize_line_breaks
from folkmoot.formats.texts.places import Place, is_prose, list_places, shorten
from folkmoot.formats.texts.text_diff import MAX_TEXT_LENGTH, DiffPart, align_items, diff_texts

MAX_SHORT_LENGTH: Final = 600
_MAX_SHORT_CHANGES: Final = 3
_MARKS: Final = {"gone": ("[-", "-]"), "new": ("{+", "+}")}


class Change(NamedTuple):
    """One difference between two versions, for people to read.

    old, new: the indexes of the paragraphs that it touches in each version. The range is empty, and starts at the
        place of the change, in the version that lacks them.
    parts: the changed sentences, word by word, with invisible characters made visible. "…" stands for unchanged
        sentences between them.
    place: where it is. `after` is empty if the section says enough. Only `compare_texts` sets it.
    origin: where it was, if it has moved.
    context: the unchanged paragraphs that stand under a changed heading or introduction, one on each line.
    """

    old: range
    new: range
    parts: list[DiffPart]
    place: Place = Place()
    origin: Place | None = None
    context: str = ""


class Differences(NamedTuple):
    """Everything in which two versions differ.

    title: the old and the new title, word by word. Empty if they are equal.
    added, removed: the names of files. A file without a name has an empty one, and a renamed one is in both.
    matters: the old and the new subject, each empty for none. None if they are equal.
    is_known: False if `changes` is empty because a text is missing, erased, or too long to compare.
    """

    changes: Sequence[Change] = ()
    title: Sequence[DiffPart] = ()
    added: Sequence[str] = ()
    removed: Sequence[str] = ()
    matters: tuple[str, str] | None = None
    is_known: bool = True

    @property
    def total(self) -> int:
        """The number of differences."""
        return len(self.changes) + bool(self.title) + len(self.added) + len(self.removed) + bool(self.matters)

    @property
    def size(self) -> int:
        """The number of characters in the changed sentences, their context, titles and file names."""
        parts = [*self.title, *(part for change in self.changes for part in change.parts)]
        contexts = [change.context for change in self.changes]
        return sum(len(text) for _, text in parts) + sum(map(len, (*contexts, *self.added, *self.removed)))

    @property
    def is_short(self) -> bool:
        """Whether all of them fit on a card of the home page."""
        return self.is_known and self.total <= _MAX_SHORT_CHANGES and self.size <= MAX_SHORT_LENGTH


def list_changes(before: str, after: str, *, words: bool = True) -> list[Change]:
    """Return all differences in reading order. The list is empty only if the texts are equal once normalized.

    words: False leaves their `parts` empty, which take the most time.
    """
    before = normalize_line_breaks(before)
    after = normalize_line_breaks(after)
    if before == after:
        return []
    return list(_list_differences(before, after, list_paragraphs(before), list_paragraphs(after), words))


def compare_titles(old: str, new: str) -> list[DiffPart]:
    """Return the differences between two titles, word by word. Empty if they are equal."""
    if old == new:
        return []
    return _reveal(diff_texts(old, new) if len(old + new) <= MAX_SHORT_LENGTH else [("gone", old), ("new", new)])


def compare_texts(
    before: str, after: str, old_title: str = "", new_title: str = "", *, longest: int | None = MAX_TEXT_LENGTH
) -> Differences:
    """Return all differences with their places.

    A paragraph whose place has changed is shown in full: as the context of the change above it, or else as moved.

    longest: the most characters of a text that is compared.
    """
    title = compare_titles(old_title, new_title)
    if longest is not None and max(len(before), len(after)) > longest:
        return Differences(title=title, is_known=False)
    changes = list_changes(before, after)
    return Differences(_Placer(before, after).place(changes) or changes, title)


class _Placer:
    """Adds places to the changes between two texts, and finds the paragraphs that have moved."""

    def __init__(self, before: str, after: str) -> None:
        paragraphs = list_paragraphs(before), list_paragraphs(after)
        self._old, self._new = ([one.text for one in side] for side in paragraphs)
        self._was, self._now = map(list_places, paragraphs)
        self._copies = Counter(zip(self._old, (place.key for place in self._was), strict=True))

    @cached_property
    def _sentences(self) -> Counter[str]:
        return Counter(text[start:end] for text in self._old for start, end in list_sentence_spans(text))

    def place(self, changes: Sequence[Change]) -> list[Change]:
        """Return the result of `list_changes` with places and moves, in the order of the later text."""
        pairs, kept = self._pair(changes)
        by_old = {a: one for one in kept for a in one.old}
        by_new = {b: one for one in kept for b in one.new}
        causes = {b: self._list_causes(b, pairs, by_old, by_new) for b in sorted(pairs)}
        order = [b for b in causes if causes[b] is not None]
        aligned = align_items([str(b) for b in sorted(order, key=pairs.__getitem__)], [str(b) for b in order])
        moved = pairs.keys() - {order[b] for a, b in aligned if a is not None and b is not None}
        found = [self._locate(one) for one in kept if not (one.new and one.new.start in moved)]
        runs = list[list[int]]()
        for b in sorted(moved):
            a = pairs[b]
            follows = b - 1 in moved and pairs[b - 1] == a - 1
            if follows and self._old[a - 1 : a + 1] == self._new[b - 1 : b + 1]:
                runs[-1].append(b)
            else:
                runs.append([b])
        found += [self._move(range(pairs[run[0]], pairs[run[-1]] + 1), range(run[0], run[-1] + 1)) for run in runs]
        below = defaultdict[tuple[range, range], list[str]](list)
        for b, above in causes.items():
            if above and b not in moved and b not in by_new:
                below[above[-1].old, above[-1].new].append(reveal_invisible(self._new[b]))
        found = [one._replace(context="\n".join(below[one.old, one.new])) for one in found]
        return sorted(found, key=lambda one: (one.new.start, bool(one.new)))

    def _list_causes(
        self, index: int, pairs: Mapping[int, int], by_old: Mapping[int, Change], by_new: Mapping[int, Change]
    ) -> list[Change] | None:
        """Return the changes above a paragraph that explain its new place, the nearest last. None if it has moved.

        They reword a heading or introduction, or add or remove prose directly above a list.

        index: that of the paragraph in the later text.
        by_old, by_new: the change that touches each paragraph of the earlier and the later text, if any does.
        """
        was = self._was[pairs[index]]
        now = self._now[index]
        if was.key == now.key:
            return []
        gone = [a for a in was.parents if a not in map(pairs.get, now.parents)]
        added = [b for b in now.parents if pairs.get(b) not in was.parents]
        causes = [by_new[b] for b in now.parents if b in by_new]
        if not all(map(is_prose, [*(self._old[a] for a in gone), *(self._new[b] for b in added)])):
            return None
        if not (gone or added) or (added and not any(b in pairs for b in added)):
            return causes
        removal = by_old.get(gone[-1]) if gone else None
        # Without its introduction, a list may continue an earlier one. Its items have then moved.
        if removal is None or removal.new or any(pairs.get(b) != removal.old.start - 1 for b in added):
            return None
        return [*causes, removal]

    def _pair(self, changes: Sequence[Change]) -> tuple[dict[int, int], list[Change]]:
        """Return new index -> old index for the paragraphs that both texts have, and the changes other than moves."""
        old = self._old
        new = self._new
        left = sorted(set(range(len(old))).difference(*(one.old for one in changes)))
        right = sorted(set(range(len(new))).difference(*(one.new for one in changes)))
        pairs = dict(zip(right, left, strict=True))
        gone = defaultdict[str, list[int]](list)
        kept = list[Change]()
        reworded = [one for one in changes if [old[a] for a in one.old] != [new[b] for b in one.new]]
        for a in reversed([a for one in reworded for a in one.old]):
            gone[old[a]].append(a)
        pairs |= {b: gone[new[b]].pop() for one in reworded for b in one.new if gone[new[b]]}
        paired = set(pairs.values())
        for one in changes:
            removed = [a for a in one.old if a not in paired]
            added = [b for b in one.new if b not in pairs]
            keys = {self._was[a].key for a in removed} | {self._now[b].key for b in added}
            is_whole = (len(removed), len(added)) == (len(one.old), len(one.new))
            if is_whole and len(removed) == len(added) == 1:
                pairs[added[0]] = removed[0]
                kept.append(one)
            elif is_whole and (len(keys) == 1 or not removed or not added):
                kept.append(one)
            else:
                kept += [Change(range(a, a + 1), one.new[:0], _reveal([("gone", old[a])])) for a in removed]
                kept += [Change(one.old[:0], range(b, b + 1), _reveal([("new", new[b])])) for b in added]
        return pairs, kept

    def _locate(self, change: Change) -> Change:
        """Add the place, and as much context as tells the changed sentence from an equal one."""
        if change.new:
            place = self._now[change.new.start]
        elif change.old:
            place = self._was[change.old.start]
        else:
            place = Place()
        text = self._old[change.old.start] if change.old else ""
        parts = change.parts
        first, *rest = [text[start:end] for start, end in list_sentence_spans(text)]
        is_unclear = not place.heading or any(self._sentences[one] > 1 for one in rest)
        if text and is_unclear and change.new and self._new[change.new.start].startswith(first):
            gap = " " if "".join(words for kind, words in parts if kind != "new") == " ".join(rest) else " … "
            gap = gap if rest else ""  # What follows an only sentence has its own space.
            parts = parts if parts[0][1].lstrip()[:20] in first else [("same", shorten(first) + gap), *parts]
        is_clear = place.section and self._copies[text, place.key] < 2
        return change._replace(parts=parts, place=place._replace(after="") if is_clear else place)

    def _move(self, old: range, new: range) -> Change:
        before = "\n".join(self._old[old.start : old.stop])
        after = "\n".join(self._new[new.start : new.stop])
        whole: list[DiffPart] = [("gone", reveal_invisible(before)), ("new", reveal_invisible(after))]
        parts = whole if before == after else _reveal(diff_texts(before, after))
        places = [self._now[new.start], self._was[old.start]]
        if places[0].section != places[1].section:
            places = [place._replace(after="") if place.section else place for place in places]
        return Change(old, new, parts, places[0], places[1])


def format_changes(before: str, after: str) -> list[str]:
    """Return all differences as lines for a terminal: `We spend [-20-] {+2000+} euros on paint.`"""
    return [line for change in list_changes(before, after) for line in format_parts(change.parts).split("\n")]


def _list_differences(
    before: str, after: str, old: list[Paragraph], new: list[Paragraph], words: bool
) -> Iterator[Change]:
    """Yield the differences between two normalized texts, whose paragraphs are `old` and `new`.

    The blank lines around added or removed paragraphs are part of that change, and are not listed.
    """
    for left, right, is_pair, follows_pair in _list_stretches(before, after, old, new):
        start, end = _find_span(old, left)
        new_start, new_end = _find_span(new, right)
        if is_pair and follows_pair:
            gaps = old[left.start - 1].end if left.start else 0, new[right.start - 1].end if right.start else 0
            if before[gaps[0] : start] != after[gaps[1] : new_start]:
                start, new_start = gaps
        if is_pair and (left.stop, right.stop) == (len(old), len(new)) and before[end:] != after[new_end:]:
            end = len(before)
            new_end = len(after)
        if before[start:end] != after[new_start:new_end]:
            parts = _reveal(_keep_changed(diff_texts(before[start:end], after[new_start:new_end]))) if words else []
            yield Change(left, right, parts)


def _list_stretches(
    before: str, after: str, old: list[Paragraph], new: list[Paragraph]
) -> Iterator[tuple[range, range, bool, bool]]:
    """Yield the paragraphs that may differ: `(in old, in new, whether they are a pair, whether a pair precedes)`."""
    if not old and not new:
        yield range(0), range(0), True, True
        return
    # Skip the paragraphs at both ends that are equal and at the same distance from that end.
    most = min(len(old), len(new)) - 1
    first = 0
    last = 0
    shift = len(after) - len(before)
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
        left = a + 1
        right = b + 1


def _pair_paragraphs(old: list[str], new: list[str]) -> Iterator[tuple[int, int]]:
    """Yield the pairs of `pair_up`, except where paragraphs were only split or joined."""
    left = 0
    right = 0
    reworded = list[tuple[int, int]]()
    for a, b in [*pair_up(old, new), (len(old), len(new))]:
        if a < len(old) and old[a] != new[b]:
            reworded.append((a, b))
            continue
        if reworded and (a - left == b - right or " ".join(old[left:a]).split() != " ".join(new[right:b]).split()):
            yield from reworded
        if a < len(old):
            yield a, b
        left = a + 1
        right = b + 1
        reworded = []


def _find_span(paragraphs: Sequence[Paragraph], indexes: range) -> tuple[int, int]:
    """Return the offsets of some paragraphs. An empty range lies at the end of the paragraph before it."""
    end = paragraphs[indexes.stop - 1].end if indexes.stop else 0
    return paragraphs[indexes.start].start if indexes else end, end


def _keep_changed(parts: list[DiffPart]) -> list[DiffPart]:
    """Leave out the sentences in which nothing changed."""
    whole = "".join(text for _, text in parts)
    starts, ends = zip(*list_sentence_spans(whole), strict=True)
    offsets = [0, *accumulate(len(text) for _, text in parts)]

    def find_sentences(index: int) -> tuple[int, int]:
        """Return the offsets of the sentences that a changed part touches. White space touches both neighbours."""
        text = parts[index][1]
        if text.isspace():
            start = max(offsets[index] - 1, 0)
            end = min(offsets[index + 1] + 1, len(whole))
        else:
            start = offsets[index + 1] - len(text.lstrip())
            end = offsets[index] + len(text.rstrip())
        return starts[bisect_right(starts, start) - 1], ends[bisect_left(ends, end)]

    kept = list[DiffPart]()
    for index, (kind, text) in enumerate(parts):
        if kind == "same":
            start = offsets[index]
            end = offsets[index + 1]
            is_last = index == len(parts) - 1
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


def format_parts(parts: Sequence[DiffPart]) -> str:
    """Put the marks around each line of a changed passage, so that every line can be read alone."""
    pieces = list[str]()
    previous = "same"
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
