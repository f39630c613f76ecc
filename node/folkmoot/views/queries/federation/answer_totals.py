"""Total a council's answers to a ballot above it, and compare them with its delegate's vote."""

import dataclasses
from collections.abc import Mapping
from functools import lru_cache
from typing import Any

from msgspec import msgpack
from msgspec.structs import replace

from folkmoot.engine.councils.representation import list_seat_delegates
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.errors import Refused
from folkmoot.formats.parsing.ballot_question import get_rule
from folkmoot.formats.parsing.choice import format_choice
from folkmoot.formats.parsing.elections import TickedElection, is_election
from folkmoot.formats.parsing.pledges import read_pledge_question
from folkmoot.views.messages.ballots.shown_question import build_shown_question
from folkmoot.views.messages.federation.answer_totals import describe_totals
from folkmoot.views.messages.federation.passed_words import read_whole_answer
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.federation.advised_choice import Advice, compute_advice, normalize_choice
from folkmoot.views.queries.federation.councils_above import find_item_above
from folkmoot.views.queries.federation.delegate_votes import list_delegate_votes
from folkmoot.views.queries.federation.leads import find_lead_standing
from folkmoot.views.queries.federation.mandates import get_delegate_name
from folkmoot.views.queries.federation.member_answers import map_answers_to, map_member_answers
from folkmoot.views.queries.federation.passed_questions import PassedQuestion, find_passed_question
from folkmoot.views.queries.federation.seat_votes import SeatVotes
from folkmoot.views.queries.federation.tier_ballots import TierQuestion, find_tier_question
from folkmoot.views.schemas.answer_totals import AnswerTotals, OptionTotal
from folkmoot.views.schemas.leads import AnswerStanding
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.tellers.ballot_close import CastVote
from folkmoot_protocol.tellers.ballot_question import BallotQuestion


def get_answer_totals(service: CouncilSource, council: Council, id: bytes) -> AnswerTotals:
    """Return the totals for the ballot `id` above a council. Raise `Refused` if it is not for them, or has none."""
    item = find_item_above(service, council, id)
    if item is None or (ballot := item.council.ballot_box.ballots.get(id)) is None:
        if (passed := find_passed_question(service, council, id)) is not None and passed.has_vote:
            return build_passed_totals(passed)
        raise Refused("unknown-ballot", "No federation of this council has such a ballot on this node.")
    if (totals := build_answer_totals(service, council, ballot)) is None:
        raise Refused("no-totals", "There are no totals for approvals of a decision, lots, pledges or hidden votes.")
    return totals


def build_passed_totals(passed: PassedQuestion) -> AnswerTotals:
    """Total a council's answers to a vote that tellers pass down, which need not be here. Its delegate is left out."""
    service = passed.service
    home = passed.home
    is_consent = not {"agree", "disagree", "block"}.isdisjoint(passed.choices)
    question = BallotQuestion("consent/1" if is_consent else "majority-simple/1")
    answers = passed.map_answers() if passed.is_by_vote else map_answers_to(service, home, passed.id, passed.end)
    choices = [one for one in answers.values() if one in passed.choices]
    advice = compute_advice(question, choices, passed.id)
    totals = _build_totals(home, question, len(choices), advice)
    totals = _add_lead(replace(totals, bound=read_whole_answer(passed.instruction) is not None), passed.standing)
    return _add_summary(_add_tier_leads(totals, passed), home, question, PeopleNames(service, home))


def _add_summary(totals: AnswerTotals, council: Council, question: BallotQuestion, names: PeopleNames) -> AnswerTotals:
    counts_leads = council.charter.behaviour.leads_count
    return replace(totals, summary=describe_totals(totals, question, names.language, counts_leads=counts_leads))


def _add_lead(totals: AnswerTotals, standing: AnswerStanding | None) -> AnswerTotals:
    """Return the totals as they are shown where a lead or a tally counts, which is where there is a `standing`."""
    if standing is None:
        return totals
    if (tally := standing.tally) is not None and standing.lead is None:
        if tally.state in ("short", "none"):
            return totals  # Too few lists are advice for the delegate, as under older rules.
        is_shared = tally.state == "recorded" or tally.answers >= tally.minimum
        # A middle tier's own answers are its delegates', which only stand in for communes that send none.
        options = [] if is_shared and totals.of_delegates else totals.options
        return _allow_lead(replace(totals, bound=is_shared, options=options))
    is_bound = standing.lead is not None and standing.lead.choice is not None
    return _allow_lead(replace(totals, bound=is_bound))


def _add_tier_leads(totals: AnswerTotals, passed: PassedQuestion | None) -> AnswerTotals:
    """Return a middle tier's totals as they are shown while its communes' answers can still bind its delegate."""
    if passed is None or not passed.is_by_vote:
        return totals
    uncounted = [one.ballot for one in passed.ballots if not one.ballot.certified]
    totals = replace(totals, can_bind=bool(uncounted))
    return _allow_lead(totals) if any(one.standpoints.counts_leads for one in uncounted) else totals


def _allow_lead(totals: AnswerTotals) -> AnswerTotals:
    return replace(totals, can_lead=True, differs=False, unchanged=False, voted_first=False)


def _build_totals(council: Council, question: BallotQuestion, answered: int, advice: Advice) -> AnswerTotals:
    options = map(OptionTotal, get_rule(question).answers or question.options, advice.totals)
    return AnswerTotals(
        answered=answered,
        measure=advice.measure,
        options=sorted(options, key=lambda one: -one.total),
        choice=advice.choice,
        words=None if advice.choice is None else format_choice(question, advice.choice),
        tied=advice.is_tied,
        of_delegates=bool(council.head.seats),
        has_options=not get_rule(question).answers,
    )


