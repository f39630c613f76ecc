"""Tests of what an outsider can verify offline from the certificates of an assembly."""

from typing import Any

import msgspec
import pytest

from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.assembly.assembly_file import is_assembly_file, read_assembly_file, verify_assembly
from folkmoot_protocol.council.assembly.evidence import EvidenceFindings
from folkmoot_protocol.council.epoch.signatures import pack_signatures, sign_epoch
from folkmoot_protocol.council.voting.certificate import read_certificate, verify_certificate
from folkmoot_protocol.council.voting.certificate_voters import count_unasked_votes
from folkmoot_protocol.council.voting.decision_record import decision_message, read_decision
from folkmoot_protocol.errors import Malformed, Refusal
from folkmoot_protocol.ids import digest
from folkmoot_protocol.keys import DECISION_DOMAIN, sign
from folkmoot_protocol.log.operation import Content, Draft, decode_envelope
from tests.support.assemblies.assembly_certificates import certify, forge_certificate, make_lookup, sign_again
from tests.support.assemblies.assembly_evenings import DAY, AssemblyEvening, describe_result
from tests.support.assemblies.assembly_evidence import STRANGER, build_file, check_changed_evidence, get_refusal_rule
from tests.support.councils.small_councils import broken_rule, public_key

LINES = [
    "-30 10:00 Eve writes rules",
    "-21 18:00 Ana calls accounts=ordinary house=ordinary:rules laws=statutes:rules+",
    "-2 10:00 Olga gives Ben",
    "0 20:05 Ana opens accounts 5",
    "0 20:05 Gil opens house 5",
    "0 20:06 Ana,Ben,Cleo vote accounts yes",
    "0 20:07 Ben votes accounts no for Olga",
    "0 20:07 Ana,Ben,Cleo,Dov vote house yes",
]


@pytest.fixture(scope="module")
def evening() -> AssemblyEvening:
    return AssemblyEvening(LINES, "3-absence")


def remove_signature(envelope: bytes) -> bytes:
    """Return an encoded operation with the same id, and a signature that is not valid."""
    header, _, contents = decode(envelope, len(envelope))
    return encode([header, bytes(64), contents])


@pytest.mark.parametrize("casts", [True, False])
def test_a_certificate_shows_that_the_vote_was_announced(evening: AssemblyEvening, casts: bool) -> None:
    certificate = read_certificate(certify(evening, "house", casts=casts).encode())
    findings = verify_certificate(certificate, frozenset(certificate.tellers))
    assert findings.refusal is None
    assert "The agenda announced this vote as item 2, with the same title and the same majority." in findings.proved
    assert "It also announced this text." in findings.proved
    assert "The counting computers had the invitation in time, with all its words." in findings.proved
    assert any("counted again" in line for line in findings.proved) is casts


def test_a_file_is_refused_if_it_does_not_prove_the_announcement(evening: AssemblyEvening) -> None:
    good = certify(evening, "accounts", casts=False)
    shown = good.assembly
    assert shown is not None
    other = make_lookup(evening)(evening.votes["house"][0]).bare().encode()
    teller = evening["t0"].seed
    assert teller is not None
    late = sign_again(shown.noticed[0], teller, time=evening.now)
    rows: list[tuple[str, Any]] = [
        ("certificate-call", None),
        ("certificate-call", msgspec.structs.replace(shown, call=remove_signature(shown.call))),
        ("certificate-call", msgspec.structs.replace(shown, call=other)),
        ("certificate-call", msgspec.structs.replace(shown, call=sign_again(shown.call, bytes(32)).encode())),
        ("certificate-notice", msgspec.structs.replace(shown, noticed=shown.noticed[:1])),
        ("certificate-notice", msgspec.structs.replace(shown, noticed=[late.encode(), *shown.noticed[1:]])),
    ]
    for expected, changed in rows:
        assert get_refusal_rule(msgspec.structs.replace(good, assembly=changed)) == expected
    whole = certify(evening, "accounts")
    assert whole.assembly is not None
    assert whole.assembly.gives
    stranger = sign_again(whole.assembly.gives[0], bytes(32)).encode()
    unsigned = remove_signature(whole.assembly.gives[0])
    elsewhere = sign_again(whole.assembly.gives[0], evening.people["Olga"].device_seed(), call=STRANGER).encode()
    for give, expected in (
        (other, "certificate-proxy"),
        (unsigned, "certificate-proxy"),
        (elsewhere, "certificate-proxy"),
        (stranger, "certificate-missing"),
    ):
        changed = msgspec.structs.replace(whole.assembly, gives=[give])
        assert get_refusal_rule(msgspec.structs.replace(whole, assembly=changed)) == expected


