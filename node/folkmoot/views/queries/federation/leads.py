"""The query for how a commune's answers to a ballot above stand. Pages, commands and messages all ask here.

The numbers are those of the protocol's own count (leading_answers.py).
"""

from typing import Any

from msgspec.structs import replace

from folkmoot.engine.councils.history_index import list_entries
from folkmoot.engine.councils.relayed_leads import do_leads_reach_top
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.federation.lead_conditions import find_lead_ballot, get_lead_question
from folkmoot.formats.parsing.ballot_question import format_threshold
from folkmoot.views.messages.ballots.shown_question import build_shown_question
from folkmoot.views.messages.ballots.vote_counts import ANSWER_LABELS, format_choice
from folkmoot.views.messages.federation.instructed_answers import describe_instructed_answer
from folkmoot.views.messages.federation.leads import describe_standing
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.federation.instructions import count_needed_answers, own_instruction
from folkmoot.views.queries.federation.list_routes import ListRoute, find_tally_route
from folkmoot.views.queries.federation.tally_standing import build_tally_standing, compute_lead_deadline
from folkmoot.views.schemas.leads import AnswerStanding, SupportedAnswer
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.leading_answers import count_fewest_answers
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.light_client.instruction import Instruction, apply_lead
from folkmoot_protocol.tellers.ballot_question import check_choice


def build_answer_standing(
    service: CouncilSource, home: Council, ballot: Ballot, member: bytes | None = None
) -> AnswerStanding | None:
    """Return how the answers of `home` stand. None under older rules, or if it has seats and no tally counts.

    ballot: as for `find_lead_ballot`. For a vote that tellers pass down, any of their ballots on its answers will do.
    member: the membership for `TallyStanding.own`.
    """
    route = find_tally_route(service, home, ballot)
    return _build_lead_standing(service, home, ballot) if route is None else _build_shared(service, route, member)


def _build_shared(service: CouncilSource, route: ListRoute, member: bytes | None) -> AnswerStanding:
    """Return the standing where a tally counts. A lead only shows if voting has ended without one, and it counted."""
    home = route.home
    ballot = route.ballot
    tally = build_tally_standing(service, route, member)
    led = _build_lead_standing(service, home, ballot) if tally.state == "none" and route.is_direct else None
    if led is not None and led.lead is not None:
        return replace(led, tally=tally)
    names = PeopleNames(service, route.origin)
    count = home.count_answers(*route.key)
    given = (_build_given(names, ballot, decode(one, len(one)), len(group)) for one, group in count.groups.items())
    decision = own_instruction(home, *route.key) if tally.state == "decided" else None
    return AnswerStanding(
        decision=None if decision is None else _describe_decision(names, ballot, decision),
        lead=None,
        lead_sides=None,
        answers=sorted(given, key=lambda one: (-one.count, one.words)),
        sides=count.sides,
        is_waiting=False,
        minimum=tally.minimum,
        threshold=None,
        deadline=tally.deadline,
        counts=decision is None,
        summary=f"{tally.summary} {tally.own_words}".rstrip(),
        tally=tally,
    )


def _build_lead_standing(service: CouncilSource, home: Council, ballot: Ballot) -> AnswerStanding | None:
    if not home.charter.behaviour.answers_lead or home.head.seats:
        return None
    counting = find_lead_ballot(service, home, ballot)
    ballot = counting or ballot
    parent = service.councils[ballot.council]
    names = PeopleNames(service, parent)
    key = parent.id, get_lead_question(ballot)
    progress = find_standing(service, parent, ballot)
    count = home.count_answers(*key)
    given = {
        choice: _build_given(names, ballot, decode(choice, len(choice)), len(supporters))
        for choice, supporters in count.groups.items()
    }
    decision = own_instruction(home, *key)
    recorded = _find_lead(home, ballot, is_over=not progress.takes_votes)
    lead = None
    lead_sides = None
    if recorded is not None and recorded == home.head.leads.get(key) and encode(recorded.choices[0]) == count.lead:
        lead = given[count.lead]
        lead_sides = count.sides
    elif recorded is not None:
        lead = _build_recorded(names, home, ballot, recorded)
    has_counted = lead is not None and not progress.takes_votes and do_leads_reach_top(service, ballot)
    standing = AnswerStanding(
        decision=None if decision is None else _describe_decision(names, ballot, decision),
        lead=lead,
        lead_sides=lead_sides,
        answers=sorted(given.values(), key=lambda one: (-one.count, one.words)),
        sides=count.sides,
        is_waiting=progress.takes_votes and _is_waiting(home, key),
        minimum=count_fewest_answers(home.coming()),
        threshold=_format_higher_threshold(home),
        deadline=compute_lead_deadline(progress.end, service.clock()) if progress.takes_votes else None,
        counts=counting is not None or has_counted,
    )
    if not standing.counts:
        return standing
    due = None if count.lead is None else given[count.lead]
    enough = count_enough_answers(home, ballot)
    return replace(standing, summary=describe_standing(standing, due, enough, names.language))


