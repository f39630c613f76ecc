"""Work out whom the answers to an open ballot above can bind."""

from folkmoot.engine.councils.representation import find_acting_person
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.federation.lead_conditions import find_lead_ballot
from folkmoot.formats.parsing.ballot_question import get_rule
from folkmoot.views.messages.ballots.ballot_ends import describe_until
from folkmoot.views.messages.federation.answer_force import AnswerForce, ForceKind, describe_approval_progress
from folkmoot.views.messages.federation.answer_prospect import describe_prospect
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.federation.answer_ballots import list_answer_ballots, needs_answer_ballot
from folkmoot.views.queries.federation.answer_prospect import find_prospect
from folkmoot.views.queries.federation.answer_windows import AnswerWindow, find_voting_seat
from folkmoot.views.queries.federation.instructions import (
    count_needed_answers,
    list_proposed_instructions,
    own_instruction,
)
from folkmoot.views.queries.federation.leads import count_enough_answers, find_lead_standing
from folkmoot.views.queries.federation.list_routes import ListRoute
from folkmoot.views.queries.federation.seat_votes import build_seat_vote
from folkmoot.views.queries.federation.seats import find_seat
from folkmoot.views.queries.federation.tally_standing import build_tally_standing, find_route_delegate
from folkmoot.views.queries.federation.tier_ballots import TierQuestion
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.leading_answers import can_have_leads, count_fewest_answers
from folkmoot_protocol.council.voting.ballot import Ballot


def build_answer_force(
    service: CouncilSource, home: Council, window: AnswerWindow, choice: object = None
) -> AnswerForce:
    """Return what the answers that `home` gives now can do. choice: the one that is about to be signed, if known."""
    names = PeopleNames(service, home)
    above = window.ballot
    origin = names.council(above.council)
    if window.route is not None:
        return _build_list_force(service, window.route)
    if (force := build_lead_force(service, home, above, is_consent=_offers_block(above))) is not None:
        return (
            force
            if window.tier is None
            else _add_prospect(force, window.tier, home, choice)._replace(until=force.until)
        )
    if (tier := window.tier) is not None:
        ballots = [one.ballot for one in tier.running] or [above]
        needed = max(count_needed_answers(home, tier.middle.id, one.id) for one in ballots)
        force = AnswerForce(_choose_tier_kind(tier, home), names.council(tier.middle.id), origin, needed)
        return force if tier.middle is home else _add_prospect(force, tier, home, choice)
    delegate = None if above.endorsing else find_voting_delegate(service, home, above)
    kind = _choose_direct_kind(service, home, above, has_delegate=delegate is not None)
    force = AnswerForce(kind, origin, origin, count_needed_answers(home, above.council, above.id), delegate)
    if kind in ("approval", "approval or vote"):
        return force._replace(progress=_describe_progress(service, home, window))
    return force


def _describe_progress(service: CouncilSource, home: Council, window: AnswerWindow) -> str:
    above = window.ballot
    language = PeopleNames(service, home).language
    proposed = list_proposed_instructions(home, above.id, above.council)
    agreed = max((len(one.yes) for one in proposed if one.effect.split == [(1, 1, "yes")]), default=0)
    standing = find_standing(service, service.councils[above.council], above)
    until = describe_until(window, language, service.clock())
    may_end = standing.earliest_end is not None and not window.all_answered
    return describe_approval_progress(agreed, until, language, ends_once_settled=may_end)


def _build_list_force(service: CouncilSource, route: ListRoute) -> AnswerForce:
    home = route.home
    parent = route.parents[0]
    names = PeopleNames(service, home)
    needed = count_needed_answers(home, *route.key)
    delegate = find_route_delegate(service, route)
    force = AnswerForce("tally", names.council(parent.id), names.council(route.origin.id), needed, delegate)
    tally = build_tally_standing(service, route) if route.is_tallied else None
    if tally is not None and tally.state != "decided":
        return force._replace(needed=tally.minimum, terms=tally.terms)
    if home.head.forming:
        return force._replace(kind="none")
    if own_instruction(home, *route.key) is not None:
        return force._replace(kind="change")
    if not can_have_leads(home.head):
        return force._replace(kind="no delegate" if delegate is None else "instruction")
    return force._replace(
        kind="lead alone" if delegate is None else "lead",
        needed=min(needed, count_fewest_answers(home.coming())),
        until=names.language.gettext("in time"),
        threshold=home.charter.thresholds["adoption"],
    )


def _offers_block(ballot: Ballot) -> bool:
    return "block" in get_rule(ballot.body.question).answers


def build_lead_force(service: CouncilSource, home: Council, above: Ballot, *, is_consent: bool) -> AnswerForce | None:
    """Return the terms on which the leading answer is the vote of `home`. None unless it counts, and can be given.

    above: as for `find_lead_ballot`.
    """
    ballot = find_lead_ballot(service, home, above)
    standing = None if ballot is None else find_lead_standing(service, home, ballot)
    if ballot is None or standing is None or standing.deadline is None or standing.tally is not None:
        return None
    names = PeopleNames(service, home)
    language = names.language
    by = language.gettext("in time")  # In the last minutes, an answer may or may not be recorded.
    if standing.deadline < find_standing(service, service.councils[ballot.council], ballot).end:
        date, hour = language.format_deadline_parts(standing.deadline, service.clock())
        by = language.gettext("by %(hour)s on %(date)s", date=date, hour=hour)
    delegate = None if ballot.endorsing else find_voting_delegate(service, home, ballot)
    kind: ForceKind = "lead approval"
    if not ballot.endorsing:
        kind = "lead alone" if delegate is None else "lead"
    council = names.council(ballot.council)
    threshold = home.charter.thresholds["adoption"]
    return AnswerForce(
        kind, council, council, count_enough_answers(home, ballot), delegate, by, "", threshold, is_consent
    )


def _add_prospect(force: AnswerForce, tier: TierQuestion, home: Council, choice: object) -> AnswerForce:
    language = PeopleNames(tier.service, home).language
    now = tier.service.clock()
    prospect = find_prospect(tier, home, choice)
    caution = describe_prospect(prospect, language, now) if prospect.votes else ""
    return force._replace(until=language.until(prospect.last_opening, now), caution=caution)


def _choose_direct_kind(service: CouncilSource, home: Council, above: Ballot, *, has_delegate: bool) -> ForceKind:
    if home.head.forming:
        return "none"
    if own_instruction(home, above.council, above.id) is not None:
        return "change"
    if not above.endorsing:
        return "instruction" if has_delegate else "no delegate"
    running = list_answer_ballots(service, home, above)
    return "approval or vote" if running or needs_answer_ballot(service, home, above, running) else "approval"


def _choose_tier_kind(tier: TierQuestion, home: Council) -> ForceKind:
    if tier.middle is home:
        return "delegates" if find_voting_delegate(tier.service, home, tier.above) else "delegates alone"
    has_delegate = find_acting_person(tier.middle, find_seat(tier.middle, home.id), tier.service.clock()) is not None
    if not tier.can_bind or home.head.forming:
        return "advice" if has_delegate else "unheard"
    if tier.running:
        return "tier instruction" if has_delegate else "no delegate"
    return "early" if has_delegate else "early alone"


def find_voting_delegate(service: CouncilSource, home: Council, above: Ballot) -> str | None:
    """Return the name of the delegate who votes for a council in its parent's ballot. None if no one can."""
    seat = find_voting_seat(home, above)
    return None if seat is None else build_seat_vote(service, service.councils[above.council], above, seat).delegate