def test_only_a_quorum_of_these_tellers_proves_the_notice(evening: AssemblyEvening) -> None:
    good = certify(evening, "accounts", casts=False)
    first, *others = good.assembly.noticed
    for noticed, expected in (
        ([first], "item-notice"),
        ([first, first], "certificate-notice"),
        ([remove_signature(first), *others], "certificate-notice"),
    ):
        evidence = msgspec.structs.replace(good.assembly, noticed=noticed)
        named = [decode_envelope(one).operation.id for one in noticed]
        assert broken_rule(check_changed_evidence(good, evidence, good.tellers, noticed=named)) == expected
    findings = check_changed_evidence(good, good.assembly, [STRANGER])
    assert not any("in time" in line for line in findings.proved)
    assert any("in time" in line for line in findings.unproved)


def test_a_second_call_needs_the_first_vote() -> None:
    lines = ["0 20:05 Ana opens accounts 5", "0 20:06 Ana votes accounts yes", "0 20:15 Ana opens accounts 30 again"]
    evening = AssemblyEvening([*LINES[:2], "0 20:05 Gil opens house 5", *lines, "0 20:16 Ana votes accounts yes"])
    good, house = certify(evening, "accounts"), certify(evening, "house")
    assert get_refusal_rule(good) == ""
    assert good.assembly is not None
    assert good.assembly.first is not None
    certificate, opening = good.assembly.first
    for first in (None, (opening, opening), (certificate, house.opening)):
        changed = msgspec.structs.replace(good.assembly, first=first)
        assert get_refusal_rule(msgspec.structs.replace(good, assembly=changed)) == "certificate-first"
    assert isinstance(check_changed_evidence(good, good.assembly, good.tellers), EvidenceFindings)
    assert broken_rule(check_changed_evidence(good, good.assembly, [STRANGER])) == "certificate-first"
    assert broken_rule(check_changed_evidence(good, good.assembly, good.tellers, again=STRANGER)) == "certificate-first"

    true = decode_envelope(certificate)
    record = true.contents[true.operation.body["record"]]
    unsigned = Content(b"", pack_signatures(0, [(key, bytes(64)) for key in good.tellers]))
    body = {**true.operation.body, "record": 0, "signatures": 1}
    forged = Draft(true.operation.council, STRANGER, 1, (STRANGER,), 0, "teller.certify", body, (record, unsigned))
    envelope = forged.signed(bytes(32))
    evidence = msgspec.structs.replace(good.assembly, first=(envelope.encode(), opening))
    findings = check_changed_evidence(good, evidence, good.tellers, again=envelope.operation.id)
    assert broken_rule(findings) == "certificate-first"

    invitation = decode_envelope(good.assembly.call)
    other = Content(b"", encode({**read_decision(record.data), "ballot": invitation.operation.id}))
    no_item = Draft(forged.council, STRANGER, 1, (STRANGER,), 0, "teller.certify", body, (other, unsigned))
    for named, first in ((invitation, opening), (no_item.signed(bytes(32)), invitation.encode())):
        evidence = msgspec.structs.replace(good.assembly, first=(named.encode(), first))
        findings = check_changed_evidence(good, evidence, good.tellers, again=named.operation.id)
        assert broken_rule(findings) == "certificate-first"

    for call, is_refused in ((evening.call, False), (STRANGER, True)):
        first = sign_again(opening, evening.people["Ana"].device_seed(), ("accounts",), call=call)
        data = encode({**read_decision(record.data), "ballot": first.operation.id})
        signature = sign(evening["t0"].seed, DECISION_DOMAIN, decision_message(data, 0))
        parts = (Content(b"", data), Content(b"", pack_signatures(0, [(good.tellers[0], signature)])))
        envelope = Draft(forged.council, STRANGER, 1, (STRANGER,), 0, "teller.certify", body, parts).signed(bytes(32))
        evidence = msgspec.structs.replace(good.assembly, first=(envelope.encode(), first.encode()))
        findings = check_changed_evidence(good, evidence, good.tellers, again=envelope.operation.id)
        assert isinstance(findings, Refusal) is is_refused


