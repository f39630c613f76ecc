"""Tests of certificates (signed proofs of results): what verification proves, and by which rule it refuses one."""

from typing import Any

import msgspec
import pytest

from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.council.operations.kinds import enrolment_message
from folkmoot_protocol.council.voting.ballot import VerifiedDecision
from folkmoot_protocol.council.voting.ballot_terms import compute_keys_digest
from folkmoot_protocol.council.voting.certificate import (
    WHOSE_TELLERS,
    Certificate,
    build_certificate,
    read_certificate,
    verify_certificate,
)
from folkmoot_protocol.council.voting.decision_record import decision_message, read_decision
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import digest
from folkmoot_protocol.keys import DECISION_DOMAIN, ENROLMENT_DOMAIN, POSSESSION_DOMAIN, sign
from folkmoot_protocol.log.operation import MAX_PARTS, Content, Envelope, decode_envelope
from folkmoot_protocol.tellers.votes_hidden_until_close import compute_commitment, seal_boxes
from tests.attacks.councils import copy_council
from tests.support.councils.ballot_councils import ADA, BEN, CYD, HOUR, BallotCouncil
from tests.support.councils.small_councils import Person, Teller

from .test_ballot_refusals import by_teller, open_ballot

ROUNDS = (0, 1, 2)


class CertifiedBallot:
    """A ballot of Ada, Ben and Cyd whose result four tellers count and certify."""

    def __init__(self) -> None:
        self.hall = BallotCouncil("4", 4)
        self.hall.admit(BEN, ADA)
        self.hall.admit(CYD, ADA, BEN)
        self.ballot = b""
        self.again = b""
        """The id of a second enrolment of a device that is already enrolled."""

    def open(self, **more: Any) -> bytes:
        self.ballot = open_ballot(self.hall, **more)
        return self.ballot

    def count(self) -> Certificate:
        self.hall.until(self.hall.now + 2 * HOUR)
        return self.certificate()

    def certificate(self, *, casts: bool = True) -> Certificate:
        state = self.hall.world.council.ballot_box.ballots[self.ballot]
        envelopes: dict[bytes, Envelope] = {envelope.operation.id: envelope for envelope in self.hall.world.said}
        return build_certificate(state, state.certified[max(state.certified)], envelopes.__getitem__, casts=casts)

    @property
    def tellers(self) -> list[Teller]:
        return sorted((teller for teller, _ in self.hall.tellers), key=lambda teller: teller.key)

    def seals(self, record: bytes, *rounds: int) -> list[tuple[bytes, bytes]]:
        """Return signatures of the first tellers on the encoded result `record`, one for each of these rounds."""
        pairs = zip(self.tellers, rounds, strict=False)
        return [
            (teller.key, sign(teller.seed, DECISION_DOMAIN, decision_message(record, round))) for teller, round in pairs
        ]

    def forged(self, good: Certificate, changed: dict[str, Any], **more: Any) -> Certificate:
        """Return a certificate with a false result that all tellers have signed.

        good: the true certificate.
        changed: the fields to replace in the result.
        more: the fields to replace in the certificate.
        """
        record = encode({**read_decision(good.record), **changed})
        return msgspec.structs.replace(good, record=record, round=0, signatures=self.seals(record, 0, 0, 0, 0), **more)


@pytest.fixture(scope="module")
def scene() -> CertifiedBallot:
    scene = CertifiedBallot()
    ballot = scene.open()
    for who, choice in ((ADA, "yes"), (BEN, "yes"), (CYD, "no")):
        scene.hall.cast(who, ballot, choice)
    scene.count()
    return scene


@pytest.fixture
def good(scene: CertifiedBallot) -> Certificate:
    return scene.certificate()


def get_refusal_rule(certificate: Certificate, known: frozenset[bytes] | None = None) -> str | None:
    """Return the rule by which verification refuses a certificate, or None if it is accepted."""
    findings = verify_certificate(read_certificate(certificate.encode()), known)
    assert (findings.refusal is None) == bool(findings.proved)
    return None if findings.refusal is None else findings.refusal.rule


