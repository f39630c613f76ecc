"""Combine two changes of one text, by paragraphs and then by sentences, but never inside a sentence."""

from collections import defaultdict
from collections.abc import Callable, Iterable, Sequence
from itertools import accumulate, pairwise
from typing import NamedTuple

from folkmoot.formats.texts.pairing import MAX_LINES, pair_up
from folkmoot.formats.texts.paragraphs import Paragraph, find_style, is_continued, list_paragraphs, list_sentence_spans
from folkmoot.formats.texts.places import list_places


class Piece(NamedTuple):
    """A paragraph or a sentence (`words`), and the white space that separates it from the one before (`gap`)."""

    gap: str
    words: str


class Conflict(NamedTuple):
    """A stretch of the base for which a person has to choose, with what each side made of it."""

    base: tuple[Piece, ...]
    ours: tuple[Piece, ...]
    theirs: tuple[Piece, ...]


class _Sentences(NamedTuple):
    """A paragraph that both sides changed, merged sentence by sentence."""

    gap: str
    parts: list["_Part"]


class _Addition(NamedTuple):
    """Pieces that one side brings in. is_adrift: whether the other side removed or moved the piece before them."""

    edit: "_Edit"
    conflict: Conflict
    is_adrift: bool


_Part = Piece | Conflict | _Sentences | _Addition
Choose = Callable[[Conflict], Sequence[Piece]]


class _Edit(NamedTuple):
    """One side replaces the pieces `start` to `end` (exclusive) of the base with `new`. Side 0 is ours.

    at: the index of `new` on that side. -1 if it only rewords or removes.
    """

    start: int
    end: int
    side: int
    new: tuple[Piece, ...]
    at: int = -1


def merge_texts(base: str, ours: str, theirs: str, choose: Choose) -> str:
    """Apply the changes from `base` to `ours`, and those from `base` to `theirs`, to one text. All are normalized.

    choose: returns the wording for a conflict. It is called in reading order.
    """
    starts, pieces, ends = zip(*map(_split_paragraphs, (base, ours, theirs)), strict=True)
    parts = _question_displaced(_merge(pieces[0], pieces[1], pieces[2], _merge_sentences), ours, theirs)
    return _choose_gap(*starts) + join_pieces(_keep_apart(_resolve(parts, choose))) + _choose_gap(*ends)


def _question_displaced(parts: list[_Part], ours: str, theirs: str) -> list[_Part]:
    """Turn each addition into a conflict that would not stand in the place for which it was written."""
    if not any(isinstance(part, _Addition) for part in parts):
        return parts
    trial = [_resolve([part], lambda conflict: conflict.ours) for part in parts]
    pieces = _keep_apart([piece for some in trial for piece in some])
    ends = accumulate(len(piece.gap) + len(piece.words) for piece in pieces)
    merged = list_places(
        [Paragraph(end - len(one.words), end, 0, one.words) for one, end in zip(pieces, ends, strict=True)]
    )
    written = [list_places(list_paragraphs(side)) for side in (ours, theirs)]

    def check(part: _Part, index: int) -> _Part:
        if not isinstance(part, _Addition):
            return part
        key = written[part.edit.side][part.edit.at].key
        is_adrift = part.is_adrift and not key and find_style(part.edit.new[0].words)[0] == "prose"
        return part.conflict if is_adrift or key != merged[index].key else part

    return list(map(check, parts, accumulate(map(len, trial), initial=0)))


def _keep_apart(merged: list[Piece]) -> list[Piece]:
    for index, (previous, piece) in enumerate(pairwise(merged), 1):
        # Two paragraphs that no one wrote next to each other must not run together into one sentence.
        if piece.gap == "\n" and is_continued(previous.words.rpartition("\n")[2], piece.words):
            merged[index] = Piece("\n\n", piece.words)
    return merged


def join_pieces(pieces: Sequence[Piece]) -> str:
    """Return the text of some pieces, without the gap before the first."""
    return "".join((piece.gap if index else "") + piece.words for index, piece in enumerate(pieces))


