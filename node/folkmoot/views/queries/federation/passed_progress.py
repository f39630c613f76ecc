"""Work out what an answer to a passed question takes, how it is doing in each tier, and why one cannot bind."""

from collections.abc import Iterator, Sequence

from folkmoot.engine.councils.passed_questions import (
    ANSWER_MARGIN_MS,
    compute_last_opening,
    list_whole_answers,
    shares_debate,
)
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.federation.answer_force import AnswerForce, describe_answer_force
from folkmoot.views.messages.federation.leads import describe_counts
from folkmoot.views.messages.federation.passed_progress import describe_own_answers, describe_tier_standing
from folkmoot.views.messages.federation.passed_words import PassingTier, read_whole_answer
from folkmoot.views.messages.federation.waiting_details import list_asked_notes, word_asked_effect
from folkmoot.views.messages.motions.effect_lines import list_row_lines
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_states import takes_votes
from folkmoot.views.queries.federation.answer_force import build_lead_force
from folkmoot.views.queries.federation.councils_above import list_paths
from folkmoot.views.queries.federation.instructions import (
    count_needed_answers,
    list_proposed_instructions,
    own_instruction,
)
from folkmoot.views.queries.federation.older_list_rules import describe_advice_only
from folkmoot.views.queries.federation.passed_questions import PassedQuestion, find_passed_question, tally_tier
from folkmoot.views.schemas.asked import PassedVote, TierStanding
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.kinds import Adopt
from folkmoot_protocol.ids import format_operation_id


def describe_passed_force(question: PassedQuestion) -> str | None:
    """Say how many have to give the same answer, and where it then counts. None if no one can answer now."""
    if not question.is_open:
        return None
    home = question.home
    names = PeopleNames(question.service, home)
    language = names.language
    council = names.council(question.middle.id)
    if question.middle.head.forming:
        return language.gettext("%(middle)s has too few members to vote on an answer.", middle=council)
    if question.is_by_vote:
        return describe_answer_force(AnswerForce("delegates", council, names.council(question.parent), 0), language)
    if home.head.forming:
        return describe_answer_force(AnswerForce("none", council, council, 0), language)
    ballot = question.running[0]
    if force := build_lead_force(question.service, home, ballot.ballot, is_consent="block" in question.choices):
        return describe_answer_force(force, language)
    return language.gettext(
        "%(needed)s of us must give the same answer. It then counts in %(council)s, where %(majority)s of %(total)s communes decide.",
        needed=language.number(count_needed_answers(home, question.parent, question.id)),
        council=council,
        majority=language.number(ballot.needed),
        total=language.number(len(ballot.ballot.roll)),
    )


def list_effect_lines(question: PassedQuestion) -> list[str]:
    """List what a yes would do. Empty for the plain adoption of a text, which the question's words have."""
    asked = question.effect
    if asked is None or (isinstance(asked.sheet.effect, Adopt) and not asked.sheet.effect.matter):
        return []
    language = PeopleNames(question.service, question.home).language
    wording = word_asked_effect(asked, language)
    return [wording.title, *list_row_lines(wording.rows, language), *list_asked_notes(asked, language)]


def list_tier_standings(question: PassedQuestion) -> list[TierStanding]:
    """List how the answer of the reader's council is doing in the tiers whose logs are here, the nearest first."""
    lead = None if question.standing is None else question.standing.lead
    ours = read_whole_answer(question.instruction) if lead is None else lead.choice
    standings = [_build_standing(question, tier, ours) for tier in question.way.tiers]
    if (origin := question.way.origin) is not None:
        name = PeopleNames(question.service, origin).council(origin.id)
        standings.append(TierStanding(name, "asks"))
    return standings


def _build_standing(question: PassedQuestion, tier: PassingTier, ours: str | None) -> TierStanding:
    council = tier.council
    name = PeopleNames(question.service, council).council(council.id)
    if (told := read_whole_answer(own_instruction(council, tier.parent, question.id))) is not None:
        return TierStanding(name, "answered", told)
    ballots = tally_tier(question.service, tier)
    best = ballots[0]
    # A majority can still lapse, as when one of its councils has left.
    may_win = len(best.supporters) >= best.needed and best.ballot.id not in council.head.decided
    if all(one.ballot.certified for one in ballots) and not may_win:
        return TierStanding(name, "no answer")
    if not any(one.standing.takes_votes for one in ballots):
        return TierStanding(name, "counting")
    shown = next((one for one in ballots if one.choice == ours), best)
    choice = shown.choice if shown.supporters or shown.choice == ours else None
    return TierStanding(name, "voting", choice, len(shown.supporters), shown.needed, len(shown.ballot.roll))