def replace_fields(certificate: Certificate, **fields: Any) -> Certificate:
    return msgspec.structs.replace(certificate, **fields)


def test_verification_lists_what_is_proved_and_what_is_not(scene: CertifiedBallot, good: Certificate) -> None:
    known = frozenset(good.tellers)
    full, bare = verify_certificate(good, known), verify_certificate(scene.certificate(casts=False))
    assert full.proved[0] == "3 of the 4 counting computers signed this result."
    assert full.proved[1].startswith("3 votes, each signed")
    assert [text.split(":")[0] for text in full.unproved] == [
        "That the counting computers listed every vote that they received",
        "That the voters in the file are the council's members",
    ]
    assert len(bare.proved) == 1
    assert [text.split(":")[0] for text in bare.unproved] == [
        "That the computers that signed this result belong to this council. Ask a member whom you trust.",
        "That the votes add up to this result, because they are not in the file.",
    ]


def test_changing_any_byte_invalidates_a_certificate(scene: CertifiedBallot) -> None:
    bare = scene.certificate(casts=False)
    data, known = bare.encode(), frozenset(bare.tellers)
    for index in range(0, len(data), 3):
        other = data[:index] + bytes([data[index] ^ 1]) + data[index + 1 :]
        try:
            findings = verify_certificate(read_certificate(other), known)
        except Malformed:
            continue
        assert findings.refusal is not None, index


# --- signatures ---------------------------------------------------------------------------------


def test_signatures_of_different_rounds_are_refused(scene: CertifiedBallot, good: Certificate) -> None:
    for rounds in ((0, 0, 1), (0, 1, 2), (1, 1, 0, 0)):
        for round in ROUNDS:
            mixed = replace_fields(good, round=round, signatures=scene.seals(good.record, *rounds))
            assert get_refusal_rule(mixed) == "certificate-signature"
    assert get_refusal_rule(replace_fields(good, round=2, signatures=scene.seals(good.record, 2, 2, 2))) is None


def test_two_signatures_of_one_teller_are_refused(scene: CertifiedBallot, good: Certificate) -> None:
    first, second, third = scene.seals(good.record, 0, 0, 0)
    assert get_refusal_rule(replace_fields(good, signatures=[first, second, second])) == "certificate-twice"
    assert get_refusal_rule(replace_fields(good, signatures=[second, first, third])) == "certificate-twice"


def test_too_few_signatures_or_signatures_of_strangers_are_refused(scene: CertifiedBallot, good: Certificate) -> None:
    assert get_refusal_rule(replace_fields(good, signatures=scene.seals(good.record, 0, 0))) == "certificate-quorum"
    assert get_refusal_rule(replace_fields(good, signatures=[])) == "certificate-quorum"
    stranger = (ADA.device(), sign(ADA.device_seed(), DECISION_DOMAIN, decision_message(good.record, 0)))
    signed = sorted([stranger, *scene.seals(good.record, 0, 0)])
    assert get_refusal_rule(replace_fields(good, signatures=signed)) == "certificate-stranger"


def test_certificate_by_former_tellers_is_refused(scene: CertifiedBallot, good: Certificate) -> None:
    """A verifier that knows the current tellers must not mistake a decision of the former ones for theirs."""
    now = frozenset(Teller(f"new {n}").key for n in range(4))
    assert get_refusal_rule(good, now) == "certificate-tellers"
    assert get_refusal_rule(replace_fields(good, tellers=sorted(now))) == "certificate-tellers"
    # A record that names the new tellers but is signed by the old ones is refused too.
    record = {"tellers": compute_keys_digest("4", tuple(sorted(now)))}
    assert get_refusal_rule(scene.forged(good, record, tellers=sorted(now)), now) == "certificate-stranger"


