"""Explain a result on its page: why the vote ended like this, and what can happen next."""

from collections.abc import Iterable
from fractions import Fraction
from typing import Any, Final, NamedTuple
from urllib.parse import urlencode

from folkmoot.engine.councils.post_elections import read_post_election
from folkmoot.engine.federation.head_counts import list_counted_casts
from folkmoot.formats.documents.result_explanation import get_median_marks, list_winners
from folkmoot.formats.i18n.languages import Language
from folkmoot.formats.parsing.opened_ballots import has_chosen_weights
from folkmoot.formats.parsing.pledges import restore_question
from folkmoot.views.messages.ballots.ballot_outcomes import is_unconfirmed_lot
from folkmoot.views.messages.ballots.budget_results import (
    describe_completion,
    describe_shares,
    describe_wishes,
    describe_wishing_shares,
    describe_wishing_voters,
    get_money_left,
    list_affordable_options,
)
from folkmoot.views.messages.ballots.count_rounds import describe_threshold
from folkmoot.views.messages.ballots.vote_counts import describe_count_chart
from folkmoot.views.messages.effects import describe_effect
from folkmoot.views.messages.federation.head_counts import WEIGHTS_NOTE, adapt_to_weights
from folkmoot.views.messages.federation.shared_votes import PARTS_NOTE
from folkmoot.views.messages.reader_context import capitalize
from folkmoot.views.queries.ballots import ballots
from folkmoot.views.queries.motions.committee_elections import describe_seats_at_stake, match_members, read_subject
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot.web.components.ballots.repetitions import find_second_round
from folkmoot.web.hooks import FormDefaults
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import Visit
from folkmoot_protocol.council import lapse_reasons
from folkmoot_protocol.council.assembly.item_ballot import ItemBallot
from folkmoot_protocol.council.federation.seat_votes import list_weighted_votes
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.kinds import Elect, Office
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.counting.elections import BudgetElection
from folkmoot_protocol.counting.rules import COUNTING_RULES
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import Membership, format_operation_id, parse_operation_id

_UNDESCRIBED_EFFECTS: Final = frozenset({"adopt", "decision", "lapse"})
"""The kinds of effects that a vote's result page does not describe in a sentence.

Either the adopted text has a page of its own, or nothing changes.
"""


class NextStep(NamedTuple):
    """A suggested next step after a ballot: a sentence and, optionally, the label and the address of a button."""

    words: str
    button: str = ""
    address: str = ""


def explain_result(visit: Visit, ballot: Ballot, answer: BallotAnswer) -> dict[str, Any]:
    """Return the template variables that explain a ballot's result.

    `reasons` has sentences about why the ballot ended as it did. `wishes` says for each option of a budget how many
    voters wanted it, and how much money was missing. `steps` lists what members can do next (`NextStep`).
    """
    assert answer.result is not None
    language = adapt_to_weights(get_reader(visit).language, answer.brief)
    result = answer.result.result
    if not _is_budget_result(answer):
        reasons = [*list_weight_notes(answer, language), *describe_threshold(answer.question, result, language)]
        wishes = {}
    else:
        reasons = [describe_shares(answer.question, answer.result.voted, language)]
        if answer.brief is not None and answer.brief.by_weight:
            reasons = [language.gettext("Each commune that voted had a share of the money, according to its weight.")]
        reasons += describe_completion(answer.question, result or {}, language)
        if _has_shared_votes(answer):
            support = describe_wishing_shares(answer.question, _list_weighted_choices(ballot), language)
        else:
            support = describe_wishing_voters(answer.question, _list_choices(ballot, answer), language)
        wishes = describe_wishes(answer.question, result or {}, support, language)
    reasons += describe_equal_count(ballot, answer, language)
    steps = _list_next_steps(visit, ballot, answer)
    if address := find_second_round(visit, ballot, answer):
        at_stake = describe_seats_at_stake(visit.service, visit.council, visit.names, ballot)
        words = " ".join([language.gettext("A seat is still empty."), *at_stake])
        steps.insert(0, NextStep(words, language.gettext("Elect again"), address))
    return {"reasons": reasons, "wishes": wishes, "steps": steps}


def list_weight_notes(answer: BallotAnswer, language: Language) -> list[str]:
    """Return the sentences that the figures of a count are member councils' weights, and parts of them, if they are."""
    notes = [WEIGHTS_NOTE] if answer.brief is not None and answer.brief.by_weight else []
    if _has_shared_votes(answer):
        notes.append(PARTS_NOTE)
    return [language.gettext(note) for note in notes]


def _has_shared_votes(answer: BallotAnswer) -> bool:
    return any(one.seat is not None and one.seat.shared is not None for one in answer.votes)


