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
    latest: dict[bytes, CastVote] = {}
    for earlier in sorted(lapsed_votes, key=lambda vote: (vote.body.deadline, vote.id)):
        before = _list_earlier_casts(ballot, earlier)
        if _is_same_open_question(ballot, earlier):
            latest |= {cast.voter: cast for cast in before}
        elif before and not _has_earlier_turnout(ballot, casts, earlier, before):
            return True
    voters = {cast.voter for cast in casts}
    left_out = [cast for voter, cast in latest.items() if voter not in voters]
    return bool(left_out) and predict_outcome(ballot, casts) != predict_outcome(ballot, [*casts, *left_out])


def _list_earlier_casts(ballot: ItemBallot, earlier: ItemBallot) -> list[CastVote]:
    """List the votes that would have counted in a lapsed vote, from people whom its repetition asks."""
    listed = frozenset(id for close in earlier.current.closes.values() for id in close.casts)
    return [cast for cast in earlier.choose(listed, earlier.roll, None) if cast.voter in ballot.roll]


def _is_same_open_question(ballot: ItemBallot, earlier: ItemBallot) -> bool:
    if ballot.secret or earlier.secret:
        return False
    return (earlier.body.question, earlier.body.effect) == (ballot.body.question, ballot.body.effect)


def _has_earlier_turnout(
    ballot: ItemBallot, casts: list[CastVote], earlier: ItemBallot, before: list[CastVote]
) -> bool:
    """Return whether enough people vote in a repetition to which the earlier votes, `before`, cannot be added."""
    assert ballot.assembly is not None
    if earlier.secret:
        return 2 * len(casts) > len(before)  # A higher share would let a minority block the item by leaving.
    share = get_turnout_share(ballot.agenda_item, ballot.assembly)
    has_shares = _sum_shares(ballot, casts) >= share.needed(_sum_shares(ballot, before))
    return has_shares and len(casts) >= share.needed(len(before))


def _sum_shares(ballot: ItemBallot, casts: list[CastVote]) -> int:
    """Return the shares of these voters in a ballot, or their number if its majority only counts people."""
    return sum(int(ballot.weight(Membership(cast.voter))) for cast in casts)
