"""Replacing tellers without their help: the new tellers that were proposed to the members, and who has signed.

Offers and signatures are ordinary operations that have no effect by themselves. Once two thirds of the members have
signed, the first node that notices it publishes the council's new state with these tellers.
"""

from collections.abc import Sequence

from node.api.messages.people import PeopleNames
from node.api.schemas import RecordAnswer, ReplacementAnswer, SignatureAnswer, TellerNamed
from node.councils.visitor_view import CouncilSource
from node.errors import Refused
from protocol.council.council import Council
from protocol.council.operations.kinds import ReplacementOffer, ReplacementSign, TellerKeys, TellersChange, parse_body
from protocol.errors import Malformed, Refusal
from protocol.ids import digest, format_did_key, format_node_key, format_operation_id
from protocol.keys import REPLACEMENT_DOMAIN, verify
from protocol.log.operation import Envelope


def build_replacement_record(council: Council, profile: str, tellers: Sequence[TellerNamed]) -> RecordAnswer:
    """Build the new state of the council (a record) that appoints these tellers.

    Two thirds of the members have to sign it.

    profile: the charter's setting for how many tellers there are.
    """
    try:
        keys = [
            TellerKeys(
                bytes.fromhex(teller.key),
                bytes.fromhex(teller.node),
                bytes.fromhex(teller.possession),
                teller.addresses or None,
            )
            for teller in tellers
        ]
    except ValueError as error:
        raise Malformed("tellers", "Keys and signatures of tellers are hex digits.") from error
    record = council.compose_replacement(TellersChange(profile, keys, council.head.tellers_digest()))
    if isinstance(record, Refusal):
        raise Refused(record.rule, record.message)
    return RecordAnswer(record=record.data, number=record.number, digest=record.digest.hex())


def list_replacements(service: CouncilSource, council: Council) -> list[ReplacementAnswer]:
    """List all proposed replacements of tellers, and who has signed them, in the order of the log."""
    offers: list[Envelope] = []
    signatures: dict[bytes, list[Envelope]] = {}
    dag, operation_ids = council.dag, council.fold.replacing
    for id in sorted(operation_ids, key=lambda id: (dag.depth[dag.rows[id]], id)):
        envelope = service.find_envelope(council.id, id)
        assert envelope is not None, "what is in the log is here"
        body = _parse_body(envelope)
        if isinstance(body, ReplacementOffer):
            offers.append(envelope)
        elif isinstance(body, ReplacementSign):
            signatures.setdefault(body.offer, []).append(envelope)
    names = PeopleNames(service, council)
    answers = [_build_answer(council, names, offer, signatures.get(offer.operation.id, ())) for offer in offers]
    return [answer for answer in answers if answer is not None]


def _parse_body(envelope: Envelope) -> object:
    try:
        return parse_body(envelope.operation)
    except Malformed:
        return None


def _build_answer(
    council: Council, names: PeopleNames, offer: Envelope, signatures: Sequence[Envelope]
) -> ReplacementAnswer | None:
    if not isinstance(_parse_body(offer), ReplacementOffer):
        return None
    data = offer.get_content("record")
    record_digest = digest(data)
    is_effective = any(link.digest == record_digest for link in council.branch.links)
    successor = council.follows(data)
    tellers, depth = [], 0
    if successor is not None:
        tellers = [format_node_key(teller.node) for teller in successor.state.tellers]
        depth = 1 + max(council.dag.depth[council.dag.rows[dep]] for dep in successor.basis)
    by_device: dict[bytes, SignatureAnswer] = {}
    owners = {device: id for id, member in council.head.members.items() for device in member.devices}
    for envelope in signatures:
        body, author = _parse_body(envelope), envelope.operation.author
        if not isinstance(body, ReplacementSign) or author not in owners:
            continue
        if verify(author, REPLACEMENT_DOMAIN, record_digest, body.signature):
            by_device[author] = SignatureAnswer(
                member=names.person(owners[author]), device=format_did_key(author), signature=body.signature.hex()
            )
    return ReplacementAnswer(
        offer=format_operation_id(offer.operation.id),
        by=names.person(council.membership_of(offer.operation.id)),
        time=offer.operation.time,
        record=data,
        digest=record_digest.hex(),
        tellers=tellers,
        signatures=[signature for _, signature in sorted(by_device.items())],
        signed=len({owners[device] for device in by_device}),
        needed=-(-2 * len(council.head.members) // 3),
        depth=depth,
        state="effective" if is_effective else "lapsed" if successor is None else "open",
    )