def _split_paragraphs(text: str) -> tuple[str, list[Piece], str]:
    """Return the blank lines at the start of a text, its paragraphs, and the blank lines at its end."""
    spans = [(paragraph.start, paragraph.end) for paragraph in list_paragraphs(text)]
    return (text[: spans[0][0]], _cut(text, spans, "\n\n"), text[spans[-1][1] :]) if spans else ("", [], text)


def _split_sentences(paragraph: str) -> list[Piece]:
    return _cut(paragraph, list_sentence_spans(paragraph), "" if "。" in paragraph else " ")


def _cut(text: str, spans: list[tuple[int, int]], usual_gap: str) -> list[Piece]:
    """Cut a text into pieces. The first gets the gap of the second, in case something is put before it."""
    gaps = [text[end:start] for (_, end), (start, _) in pairwise(spans)]
    first = gaps[0] if gaps else usual_gap
    return [Piece(gap, text[start:end]) for gap, (start, end) in zip([first, *gaps], spans, strict=True)]


def _resolve(parts: Sequence[_Part], choose: Choose) -> list[Piece]:
    pieces = list[Piece]()
    for part in parts:
        if isinstance(part, Piece):
            pieces.append(part)
        elif isinstance(part, Conflict):
            pieces += choose(part)
        elif isinstance(part, _Addition):
            pieces += part.edit.new
        elif sentences := _resolve(part.parts, choose):
            pieces.append(Piece(part.gap, join_pieces(sentences)))
    return pieces


def _merge_sentences(conflict: Conflict) -> _Part:
    """Merge a paragraph that both sides reworded. Return `conflict` itself if that is not safe."""
    if any(len(side) != 1 for side in conflict):
        return conflict
    base, ours, theirs = (_split_sentences(side[0].words) for side in conflict)
    if max(len(base), len(ours), len(theirs)) > MAX_LINES:
        return conflict
    parts = _merge(base, ours, theirs, lambda inner: inner)
    choices: list[Choose] = [
        lambda one: one.ours,
        lambda one: one.theirs,
        lambda one: one.ours + one.theirs * (not one.base),
    ]
    for sentences in (_resolve(parts, choose) for choose in choices):
        # Without a full stop between them, two sentences would read as one that no one wrote.
        if _get_words(_split_sentences(join_pieces(sentences))) != _get_words(sentences):
            return conflict
    return _Sentences(_choose_gap(*(side[0].gap for side in conflict)), parts)


def _merge(
    base: list[Piece], ours: list[Piece], theirs: list[Piece], refine: Callable[[Conflict], _Part]
) -> list[_Part]:
    """Merge lists of paragraphs or of sentences. refine: handles a stretch that both sides changed differently."""
    pairs = [dict(pair_up(_get_words(base), _get_words(side))) for side in (ours, theirs)]
    kept = list(base)
    for index, (gap, words) in enumerate(base):
        our_gap = ours[pairs[0][index]].gap if index in pairs[0] else gap
        their_gap = theirs[pairs[1][index]].gap if index in pairs[1] else gap
        if not gap == our_gap == their_gap:
            kept[index] = Piece(_choose_gap(gap, our_gap, their_gap), words)
    edits = _list_edits(kept, ours, pairs[0], 0) + _list_edits(kept, theirs, pairs[1], 1)
    groups, contested = _sort_out(base, edits)
    parts = list[_Part]()
    done = 0
    for number, group in enumerate(groups):
        start = group[0].start
        end = max(edit.end for edit in group)
        parts += kept[done:start]
        done = end
        mine, other = (_apply(kept, start, end, [edit for edit in group if edit.side == side]) for side in (0, 1))
        conflict = Conflict(tuple(kept[start:end]), mine, other)
        if _get_words(mine) == _get_words(other):
            parts += mine
        elif number in contested:
            parts.append(conflict)
        elif len(group) == 1 and group[0].at >= 0:
            parts.append(_Addition(group[0], conflict, start > 0 and start - 1 not in pairs[1 - group[0].side]))
        elif len(group) == 1:
            parts += group[0].new
        else:
            parts.append(refine(conflict))
    return [*parts, *kept[done:]]


