"""The part of a certificate that proves that an assembly's invitation announced the vote, and was sent in time."""

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from typing import Final

import msgspec

from ...errors import Malformed, Refusal
from ...ids import Membership
from ...keys import DECISION_DOMAIN, verify
from ...log.operation import Envelope, decode_envelope
from ..charter import Charter
from ..epoch.signatures import unpack_signatures
from ..operations.assemblies import CallAssembly, ConfirmCall, ConveneAssembly, GiveProxy, OpenItem
from ..operations.ballot_effects import read_effect
from ..operations.ballots import Certify
from ..operations.kinds import Adopt, parse_body
from ..voting.decision_record import decision_message, read_decision
from .agenda import AgendaItem, check_item, check_item_terms, read_agenda
from .assemblies import check_second_call
from .charter_rules import AssemblyRules
from .item_ballot import ItemBallot, build_proxy

__all__ = [
    "ONLY_VOTE",
    "AssemblyEvidence",
    "EvidenceFindings",
    "add_proxies",
    "build_evidence",
    "check_evidence",
    "read_announced_item",
]

ONLY_VOTE: Final = "That there was no other vote on this item: the file of the whole assembly shows that."
"""The finding that a single certificate cannot rule out other votes on its item."""


class AssemblyEvidence(msgspec.Struct, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """The proof, in a vote's certificate, that the invitation to an assembly announced the vote in time.

    It is stored in the certificate's field `assembly`. All values are encoded envelopes (operations with attachments).

    call: the invitation, with its texts.
    noticed: the tellers' confirmations that they received the invitation, as named by the operation that opened the
        vote.
    gives: the operations in which members appointed proxies, if the certificate includes the votes.
    first: if this is a second vote after a missed quorum, the certificate of the first vote and the operation that
        opened it.
    """

    call: bytes
    noticed: list[bytes]
    gives: list[bytes] | None = None
    first: tuple[bytes, bytes] | None = None


@dataclass(frozen=True, slots=True)
class EvidenceFindings:
    """Sentences that say what a certificate proves about how an assembly's vote was announced, and what it does not."""

    proved: tuple[str, ...]
    unproved: tuple[str, ...]


def build_evidence(
    ballot: ItemBallot, load: Callable[[bytes], Envelope], gives: Iterable[bytes] | None
) -> AssemblyEvidence:
    """Return the evidence that the vote on an agenda item was announced, for its certificate.

    load: returns an operation's envelope by its id.
    gives: the ids of the proxy appointments, or None for a certificate without the votes.
    """
    body = ballot.body
    call = load(body.call)
    call_body = parse_body(call.operation)
    assert isinstance(call_body, CallAssembly)
    first = None
    if body.again is not None:
        certificate = load(body.again)
        first = certificate.encode(), load(certificate.operation.body["ballot"]).bare().encode()
    return AssemblyEvidence(
        call.bare(*call_body.titles, call_body.where, call_body.text).encode(),
        [load(id).bare().encode() for id in body.noticed],
        None if gives is None else [load(id).bare().encode() for id in sorted(gives)],
        first,
    )


def add_proxies(ballot: ItemBallot, gives: Iterable[bytes], devices: Mapping[bytes, Membership]) -> set[bytes]:
    """Add proxy appointments to a ballot. Return the ids of those that were skipped, since no voter signed them.

    Raises `Malformed` if one of them does not belong to this assembly.

    gives: the envelopes of the appointments.
    devices: the key of each voter's device -> the membership.
    """
    skipped = set()
    for data in gives:
        operation = decode_envelope(data).operation
        body = parse_body(operation)
        if not isinstance(body, GiveProxy) or body.call != ballot.body.call or not operation.signed():
            raise Malformed(
                "certificate-proxy", "the file has a proxy for another assembly, or one that is not signed."
            )
        if operation.author in devices:
            ballot.proxies.add(build_proxy(operation, body, devices[operation.author]))
        else:
            skipped.add(bytes(operation.id))
    return skipped


def check_evidence(
    evidence: AssemblyEvidence, opening: Envelope, body: OpenItem, charter: Charter, tellers: list[bytes]
) -> EvidenceFindings | Refusal:
    """Check the evidence that an assembly's invitation announced the vote on an agenda item, and arrived in time.

    Return sentences about what it proves and what it does not. Return a refusal if the evidence is invalid, the
    invitation was late, or the vote differs from the agenda. Raises `Malformed` if an envelope breaks the format.

    opening: the operation that opened the vote, whose fields are `body`.
    tellers: the keys of the tellers that counted the vote.
    """
    call = decode_envelope(evidence.call).operation
    rules = charter.assembly
    call_body = parse_body(call)
    is_named = call.id == body.call and call.council == opening.operation.council
    if rules is None or not isinstance(call_body, CallAssembly) or not is_named or not call.signed():
        return Refusal("certificate-call", "the invitation in the file is not the one that the vote names.")
    if len(call_body.titles) != len(call_body.items) or body.item >= len(call_body.items):
        return Refusal("item-agenda", "the agenda has no such item.")
    item = read_agenda(call_body, call.contents)[body.item]
    effect = read_effect(body.effect)
    convened = isinstance(call_body, ConveneAssembly)
    if convened and not charter.behaviour.assemblies_convened:
        return Refusal("call-rules", "the invitation is for another version of the rules than the council has.")
    refusal = check_item(item, rules, convened=True) if convened else None
    refusal = refusal or check_item_terms(
        body, opening.operation.contents[body.title], item, call_body.begins, effect, rules
    )
    refusal = refusal or _check_notice(evidence, body, call_body.begins - 1000 * rules.notice, charter.profile().q)
    if refusal is None and body.again is not None:
        refusal = _check_first_vote(evidence, body, charter, rules, tellers, any_item=convened)
    if refusal is not None:
        return refusal
    proved = [f"The agenda announced this vote as item {body.item + 1}, with the same title and the same majority."]
    unproved = [ONLY_VOTE]
    if isinstance(effect, Adopt):
        if effect.version == item.version:
            proved.append("It also announced this text.")
        else:
            unproved.append("That the text is a later version of the one on the agenda, which could still be changed.")
    confirmed = {decode_envelope(data).operation.author for data in evidence.noticed}
    in_time = "had the invitation in time, with all its words."
    if confirmed <= set(tellers):
        proved.append(f"The counting computers {in_time}")
    else:
        unproved.append(f"That the council's counting computers {in_time} Others have replaced some of them since.")
    return EvidenceFindings(tuple(proved), tuple(unproved))


def read_announced_item(evidence: AssemblyEvidence, body: OpenItem) -> AgendaItem:
    """Return the agenda item that a vote is about, from evidence that `check_evidence` has accepted."""
    call = decode_envelope(evidence.call).operation
    call_body = parse_body(call)
    assert isinstance(call_body, CallAssembly)
    return read_agenda(call_body, call.contents)[body.item]


def _check_notice(evidence: AssemblyEvidence, body: OpenItem, deadline: int, quorum: int) -> Refusal | None:
    """Return a refusal unless enough tellers confirmed in time that they had received the invitation to an assembly.

    body: the fields of the operation that opened the vote on an agenda item. It names the confirmations.
    deadline: the deadline for the confirmations, in ms.
    quorum: how many are needed.
    """
    operations = [decode_envelope(data).operation for data in evidence.noticed]
    valid = [
        isinstance(confirmation := parse_body(operation), ConfirmCall)
        and confirmation.call == body.call
        and operation.signed()
        for operation in operations
    ]
    if (
        not all(valid)
        or [operation.id for operation in operations] != body.noticed
        or len({operation.author for operation in operations}) < len(operations)
    ):
        return Refusal("certificate-notice", "the confirmations in the file are not those that the vote names.")
    if len(operations) < quorum or any(operation.time > deadline for operation in operations):
        return Refusal("item-notice", "not enough of the counting computers confirmed that they had the call in time.")
    return None


def _check_first_vote(
    evidence: AssemblyEvidence,
    body: OpenItem,
    charter: Charter,
    rules: AssemblyRules,
    tellers: list[bytes],
    *,
    any_item: bool,
) -> Refusal | None:
    """Check the proof that an assembly's first vote on an item missed its quorum, so that it could be repeated.

    Return a refusal, or None if the proof holds.

    body: the fields of the operation that opened the repeated vote.
    any_item: whether the first vote may have been about another item.
    """
    missing = Refusal("certificate-first", "the first vote on this item is not in the file, or proves nothing.")
    if evidence.first is None:
        return missing
    certificate, opening = map(decode_envelope, evidence.first)
    certify = parse_body(certificate.operation)
    first = parse_body(opening.operation)
    if not isinstance(certify, Certify) or not isinstance(first, OpenItem) or certificate.operation.id != body.again:
        return missing
    parts = {index: content.data for index, content in enumerate(certificate.contents) if content is not None}
    record = parts[certify.record]
    (round, signatures) = unpack_signatures(parts[certify.signatures])
    fields = read_decision(record)
    message = decision_message(record, round)
    signers = {
        key for key, signature in signatures if key in tellers and verify(key, DECISION_DOMAIN, message, signature)
    }
    if fields["ballot"] != opening.operation.id or first.call != body.call or len(signers) < charter.profile().q:
        return missing
    return check_second_call(body, first, fields, rules, any_item=any_item)
