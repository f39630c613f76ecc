"""Build the test vectors of certificates, the files that prove the result of a ballot: what they contain, and the
result of a recount.

They also contain files that must be refused.
"""

from collections.abc import Mapping
from typing import Any

import msgspec

from protocol.codec import decode, encode
from protocol.council.voting.certificate import Certificate, build_certificate, read_certificate, verify_certificate
from protocol.council.voting.decision_record import decision_message, read_decision
from protocol.errors import Malformed
from protocol.keys import DECISION_DOMAIN, sign
from protocol.log.operation import decode_envelope
from tests.operation_delivery import meet
from tests.small_councils import Teller
from tests.vectors.false_certificates import list_false_certificates

__all__ = ["certificates", "holds", "refused_by", "show_certificate"]

_TELLERS = {teller.key: teller for teller in map(Teller, ("hall", "barn", "mill", "forge"))}
_FROM = {
    "council-ballots": 6,
    "council-divisions": 4,
    "council-committees": 1,
    "council-turnover": 1,
    "council-here": 3,
    "council-secret": 2,
    "council-rare": 1,
}  # fmt: skip
"""Name of a council's test vector -> how many of its certificates, which prove results of ballots, to include.

Those with the most different fields are chosen.
"""


def certificates(councils: Mapping[str, Mapping[str, Any]]) -> dict[str, Any]:
    """Return the test vector of certificates, which prove the results of ballots that the councils of other vectors
    decided.

    councils: those vectors, by name.
    """
    made = [(vector, one) for vector, most in _FROM.items() for one in _of(councils[vector], most)]
    plain, other, *_ = (one for vector, one in made if vector == "council-ballots")
    secret = next(one for vector, one in made if vector == "council-secret" and one.turns)
    later_device, false = list_false_certificates()
    return {
        "what": "Certificates (chapter 12) of ballots in other vectors. counted: whether the file holds what it takes to count again; also: other valid ones; refused: files that must be refused; where `counting` is true their signatures hold, and only whoever counts again finds what is wrong.",
        "certificates": [show_certificate(vector, one) for vector, one in made],
        "also": [show_certificate("", read_certificate(later_device)) | {"from": "a device that was enrolled later"}],
        "refused": [
            {"why": why, "rule": refused_by(data), "counting": holds(data), "file": data.hex()}
            for why, data in [*_bad(plain, secret, other), *false.items()]
        ],
    }


def _of(vector: Mapping[str, Any], most: int) -> list[Certificate]:
    founding, *said = [
        decode_envelope(bytes.fromhex(step["envelope"])) for step in vector["steps"] if step["outcome"] == "inserted"
    ]
    council, by_id = meet(founding, said), {one.operation.id: one for one in (founding, *said)}
    found = [
        build_certificate(ballot, certified, by_id.__getitem__, casts=True)
        for ballot in council.box.ballots.values()
        for certified in ballot.certified.values()
        if read_decision(certified.record)["outcome"] not in ("extended", "sealed")
    ]
    # Certificates with the most different fields come first, and then those with the lowest ballot.
    return sorted(found, key=lambda one: (-len(one.fields()), one.fields()["ballot"]))[:most]


def show_certificate(vector: str, one: Certificate) -> dict[str, Any]:
    """Return what a certificate says. vector: with the council that decided this."""
    fields, findings = one.fields(), verify_certificate(one)
    assert findings.refusal is None, findings.refusal
    return {
        "from": f"{vector}.json",
        "ballot": fields["ballot"].hex(),
        "outcome": fields["outcome"],
        "voted": fields["voted"],
        "elected": fields["result"]["elected"] if "result" in fields else None,
        "counted": any("counted again" in words for words in findings.proved),
        "file": one.encode().hex(),
    }


def refused_by(data: bytes) -> str:
    """Return the rule by which the file that proves a ballot's result is refused."""
    try:
        refusal = verify_certificate(read_certificate(data)).refusal
    except Malformed as fault:
        return fault.rule
    assert refusal is not None
    return refusal.rule


def holds(data: bytes) -> bool:
    """Whether the file is valid for a reader who does not count again, and so ignores the evidence."""
    try:
        one = read_certificate(data)
    except Malformed:
        return False
    evidence = dict.fromkeys(("roll", "closes", "casts", "devices", "keys", "turns", "back"))
    return verify_certificate(msgspec.structs.replace(one, **evidence)).refusal is None


def _signed(good: Certificate, **changed: Any) -> dict[str, Any]:
    """Return a changed result of a ballot that all tellers signed, as if all of them lied.

    good: the true certificate. changed: fields of the result.
    """
    fields = read_decision(good.record)
    if "deadline" in changed:  # in this case there is no result
        del fields["result"]
    record = encode({**fields, **changed})
    seals = [(key, sign(_TELLERS[key].seed, DECISION_DOMAIN, decision_message(record, 0))) for key in good.tellers]
    return {"record": record, "round": 0, "signatures": seals}


def _forge(envelopes: list[bytes] | None) -> list[bytes]:
    """Return the encoded operations with a false signature in the first one. Its id stays the same."""
    first, *others = envelopes or []
    header, _, contents = decode(first, len(first))
    return [encode([header, bytes(64), contents]), *others]


def _bad(plain: Certificate, secret: Certificate, other: Certificate) -> list[tuple[str, bytes]]:
    """Return files that must be refused, each with its fault. other: another certificate of the council of `plain`."""
    (key, signature), *others = plain.signatures
    stranger = Teller("stranger")
    cosigned = (stranger.key, sign(stranger.seed, DECISION_DOMAIN, decision_message(plain.record, plain.round)))
    bare = msgspec.structs.replace(plain, roll=None, closes=None, casts=None, devices=None)
    casts, closes, roll = plain.casts or [], plain.closes or [], plain.roll or []
    votes = secret.votes or []
    ways: list[tuple[str, Certificate, dict[str, Any]]] = [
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
        ("a ballot that went on, signed by all", plain, _signed(plain, outcome="extended", deadline=1)),
        ("another number of votes, signed by all", plain, _signed(plain, voted=2)),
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
        ("an opening with a false signature", bare, {"opening": _forge([plain.opening])[0]}),
        ("a ballot that went on, without the votes", bare, _signed(plain, outcome="extended", deadline=1)),
        ("a cast with a false signature", plain, {"casts": _forge(casts)}),
        ("a close with a false signature", plain, {"closes": _forge(closes)}),
        ("a key with a false signature", secret, {"keys": _forge(secret.keys)}),
        ("a turn with a false signature", secret, {"turns": _forge(secret.turns)}),
    ]  # fmt: skip
    files = [(why, msgspec.structs.replace(good, **changed).encode()) for why, good, changed in ways]
    data = plain.encode()
    return [*files, ("a byte behind the file", data + b"\0"), ("a file that ends early", data[:-1])]
