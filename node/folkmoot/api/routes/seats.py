"""API routes for links between councils: memberships, applications, and the tree of all councils known here."""

from typing import Any, Final

from litestar import Request, Response, get, post
from litestar.params import FromPath, FromQuery, RawBody

from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.api.routes.log import CborOperation, get_cbor_body
from folkmoot.engine.federation.seat_applications import keep_application, verify_application
from folkmoot.engine.serialization.seat_application import MAX_APPLICATION_BYTES
from folkmoot.errors import Refused
from folkmoot.views.queries.federation import seats
from folkmoot.views.queries.federation.federation_state import build_activity, list_instructions
from folkmoot.views.queries.federation.federation_warnings import build_federation_margins, list_federations
from folkmoot.views.queries.federation.seat_repair import build_repair
from folkmoot.views.queries.node_key_proofs import build_application_file
from folkmoot.views.queries.tellers.teller_silence import wait_for_tellers
from folkmoot.views.schemas.federation_margin import FederationMarginAnswer
from folkmoot.views.schemas.federation_state import FederationActivity, InstructionAnswer
from folkmoot.views.schemas.seats import ApplicationReceipt, BranchLine, RepairAnswer, SeatsAnswer
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

_BASE: Final = "/v1/councils/{council:str}"


@get(f"{_BASE}/seats", sync_to_thread=False)
def list_seats(local: NodeDependency, council: FromPath[str]) -> SeatsAnswer:
    """List the member councils, those that apply to become members, and the parent councils."""
    return seats.build_seats(local.service, local.get_council(council), local.network)


@get(f"{_BASE}/seats/margins")
async def list_federation_margins(local: NodeDependency, council: FromPath[str]) -> list[FederationMarginAnswer]:
    """Say whether this council, if it has member councils, and each of its parent councils can still decide.

    Hosted tellers are woken first, for up to 10 seconds.
    """
    await wait_for_tellers(local, *(one for one, _ in list_federations(local.service, local.get_council(council))))
    return build_federation_margins(local, local.get_council(council))


@get(f"{_BASE}/seats/activity", sync_to_thread=False)
def seat_activity(local: NodeDependency, council: FromPath[str]) -> FederationActivity:
    """Say which member councils have a delegate, when they last answered, and which tellers this node reaches."""
    return build_activity(local, local.get_council(council))


@get(f"{_BASE}/seats/instructions", sync_to_thread=False)
def seat_instructions(
    local: NodeDependency, council: FromPath[str], ballot: FromQuery[str | None] = None
) -> list[InstructionAnswer]:
    """List the council's instructions to its delegates in running ballots, with the reasons.

    ballot: the only ballot to include, even if it is over.
    """
    return list_instructions(local.service, local.get_council(council), parse_operation_id(ballot) if ballot else None)


@get(f"{_BASE}/seats/repair", sync_to_thread=False)
def seat_repair(
    local: NodeDependency, council: FromPath[str], membership: FromQuery[str | None] = None
) -> RepairAnswer:
    """Return what the council has lost, and what it has to decide so that its parent councils follow it again.

    membership: the member who wants to agree.
    """
    me = None if membership is None else parse_operation_id(membership)
    return build_repair(local.service, local.get_council(council), me)


@get(f"{_BASE}/application", media_type="application/cbor", sync_to_thread=False)
def application(local: NodeDependency, council: FromPath[str]) -> Response[bytes]:
    """Return the council's application to become a member of another one, as a file (docs/protocol.md, chapter 12)."""
    return Response(build_application_file(local, local.get_council(council)), media_type="application/cbor")


@get(f"{_BASE}/arrived/{{child:str}}", media_type="application/cbor", sync_to_thread=False)
def arrived(local: NodeDependency, council: FromPath[str], child: FromPath[str]) -> Response[bytes]:
    """Return another council's application to join this one, if it has arrived here but is not in the log yet.

    child: the id of the council that applies.
    """
    waiting = local.service.seat_applications.list_waiting(local.get_council(council))
    id = parse_operation_id(child)
    application = next((item for item in waiting if item.link.council == id), None)
    if application is None:
        raise Refused(
            "application-none",
            "That council has not sent an application to this computer, or it has already been submitted.",
        )
    return Response(application.file_data, media_type="application/cbor")


@post(
    f"{_BASE}/arrived",
    status_code=200,
    request_max_body_size=MAX_APPLICATION_BYTES,
    operation_class=CborOperation,
    sync_to_thread=False,
)
def bring_application(
    local: NodeDependency, request: Request[Any, Any, Any], council: FromPath[str], body: RawBody
) -> ApplicationReceipt:
    """Hand in another council's application as a file, with the same effect as if its own node had sent it."""
    parent = local.get_council(council)
    received = verify_application(local.service, parent, get_cbor_body(request, body))
    state = keep_application(local.service, parent, received)
    return ApplicationReceipt(council=format_operation_id(received.link.council), name=received.name, state=state)


@get("/v1/federation", sync_to_thread=False)
def federation(local: NodeDependency) -> list[BranchLine]:
    """List all councils that this node knows, each below its parent."""
    return seats.list_council_tree(local.service)


ROUTES = [
    application,
    arrived,
    bring_application,
    federation,
    list_federation_margins,
    list_seats,
    seat_activity,
    seat_instructions,
    seat_repair,
]
