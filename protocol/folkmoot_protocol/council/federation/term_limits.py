"""Count how many terms in a row each delegate has represented a council, to enforce the charter's term limit."""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace

__all__ = ["TermHistory"]


@dataclass(frozen=True, slots=True)
class TermHistory:
    """The number of terms that a council's delegates have served in a row.

    before: person -> how many terms in a row they had served when the present one began.
    spoke: the people who have represented the council in the present term. A term counts however short it is. A
        substitute who never took over has not served.
    """

    before: Mapping[bytes, int] = field(default_factory=dict)
    spoke: frozenset[bytes] = frozenset()

    def after(self) -> "TermHistory":
        """Return the delegates' counts of consecutive terms as they are when the next term begins.

        A person who did not serve in the present term starts again from 0.
        """
        return TermHistory({person: self.terms(person) for person in self.spoke})

    def speaking(self, person: bytes) -> "TermHistory":
        """Return the history with this person added to those who have represented the council in the present term."""
        return replace(self, spoke=self.spoke | {person})

    def terms(self, person: bytes) -> int:
        """Return how many terms in a row a delegate will have served, counting the present term."""
        return self.before.get(person, 0) + 1
