"""Decide which conflicting epochs to store as evidence that a council's history has split.

Anyone who may sign epochs could sign any number of rival epochs, and every member could send the same one in any number
of operations. One copy of each epoch is enough to know a branch, and to choose it.
"""

from collections import Counter
from collections.abc import Iterable
from typing import Final

from folkmoot_protocol.council.epoch.branch import EpochClaim, read_epoch_claim
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.log.operation import Envelope, decode_envelope

MAX_PER_EPOCH: Final = 8
MAX_RIVALS: Final = 64
"""The highest number of epochs of other branches that a node stores for each council.

It applies separately to epochs signed by tellers and to those signed by members. A branch is one of several conflicting
histories of a council.
"""


class BranchEvidence:
    """The evidence that a council's history has split: epochs that conflict with those on this node.

    stored_envelopes: the envelopes of such epochs that are stored already.
    """

    def __init__(self, stored_envelopes: Iterable[bytes]) -> None:
        self._digests: set[bytes] = set()
        self._counts: Counter[tuple[bool, int]] = Counter()
        for raw in stored_envelopes:
            claim = _find_claim(decode_envelope(raw))
            # Operations of a branch that the user left are stored with the rivals too, but not all are epochs.
            if claim is not None:
                self._record_claim(claim)

    def add(self, envelope: Envelope, *, is_local: bool = False) -> bool:
        """Return whether an envelope is new evidence of a split history that should be stored, and count it if so.

        It is evidence if it has a conflicting epoch that is not stored yet. Epochs signed by tellers and by members
        have separate limits, so that dishonest tellers cannot displace a branch of the members.

        is_local: whether a local user submitted it. Such an epoch is stored even above the limits, because the user
            needs it to choose that branch.
        """
        claim = _find_claim(envelope)
        if claim is None or claim.digest in self._digests:
            return False
        by_members = _is_signed_by_members(claim)
        group_count = sum(count for (group, _), count in self._counts.items() if group == by_members)
        if not is_local and (group_count >= MAX_RIVALS or self._counts[by_members, claim.number] >= MAX_PER_EPOCH):
            return False
        self._record_claim(claim)
        return True

    def _record_claim(self, claim: EpochClaim) -> None:
        self._digests.add(claim.digest)
        self._counts[_is_signed_by_members(claim), claim.number] += 1


def _find_claim(envelope: Envelope) -> EpochClaim | None:
    operation = envelope.operation
    if operation.kind != "council.epoch":
        return None
    try:
        return read_epoch_claim(int(operation.body["number"]), envelope.get_content("record"), 0, [])
    except (Malformed, KeyError, IndexError, ValueError, TypeError):
        return None


def _is_signed_by_members(claim: EpochClaim) -> bool:
    return any(isinstance(effect, dict) and effect.get("by") == "members" for effect in claim.effects)
