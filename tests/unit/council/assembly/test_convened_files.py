"""Tests of what an outsider can verify about elections, further rounds and barred people."""

from itertools import combinations
from typing import Any

import pytest
from msgspec.structs import replace

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.assembly.assembly_file import verify_assembly
from folkmoot_protocol.council.assembly.elections import is_yes_no_election
from folkmoot_protocol.council.assembly.item_ballot import ItemBallot
from folkmoot_protocol.council.voting.ballot_terms import read_effect
from folkmoot_protocol.council.voting.certificate import Certificate
from folkmoot_protocol.ids import digest
from folkmoot_protocol.light_client.log_audit import LogAudit
from folkmoot_protocol.log.operation import decode_envelope
from tests.support.assemblies.assembly_certificates import certify, forge_certificate, sign_again
from tests.support.assemblies.assembly_evidence import build_file, get_refusal_rule
from tests.support.assemblies.convened_evenings import ConvenedEvening

ROUNDS = (
    "-30 10:00 Eve writes rules", "-22 10:00 council appoints Ana Ben",
    "-21 18:00 Ana calls board=election,2,Ben house=ordinary:rules+ discharge=ordinary!Ana,Ben",
    "0 20:05 Ana opens board 5 Dov/Eve/nobody", "0 20:06 Ana,Ben,Cleo vote board Dov", "0 20:06 Dov,Eve,Finn vote board Eve",
    "0 20:05 Ana opens house 5", "0 20:06 Ana,Ben,Cleo,Dov,Eve,Finn vote house no",
    "0 20:05 Ana opens discharge 5", "0 20:06 Ana,Ben vote discharge abstain", "0 20:06 Cleo,Dov vote discharge yes",
    "0 20:14 Eve changes rules", "0 20:15 Ana opens house 5", "0 20:16 Ana,Ben,Cleo,Dov vote house yes",
    "0 20:15 Ana opens board 5 Dov/Eve/nobody", "0 20:16 Ana,Ben,Cleo vote board Dov", "0 20:16 Dov,Eve vote board Eve",
    "0 20:25 Ana opens house 5", "0 20:26 Ana,Ben,Cleo,Dov,Eve vote house yes",
    "0 20:25 Ana opens board 5 Eve/nobody", "0 20:26 Ana,Ben,Cleo,Dov,Eve vote board Eve",
)  # fmt: skip
"""An election in three rounds, a text with two results and one vote that too few attend, and a discharge."""


@pytest.fixture(scope="module")
def evening() -> ConvenedEvening:
    return ConvenedEvening(ROUNDS)


def test_a_complete_file_shows_steps_winners_and_barred_people(evening: ConvenedEvening) -> None:
    findings, member = verify_assembly(build_file(evening, casts=True)), evening.member
    assert (findings.problems, findings.doubts) == ((), ())
    assert [(vote.item, vote.step, vote.winners, vote.adopted, vote.lapsed) for vote in findings.votes] == [
        (0, 0, (), False, ""),
        (0, 1, (member["Dov"],), False, ""),
        (0, 2, (member["Eve"],), False, ""),
        (1, 0, (), False, ""),
        (1, None, (), False, "too few took part"),
        (1, 1, (), True, ""),
        (2, 0, (), False, ""),
    ]
    assert findings.votes[-1].agenda_item.barred == (member["Ana"], member["Ben"])
    assert [vote.agenda_item.kind for vote in findings.votes[2:]] == ["election", "text", "text", "text", "question"]


def test_a_light_client_follows_epochs_with_holds_and_steps(evening: ConvenedEvening) -> None:
    founding, *others = map(decode_envelope, evening["street"].log)
    audit, head = LogAudit(founding), evening.council.head
    assert {audit.take(envelope, is_signed=True) for envelope in others} == {None}
    assert (audit.chain.tip.digest, set(audit.members or ())) == (head.digest, head.members.keys())


def test_no_result_can_be_left_out_unnoticed(evening: ConvenedEvening) -> None:
    file = build_file(evening)
    votes = [vote.certificate.encode() for vote in verify_assembly(file).votes]
    expected = {
        (0,): "later", (1,): "earlier later", (2,): "earlier later", (0, 1): "later", (0, 2): "earlier later", (1, 2): "earlier",
        (3,): "later", (4,): "earlier later", (5,): "earlier", (3, 4): "later", (3, 5): "", (4, 5): "earlier",
    }  # fmt: skip
    for kept in [kept for item in ((0, 1, 2), (3, 4, 5)) for size in (1, 2) for kept in combinations(item, size)]:
        findings = verify_assembly(replace(file, certificates=[votes[index] for index in kept]))
        assert " ".join(doubt.kind for doubt in findings.doubts) == expected[kept], kept
        missing = (f"Item {kept[0] // 3 + 1} had an earlier vote, which is not in the file.",)
        assert findings.problems == (missing if "earlier" in expected[kept] else ())