def _list_edits(base: list[Piece], changed: list[Piece], pairs: dict[int, int], side: int) -> list[_Edit]:
    edits = list[_Edit]()
    left = 0
    right = 0
    for a, b in [*pairs.items(), (len(base), len(changed))]:
        if left != a or right != b:
            edits.append(_Edit(left, a, side, tuple(changed[right:b]), right if right < b else -1))
        if a < len(base) and base[a].words != changed[b].words:
            edits.append(_Edit(a, a + 1, side, (Piece(base[a].gap, changed[b].words),)))
        left = a + 1
        right = b + 1
    return edits


def _sort_out(base: list[Piece], edits: list[_Edit]) -> tuple[list[list[_Edit]], set[int]]:
    """Return the groups of edits in reading order, and the indexes of the contested ones.

    Edits that are part of larger ones are left out, unless a question could drop one of those.
    """
    included = _find_included(edits)
    groups = _group_edits([edit for edit in edits if edit not in included])
    contested = _find_contested(base, groups, included)
    undisputed = {group[0] for number, group in enumerate(groups) if len(group) == 1 and number not in contested}
    if undisputed.issuperset(included.values()):
        return groups, contested
    groups = _group_edits(edits)
    return groups, _find_contested(base, groups, ())


def _find_included(edits: list[_Edit]) -> dict[_Edit, _Edit]:
    """Map each edit that is part of a larger edit by the other side, such as one of two added paragraphs, to that."""
    covering = defaultdict[tuple[int, int], list[tuple[_Edit, tuple[str, ...]]]](list)
    for edit in edits:
        words = _get_words(edit.new)
        for index in range(edit.start, edit.end + 1):
            covering[edit.side, index].append((edit, words))
    included = dict[_Edit, _Edit]()
    for edit in edits:
        for other, words in covering[1 - edit.side, edit.start]:
            is_larger = other.end - other.start > edit.end - edit.start or len(words) > len(edit.new)
            remaining = iter(words)
            has_words = all(piece.words in remaining for piece in edit.new) if edit.new else not words
            if edit.end <= other.end and is_larger and has_words:
                included[edit] = other
    return included


def _group_edits(edits: list[_Edit]) -> list[list[_Edit]]:
    """Group edits that share a piece of the base, or add something at the same place. Neighbours stay apart."""
    groups = list[list[_Edit]]()
    end = -1
    for edit in sorted(edits):
        if groups and (edit.start < end or edit[:2] == groups[-1][-1][:2]):
            groups[-1].append(edit)
        else:
            groups.append([edit])
        end = max(end, edit.end)
    return groups


def _find_contested(base: list[Piece], groups: list[list[_Edit]], included: Iterable[_Edit]) -> set[int]:
    """Return the indexes of the groups that bring in a sentence which the other side touches somewhere else.

    Without this, a moved sentence could come back after the other side removed it, or appear twice.
    """
    touched = defaultdict[tuple[int, str], set[int]](set)
    brought = list[tuple[int, int, set[str]]]()
    for edit in included:
        for sentence in _list_sentences(base[edit.start : edit.end]) - _list_sentences(edit.new):
            touched[edit.side, sentence].add(-1)
    for number, group in enumerate(groups):
        is_shared = len(group) == 2 and len({(edit.start, edit.end, _get_words(edit.new)) for edit in group}) == 1
        for edit in group:
            replaced = _list_sentences(base[edit.start : edit.end])
            added = set() if is_shared else _list_sentences(edit.new) - replaced
            brought.append((number, edit.side, added))
            for sentence in replaced | added:
                touched[edit.side, sentence].add(number)
    return {
        number
        for number, side, added in brought
        if any(place != number for sentence in added for place in touched[1 - side, sentence])
    }


def _list_sentences(pieces: Sequence[Piece]) -> set[str]:
    return {piece.words[start:end] for piece in pieces for start, end in list_sentence_spans(piece.words)}


def _apply(base: list[Piece], start: int, end: int, edits: list[_Edit]) -> tuple[Piece, ...]:
    pieces = list[Piece]()
    for edit in edits:
        pieces += [*base[start : edit.start], *edit.new]
        start = edit.end
    return (*pieces, *base[start:end])


def _choose_gap(base: str, ours: str, theirs: str) -> str:
    return theirs if ours == base else ours


def _get_words(pieces: Sequence[Piece]) -> tuple[str, ...]:
    return tuple([piece.words for piece in pieces])
