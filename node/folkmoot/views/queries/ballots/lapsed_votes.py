"""Read from the log why a sole teller did not count an assembly's vote."""

from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.teller_tasks.repeated_votes import lacks_earlier_voters, list_lapsed_votes
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.close_attempt import CloseAttempt


def has_lapsed_at_assembly(ballot: Ballot) -> bool:
    """Return whether the only teller has let an assembly's vote lapse, so that the chair has to repeat it."""
    return ballot.current.can_lapse and ballot.final is not None and ballot.listed() is None


def has_lacked_earlier_voters(council: Council, ballot: Ballot, attempt: CloseAttempt) -> bool:
    """Return whether an attempt was not counted because people were missing who had voted before a lapse."""
    closes = [close for close in attempt.closes.values() if not close.attended]
    if not attempt.can_lapse or not closes:
        return False
    earlier = [vote for vote in list_lapsed_votes(council, ballot) if vote.body.deadline < ballot.body.deadline]
    return all(lacks_earlier_voters(ballot, close.casts, earlier) for close in closes)
