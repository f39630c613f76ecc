"""The callback interface through which parts of the node, such as the teller, learn of newly saved operations."""

from collections.abc import Sequence
from typing import Protocol

import msgspec

from folkmoot.engine.storage.metadata import PendingJoin
from folkmoot_protocol.ids import OperationId


class StoredOperation(msgspec.Struct, frozen=True, gc=False):
    """An operation that was just saved.

    envelope: its bytes as they arrived.
    source: the key of the peer that sent it, or None for a local user.
    """

    council: bytes
    id: OperationId
    envelope: bytes
    source: bytes | None


class OperationObserver(Protocol):
    """A part of the node that reacts to new operations.

    Its methods are called after saving. They must return at once and not raise. Subclasses only need `handle_saved`.
    """

    def handle_saved(self, arrivals: Sequence[StoredOperation]) -> None:
        """Handle operations that were just saved, from peers and from local users."""

    def handle_missing(self, council: bytes, source: bytes | None) -> None:
        """Handle the arrival of an operation that builds on missing ones, or whose large attachments are missing.

        source: the key of the peer that sent it. None for a local user, and always if only attachments are missing.
        """
        return

    def handle_attachment(self, council: bytes, operation: bytes, source: bytes | None) -> None:
        """Handle an attachment that arrived for an operation that this node already had.

        source: the key of the peer that sent it, or None for a local user.
        """
        return

    def handle_pending_join(self, pending_join: PendingJoin) -> None:
        """React when this node starts trying to get a council's log from other nodes.

        pending_join: a local user's request to join the council, or a council to fetch without such a request,
            because it is public or already lists this node.
        """
        return
