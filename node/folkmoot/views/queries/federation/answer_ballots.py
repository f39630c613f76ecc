"""The ballots in which a commune with a low quorum decides to say yes to a question of its federation."""

from collections.abc import Sequence

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.councils.voters_decide import has_low_quorum
from folkmoot.engine.federation.lead_conditions import does_lead_count
from folkmoot.views.messages.federation.answer_title import (
    compute_answer_deadline,
    find_answered_question,
    has_standard_words,
)
from folkmoot.views.queries.ballots.ballot_states import find_standing, is_open, takes_votes
from folkmoot.views.queries.ballots.revoked_devices import list_revoked_devices
from folkmoot.views.queries.ballots.vote_fate import BallotFacts, build_last_answer
from folkmoot.views.queries.ballots.votes import map_own_votes
from folkmoot.views.queries.federation.endorsement_subjects import find_idle_endorsement_reason
from folkmoot.views.queries.federation.implied_answers import is_approval_of_answer
from folkmoot.views.queries.federation.instructions import ProposedInstruction, own_instruction
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.tellers.ballot_close import choose_casts


def list_answer_ballots(service: CouncilSource, council: Council, above: Ballot) -> list[Ballot]:
    """List the ballots in which an answer to `above` is also a vote, including those that await their tellers."""
    running = council.ballot_box.running.values() if has_low_quorum(council.charter) else ()
    found = [one for one in running if find_answered_question(service, one) is above]
    return sorted((one for one in found if takes_votes(service, council, one)), key=lambda one: one.id)


def find_uncounted_ballot(service: CouncilSource, council: Council, above: Ballot) -> Ballot | None:
    """Return a ballot on the answer to `above` whose deadline has passed, and that is waiting for the count."""
    due = (one for one in council.ballot_box.running.values() if find_standing(service, council, one).is_due)
    return next((one for one in due if find_answered_question(service, one) is above), None)


def needs_answer_ballot(service: CouncilSource, council: Council, above: Ballot, running: Sequence[Ballot]) -> bool:
    """Return whether the next yes or no opens a ballot. It never does where the leading answer counts.

    One among `running` that ends too late does not prevent that.
    """
    end = compute_answer_deadline(above)
    return (
        has_low_quorum(council.charter)
        and not council.head.refers
        and end - service.clock() > council.charter.durations.notice * 1000
        and all(one.body.deadline > end for one in running)
        and own_instruction(council, above.council, above.id) is None
        and not does_lead_count(service, council, above)
        and not is_approval_of_answer(service, council, Instruct(above.council, above.id))
    )


def find_deciding_ballot(
    service: CouncilSource, council: Council, above: Ballot, running: Sequence[Ballot]
) -> Ballot | None:
    """Return the ballot with the most votes among those that the tellers have accepted, and that end in time."""
    timely = (one for one in running if one.body.deadline <= compute_answer_deadline(above))
    return max((one for one in timely if is_open(service, council, one)), key=lambda one: len(one.casts), default=None)


def map_choices(council: Council, ballot: Ballot) -> dict[bytes, str]:
    """Map the members whose vote counts in such a ballot to `yes`, `no` or `abstain`."""
    revoked = list_revoked_devices(council, ballot)
    return {
        who: str(cast.choice)
        for who, casts in map_own_votes(ballot, ballot.roll).items()
        for cast in choose_casts(one for one in casts if (one.voter, one.device) not in revoked)
    }


def list_missing_voters(
    council: Council, running: Sequence[Ballot], proposed: Sequence[ProposedInstruction]
) -> set[bytes]:
    """Return the members who agree to an answer, but whose vote in one of these ballots is missing or differs."""
    answers = {
        who: one.effect.split[0][2] for one in proposed if len(one.effect.split) == 1 for who in one.yes | one.apart
    }
    missing = set[bytes]()
    for ballot in running:
        choices = map_choices(council, ballot)
        missing |= {who for who in answers.keys() & ballot.roll.keys() if choices.get(who, "abstain") != answers[who]}
    return missing


def map_crossed_voters(service: CouncilSource, council: Council, running: Sequence[Ballot]) -> dict[bytes, bool]:
    """Map the members whose votes in one of these ballots have crossed, and who can vote again,
    to whether they should.
    """
    crossed = dict[bytes, bool]()
    for ballot in running:
        facts = BallotFacts(service, council, ballot)
        for who, casts in map_own_votes(ballot, ballot.roll).items():
            last = build_last_answer(facts, Membership(who), casts) if len(casts) > 1 else None
            if last is not None and last.fate == "crossed" and last.can_change:
                crossed[who] = last.asked or crossed.get(who, False)
    return crossed


def is_part_of_question(service: CouncilSource, council: Council, ballot: Ballot) -> bool:
    """Return whether members are asked for this vote by a question from above, and not separately.

    A ballot stands alone if it has words of its own, could replace the commune's answer, or is about a question that
    members do not see.
    """
    above = find_answered_question(service, ballot) if has_low_quorum(council.charter) else None
    if above is None or not has_standard_words(service, council, ballot):
        return False
    if council.head.refers or (
        not above.certified and find_idle_endorsement_reason(service, service.councils[above.council], above)
    ):
        return False
    decided = own_instruction(council, above.council, above.id)
    return decided is None or (council.charter.behaviour.one_door and decided.number > ballot.epoch)
