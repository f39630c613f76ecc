"""The API's answers about the node's health, and about bundles (files with operations to carry to other nodes)."""

from typing import Literal

from folkmoot.views.schemas import Answer, Outcome


class HeadsAnswer(Answer, frozen=True):
    """The newest operations (heads) of a council's log on a node, which tell other nodes what it has already.

    operations: how many operations of the council the node has.
    """

    council: str
    operations: int
    heads: list[str]
    """The ids of the latest operations, on which no others build."""
    have: str
    """The operations that this node has, as a short text for `moot bundle write --for`."""


class BundleTaken(Answer, frozen=True):
    """The outcome of importing a bundle (a file of signed operations), or one part of it.

    accepted, known: how many operations were newly stored, and how many this node had already.
    """

    accepted: int
    known: int
    waiting: int
    """The number of operations in the bundle that cannot be checked yet, because they build on others that are not
    here.
    """
    refused: list[Outcome]
    """The operations that were refused, at most 20."""
    in_vain: list[Outcome]
    """Operations that have no effect. Only the last 20 operations are checked.

    Operations that were already known are left out, except the very last one.
    """


class HealthAnswer(Answer, frozen=True):
    """The node's health, for monitoring programs. A node is unhealthy once reading or writing its disk has failed."""

    ok: bool
    rule: str | None
    message: str | None
    """Why the node does not work; null if it does."""


class LogLines(Answer, frozen=True):
    """The end of the node's log file, as `moot node logs` shows it."""

    file: str
    lines: list[str]
    """The oldest line comes first."""


class Finding(Answer, frozen=True):
    """The result of one check by the diagnostic command `moot doctor`: `ok`, `note` or `bad`, a message, and advice."""

    check: str
    """The stable short name of the check."""
    state: Literal["ok", "note", "bad"]
    """`note` is worth knowing; `bad` is a problem to fix."""
    message: str
    advice: str | None
    """The recommended action."""
