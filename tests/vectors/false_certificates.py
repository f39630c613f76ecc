"""Build certificates that a dishonest teller signed, and that each fail only one check of chapter 12."""

from typing import Any

import msgspec

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.voting.certificate import build_certificate
from folkmoot_protocol.council.voting.decision_record import decision_message, read_decision
from folkmoot_protocol.ids import digest
from folkmoot_protocol.keys import DECISION_DOMAIN, sign
from folkmoot_protocol.log.operation import Content, Draft, Envelope
from folkmoot_protocol.tellers.ballot_close import compute_close_value
from tests.support.councils.small_councils import Teller, public_key, seed, small_charter
from tests.vectors.rule_cases import ADA, RuleCases

__all__ = ["list_false_certificates"]

_STRANGER = Teller("stranger")


def _rewrite(envelope: Envelope, signer: bytes, *parts: bytes, **fields: Any) -> Envelope:
    """Return an operation with other fields, and perhaps other parts, signed with the seed `signer`."""
    old = envelope.operation
    contents = tuple(Content(b"", part) for part in parts) or tuple(one for one in envelope.contents if one is not None)
    body = {**old.body, **fields}
    draft = Draft(old.council, public_key(signer), old.depth, old.deps, old.time, old.kind, body, contents)
    return draft.signed(signer)


class _Forger:
    """A teller that rewrites the certificate of a ballot with one vote, so that all digests in it fit."""

    def __init__(self, rules: str) -> None:
        self.cases = cases = RuleCases(charter=small_charter(rules=[rules]))
        ballot = cases.ballot(cases.open())
        cases.settle(ballot.id, ["yes"])
        self.by_kind = {one.operation.kind: one for one in cases.said}
        by_id = {one.operation.id: one for one in cases.said}
        self.valid = build_certificate(ballot, ballot.certified[0], by_id.__getitem__, casts=True)

    def sign(self, record: dict[str, Any], teller: Teller | None = None, **fields: Any) -> bytes:
        """Return a signed certificate without evidence.

        record: fields of its record to override.
        fields: fields of the file to override.
        """
        teller, data = teller or self.cases.teller, encode(read_decision(self.valid.record) | record)
        signatures = [(teller.key, sign(teller.seed, DECISION_DOMAIN, decision_message(data, 0)))]
        bare = dict.fromkeys(("roll", "closes", "casts", "devices"))
        return msgspec.structs.replace(self.valid, record=data, signatures=signatures, **bare | fields).encode()

    def recount(self, **changes: Any) -> bytes:
        """Return a certificate whose evidence was rewritten.

        changes: `opening`, `cast` and `close` are other fields of these operations; `voter` and `teller` are the seeds
        that sign the last two; `devices` is that field of the file.
        """
        opening = _rewrite(self.by_kind["ballot.open"], ADA.device_seed(), **changes.get("opening", {}))
        ballot = {"ballot": opening.operation.id}
        voter, teller = changes.get("voter", ADA.device_seed()), changes.get("teller", self.cases.teller.seed)
        cast = _rewrite(self.by_kind["ballot.cast"], voter, **ballot | changes.get("cast", {}))
        ids = [cast.operation.id]
        listed = encode([ids, []] if self.cases.council.charter.behaviour.ballots_follow_roll else ids)
        close = _rewrite(self.by_kind["teller.close"], teller, listed, **ballot | changes.get("close", {}))
        counted = digest(encode([[cast.operation.id, self.cases.council.id, 0]]))
        record = {**ballot, "value": compute_close_value([close.operation.id]), "counted": counted}
        evidence = {"roll": self.valid.roll, "closes": [close.encode()], "casts": [cast.encode()]}
        return self.sign(record, opening=opening.encode(), devices=changes.get("devices", []), **evidence)


def list_false_certificates(rules: str = "folkmoot/1") -> tuple[bytes, dict[str, bytes]]:
    """Return a valid certificate whose vote is by a device that was enrolled later, and false ones by their fault."""
    forger = _Forger(rules)
    cases, cast, phone = forger.cases, forger.by_kind["ballot.cast"], seed("a second phone")
    proofs = cases.prove_device(ADA, phone)

    def enrol(body: dict[str, Any], membership: bytes = cases.council.id) -> bytes:
        enrolment = cases.draft(ADA.device_seed(), "device.enrol", body).encode()
        return forger.recount(voter=phone, devices=[(public_key(phone), membership, enrolment)])

    two = sorted([cases.teller.key, _STRANGER.key])
    return enrol(proofs), {
        "another sort of file": forger.sign({}, sort="folkmoot trace"),
        "other tellers than the record names": forger.sign({}, _STRANGER, tellers=[_STRANGER.key]),
        "more tellers than the profile has": forger.sign({"tellers": digest(encode(["1", two]))}, tellers=two),
        "an opening of another council": forger.sign({"council": bytes(32)}),
        "an opening of another kind": forger.sign({"ballot": cast.operation.id}, opening=cast.encode()),
        "an opening that the roll does not allow": forger.recount(opening={"effect": {"kind": "party"}}),
        "a cast of another ballot": forger.recount(cast={"ballot": bytes(32)}),
        "a cast by a device that is not on the roll": forger.recount(voter=phone),
        "a device whose grant is not valid": enrol({**proofs, "grant": bytes(64)}),
        "a device with the enrolment of another": enrol(cases.prove_device(ADA, seed("a third phone"))),
        "a device of a membership that is not on the roll": enrol(proofs, bytes(32)),
        "a close of another ballot": forger.recount(close={"ballot": bytes(32)}),
        "a close of another instance": forger.recount(close={"instance": 1}),
        "a close by a stranger": forger.recount(teller=_STRANGER.seed),
    }
