"""The seals of a council, which people compare with its proofs."""

from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.ballot_terms import compute_keys_digest
from folkmoot_protocol.council.voting.seal import compute_seal


def compute_council_seal(council: Council) -> str:
    """Return the seal that the proof of a ballot has if it is opened now."""
    head = council.head
    return _compute_seal(council, head.profile, tuple(teller.key for teller in head.tellers))


def compute_ballot_seal(council: Council, ballot: Ballot) -> str:
    """Return the seal of a ballot's proof."""
    return _compute_seal(council, ballot.charter.tellers, ballot.tellers)


def list_earlier_seals(council: Council) -> list[str]:
    """Return the seals that a council had with other tellers, the latest first."""
    links = reversed(council.branch.links)
    tellers = dict.fromkeys((link.profile, tuple(teller.key for teller in link.tellers)) for link in links)
    return [_compute_seal(council, profile, keys) for profile, keys in tellers][1:]


def _compute_seal(council: Council, profile: str, keys: tuple[bytes, ...]) -> str:
    return compute_seal(council.id, compute_keys_digest(profile, tuple(sorted(keys))))
