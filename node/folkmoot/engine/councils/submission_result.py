"""The possible outcomes of submitting an operation.

Outcome
├── Accepted                new, valid, and on disk
├── AlreadyStored           it was here already
├── WaitingForDependencies  validly signed, but operations that it builds on are missing
├── Rejected                it broke a rule; nothing was kept
└── OnOtherBranch           it belongs to another branch of the council; kept as proof beside the log
"""

import msgspec

from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.ids import OperationId


class Accepted(msgspec.Struct, frozen=True, gc=False):
    """The outcome for a submitted operation that is new and valid, and has been saved.

    epoch: the number of the latest epoch on which the operation builds.
    """

    id: OperationId
    council: bytes
    epoch: int


class AlreadyStored(msgspec.Struct, frozen=True, gc=False):
    """The operation was already on this node. For the submitter this is as good as `Accepted`."""

    id: OperationId
    council: bytes


class WaitingForDependencies(msgspec.Struct, frozen=True, gc=False):
    """The outcome for a submitted operation that depends on others which this node does not have yet.

    It is added once they have arrived, unless too many operations are waiting.

    missing: the ids of the missing operations.
    rules: versions of the rules, such as `folkmoot/5`, that this node does not support. If it names any, the operation
        is added after the program has been updated.
    """

    id: OperationId
    council: bytes
    missing: tuple[OperationId, ...]
    rules: str = ""


class Rejected(msgspec.Struct, frozen=True, gc=False):
    """The outcome for a submitted operation that is invalid and not stored. `refusal` names the rule it breaks.

    id: None if the submitted bytes cannot be decoded as an operation.
    """

    id: OperationId | None
    refusal: Refusal


class OnOtherBranch(msgspec.Struct, frozen=True, gc=False):
    """The operation belongs to a branch that this node does not follow. `refusal` names the rule that excludes it.

    A branch is one of several conflicting histories of a council.
    """

    id: OperationId
    council: bytes
    refusal: Refusal
    number: int = 0
    digest: bytes = b""
    """With `number`, the first epoch of that branch."""


Outcome = Accepted | AlreadyStored | WaitingForDependencies | Rejected | OnOtherBranch
