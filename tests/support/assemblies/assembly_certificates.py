"""Certificates of an assembly's votes, and false ones that its chair and all tellers signed together."""

from collections.abc import Callable
from typing import Any

import msgspec

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.voting.certificate import Certificate, build_certificate
from folkmoot_protocol.council.voting.decision_record import decision_message
from folkmoot_protocol.keys import DECISION_DOMAIN, sign
from folkmoot_protocol.log.operation import Draft, Envelope, decode_envelope
from tests.support.assemblies.assembly_evenings import AssemblyEvening
from tests.support.councils.small_councils import attachment, public_key

__all__ = ["certify", "forge_certificate", "make_lookup", "sign_again"]


def make_lookup(evening: AssemblyEvening) -> Callable[[bytes], Envelope]:
    """Return a function that looks up an operation of the assembly by its id."""
    street = evening["street"]
    return {id: decode_envelope(data) for id, data in zip(street.times, street.log, strict=True)}.__getitem__


def certify(evening: AssemblyEvening, name: str, *, casts: bool = True) -> Certificate:
    """Return the certificate of the last vote on the agenda item `name`.

    casts: whether to include all votes.
    """
    ballot = evening.get_ballot(name)
    assert ballot.final is not None
    return build_certificate(ballot, ballot.final, make_lookup(evening), casts=casts)


def sign_again(data: bytes, seed: bytes, texts: tuple[str, ...] = (), **changed: Any) -> Envelope:
    """Return a copy of an encoded operation with changed fields and a new signature.

    seed: the seed of its author's key.
    texts: attachments that replace its own.
    changed: its new `time`, or new fields of its body.
    """
    envelope = decode_envelope(data)
    old, time = envelope.operation, changed.pop("time", envelope.operation.time)
    contents = tuple(map(attachment, texts)) or tuple(one for one in envelope.contents if one is not None)
    body = {**old.body, **changed}
    return Draft(old.council, public_key(seed), old.depth, old.deps, time, old.kind, body, contents).signed(seed)


def forge_certificate(
    evening: AssemblyEvening, good: Certificate, chair: str, title: str = "", late: int = 0, **changed: Any
) -> Certificate:
    """Return a certificate without votes that the chair and the tellers falsified, so that all signatures are valid.

    good: the genuine certificate.
    chair: the name of the member who opened the vote.
    title: a title that replaces the one on the agenda.
    late: the ms that are added to the times at which the tellers confirmed the invitation.
    changed: other fields of the opening's body.
    """
    seeds = {public_key(computer.seed): computer.seed for computer in evening.all.values() if computer.seed is not None}
    assert good.assembly is not None
    old = [(data, decode_envelope(data).operation) for data in good.assembly.noticed]
    noticed = [sign_again(data, seeds[operation.author], time=operation.time + late) for data, operation in old]
    noticed.sort(key=lambda envelope: envelope.operation.id)
    ids = [envelope.operation.id for envelope in noticed]
    opened = make_lookup(evening)(good.fields()["ballot"]).encode()
    opening = sign_again(opened, evening.people[chair].device_seed(), (title,) if title else (), noticed=ids, **changed)
    record = encode({**good.fields(), "ballot": opening.operation.id})
    signatures = [
        (key, sign(seeds[key], DECISION_DOMAIN, decision_message(record, good.round))) for key in good.tellers
    ]
    assembly = msgspec.structs.replace(good.assembly, noticed=[envelope.encode() for envelope in noticed])
    fields = {"opening": opening.bare().encode(), "record": record, "signatures": signatures, "assembly": assembly}
    return msgspec.structs.replace(good, **fields)
