"""Build the vectors of certificates (files that prove a ballot's result): valid ones, and ones to be refused."""

from collections.abc import Mapping
from typing import Any

import msgspec

from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.voting.certificate import (
    Certificate,
    build_certificate,
    read_certificate,
    verify_certificate,
)
from folkmoot_protocol.council.voting.decision_record import decision_message, read_decision
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.keys import DECISION_DOMAIN, sign
from folkmoot_protocol.log.operation import decode_envelope
from tests.support.councils.operation_delivery import build_replica
from tests.support.councils.small_councils import Teller
from tests.vectors.false_certificates import list_false_certificates

__all__ = [
    "certificates_vector",
    "is_valid_without_recount",
    "list_invalid_files",
    "refusal_rule",
    "show_certificate",
    "show_refusal",
    "sign_false_result",
]

_TELLERS = {teller.key: teller for teller in map(Teller, ("hall", "barn", "mill", "forge"))}
_CERTIFICATES_PER_VECTOR = {
    "council-ballots": 6,
    "council-divisions": 4,
    "council-committees": 1,
    "council-turnover": 1,
    "council-here": 3,
    "council-secret": 2,
    "council-rare": 1,
}  # fmt: skip
"""How many certificates to take from each council's vector. Those with the most fields are chosen."""


def certificates_vector(councils: Mapping[str, Mapping[str, Any]]) -> dict[str, Any]:
    """Return the vector of certificates for ballots that were decided in other vectors.

    councils: those vectors, by name.
    """
    chosen = [
        (vector, one)
        for vector, limit in _CERTIFICATES_PER_VECTOR.items()
        for one in _pick_certificates(councils[vector], limit)
    ]
    plain, other, *_ = (one for vector, one in chosen if vector == "council-ballots")
    secret = next(one for vector, one in chosen if vector == "council-secret" and one.turns)
    later_device, forged = list_false_certificates()
    return {
        "what": "Certificates (chapter 12) of ballots in other vectors. counted: whether the file holds what it takes to count again; also: other valid ones; refused: files that must be refused; where `counting` is true their signatures hold, and only whoever counts again finds what is wrong.",
        "certificates": [show_certificate(vector, one) for vector, one in chosen],
        "also": [show_certificate("", read_certificate(later_device)) | {"from": "a device that was enrolled later"}],
        "refused": [
            show_refusal(why, data) for why, data in [*list_invalid_files(plain, secret, other), *forged.items()]
        ],
    }


def _pick_certificates(vector: Mapping[str, Any], limit: int) -> list[Certificate]:
    founding, *envelopes = [
        decode_envelope(bytes.fromhex(step["envelope"])) for step in vector["steps"] if step["outcome"] == "inserted"
    ]
    council, by_id = build_replica(founding, envelopes), {one.operation.id: one for one in (founding, *envelopes)}
    built = [
        build_certificate(ballot, certified, by_id.__getitem__, casts=True)
        for ballot in council.ballot_box.ballots.values()
        for certified in ballot.certified.values()
        if read_decision(certified.record)["outcome"] not in ("extended", "sealed")
    ]
    # Certificates with the most fields come first; ties go to the lowest ballot id.
    return sorted(built, key=lambda one: (-len(one.fields()), one.fields()["ballot"]))[:limit]


def show_certificate(vector: str, certificate: Certificate) -> dict[str, Any]:
    """Return the vector entry for a valid certificate.

    vector: the name of the vector whose council decided the ballot.
    """
    fields, findings = certificate.fields(), verify_certificate(certificate)
    assert findings.refusal is None, findings.refusal
    return {
        "from": f"{vector}.json",
        "ballot": fields["ballot"].hex(),
        "outcome": fields["outcome"],
        "voted": fields["voted"],
        "elected": fields["result"]["elected"] if "result" in fields else None,
        "counted": any("counted again" in finding for finding in findings.proved),
        "file": certificate.encode().hex(),
    }


def show_refusal(why: str, data: bytes) -> dict[str, Any]:
    """Return the vector entry for a file that must be refused."""
    return {"why": why, "rule": refusal_rule(data), "counting": is_valid_without_recount(data), "file": data.hex()}


def refusal_rule(data: bytes) -> str:
    """Return the rule by which an encoded certificate is refused."""
    try:
        refusal = verify_certificate(read_certificate(data)).refusal
    except Malformed as fault:
        return fault.rule
    assert refusal is not None
    return refusal.rule


