"""The turnout that a ballot needs. The charter, its opener, secrecy and an earlier round can each set a minimum."""

from collections.abc import Iterable

from folkmoot.views.schemas.ballots import ShareTurnout
from folkmoot_protocol.council.assembly.item_ballot import ItemBallot
from folkmoot_protocol.council.charter import Charter, Threshold
from folkmoot_protocol.council.epoch.door import count_fewest_at_assembly
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.tellers.secret_votes import MIN_VOTES


def find_quorum(ballot: Ballot, people: int) -> Threshold:
    """Return the charter's quorum, or the one in the ballot's question if that takes more of `people` voters."""
    setting = ballot.body.question.settings.get("quorum")
    # The question's quorum counts weights. Those that an opener chose are checked by a second count without them.
    if setting is None or (ballot.weights and not ballot.stated) or ballot.endorsing:
        return ballot.quorum
    own = Threshold(*setting)
    return own if own.needed(people) > ballot.quorum.needed(people) else ballot.quorum


def count_needed_voters(ballot: Ballot, people: int) -> int:
    """Return how many of `people` voters have to vote or abstain for the ballot to have a result.

    A secret ballot needs at least three, since fewer votes are never decrypted.
    """
    rules = ballot.quorum_rules
    earlier = ballot.earlier if isinstance(ballot, ItemBallot) else None
    quorum = 1 if rules is not None and rules.of == "shares" else find_quorum(ballot, people).needed(people)
    return max(quorum, MIN_VOTES if ballot.secret else 0, 0 if earlier is None else earlier.needed_votes)


def add_door_minimum(charter: Charter, people: int, needed: int) -> int:
    """Return how many of `people` have to vote for an assembly's result to take effect. needed: for any result."""
    return max(needed, count_fewest_at_assembly(charter, people)) if charter.behaviour.one_door else needed


def count_share_turnout(ballot: Ballot, voters: Iterable[bytes]) -> ShareTurnout | None:
    """Return the shares of `voters`, and how many are needed. None if the ballot only needs a number of people."""
    rules = ballot.quorum_rules
    earlier = ballot.earlier if isinstance(ballot, ItemBallot) else None
    by_quorum = rules is not None and rules.of in ("shares", "both")
    by_round = 0 if earlier is None else earlier.needed_shares
    if not by_quorum and not by_round:
        return None
    shares = ballot.list_shares()
    voted = {ballot.place(Membership(voter)) for voter in voters} & shares.keys()
    total = int(sum(shares.values()))
    needed = max(by_round, ballot.quorum.needed(total) if by_quorum else 0)
    return ShareTurnout(int(sum(shares[voter] for voter in voted)), total, needed)


def format_needed_turnout(ballot: Ballot, people: int) -> str:
    """Format the turnout that a ballot needs in English, such as `6 of the members, with 750 shares together`."""
    shares = count_share_turnout(ballot, ())
    members = f"{count_needed_voters(ballot, people)} of the members"
    return members if shares is None else f"{members}, with {shares.needed} shares together"
