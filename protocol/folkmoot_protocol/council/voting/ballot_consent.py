"""Read from a certified ballot who stands behind its result, for the door of the epoch that absorbs it."""

from collections.abc import Iterable, Mapping, Sequence
from fractions import Fraction
from typing import Any

from ...counting.elections import ApprovalElection, ScoreElection
from ...counting.rules import CountingRule
from ...ids import Membership
from ..epoch.branch import BranchEpoch
from ..epoch.consent import Consent
from ..federation.seat_votes import list_weighted_votes
from ..operations.ballot_effects import read_effect
from ..operations.kinds import Elect
from ..operations.seats import ElectDelegates
from .ballot import Ballot, VerifiedDecision
from .decision_record import build_anonymous_casts, read_decision

__all__ = ["read_consent"]


def read_consent(ballot: Ballot, certified: VerifiedDecision, link: BranchEpoch) -> Consent:
    """Return who was asked, voted and agreed, by their memberships at `link`, the epoch of the certificate."""

    def rename(people: Iterable[bytes]) -> list[Membership]:
        return [*map(Membership, people if ballot.comings is None else ballot.comings.present(people, link))]

    record = read_decision(certified.record)
    effect = read_effect(ballot.body.effect)
    instance = ballot.instances[record["instance"]]
    casts = ballot.counted(instance, record["value"])
    terms = ballot.terms(instance, record["value"])
    if ballot.drawn:
        pool = filter(None, effect.candidates) if isinstance(effect, Elect) else terms.roll
        return Consent("lot", asked=frozenset(rename(pool)))
    votes = build_anonymous_casts(ballot.choices(certified) or ()) if ballot.secret else casts
    in_favour = [cast for cast in votes if cast.choice in ("yes", "agree")]
    signed = casts if ballot.secret else in_favour
    backing: dict[bytes, Fraction] | None = None
    if isinstance(effect, Elect | ElectDelegates) and isinstance(terms.rule, CountingRule):
        weights: Mapping[Any, Fraction] = {} if terms.stated else terms.weights
        weighted = [vote for cast in votes for vote in list_weighted_votes(cast, weights.get(cast.voter, Fraction(1)))]
        if isinstance(effect, Elect):
            names: list[bytes | None] = [member and rename([member])[0] for member in effect.candidates]
        else:
            names = [None if delegate is None else delegate.person for delegate in effect.candidates]
        backing = _count_backing(terms.rule.takes, names, weighted)
    return Consent(
        way="ballot" if ballot.assembly is None else "assembly",
        signers={ballot.whose(cast): cast.device for cast in signed},
        unknown_others=len(signed) - len(in_favour),
        asked=frozenset(rename(terms.roll)),
        voted=frozenset(rename(cast.voter for cast in casts)),
        backing=backing,
        seats=ballot.body.question.seats,
    )


def _count_backing(
    takes: type, candidates: Sequence[bytes | None], votes: Iterable[tuple[Fraction | int, Any]]
) -> dict[bytes, Fraction]:
    """Map each candidate to the share of the votes that is for her, or to 0 if as many are for no candidate.

    If an option stands for no one, a blank vote abstains. Otherwise it is the only way to reject everyone.

    votes: the weight and the choice of each.
    """
    no_one = [option for option, candidate in enumerate(candidates) if candidate is None]
    backing = [Fraction(0)] * len(candidates)
    total = rejecting = Fraction(0)
    for weight, choice in votes:
        marks = _read_marks(takes, choice, len(candidates))
        if no_one and not marks:
            continue
        bar = max((marks.get(option, 0) for option in no_one), default=0)
        backed = [option for option, mark in marks.items() if mark > bar]
        for option in backed:
            backing[option] += weight
        total += weight
        if not backed:
            rejecting += weight
    return {
        candidate: weight / total if weight > rejecting else Fraction(0)
        for candidate, weight in zip(candidates, backing, strict=True)
        if candidate is not None
    }


def _read_marks(takes: type, choice: Any, options: int) -> dict[int, int]:
    """Return a positive number for each option that a vote approves, grades above 0 or ranks. Higher is better."""
    if not choice:
        return {}
    if takes is ApprovalElection:
        return dict.fromkeys(choice, 1)
    if takes is ScoreElection:
        return {option: grade for option, grade in enumerate(choice) if grade}
    if len(choice) > 1 and sum(map(len, choice)) == options:
        choice = choice[:-1]  # Ranking an option last says the same as leaving it out.
    return {option: len(choice) - rank for rank, tier in enumerate(choice) for option in tier}
