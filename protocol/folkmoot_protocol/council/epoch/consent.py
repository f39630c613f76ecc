"""What every way of deciding hands to the door: who was asked, who took part, and who signed for the effect."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from fractions import Fraction
from typing import Literal

from ...ids import Membership
from ..membership.roll import Member

__all__ = ["BallotStart", "Consent"]


@dataclass(frozen=True, slots=True)
class BallotStart:
    """The roll when the tellers had accepted a ballot, and all devices that had been enrolled until then."""

    members: Mapping[Membership, Member]
    devices_ever: frozenset[bytes]


@dataclass(frozen=True, slots=True)
class Consent:
    """The people behind a decision. It has no verdict, and does not depend on the version of the rules.

    way: how it was decided.
    signers: those in favour, each with the device that signed, which is empty for a council's instruction. In a secret
        ballot, all who voted.
    unknown_others: in a secret ballot, how many of the signers were not in favour.
    asked: those whom a ballot asked, or the pool of a lot. A motion asks everyone.
    voted: those whose votes counted.
    backing: in an election, each candidate's membership or delegate's key -> the share of the votes that is for her. It
        is 0 unless it is more than the share that is for no candidate.
    seats: how many winners the election asked for.
    begun: the start of the ballot, which tells whose revoked devices still count.
    """

    way: Literal["motion", "ballot", "assembly", "lot"]
    signers: Mapping[Membership, bytes] = field(default_factory=dict)
    unknown_others: int = 0
    asked: frozenset[Membership] = frozenset()
    voted: frozenset[Membership] = frozenset()
    backing: Mapping[bytes, Fraction] | None = None
    seats: int = 1
    begun: BallotStart | None = None
