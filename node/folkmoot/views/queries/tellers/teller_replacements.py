"""Replacing tellers without their help: the new tellers that were proposed to the members, and who has signed.

Offers and signatures are ordinary operations that have no effect by themselves. Once two thirds of the members have
signed, the first node that notices it publishes the council's new state with these tellers. If the offer is overtaken
(`overtaken_offers.py`), a person has to tell each node to follow it.
"""

from collections.abc import Callable, Iterator, Sequence
from functools import cache, partial
from typing import Final, Literal

from folkmoot.engine.context import NodeContext
from folkmoot.engine.councils.branch_choice import decode_rival
from folkmoot.engine.councils.proposed_tellers import OFFER_LIFETIME_MS, read_change
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.errors import Refused
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.tellers.key_checks import KeyCheck, check_effect_keys, check_keys
from folkmoot.views.queries.councils import list_epochs
from folkmoot.views.queries.node_key_proofs import build_key_proofs
from folkmoot.views.queries.tellers.branches import count_operations_by_member
from folkmoot.views.queries.tellers.overtaken_offers import check_replacement, is_handover_due
from folkmoot.views.schemas import EpochAnswer, RecordAnswer, ReplacementAnswer, SignatureAnswer, TellerNamed
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.record import ComposedEpoch
from folkmoot_protocol.council.epoch.signatures import count_needed_signers, unpack_signatures
from folkmoot_protocol.council.operations.kinds import (
    ReplacementOffer,
    ReplacementSign,
    TellerKeys,
    TellersChange,
    parse_body,
)
from folkmoot_protocol.errors import Malformed, Refusal
from folkmoot_protocol.ids import digest, format_did_key, format_node_key, format_operation_id
from folkmoot_protocol.keys import REPLACEMENT_DOMAIN, verify
from folkmoot_protocol.light_client.epoch_record import read_record
from folkmoot_protocol.log.operation import Envelope

_MAX_OVERTAKEN_EACH: Final = 4
"""How many overtaken offers a member keeps open by making or signing them. Each costs a pass over the log."""


def build_replacement_record(
    local: NodeContext, council: Council, profile: str, tellers: list[TellerKeys]
) -> RecordAnswer:
    """Build the new state of the council (a record) that appoints these tellers.

    Two thirds of the members have to sign it.

    profile: the charter's setting for how many tellers there are.
    tellers: empty to reappoint the present ones.
    """
    if not tellers:
        change = find_reappointment(local, council)
        if change is None:
            raise Refused(
                "tellers",
                "The council's first counting computers have to offer themselves again. On each of them, type 'moot node teller COUNCIL-ID', and use the offers that this prints.",
            )
        return offer_replacement(local.service, council, change)
    return offer_replacement(local.service, council, TellersChange(profile, tellers, council.head.tellers_digest()))


