"""Find the members who have already voted on a proposed change, so that they are not asked about it again."""

from collections import defaultdict

from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.effect_subjects import encode_normalized_effect
from folkmoot_protocol.council.epoch.state import ProposedEffect
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.kinds import Admit, Adopt


class PriorVotes:
    """An index of who has already voted on each change that a ballot proposed, such as admitting someone.

    Create one for each API response, so that the votes are read only once.

    since: ballots that had ended by this time (ms) are ignored.
    """

    def __init__(self, council: Council, since: int = 0) -> None:
        self._dag = council.dag
        self._last = defaultdict[bytes, dict[bytes, int]](dict)  # effect -> voter -> the depth of their latest vote
        for ballot in council.ballot_box.ballots.values():
            if not ballot.casts or ballot.body.effect is None or ballot.current.deadline < since:
                continue
            effect = read_effect(ballot.body.effect)
            if effect is not None:
                depths = self._last[_get_effect_key(effect)]
                for id, cast in ballot.casts.items():
                    depths[cast.voter] = max(depths.get(cast.voter, 0), self._get_depth(id))

    def _get_depth(self, operation: bytes) -> int:
        return self._dag.depth[self._dag.rows[operation]]

    def voters_since(self, request: bytes, effect: ProposedEffect) -> frozenset[bytes]:
        """Return the members who have voted on a change (`effect`) after it was requested.

        request: the id of the operation that proposed or requested the change.
        """
        request_depth = self._get_depth(request)
        return frozenset(
            voter for voter, depth in self._last.get(_get_effect_key(effect), {}).items() if depth > request_depth
        )


def _get_effect_key(effect: ProposedEffect) -> bytes:
    """Return a key by which proposed changes are compared.

    It is equal if they adopt the same text or admit the same person, even if other fields differ. Otherwise the whole
    changes have to be equal.

    effect: the change.
    """
    match effect:
        case Adopt():
            return effect.version
        case Admit():
            return effect.request
    return encode_normalized_effect(effect)