def test_tellers_that_do_not_match_the_profile_are_refused(scene: CertifiedBallot, good: Certificate) -> None:
    three = good.tellers[:3]
    forged = scene.forged(good, {"tellers": compute_keys_digest("4", tuple(three))}, tellers=three)
    assert get_refusal_rule(forged) == "certificate-tellers"
    unsorted = good.tellers[::-1]
    forged = scene.forged(good, {"tellers": compute_keys_digest("4", tuple(unsorted))}, tellers=unsorted)
    assert get_refusal_rule(forged) == "certificate-tellers"


def test_certificate_with_another_charter_or_opening_is_refused(scene: CertifiedBallot, good: Certificate) -> None:
    charter = {**good.charter, "name": "Another"}
    assert get_refusal_rule(replace_fields(good, charter=charter)) == "certificate-charter"
    envelopes = {envelope.operation.id: envelope for envelope in scene.hall.world.said}
    (other, *_) = [e for e in envelopes.values() if e.operation.kind == "ballot.cast"]
    assert get_refusal_rule(replace_fields(good, opening=other.encode())) == "certificate-opening"


def test_a_ballot_of_the_council_cannot_pass_for_a_committees(scene: CertifiedBallot, good: Certificate) -> None:
    without_votes = replace_fields(good, casts=None)
    assert get_refusal_rule(scene.forged(without_votes, {})) is None
    assert get_refusal_rule(scene.forged(without_votes, {"committee": ["Garden", "Seeds"]})) == "certificate-opening"


def test_unknown_rules_do_not_hide_that_the_tellers_are_unknown(scene: CertifiedBallot, good: Certificate) -> None:
    charter = {**good.charter, "rules": ["folkmoot/99"]}
    newer = scene.forged(good, {"charter": digest(encode(charter))}, charter=charter)
    assert WHOSE_TELLERS in verify_certificate(newer).unproved
    assert WHOSE_TELLERS not in verify_certificate(newer, frozenset(good.tellers)).unproved


def test_signatures_are_checked_without_knowing_the_rules(scene: CertifiedBallot, good: Certificate) -> None:
    charter = {**good.charter, "rules": ["folkmoot/99"]}
    signed = verify_certificate(scene.forged(good, {"charter": digest(encode(charter))}, charter=charter))
    assert signed.refusal is None
    assert signed.proved == ("4 of the 4 counting computers signed this result.",)
    assert "they follow rules that this program does not support (folkmoot/99)" in signed.unproved[-1]
    assert get_refusal_rule(replace_fields(good, charter=charter)) == "certificate-charter"
    assert get_refusal_rule(replace_fields(good, charter={**charter, "tellers": "99"})) == "certificate-rules"


def test_malformed_decision_record_is_refused(good: Certificate) -> None:
    for record in (b"\xa0", encode({**read_decision(good.record), "outcome": "lapsed"})):
        with pytest.raises(Malformed, match="record of a decision"):
            verify_certificate(replace_fields(good, record=record))


def test_file_that_is_not_a_certificate_is_refused(good: Certificate) -> None:
    data = decode(good.encode(), 1 << 20)
    for wrong, rule in (
        ({**data, "version": 2}, "certificate-version"),
        ({**data, "sort": "folkmoot offer"}, "certificate-version"),
        ({**data, "more": 1}, "certificate"),
        ({**data, "tellers": [b"short"]}, "certificate"),
        ([], "certificate"),
    ):
        with pytest.raises(Malformed) as caught:
            read_certificate(encode(wrong))
        assert caught.value.rule == rule


# --- counting again -----------------------------------------------------------------------------


def test_record_that_differs_from_the_recount_is_refused(scene: CertifiedBallot, good: Certificate) -> None:
    assert get_refusal_rule(scene.forged(good, {"voted": 4})) == "certificate-recount"
    assert get_refusal_rule(scene.forged(good, {"roll": bytes(32)})) == "certificate-roll"
    assert get_refusal_rule(scene.forged(good, {"instance": 4})) == "certificate-instance"
    assert get_refusal_rule(scene.forged(good, {"instance": 1})) == "certificate-close"
    assert get_refusal_rule(scene.forged(good, {})) is None


