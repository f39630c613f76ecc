"""Consent: agree, abstain, disagree or block. The charter determines what a block means.

``consent/1``. The meanings of a block:

``stops``      a single block stops the proposal
``share``      blocks stop it once they meet ``block_threshold`` of all votes cast
``refers``     a single block sends it back with the blockers' reasons: neither adopted nor rejected
``disagrees``  a block weighs like a disagreement

If no block prevents it, the proposal is adopted if those who agree meet the threshold among
all who agree, disagree or block. Those who abstain do not count.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Final, Literal

from ..errors import Malformed
from .elections import Answer, QuestionElection, Result, Weight
from .majority import ADOPTED_RESULT, tally_answers
from .thresholds import HALF, Threshold

__all__ = ["ANSWERS", "Block", "ConsentRound", "consent"]

ANSWERS: Final = ("agree", "abstain", "disagree", "block")

Block = Literal["stops", "share", "refers", "disagrees"]


@dataclass(frozen=True, slots=True)
class ConsentRound:
    """The only round of a question decided by consent: the weight of each of `ANSWERS`, the conditions that applied,
    and the outcome.

    ``whole`` is the weight of all who agree, disagree or block, and ``threshold`` is the share of it that has to agree.
    ``outcome`` is ``adopted``, ``rejected``, ``blocked``, ``referred`` or ``no quorum``.
    """

    answers: tuple[tuple[Answer, Weight], ...]
    cast: Weight
    roll: Weight
    quorum: Threshold | None
    block: Block
    block_threshold: Threshold | None
    whole: Weight
    threshold: Threshold
    outcome: Literal["adopted", "rejected", "blocked", "referred", "no quorum"]


def consent(
    election: QuestionElection,
    *,
    block: Block = "stops",
    block_threshold: Threshold | None = None,
    threshold: Threshold = HALF,
    quorum: Threshold | None = None,
) -> Result[ConsentRound]:
    """Count a question by ``consent/1``: it is adopted if enough voters agree and no block prevents it.

    block: the effect of a block. It stops the proposal (``stops``), stops it if enough voters block (``share``), sends
        it back (``refers``), or weighs like a disagreement (``disagrees``).
    block_threshold: required for ``share``, and not allowed otherwise.
    threshold: the share that has to agree, among those who agree, disagree or block.
    quorum: the share of the eligible voters that has to take part.
    """
    if (block == "share") != (block_threshold is not None):
        raise Malformed("consent.block", "Set a threshold for blocks if, and only if, their meaning is `share`.")
    answers = tally_answers(election, ANSWERS)
    cast = sum(answers.values())
    blocks = answers["block"]
    whole = cast - answers["abstain"]
    outcome: Literal["adopted", "rejected", "blocked", "referred", "no quorum"]
    if quorum is not None and not quorum.met(cast, election.roll):
        outcome = "no quorum"
    elif (block == "stops" and blocks > 0) or (block_threshold is not None and block_threshold.met(blocks, cast)):
        outcome = "blocked"
    elif block == "refers" and blocks > 0:
        outcome = "referred"
    elif threshold.met(answers["agree"], whole):
        outcome = "adopted"
    else:
        outcome = "rejected"
    round = ConsentRound(
        tuple(answers.items()), cast, election.roll, quorum, block, block_threshold, whole, threshold, outcome
    )
    return Result("consent/1", ADOPTED_RESULT if outcome == "adopted" else (), (), (round,))
