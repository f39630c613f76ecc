"""What voters have to know about a ballot whatever its title says, such as the office that an election fills."""

from collections.abc import Iterator
from functools import partial
from typing import NamedTuple

from folkmoot.formats.parsing.opened_ballots import elects_people, list_no_one_options, opens_election
from folkmoot.views.messages.ballots.door_needs import NEEDS_BACKING, list_ballot_needs
from folkmoot.views.messages.ballots.opener_choices import describe_counting_choices, describe_people_choices
from folkmoot.views.messages.ballots.shown_question import build_shown_question
from folkmoot.views.messages.federation.delegate_wording import adapt_language
from folkmoot.views.messages.motions.committees import format_committee_name
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.phrases import format_task
from folkmoot.views.queries.ballots.ballot_consequences import list_ballot_consequences
from folkmoot.views.queries.ballots.ballot_warnings import list_ballot_warnings
from folkmoot.views.queries.cache import share_among_visitors
from folkmoot.views.queries.discussion.text_changes import list_text_warnings
from folkmoot.views.queries.federation.deciding_delegates import name_voting_federation
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.assembly.item_ballot import ItemBallot
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.kinds import Elect
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.counting.elections import RankedElection
from folkmoot_protocol.counting.rules import COUNTING_RULES


class RankingHelp(NamedTuple):
    """What to do in a ranked election. details: those of its notes that only state the usual way of counting."""

    instruction: str
    details: list[str]


def build_ranking_help(names: PeopleNames, ballot: Ballot) -> RankingHelp | None:
    """Return the help for an election in which voters rank the candidates, or None for any other ballot."""
    language = names.language
    question = ballot.body.question
    if not elects_people(ballot.body) or opens_election(ballot.body):
        return None
    if COUNTING_RULES[question.rule].takes is not RankedElection:
        return None
    instruction = language.gettext("Put the candidates in order, your favourite first.")
    details = [language.gettext(NEEDS_BACKING)]
    if empty_options := list_no_one_options(ballot.body):
        no_one = empty_options[0]
        option = build_shown_question(names, ballot).options[no_one]
        instruction += " " + language.gettext("Put “%(option)s” before anyone you do not want.", option=option)
        if question.seats == 1 and question.settings == {"status_quo": no_one}:
            details += describe_counting_choices(names, ballot)
    return RankingHelp(instruction, details)


def list_ballot_notes(visit: Visit, ballot: Ballot) -> list[str]:
    """List the sentences that go with the form of a running ballot."""
    adapted = adapt_language(visit.names.language, name_voting_federation(visit.council, ballot))
    list_needs = partial(list_ballot_needs, visit.council, ballot, adapted)
    needs = share_among_visitors(visit.service, (list_ballot_needs, ballot.id), list_needs)
    notes = [
        *list_ballot_warnings(visit.service, visit.council, ballot, visit.names.language),
        *list_ballot_consequences(visit.service, visit.council, visit.names, ballot),
        *_describe_voters(visit, ballot),
        *describe_counting_choices(visit.names, ballot),
        *needs,
    ]
    effect = read_effect(ballot.body.effect)
    language = visit.names.language
    if ballot.adopts and ballot.adopts in visit.council.discussion.proposal_of:
        notes += list_text_warnings(visit.service, visit.council, visit.names, ballot.adopts)
    if not isinstance(effect, Elect):
        return notes
    if not isinstance(ballot, ItemBallot) and not (ballot.drawn and needs):
        office = format_task(effect.office, language)
        if holders := visit.council.head.offices.get(effect.office):
            people = language.format_list([visit.names.person(holder).name for holder in holders])
            notes.append(
                language.gettext("The winners replace %(people)s as “%(office)s”.", people=people, office=office)
            )
        else:
            notes.append(language.gettext("The winners get the role “%(office)s”.", office=office))
    return notes


def list_result_notes(visit: Visit, ballot: Ballot) -> list[str]:
    """List the sentences that go with an ended ballot. The threshold of a question is stated beside its figures."""
    counting = describe_counting_choices(visit.names, ballot) if "status_quo" in ballot.body.question.settings else []
    return [*_describe_voters(visit, ballot), *counting]


def _describe_voters(visit: Visit, ballot: Ballot) -> Iterator[str]:
    if ballot.body.committee is not None:
        yield visit.names.language.gettext(
            "This vote is only for the members of %(committee)s.",
            committee=format_committee_name(ballot.body.committee, visit.names.language),
        )
    yield from describe_people_choices(visit.names, ballot)


def find_assembly_path(visit: Visit, ballot: Ballot) -> str | None:
    """Return the address of the assembly at which a ballot is held, or None for an ordinary ballot."""
    return visit.get_page_path(ballot.body.call) if isinstance(ballot, ItemBallot) else None
