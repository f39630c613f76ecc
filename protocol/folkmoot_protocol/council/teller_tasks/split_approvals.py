"""Recognise an endorsement whose approvals are split between duplicates: ballots that ask the same at the same time.

They are never added up, since whoever reports a council's answers could then choose which of two counts.
"""

from collections.abc import Sequence

from ...ids import Membership
from ...light_client.instruction import Instruction
from ..core import CoreCouncil
from ..federation.seat_votes import list_weighted_votes
from ..operations.ballot_effects import read_effect
from ..voting.ballot import Ballot
from ..voting.decision_record import is_decision_adopted, read_decision
from ..voting.endorsement import meets_threshold

__all__ = ["is_approval_split", "list_approvals_elsewhere", "was_approval_split"]


def is_approval_split(council: CoreCouncil, ballot: Ballot) -> bool:
    """Return whether an endorsement only fails because councils said yes in a duplicate, and nothing in this ballot."""
    elsewhere = list_approvals_elsewhere(council, ballot) - ballot.standpoints.list_answering_seats()
    if not elsewhere:
        return False
    yes = ballot.standpoints.list_standing_yeses().keys() & ballot.roll.keys()
    return not meets_threshold(ballot, yes) and meets_threshold(ballot, yes | elsewhere)


def was_approval_split(council: CoreCouncil, ballot: Ballot) -> bool:
    """Return whether a split approval explains why a ballot lapsed, or else its latest extension.

    This goes by the tellers' closes, so it stays true when a council answers again.
    """
    has_lapsed = ballot.final is not None and ballot.listed() is None
    missed = [ballot.current] if has_lapsed else ballot.attempts[-2:-1]
    if not missed or not (elsewhere := list_approvals_elsewhere(council, ballot)):
        return False
    listed = ballot.standpoints.named(id for close in missed[0].closes.values() for id in close.casts)
    casts = ballot.choose(listed, ballot.roll, None)
    silent = elsewhere - {Membership(cast.voter) for cast in casts}
    yes = {Membership(cast.voter) for cast in casts if list_weighted_votes(cast, 1) == [(1, "yes")]}
    # The tellers also reckon with the yeses that came too late for their closes.
    known = ballot.standpoints.list_standing_yeses().keys() & ballot.roll.keys()
    return bool(silent) and not meets_threshold(ballot, yes) and meets_threshold(ballot, yes | known | silent)


def list_approvals_elsewhere(council: CoreCouncil, ballot: Ballot) -> set[Membership]:
    """Return the seats on a ballot's roll that answered in its duplicates, and only with yes.

    A duplicate need not be accepted. Empty if the ballot is no endorsement, or if a duplicate has passed.
    """
    if not ballot.endorsing:
        return set()
    duplicates = [other for other in council.ballot_box.ballots.values() if _is_duplicate(council, ballot, other)]
    if any(one.final is not None and is_decision_adopted(read_decision(one.final.record)) for one in duplicates):
        return set()
    seats = ballot.roll.keys() & council.head.seats.keys()
    return {seat for seat in seats if _has_only_yeses(council, seat, duplicates)}


def _is_duplicate(council: CoreCouncil, ballot: Ballot, other: Ballot) -> bool:
    return (
        other.body.endorses == ballot.body.endorses
        and other is not ballot
        and read_effect(other.body.effect) == read_effect(ballot.body.effect)
        and council.time_of(ballot.id) < other.body.deadline
        and council.time_of(other.id) < ballot.body.deadline
    )


def _has_only_yeses(council: CoreCouncil, seat: Membership, ballots: Sequence[Ballot]) -> bool:
    answers = (_find_answer(council, seat, one) for one in ballots)
    return {answer.word for answer in answers if answer is not None} == {"yes"}


def _find_answer(council: CoreCouncil, seat: Membership, ballot: Ballot) -> Instruction | None:
    """Return a seat's instruction for a ballot, or else its lead if leads count there."""
    link = council.head.seats[seat]
    key = council.id, ballot.id
    lead = link.leads.get(key) if ballot.standpoints.counts_leads else None
    return link.instructions.get(key, lead)
