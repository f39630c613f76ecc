"""Remember a council's latest decision on each subject, such as an office, under version `folkmoot/3` of the rules.

With this history, each new decision can end open motions on the same subject.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from ...ids import Membership

__all__ = ["DecisionHistory", "SettledSubject"]


@dataclass(frozen=True, slots=True)
class SettledSubject:
    """The latest decision on a subject, such as an office: the change, its motion or ballot, and who took part."""

    by: bytes
    """The operation that decided it: for a motion, the signature of the last supporter who was needed, and for a
    ballot, the certificate, which has the result signed by the tellers.
    """
    motion: bytes
    """The motion or the ballot by which it was decided."""
    people: frozenset[Membership]
    """The members who support the motion, including those who signed it later. For a ballot, those who voted."""
    wish: bytes = b""
    """The change in the council that was decided, as `encode_normalized_effect` encodes it."""
    overrides_ballots: bool = True
    """False for an election of no one, under rules with a door. Otherwise the holder of an office could void the
    election of a successor, by getting herself rejected in a shorter one.
    """


@dataclass(frozen=True, slots=True)
class DecisionHistory:
    """The data about past decisions that a council needs to apply the next ones, such as the latest decision about each
    office, and who voted against which change. It is never changed in place.
    """

    settled: Mapping[tuple[Any, ...], SettledSubject] = field(default_factory=dict)
    """A subject, such as `("office", "treasurer")` -> the latest decision about it."""
    refused: Mapping[tuple[Membership, bytes], bytes] = field(default_factory=dict)
    """The changes that members no longer support: (member, encoded change) -> the operation that shows this, which is
    the member's vote against it or the tellers' signed result of the ballot.
    """
    taken_back: Mapping[tuple[str, bytes], tuple[bytes, ...]] = field(default_factory=dict)
    """(type, id) of something that its author withdrew, such as a proposal -> the operations that withdrew it."""
    turns: tuple[int, ...] = ()
    """The number of the epoch that applied each of the latest decisions, as far back as a motion can be open. The age
    of a motion is the number of decisions since it was moved.
    """
    count: int = 0
    """The number of decisions that the council has made so far."""
    waiting: tuple[Any, ...] = ()
    """Operations that can change the council, but for which the last epoch had no room, in their order."""
    late: Mapping[bytes, bytes] = field(default_factory=dict)
    """Decisions that were complete before the last epoch, and that earlier
    ones had no room to apply: the id of the motion, or of the operation with the ballot's signed result -> the
    operation that completed the decision.
    """
    decided_twins: Mapping[bytes, bytes] = field(default_factory=dict)
    """The motions whose assents ended in the last epoch because a twin was decided -> that twin."""
    askers: Mapping[tuple[bytes, bytes], frozenset[bytes]] = field(default_factory=dict)
    """(parent, ballot) -> the keys of the tellers who have asked for its tally since that was last counted."""
