"""Erase a text or a receipt in the accounts together with its copies. No epoch or state digest depends on this.

After a restore, a phone signs a lost entry again with the same attachments, and the original can still arrive. *Copies*
are attachments of one member's entries, bills and receipts that have the same hash. Other kinds have none, since an
author could then delete her adopted text by repeating it, with its salt, in something that she may erase.
"""

from collections.abc import Callable

from ...ids import Membership
from ..operation_outcomes import AttachmentsErased
from .intake import Intake
from .signed_entry import compute_attachment_keys, list_attachment_keys

__all__ = ["CopyErasures"]


class CopyErasures:
    """Determines which attachments in the accounts count as erased, because a copy of them is.

    It only loads the accounts once something in them is erased.

    erased: returns the indexes of an operation's attachments that its author or the council has erased.
    """

    def __init__(self, intake: Intake, erased: Callable[[bytes], frozenset[int]]) -> None:
        self._intake = intake
        self._erased = erased
        self._sources: dict[bytes, set[bytes]] = {}  # An attachment's key -> the operations in which it was erased.

    def _list_keys(self, operation: bytes) -> list[bytes]:
        return [key for written in self._intake.among([operation]) for key in list_attachment_keys(written)]

    def has_erased(self, author: Membership, attached: bytes) -> bool:
        """Return whether a member's attachment with one of these hashes, which are joined, is erased."""
        return bool(self._sources) and any(key in self._sources for key in compute_attachment_keys(author, attached))

    def erased(self, operation: bytes) -> frozenset[int]:
        """Return the indexes of an operation's attachments of which any copy was erased."""
        keys = self._list_keys(operation) if self._sources else []
        return frozenset(index for index, key in enumerate(keys) if key in self._sources)

    def note_change(self, operation: bytes) -> list[AttachmentsErased]:
        """Note that an erasure of any operation was added or dropped. Return the events that delete further copies."""
        keys = self._list_keys(operation)
        erased = {keys[index] for index in self._erased(operation) if index < len(keys)}
        new = erased - self._sources.keys()
        for key in erased:
            self._sources.setdefault(key, set()).add(operation)
        for key in (set(keys) - erased) & self._sources.keys():
            self._sources[key].discard(operation)
            if not self._sources[key]:
                del self._sources[key]
        return [event for event in self._list_events(new) if event.operation != operation]

    def list_all(self) -> list[AttachmentsErased]:
        """Return the events that delete all copies of all erased attachments."""
        return self._list_events(set(self._sources))

    def _list_events(self, keys: set[bytes]) -> list[AttachmentsErased]:
        holders = {id for key in keys for id in self._intake.book.list_holders(key)}
        return [AttachmentsErased(id, self.erased(id)) for id in sorted(holders)]
