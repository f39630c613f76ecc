"""Tests of certificates of secret ballots, which prove a result without the council's log."""

from typing import Any

import msgspec
import pytest

from folkmoot_protocol.council.voting.certificate import (
    Certificate,
    build_certificate,
    read_certificate,
    verify_certificate,
)
from folkmoot_protocol.council.voting.certificate_recount import list_supported_casts
from folkmoot_protocol.council.voting.opening_secret_votes import read_ballot_keys
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.log.operation import Content, Envelope, decode_envelope
from tests.support.councils.secret_ballots import SecretCouncil


@pytest.fixture(scope="module")
def lane() -> SecretCouncil:
    return SecretCouncil("Ben", "Cyd", "Dov")


@pytest.fixture(scope="module")
def proof(lane: SecretCouncil) -> Certificate:
    ballot = lane.open({"rule": "approval/1", "options": ["Oak", "Elm"]})
    for who, choice in zip(lane.people, ([0], [0, 1], [], [0]), strict=True):
        lane.vote(ballot, who, choice)
    lane.run(900)
    return export_certificate(lane, ballot)


def export_certificate(lane: SecretCouncil, ballot: Any, *, casts: bool = True) -> Certificate:
    envelopes = {envelope.operation.id: envelope for envelope in lane.world.said}
    certificate = build_certificate(ballot, ballot.certified[0], envelopes.__getitem__, casts=casts)
    return read_certificate(certificate.encode())


def test_verification_decrypts_and_recounts_all_votes(lane: SecretCouncil, proof: Certificate) -> None:
    findings = verify_certificate(proof, frozenset(teller.key for teller in lane.world.tellers))
    assert findings.refusal is None
    assert any("4 sealed votes" in text and "same result" in text for text in findings.proved)
    assert proof.votes is not None
    assert [vote and vote[:2] for vote in proof.votes] == [b"\0\0", b"\1\0", b"\1\0", b"\1\1"]


def test_short_certificate_has_the_votes_but_no_names(lane: SecretCouncil, proof: Certificate) -> None:
    ballot = lane.council.ballot_box.ballots[proof.fields()["ballot"]]
    short = export_certificate(lane, ballot, casts=False)
    assert short.votes == proof.votes
    assert short.keys is short.turns is short.casts is None
    findings = verify_certificate(short)
    assert findings.refusal is None
    assert any("without names" in text for text in findings.proved)


def test_ballot_without_a_quorum_can_be_recounted(lane: SecretCouncil) -> None:
    """Too few members voted in one secret ballot, in which one vote is invalid. The other ballot was withdrawn."""
    few, withdrawn = (lane.open({"rule": "majority-simple/1"}) for _ in range(2))
    first = lane.vote(few, lane.people[0], "yes")
    assert few.votes is not None
    lane.hand_in(few, lane.people[1], few.votes.sealed[first][1])
    for who in lane.people[1:]:
        lane.vote(withdrawn, who, "yes")
        lane.world.say(who, "ballot.withdraw", {"ballot": withdrawn.id}, (withdrawn.id,))
    lane.run(900)
    for ballot, voted in ((few, 1), (withdrawn, 0)):
        proof = export_certificate(lane, ballot)
        assert (proof.fields()["outcome"], proof.fields()["voted"]) == ("no quorum", voted)
        findings = verify_certificate(proof)
        assert findings.refusal is None
        assert any("same result" in text for text in findings.proved)
        older = verify_certificate(msgspec.structs.replace(proof, keys=None))
        assert older.refusal is None
        assert any("not in the file" in text for text in older.unproved)


def _change_attachments(envelopes: list[bytes] | None, index: int) -> list[bytes]:
    """Return the operations with the attachments of the one at `index` changed, so that they break its hashes."""
    result = list(envelopes or [])
    envelope = decode_envelope(result[index])
    contents = tuple(None if c is None else Content(c.salt, c.data[::-1]) for c in envelope.contents)
    result[index] = Envelope(envelope.operation, contents).encode()
    return result


def _break_signature(envelopes: list[bytes], index: int) -> list[bytes]:
    """Return the operations with an invalid signature on the one at `index`."""
    operation = decode_envelope(envelopes[index]).operation
    signature = operation.signature[:-1] + bytes([operation.signature[-1] ^ 1])
    return [*envelopes[:index], envelopes[index].replace(operation.signature, signature), *envelopes[index + 1 :]]


