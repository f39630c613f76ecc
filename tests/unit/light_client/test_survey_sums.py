"""Tests of a council's certified answers to a survey: what a valid proof shows, and which proofs are refused."""

from dataclasses import replace

import pytest

from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.voting.decision_record import decision_message
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.keys import DECISION_DOMAIN, sign
from folkmoot_protocol.light_client.survey_sums import CertifiedSums, SumProof, SurveyStatements, read_certified_sums
from folkmoot_protocol.log.operation import MAX_PARTS, Content
from folkmoot_protocol.tellers.signatures import pack_signatures
from tests.support.councils.small_councils import World, seed
from tests.support.federations.certified_surveys import CHOICES, SURVEY, prove, run_survey
from tests.support.federations.federations import found_test_commune, pack_seals

__all__ = ["prove"]

PART = Content(b"", b"\x80")


@pytest.fixture(scope="module")
def mill() -> tuple[World, SumProof]:
    return run_survey(*CHOICES)


def get_refusal_rule(council: bytes, proof: SumProof, survey: SurveyStatements = SURVEY) -> str:
    refusal = read_certified_sums(survey, council, proof)
    assert isinstance(refusal, Refusal), refusal
    return refusal.rule


def test_tellers_certify_the_count_of_each_answer(mill: tuple[World, SumProof]) -> None:
    world, proof = mill
    certified = read_certified_sums(SURVEY, world.council.id, proof)
    assert isinstance(certified, CertifiedSums), certified
    assert (certified.people, certified.voted, certified.signed, certified.sums) == (6, 5, 1, ((1, 1, 3), (3, 1, 1)))
    casts = [one.operation.id for one in world.said if one.operation.kind == "ballot.cast"]
    assert [cast for cast in casts if cast in b"".join(proof)] == [], "it does not show who voted"


def test_an_answer_to_another_survey_does_not_count(mill: tuple[World, SumProof]) -> None:
    world, proof = mill
    council = world.council.id
    for other in (
        SURVEY._replace(id=seed("another survey")),
        SURVEY._replace(title="Which of these would be a disaster?"),
        SURVEY._replace(statements=("Bicycles ride free", "The last bus waits")),
    ):
        assert get_refusal_rule(council, proof, other) == "survey-question"
    assert get_refusal_rule(council, proof, SURVEY._replace(statements=("The last bus waits",))) == "survey-sum"
    assert get_refusal_rule(seed("another council"), proof) == "survey-seat"


def test_damaged_proofs_are_refused(mill: tuple[World, SumProof]) -> None:
    world, proof = mill
    council = world.council.id
    record = {**decode(proof.record, MAX_PARTS), "voted": 6}
    assert get_refusal_rule(council, proof._replace(epochs=b"\x00")) == "survey-sum"
    assert get_refusal_rule(council, proof._replace(epochs=encode([[b"", b""]]))) == "survey-sum"
    assert get_refusal_rule(council, proof._replace(epochs=encode([[b"", b"", None]] * 257))) == "trace-epochs"
    assert get_refusal_rule(council, proof._replace(founding=proof.opening)) == "seat-founding"
    assert get_refusal_rule(council, proof._replace(signatures=pack_seals(proof.record))) == "trace-signatures"
    assert get_refusal_rule(council, proof._replace(record=encode(record))) == "trace-signatures"
    assert get_refusal_rule(council, proof._replace(opening=proof.founding)) == "trace-opening"
    signed = encode(record)
    seal = sign(world.teller.seed, DECISION_DOMAIN, decision_message(signed, 0))
    signatures = pack_signatures(0, [(world.teller.key, seal)])
    assert get_refusal_rule(council, proof._replace(record=signed, signatures=signatures)) == "survey-sum"


def test_opening_without_its_title_is_refused(mill: tuple[World, SumProof]) -> None:
    world, proof = mill
    ballot = decode(proof.record, MAX_PARTS)["ballot"]
    bare = next(one.bare().encode() for one in world.said if one.operation.id == ballot)
    assert get_refusal_rule(world.council.id, proof._replace(opening=bare)) == "survey-question"


def test_fewer_than_five_votes_are_not_published() -> None:
    world, proof = run_survey(*CHOICES[:4])
    assert get_refusal_rule(world.council.id, proof) == "survey-sum"


def test_ballot_with_another_rule_or_weights_is_refused() -> None:
    world, proof = run_survey(*(["yes"] * 5), question={"rule": "majority-simple/1"})
    assert get_refusal_rule(world.council.id, proof) == "survey-sum"
    weights = [[member, 2, 1] for member in sorted(world.council.head.members)[:1]]
    world, proof = run_survey(*CHOICES, weights=weights)
    assert get_refusal_rule(world.council.id, proof) == "survey-sum"


def test_valid_survey_operations_are_recorded_and_invalid_ones_have_no_effect() -> None:
    world, (ada, ben, _) = found_test_commune("valley")
    body = {"title": 0, "statements": ["A", "B"], "until": 10**13}
    ask = world.say(ada, "survey.ask", body, texts=("Bus?",))
    council = world.council

    def rule(operation: bytes) -> str | None:
        refusal = council.without_effect.get(operation)
        return None if refusal is None else refusal.rule

    assert (
        rule(world.say(ada, "survey.ask", {**body, "statements": ["A", "A"]}, texts=("Bus?",))) == "survey-statements"
    )
    assert rule(world.say(ben, "survey.end", {"ask": ask}, (ask,))) == "survey-by"
    assert rule(world.say(ada, "survey.end", {"ask": council.id}, (council.id,))) == "survey"
    assert council.surveys.all() == [council.surveys.survey(ask)]
    assert council.surveys.survey(council.id) is None
    parts = {"founding": 0, "epochs": 0, "record": 0, "signatures": 0, "opening": 0}
    envelope = world.draft(ben.device_seed(), "survey.sum", {"ask": ask, "seat": seed("a seat"), **parts}, (ask,), contents=(PART,))  # fmt: skip
    world.insert(envelope)
    world.say(ada, "survey.end", {"ask": ask}, (ask,))
    world.say(ada, "survey.end", {"ask": ask, "back": True}, (ask,))
    (survey,) = council.surveys.all()
    assert (survey.sums, survey.back) == ({seed("a seat"): [envelope.operation.id]}, True)
    assert survey.until == survey.ended < 10**13
    assert replace(survey, ended=None).until == 10**13
