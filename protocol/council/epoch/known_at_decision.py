"""Find out whether an operation came before or after a decision that the same signed state (epoch) records.

This is needed under the rules `folkmoot/4`. No one can backdate an operation: every decision rests on enough members'
signatures, or tellers' lists of votes, that do not build on later operations. Neither accomplices nor an operation that
builds only on old ones can change that.
"""

from collections.abc import Callable, Collection, Mapping, Sequence
from itertools import takewhile
from typing import Any, Final

from ...ids import Membership
from ...log.dag import Dag
from ..charter import Charter
from .branch import Branch
from .motions import compute_threshold

__all__ = ["Precedence"]

_MATTERS_BY_KIND: Final = {"office": "adoption", "rekey": "rekey", "remove": "removal"}
"""The kind of change that ends a member's rights, such as `remove` -> the kind of decision that it takes, which is a
key of the charter's thresholds.
"""


class Precedence:
    """Determines which operations existed before a decision was made.

    yeses: returns the signatures in favour of a motion, by operation id, each with the member who signed.
    closes: returns the closes (tellers' lists of votes) by which a ballot was decided, and how many of their tellers
        may be dishonest.
    """

    def __init__(
        self,
        dag: Dag,
        branch: Branch,
        charters: Sequence[Charter],
        yeses: Callable[[bytes], Mapping[bytes, Membership]],
        closes: Callable[[Mapping[str, Any]], tuple[Collection[bytes], int]],
    ) -> None:
        self._dag, self._branch, self._charters = dag, branch, charters
        self._yeses, self._closes = yeses, closes

    def before(self, word: bytes, effect: Mapping[str, Any], number: int) -> bool:
        """Return whether the operation with the id `word` already existed when a decision was made.

        The operation has to be in epoch `number` or an earlier one.

        effect: the decided change, as the council's signed state (epoch) `number` records it.
        """
        if self._is_absorbed_earlier(word, effect, number):
            return True
        if "record" in effect:
            closes, lying = self._closes(effect)
            return sum(self._has_in_past(close, word) for close in closes) > lying
        if "assents" not in effect:  # an act that needs no one's assent
            return self._has_in_past(effect["reason"], word)
        yeses = self._yeses(effect["reason"]).items()
        without = {
            member
            for yes, member in yeses
            if self._get_absorbing_epoch(yes) <= number and not self._has_in_past(yes, word)
        }
        return not self._is_decisive(effect, number, without)

    def after(self, word: bytes, effect: Mapping[str, Any], number: int) -> bool:
        """Return whether the author of the operation with the id `word` knew of a decision when they signed it.

        effect: the decided change, as the council's signed state (epoch) `number` records it.
        """
        if self._is_absorbed_earlier(word, effect, number):
            return False
        if "assents" not in effect:
            return self._has_in_past(word, effect["reason"])
        known = {member for yes, member in self._yeses(effect["reason"]).items() if self._has_in_past(word, yes)}
        return self._is_decisive(effect, number, known)

    def _is_absorbed_earlier(self, operation: bytes, effect: Mapping[str, Any], number: int) -> bool:
        """Return whether an epoch (signed council state) included `operation` before one included a decision.

        A decision is included with the operation that completed it, such as the last signature that a motion needed. If
        the result is True, `operation` is taken to be older than the decision.

        effect: the decided change, which epoch `number` records.
        """
        decided = self._branch.links[number].late.get(effect["reason"])
        return self._get_absorbing_epoch(operation) < (
            number if decided is None else self._get_absorbing_epoch(decided)
        )

    def _is_decisive(self, effect: Mapping[str, Any], number: int, people: set[Membership]) -> bool:
        """Return whether the support of `people` alone would have been enough to pass a motion that was adopted.

        They have to be at least as many as the supporters recorded with the decision. Fewer suffice if some of those
        supporters were marked as absent and are not among `people`: an absent member's support raises the motion's
        threshold, so that increase is subtracted.

        effect: the decided change, which the signed state (epoch) `number` records.
        """
        earlier = list(takewhile(lambda one: one is not effect, self._branch.links[number].effects))
        left = {one["membership"] for one in earlier if one["kind"] in ("leave", "remove")}
        members = self._branch.links[number - 1].members
        roll = {member: one for member, one in members.items() if member not in left and one.has_vote}
        away = {one["membership"] for one in earlier if one["kind"] == "absent"}
        away.update(member for member, one in roll.items() if one.absent)
        agreed = {self._yeses(effect["reason"])[yes] for yes in effect["assents"]}
        of = len((roll.keys() - away | agreed) - {effect.get("membership")})
        matter, removes = _MATTERS_BY_KIND[effect["kind"]], effect["kind"] == "remove"
        charter, besides = self._charters[number - 1], len((agreed & away) - people)
        _, all_of_them, _ = compute_threshold(charter, matter, of, roll.values(), removes=removes)
        _, without, _ = compute_threshold(charter, matter, of - besides, roll.values(), removes=removes)
        return len(people) >= len(agreed) - (all_of_them - without)

    def _get_absorbing_epoch(self, operation: bytes) -> int:
        return self._dag.absorbed[self._dag.rows[operation]]

    def _has_in_past(self, operation: bytes, earlier: bytes) -> bool:
        return self._dag.builds_on(operation, [earlier])
