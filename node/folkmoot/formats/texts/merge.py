"""Apply suggested changes to a text. The result is a draft that a person reads and signs."""

import json
import re
from collections import Counter
from collections.abc import Mapping, Sequence
from functools import partial
from hashlib import sha256
from types import MappingProxyType
from typing import Final, NamedTuple

from folkmoot.formats.texts.pairing import MAX_LINES
from folkmoot.formats.texts.paragraphs import list_paragraphs, normalize_line_breaks
from folkmoot.formats.texts.places import list_places
from folkmoot.formats.texts.text_diff import MAX_TEXT_LENGTH
from folkmoot.formats.texts.three_way import Conflict, Piece, join_pieces, merge_texts

_NUMBERED_LINE: Final = re.compile(
    r"^[ \t]*+(?:#{1,3} )?(§ ?\d++\w?\.?|\d{1,3}(?:(?>(?:\.\d{1,3})+)\.?|[.)])|\(\d{1,3}\)|\(?[a-z]\))[ \t](.*)",
    re.MULTILINE,
)


class Question(NamedTuple):
    """Sentences or paragraphs for which a person has to choose the wording.

    key: a hash of the three wordings, so that an answer never applies to other ones.
    change: the index of the change that caused the question.
    base, ours, theirs: the wording in the change's base, in the text so far, and in the change. Each may be empty.
    both: ours followed by theirs, if both add something at the same place.
    answer: the wording that the person chose or wrote, or None if there is none yet.
    """

    key: str
    change: int
    base: str
    ours: str
    theirs: str
    both: str | None
    answer: str | None


class Draft(NamedTuple):
    """A merged text.

    text: it has our wording wherever a question has no answer yet.
    questions: all questions in order, including the answered ones.
    renumbered: whether changes were combined of which one adds, removes or changes the numbers of a list.
    """

    text: str
    questions: list[Question]
    renumbered: bool


def merge_changes(
    text: str, changes: Sequence[tuple[str | None, str]], answers: Mapping[str, str] = MappingProxyType({})
) -> Draft:
    """Apply each `(base, changed)` to `text`, in order. Line breaks are normalized, and otherwise kept.

    If a base is None, or a text that has to be merged exceeds `MAX_LINES` or `MAX_TEXT_LENGTH`, the whole text is one
    question. An answer can change the questions of later changes.

    answers: the wording for each `Question.key`. An empty one removes the passage.
    """
    text = normalize_line_breaks(text)
    renumbered = False
    interview = _Interview(answers)
    for index, (raw_base, raw_changed) in enumerate(changes):
        base = None if raw_base is None else normalize_line_breaks(raw_base)
        changed = normalize_line_breaks(raw_changed)
        if changed in (base, text):
            continue
        if base == text:
            text = changed
        elif base is None or any(map(_is_too_long, (base, text, changed))):
            answer = interview.ask(index, base or "", text, changed, None)
            text = text if answer is None else answer
        else:
            merged = merge_texts(base, text, changed, partial(interview.choose, index))
            renumbered |= merged != text and (_changes_numbers(base, text) or _changes_numbers(base, changed))
            text = merged
    return Draft(text, interview.questions, renumbered)


def is_contained(base: str | None, text: str, changed: str) -> bool:
    """Return whether `text` already has the change from `base` to `changed`: merging it changes and asks nothing."""
    draft = merge_changes(text, [(base, changed)])
    return not draft.questions and draft.text == normalize_line_breaks(text)


def merge_amendment(base: str, text: str, changed: str) -> str | None:
    """Apply the change from `base` to `changed` to `text`. None if the two touch the same paragraph or its place."""
    draft = merge_changes(text, [(base, changed)])
    unwritten = _list_placed(draft.text) - _list_placed(text) - _list_placed(changed)
    return None if draft.questions or unwritten else draft.text


def _list_placed(text: str) -> set[tuple[str, tuple[str, ...]]]:
    paragraphs = list_paragraphs(text[:MAX_TEXT_LENGTH])
    return {(one.text, place.key) for one, place in zip(paragraphs, list_places(paragraphs), strict=True)}


class _Interview:
    """Collects the questions of a merge, and looks up their answers."""

    def __init__(self, answers: Mapping[str, str]) -> None:
        self.questions = list[Question]()
        self._answers = answers
        self._asked = Counter[tuple[str, str, str]]()

    def ask(self, change: int, base: str, ours: str, theirs: str, both: str | None) -> str | None:
        """Record a question and return its answer. The same wordings at a second place get another key."""
        self._asked[base, ours, theirs] += 1
        key = sha256(json.dumps([base, ours, theirs, self._asked[base, ours, theirs]]).encode()).hexdigest()[:16]
        answer = normalize_line_breaks(self._answers[key]) if key in self._answers else None
        self.questions.append(Question(key, change, base, ours, theirs, both, answer))
        return answer

    def choose(self, change: int, conflict: Conflict) -> Sequence[Piece]:
        """Ask about a conflict, and return the pieces that take its place."""
        base, ours, theirs = map(join_pieces, conflict)
        both = conflict.ours + conflict.theirs
        answer = self.ask(change, base, ours, theirs, join_pieces(both) if ours and theirs and not base else None)
        if answer is None:
            return conflict.ours
        for pieces in (conflict.ours, conflict.theirs, both):
            if answer == join_pieces(pieces):
                return pieces
        return [Piece(both[0].gap, answer.strip("\n"))] if answer.strip() else []


def _is_too_long(text: str) -> bool:
    return len(text) > MAX_TEXT_LENGTH or text.count("\n", 0, -1) >= MAX_LINES


def _changes_numbers(base: str, changed: str) -> bool:
    """Return whether the numbers of a list differ, or an item has another number than before."""
    old = _NUMBERED_LINE.findall(base)
    new = _NUMBERED_LINE.findall(changed)
    if [number for number, _ in old] != [number for number, _ in new]:
        return True
    items = {item for _, item in old}
    return any(one != other and other[1] in items for one, other in zip(old, new, strict=True))
