"""Work out from the logs what came of an endorsement in the council that decides it, and when."""

from itertools import pairwise
from typing import NamedTuple

from folkmoot.engine.councils.relayed_words import is_relay, list_relayed_ballots
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.federation.endorsement_ballots import is_dead_duplicate, list_same_questions
from folkmoot.views.messages.federation.referrals import Referral, find_referral
from folkmoot.views.queries.ballots.ballot_states import find_standing, is_undecided
from folkmoot.views.queries.federation.departures import find_departure, get_earliest, is_before_departure
from folkmoot.views.queries.federation.late_instructions import find_referral_failure
from folkmoot.views.queries.federation.recorded_outcomes import (
    TERMS,
    Outcome,
    find_void_cause,
    list_outcome_steps,
    read_answers,
    read_outcome,
    read_outcome_time,
)
from folkmoot.views.queries.federation.repeated_endorsements import is_spare_endorsement
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot


class Leg(NamedTuple):
    """One tier on the way of an answer: `council` asks `child` in `ballot`.

    until: when the reader's council stopped being part of `council`, in ms; None if it has not.
    """

    council: Council
    ballot: Ballot
    child: Council
    until: int | None


class DatedOutcome(NamedTuple):
    """The result of `leg`, which is news from `time` (ms). last: the highest leg whose log is here."""

    outcome: Outcome
    time: int
    leg: Leg
    last: Leg


def find_outcome_above(service: CouncilSource, parent: Council, ballot: Ballot, child: Council) -> DatedOutcome | None:
    """Return what came of an endorsement about which `parent` asked `child`, and when. None if it has no result yet.

    The highest council with a result gives it. For a council that was left, it is the result at that time.
    """
    legs = list_legs(service, parent, ballot, child)
    for leg in reversed(legs):
        if (outcome := _find_result(service, leg.council, leg.ballot)) is None:
            continue
        steps = list_outcome_steps(leg.council, leg.ballot, outcome)
        if known := [step for step in steps if is_before_departure(step[0], leg.until)]:
            time, outcome = known[-1]
            # When a text is replaced, only its successor is news.
            return DatedOutcome(outcome, min(time, read_outcome_time(leg.council, leg.ballot)), leg, legs[-1])
    return None


def list_legs(service: CouncilSource, parent: Council, ballot: Ballot, child: Council) -> list[Leg]:
    """List the tiers through which the answers in a ballot go up, as far as their logs are here."""
    legs = [Leg(parent, ballot, child, find_departure(service, child, parent.id))]
    for relay, above in pairwise(list_relayed_ballots(service.councils, ballot)):
        below = legs[-1]
        if not above.endorsing or not leads_up(service, below.council, relay):
            break
        until = get_earliest(below.until, find_departure(service, below.council, above.council))
        legs.append(Leg(service.councils[above.council], above, below.council, until))
    return legs


def leads_up(service: CouncilSource, council: Council, ballot: Ballot) -> bool:
    """Return whether a ballot is the relay under which members get the outcome of a question from further up.

    That is the one that was counted. If none was, the question is decided all the same, so it is the latest attempt.
    """

    def is_counted(relay: Ballot) -> bool:
        return relay.final is not None and find_void_cause(council, relay) is None

    if not is_relay(ballot) or is_dead_duplicate(council, ballot):
        return False
    if is_counted(ballot):
        return True
    has_rival = any(map(is_counted, list_same_questions(council, ballot))) or is_spare_endorsement(council, ballot)
    return not has_rival and was_opened(service, council, ballot)


def find_outcome(
    service: CouncilSource, council: Council, subject: bytes, ballot: Ballot | None, referral: Referral | None
) -> Outcome:
    """Return where an endorsement stands in one council: `read_outcome`, unless it answers a ballot further up."""
    if ballot is not None and is_relay(ballot):
        answers = read_answers(council, ballot)
        if answers == "asked" and not is_undecided(service, council, ballot):
            return "overtaken"
        return "unanswered" if answers == "ineffective" else answers
    outcome = read_outcome(council, subject, ballot, referral)
    is_late = outcome == "in force" and referral is not None and find_referral_failure(service, council, referral)
    return "failed" if is_late else outcome


def _find_result(service: CouncilSource, council: Council, ballot: Ballot) -> Outcome | None:
    """Return what came of one ballot, or None if nothing has. If it failed, a later ballot does not change that."""
    subject = ballot.body.endorses
    assert subject is not None
    answers = read_answers(council, ballot)
    if answers in ("sent back", "superseded"):
        return answers if was_opened(service, council, ballot) else None
    if ballot.final is None or is_dead_duplicate(council, ballot):
        return None
    referral = None if is_relay(ballot) else find_referral(council, subject, ballot.epoch)
    follows_count = referral is None or referral.effect["kind"] == "charter"
    if answers == "ineffective" or (answers == "returned" and follows_count):
        return answers
    outcome = find_outcome(service, council, subject, ballot, referral)
    return None if TERMS[outcome].binding is None else outcome


def was_opened(service: CouncilSource, council: Council, ballot: Ballot) -> bool:
    """Return whether the tellers accepted a ballot. Until then, it is only the claim of whoever wrote it."""
    return find_standing(service, council, ballot).state not in ("waiting", "declined")
