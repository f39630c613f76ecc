"""A ballot's question with the names by which members know its candidates."""

from msgspec.structs import replace

from folkmoot.engine.councils.post_elections import read_post_election
from folkmoot.formats.parsing.elections import is_election
from folkmoot.formats.parsing.opened_ballots import get_ballot_question, list_candidates, opens_ranked_election
from folkmoot.formats.parsing.pledges import PledgeRound
from folkmoot.formats.parsing.post_marks import format_candidate
from folkmoot.views.messages.people import PeopleNames, normalize_appearance, short_key
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_did_key
from folkmoot_protocol.tellers.question_fields import BallotQuestion


def build_shown_question(names: PeopleNames, ballot: Ballot) -> BallotQuestion:
    """Return a ballot's question as members read it.

    An election has the names of the people who would be elected, whatever its opener called them. If two options look
    alike, all options get their numbers.
    """
    question = get_ballot_question(ballot.body, ballot.charter)
    if not question.options or isinstance(question, PledgeRound):
        return question
    options = [
        _name_no_one(names, ballot, question, option) if one is None else _name_candidate(names, ballot, one)
        for option, one in enumerate(list_candidates(ballot.body))
    ] or question.options
    if election := read_post_election(names.service, ballot):
        people = (format_candidate(one.name, names.council(one.commune)) for one in election.candidates)
        options = [*people, names.language.gettext("None of them")]
    if len(set(map(normalize_appearance, options))) < len(options):
        options = [f"{name} (#{number})" for number, name in enumerate(options, 1)]
    return replace(question, options=options)


def _name_candidate(names: PeopleNames, ballot: Ballot, candidate: bytes) -> str:
    member = names.find_member(candidate) if (ballot.body.effect or {})["kind"] == "elect" else None
    name = names.key_holder(candidate) if member is None else names.person(candidate).name
    if normalize_appearance(name) != normalize_appearance(names.language.gettext("None of them")):
        return name
    return f"{name} ({short_key(format_did_key(candidate if member is None else member.person))})"


def _name_no_one(names: PeopleNames, ballot: Ballot, question: BallotQuestion, option: int) -> str:
    """Name an option that elects no one. A status quo keeps its label, unless that could be typed for a member."""
    has_own_label = not (is_election(question) or opens_ranked_election(ballot.body))
    if has_own_label and question.settings.get("status_quo") == option:
        label = normalize_appearance(question.options[option])
        people = (normalize_appearance(names.person(member).name) for member in ballot.whole)
        if not any(name.startswith(label) or label.startswith(name) for name in people):
            return question.options[option]
    return names.language.gettext("None of them")