def count_enough_answers(home: Council, ballot: Ballot) -> int:
    """Return the fewest equal answers that can be the vote of `home`.

    In a commune of two or three, a decision takes fewer than a lead.
    """
    needed = count_needed_answers(home, ballot.council, get_lead_question(ballot))
    return min(needed, count_fewest_answers(home.coming()))


def find_lead_standing(
    service: CouncilSource, home: Council, ballot: Ballot, member: bytes | None = None
) -> AnswerStanding | None:
    """Do as `build_answer_standing`, but return None unless a lead or a tally counts."""
    standing = build_answer_standing(service, home, ballot, member)
    return standing if standing is not None and standing.counts else None


def _find_lead(home: Council, ballot: Ballot, *, is_over: bool) -> Instruction | None:
    """Return the recorded lead or, once voting is over, the one that the ballot has received."""
    key = ballot.council, get_lead_question(ballot)
    if not is_over:
        return home.head.leads.get(key)
    seats = {seat for seat, member in ballot.roll.items() if member.seat and member.person == home.id}
    received = [one.point for seat, one in ballot.obedience().items() if seat in seats and one.point.is_lead]
    numbers = {point.instruction.number for point in received if point.instruction is not None}
    # The ballot may have converted the answer to a yes or no, so the choice is read from the commune's own log.
    entry = _find_entry(home, key, min(numbers)) if numbers else None
    return None if entry is None else apply_lead({}, min(numbers), entry).get(key)


def _find_entry(home: Council, key: tuple[bytes, bytes], number: int) -> dict[str, Any] | None:
    """Return the last `lead` entry on a question in the epoch `number`. None if this log does not have it."""
    entries = (dict(entry) for at, entry in reversed(list_entries(home, "lead")) if at == number)
    return next((entry for entry in entries if (entry["parent"], entry["ballot"]) == key), None)


def _build_recorded(names: PeopleNames, home: Council, ballot: Ballot, lead: Instruction) -> SupportedAnswer:
    entry = _find_entry(home, (ballot.council, get_lead_question(ballot)), lead.number)
    assert entry is not None
    return _build_given(names, ballot, lead.choices[0], len(entry["assents"]))


def _build_given(names: PeopleNames, ballot: Ballot, choice: Any, count: int) -> SupportedAnswer:
    language = names.language
    if get_lead_question(ballot) != ballot.id:
        if isinstance(choice, str) and choice in ANSWER_LABELS:
            return SupportedAnswer(choice, language.gettext(ANSWER_LABELS[choice]), count)
    elif check_choice(ballot.body.question, choice) is None:
        return SupportedAnswer(choice, format_choice(build_shown_question(names, ballot), choice, language), count)
    return SupportedAnswer(None, language.gettext("an answer that is not on the list"), count)


def _describe_decision(names: PeopleNames, ballot: Ballot, decision: Instruction) -> str:
    if decision.word is not None:
        return _build_given(names, ballot, decision.word, 0).words
    return describe_instructed_answer(names, build_shown_question(names, ballot), decision)


def _is_waiting(home: Council, key: tuple[bytes, bytes]) -> bool:
    """Return whether the next epoch makes a decision on a question, or has another lead than the latest."""
    entries = (entry for entry in home.coming_effects() if entry["kind"] == "instruct")
    if any((entry["parent"], entry["ballot"]) == key for entry in entries):
        return True
    leads = (state.leads.get(key) for state in (home.head, home.coming()))
    return len({None if lead is None else encode(lead.choices[0]) for lead in leads}) > 1


def _format_higher_threshold(home: Council) -> str | None:
    threshold = home.charter.thresholds["adoption"]
    return format_threshold([threshold.sort, threshold.a, threshold.b]) if 2 * threshold.a > threshold.b else None
