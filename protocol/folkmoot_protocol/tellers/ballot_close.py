"""The close of a ballot: which votes were on time according to the tellers, and what follows. Each teller publishes a
list of these votes, which is called its close.

A vote counts if more closes list it than there may be dishonest tellers, among the closes on which the tellers agreed.
So every vote that all honest, online tellers had on time is counted, and no vote that no honest teller had on time
is. (With n tellers, of whom q are a quorum and f may be dishonest, `n - q + f + 1` honest closes that list it are
enough, whatever the dishonest tellers do.)
"""

from collections.abc import Callable, Collection, Iterable
from dataclasses import dataclass
from typing import Final

from ..codec import encode
from ..ids import digest
from .votes_hidden_until_close import MAX_CHOICE, SALT_SIZE

__all__ = [
    "CastVote",
    "CountedCasts",
    "ExtendedBallot",
    "LapsedBallot",
    "TellerClose",
    "choose_casts",
    "compute_cast_limit",
    "compute_close_value",
    "compute_proxy_limits",
    "determine_outcome",
]

MAX_LIST_BYTES: Final = 120 * 1024
"""The space in a close, which is a teller's list of the votes that were on time, for the votes and their content, in
bytes.
"""
_LISTED_SIZE: Final = 35
"""The space that the id of one vote takes in a teller's list, in bytes."""
_OPENED_SIZE: Final = 1 + 35 + SALT_SIZE + 1 + MAX_CHOICE
"""The most space that the content of one hidden vote takes in a teller's list, in bytes."""
_MAX_CASTS: Final = 64


@dataclass(frozen=True, slots=True)
class TellerClose:
    """One teller's list of the votes that reached it on time, published in an attempt to end a ballot.

    casts: the ids of these votes.
    nonce: the teller's random number for drawing lots, to which it committed when it accepted the ballot.
    at: the teller's clock, ms.
    attended: whether the teller was online, and in contact with enough other tellers, when the ballot ended.
    people: from version `folkmoot/4` of the rules on, the memberships of those who had left by the ballot's end, or had
        joined before it began. They were already checked against the operations on which the list builds.
    """

    id: bytes
    teller: bytes
    casts: frozenset[bytes]
    nonce: bytes
    at: int
    attended: bool
    people: frozenset[bytes] = frozenset()


@dataclass(frozen=True, slots=True)
class CastVote:
    """One vote in a ballot.

    id: the id of its operation.
    voter, device: the voter's membership, and the key that signed.
    revision: 0 for her first vote, and 1 more each time that she changes it.
    time: when the voter signed it, by that device's clock, ms.
    choice: what she voted for, such as `"yes"` or the approved options `[0, 2]`.
    """

    id: bytes
    voter: bytes
    device: bytes
    revision: int
    time: int
    choice: object


@dataclass(frozen=True, slots=True)
class ExtendedBallot:
    """The outcome if too few tellers were online when a ballot ended: voting continues until `deadline` (ms)."""

    deadline: int


@dataclass(frozen=True, slots=True)
class LapsedBallot:
    """The outcome if too few tellers were online when a ballot ended, and no extension is left: it is not counted."""


@dataclass(frozen=True, slots=True)
class CountedCasts:
    """The outcome of closing a ballot if its votes are to be counted, and it is neither extended nor abandoned.

    casts: the ids of all votes that arrived on time. There can still be several by the same voter.
    """

    casts: frozenset[bytes]