def test_missing_or_added_casts_are_refused(scene: CertifiedBallot, good: Certificate) -> None:
    assert good.casts is not None
    assert get_refusal_rule(replace_fields(good, casts=good.casts[1:])) == "certificate-missing"
    assert get_refusal_rule(replace_fields(good, casts=[])) == "certificate-missing"
    assert get_refusal_rule(replace_fields(good, casts=[*good.casts, good.opening])) == "certificate-cast"
    envelope = decode_envelope(good.casts[0])
    signature = bytes([envelope.operation.signature[0] ^ 1]) + envelope.operation.signature[1:]
    broken = good.casts[0].replace(envelope.operation.signature, signature)
    assert get_refusal_rule(replace_fields(good, casts=[broken, *good.casts[1:]])) == "certificate-cast"
    stranger = scene.hall.world.draft(
        Person("Dov").device_seed(), "ballot.cast", envelope.operation.body, (scene.ballot,)
    )
    assert get_refusal_rule(replace_fields(good, casts=[*good.casts, stranger.encode()])) == "certificate-missing"


def test_missing_or_changed_closes_are_refused(good: Certificate) -> None:
    assert good.closes is not None
    assert get_refusal_rule(replace_fields(good, closes=good.closes[1:])) == "certificate-close"
    assert get_refusal_rule(replace_fields(good, closes=[*good.closes, good.closes[0]])) == "certificate-close"
    assert get_refusal_rule(replace_fields(good, closes=[good.opening, *good.closes[1:]])) == "certificate-close"
    envelope = decode_envelope(good.closes[0])
    signature = bytes([envelope.operation.signature[0] ^ 1]) + envelope.operation.signature[1:]
    broken = good.closes[0].replace(envelope.operation.signature, signature)
    assert get_refusal_rule(replace_fields(good, closes=[broken, *good.closes[1:]])) == "certificate-close"
    partless = Envelope(envelope.operation, (None,)).encode()
    with pytest.raises(Malformed):
        verify_certificate(replace_fields(good, closes=[partless, *good.closes[1:]]))


def test_certificate_of_an_extension_is_refused(scene: CertifiedBallot) -> None:
    fresh = CertifiedBallot()
    ballot = fresh.open()
    fresh.hall.cast(ADA, ballot, "yes")
    fresh.hall.cast(BEN, ballot, "yes")
    fresh.hall.now += 3 * HOUR
    fresh.hall.until(fresh.hall.now + 48 * HOUR)
    good = fresh.certificate()
    assert good.fields()["instance"] == 1
    assert get_refusal_rule(good) is None  # the recount uses the same instance as the original count
    state = fresh.hall.world.council.ballot_box.ballots[ballot]
    agreement = state.instances[0].agreement
    assert agreement.decided is not None
    round, value = agreement.decided
    record = state.record(state.instances[0], value)
    extended = VerifiedDecision(b"", record, round, tuple(agreement.signatures(round, value)))
    envelopes: dict[bytes, Envelope] = {envelope.operation.id: envelope for envelope in fresh.hall.world.said}
    assert (
        get_refusal_rule(build_certificate(state, extended, envelopes.__getitem__, casts=True))
        == "certificate-extended"
    )


# --- devices that came later --------------------------------------------------------------------


