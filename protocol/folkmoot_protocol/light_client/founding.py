"""Read a council's founding operation, from which outsiders verify its later history. Its hash is the council's id."""

from typing import Any

import msgspec

from ..codec import encode
from ..errors import Refusal
from ..ids import Digest, digest
from ..keys import ENROLMENT_DOMAIN, verify
from ..log.operation import Envelope
from ..tellers.teller_profiles import TELLER_PROFILES
from .epoch_link import EpochLink
from .epoch_record import Bytes32, Signature, TellerShown
from .roll import read_roll

__all__ = ["read_founding_link"]


class _Founding(msgspec.Struct, frozen=True):
    """The fields of a council's founding operation that outsiders read, such as its charter, founder and first tellers.

    With them, they can verify the council's later epochs.
    """

    nonce: Bytes32
    charter: dict[str, Any]
    person: Bytes32
    grant: Signature
    tellers: list[TellerShown]
    node: Bytes32 | None = None
    addresses: list[str] | None = None


def read_founding_link(envelope: Envelope) -> EpochLink | Refusal:
    """Return epoch 0 of the council that this operation founds, or why the operation is refused.

    Of the charter, only the profile of the tellers, which says how many must agree, is checked. The council's own nodes
    check the rest.
    """
    operation = envelope.operation
    if operation.kind != "council.found" or operation.deps or not operation.signed():
        return Refusal("seat-founding", "this is not a founding operation that its author signed.")
    try:
        body = msgspec.convert(operation.body, _Founding, strict=True, builtin_types=(bytes,))
    except msgspec.ValidationError as error:
        return Refusal("seat-founding", f"the founding operation is not well formed: {error}.")
    if not verify(body.person, ENROLMENT_DOMAIN, encode([body.nonce, body.person, operation.author]), body.grant):
        return Refusal("seat-founding", "the founder's device is not enrolled by the founder's key.")
    profile_name = body.charter.get("tellers")
    profile = TELLER_PROFILES.get(profile_name) if isinstance(profile_name, str) else None
    tellers = tuple(sorted((teller.key, teller.node) for teller in body.tellers))
    if not isinstance(profile_name, str) or profile is None or not len(dict(tellers)) == len(tellers) == profile.n:
        return Refusal("seat-tellers", "the founding operation's tellers do not fit the charter's profile.")
    if not all(teller.proven(body.nonce) for teller in body.tellers):
        return Refusal("seat-tellers", "a teller did not prove that it holds its key.")
    nodes = [] if body.node is None else [[body.node, body.addresses or []]]
    roll = read_roll(encode([[operation.id, body.person, 0, [operation.author], nodes, False]]))
    charter = digest(encode(body.charter))
    return EpochLink(operation.id, 0, Digest(operation.id), b"", roll.digest, charter, profile_name, tellers).counting(
        roll
    )
