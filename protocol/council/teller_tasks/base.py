"""Two types that all tasks of a teller use: `TellerAction`, an operation that it has to publish, and
`TellerEnvironment`, through which it asks its node what the log does not say, such as when a vote arrived.
"""

from dataclasses import dataclass
from typing import Any, Protocol

__all__ = ["TellerAction", "TellerEnvironment"]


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
    alone: whether it may name no other deps, as for an epoch (a numbered, signed state of the council).
    """

    kind: str
    body: dict[str, Any]
    needs: tuple[bytes, ...] = ()
    parts: tuple[bytes, ...] = ()
    alone: bool = False

    @property
    def place(self) -> tuple[Any, ...]:
        """A key for detecting duplicates, so that this action is published only once.

        It consists of the operation's kind and what it is about, such as the ballot and the round.
        """
        identifiers = [
            self.body.get(name) for name in ("ballot", "of", "number", "instance", "round", "quorum", "after", "call")
        ]
        extras = {"teller.seen": self.parts, "teller.entries": self.needs, "teller.signups": self.needs}
        return (self.kind, *identifiers, extras.get(self.kind, ()))
