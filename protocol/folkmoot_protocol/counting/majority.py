"""Yes, no or abstain: simple, absolute and qualified majority, with a quorum of participation.

``majority-simple/1``      more yes than no; abstentions only count for the quorum
``majority-absolute/1``    yes from more than half of the whole roll
``majority-qualified/1``   yes from a stated share of yes and no, of all votes cast, or of the roll

The quorum is the share of the roll that has to take part.
A tie fails, unless the threshold of ``majority-qualified/1`` is low enough, such as at least half of yes and no.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Final, Literal

from ..errors import Malformed
from ..text import quote
from .elections import Answer, QuestionElection, Result, Weight
from .thresholds import HALF, Threshold

__all__ = [
    "ADOPTED_RESULT",
    "ANSWERS",
    "Base",
    "MajorityRound",
    "absolute_majority",
    "qualified_majority",
    "simple_majority",
    "tally_answers",
]

ANSWERS: Final = ("yes", "no", "abstain")
ADOPTED_RESULT: Final = (0,)
"""The value of `Result.elected` if a yes-or-no question is adopted. If it is rejected, that field is empty."""

Base = Literal["decided", "cast", "roll"]
"""The total to which a threshold refers: yes and no, all votes cast, or everyone who may vote (the roll)."""


@dataclass(frozen=True, slots=True)
class MajorityRound:
    """The count of a yes-or-no question, which takes a single round.

    ``answers``: the total weight of the votes for each of `ANSWERS`.
    ``cast``, ``roll``: the weight of all votes cast, and of everyone who may vote.
    ``base``: which total the majority refers to: yes and no (``decided``), ``cast`` or ``roll``.
    ``whole``: the weight of that total.
    ``threshold``: the share of ``whole`` that has to vote yes.
    """

    answers: tuple[tuple[Answer, Weight], ...]
    cast: Weight
    roll: Weight
    quorum: Threshold | None
    base: Base
    whole: Weight
    threshold: Threshold
    outcome: Literal["adopted", "rejected", "no quorum"]


def simple_majority(election: QuestionElection, *, quorum: Threshold | None = None) -> Result[MajorityRound]:
    """Count by ``majority-simple/1``: adopted if yes outweighs no."""
    return _count_majority("majority-simple/1", election, HALF, "decided", quorum)


def absolute_majority(election: QuestionElection, *, quorum: Threshold | None = None) -> Result[MajorityRound]:
    """Count by ``majority-absolute/1``: adopted if more than half of the roll votes yes."""
    return _count_majority("majority-absolute/1", election, HALF, "roll", quorum)


def qualified_majority(
    election: QuestionElection, *, threshold: Threshold, base: Base = "decided", quorum: Threshold | None = None
) -> Result[MajorityRound]:
    """Count by ``majority-qualified/1``: adopted if the share of yes in ``base`` meets ``threshold``."""
    return _count_majority("majority-qualified/1", election, threshold, base, quorum)


def tally_answers(election: QuestionElection, answers: tuple[Answer, ...]) -> dict[Answer, Weight]:
    """Add up the weight for each of ``answers``, in their order. Raise `Malformed` if a vote has another answer."""
    sums: dict[Answer, Weight] = dict.fromkeys(answers, 0)
    for weight, answer in election.ballots:
        if answer not in sums:
            raise Malformed("ballot.answer", f"{quote(answer)} is not one of the answers: {', '.join(answers)}.")
        sums[answer] += weight
    return sums


def _count_majority(
    rule: str, election: QuestionElection, threshold: Threshold, base: Base, quorum: Threshold | None
) -> Result[MajorityRound]:
    answers = tally_answers(election, ANSWERS)
    cast = sum(answers.values())
    whole = {"decided": answers["yes"] + answers["no"], "cast": cast, "roll": election.roll}[base]
    outcome: Literal["adopted", "rejected", "no quorum"]
    if quorum is not None and not quorum.met(cast, election.roll):
        outcome = "no quorum"
    elif threshold.met(answers["yes"], whole):
        outcome = "adopted"
    else:
        outcome = "rejected"
    round = MajorityRound(tuple(answers.items()), cast, election.roll, quorum, base, whole, threshold, outcome)
    return Result(rule, ADOPTED_RESULT if outcome == "adopted" else (), (), (round,))
