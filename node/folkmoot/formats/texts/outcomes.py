"""Say what applying a change to a text would do, for many changes at once, and faster than merging each."""

from collections.abc import Sequence
from typing import NamedTuple

from folkmoot.formats.texts.changes import Change, list_changes
from folkmoot.formats.texts.merge import merge_changes
from folkmoot.formats.texts.pairing import pair_up
from folkmoot.formats.texts.paragraphs import list_paragraphs


class Outcome(NamedTuple):
    """What a change would do to a text.

    places: the indexes of the paragraphs that it would change. An addition belongs to the paragraph before it.
    has_conflict: whether someone would have to choose a wording.
    """

    places: frozenset[int]
    has_conflict: bool

    @property
    def is_contained(self) -> bool:
        """Whether the text has the change already."""
        return not self.places and not self.has_conflict


class OutcomeFinder:
    """Finds the outcomes of changes that were made to `base` and are to be applied to `text`."""

    def __init__(self, base: str, text: str) -> None:
        self._base = base
        self._text = text
        self._old, self._now = ([one.text for one in list_paragraphs(whole)] for whole in (base, text))
        self._pairs = {} if base == text else dict(pair_up(self._old, self._now))

    def find(self, changed: str, changes: Sequence[Change]) -> Outcome:
        """Return the outcome of one change. changes: `list_changes(base, changed)`.

        A change that only rewords paragraphs is merged within them. It may then miss that the text has moved one of
        its sentences, which a merge of the whole text asks about.
        """
        if self._base == self._text:
            return Outcome(_list_places(changes), False)
        new = [one.text for one in list_paragraphs(changed)]
        rewordings = [
            (self._pairs[change.old.start], self._old[change.old.start], new[change.new.start])
            for change in changes
            if len(change.old) == len(change.new) == 1 and change.old.start in self._pairs
        ]
        if len(rewordings) < len(changes) or any(before == after for _, before, after in rewordings):
            return self._merge_whole(changed)
        drafts = {index: merge_changes(self._now[index], [(before, after)]) for index, before, after in rewordings}
        places = frozenset(
            index for index, draft in drafts.items() if draft.questions or draft.text != self._now[index]
        )
        return Outcome(places, any(draft.questions for draft in drafts.values()))

    def _merge_whole(self, changed: str) -> Outcome:
        draft = merge_changes(self._text, [(self._base, changed)])
        if questions := draft.questions:
            draft = merge_changes(self._text, [(self._base, changed)], {one.key: one.theirs for one in questions})
        return Outcome(_list_places(list_changes(self._text, draft.text, words=False)), bool(questions))


def _list_places(changes: Sequence[Change]) -> frozenset[int]:
    return frozenset(index for change in changes for index in change.old or [max(change.old.start - 1, 0)])