def describe_equal_count(ballot: Ballot, answer: BallotAnswer, language: Language) -> list[str]:
    """Say how a ballot whose opener chose weights ends with one vote each. Empty for any other ballot."""
    equal = None if answer.result is None else answer.result.equal
    if equal is None or not has_chosen_weights(ballot.body):
        return []
    question = restore_question(answer.question)
    if not question.options or get_median_marks(question, equal):
        outcome = describe_count_chart(answer.question, equal, language)
    else:
        winners = language.format_list(list_winners(question, equal))
        outcome = winners and language.gettext("Chosen: %(options)s.", options=winners)
    return [
        language.gettext(
            "These figures are weighted. With one vote each: %(result)s",
            result=outcome or language.gettext("Nothing was chosen."),
        )
    ]


def _is_budget_result(answer: BallotAnswer) -> bool:
    """Return whether a vote distributed a budget, and the result has its figures."""
    rounds = ((answer.result and answer.result.result) or {}).get("rounds") or [{"digest": ""}]
    return COUNTING_RULES[answer.question.rule].takes is BudgetElection and "digest" not in rounds[0]


def _list_choices(ballot: Ballot, answer: BallotAnswer) -> list[Any]:
    """List what each counted vote on a budget wants. A member council's may be its own answer, or be split."""
    if answer.result is not None and answer.result.votes is not None:
        return answer.result.votes
    votes = (list_weighted_votes(cast, 1) for cast in list_counted_casts(ballot))
    return [
        list({option: points for _, choice in parts for option, points in choice if points}.items()) for parts in votes
    ]


def _list_weighted_choices(ballot: Ballot) -> list[tuple[Fraction | int, Any]]:
    casts = list_counted_casts(ballot)
    return [vote for cast in casts for vote in list_weighted_votes(cast, ballot.weight(Membership(cast.voter)))]


def _list_next_steps(visit: Visit, ballot: Ballot, answer: BallotAnswer) -> list[NextStep]:
    language = get_reader(visit).language
    summary = answer.brief
    council = visit.council
    assert answer.result is not None
    assert summary is not None
    if summary.withdrawn is not None or answer.question.round:
        return []
    if ballot.body.committee is not None:
        return _list_committee_steps(visit, ballot.body.committee, ballot, answer)
    if is_unconfirmed_lot(summary):
        return _list_confirmations(visit, ballot)
    if summary.outcome == "decided" and not summary.adopted and "block" in answer.question.answers:
        text = next((one for one in answer.texts if not one.erased), None)
        page = f"p/{text.proposal}/change?text={text.version}" if text else f"new?what=vote&again={answer.ballot}"
        if text or ballot.body.effect is None:
            return [NextStep("", language.gettext("Change the text"), f"{visit.path}/{page}")]
    if summary.outcome != "decided" or summary.lapsed in (lapse_reasons.TOO_FEW_ASKED, lapse_reasons.TOO_FEW_AGREED):
        return _list_repetitions(visit, ballot, answer)
    if read_post_election(visit.service, ballot) is not None:
        return []  # Its winners hold the post without a further decision.
    steps = []
    if ballot.adopts is not None and summary.is_decision:
        steps.append(NextStep("", language.gettext("Read what we decided"), f"{visit.path}/{answer.texts[0].page}"))
    effect = next((council.settled[id][1] for id in sorted(ballot.certificates) if id in council.settled), None)
    if effect is not None and effect["kind"] not in _UNDESCRIBED_EFFECTS:
        sentence = capitalize(describe_effect(visit.service, council, visit.names, effect), language)
        steps.append(NextStep(f"{sentence}."))
    elif summary.persons and summary.is_decision and ballot.body.effect is None:
        steps += [] if ballot.body.pins else _list_drawn_steps(visit, answer, summary.elected)
        if not (answer.drawn and answer.text):  # The lot for a committee has the remit as its text.
            steps.append(_build_task_step(visit, ballot, summary.elected))
    if summary.dropped and isinstance(election := read_effect(ballot.body.effect), Elect):
        address = _format_office_form(visit, election.office, council.head.offices.get(election.office, ()))
        steps.append(NextStep("", language.gettext("Propose someone for the role"), address))
    if _is_budget_result(answer) and list_affordable_options(answer.question, answer.result.result or {}):
        left = language.number(get_money_left(answer.question, answer.result.result or {}))
        steps.append(
            NextStep(
                language.gettext("This vote did not allocate the other %(left)s.", left=left),
                language.gettext("Ask what we do with it"),
                f"{visit.path}/new?what=vote&rest={answer.ballot}",
            )
        )
    return steps


