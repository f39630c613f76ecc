"""Find out whether an operation came before or after a decision that the same epoch records.

This is needed under the rules `folkmoot/4`. No one can backdate an operation: every decision rests on enough members'
signatures, or tellers' lists of votes, that do not build on later operations. Neither accomplices nor an operation that
builds only on old ones can change that.
"""

from collections.abc import Callable, Collection, Mapping, Sequence
from itertools import takewhile
from typing import Final

from ...ids import Membership
from ...log.dag import Dag
from ..charter import Charter
from ..epoch_entry import EpochEntry
from .branch import Branch
from .motions import compute_threshold

__all__ = ["Precedence"]

_MATTERS_BY_KIND: Final = {"office": "adoption", "rekey": "rekey", "remove": "removal"}
"""The kind of change that ends a member's rights, such as `remove` -> the kind of decision that it takes, which is a
key of the charter's thresholds.
"""


class Precedence:
    """Determines which operations existed before a decision was made.

    yeses: returns the signatures in favour of a recorded effect, by operation id, each with the member who signed.
    closes: returns the closes (tellers' lists of votes) by which a ballot was decided, and how many of their tellers
        may be dishonest.
    """

    def __init__(
        self,
        dag: Dag,
        branch: Branch,
        charters: Sequence[Charter],
        yeses: Callable[[EpochEntry], Mapping[bytes, Membership]],
        closes: Callable[[EpochEntry], tuple[Collection[bytes], int]],
    ) -> None:
        self._dag = dag
        self._branch = branch
        self._charters = charters
        self._get_assents = yeses
        self._get_closes = closes

    def before(self, word: bytes, effect: EpochEntry, number: int) -> bool:
        """Return whether the operation with the id `word` already existed when a decision was made.

        The operation has to be in epoch `number` or an earlier one.

        effect: the decided change, as epoch `number` records it.
        """
        if self._is_absorbed_earlier(word, effect, number):
            return True
        if "record" in effect:
            closes, max_dishonest = self._get_closes(effect)
            return sum(self._has_in_past(close, word) for close in closes) > max_dishonest
        if "assents" not in effect:  # The member acted alone, without a motion.
            return self._has_in_past(effect["reason"], word)
        assents = self._get_assents(effect).items()
        unaware = {
            member
            for assent, member in assents
            if self._get_absorbing_epoch(assent) <= number and not self._has_in_past(assent, word)
        }
        return not self._is_decisive(effect, number, unaware)

    def after(self, word: bytes, effect: EpochEntry, number: int) -> bool:
        """Return whether the author of the operation with the id `word` knew of a decision when they signed it.

        effect: the decided change, as epoch `number` records it.
        """
        if self._is_absorbed_earlier(word, effect, number):
            return False
        if "assents" not in effect:
            return self._has_in_past(word, effect["reason"])
        known_supporters = {
            member for assent, member in self._get_assents(effect).items() if self._has_in_past(word, assent)
        }
        return self._is_decisive(effect, number, known_supporters)

    def _is_absorbed_earlier(self, operation: bytes, effect: EpochEntry, number: int) -> bool:
        """Return whether an epoch included `operation` before one included a decision.

        A decision is included with the operation that completed it, such as the last signature that a motion needed. If
        the result is True, `operation` is taken to be older than the decision.

        effect: the decided change, which epoch `number` records.
        """
        decided = self._branch.links[number].late.get(effect["reason"])
        return self._get_absorbing_epoch(operation) < (
            number if decided is None else self._get_absorbing_epoch(decided)
        )

    def _is_decisive(self, effect: EpochEntry, number: int, people: set[Membership]) -> bool:
        """Return whether the support of `people` alone would have been enough to pass a motion that was adopted.

        They have to be at least as many as the supporters recorded with the decision. Fewer suffice if some of those
        supporters were marked as absent and are not among `people`: an absent member's support raises the motion's
        threshold, so that increase is subtracted.

        effect: the decided change, which epoch `number` records.
        """
        earlier = list(takewhile(lambda other: other is not effect, self._branch.links[number].effects))
        left = {other["membership"] for other in earlier if other["kind"] in ("leave", "remove")}
        members = self._branch.links[number - 1].members
        roll = {member: voter for member, voter in members.items() if member not in left and voter.has_vote}
        absent = {other["membership"] for other in earlier if other["kind"] == "absent"}
        absent.update(member for member, voter in roll.items() if voter.absent)
        authors = self._get_assents(effect)
        agreed = {authors[assent] for assent in effect["assents"]}
        base = len((roll.keys() - absent | agreed) - {effect.get("membership")})
        matter = _MATTERS_BY_KIND[effect["kind"]]
        removes = effect["kind"] == "remove"
        charter = self._charters[number - 1]
        absent_supporters = len((agreed & absent) - people)
        _, needed, _ = compute_threshold(charter, matter, base, roll.values(), removes=removes)
        _, needed_without, _ = compute_threshold(
            charter, matter, base - absent_supporters, roll.values(), removes=removes
        )
        return len(people) >= len(agreed) - (needed - needed_without)

    def _get_absorbing_epoch(self, operation: bytes) -> int:
        return self._dag.absorbed[self._dag.rows[operation]]

    def _has_in_past(self, operation: bytes, earlier: bytes) -> bool:
        return self._dag.builds_on(operation, [earlier])
