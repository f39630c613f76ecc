"""Plan the votes by which an answer counts in a middle tier's ballots."""

from collections.abc import Sequence
from typing import Any

from folkmoot.engine.context import NodeContext
from folkmoot.engine.councils.passed_questions import TIER_RULE, TIER_TITLE
from folkmoot.errors import Refused
from folkmoot.views.messages.federation.answer_force import describe_answer_force
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.tellers.key_checks import check_ballot_keys
from folkmoot.views.queries.ballots.ballot_drafts import build_ballot_draft
from folkmoot.views.queries.federation.answer_force import build_answer_force
from folkmoot.views.queries.federation.answer_tallies import TierBallot
from folkmoot.views.queries.federation.answer_windows import find_tier_window
from folkmoot.views.queries.federation.passed_progress import describe_passed_force
from folkmoot.views.queries.federation.passed_questions import PassedQuestion, find_passed_question
from folkmoot.views.queries.federation.seats import find_seat
from folkmoot.views.queries.federation.tier_ballots import TierQuestion, find_tier_question
from folkmoot.views.schemas.ballot_drafts import BallotAsked, BallotDraft, TierAnswerAsked, TierVotes
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.ids import Membership, format_operation_id, parse_operation_id
from folkmoot_protocol.tellers.ballot_question import check_choice


def plan_tier_votes(
    local: NodeContext, home: Council, id: bytes, asked: TierAnswerAsked, *, can_insist: bool = True
) -> TierVotes:
    """Return what follows from an answer to the vote `id`. Raise `Refused` if it is invalid, or too late.

    can_insist: whether a member who repeats her commune's agreed choice among options instructs its delegate.
    """
    if (passed := find_passed_question(local.service, home, id)) is not None and passed.has_vote:
        return _plan_passed_votes(passed, asked)
    question = find_tier_question(local.service, home, id)
    choice = asked.choice
    if question is None:
        raise Refused("unknown-ballot", "Neither this council nor its federation answers that by a delegates' vote.")
    if (fault := check_choice(question.above.body.question, choice)) is not None:
        raise Refused(fault.rule, fault.message)
    check_ballot_keys(local.service, question.origin, question.above).refuse_yes(choice)
    window = find_tier_window(home, question)
    if window is None:
        raise _build_refusal(question)
    me = Membership(parse_operation_id(asked.membership))
    if me not in window.members:
        raise Refused("answer-no-vote", "You have no vote on this question, so your answer would not count.")
    if question.middle is home:
        openings = _plan_openings(local, question, asked)
        due = [one for one in question.running if me in one.ballot.roll and _needs_vote(one, me, choice)]
    else:
        # Members whose budgets differ in details would otherwise block every answer.
        binds = question.can_bind or (can_insist and choice == question.find_commune_answer(home))
        seat = find_seat(question.middle, home.id)
        openings = []
        due = [one for one in question.running if binds and seat in one.ballot.roll]
    offered = [*(one.choice for one in question.running), *(answer for answer, _ in openings)]
    force = build_answer_force(local.service, home, window, choice)
    if due and question.middle is not home and not home.head.forming:
        if choice not in offered:
            force = force._replace(kind="tier veto")
        elif not question.can_bind:
            force = force._replace(kind="tier instruction")
    return TierVotes(
        {format_operation_id(one.ballot.id): one.get_vote(choice) for one in due},
        openings,
        choice in offered,
        describe_answer_force(force, PeopleNames(local.service, home).language),
        next((format_operation_id(one.ballot.id) for one in question.running if one.choice == choice), None),
        _find_cast(question.running, me) if question.middle is home else None,
    )


def _plan_passed_votes(question: PassedQuestion, asked: TierAnswerAsked) -> TierVotes:
    """Return a delegate's votes in the tellers' ballots. A commune's member has none: her instruction counts there."""
    choice = asked.choice
    question.check_answer(choice)
    question.key_check.refuse_yes(choice)
    me = Membership(parse_operation_id(asked.membership))
    if question.is_by_vote and question.is_bound(me):
        raise Refused("answer-no-vote", "Your council has given its own answer, so yours would not count.")
    if me not in question.voters:
        raise Refused("answer-no-vote", "You have no vote on this question, so your answer would not count.")
    ballots = [*question.running, *question.early_ballots] if question.is_by_vote else []
    due = [one for one in ballots if me in one.ballot.roll and _needs_vote(one, me, choice)]
    votes = {format_operation_id(one.ballot.id): one.get_vote(choice) for one in due}
    return TierVotes(votes, [], offered=True, binds=describe_passed_force(question), cast=_find_cast(ballots, me))


def _find_cast(helpers: Sequence[TierBallot], me: Membership) -> str | None:
    ballots = [one.ballot for one in helpers]
    casts = [cast for ballot in ballots for cast in ballot.latest(me)]
    best = max(casts, key=lambda cast: cast.choice == "yes", default=None)
    return None if best is None else format_operation_id(best.id)


def _needs_vote(helper: TierBallot, me: Membership, choice: Any) -> bool:
    """Return whether a delegate's answer differs from the vote that counts for her, or from the last that she signed.

    The two differ once her commune has overruled her, and the record has to show that she then gave in.
    """
    ballot = helper.ballot
    signed = [cast.choice for cast in ballot.latest(me)]
    return any(vote != helper.get_vote(choice) for vote in (helper.votes.get(me), *signed))


def _build_refusal(question: TierQuestion) -> Refused:
    """Say why no one in a council can answer."""
    if question.is_open:
        return Refused("answer-no-vote", "Your council has no vote on this question, so your answer would not count.")
    if question.middle.head.forming:
        return Refused("ballot-forming", "This council has too few members to start a vote yet.")
    return Refused("answer-late", "There is too little time left for the delegates to vote on an answer.")


def _plan_openings(local: NodeContext, question: TierQuestion, asked: TierAnswerAsked) -> list[tuple[Any, BallotDraft]]:
    """Open both sides at once. Otherwise a late first answer would leave its opponents without a ballot."""
    above = question.above
    running = [one.choice for one in question.running]
    sides = [one for one in ("yes", "no", "agree", "disagree") if check_choice(above.body.question, one) is None]
    wanted = [asked.choice, *(one for one in sides if one != asked.choice)]

    def draft(choice: Any) -> BallotDraft:
        terms = encode({"effect": Instruct(above.council, above.id, [(1, 1, choice)]).data()})
        request = BallotAsked(asked.membership, TIER_TITLE, rule=TIER_RULE, deadline=question.end, terms=terms)
        return build_ballot_draft(local, question.middle, request)

    try:
        return [(one, draft(one)) for one in wanted if one not in running and local.clock() < question.last_opening]
    except Refused:
        if not running:
            raise
        return []  # A delegate who cannot open a ballot still votes against the other answers.
