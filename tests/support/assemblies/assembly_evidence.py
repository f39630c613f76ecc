"""Build an assembly's file, and check certificates whose evidence was changed."""

from typing import Any

import msgspec

from folkmoot_protocol.council.assembly.assembly_file import AssemblyFile, build_assembly_file
from folkmoot_protocol.council.assembly.evidence import EvidenceFindings, check_evidence
from folkmoot_protocol.council.charter import parse_charter
from folkmoot_protocol.council.operations.kinds import parse_body
from folkmoot_protocol.council.voting.certificate import Certificate, read_certificate, verify_certificate
from folkmoot_protocol.council.voting.certificate_format import AssemblyEvidence
from folkmoot_protocol.errors import Malformed, Refusal
from folkmoot_protocol.log.operation import decode_envelope
from tests.support.assemblies.assembly_certificates import make_lookup
from tests.support.assemblies.assembly_evenings import AssemblyEvening
from tests.support.councils.small_councils import public_key

STRANGER = public_key(bytes(32))


def build_file(evening: AssemblyEvening, *, casts: bool = False) -> AssemblyFile:
    """Return the assembly's file. casts: whether it includes the votes."""
    assembly, links = evening.council.assemblies[evening.call], evening.council.branch.links
    return build_assembly_file(assembly, links, make_lookup(evening), casts=casts)


def get_refusal_rule(certificate: Certificate) -> str:
    """Return the rule by which a certificate is refused."""
    try:
        refusal = verify_certificate(read_certificate(certificate.encode())).refusal
    except Malformed as fault:
        return fault.rule
    return "" if refusal is None else refusal.rule


def check_changed_evidence(
    certificate: Certificate, evidence: AssemblyEvidence, tellers: list[bytes], **changed: Any
) -> EvidenceFindings | Refusal:
    """Check this evidence as if these tellers had counted the vote. changed: new fields of its opening."""
    opening = decode_envelope(certificate.opening)
    body = msgspec.structs.replace(parse_body(opening.operation), **changed)
    return check_evidence(evidence, opening, body, parse_charter(certificate.charter), tellers)
