"""The routes from which phones keep their copies of a council's log. They accept no operations."""

from typing import Annotated, Any

import msgspec
from litestar import Response, get, post
from litestar.params import FromPath, JSONBody

from folkmoot.engine.councils.visitor_view import VisitorView
from folkmoot.views.queries.ballots.ballots import get_ballot
from folkmoot.web.log_copies import (
    CopyRequest,
    build_copy_reply,
    is_copied,
    list_acceptance_paths,
    pack_epochs,
    pack_record,
)
from folkmoot.web.visits import AccessDenied, HallDependency, VisitDependency
from folkmoot_protocol.codec import encode
from folkmoot_protocol.ids import parse_did_key, parse_operation_id


class RemovalRequest(msgspec.Struct, frozen=True):
    """A phone's question whether it was removed from a council, with a sign-in challenge that its `key` has signed.

    epoch: the number of the latest epoch in its copy.
    """

    key: str
    challenge: str
    signature: str
    epoch: Annotated[int, msgspec.Meta(ge=0)]


class EpochsRequest(msgspec.Struct, frozen=True):
    """A phone's request for the epochs from number `first` on."""

    first: Annotated[int, msgspec.Meta(ge=0)]


@post("/c/{council:str}/copy/epochs", status_code=200, sync_to_thread=False)
def send_epochs(visit: VisitDependency, data: JSONBody[EpochsRequest]) -> Response[bytes]:
    """Send epochs, from which a browser without a current copy learns to which tellers a vote is sealed."""
    council = visit.council
    epochs = pack_epochs(visit.hall.local.service, council, council.branch.links[data.first :])
    return _respond({**epochs, "head": council.head.number})


@post("/c/{council:str}/copy/acceptances/{ballot:str}", status_code=200, sync_to_thread=False)
def send_acceptances(visit: VisitDependency, ballot: FromPath[str]) -> Response[bytes]:
    """Send the headers that show a browser without a copy which epochs include a ballot's acceptances."""
    found = get_ballot(visit.council, parse_operation_id(ballot))
    return _respond({"headers": list_acceptance_paths(visit.hall.local.service, visit.council, found)})


@post("/c/{council:str}/copy", status_code=200, sync_to_thread=False)
def send_copy(visit: VisitDependency, data: JSONBody[CopyRequest]) -> Response[bytes]:
    """Send a member's phone the next part of the log. Shared computers keep no copy."""
    hall = visit.hall
    council = visit.council
    if not is_copied(council) or not hall.can_store_pages(visit.browser):
        raise AccessDenied
    reply = build_copy_reply(hall.local.service, council, data)
    if data.complete and reply.get("more") is False and not reply["gap"]:
        hall.storage.copy_holders.record(council.id, visit.device, hall.local.clock())
    return _respond(reply)


@post("/c/{council:str}/copy/end", status_code=200)
async def send_removal(hall: HallDependency, council: FromPath[str], data: JSONBody[RemovalRequest]) -> Response[bytes]:
    """Send a removed phone the epochs up to its removal, and that roll, so that it can verify this and delete its copy.

    Everyone else gets no epochs.
    """
    device = parse_did_key(data.key)
    await hall.check_proof(lambda: hall.sessions.is_valid_answer(device, data.challenge, data.signature))
    loaded = VisitorView(hall.local.service).councils.get(parse_operation_id(council))
    if loaded is None or not is_copied(loaded):
        return _respond({"epochs": []})
    if device not in loaded.head.devices_ever or hall.find_membership(loaded, device) is not None:
        return _respond({"epochs": []})
    links = loaded.branch.links
    listed = (link for link in reversed(links) if any(device in member.devices for member in link.members.values()))
    removal = next((link.number + 1 for link in listed), 0)
    return _respond(pack_epochs(hall.local.service, loaded, links[data.epoch + 1 : removal + 1]))


@get("/c/{council:str}/signed/{operation:str}", sync_to_thread=False)
def send_record(visit: VisitDependency, operation: FromPath[str]) -> Response[bytes]:
    """Send a member one operation, from which the phone says what it signs (`signed_records.js`)."""
    record = pack_record(visit.hall.local.service, visit.council, parse_operation_id(operation))
    return Response(record, media_type="application/cbor")


def _respond(reply: dict[str, Any]) -> Response[bytes]:
    return Response(encode(reply), media_type="application/cbor")


ROUTES = [send_acceptances, send_copy, send_epochs, send_removal, send_record]
