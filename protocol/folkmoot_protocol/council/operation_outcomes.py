"""The possible outcomes of inserting an operation into a council's log, such as added, known, waiting or refused.

This module also has the events that an insertion causes, such as the erasure of attachments.
"""

import msgspec

from ..errors import Refusal
from ..ids import Digest, OperationId
from .epoch_entry import EpochEntry

__all__ = [
    "AttachmentsErased",
    "EpochEntered",
    "InsertOutcome",
    "InsertedOperation",
    "KnownOperation",
    "LogEvent",
    "OperationAdded",
    "OperationsForgotten",
    "RefusedOperation",
    "RivalEpoch",
    "WaitingOperation",
]


class OperationAdded(msgspec.Struct, frozen=True, gc=False):
    """Event: an operation was added to the log.

    without_effect: the reason why the operation changes nothing although it is stored, or None if it takes effect.
    """

    operation: OperationId
    kind: str
    without_effect: Refusal | None


class EpochEntered(msgspec.Struct, frozen=True, gc=False):
    """Event: the council's next epoch has begun. `effects` are the changes that it makes."""

    number: int
    digest: Digest
    effects: tuple[EpochEntry, ...]


class AttachmentsErased(msgspec.Struct, frozen=True, gc=False):
    """Event: an operation's attachments at `indices` are to be deleted."""

    operation: bytes
    indices: frozenset[int]


class OperationsForgotten(msgspec.Struct, frozen=True, gc=False):
    """Event: these valid operations were dropped from the log as no longer needed, so the node can delete them."""

    operations: tuple[OperationId, ...]


LogEvent = OperationAdded | EpochEntered | AttachmentsErased | OperationsForgotten


class InsertedOperation(msgspec.Struct, frozen=True, gc=False):
    """The outcome of inserting an operation into the log, if it was added.

    row: its number in the log.
    epoch: the number of the latest epoch on which it builds.
    kept: False if the log may drop it, because no one who still has the right to write signed it or refers to it.
    events: what it caused, such as the start of a new epoch.
    """

    row: int
    epoch: int
    kept: bool
    events: tuple[LogEvent, ...]


class KnownOperation(msgspec.Struct, frozen=True, gc=False):
    """The outcome of an insertion: the operation was already in the log."""


class WaitingOperation(msgspec.Struct, frozen=True, gc=False):
    """The outcome of inserting an operation into the log, if it cannot be checked yet.

    missing: the ids of operations on which it builds and that have not arrived.
    rules: set if it needs a version of the council's rules that this program does not know.
    """

    missing: tuple[OperationId, ...]
    rules: str = ""


class RefusedOperation(msgspec.Struct, frozen=True, gc=False):
    """The outcome of an insertion: the operation breaks a rule that all nodes apply alike. It never enters the log."""

    refusal: Refusal


class RivalEpoch(msgspec.Struct, frozen=True, gc=False):
    """A correctly signed record of an epoch that conflicts with the one stored here (`ours`) with the same number. It
    is stored as evidence outside the log.
    """

    number: int
    digest: Digest
    ours: Digest


InsertOutcome = InsertedOperation | KnownOperation | WaitingOperation | RefusedOperation | RivalEpoch
