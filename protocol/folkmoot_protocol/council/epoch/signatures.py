"""The signatures of epochs.

Usually the tellers sign. Two thirds of the members can sign instead, to replace the tellers.
"""

from collections.abc import Mapping, Set

from ...ids import Membership
from ...keys import EPOCH_DOMAIN, REPLACEMENT_DOMAIN, sign, verify
from ...tellers.signatures import Signatures, epoch_message, pack_signatures, unpack_signatures
from ...tellers.teller_profiles import TellerProfile
from ..membership.roll import Member, Teller

__all__ = [
    "Signatures",
    "count_needed_signers",
    "epoch_message",
    "is_signed_by_members",
    "is_signed_by_tellers",
    "pack_signatures",
    "sign_epoch",
    "sign_replacement",
    "unpack_signatures",
]


def sign_epoch(seed: bytes, digest: bytes, round: int = 0) -> bytes:
    """Return a teller's signature of an epoch, 64 bytes.

    seed: the teller's private key.
    digest: the digest of the epoch's record.
    round: the round of the tellers' agreement.
    """
    return sign(seed, EPOCH_DOMAIN, epoch_message(digest, round))


def sign_replacement(seed: bytes, digest: bytes) -> bytes:
    """Return a member's signature (64 bytes) for replacing the tellers, the nodes that sign the council's states.

    seed: the private key of the member's device.
    digest: the digest of the record of the new epoch, which names the new tellers.
    """
    return sign(seed, REPLACEMENT_DOMAIN, digest)


def is_signed_by_tellers(
    digest: bytes, round: int, signatures: Signatures, tellers: tuple[Teller, ...], profile: TellerProfile
) -> bool:
    """Return whether a quorum of different tellers signed the record with this digest in this round of their agreement.

    signatures: pairs of a teller's key and its signature.
    profile: how many tellers are a quorum.
    """
    keys = {teller.key for teller in tellers}
    message = epoch_message(digest, round)
    return sum(1 for key, s in signatures if key in keys and verify(key, EPOCH_DOMAIN, message, s)) >= profile.q


def is_signed_by_members(
    digest: bytes, signatures: Signatures, members: Mapping[Membership, Member], *, one_door: bool = False
) -> bool:
    """Return whether at least two thirds of all members signed an epoch in place of the tellers.

    Each member signs with one of their devices. Absent members count towards the total.

    digest: the digest of the epoch's record.
    signatures: pairs of a device's key and its signature.
    one_door: whether they must include more than half of the members with a vote, as from `folkmoot/7` on.
    """
    owners = {device: m for m, member in members.items() for device in member.devices}
    signers = {owners[key] for key, s in signatures if key in owners and verify(key, REPLACEMENT_DOMAIN, digest, s)}
    return bool(members) and len(signers) >= count_needed_signers(members, signers, one_door=one_door)


def count_needed_signers(members: Mapping[Membership, Member], signers: Set[bytes], *, one_door: bool) -> int:
    """Return how many members must sign a replacement in all, given the memberships of those who have.

    That is two thirds, or with `one_door` more if the signers could not otherwise include most members with a vote.
    """
    two_thirds = -(-2 * len(members) // 3)
    voters = {who for who, member in members.items() if member.has_vote}
    missing = len(voters) // 2 + 1 - len(voters & signers)
    return max(two_thirds, len(signers) + missing) if one_door and voters and missing > 0 else two_thirds