@pytest.mark.parametrize(
    ("title", "late", "refused"), [("", 0, ""), ("Sell the house", 0, "item-title"), ("", 8 * DAY, "item-notice")]
)
def test_a_forged_title_or_late_notice_is_reported(
    evening: AssemblyEvening, title: str, late: int, refused: str
) -> None:
    forged = forge_certificate(evening, certify(evening, "accounts", casts=False), "Ana", title, late)
    assert get_refusal_rule(forged) == refused
    problems = verify_assembly(msgspec.structs.replace(build_file(evening), certificates=[forged.encode()])).problems
    assert [problem.partition(":")[0] for problem in problems] == ["Item 1"] * bool(refused)


def test_a_vote_outside_the_agenda_is_refused(evening: AssemblyEvening) -> None:
    assert (
        get_refusal_rule(forge_certificate(evening, certify(evening, "accounts", casts=False), "Ana", item=3))
        == "item-agenda"
    )


def test_the_file_of_an_assembly_has_all_votes(evening: AssemblyEvening) -> None:
    for casts in (True, False):
        data = build_file(evening, casts=casts).encode()
        assert is_assembly_file(data)
        file = read_assembly_file(data)
        findings = verify_assembly(file)
        assert findings.problems == ()
        assert [(vote.item, vote.lapsed, vote.findings.refusal) for vote in findings.votes] == [
            (0, "", None),
            (1, "", None),
        ]


def test_a_malformed_assembly_file_is_refused(evening: AssemblyEvening) -> None:
    good, vote = build_file(evening), certify(evening, "accounts")
    assert not is_assembly_file(vote.encode())
    assert vote.assembly is not None
    other_vote = msgspec.structs.replace(vote, opening=vote.assembly.call)
    seeds = [one.seed for one in evening.all.values() if one.seed is not None]
    record = encode({"effects": 1})
    signatures = [(public_key(seed), sign_epoch(seed, digest(record))) for seed in seeds]
    fields = decode(good.encode(), 1 << 24)
    for changed in (
        {"more": 1},
        {"version": 2},
        {"sort": "x"},
        {"certificates": [b"x"]},
        {"certificates": good.certificates[:1] * 2},
        {"certificates": [other_vote.encode()]},
        {"epochs": [[record, pack_signatures(0, signatures)]]},
    ):
        with pytest.raises(Malformed):
            verify_assembly(read_assembly_file(encode({**fields, **changed})))
    other = AssemblyEvening(
        [*LINES[:3], "0 20:05 Ana opens accounts 5", "0 20:06 Ana,Ben,Cleo,Dov vote accounts yes"], "3-absence", 1
    )
    with pytest.raises(Malformed, match="different assemblies"):
        verify_assembly(
            msgspec.structs.replace(good, certificates=[*good.certificates, *build_file(other).certificates])
        )


