"""Encode and decode certificate files, which prove a ballot's result with the tellers' signatures."""

from typing import Annotated, Any, Final

import msgspec

from ...codec import decode, encode
from ...errors import Malformed
from ...log.operation import decode_envelope
from ..assembly.evidence import AssemblyEvidence
from ..operations.base import Bytes32, Signature
from .decision_record import read_decision

__all__ = ["CERTIFICATE_FORMAT", "MAX_CERTIFICATE", "Certificate", "RollRow", "convert_tuples", "read_certificate"]

MAX_CERTIFICATE: Final = 16 * 1024 * 1024
CERTIFICATE_FORMAT: Final = "folkmoot certificate"

RollRow = tuple[Bytes32, Bytes32, int, list[Bytes32], list[tuple[Bytes32, list[str]]], bool]
"""Membership, person, since, devices, nodes with addresses, absent: the fields that the roll's digest covers."""


class Certificate(msgspec.Struct, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """The contents of a certificate file, which proves a ballot's result.

    The fields from `roll` to `devices`, and `keys` and `turns`, are the optional evidence for counting again.

    signatures: (key, signature) pairs of one round, sorted.
    tellers: their keys, sorted.
    opening: the envelope of `ballot.open`, without attachments.
    charter: the one in force when the ballot was opened.
    roll: the list of members, with the fields that its digest covers.
    closes, casts: the envelopes of the tellers' lists of votes and of the counted votes, without attachments.
    devices: those enrolled after the ballot was opened, as (device, membership, envelope of the `device.enrol`, or null
        if the council itself gave the voter new keys).
    voters: the members who were asked, left out if that was the whole roll.
    votes: the decrypted votes of a secret ballot that was decided, sorted.
    keys: in a secret ballot, the envelopes of each `teller.key` that it names, without which no one can tell which
        votes are valid.
    turns: the envelopes of `teller.unseal`, in order, if the votes were decrypted.
    back: under the rules `folkmoot/4`, the later memberships of people who left and joined again, each with the one
        under which they were asked, in order.
    shares: those of everyone on the roll, if members can have different shares.
    assembly: for the vote on an item of an agenda, what was announced.
    """

    version: int
    sort: str
    record: bytes
    round: Annotated[int, msgspec.Meta(ge=0, le=0xFFFFFFFF)]
    signatures: list[tuple[Bytes32, Signature]]
    tellers: list[Bytes32]
    opening: bytes
    charter: dict[str, Any]
    roll: list[RollRow] | None
    closes: list[bytes] | None
    casts: list[bytes] | None
    devices: list[tuple[Bytes32, Bytes32, bytes | None]] | None
    voters: list[Bytes32] | None = None
    votes: list[bytes | None] | None = None
    keys: list[bytes] | None = None
    turns: list[bytes] | None = None
    back: list[tuple[Bytes32, Bytes32]] | None = None
    shares: list[tuple[Bytes32, int]] | None = None
    assembly: AssemblyEvidence | None = None

    def encode(self) -> bytes:
        """Return this proof of a ballot's result as the contents of a certificate file, in canonical CBOR."""
        return encode(convert_tuples(msgspec.to_builtins(self, builtin_types=(bytes,))))

    def fields(self) -> dict[str, Any]:
        """Return the signed result (`record`) as a dictionary, with keys such as `ballot`, `voted` and `outcome`."""
        return read_decision(self.record)

    def has_evidence(self) -> bool:
        """Return whether it has everything that a recount needs."""
        # Earlier versions left the keys out if nothing was opened. Without them no one can tell which votes are valid.
        is_secret = bool(decode_envelope(self.opening).operation.body.get("secret"))
        lacks_keys = is_secret and self.keys is None and "votes" not in self.fields()
        return not (self.casts is None or self.closes is None or self.roll is None or lacks_keys)

    def without_evidence(self) -> "Certificate":
        """Return it without the fields that only a recount checks."""
        assembly = None if self.assembly is None else msgspec.structs.replace(self.assembly, gives=None)
        evidence = dict.fromkeys(("roll", "closes", "casts", "devices", "keys", "turns", "back"))
        return msgspec.structs.replace(self, assembly=assembly, **evidence)


def convert_tuples(value: Any) -> Any:
    """Return a value with lists in place of tuples, which the codec does not encode."""
    if isinstance(value, dict):
        return {key: convert_tuples(item) for key, item in value.items()}
    return [convert_tuples(item) for item in value] if isinstance(value, list | tuple) else value


def read_certificate(data: bytes) -> Certificate:
    """Return the certificate in a file's bytes. Raises `Malformed` if they are not a certificate."""
    value = decode(data, MAX_CERTIFICATE)
    try:
        certificate = msgspec.convert(value, Certificate, strict=True, builtin_types=(bytes,))
    except msgspec.ValidationError as error:
        raise Malformed("certificate", f"this is not a certificate: {error}.") from error
    if certificate.version != 1 or certificate.sort != CERTIFICATE_FORMAT:
        raise Malformed("certificate-version", "the certificate has a version that this program does not support.")
    return certificate
