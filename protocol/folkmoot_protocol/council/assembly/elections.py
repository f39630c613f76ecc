"""The question of an election in which members tick names, and a candidate needs more yes than no.

It is a count by `schulze-winning/1` with a last option that elects no one. That option is the status quo, so candidates
who do not beat it are dropped. Among the others, those with the most ticks win.
"""

from collections.abc import Collection, Sequence
from typing import Any, Final

from ...tellers.ballot_question import BallotQuestion
from ..operations.kinds import Elect

__all__ = ["ELECTION_RULE", "build_election_choice", "build_election_terms", "is_election_choice", "is_yes_no_election"]

ELECTION_RULE: Final = "schulze-winning/1"


def build_election_terms(
    office: str, candidates: Sequence[tuple[str, bytes]], seats: int, none_label: str
) -> dict[str, Any]:
    """Return the fields `question` and `effect` of the operation that opens an election.

    candidates: the name and the membership of each.
    seats: how many can be elected. It is lowered to the number of candidates.
    none_label: the name of the last option, which elects no one.
    """
    question = {
        "rule": ELECTION_RULE,
        "options": [*(name for name, _ in candidates), none_label],
        "seats": max(1, min(seats, len(candidates))),
        "settings": {"status_quo": len(candidates)},
    }
    return {"question": question, "effect": Elect(office, [*(member for _, member in candidates), None]).data()}


def build_election_choice(candidates: int, ticked: Collection[int]) -> list[list[int]]:
    """Return the choice that says yes to the options `ticked` and no to all other candidates. An abstention is `[]`.

    candidates: their number, without the option that elects no one.
    """
    tiers = sorted(set(ticked)), [candidates], [option for option in range(candidates) if option not in ticked]
    return [tier for tier in tiers if tier]


def is_election_choice(candidates: int, ranking: Sequence[Sequence[int]]) -> bool:
    """Return whether a valid ranking abstains, or only says yes or no to each candidate, in any order within a tier."""
    tiers = [sorted(tier) for tier in ranking]
    return not tiers or tiers == build_election_choice(candidates, set(tiers[0]) - {candidates})


def is_yes_no_election(question: BallotQuestion, effect: object) -> bool:
    """Return whether a ballot has the question and the effect that `build_election_terms` builds."""
    if question.rule != ELECTION_RULE or not isinstance(effect, Elect):
        return False
    *people, last = effect.candidates
    return last is None and None not in people and question.settings == {"status_quo": len(people)}