def read_tellers(tellers: Sequence[TellerNamed]) -> list[TellerKeys]:
    """Decode the tellers of a request, or raise `Malformed`."""
    try:
        return [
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


def find_reappointment(local: NodeContext, council: Council) -> TellersChange | None:
    """Return the change that appoints the present tellers again, or None if this node lacks the proofs of their keys.

    The proofs in the founding operation cannot be used again, since they do not name the council's id.
    """
    head = council.head
    for link in reversed(council.branch.links):
        for effect in reversed(link.effects):
            if effect["kind"] == "tellers":
                return TellersChange(head.profile, read_change(effect).tellers, head.tellers_digest())
    if [(teller.key, teller.node) for teller in head.tellers] != [(local.service.teller, local.service.node)]:
        return None
    teller = head.tellers[0]
    possession = bytes.fromhex(build_key_proofs(local, council.id).teller_possession)
    keys = TellerKeys(teller.key, teller.node, possession, list(teller.addresses) or None)
    return TellersChange(head.profile, [keys], head.tellers_digest())


def offer_replacement(service: CouncilSource, council: Council, change: TellersChange) -> RecordAnswer:
    """Return the record to sign for a change of tellers: that of an open offer for it, or else a new one.

    An overtaken offer is only chosen once it has more than half of the signatures needed. Otherwise one member could
    lead the others to an offer that undoes more than necessary. Raises `Refused` if the tellers cannot serve.
    """
    new = council.compose_replacement(change)
    if isinstance(new, Refusal):
        raise Refused(new.rule, new.message)
    keys = check_effect_keys(service, council, change)
    keys.refuse_yes()
    warnings = list(keys.warnings)
    for offer in list_open_replacements(service, council):
        if is_offer_for(offer, new) and (not offer.lost or 2 * offer.signed > offer.needed):
            number = read_record(offer.record).number
            return RecordAnswer(
                record=offer.record, number=number, digest=offer.digest, offer=offer.offer, key_warnings=warnings
            )
    return RecordAnswer(record=new.data, number=new.number, digest=new.digest.hex(), key_warnings=warnings)


def is_offer_for(offer: ReplacementAnswer, epoch: ComposedEpoch) -> bool:
    """Return whether an open offer appoints the same keys, nodes and addresses as `epoch`. Any key can claim a node."""
    return read_record(offer.record).effects == list(epoch.effects)


def list_open_replacements(service: CouncilSource, council: Council) -> list[ReplacementAnswer]:
    """List the replacements that can still be signed: first those with the most signatures, then the earliest."""
    find_loss = cache(partial(_find_loss, service, council))
    answers = [
        _build_answer(service, council, offer, signatures, epoch, find_loss)
        for offer, signatures, epoch in _judge_offers(service, council)
        if epoch is not None
    ]
    return sorted(answers, key=lambda answer: -answer.signed)


def list_replacements(service: CouncilSource, council: Council) -> list[ReplacementAnswer]:
    """List all proposed replacements of tellers, and who has signed them, in the order of the log."""
    find_loss = cache(partial(_find_loss, service, council))
    return [
        _build_answer(service, council, offer, signatures, epoch, find_loss)
        for offer, signatures, epoch in _judge_offers(service, council)
    ]


def is_collecting_signatures(service: CouncilSource, council: Council) -> bool:
    """Return whether more than one member has recently signed a replacement that is still open."""
    oldest = service.clock() - OFFER_LIFETIME_MS
    # The home page asks, so one member's offers must not make it load and check them all.
    if len({council.membership_of(id) for id in council.fold.replacing if council.time_of(id) > oldest}) < 2:
        return False
    return any(offer.signed > 1 for offer in list_open_replacements(service, council))


def _load_offers(service: CouncilSource, council: Council) -> list[tuple[Envelope, list[Envelope]]]:
    """Return each offer with the operations that claim to sign it, in the order of the log."""
    offers: list[Envelope] = []
    signatures: dict[bytes, list[Envelope]] = {}
    dag = council.dag
    operation_ids = council.fold.replacing
    for id in sorted(operation_ids, key=lambda id: (dag.depth[dag.rows[id]], id)):
        envelope = service.find_envelope(council.id, id)
        assert envelope is not None, "what is in the log is here"
        body = _parse_body(envelope)
        if isinstance(body, ReplacementOffer):
            offers.append(envelope)
        elif isinstance(body, ReplacementSign):
            signatures.setdefault(body.offer, []).append(envelope)
    return [(offer, signatures.get(offer.operation.id, [])) for offer in offers]


def _parse_body(envelope: Envelope) -> object:
    try:
        return parse_body(envelope.operation)
    except Malformed:
        return None


def _judge_offers(
    service: CouncilSource, council: Council
) -> Iterator[tuple[Envelope, list[Envelope], ComposedEpoch | None]]:
    """Yield each offer, its signatures, and its epoch. That is None if it is invalid,
    has lapsed or has taken effect.
    """
    offers = _load_offers(service, council)
    by_member: dict[bytes | None, list[bytes]] = {}
    for offer, signatures in offers:
        for member in {council.membership_of(one.operation.id) for one in (offer, *signatures)}:
            by_member.setdefault(member, []).append(offer.operation.id)
    latest = {id for ids in by_member.values() for id in ids[-_MAX_OVERTAKEN_EACH:]}
    for offer, signatures in offers:
        epoch = check_replacement(council, offer.get_content("record"))
        is_next = epoch is not None and epoch.number > council.head.number
        is_open = is_next or (offer.operation.id in latest and _is_recent(service, offer))
        yield offer, signatures, epoch if is_open else None


def _is_recent(service: CouncilSource, envelope: Envelope) -> bool:
    return service.clock() - envelope.operation.time < OFFER_LIFETIME_MS


def _list_overtaken_signatures(
    service: CouncilSource, council: Council, epoch: ComposedEpoch, operations: Sequence[Envelope]
) -> Iterator[tuple[bytes, bytes]]:
    """Yield the unverified `(device, signature)` pairs that count for an overtaken offer.

    Whoever signed before it was overtaken may have thought that the tellers were gone. Such a signature counts only
    while they fail to hand over; otherwise its member has to sign again.
    """
    dag = council.dag
    is_due = is_handover_due(council, epoch)
    for envelope in operations:
        operation = envelope.operation
        if _is_recent(service, envelope) and (is_due or dag.epoch[dag.rows[operation.id]] >= epoch.number):
            yield operation.author, operation.body["signature"]
    if is_due:
        # Nodes that follow the replacement no longer send the later signatures, except within its epoch.
        for _, raw in service.list_rivals(council.id):
            rival = decode_rival(raw)
            if rival.operation.kind == "council.epoch" and rival.get_content("record") == epoch.data:
                yield from unpack_signatures(rival.get_content("signatures"))[1]


def _find_loss(service: CouncilSource, council: Council, number: int) -> tuple[list[EpochAnswer], dict[str, int]]:
    """Return what a replacement with this number undoes: the epochs, and the number of operations by member's name."""
    lost = list_epochs(service, council, number - 1)
    return lost, count_operations_by_member(council, PeopleNames(service, council), number) if lost else {}


def _build_answer(
    service: CouncilSource,
    council: Council,
    offer: Envelope,
    operations: Sequence[Envelope],
    successor: ComposedEpoch | None,
    find_loss: Callable[[int], tuple[list[EpochAnswer], dict[str, int]]],
) -> ReplacementAnswer:
    """Describe an offer.

    operations: those that claim to sign it.
    successor: its epoch, if it is open.
    """
    data = offer.get_content("record")
    names = PeopleNames(service, council)
    record_digest = digest(data)
    offer_state: Literal["open", "effective", "lapsed"] = "lapsed"
    if successor is not None:
        offer_state = "open"
    elif any(link.digest == record_digest for link in council.branch.links):
        offer_state = "effective"
    signatures: list[tuple[bytes, bytes]] = [
        (one.operation.author, one.operation.body["signature"]) for one in operations
    ]
    tellers = []
    keys = KeyCheck()
    depth = 0
    roll = council.head.members
    lost, lost_by_member = ([], {}) if successor is None else find_loss(successor.number)
    if successor is not None:
        tellers = [format_node_key(teller.node) for teller in successor.state.tellers]
        keys = check_keys(service, council, [(teller.key, teller.node) for teller in successor.state.tellers])
        depth = 1 + max(council.dag.depth[council.dag.rows[dep]] for dep in successor.basis)
        roll = successor.state.members
        if lost:
            signatures = list(_list_overtaken_signatures(service, council, successor, operations))
    # The offer's roll makes the epoch valid, and today's roll has to want it.
    owners = {
        device: id
        for id, member in council.head.members.items()
        if id in roll
        for device in member.devices & roll[id].devices
    }
    by_device = {
        device: SignatureAnswer(
            member=names.person(owners[device]), device=format_did_key(device), signature=signature.hex()
        )
        for device, signature in signatures
        if device in owners and verify(device, REPLACEMENT_DOMAIN, record_digest, signature)
    }
    signers = {owners[device] for device in by_device}
    needed = max(
        count_needed_signers(state.members, signers, one_door=state.charter.behaviour.one_door)
        for state in (council.head, council.head if successor is None else successor.state)
    )
    return ReplacementAnswer(
        offer=format_operation_id(offer.operation.id),
        by=names.person(council.membership_of(offer.operation.id)),
        time=offer.operation.time,
        record=data,
        digest=record_digest.hex(),
        tellers=tellers,
        signatures=[signature for _, signature in sorted(by_device.items())],
        signed=len(signers),
        needed=needed,
        depth=depth,
        state=offer_state,
        lost=lost,
        said=lost_by_member,
        key_warnings=list(keys.warnings),
        key_refusal=keys.refusal,
    )