def is_valid_without_recount(data: bytes) -> bool:
    """Return whether a certificate is valid for a reader that checks the signatures but does not recount."""
    try:
        certificate = read_certificate(data)
    except Malformed:
        return False
    evidence = dict.fromkeys(("roll", "closes", "casts", "devices", "keys", "turns", "back"))
    return verify_certificate(msgspec.structs.replace(certificate, **evidence)).refusal is None


def sign_false_result(good: Certificate, **changed: Any) -> dict[str, Any]:
    """Return the fields of a certificate with a false result that all tellers have signed.

    good: the true certificate.
    changed: the fields of the result to falsify.
    """
    fields = read_decision(good.record)
    if "deadline" in changed:  # An extended ballot has no result.
        del fields["result"]
    record = encode({**fields, **changed})
    seals = [(key, sign(_TELLERS[key].seed, DECISION_DOMAIN, decision_message(record, 0))) for key in good.tellers]
    return {"record": record, "round": 0, "signatures": seals}


def _forge_first_signature(envelopes: list[bytes] | None) -> list[bytes]:
    """Return the encoded operations with a false signature in the first one. Its id stays the same."""
    first, *others = envelopes or []
    header, _, contents = decode(first, len(first))
    return [encode([header, bytes(64), contents]), *others]


def list_invalid_files(plain: Certificate, secret: Certificate, other: Certificate) -> list[tuple[str, bytes]]:
    """Return files that must be refused, each with its fault.

    other: another certificate from the same council as `plain`.
    """
    (key, signature), *others = plain.signatures
    stranger = Teller("stranger")
    cosigned = (stranger.key, sign(stranger.seed, DECISION_DOMAIN, decision_message(plain.record, plain.round)))
    bare = msgspec.structs.replace(plain, roll=None, closes=None, casts=None, devices=None)
    casts, closes, roll = plain.casts or [], plain.closes or [], plain.roll or []
    votes = secret.votes or []
    faults: list[tuple[str, Certificate, dict[str, Any]]] = [
        ("a signature with one bit changed", plain, {"signatures": [(key, bytes([signature[0] ^ 1]) + signature[1:]), *others]}),
        ("signatures of another round", plain, {"round": plain.round + 1}),
        ("fewer signatures than a quorum", plain, {"signatures": others}),
        ("a signature twice", plain, {"signatures": [(key, signature), (key, signature), *others]}),
        ("signed by somebody who is no teller", plain, {"signatures": sorted([(bytes(32), signature), *others])}),
        ("one teller fewer", plain, {"tellers": plain.tellers[1:]}),
        ("tellers in another order", plain, {"tellers": plain.tellers[::-1]}),
        ("another charter", plain, {"charter": {**plain.charter, "purpose": "something else"}}),
        ("the opening of another ballot", plain, {"opening": secret.opening}),
        ("voters of whom the record says nothing", plain, {"voters": [roll[0][0]]}),
        ("a ballot that went on, signed by all", plain, sign_false_result(plain, outcome="extended", deadline=1)),
        ("another number of votes, signed by all", plain, sign_false_result(plain, voted=2)),
        ("a roll without one of its rows", plain, {"roll": roll[1:]}),
        ("a cast left out", plain, {"casts": casts[1:]}),
        ("a close left out", plain, {"closes": closes[1:]}),
        ("a close in place of a cast", plain, {"casts": [closes[0], *casts[1:]]}),
        ("another version", plain, {"version": 2}),
        ("votes that were not opened", secret, {"votes": votes[1:]}),
        ("a turn left out", secret, {"turns": (secret.turns or [])[:-1]}),
        ("the key of a teller left out", secret, {"keys": (secret.keys or [])[1:]}),
        ("a valid signature by a stranger", bare, {"signatures": sorted([cosigned, *plain.signatures])}),
        ("another charter, without the votes", bare, {"charter": {**plain.charter, "purpose": "something else"}}),
        ("another opening of the same council, without the votes", bare, {"opening": other.opening}),
        ("an opening with a false signature", bare, {"opening": _forge_first_signature([plain.opening])[0]}),
        ("a ballot that went on, without the votes", bare, sign_false_result(plain, outcome="extended", deadline=1)),
        ("a cast with a false signature", plain, {"casts": _forge_first_signature(casts)}),
        ("a close with a false signature", plain, {"closes": _forge_first_signature(closes)}),
        ("a key with a false signature", secret, {"keys": _forge_first_signature(secret.keys)}),
        ("a turn with a false signature", secret, {"turns": _forge_first_signature(secret.turns)}),
    ]  # fmt: skip
    files = [(why, msgspec.structs.replace(good, **changed).encode()) for why, good, changed in faults]
    data = plain.encode()
    return [*files, ("a byte behind the file", data + b"\0"), ("a file that ends early", data[:-1])]
