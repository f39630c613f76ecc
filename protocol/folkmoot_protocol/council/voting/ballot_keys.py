"""Track the encryption keys that tellers publish for secret ballots, and which ballots use each key."""

from collections.abc import Mapping, Sequence
from math import comb

from ...errors import Refusal
from ...secret_ballots.threshold_encryption import compute_quorum_keys, verify_ballot_key
from ...tellers.secret_votes import MAX_QUORUMS
from ..charter import Charter
from ..epoch.branch import BranchEpoch
from ..operations.ballots import BallotKey, OpenBallot

__all__ = ["BallotKeyRegister"]


class BallotKeyRegister:
    """The encryption keys that one council's tellers have published for secret ballots.

    They are indexed by the id of the operation that published each, in order of arrival.
    """

    def __init__(self) -> None:
        self.all: dict[bytes, tuple[bytes, bytes]] = {}
        """Operation -> (teller, key)."""
        self._used: dict[bytes, list[bytes]] = {}

    def add(
        self, operation: bytes, council: bytes, teller: bytes, body: BallotKey, link: BranchEpoch, charter: Charter
    ) -> Refusal | None:
        """Add a teller's key for secret ballots, or return why it has no effect.

        operation: the id of the one that published the key.
        link, charter: the latest epoch on which that operation builds, and its charter.
        """
        if not charter.secret:
            return NO_SECRET_BALLOTS
        if teller not in {other.key for other in link.tellers}:
            return Refusal("teller", "only a teller can publish a key for secret ballots.")
        self.all[operation] = (teller, verify_ballot_key(body.key + body.proof, council + teller))
        return None

    def judge(self, body: OpenBallot, deps: tuple[bytes, ...], link: BranchEpoch, charter: Charter) -> Refusal | None:
        """Return why a secret ballot cannot be opened with the keys that it names, or None.

        body, deps: the body of the operation that opens it, and the ids of those on which this directly builds.
        link, charter: the epoch on which it is opened, and its charter.
        """
        if not charter.secret:
            return NO_SECRET_BALLOTS
        keys = [self.all[id] for id in body.secret if id in deps and id in self.all]
        tellers = {teller for teller, _ in keys} & {teller.key for teller in link.tellers}
        if not len(tellers) == len(keys) == len(body.secret):
            return Refusal("ballot-keys", "the ballot does not name exactly one key of each teller among its deps.")
        q = charter.profile().q
        if len(keys) < q or comb(len(keys), q) > MAX_QUORUMS:
            return Refusal("ballot-keys", "the ballot names the keys of too few tellers, or of too many.")
        compute_quorum_keys([key for _, key in sorted(keys)], q)
        return None

    def named(self, body: OpenBallot) -> Mapping[bytes, bytes]:
        """Map the signing key of each teller of a secret ballot to that teller's public key for encrypting the votes.

        body: the fields of the operation that opens the ballot.
        """
        return dict(self.all[id] for id in body.secret)

    def use(self, body: OpenBallot, ballot: bytes) -> None:
        """Record that a secret ballot uses the keys that its opening operation names.

        ballot: its id.
        """
        for id in body.secret:
            self._used.setdefault(self.all[id][1], []).append(ballot)

    def ballots_of(self, key: bytes) -> list[bytes]:
        """Return the ids of the secret ballots whose votes are encrypted with a teller's public key `key`."""
        return self._used.get(key, [])

    def to_name(self, tellers: Sequence[bytes]) -> list[bytes]:
        """Choose an encryption key of each teller for a new secret ballot; return the ids of the publishing operations.

        The choice is the teller's latest unused key, or its latest key if all were used. Older keys are avoided, since
        a teller that lost its disk can only decrypt with the keys that it has published since.
        """
        latest: dict[bytes, tuple[bool, int, bytes]] = {}
        for index, (operation, (teller, key)) in enumerate(self.all.items()):
            rank = (key not in self._used, index, operation)
            if teller in tellers:
                latest[teller] = max(rank, latest.get(teller, rank))
        return [operation for _, (_, _, operation) in sorted(latest.items())]


NO_SECRET_BALLOTS = Refusal("secret-rules", "this council's charter does not allow secret ballots.")