def _list_committee_steps(visit: Visit, name: str, ballot: Ballot, answer: BallotAnswer) -> list[NextStep]:
    """Return a list with the link to the committee. An office for its winners would replace other groups' holders."""
    language = get_reader(visit).language
    words = []
    if ballot.id in visit.council.head.resolved:
        if answer.question.election:
            words.append(language.gettext("Being elected by a committee gives no powers by itself."))
        words.append(language.gettext("A majority of all of us can overturn it."))
    address = f"{visit.path}/committee?{urlencode({'name': name})}"
    return [NextStep(" ".join(words), language.gettext("Go to the committee"), address)]


def _list_drawn_steps(visit: Visit, answer: BallotAnswer, drawn: list[str]) -> list[NextStep]:
    """Return a list with the link that proposes the winners of a lot as a committee, until that exists."""
    name = read_subject(answer.title)[:80]
    # If a lot pins a text, that text says what becomes of the winners.
    if not answer.drawn or answer.pins or name in visit.council.head.committees:
        return []
    who = [one.membership for one in match_members(visit.council, visit.names, drawn)]
    query = urlencode({"called": name, "remit": (answer.text or "")[:1000], "who": who}, doseq=True)
    label = get_reader(visit).language.gettext("Propose them as a committee")
    return [NextStep("", label, f"{visit.path}/committee?{query}")]


def _list_confirmations(visit: Visit, ballot: Ballot) -> list[NextStep]:
    """Return a list with the link that proposes the winners of a refused lot for their office, until they have it."""
    assert ballot.final is not None
    effect = ballot.effect(ballot.final)
    language = get_reader(visit).language
    if not isinstance(effect, Office):
        return []
    if set(effect.members) <= set(visit.council.head.offices.get(effect.office, ())):
        return [NextStep(language.gettext("Those who were drawn have the role now."))]
    address = _format_office_form(visit, effect.office, effect.members)
    return [
        NextStep(language.gettext("Ask the others to confirm the lot."), language.gettext("Make it official"), address)
    ]


def _format_office_form(visit: Visit, office: str, members: Iterable[bytes]) -> str:
    """Return the address of the form that proposes `members` for an office."""
    return f"{visit.path}/tasks?" + urlencode({"task": office, "who": [*map(format_operation_id, members)]}, doseq=True)


def _list_repetitions(visit: Visit, ballot: Ballot, answer: BallotAnswer) -> list[NextStep]:
    """Return a list with the link "Ask once more", which prefills the form to repeat a ballot in which too few voted.

    The list is empty if the form cannot reproduce that ballot. Only an assembly's chairs can repeat its votes.
    """
    if isinstance(ballot, ItemBallot):
        return []
    if ballot.adopts is not None:
        proposal = visit.council.discussion.proposal_of[ballot.adopts]
        query = f"about={format_operation_id(proposal)}&text={format_operation_id(ballot.adopts)}"
    elif ballot.body.effect is None:
        query = f"what=vote&again={answer.ballot}"
    else:
        return []
    return [NextStep("", get_reader(visit).language.gettext("Ask once more"), f"{visit.path}/new?{query}")]


def _build_task_step(visit: Visit, ballot: Ballot, elected: list[str]) -> NextStep:
    """Return the next step after an election: a link for proposing that the winners get an office.

    The ballot alone does not appoint them.

    elected: the names of the winners.
    """
    language = get_reader(visit).language
    names = {name.casefold() for name in elected}
    winners = [member for member in ballot.roll if visit.names.person(member).name.casefold() in names]
    query = "&".join(f"who={format_operation_id(member)}" for member in winners)
    return NextStep(
        language.gettext("This vote alone gives no one a task. Ask the others to agree to that."),
        language.gettext("Make it official"),
        f"{visit.path}/tasks?{query}",
    )


def prefill_rest(visit: Visit, id: str) -> FormDefaults:
    """Return the initial values of the form for a follow-up ballot on the money left over from a budget vote.

    id: the id of the budget vote.
    """
    language = get_reader(visit).language
    answer = _get_answer(visit, id)
    if answer.result is None or not _is_budget_result(answer):
        raise Malformed("ballot", "This vote has no money left over.")
    left = language.number(get_money_left(answer.question, answer.result.result or {}))
    options = list_affordable_options(answer.question, answer.result.result or {})
    lines = [*(f"{name} ({language.number(cost)})" for name, cost in options), language.gettext("Keep the money")]
    return FormDefaults(language.gettext("What do we do with the remaining %(left)s?", left=left), "", "\n".join(lines))


def _get_answer(visit: Visit, id: str) -> BallotAnswer:
    ballot = ballots.get_ballot(visit.council, parse_operation_id(id))
    return ballots.build_ballot_answer(visit.service, visit.council, ballot)
