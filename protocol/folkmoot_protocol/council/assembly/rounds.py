"""The results on one item of an agenda, and what they leave for a further round: free seats and the turnout needed.

This only applies to assemblies that were called with `assembly.convene`.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any, Final

from ...ids import Membership
from ..charter_thresholds import Threshold
from ..epoch.agenda_state import ItemResult
from ..operations.assemblies import OpenItem
from ..operations.ballot_effects import read_effect
from ..operations.kinds import Adopt
from .agenda import AgendaItem
from .charter_rules import AssemblyRules

__all__ = ["ItemProgress", "get_turnout_share", "read_count"]

_THREE_QUARTERS: Final = Threshold("at_least", 3, 4)


def read_count(body: OpenItem, record: Mapping[str, Any]) -> ItemResult | None:
    """Return the turnout in a certified record, as a result without an effect. None if no votes were counted.

    body: the fields of the vote's opening.
    """
    if record["outcome"] != "decided" or "refused" in record["result"]:
        return None
    effect = read_effect(body.effect)
    shares = 0 if body.of == "heads" else record["result"]["rounds"][0]["cast"]
    return ItemResult(record["ballot"], record["voted"], shares, effect.version if isinstance(effect, Adopt) else None)


def get_turnout_share(item: AgendaItem, rules: AssemblyRules) -> Threshold:
    """Return the share of an earlier turnout that a further round needs: 3/4, or the item's majority
    if it is higher.
    """
    majority = rules.find_majority(item.how)
    if majority is None or 4 * majority.threshold.a <= 3 * majority.threshold.b:
        return _THREE_QUARTERS
    return Threshold("at_least", majority.threshold.a, majority.threshold.b)


@dataclass(frozen=True, slots=True)
class ItemProgress:
    """An agenda item with its results so far.

    share: the share of the turnout of each result that a further round needs.
    results: in the order of their steps.
    """

    item: AgendaItem
    share: Threshold
    results: tuple[ItemResult, ...] = ()

    @property
    def step(self) -> int:
        """The number of results, which is 0 for a first round."""
        return len(self.results)

    @property
    def winners(self) -> tuple[Membership, ...]:
        """The members who took office. They cannot be candidates in a further round."""
        return tuple(winner for result in self.results for winner in result.winners)

    @property
    def versions(self) -> frozenset[bytes]:
        """The versions of the text that have a result. They cannot be put to the vote again."""
        return frozenset(result.version for result in self.results if result.version is not None)

    @property
    def free_seats(self) -> int:
        """The number of people who can still be elected."""
        return self.item.seats - len(self.winners)

    @property
    def is_finished(self) -> bool:
        """Whether no further vote on the item can be opened."""
        if self.item.seats:
            return self.free_seats <= 0
        return any(result.adopted or not self.item.changeable for result in self.results)

    @property
    def needed_votes(self) -> int:
        """How many people have to vote or abstain in a further round, apart from the quorum. 0 in a first round."""
        return max((self.share.needed(result.voted) for result in self.results), default=0)

    @property
    def needed_shares(self) -> int:
        """How many shares these people need together. 0 in a first round, and if the majority only counts people."""
        return max((self.share.needed(result.shares) for result in self.results if result.shares), default=0)

    def has_turnout(self, count: ItemResult) -> bool:
        """Return whether enough people took part in a further round for its count to be a result."""
        return count.voted >= self.needed_votes and count.shares >= self.needed_shares
