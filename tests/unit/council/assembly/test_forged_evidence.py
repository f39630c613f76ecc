"""Tests of an assembly's proofs in which the chair or a sole teller has signed something that does not fit."""

import pytest
from msgspec.structs import replace

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.assembly.assembly_file import verify_assembly
from folkmoot_protocol.council.assembly.evidence import ONLY_VOTE, check_evidence
from folkmoot_protocol.council.charter import parse_charter
from folkmoot_protocol.council.epoch.signatures import pack_signatures, sign_epoch
from folkmoot_protocol.council.operations.kinds import parse_body
from folkmoot_protocol.ids import digest
from folkmoot_protocol.log.operation import decode_envelope
from tests.support.assemblies.assembly_certificates import certify, sign_again
from tests.support.assemblies.assembly_evidence import STRANGER, build_file, check_changed_evidence
from tests.support.assemblies.convened_evenings import ConvenedEvening
from tests.support.councils.small_councils import broken_rule, public_key

LINES = (
    "-30 10:00 Eve writes rules",
    "-21 18:00 Ana calls house=ordinary:rules+ board=election",
    "-20 10:00 Eve changes rules",
    "0 20:05 Ana opens house 5",
    "0 20:05 Ana opens board 5 Dov/nobody",
    "0 20:06 Ana,Ben,Cleo,Dov,Eve vote house yes",
)
"""A changed text is adopted, and an election misses its quorum."""


@pytest.fixture(scope="module")
def evening():
    return ConvenedEvening(LINES)


@pytest.fixture
def good(evening):
    return certify(evening, "house", casts=False)


def test_a_changed_text_is_not_reported_as_announced(good):
    findings = check_changed_evidence(good, good.assembly, good.tellers)
    assert "It also announced this text." not in findings.proved
    assert any("a later version" in line for line in findings.unproved)


def test_the_invitation_must_be_of_this_council_which_must_have_assemblies(good):
    opening = decode_envelope(good.opening)
    body = parse_body(opening.operation)
    charter = parse_charter(good.charter)
    foreign = replace(opening, operation=replace(opening.operation, council=STRANGER))
    for terms in ((foreign, body, charter), (opening, body, replace(charter, assembly=None))):
        assert broken_rule(check_evidence(good.assembly, *terms, good.tellers)) == "certificate-call"


def test_the_named_operation_must_be_an_invitation_with_a_title_for_each_item(good):
    items = decode_envelope(good.assembly.call).operation.body["items"]
    untitled = sign_again(good.assembly.call, bytes(32), items=items * 2)
    for call, rule in ((untitled, "item-agenda"), (decode_envelope(good.opening), "certificate-call")):
        evidence = replace(good.assembly, call=call.encode())
        assert broken_rule(check_changed_evidence(good, evidence, good.tellers, call=call.operation.id)) == rule


def test_only_a_confirmation_of_this_invitation_proves_the_notice(evening, good):
    elsewhere = sign_again(good.assembly.noticed[0], evening["t0"].seed, call=STRANGER)
    for envelope in (elsewhere, decode_envelope(good.opening)):
        evidence = replace(good.assembly, noticed=[envelope.encode()])
        findings = check_changed_evidence(good, evidence, good.tellers, noticed=[envelope.operation.id])
        assert broken_rule(findings) == "certificate-notice"


def test_only_its_epoch_shows_that_a_vote_was_the_only_one(evening):
    file = build_file(evening)
    assert ONLY_VOTE not in verify_assembly(file).votes[0].findings.unproved
    findings = verify_assembly(replace(file, epochs=[]))
    assert ONLY_VOTE in findings.votes[0].findings.unproved
    assert [doubt.item for doubt in findings.doubts if doubt.kind == "unconfirmed"] == [0]


def test_nothing_of_a_refused_certificate_counts_as_verified(evening, good):
    file = replace(build_file(evening), certificates=[replace(good, signatures=[]).encode()])
    assert verify_assembly(file).verified == replace(file, certificates=[], epochs=[])


def verify_with_effect(evening, certificate, **effect):
    """Return the findings for a vote whose entry in a signed epoch has these fields."""
    seed = evening["t0"].seed
    record = encode({"effects": [{"record": digest(certificate.record), **effect}]})
    signatures = pack_signatures(0, [(public_key(seed), sign_epoch(seed, digest(record)))])
    file = replace(build_file(evening), certificates=[certificate.encode()], epochs=[(record, signatures)])
    (vote,) = verify_assembly(file).votes
    assert vote.is_applied
    return vote


def test_a_decision_that_waits_for_member_councils_is_reported_as_referred(evening, good):
    assert not verify_with_effect(evening, good, kind="adopt").is_referred
    assert verify_with_effect(evening, good, kind="adopt", referred=True).is_referred
    assert verify_with_effect(evening, good, kind="referred").is_referred


def test_someone_in_office_is_no_winner_unless_the_vote_elected_them(evening, good):
    for certificate in (good, certify(evening, "board", casts=False)):
        assert verify_with_effect(evening, certificate, members=[evening.member["Dov"]]).winners == ()
