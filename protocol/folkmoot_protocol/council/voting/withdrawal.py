"""Withdraw a ballot, so that it ends without a result.

The member who opened it can do so alone until someone else has voted. Otherwise it takes more than half of the voters,
or of the council's present members.

Nodes need not agree on whether a ballot was withdrawn: a teller that learns of it just closes the ballot at once, with
an empty list of votes. In a secret ballot a vote counts if even one teller lists it, so tellers also refuse to decrypt
the votes. A lot needs no votes, so they decline it instead of closing it.
"""

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Final, Literal

from ...errors import Refusal
from ...ids import Membership
from .close_attempt import CloseAttempt

__all__ = [
    "LEFT_TO_TELLERS",
    "WITHDRAWN_RULE",
    "Withdrawal",
    "find_withdrawal_time",
    "find_withdrawer",
    "is_left_sealed",
    "is_withdrawn_in_time",
    "list_early_closers",
]

LEFT_TO_TELLERS: Final = Refusal("withdraw-ballot", "the ballot draws lots, or does not ask this member.")
"""The verdict on a request that has no effect under the rules, but that tellers count among those of all members."""
WITHDRAWN_RULE: Final = "withdrawn"
"""The rule with which a teller declines a lot that it had accepted."""


@dataclass(frozen=True, slots=True)
class Withdrawal:
    """A member's request to end a ballot without a result.

    first: True if she opened the ballot herself and knew of no other member's vote. Her request alone is then enough.
    time: when she signed the request, by her device's clock, ms.
    """

    who: Membership
    first: bool
    time: int = 0


def find_withdrawer(requests: Iterable[Withdrawal], people: int) -> Literal["opener", "council"] | None:
    """Return who has withdrawn a ballot, or None if too few members have asked to withdraw it.

    `opener`: the member who opened the ballot, before anyone else voted. `council`: more than half of its voters.

    requests: the requests to end the ballot without a result.
    people: how many members may vote in it.
    """
    requests = list(requests)
    if any(request.first for request in requests):
        return "opener"
    return "council" if 2 * len({request.who for request in requests}) > people else None


def find_withdrawal_time(
    requests: Mapping[bytes, Withdrawal],
    votes: Iterable[bytes],
    roll: Mapping[Membership, object],
    received: Callable[[bytes], int | None],
) -> int | None:
    """Return when a teller learned that the ballot is withdrawn, in ms by its clock, or None if it is not.

    requests: the requests to withdraw it, by their ids.
    votes: the ids of all votes but the opener's.
    roll: the members whom the ballot asks.
    received: returns when an operation arrived here.
    """
    first_vote = min((at for at in map(received, votes) if at is not None), default=None)
    requesters: set[Membership] = set()
    for at, id in sorted((at, id) for id in requests if (at := received(id)) is not None):
        if requests[id].who in roll:
            requesters.add(requests[id].who)
        # Once others have voted, the opener's request counts like anyone else's.
        if (requests[id].first and (first_vote is None or at <= first_vote)) or 2 * len(requesters) > len(roll):
            return at
    return None


# --- secret ballots ---------------------------------------------------------------------------


def is_withdrawn_in_time(requests: Iterable[Withdrawal], roll: Mapping[Membership, object], deadline: int) -> bool:
    """Return whether more than half of the voters signed a request to withdraw a secret ballot before its deadline.

    Only the time of signing matters, not that of arrival: tellers list late votes too, and no one knows a result yet. A
    request by the member who opened the ballot has no special weight, since no one can tell any more whether it came
    before the first vote.

    roll: the members who may vote.
    """
    timely = [Withdrawal(request.who, False) for request in requests if request.time < deadline and request.who in roll]
    return find_withdrawer(timely, len(roll)) is not None


def list_early_closers(instances: Iterable[CloseAttempt]) -> set[bytes]:
    """Return the tellers that closed a ballot before its deadline, which they only do if it was withdrawn.

    instances: the attempts to close the ballot.
    """
    return {close.teller for attempt in instances for close in attempt.closes.values() if attempt.is_cut_short(close)}


def is_left_sealed(
    requests: Collection[Withdrawal],
    roll: Mapping[Membership, object],
    instances: Sequence[CloseAttempt],
    f: int,
    quorums: Iterable[Sequence[bytes]],
) -> bool:
    """Return whether honest tellers will refuse to decrypt the votes of a secret ballot because it was withdrawn.

    requests: the requests to withdraw it.
    roll: the members who may vote.
    instances: the attempts to close it.
    f: how many tellers may be dishonest.
    quorums: the groups of tellers that can decrypt the votes together. A group will not do so if one of its tellers
        closed the ballot early.
    """
    early_closers = list_early_closers(instances)
    if len(early_closers) > f or is_withdrawn_in_time(requests, roll, instances[-1].deadline):
        return True
    valid = [request for request in requests if request.first or request.who in roll]
    return find_withdrawer(valid, len(roll)) is not None and not any(
        early_closers.isdisjoint(quorum) for quorum in quorums
    )