def compute_cast_limit(people: int, hidden: bool) -> int:
    """Return the maximum number of votes by one voter that a teller's list of timely votes (its close) may contain.

    The list has a size limit, which is divided equally among the voters, so that no one can crowd out another.

    people: the number of people who may vote.
    hidden: whether the votes are hidden until the ballot ends. The list then has to include their content too.
    """
    vote_size = _LISTED_SIZE + _OPENED_SIZE if hidden else _LISTED_SIZE
    return min(_MAX_CASTS, MAX_LIST_BYTES // (max(1, people) * vote_size))


def compute_proxy_limits(people: int) -> tuple[int, int]:
    """Return how many votes of one voter at an assembly fit into a teller's list of the votes that it received in time.

    The result is `(the voter's own votes, votes by the voter's proxies)`; each change of a vote is a further vote. The
    list has a fixed size, which all voters share equally. The second limit also applies to appointments of proxies.

    people: the number of voters.
    """
    total = MAX_LIST_BYTES // (max(1, people) * _LISTED_SIZE)
    by_proxy = total // 3
    return min(_MAX_CASTS, total - 2 * by_proxy), min(_MAX_CASTS, by_proxy)


def compute_close_value(closes: Iterable[bytes]) -> bytes:
    """Return the hash that identifies a set of closes (tellers' lists of timely votes), regardless of their order.

    The tellers vote on this hash when they agree which lists determine a ballot's result.

    closes: the ids of the lists.
    """
    return digest(encode(sorted(closes)))


def determine_outcome(
    closes: Collection[TellerClose],
    f: int,
    instance: int,
    extension: int,
    extensions: int,
    *,
    secret: bool = False,
    lasting: bool = False,
    can_lapse: bool = False,
) -> ExtendedBallot | LapsedBallot | CountedCasts:
    """Decide whether a ballot is counted, extended or abandoned, from the tellers' agreed lists of timely votes.

    closes: these lists.
    f: how many tellers may be dishonest.
    instance: the number of this attempt to close the ballot, from 0.
    extension: how much longer the ballot runs if too few tellers were online at its end, ms.
    extensions: how often it can be extended.
    secret: whether the ballot is secret. A vote then counts if a single list has it. Otherwise f + 1 dishonest tellers
        could leave out everyone but one voter, and decrypting would reveal her vote.
    lasting: whether the rules are `folkmoot/5`. If so and `f` is 0, the ballot is extended at most once, then counted.
    can_lapse: whether such a ballot lapses instead, unless a teller attends.
    """
    has_one_extension = lasting and f == 0
    if sum(1 for close in closes if close.attended) < 2 * f + 1:
        if instance < (min(1, extensions) if has_one_extension else extensions):
            close_times = sorted((close.at for close in closes), reverse=True)
            return ExtendedBallot(close_times[f] + extension)
        if can_lapse or not has_one_extension:
            return LapsedBallot()
    tellers_by_list: dict[frozenset[bytes], set[bytes]] = {}  # most tellers list the same votes
    for close in closes:
        tellers_by_list.setdefault(close.casts, set()).add(close.teller)
    if len(tellers_by_list) == 1:
        ((casts, tellers),) = tellers_by_list.items()
        return CountedCasts(casts if secret or len(tellers) > f else frozenset())
    tellers_by_cast: dict[bytes, set[bytes]] = {}
    for casts, tellers in tellers_by_list.items():
        for cast in casts:
            tellers_by_cast.setdefault(cast, set()).update(tellers)
    return CountedCasts(frozenset(cast for cast, tellers in tellers_by_cast.items() if secret or len(tellers) > f))


def choose_casts(casts: Iterable[CastVote], holds: Callable[[bytes], bool] = lambda cast: True) -> list[CastVote]:
    """Return the vote that counts for each voter, sorted by voter.

    It is the one with the highest revision, then the latest, then the one with the lowest id, regardless of what it is
    for. A voter only has two votes of one revision if her devices had not seen each other's vote, or one is dishonest.

    holds: returns whether the vote with this id can be counted. If not, the voter's next one is considered.
    """
    candidates = list(casts)
    if len({cast.voter for cast in candidates}) < len(candidates):
        candidates.sort(key=_get_rank)
    cast_by_voter: dict[bytes, CastVote] = {}
    for cast in candidates:
        if cast.voter not in cast_by_voter and holds(cast.id):
            cast_by_voter[cast.voter] = cast
    return [cast_by_voter[voter] for voter in sorted(cast_by_voter)]


def _get_rank(cast: CastVote) -> tuple[int, int, bytes]:
    return -cast.revision, -cast.time, cast.id
