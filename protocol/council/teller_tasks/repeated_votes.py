"""Keep the repetition of an assembly's vote from undoing the votes that had arrived before it lapsed.

Otherwise, whoever can break a sole teller's line could turn a defeat into a victory, once some opponents have left.
"""

from collections.abc import Collection

from ...ids import Membership
from ...tellers.ballot_close import CastVote
from ..assembly.item_ballot import ItemBallot
from ..assembly.rounds import get_turnout_share
from ..core import CoreCouncil
from ..voting.ballot import Ballot
from .missing_votes import predict_outcome

__all__ = ["lacks_earlier_voters", "list_lapsed_votes"]


def list_lapsed_votes(council: CoreCouncil, ballot: Ballot) -> list[ItemBallot]:
    """Return the other votes on the same item of an agenda that have lapsed."""
    assert isinstance(ballot, ItemBallot), "only an assembly's vote is repeated"
    votes = council.assemblies[ballot.body.call].votes.values()
    others = (vote for vote in votes if vote.body.item == ballot.body.item and vote.id != ballot.id)
    return [vote for vote in others if vote.final is not None and vote.listed() is None]


def lacks_earlier_voters(ballot: Ballot, listed: Collection[bytes], lapsed_votes: Collection[ItemBallot]) -> bool:
    """Return whether a repetition must not be counted, because people are missing who voted before a lapse.

    listed: the ids of its timely votes and appointments of proxies.
    """
    assert isinstance(ballot, ItemBallot), "only an assembly's vote is repeated"
    casts = ballot.choose(frozenset(listed), ballot.roll, None)
    return any(_would_undo(ballot, casts, earlier) for earlier in lapsed_votes)


def _would_undo(ballot: ItemBallot, casts: list[CastVote], earlier: ItemBallot) -> bool:
    assert ballot.assembly is not None
    listed = frozenset(id for close in earlier.current.closes.values() for id in close.casts)
    before = [cast for cast in earlier.choose(listed, earlier.roll, None) if cast.voter in ballot.roll]
    if not before:
        return False
    if earlier.secret:
        return 2 * len(casts) <= len(before)  # A higher share would let a minority block the item by leaving.
    if ballot.secret or (earlier.body.question, earlier.body.effect) != (ballot.body.question, ballot.body.effect):
        share = get_turnout_share(ballot.agenda_item, ballot.assembly)
        has_shares = _sum_shares(ballot, casts) >= share.needed(_sum_shares(ballot, before))
        return not has_shares or len(casts) < share.needed(len(before))
    voters = {cast.voter for cast in casts}
    left_out = [cast for cast in before if cast.voter not in voters]
    return predict_outcome(ballot, casts) != predict_outcome(ballot, [*casts, *left_out])


def _sum_shares(ballot: ItemBallot, casts: list[CastVote]) -> int:
    """Return the shares of these voters in a ballot, or their number if its majority only counts people."""
    return sum(int(ballot.weight(Membership(cast.voter))) for cast in casts)