def test_a_second_vote_on_an_item_is_reported() -> None:
    """Two chairs open the item at once. Each vote reaches another teller first, so that both are accepted."""
    lines = [
        LINES[0], "-21 18:00 Ana calls accounts=ordinary", "-1 10:00 T3 sleeps", "0 20:05 Ana opens accounts 6 ~T1", "0 20:05 Gil opens accounts 6 ~T2",
        "0 20:07 Ana,Ben,Cleo,Dov vote accounts yes", "0 23:00 T3 wakes",
    ]  # fmt: skip
    evening = AssemblyEvening(lines, "3-absence")
    results = sorted(describe_result(evening.council, ballot) for ballot in evening.votes["accounts"])
    assert results == ["adopted 4:0", "the item was decided already"]
    findings = verify_assembly(build_file(evening))
    assert sorted(vote.lapsed for vote in findings.votes) == ["", "the item was decided already"]
    (problem,) = findings.problems
    assert problem == "Item 1 was decided by two votes. The council's epochs show that only one of them counts."
    file, tellers = build_file(evening), findings.votes[0].certificate.tellers
    strangers = [bytes([number]) * 32 for number in range(3)]
    for forge in (
        lambda record: [],
        lambda record: [(key, bytes(64)) for key in tellers],
        lambda record: [(public_key(seed), sign_epoch(seed, digest(record), 0)) for seed in strangers],
    ):
        forged = [(record, pack_signatures(0, forge(record))) for record, _ in file.epochs]
        (problem,) = verify_assembly(msgspec.structs.replace(file, epochs=forged)).problems
        assert problem == "Item 1 was decided by two votes. The file does not show which of them counts."

    (void,) = [vote.certificate.encode() for vote in findings.votes if vote.lapsed]
    alone = msgspec.structs.replace(build_file(evening), certificates=[void])
    assert verify_assembly(alone).problems == ("Item 1 was decided by an earlier vote, which is not in the file.",)
    (problem,) = verify_assembly(msgspec.structs.replace(alone, epochs=[])).problems
    assert problem.startswith("Item 1 has a result, but the file does not show that it counts.")
    assert verify_assembly(msgspec.structs.replace(alone, certificates=[])).problems == ("The file has no votes.",)


def test_a_proxys_vote_without_a_valid_proof_is_not_chosen(evening: AssemblyEvening) -> None:
    """A single teller can list a secret vote, which could be a copy of someone else's."""
    ballot = evening.get_ballot("accounts")
    listed = {*ballot.list_votes(), *ballot.proxies.kept}
    assert len(ballot.choose(listed, ballot.roll, lambda id: True)) == 4
    assert len(ballot.choose(listed, ballot.roll, lambda id: id not in ballot.proxy_votes)) == 3


def test_a_proxys_vote_is_left_out_with_a_doubt_if_either_member_was_not_asked(evening: AssemblyEvening) -> None:
    ballot = evening.get_ballot("accounts")
    listed = {*ballot.list_votes(), *ballot.proxies.kept}
    for name, unasked in (("Gil", 0), ("Olga", 1), ("Ben", 2)):
        asked = {who: member for who, member in ballot.roll.items() if who != evening.member[name]}
        assert count_unasked_votes(ballot, asked) == unasked
        assert len(ballot.choose(listed, asked, None)) == 4 - unasked


def test_a_proxys_vote_for_a_member_who_returned_can_be_recounted() -> None:
    lines = [
        "-3 10:00 Olga gives Ben", "-2 09:00 Ana opens accounts 3665", "-1 10:00 Olga leaves", "-1 12:00 Olga returns",
        "0 20:06 Ben votes accounts no for Olga", "0 20:06 Ana,Ben,Cleo vote accounts yes",
    ]  # fmt: skip
    evening = AssemblyEvening([*LINES[:2], *lines])
    certificate = certify(evening, "accounts")
    assert [later for later, _ in certificate.back] == [evening.member["Olga"]]
    assert get_refusal_rule(certificate) == ""


def test_a_missed_quorum_or_a_changed_text_is_no_second_decision() -> None:
    lines = [
        "0 20:05 Ana opens laws 5", "0 20:15 Ana opens laws 5", "0 20:16 Ana,Ben,Cleo,Dov vote laws no",
        "0 20:24 Eve changes rules", "0 20:25 Ana opens laws 5", "0 20:26 Ana,Ben,Cleo,Dov vote laws yes",
    ]  # fmt: skip
    findings = verify_assembly(build_file(AssemblyEvening([*LINES[:2], *lines])))
    assert [vote.certificate.fields()["outcome"] for vote in findings.votes] == ["no quorum", "decided", "decided"]
    assert findings.problems == ()


def test_a_teller_lists_no_vote_that_arrived_after_the_deadline() -> None:
    evening = AssemblyEvening([*LINES, "0 20:12 Dov votes accounts no"])
    teller = evening["t0"]
    ballot = teller.council.ballot_box.ballots[evening.get_ballot("accounts").id]
    *timely, late = ballot.casts
    assert ballot.casts[late].voter == evening.member["Dov"]
    assert set(teller.duty._ballots._time.casts(ballot, ballot.current)) == {*timely, *ballot.proxy_votes}
