"""Join requests: send them to the nodes that an invitation ticket names, and answer them there.

An applicant's node keeps the signed request until a node of the ticket has accepted it, and asks again until the
council has admitted them or the ticket is refused. The receiving node treats it like any other operation: it is
checked, stored and passed on before the applicant gets an answer.
"""

import logging
from collections.abc import Callable
from typing import Final

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.join_requests import REQUEST_KINDS
from folkmoot.engine.councils.lost_devices import is_lost_in_group
from folkmoot.engine.councils.submission_result import (
    Accepted,
    AlreadyStored,
    OnOtherBranch,
    Rejected,
    WaitingForDependencies,
)
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.p2p.sync_messages import (
    MAX_FRAME,
    MAX_JOIN,
    PROTOCOL_VERSION,
    Acknowledgement,
    JoinFrame,
    RefusalFrame,
    decode_frame,
    encode_frame,
)
from folkmoot.engine.p2p.sync_session import CLOSED_REFUSAL, build_version_refusal
from folkmoot.engine.transport import Host, Stream
from folkmoot_protocol.errors import Malformed, Refusal
from folkmoot_protocol.ids import Membership, format_node_key
from folkmoot_protocol.log.operation import Operation, decode_envelope

log = logging.getLogger("folkmoot.join")

JOIN_PROTOCOL: Final = "/folkmoot/join/1"
_TIMEOUT_SECONDS: Final = 30.0
_ALLOWED_KINDS: Final = (*REQUEST_KINDS, "council.found")


async def send_join_request(host: Host, peer: bytes, envelope: bytes) -> RefusalFrame | None:
    """Send a connected peer a request to join a council, or the operation that founds a new council.

    Return the peer's refusal, or None if it has stored the operation. Raise what `Host.open` and `Stream` raise, and
    `Malformed` for an invalid answer.
    """
    async with await host.open(peer, JOIN_PROTOCOL) as stream:
        await stream.send(encode_frame(JoinFrame(envelope)))
        data = await stream.receive(MAX_FRAME, timeout=_TIMEOUT_SECONDS)
        if data is None:
            raise Malformed("join-answer", f"{format_node_key(peer)} did not answer.")
        answer = decode_frame(data)
        await stream.finish()
    if isinstance(answer, RefusalFrame):
        return answer
    if not isinstance(answer, Acknowledgement):
        raise Malformed("join-answer", f"{format_node_key(peer)} did not answer like a node.")
    return None


async def answer_join_request(
    service: CouncilService, stream: Stream, on_closed: Callable[[bytes, Operation], None] = lambda _, __: None
) -> None:
    """Receive from a stranger one request to join a council, or the operation that founds a new one, and answer.

    Raise `Malformed` if the peer breaks the protocol, after sending it the reason.

    on_closed: called with the peer and the operation if the answer is that this node does not know the council or the
        ticket.
    """
    data = await stream.receive(MAX_JOIN, timeout=_TIMEOUT_SECONDS)
    if data is None:
        return
    try:
        frame = decode_frame(data)
        if not isinstance(frame, JoinFrame):
            raise Malformed("join-frame", "the peer sent something other than one request.")
        if frame.version == PROTOCOL_VERSION:
            answer = await process_join_request(service, frame.envelope, stream.peer)
            if answer == CLOSED_REFUSAL:
                on_closed(stream.peer, decode_envelope(frame.envelope).operation)
        else:
            answer = build_version_refusal(service.node, stream.peer, frame.version)
    except Malformed as error:
        await stream.send(encode_frame(RefusalFrame(error.rule, error.message[:400])))
        raise
    await stream.send(encode_frame(answer))


async def process_join_request(service: CouncilService, envelope: bytes, peer: bytes) -> Acknowledgement | RefusalFrame:
    """Check and store a request to join a council, or the operation that founds a new one, and return the answer.

    Raise `Malformed` if the envelope contains another kind of operation.

    peer: the node that sent the envelope, which can be this one.
    """
    operation = decode_envelope(envelope).operation
    if operation.kind not in _ALLOWED_KINDS:
        raise Malformed("join-kind", "the peer sent something other than a request to join.")
    if operation.deps:
        council = service.councils.get(operation.council)
        if council is None or not council.entitled(service.node):
            return CLOSED_REFUSAL  # No one would see the request on a node that was removed from the roll.
        if is_lost_in_group(service.councils, council, operation.author):
            return CLOSED_REFUSAL
        if not all(dep in council for dep in operation.deps):
            # A dependency is newer than this log, or invented. Do not reveal that the council is here. Requests from
            # strangers are never queued, so the applicant has to ask again.
            return CLOSED_REFUSAL
    elif (existing := service.councils.get(operation.id)) is not None and not existing.entitled(peer):
        return CLOSED_REFUSAL
    refusal = check_join_request(service, operation)
    if refusal is not None:
        return RefusalFrame(refusal.rule, refusal.message)
    (outcome,) = await service.submit([envelope], None if peer == service.node else peer)
    match outcome:
        case Accepted() | AlreadyStored():
            if isinstance(outcome, Accepted):
                log.info("A request to join came from %s.", format_node_key(peer))
            refusal = check_join_request(service, operation)
            return Acknowledgement(1) if refusal is None else RefusalFrame(refusal.rule, refusal.message)
        case WaitingForDependencies():
            return RefusalFrame("later", "That node cannot check the request yet. Ask again later.")
        case Rejected(_, refusal) | OnOtherBranch(_, _, refusal):
            if refusal.rule == "unasked":
                return CLOSED_REFUSAL
            if refusal.rule == "standing" and operation.kind == "node.enrol":
                return RefusalFrame(
                    "standing", "That device is not on the council's list yet. Ask for a new pass once it is."
                )
            return RefusalFrame(refusal.rule, refusal.message[:400])


def check_join_request(service: CouncilSource, request: Operation) -> Refusal | None:
    """Return why a request to join can no longer be granted, or None.

    None means that it can be granted, that it already was, or that its ticket is not known here. A request that can no
    longer be granted would be valid but without effect, so the peer gets this answer at once, or when it asks again.
    """
    council = service.councils.get(request.council)
    if council is None or request.kind != "council.request" or Membership(request.id) in council.head.members:
        return None
    if not council.head.members:
        message = "Everyone has left this council, so no one can let you in."
        return Refusal("ticket-withdrawn", message)
    if any(member.person == request.body.get("person") for member in council.head.members.values()):
        message = "You are already a member. To add another computer, see: moot device --help"
        return Refusal("member", message)
    if request.body.get("device") in council.head.devices_ever:
        message = (
            "This device was removed from the council before, and cannot be added again. Import your key "
            "under another name, which makes a new device (moot key import NAME), and join with that one."
        )
        return Refusal("device-ended", message)
    invitation = council.pending().invitations.get(request.deps[0])
    if invitation is None:
        return None
    if invitation.withdrawn:
        return Refusal(
            "ticket-withdrawn", "This invitation was withdrawn. Ask the person who gave it to you for a new one."
        )
    if invitation.used >= invitation.uses:
        return Refusal(
            "ticket-used", "This invitation has already been used. Ask the person who gave it to you for a new one."
        )
    if invitation.expires is not None and request.time > invitation.expires:
        return Refusal(
            "ticket-expired", "This invitation has expired. Ask the person who gave it to you for a new one."
        )
    row = council.dag.rows.get(request.id)
    if row is not None and not council.dag.is_kept(row):
        # Another node may keep it, because someone there moved to grant it, so this is not final.
        return Refusal("ticket-crowded", "More people have used this ticket than it is for. Ask for one of your own.")
    return None