@pytest.fixture(scope="module")
def later() -> CertifiedBallot:
    """A ballot in which Ada votes from a device enrolled after the opening, and Cyd with new keys from the council."""
    scene = CertifiedBallot()
    ballot, hall, world = scene.open(deadline=scene.hall.now + 4 * HOUR), scene.hall, scene.hall.world
    ada, cyd = (world.council.head.persons()[person.key] for person in (ADA, CYD))
    message = enrolment_message(ada, ADA.key, ADA.device(1))
    grant, possession = sign(ADA.seed, ENROLMENT_DOMAIN, message), sign(ADA.device_seed(1), POSSESSION_DOMAIN, message)
    enrolment = {"membership": ada, "device": ADA.device(1), "grant": grant, "possession": possession}
    # Ben tries to enrol the device for Ada, which has no effect.
    world.say(BEN, "device.enrol", {**enrolment, "grant": sign(BEN.seed, ENROLMENT_DOMAIN, message)})
    world.say(ADA, "device.enrol", enrolment)
    fresh = Person("Cyd", 1)
    motion = world.move(ADA, {"kind": "rekey", "membership": cyd, **fresh.enrolment(cyd), "replaces": CYD.key})
    world.assent(BEN, motion)
    hall.until(hall.now + HOUR)
    world.say(ADA, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": "yes"}, (ballot,), device=1)
    scene.again = world.say(ADA, "device.enrol", enrolment, deps=(ballot,))  # concurrent with the cast
    for who in (BEN, fresh):
        hall.cast(who, ballot, "no")
    hall.until(hall.now + 6 * HOUR)
    return scene


def test_later_devices_are_proved_and_replaced_keys_are_reported_as_unproved(later: CertifiedBallot) -> None:
    certificate = later.certificate()
    findings = verify_certificate(certificate, frozenset(certificate.tellers))
    assert findings.refusal is None
    assert certificate.fields()["voted"] == 3
    assert findings.unproved[-1].startswith("That 1 of the keys belong to their voters")
    assert certificate.devices is not None
    assert [grant is None for device, _, grant in certificate.devices if device == ADA.device(1)] == [False]
    assert len(certificate.devices) == 2


def test_certificate_does_not_depend_on_the_order_of_arrival(later: CertifiedBallot) -> None:
    envelopes = list(later.hall.world.said)
    moved = next(envelope for envelope in envelopes if envelope.operation.id == later.again)
    envelopes.remove(moved)
    envelopes.insert(1 + max(n for n, e in enumerate(envelopes) if e.operation.id in moved.operation.deps), moved)
    other = copy_council(later.hall.world, envelopes)
    assert other.digest() == later.hall.world.council.digest()
    state = other.ballot_box.ballots[later.ballot]
    by_id: dict[bytes, Envelope] = {envelope.operation.id: envelope for envelope in envelopes}
    certificate = build_certificate(state, state.certified[max(state.certified)], by_id.__getitem__, casts=True)
    assert certificate.encode() == later.certificate().encode()


def test_devices_that_their_voters_did_not_enrol_are_refused(later: CertifiedBallot) -> None:
    good = later.certificate()
    assert good.devices is not None
    rows = {device: (device, voter, grant) for device, voter, grant in good.devices}
    ((cyd_device, cyd, _),) = [row for device, row in rows.items() if device != ADA.device(1)]
    device, ada, grant = rows[ADA.device(1)]
    enrolments = [envelope for envelope in later.hall.world.said if envelope.operation.kind == "device.enrol"]
    bens = next(envelope for envelope in enrolments if envelope.operation.author == BEN.device())
    body = decode_envelope(grant).operation.body | {"device": ADA.device(2)}
    misnamed = later.hall.world.draft(ADA.device_seed(), "device.enrol", body)
    for devices in (
        [(device, bytes(32), grant), (cyd_device, cyd, None)],
        [(device, ada, grant), (cyd_device, cyd, grant)],
        [(device, cyd, grant), (cyd_device, cyd, None)],
        [(device, ada, good.opening), (cyd_device, cyd, None)],
        [(device, ada, bens.encode()), (cyd_device, cyd, None)],
        [(device, ada, misnamed.encode()), (cyd_device, cyd, None)],
        [*good.devices, (ADA.device(2), ada, grant)],
    ):
        # Unsorted rows would be refused by the same rule, before any grant is read.
        assert get_refusal_rule(replace_fields(good, devices=sorted(devices))) == "certificate-device"
    assert get_refusal_rule(replace_fields(good, devices=good.devices[::-1])) == "certificate-device"
    # A vote by an unknown device is ignored (chapter 12), so that the count differs from the certified one.
    assert get_refusal_rule(replace_fields(good, devices=[(device, ada, grant)])) == "certificate-recount"


# --- hidden ballots -----------------------------------------------------------------------------


def test_a_hidden_ballot_whose_tellers_missed_every_deadline_can_be_recounted() -> None:
    scene = CertifiedBallot()
    hall = scene.hall
    ballot = hall.world.council.ballot_box.ballots[scene.open(hidden=True)]
    hall.until(hall.now + 1)
    for _ in range(ballot.charter.durations.extensions + 1):
        hall.now += 100 * HOUR
        hall.until(hall.now + HOUR // 6)
    certificate = scene.certificate()
    assert certificate.fields()["outcome"] == "lapsed"
    assert get_refusal_rule(certificate) is None


def test_false_opening_of_a_late_cast_does_not_invalidate_the_certificate() -> None:
    """One honest teller received a hidden vote in time, and a dishonest one opens it with the wrong content.

    The vote does not count, and the rest of the certified result stays valid.
    """
    scene = CertifiedBallot()
    hall, ballot = scene.hall, scene.open(hidden=True)
    state = hall.world.council.ballot_box.ballots[ballot]
    keys = tuple(teller.key for teller in scene.tellers)
    for who, choice, salt in ((ADA, "yes", bytes(16)), (BEN, "no", b"x" * 16)):
        body = {
            "ballot": ballot,
            "revision": 0,
            "choice": None,
            "commitment": compute_commitment(salt, choice),
            "boxes": 0,
        }
        part = Content(b"", seal_boxes(keys, salt, choice))
        envelope = hall.world.draft(who.device_seed(), "ballot.cast", body, (ballot,), contents=(part,))
        assert isinstance(hall.world.insert(envelope), InsertedOperation)
        hall.note()
    adas, bens = sorted(state.casts, key=lambda id: state.casts[id].device != ADA.device())
    liar, honest = 0, 1
    hall.now = state.body.deadline
    hall.seen[bens] = hall.now + 1  # late for all tellers
    own = {who: id for id, (who, _) in state.accepts.items()}
    nonce = hall.tellers[liar][1]._ballots._compute_nonce(state, 0)
    body = {
        "ballot": ballot,
        "instance": 0,
        "casts": 0,
        "openings": 1,
        "nonce": nonce,
        "at": hall.now,
        "attended": True,
    }
    listed = sorted([adas, bens])
    salts = {adas: bytes(16), bens: bytes(16)}
    openings = [[id, salts[id], "yes"] for id in listed]
    parts = (encode([listed, []]), encode(openings))
    assert by_teller(hall, liar, "teller.close", body, (own[hall.tellers[liar][0].key],), parts=parts) is None
    hall.seen[bens] = hall.now - 1  # in time only for the honest teller
    action = hall.tellers[honest][1].poll(hall.now)
    assert action is not None
    assert action.kind == "teller.close"
    assert bens in decode(action.parts[0], MAX_PARTS)[0]
    assert hall._act(*hall.tellers[honest])
    hall.seen[bens] = hall.now + 1
    certificate = scene.count()
    assert certificate.fields()["voted"] == 1
    assert certificate.casts is not None
    assert len(certificate.casts) == 2
    assert get_refusal_rule(certificate, frozenset(certificate.tellers)) is None
    assert get_refusal_rule(replace_fields(certificate, casts=certificate.casts[:1])) == "certificate-missing"


@pytest.mark.parametrize(
    "wrong",
    [
        {"classes": {"by": "each", "of": [{"name": "b"}, {"name": "a"}]}},
        {
            "classes": {
                "by": "shares",
                "of": [{"name": "a", "share": [1, 2]}, {"name": "b", "share": [1, 2], "members": ["nobody"]}],
            }
        },
        {"question": {"rule": "majority-qualified/1"}},
    ],
)
def test_certificate_of_an_invalid_ballot_is_refused(
    scene: CertifiedBallot, good: Certificate, wrong: dict[str, Any]
) -> None:
    body = {**decode_envelope(good.opening).operation.body, **wrong}
    opening = scene.hall.world.draft(ADA.device_seed(), "ballot.open", body, contents=(Content(b"s" * 16, b"?"),))
    forged = scene.forged(good, {"ballot": opening.operation.id}, opening=opening.encode())
    assert get_refusal_rule(forged) == "certificate-opening"
