"""Elections in which voters tick the candidates whom they want, and a candidate needs more yes than no.

In the log, such an election is counted by Schulze's method, with a last option that stands for no one and is the status
quo. A vote ranks the ticked candidates above that option, and all others below it. An empty ranking abstains.
"""

from collections.abc import Mapping, Sequence
from fractions import Fraction
from typing import Any, ClassVar, Final, NamedTuple

from folkmoot_protocol.tellers.question_fields import BallotQuestion

NO_ONE: Final = "No one"
"""The name of the last option outside assemblies, which tells such an election from one in which voters rank."""
NONE_OF_THEM: Final = "None of them"
"""The name of the last option in the ranked elections that pages and commands offer."""


class TickedElection(BallotQuestion, frozen=True):
    """The question of an election in which voters tick candidates."""

    election: ClassVar[bool] = True


class CandidateVotes(NamedTuple):
    """The votes for and against one candidate. option: the candidate's index in the question."""

    option: int
    yes: Fraction
    no: Fraction


def is_election(question: object) -> bool:
    """Return whether a question is a `TickedElection`, or the API's answer about one."""
    return getattr(question, "election", False)


def read_ticks(choice: Sequence[Sequence[int]], options: int) -> list[int] | None:
    """Return the candidates whom a vote ticks. None for an abstention, and for a ranking that ticks cannot express.

    options: their number, with the one for no one.
    """
    from folkmoot_protocol.council.assembly.elections import is_election_choice

    return sorted(set(choice[0]) - {options - 1}) if choice and is_election_choice(options - 1, choice) else None


def count_ticks(result: Mapping[str, Any] | None) -> list[CandidateVotes]:
    """Return each candidate's votes in an election's signed result, the winners first and then by yes votes.

    Empty if the result has no figures.
    """
    wins = ((result or {}).get("rounds") or [{}])[0].get("pairwise")
    if result is None or not wins:
        return []
    votes = [CandidateVotes(one, Fraction(row[-1]), Fraction(wins[-1][one])) for one, row in enumerate(wins[:-1])]
    return sorted(votes, key=lambda one: (one.option not in result["elected"], -one.yes))
