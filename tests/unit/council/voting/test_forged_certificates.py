"""A check reports only what it has verified, and warns of every listed vote that it could not account for."""

import io
import json
from base64 import b64encode
from functools import cache

import pytest
from msgspec.structs import replace

from folkmoot.cli.actions.own_copy import list_claims
from folkmoot.cli.actions.proofs.files import check_file
from folkmoot.cli.actions.proofs.votes import check_votes
from folkmoot.formats.documents.certificate_file import to_json
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.assembly.assembly_file import build_assembly_file
from folkmoot_protocol.council.charter import parse_charter
from folkmoot_protocol.council.operations.kinds import parse_body
from folkmoot_protocol.council.voting.certificate import read_certificate, verify_certificate
from folkmoot_protocol.council.voting.certificate_recount import recount_votes
from folkmoot_protocol.council.voting.seal import compute_seal
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.log.operation import MAX_PARTS, decode_envelope
from tests.support.assemblies.checked_files import MINUTE, SavingCouncil
from tests.support.councils.small_councils import seed
from tests.unit.test_vectors import load_vectors
from tests.vectors.certificates import refusal_rule
from tests.vectors.forged_certificates import forged_certificates_vector

STRANGER = seed("a stranger")
WARNINGS = {
    "unowned": "the file does not say whose they are",
    "unasked": "had no vote|and for no one else",
    "unopened": "the file shows no valid choice for them",
    "ungranted": "of the keys belong to their voters",
    "merged": "are not several people",
}
"""For each doubt, the words of its warning. `|` separates alternatives."""
load_cached_vectors = cache(load_vectors)


def find_certificate(vector, about):
    (case,) = (one for one in load_cached_vectors(vector)["certificates"] if one["from"].startswith(about))
    return read_certificate(bytes.fromhex(case["file"]))


def check(data, certificate):
    record = certificate.fields()
    return check_votes(data, {compute_seal(record["council"], record["tellers"])})


def with_readable_part(certificate, *, of):
    return json.dumps({**to_json(of), "cbor": b64encode(certificate.encode()).decode()}).encode()


def test_a_lying_teller_is_refused_or_warned_of():
    vector = forged_certificates_vector()
    for case in vector["refused"]:
        assert refusal_rule(bytes.fromhex(case["file"])) == case["rule"], case["why"]
    for case in vector["certificates"]:
        findings = verify_certificate(read_certificate(bytes.fromhex(case["file"])))
        assert findings.refusal is None, case["from"]
        text = " ".join(findings.unproved)
        warned = {name for name, words in WARNINGS.items() if any(one in text for one in words.split("|"))}
        assert warned == case["doubts"].keys(), case["from"]
        if warned & {"unowned", "unopened"}:
            assert not any("exactly the votes" in sentence for sentence in findings.proved)


def test_a_certificate_in_which_a_member_returned_is_recognized():
    certificate = find_certificate("certificates-door", "a member who returned")
    assert certificate.back
    assert check_file(io.BytesIO(certificate.encode()), frozenset(), None, details=False).refusal is None


def test_a_voter_who_left_gets_one_warning_with_the_numbers():
    findings = verify_certificate(find_certificate("certificates-door-forged", "a member who voted with a new phone"))
    assert findings.proved[0] == "A counting computer signed this result."
    assert findings.unproved[-1].startswith("That this vote was for 4 of the 5 members")
    assert not any("had no vote" in sentence for sentence in findings.unproved)


def test_nothing_is_reported_of_a_refused_certificate():
    true = find_certificate("certificates-door-forged", "2 yes and 3 no")
    report = check(replace(true, casts=true.casts * 2).encode(), true)
    assert (report.fields["ok"], report.fields["reads"]) == (False, None)


@pytest.mark.parametrize("missing", ["roll", "closes", "casts"])
def test_partial_evidence_is_not_reported(missing):
    true = find_certificate("certificates-door-forged", "2 yes and 2 no")
    partial = replace(true, **{missing: None})
    verified = verify_certificate(partial).verified
    assert (verified.roll, verified.closes, verified.casts, verified.devices, verified.assembly.gives) == (None,) * 5
    assert check(partial.encode(), true).fields["reads"]["casts"] is None
    assert check(with_readable_part(partial, of=true), true).refusal is not None, "its readable part lists votes"


def test_a_stranger_cannot_turn_a_missed_quorum_into_a_withdrawal_or_add_an_epoch():
    hall = SavingCouncil()
    call = hall.call(("Our treasurer", "schulze-winning/1", None, "treasurer", False))
    hall.reach(call)
    hall.open(call, 0)
    hall.wait(3 * MINUTE)
    council = hall.world.council
    file = build_assembly_file(council.assemblies[call], council.branch.links, hall.load, casts=False)
    (certificate,) = map(read_certificate, file.certificates)
    assert certificate.fields()["outcome"] == "no quorum"
    ((record, signatures),) = file.epochs

    close = hall.world.draft(STRANGER, "teller.close", {"at": 0}).encode()
    unsigned = encode({**decode(record, MAX_PARTS), "number": 99}), signatures
    forged = replace(
        file, certificates=[replace(certificate, closes=[close]).encode()], epochs=[*file.epochs, unsigned]
    )
    true, report = check(file.encode(), certificate), check(forged.encode(), certificate)
    assert report.refusal is None
    assert (report.decided, report.fields) == (true.decided, true.fields)
    assert list_claims(report.checked) == list_claims(true.checked)


def test_an_earlier_json_certificate_of_an_unopened_secret_vote_is_still_read():
    """Earlier versions left out `keys` if nothing was opened, and listed the sealed votes in the readable part."""
    true = find_certificate("certificates-door-forged", "a secret ballot that opened no votes")
    assert to_json(true)["reads"]["casts"]
    report = check(with_readable_part(replace(true, keys=None), of=true), true)
    assert (report.refusal, report.fields["reads"]["casts"]) == (None, None)


def test_a_recount_refuses_a_certificate_that_lacks_a_vote():
    files = (one["file"] for one in load_cached_vectors("certificates-door")["certificates"])
    certificate = next(one for one in map(read_certificate, map(bytes.fromhex, files)) if one.casts)
    opening = decode_envelope(certificate.opening)
    terms = (parse_charter(certificate.charter), parse_body(opening.operation), opening)
    assert not isinstance(recount_votes(certificate, *terms), Refusal)
    assert recount_votes(replace(certificate, casts=certificate.casts[1:]), *terms).rule.startswith("certificate-")