def test_a_vote_that_too_few_attended_does_not_pass_for_a_result_without_its_epoch(evening: ConvenedEvening) -> None:
    file = build_file(evening)
    (failed,) = [vote.certificate.encode() for vote in verify_assembly(file).votes if vote.lapsed]
    findings = verify_assembly(replace(file, certificates=[failed], epochs=[]))
    assert [doubt.kind for doubt in findings.doubts] == ["unconfirmed", "later"]
    (problem,) = findings.problems
    assert problem.startswith("Item 2 has a result, but the file does not show that it counts.")


def forge_call(evening: ConvenedEvening, good: Certificate, item: dict[str, Any]) -> Certificate:
    """Return a certificate for the first item, signed by all, whose invitation has other fields for that item."""
    assert good.assembly is not None
    first, *others = decode_envelope(good.assembly.call).operation.body["items"]
    call = sign_again(good.assembly.call, evening.people["Ana"].device_seed(), items=[first | item, *others])
    forged = replace(good, assembly=replace(good.assembly, call=call.encode()))
    return forge_certificate(evening, forged, "Ana", call=call.operation.id)


def change_version(evening: ConvenedEvening, good: Certificate, version: str) -> Certificate:
    """Return a certificate, signed by all, whose charter has another version of the rules."""
    charter = {**good.charter, "rules": [version, *good.charter["rules"][1:]]}
    record = encode({**good.fields(), "charter": digest(encode(charter))})
    return forge_certificate(evening, replace(good, charter=charter, record=record), "Ana")


def list_forgeries(evening: ConvenedEvening) -> list[tuple[str, str, Certificate]]:
    """Return certificates that break one rule although all have signed them, each with its fault and that rule."""
    good = certify(evening, "board", casts=False)
    question = decode_envelope(good.opening).operation.body["question"]
    return [
        ("an election without a status quo", "item-question", forge_certificate(evening, good, "Ana", question=question | {"settings": {}})),
        ("more seats than announced", "item-seats", forge_certificate(evening, good, "Ana", question=question | {"seats": 3})),
        ("people who are barred from an election", "call-item", forge_call(evening, good, {"barred": [evening.member["Gil"]]})),
        ("an `assembly.convene` under older rules", "call-rules", change_version(evening, good, "folkmoot/5")),
    ]  # fmt: skip


def test_signatures_do_not_make_up_for_a_broken_rule(evening: ConvenedEvening) -> None:
    assert get_refusal_rule(forge_certificate(evening, certify(evening, "board", casts=False), "Ana")) == ""
    for why, rule, certificate in list_forgeries(evening):
        assert get_refusal_rule(certificate) == rule, why


def test_a_recount_finds_the_votes_of_barred_people(monkeypatch: pytest.MonkeyPatch) -> None:
    story = ["-21 18:00 Ana calls discharge=ordinary!Ana", "0 20:05 Ana opens discharge 5"]
    with monkeypatch.context() as dishonest_tellers:
        dishonest_tellers.setattr(ItemBallot, "is_barred", lambda *_: False)
        evening = ConvenedEvening([*story, "0 20:06 Ana,Ben,Cleo,Dov vote discharge yes"])
    assert get_refusal_rule(certify(evening, "discharge")) == "cast-barred"


def test_an_item_is_not_shown_as_announced_under_unknown_rules(evening: ConvenedEvening) -> None:
    good = certify(evening, "board", casts=False)
    newer = change_version(evening, good, "folkmoot/99")
    (vote,) = verify_assembly(replace(build_file(evening), certificates=[newer.encode()])).votes
    assert (vote.findings.refusal, vote.agenda_item) == (None, None)


def test_only_a_ballot_that_fills_an_office_is_an_election(evening: ConvenedEvening) -> None:
    body = evening.get_ballot("board").body
    assert is_yes_no_election(body.question, read_effect(body.effect))
    assert not is_yes_no_election(body.question, None)
    assert not is_yes_no_election(replace(body.question, rule="schulze-margins/1"), read_effect(body.effect))


def test_a_file_does_not_name_a_winner_who_left_before_the_end() -> None:
    lines = ["0 20:05 Ana opens board 5 Dov/Eve/nobody", "0 20:06 Ana,Ben,Cleo,Dov vote board Dov+Eve"]
    evening = ConvenedEvening(["-21 18:00 Ana calls board=election,2", *lines, "0 20:07 Eve leaves"])
    (vote,) = verify_assembly(build_file(evening)).votes
    assert len(vote.certificate.fields()["result"]["elected"]) == 2
    assert vote.winners == (evening.member["Dov"],)
