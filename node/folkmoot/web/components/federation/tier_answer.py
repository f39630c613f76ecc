"""How delegates and members answer a vote above a middle tier: what is answered so far, and the form."""

import json
from typing import Any, NamedTuple

from folkmoot.views.messages.ballots.opener_choices import describe_counting_choices
from folkmoot.views.messages.ballots.shown_question import build_shown_question
from folkmoot.views.messages.ballots.vote_counts import ANSWER_LABELS, format_choice
from folkmoot.views.messages.discussion.attachments import find_missing_part
from folkmoot.views.messages.federation.answer_prospect import OtherVote
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.tellers.key_checks import check_ballot_keys
from folkmoot.views.queries.ballots.ballots import NO_VOTER, build_ballot_answer
from folkmoot.views.queries.federation.answer_force import find_voting_delegate
from folkmoot.views.queries.federation.answer_prospect import describe_obstacle
from folkmoot.views.queries.federation.leads import find_lead_standing
from folkmoot.views.queries.federation.member_answers import map_member_answers
from folkmoot.views.queries.federation.tier_ballots import TierQuestion
from folkmoot.web.components.ballots.ballot_form import BallotForm, build_ballot_form
from folkmoot.web.components.ballots.voted_texts import can_show_all
from folkmoot.web.components.discussion.change import ChangeView
from folkmoot.web.components.federation.answer_totals import TotalsView, build_totals_view
from folkmoot.web.delegate_roles import find_represented_council
from folkmoot.web.visits import Visit
from folkmoot_protocol.tellers.ballot_question import check_choice


class TierView(NamedTuple):
    """The values for tier_answer.html.

    is_delegate: whether the reader answers in the middle tier, and not in a commune.
    own: her answer in words; empty if she only voted against the others' answers; None if she has given none.
    rows: each answer that a delegate supports, how many do, and how many have to.
    totals: the answers in her commune, or in the council that she represents.
    insist: the commune's yes or no as JSON, if its members have reason to repeat it.
    is_contradicted: whether she has voted otherwise, and is not just silent.
    commune: the name of the council whose totals these are.
    has_delegate: whether someone can vote for the middle tier above.
    is_instructed: whether such an instruction replaces the reader's vote as a delegate.
    obstacle, other_votes: what keeps the commune's answer from counting, and the ballots that cause it.
    is_contrary: whether the delegate is silent, or has voted otherwise.
    is_too_short: whether the vote above is open, but leaves no time to open the delegates' ballots.
    is_overdue: whether those end too late for it.
    lacks_members: whether the middle tier is too small to open any.
    is_open: whether its delegates can answer.
    """

    middle: str
    origin: str
    is_delegate: bool
    own: str | None
    rows: list[tuple[str, int, int]]
    totals: TotalsView | None
    insist: str | None
    is_contradicted: bool
    has_insisted: bool
    commune: str
    has_delegate: bool
    is_instructed: bool
    obstacle: str
    other_votes: list[OtherVote]
    is_contrary: bool
    is_too_short: bool
    is_overdue: bool
    lacks_members: bool
    is_open: bool


def describe_tier_answer(
    visit: Visit, tier: TierQuestion, texts: list[ChangeView], blank: BallotForm | None
) -> dict[str, Any]:
    """Return the values of question.html. blank: the seat's usual form, which may have the sums of pledges."""
    service = visit.service
    home = visit.council
    language = visit.names.language
    above = tier.above
    names = PeopleNames(service, tier.origin)
    is_delegate = tier.middle is home
    question = build_shown_question(names, above)
    answer = build_ballot_answer(service, tier.origin, above, voter=NO_VOTER)
    answers = tier.map_answers() if is_delegate else map_member_answers(service, home, above, tier.standing.end)
    choice = None
    own = "" if is_delegate and visit.me in tier.list_answered() else None
    if visit.me in answers and check_choice(question, answers[visit.me]) is None:
        choice = answers[visit.me]
        own = format_choice(question, choice, language)
    below = find_represented_council(visit) if is_delegate else visit
    totals = None if below is None else build_totals_view(visit, below.council, above)
    if choice is None and is_delegate and totals is not None:
        choice = totals.totals.choice
    form = build_ballot_form(question, visit.me, above.id, choice)
    can_agree = can_show_all(texts) and find_missing_part(service, tier.origin, above.id) != "text"
    form = form._replace(can_agree=can_agree).with_key_check(check_ballot_keys(service, tier.origin, above))
    supported = [one for one in tier.leading if one.supporters]
    compliances = [one.ballot.obedience().get(visit.me) for one in tier.leading]
    rows = [(format_choice(question, one.choice, language), len(one.supporters), one.needed) for one in supported]
    agreed = tier.find_commune_answer(home)
    has_insisted = visit.me in tier.list_insisting(home) and choice in (None, agreed)
    is_instructed = any(one and one.point.instruction is not None and not one.point.is_lead for one in compliances)
    obstacle, other_votes = describe_obstacle(tier, home)
    is_contrary = bool(tier.list_contrary(home))
    is_too_short = tier.standing.phase == "open" and not (tier.is_open or tier.ballots)
    view = TierView(
        middle=visit.names.council(tier.middle.id),
        origin=visit.names.council(tier.origin.id),
        is_delegate=is_delegate,
        own=own,
        rows=rows,
        totals=totals,
        insist=json.dumps(agreed) if is_contrary or tier.list_reopened(home) else None,
        is_contradicted=tier.is_contradicted(home),
        has_insisted=has_insisted,
        commune="" if below is None else visit.names.council(below.council.id),
        has_delegate=find_voting_delegate(service, tier.middle, above) is not None,
        is_instructed=is_instructed,
        obstacle=obstacle,
        other_votes=other_votes,
        is_contrary=is_contrary,
        is_too_short=is_too_short,
        is_overdue=tier.is_overdue,
        lacks_members=tier.middle.head.forming,
        is_open=tier.is_open,
    )
    return {
        "tier": view,
        "standing": None if below is None else find_lead_standing(service, below.council, above),
        "it": answer,
        "asked": form._replace(amounts=form.amounts or (blank or form).amounts),
        "notes": [*answer.notes, *describe_counting_choices(names, above)],
        "answers": ANSWER_LABELS,
    }
