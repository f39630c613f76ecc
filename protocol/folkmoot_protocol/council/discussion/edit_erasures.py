"""Erase the edits of a comment, and the suggestions for a version, together with its text.

Both repeat the whole text, and both are called *edits* here. No epoch or state digest depends on this.
"""

from collections.abc import Callable

from ..operation_outcomes import AttachmentsErased
from ..operations.annotations import EditComment, Suggest
from .annotations import Annotations
from .proposals import Discussion

__all__ = ["EditErasures"]


class EditErasures:
    """Determines which edits count as erased, because the text on which they are based is.

    erased: returns the indexes of an operation's attachments that its author or the council has erased.
    """

    def __init__(
        self, discussion: Discussion, annotations: Annotations, erased: Callable[[bytes], frozenset[int]]
    ) -> None:
        self._discussion = discussion
        self._annotations = annotations
        self._erased = erased

    def has_erased_text(self, operation: bytes) -> bool:
        """Return whether an operation is a comment or a version whose own text is erased."""
        if (proposal := self._discussion.proposal_of.get(operation)) is not None:
            return self._discussion.proposals[proposal].versions[operation].body.text in self._erased(operation)
        return operation in self._discussion.remarks and self._discussion.remarks[operation].text in self._erased(
            operation
        )

    def erased(self, operation: bytes) -> frozenset[int]:
        """Return the indexes of the text and title of an erased text's edit, and none for any other operation.

        A suggestion keeps its note, which has only its author's own words.
        """
        edit = self._annotations.operations.get(operation)
        if edit is None or not isinstance(edit.body, EditComment | Suggest) or not self.has_erased_text(edit.body.on):
            return frozenset()
        title = edit.body.title if isinstance(edit.body, Suggest) else None
        return frozenset(index for index in (edit.body.text, title) if index is not None)

    def list_of(self, operation: bytes) -> list[AttachmentsErased]:
        """Return the events that delete the edits of an erased text. Empty for any other operation."""
        annotations = self._annotations.about(operation) if self.has_erased_text(operation) else []
        return [AttachmentsErased(one.id, indices) for one in annotations if (indices := self.erased(one.id))]

    def list_all(self) -> list[AttachmentsErased]:
        """Return the events that delete the edits of all erased texts."""
        return [
            event for base in (*self._annotations.edited, *self._annotations.suggested) for event in self.list_of(base)
        ]
