"""Whether a member can vote in an open ballot of her own council. For ballots above, see `answer_windows.py`."""

from collections.abc import Sequence
from typing import Literal

from folkmoot.views.queries.ballots.proxies import is_barred
from folkmoot.views.queries.federation.seat_votes import list_replaceable_votes
from folkmoot_protocol.council.membership.roll import Member
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.tellers.ballot_close import CastVote, choose_casts

VoteObstacle = Literal["no delegate", "barred", "no changes left"]


def find_vote_obstacle(
    ballot: Ballot, who: Membership, voter: Member, casts: Sequence[CastVote]
) -> VoteObstacle | None:
    """Return why someone on a ballot's roll cannot cast any vote, or None if she can.

    voter: her entry on the roll.
    casts: her votes so far.
    """
    if voter.seat is not None and not ballot.has_delegate(voter):
        return "no delegate"
    if ballot.secret and is_barred(ballot, who):
        return "barred"  # In other ballots, she can still abstain.
    last_revision = ballot.share - 1
    if all(cast.revision < last_revision for cast in casts):
        return None
    latest = choose_casts(list_replaceable_votes(ballot, who))
    return "no changes left" if latest and latest[0].revision >= last_revision else None