def build_passed_vote(
    question: PassedQuestion, reported: Sequence[TierStanding] = (), *, has_result: bool
) -> PassedVote:
    """Describe a passed question for pages and commands.

    reported: the tiers as a teller reports them. Only those beyond the logs here are taken.
    """
    language = PeopleNames(question.service, question.home).language
    tiers = list_tier_standings(question)
    if question.way.origin is None:
        tiers += reported[len(tiers) :]
    lines = [
        *_describe_home(question),
        *(describe_tier_standing(one, language) for one in tiers if one.state != "asks"),
    ]
    if not has_result and tiers[-1].state == "asks":
        lines.append(describe_tier_standing(tiers[-1], language))
    elif not has_result:
        lines.append(language.gettext("This computer cannot see how it stands further up."))
    seats = question.home.head.seats if question.is_by_vote else ()
    bound = sorted(format_operation_id(seat) for seat in seats if question.is_bound(seat))
    return PassedVote(format_operation_id(question.parent), question.choices, question.is_by_vote, bound, tiers, lines)


def _describe_home(question: PassedQuestion) -> Iterator[str]:
    if question.is_by_vote or not question.has_vote:
        return
    language = PeopleNames(question.service, question.home).language
    if question.standing is not None:
        yield from filter(None, (question.standing.summary, describe_counts(question.standing, language)))
        return
    proposed = list_proposed_instructions(question.home, question.id, question.parent) if question.is_open else []
    counts = [(one.effect.split[0][2], len(one.yes), one.needed) for one in proposed if len(one.effect.split) == 1]
    decided = read_whole_answer(question.instruction)
    yield from describe_own_answers(decided, counts, language, is_open=question.is_open)


def describe_weak_tier(service: CouncilSource, home: Council, tier: Council) -> str | None:
    """Say why the delegates of a middle tier are not bound by its communes' answers. None if they are."""
    names = PeopleNames(service, home)
    name = names.council(tier.id)
    if not (tier.head.parents and tier.head.seats):
        return None
    if not tier.head.refers:
        return names.language.gettext(
            "In %(name)s the delegates decide alone, so they can withhold or outvote our answer to a vote further up.",
            name=name,
        )
    if not tier.charter.behaviour.tellers_start_answers:
        return names.language.gettext(
            "%(name)s has older rules, so its delegates can withhold or outvote our answer to a vote further up.",
            name=name,
        )
    return None


def describe_weak_way(service: CouncilSource, home: Council, federation: Council) -> str | None:
    """Return `describe_weak_tier` for the first such tier from `federation` up, as far as members may read the logs."""
    above = (path[-1] for path in list_paths(service, federation) if all(map(shares_debate, path)))
    return next(filter(None, (describe_weak_tier(service, home, one) for one in (federation, *above))), None)


def describe_lack_of_force(service: CouncilSource, home: Council, id: bytes) -> str | None:
    """Say why the answers of `home` cannot bind in an open yes-or-no vote beyond its parent. None if they can.

    For a vote with options, say why they do not share its vote.
    """
    question = find_passed_question(service, home, id)
    if question is not None:
        if question.stops_at is None or not question.is_running:
            return None
        return _describe_gap(service, home, question.stops_at, question.end)
    for path in list_paths(service, home):
        ballot = path[-1].ballot_box.running.get(id)
        if ballot is not None and list_whole_answers(ballot) and takes_votes(service, path[-1], ballot):
            return _describe_gap(service, home, path[0], ballot.body.deadline) if len(path) == 2 else None
    return describe_advice_only(service, home, id)


def _describe_gap(service: CouncilSource, home: Council, tier: Council, deadline: int) -> str | None:
    """Say why a tier passes nothing on to a ballot of its parent that ends at `deadline` (ms). None if it still can."""
    if (weak := describe_weak_tier(service, home, tier)) is not None:
        return weak
    if service.clock() < compute_last_opening(tier, deadline - ANSWER_MARGIN_MS):
        return None
    names = PeopleNames(service, home)
    return names.language.gettext(
        "There was too little time for %(name)s to ask us, so our answer cannot bind its delegate.",
        name=names.council(tier.id),
    )
