"""The types that only `moot` prints, with `--json` and `--json-errors`."""

from typing import Any

from folkmoot.views.schemas.base import Answer
from folkmoot.views.schemas.reading_passes import ReadingAnswer


class AgentKeyAnswer(Answer, frozen=True):
    """A key in ssh-agent that signs for a member."""

    device: str
    """The public key, as `did:key`."""
    fingerprint: str
    """The key's fingerprint, as `ssh-add -l` shows it."""
    operation: str | None
    """The id of the operation that added the key; null if the council already listed it."""


class PlannedOperation(Answer, frozen=True):
    """An operation that a command would sign."""

    council: str | None
    """The council's id; null for a new council."""
    council_name: str
    role: str
    """Who would sign, and in which role, such as `ben, delegate of Mill`."""
    kind: str
    fields: dict[str, Any]
    """The operation's fields, for people to read: with texts in place of attachments, and titles beside ids."""
    values: dict[str, Any]
    """The same fields for scripts, with full ids and keys. `(step 1)` stands for the id of the first operation."""


class DryRunAnswer(Answer, frozen=True):
    """What a command would do without `--dry-run`. Nothing was signed or changed."""

    dry_run: bool
    """Always true."""
    operations: list[PlannedOperation]
    """What would be signed, in order, up to the first step that needs the node to have accepted an earlier one."""
    also: list[str]
    """What else the command would do, such as create a key."""
    counts: bool | None = None
    """For `moot ballot cast`, false if the vote would contradict an instruction, and otherwise true. Else null."""
    instructed: str | None = None
    """For a delegate's vote, the council's instruction in words. Null if this computer knows of none."""


class ReadingsAnswer(Answer, frozen=True):
    """The councils that this node only reads with the user's pass."""

    readings: list[ReadingAnswer]
    """The state of each, the lowest tier first."""
