"""Find the members and member councils that have not yet voted in a ballot."""

from folkmoot.views.schemas.ballots import BallotAnswer, VoterAnswer


def list_missing_voters(answer: BallotAnswer) -> list[VoterAnswer]:
    """List the voters who have not voted yet, which every member can see in the log.

    If a voter is a council, and has decided how its delegate has to vote, that decision counts as its vote.
    """
    return [vote for vote in answer.votes if not _has_vote(vote)]


def _has_vote(vote: VoterAnswer) -> bool:
    if vote.seat is not None:
        return vote.seat.vote is not None or vote.seat.says is not None or vote.seat.standing_share is not None
    return vote.cast is not None and not vote.cast.lost
