"""The types that all tasks of a teller use: what it publishes, what it asks its node, and the tasks of subjects."""

from dataclasses import dataclass, field
from typing import Any, ClassVar, Protocol

__all__ = ["SubjectTask", "TellerAction", "TellerEnvironment"]


class TellerEnvironment(Protocol):
    """The facts that a teller's node has in addition to the log, such as when an operation arrived."""

    def received(self, operation: bytes) -> int | None:
        """Return when an operation was first stored here, in ms by the teller's clock, or None if it is not.

        Also None for operations that arrived while the clock was wrong, since their time is not known.
        """

    def in_contact(self) -> int:
        """Return the number of other tellers of the council with which the node synced recently."""

    def has_words(self, operation: bytes, index: int) -> bool:
        """Return whether the node has the bytes of an operation's attachment.

        index: its position.
        """


@dataclass(frozen=True, slots=True)
class TellerAction:
    """An operation that a teller has to sign and add to the log next, such as its acceptance of a new ballot.

    needs: the ids of the operations that it has to name as deps, which are those on which it directly builds.
    parts: the byte strings to attach to the operation, such as a list of votes, in order.
    alone: whether it may name no other deps, as for an epoch.
    about: what distinguishes it from other actions of its kind, if its body names no ballot, round or the like.
    """

    kind: str
    body: dict[str, Any]
    needs: tuple[bytes, ...] = ()
    parts: tuple[bytes, ...] = ()
    alone: bool = False
    about: tuple[bytes, ...] = field(default=(), compare=False)

    @property
    def place(self) -> tuple[Any, ...]:
        """A key for detecting duplicates, so that this action is published only once.

        It consists of the operation's kind and what it is about, such as the ballot and the round.
        """
        identifiers = [
            self.body.get(name) for name in ("ballot", "of", "number", "instance", "round", "quorum", "after", "call")
        ]
        return (self.kind, *identifiers, self.parts if self.kind == "teller.seen" else self.about)


class SubjectTask(Protocol):
    """What one teller does for one subject of a council, such as confirming when its operations arrived."""

    precedes_epoch: ClassVar[bool]
    """Whether its actions are published before the next epoch, which may replace the teller. They must not depend on
    the clock. Otherwise they come last, and only while the teller's clock can be trusted.
    """
    wake: int | None
    """When to call `deed` again if nothing arrives before, ms. The caller clears it before each round of tasks."""

    def deed(self, now: int) -> TellerAction | None:
        """Return the operation to publish at the time `now` (ms by the teller's clock), or None."""
