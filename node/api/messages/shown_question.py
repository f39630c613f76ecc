"""A ballot's question with the names by which members know its candidates."""

from msgspec.structs import replace

from node.api.messages.people import PeopleNames
from node.parsing.elections import is_election
from node.parsing.opened_ballots import get_ballot_question
from protocol.council.voting.ballot import Ballot
from protocol.tellers.question_fields import BallotQuestion


def build_shown_question(names: PeopleNames, ballot: Ballot) -> BallotQuestion:
    """Return a ballot's question as members read it.

    An election by ticks has the names of the members who would get the office, whatever its opener called them.
    """
    question = get_ballot_question(ballot.body, ballot.charter)
    if not is_election(question) or ballot.body.effect is None:
        return question
    people = [names.person(member).name for member in ballot.body.effect["candidates"][:-1]]
    return replace(question, options=[*people, names.language.gettext("None of them")])
