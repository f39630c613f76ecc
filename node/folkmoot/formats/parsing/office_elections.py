"""Build the question and the effect of a ballot that fills an office, for the command and for programs."""

from collections.abc import Sequence

from folkmoot.errors import Refused
from folkmoot.formats.parsing.ballot_question import get_rule, parse_question
from folkmoot.formats.parsing.elections import NO_ONE, NONE_OF_THEM
from folkmoot.support.name_matching import normalized_name
from folkmoot.support.unicode_forms import normalize
from folkmoot.support.white_space import collapse_spaces
from folkmoot_protocol.council.assembly.elections import ELECTION_RULE
from folkmoot_protocol.council.operations.kinds import Elect
from folkmoot_protocol.counting.elections import BudgetElection
from folkmoot_protocol.ids import parse_operation_id
from folkmoot_protocol.tellers.question_fields import BallotQuestion


def build_ticked_question(
    candidates: Sequence[str], seats: int, people: int, *, for_command: bool = True
) -> BallotQuestion:
    """Build the question of an election in which a candidate needs more yes than no, as on the pages."""
    options = [*candidates, NO_ONE]
    settings = [f"status_quo={NO_ONE}"]
    return parse_question(ELECTION_RULE, options, seats, settings, people, for_command=for_command)


def is_ranking_offered(candidates: int, seats: int, *, asks_communes: bool) -> bool:
    """Return whether a person who starts an election is first offered a ranking, and not ticks.

    Communes share their votes among their members' answers. If each member ticks her favourite among rivals, often
    none of them has more yes than no.
    """
    return asks_communes and candidates > seats


def build_ranked_question(candidates: Sequence[str], seats: int, people: int) -> BallotQuestion:
    """Build the question of an election in which voters rank the candidates, and an option for none of them.

    Whoever a voter leaves out is level with that option, so only a voter who ranks it higher rejects a candidate.
    """
    return parse_question(ELECTION_RULE, [*candidates, NONE_OF_THEM], seats, [f"status_quo={NONE_OF_THEM}"], people)


def can_elect(question: BallotQuestion) -> bool:
    """Return whether a question's rule can choose between people."""
    rule = get_rule(question)
    return not rule.answers and rule.takes is not BudgetElection


def build_election_effect(office: str, offices: Sequence[str], memberships: Sequence[str | None]) -> Elect:
    """Return the effect that gives an office to the winners. Raise `Refused` for a bad name or a repeated candidate.

    offices: the names of those that exist. Their spelling is used, since two spellings would make two offices.
    memberships: the candidate of each option, or None for the option that stands for no one.
    """
    name = normalize("NFC", collapse_spaces(office))
    if not normalized_name(name) or len(name) > 80:
        raise Refused("ballot-election", "The name of the role must be 1 to 80 characters long.")
    if len(set(memberships)) < len(memberships):
        raise Refused("ballot-election", "Two of the options are the same member. Name each member once.")
    if name not in offices:
        name = next((one for one in offices if normalized_name(one) == normalized_name(name)), name)
    return Elect(name, [None if one is None else parse_operation_id(one) for one in memberships])