def test_invalid_certificates_are_refused(proof: Certificate) -> None:
    assert proof.turns is not None
    assert proof.keys is not None
    assert proof.casts is not None
    for change, rule in (
        ({"votes": [*(proof.votes or [])[1:], None]}, "certificate-votes"),
        ({"votes": None}, "certificate-votes"),
        ({"keys": proof.keys[1:]}, "certificate-keys"),
        ({"keys": None}, "certificate-keys"),
        ({"keys": [*proof.keys[1:], proof.casts[0]]}, "certificate-keys"),
        ({"keys": _break_signature(proof.keys, 0)}, "certificate-keys"),
        ({"turns": _break_signature(proof.turns, 1)}, "certificate-turn"),
        ({"turns": proof.turns[:1]}, "certificate-recount"),
        ({"turns": None}, "certificate-recount"),
        ({"turns": proof.turns[1:]}, "unseal-turn"),
        ({"turns": [*proof.turns, proof.casts[0]]}, "certificate-turn"),
        ({"turns": [proof.turns[0], proof.turns[0]]}, "certificate-recount"),
    ):
        assert _get_refusal_rule(msgspec.structs.replace(proof, **change)) == rule, change.keys()


def _get_refusal_rule(proof: Certificate) -> str | None:
    """Return the rule by which a certificate is refused, or None if it is valid."""
    try:
        refusal = verify_certificate(proof).refusal
    except Malformed as fault:
        return fault.rule
    return None if refusal is None else refusal.rule


def test_only_the_named_keys_of_tellers_are_read(lane: SecretCouncil, proof: Certificate) -> None:
    named = [decode_envelope(key).operation.id for key in proof.keys]
    tellers = [teller.key for teller in lane.world.tellers]
    assert read_ballot_keys(proof.keys, lane.council.id, named, tellers).keys() == set(tellers)
    with pytest.raises(Malformed, match="does not contain the keys"):
        read_ballot_keys(proof.keys, lane.council.id, [bytes(32), *named[1:]], tellers)
    with pytest.raises(Malformed, match="does not contain the keys"):
        read_ballot_keys(proof.keys, lane.council.id, named, tellers[1:])


def test_turn_that_names_other_votes_is_refused(lane: SecretCouncil, proof: Certificate) -> None:
    """Its proofs are valid for the certificate's votes, but nodes give it no effect."""
    turn = decode_envelope(proof.turns[-1])
    teller = next(teller for teller in lane.world.tellers if teller.key == turn.operation.author)

    def check_with(**fields: Any) -> str | None:
        again = lane.world.draft(teller.seed, "teller.unseal", turn.operation.body | fields, contents=turn.contents)
        return _get_refusal_rule(msgspec.structs.replace(proof, turns=[*proof.turns[:-1], again.encode()]))

    assert check_with() is None
    assert check_with(value=bytes(32)) == "certificate-turn"


def test_attachment_that_differs_from_the_signed_one_is_refused(proof: Certificate) -> None:
    for change in ({"turns": _change_attachments(proof.turns, 0)}, {"casts": _change_attachments(proof.casts, 0)}):
        with pytest.raises(Malformed):
            verify_certificate(msgspec.structs.replace(proof, **change))


def test_unsealed_cast_is_refused(lane: SecretCouncil, proof: Certificate) -> None:
    ballot = lane.council.ballot_box.ballots[proof.fields()["ballot"]]
    body = {"ballot": ballot.id, "revision": 0, "choice": [0]}
    envelope = lane.world.draft(lane.people[0].device_seed(), "ballot.cast", body, (ballot.id,))
    refusal = verify_certificate(msgspec.structs.replace(proof, casts=[envelope.encode()])).refusal
    assert refusal is not None
    assert refusal.rule == "certificate-cast"


def test_a_sealed_vote_belongs_in_the_file_if_one_of_four_tellers_lists_it() -> None:
    lane = SecretCouncil("Ben", "Cyd", "Dov", profile="4")
    ballot = lane.open({"rule": "majority-simple/1"})
    vote = lane.vote(ballot, lane.people[0], "yes")
    lane.run(900)
    close = decode_envelope(export_certificate(lane, ballot).closes[0])
    assert list_supported_casts(ballot, [close]) == {vote}
