"""Until when a counted ballot may have taken votes after its deadline."""

from folkmoot_protocol.council.teller_tasks.proposed_closes import get_overtime
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.council.voting.overtime import compute_late_end


def find_late_end(ballot: Ballot | None) -> int | None:
    """Return `ResultLine.late_end`, in ms. None until the ballot has a result, or if it did not run into overtime."""
    if ballot is None or ballot.final is None:
        return None
    record = read_decision(ballot.final.record)
    attempt = ballot.instances[record["instance"]]
    closed_at = max(close.at for close in attempt.closes_of(record["value"]))
    return compute_late_end(attempt.deadline, closed_at, get_overtime(ballot))
