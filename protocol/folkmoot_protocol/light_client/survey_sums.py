"""Verify how the members of another council answered a survey, from the totals that its tellers signed.

The totals come from an ordinary ballot there. Its question names the survey, so that no older ballot can answer it.
"""

from dataclasses import dataclass
from typing import Any, Final, NamedTuple

import msgspec

from ..codec import decode
from ..errors import Malformed, Refusal
from ..ids import format_operation_id
from ..log.operation import MAX_PARTS, Envelope
from .trace_leg import MAX_EPOCHS, TraceLeg, read_signed_decision, read_traced_council

__all__ = [
    "MIN_VOTES",
    "CertifiedSums",
    "SumProof",
    "SurveyStatements",
    "TellerSet",
    "build_survey_question",
    "matches_survey",
    "read_certified_sums",
]

MIN_VOTES: Final = 5
"""The lowest number of votes that are published as sums, so that no one's answer can be guessed."""
_BEST_GRADE: Final = 2
"""The best grade, for "yes". 1 stands for "if need be", and 0 for "no" or no answer."""

TellerSet = tuple[str, tuple[tuple[bytes, bytes], ...]]
"""A council's tellers at some time: their profile, and the key and node of each."""


class SurveyStatements(NamedTuple):
    """What a council asks the people in its member councils in a survey: a title, and statements to agree with or not.

    id: the id of the `survey.ask` operation that started the survey.
    statements: sentences such as "Bicycles ride free".
    """

    id: bytes
    title: str
    statements: tuple[str, ...]


class SumProof(NamedTuple):
    """The attachments of a `survey.sum`, which prove how the members of a council answered a survey.

    founding, epochs: that council's founding operation and epochs, which show who its tellers are.
    record, signatures: the result of its ballot, and the tellers' signatures of it.
    opening: the operation that opened the ballot, which shows the question.
    """

    founding: bytes
    epochs: bytes
    record: bytes
    signatures: bytes
    opening: bytes


@dataclass(frozen=True, slots=True)
class CertifiedSums:
    """The verified totals of how one council's members answered a survey.

    ballot: the id of the ballot in which they answered.
    people, voted: how many members were asked, and how many answered.
    signed: how many tellers signed the result.
    sums: for each statement of the survey, how many said "no", "if need be" and "yes".
    vouching: the tellers that signed, and the earlier ones that handed over to them. A replacement by members ends
        this line. Former tellers can sign anything, so a reader has to know one of these as the council's tellers.
    """

    council: bytes
    ballot: bytes
    people: int
    voted: int
    signed: int
    sums: tuple[tuple[int, int, int], ...]
    vouching: frozenset[TellerSet] = frozenset()


def build_survey_question(survey: SurveyStatements) -> dict[str, Any]:
    """Return the question, as plain data, that a council's ballot has to ask for its result to count as the answer to
    this survey.
    """
    return {
        "rule": "majority-judgement/1",
        "options": list(survey.statements),
        "seats": len(survey.statements),
        "settings": {"best": _BEST_GRADE, "classes": [format_operation_id(survey.id)]},
    }


def read_certified_sums(survey: SurveyStatements, council: bytes, proof: SumProof) -> CertifiedSums | Refusal:
    """Verify another council's signed result for a survey, and return its totals for each statement, or a refusal.

    council: the id of the council that has to have given these answers.
    proof: the attachments of the `survey.sum` operation that publishes the result.
    """
    try:
        epochs = msgspec.convert(
            decode(proof.epochs, MAX_PARTS),
            list[tuple[bytes, bytes, bytes | None]],
            strict=True,
            builtin_types=(bytes,),
        )
        result = decode(proof.record, MAX_PARTS)
    except (Malformed, msgspec.ValidationError):
        return Refusal("survey-sum", "this is not the result of a ballot.")
    if len(epochs) > MAX_EPOCHS:
        return Refusal("trace-epochs", "there are too many epochs.")
    traced = read_traced_council(TraceLeg(proof.founding, epochs, None, None))
    if isinstance(traced, Refusal):
        return traced
    if traced.council != council:
        return Refusal("survey-seat", "this is not the council that has the seat.")
    verified = read_signed_decision(traced, proof.record, proof.signatures, proof.opening)
    if isinstance(verified, Refusal):
        return verified
    decision, opening, signer_count = verified
    sums = _read_sums(result, len(survey.statements))
    if decision.voted < MIN_VOTES or sums is None or any(sum(row) != decision.voted for row in sums):
        return Refusal("survey-sum", "this is not the result of at least five votes that all had the same weight.")
    if not matches_survey(opening, survey):
        return Refusal("survey-question", "the council's ballot does not match this survey.")
    links = [link for link in traced.links if link.number <= decision.epoch]
    first = max((index for index, link in enumerate(links) if link.by_members), default=0)
    vouching = frozenset((link.profile, link.tellers) for link in links[first:])
    return CertifiedSums(
        traced.council, opening.operation.id, decision.people, decision.voted, signer_count, sums, vouching
    )


class _Round(msgspec.Struct, frozen=True):
    grades: list[tuple[int, int, int]]


class _Result(msgspec.Struct, frozen=True):
    rounds: list[_Round]


class _Record(msgspec.Struct, frozen=True):
    """The signed result of a ballot that can answer a survey: all votes had the same weight.

    Decoding fails if `equal`, `weights`, `classes` or `committee` is set, as in a ballot with weighted votes, one that
    is counted by classes of members, or a committee's.
    """

    result: _Result
    equal: None = None
    weights: None = None
    classes: None = None
    committee: None = None


def _read_sums(record: Any, statements: int) -> tuple[tuple[int, int, int], ...] | None:
    """Return the totals `(no, if need be, yes)` for each statement of a survey, or None if `record` lacks them.

    record: the signed result of the ballot in which members answered.
    statements: the number of statements in the survey.
    """
    try:
        rounds = msgspec.convert(record, _Record, strict=True, builtin_types=(bytes,)).result.rounds
    except msgspec.ValidationError:
        return None
    return tuple(rounds[0].grades) if len(rounds) == 1 and len(rounds[0].grades) == statements else None


def matches_survey(opening: Envelope, survey: SurveyStatements) -> bool:
    """Return whether a ballot asks the council exactly what the survey asks, under its title, and nothing else.

    opening: the operation that opened the ballot.
    """
    body = opening.operation.body
    return (
        body.get("effect") is None
        and body.get("question") == build_survey_question(survey)
        and opening.find_content("title") == survey.title.encode()
    )