def build_answer_totals(service: CouncilSource, council: Council, ballot: Ballot) -> AnswerTotals | None:
    """Total the answers that the members of `council` signed before the end of a ballot above it.

    None for an endorsement, a lot, a pledge round, and for hidden or secret votes. The caller checks who may read this.
    """
    if ballot.endorsing or ballot.drawn or ballot.body.hidden or ballot.secret:
        return None
    top = service.councils[ballot.council]
    names = PeopleNames(service, top)
    question = build_shown_question(names, ballot)
    if read_pledge_question(question) is not None:
        return None
    end = find_standing(service, top, ballot).end
    tier = find_tier_question(service, council, ballot.id)
    passed = find_passed_question(service, council, ballot.id)
    voting = passed or tier

    def map_answers(until: int, voters_at: int | None = None) -> dict[bytes, Any]:
        by_ballot = voting.map_answers(until) if voting is not None and voting.middle is council else {}
        return map_member_answers(service, council, ballot, until, voters_at=voters_at) | by_ballot

    answers = map_answers(end)
    answered, advice = _add_up(question, ballot, answers)
    is_bound, holder, cast = _find_vote(service, council, ballot)
    if passed is not None and not passed.is_by_vote and passed.has_vote:
        is_bound = read_whole_answer(passed.instruction) is not None
        holder = passed.middle
        cast = _find_tier_answer(passed, council)
    if tier is not None and tier.middle is not council:
        holder = tier.middle
        cast = _find_tier_answer(tier, council)
    standing = find_lead_standing(service, council, ballot) if passed is None else passed.standing
    totals = replace(_build_totals(council, question, answered, advice), bound=is_bound)
    if cast is not None and (delegate := list_seat_delegates(holder, Membership(cast.voter)).get(cast.device)):
        before = map_answers(min(cast.time, end))
        # A middle tier's ballots only give each delegate's last answer, so the advice before a change is unknown.
        is_known = voting is None or voting.middle is not council or before == answers
        answered_before, advice_before = _add_up(question, ballot, before)
        totals = replace(totals, voted_at=cast.time, voted_first=is_known and answered > 0 and not answered_before)
        if is_bound and standing is None:
            return totals
        earlier = advice_before.choice if is_known else None
        advised = (earlier, advice.choice)
        voted = normalize_choice(question, cast.choice)
        # Someone who has left since, or lost a device, has not changed an answer.
        kept = map_answers(min(cast.time, end), voters_at=end)
        totals = replace(
            totals,
            delegate=get_delegate_name(service, holder, council.id, delegate[0]),
            voted=cast.choice,
            later=sum(kept.get(who) != answers.get(who) for who in kept.keys() | answers.keys()),
            earlier=earlier,
            differs=None not in advised and voted not in advised,
            unchanged=totals.voted_first and advice.choice not in (None, voted),
        )
    totals = _add_lead(totals, standing)
    if tier is not None and tier.middle is council and tier.can_bind:
        totals = replace(totals, can_bind=any(not one.ballot.certified for one in tier.ballots))
    return _add_summary(_add_tier_leads(totals, passed), council, question, names)


def _find_vote(service: CouncilSource, council: Council, ballot: Ballot) -> tuple[bool, Council, CastVote | None]:
    """Return whether an instruction is a council's vote, the council in which its delegate votes, and that vote."""
    top = service.councils[ballot.council]
    seat = next((id for id, one in ballot.roll.items() if one.seat and one.person == council.id), None)
    if seat is None:
        return False, top, None
    instruction = SeatVotes(service, top, ballot, PeopleNames(service, top)).find_instructions(seat).binding
    (vote,) = list_delegate_votes(top, ballot, seat)
    is_bound = instruction is not None and bool(instruction.split)
    return is_bound, top, vote.own if is_bound else vote.counted


def _find_tier_answer(tier: TierQuestion | PassedQuestion, commune: Council) -> CastVote | None:
    """Return the yes by which a commune's delegate freely answered in the middle tier,
    with that answer as its choice.
    """
    seats = set(tier.middle.branch.seats_of(commune.id)) & tier.map_answers().keys()
    for one in tier.leading:
        for seat in seats & one.supporters:
            (vote,) = list_delegate_votes(tier.middle, one.ballot, seat)
            if vote.instruction is None and vote.counted is not None:
                return dataclasses.replace(vote.counted, choice=one.choice)
    return None


def _add_up(question: BallotQuestion, ballot: Ballot, answers: Mapping[bytes, Any]) -> tuple[int, Advice]:
    """Return the number of valid answers, and their advice. A count is slow, so it is cached: do not change it."""
    choices = tuple(sorted(map(encode, answers.values())))
    return _add_up_encoded(msgpack.encode(ballot.body.question), is_election(question), choices, ballot.id)


@lru_cache(maxsize=256)
def _add_up_encoded(data: bytes, is_ticked: bool, choices: tuple[bytes, ...], seed: bytes) -> tuple[int, Advice]:
    question = msgpack.decode(data, type=TickedElection if is_ticked else BallotQuestion)
    normal = {one: normalize_choice(question, decode(one, len(one))) for one in set(choices)}
    valid = [choice for one in choices if (choice := normal[one]) is not None]
    return len(valid), compute_advice(question, valid, seed)
