"""Who has asked to withdraw a ballot, and who still can."""

from typing import NamedTuple

from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.all_ballots import REQUESTS_TO_TELLERS
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.errors import Refusal


class WithdrawalCount(NamedTuple):
    """How many have asked to withdraw a ballot, how many have to, and whether the reader has."""

    asked: int
    needed: int
    has_asked: bool


def count_withdrawers(ballot: Ballot, member: bytes) -> WithdrawalCount | None:
    """Count the requests in the group that is closest to withdrawing a ballot, or return None if there is no group.

    member: consider only the groups to which this member belongs.
    """
    requesters = {request.who for request in ballot.withdrawals.values()}
    counts = [
        WithdrawalCount(len(requesters & roll.keys()), len(roll) // 2 + 1, member in requesters)
        for roll in ballot.list_withdrawing_rolls()
        if member in roll
    ]
    return min(counts, key=lambda count: count.needed - count.asked, default=None)


def find_shown_refusal(council: Council, operation: bytes) -> Refusal | None:
    """Return why an operation has no effect, or None. A request that tellers honour counts as having one."""
    refusal = council.without_effect.get(operation)
    return None if refusal in REQUESTS_TO_TELLERS else refusal
