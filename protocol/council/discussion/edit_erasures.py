"""Erase the edits of a comment together with its text. No epoch or state digest depends on this."""

from collections.abc import Callable

from ..operation_outcomes import AttachmentsErased
from ..operations.annotations import EditComment
from .annotations import Annotations
from .proposals import Discussion

__all__ = ["EditErasures"]


class EditErasures:
    """Determines which edits count as erased, because the original text of their comment is.

    erased: returns the indexes of an operation's attachments that its author or the council has erased.
    """

    def __init__(self, talk: Discussion, beside: Annotations, erased: Callable[[bytes], frozenset[int]]) -> None:
        self._talk = talk
        self._beside = beside
        self._erased = erased

    def is_erased_comment(self, operation: bytes) -> bool:
        """Return whether an operation is a comment whose original text is erased."""
        return operation in self._talk.remarks and self._talk.remarks[operation].text in self._erased(operation)

    def erased(self, operation: bytes) -> frozenset[int]:
        """Return the index of the text of an erased comment's edit, and none for any other operation."""
        edit = self._beside.said.get(operation)
        if edit is not None and isinstance(edit.body, EditComment) and self.is_erased_comment(edit.body.on):
            return frozenset({edit.body.text})
        return frozenset()

    def list_of(self, comment: bytes) -> list[AttachmentsErased]:
        """Return the events that delete the edits of an erased comment. Empty for any other operation."""
        edits = self._beside.edits(comment) if self.is_erased_comment(comment) else []
        return [AttachmentsErased(edit.id, self.erased(edit.id)) for edit in edits]

    def list_all(self) -> list[AttachmentsErased]:
        """Return the events that delete the edits of all erased comments."""
        return [event for comment in self._beside.edited for event in self.list_of(comment)]
