"""Recognise instructions that come too late for the vote that they answer, if its log is here."""

from folkmoot.engine.councils.relayed_words import find_instructed_ballot
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.failure_reasons import VOTE_ABOVE_ENDED
from folkmoot.views.messages.federation.passed_words import follow_question
from folkmoot.views.messages.federation.referrals import Referral
from folkmoot.views.queries.ballots.voting_time import VotingEnd, combine_ends, get_voting_end, has_stopped
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.voting.ballot import Ballot


def find_vote_end(service: CouncilSource, effect: object) -> VotingEnd | None:
    """Return when the vote that an instruction answers ends: at 0 if it has stopped. None for other effects.

    A vote that tellers pass down ends, for those below, with the first tier above them that takes no more answers.
    """
    now = service.earliest_clock()
    if (above := find_instructed_ballot(service.councils, effect)) is not None:
        return _get_end(above, now)
    if not isinstance(effect, Instruct) or effect.parent not in service.councils:
        return None
    way = follow_question(service.councils, service.councils[effect.parent], effect.ballot)
    ends = [max(_get_end(one, now) for one in tier.ballots) for tier in way.tiers]
    if way.origin is not None:
        ends.append(_get_end(way.origin.ballot_box.ballots[effect.ballot], now))
    return combine_ends(ends) if ends else None


def _get_end(ballot: Ballot, now: int) -> VotingEnd:
    return VotingEnd(0, 0) if has_stopped(ballot) else get_voting_end(ballot, now)


def comes_too_late(service: CouncilSource, effect: object) -> bool:
    """Return whether an effect is an instruction for a vote that has ended."""
    end = find_vote_end(service, effect)
    return end is not None and service.earliest_clock() >= end.latest_end


def find_referral_failure(service: CouncilSource, council: Council, referral: Referral) -> str | None:
    """Return `referral.failure`, or that it is an instruction which was endorsed too late for its vote."""
    effect = referral.effect
    if referral.end is None or referral.state != "in force" or effect["kind"] != "instruct":
        return referral.failure
    parent = service.councils.get(effect["parent"])
    if parent is None or (above := parent.ballot_box.ballots.get(effect["ballot"])) is None:
        return None
    if above.certified:
        seats = parent.branch.seats_of(council.id)
        told = (one.point.instruction for seat, one in above.obedience().items() if seat in seats)
        is_late = not any(one is not None and one.number >= referral.end[0] for one in told)
    else:
        endorsed = council.time_of(council.branch.links[referral.end[0]].operation)
        end = get_voting_end(above, service.earliest_clock())
        is_late = endorsed >= (end.deadline if has_stopped(above) else end.latest_end)
    return VOTE_ABOVE_ENDED if is_late else None
