"""Whether enough members of a council still take part for it to decide."""

from typing import Literal

from folkmoot.views.schemas.base import Answer

MarginState = Literal["fine", "narrow", "short", "locked"]


class MarginAnswer(Answer, frozen=True):
    """How many members take part, and how many are needed. Silence is only evidence: people can come back."""

    state: MarginState
    """`narrow`: someone is quiet, and at most a tenth of the members can be spared. `short`: too few take part to
    remove a member. `locked`: they are also too few to give anyone new keys."""
    members: int
    """The number of members with a vote."""
    active: int
    """How many of them have joined or signed anything within a year."""
    needed: dict[str, int]
    """How many are needed for each of the charter's thresholds, for a ballot's `quorum`, and for a `replacement` of
    lost tellers by signatures."""
    blocked: list[str]
    """The keys of `needed` for which those who take part are too few, or hold too few shares."""
    quiet: list[str]
    """The memberships of those who have signed nothing for six months, the longest silence first."""

    @property
    def spare(self) -> int:
        """How many more take part than a removal needs. Negative if they are too few."""
        return self.active - self.needed["removal"]
