"""API routes for bundles, files with signed operations that people carry to a node without a connection."""

from collections.abc import Iterator, Sequence
from typing import Any, Final

from litestar import Request, get, post
from litestar.params import FromPath, FromQuery, RawBody
from litestar.response import Stream
from msgspec.structs import replace

from node.api.queries.ineffective_operations import reason_without_effect
from node.api.routes.dependencies import NodeDependency
from node.api.routes.log import CborOperation, build_outcome, get_cbor_body
from node.api.routes.strict_errors import PreferHeader, prefers_strict
from node.api.schemas import Outcome
from node.api.schemas.maintenance import BundleTaken, HeadsAnswer
from node.api.streaming import stream_in_chunks
from node.councils.council_service import CouncilService
from node.councils.submission_result import Accepted, AlreadyStored, WaitingForDependencies
from node.councils.submission_result import Outcome as Came
from node.errors import Refused
from node.serialization import bundles
from protocol.codec import decode
from protocol.errors import Malformed
from protocol.ids import format_operation_id, parse_operation_id
from protocol.log.operation import MAX_ENVELOPE

_SEQUENCE: Final = "application/cbor-seq"
_MAX_REPORTED: Final = 20
_MAX_IDS: Final = 64


@get("/v1/councils/{council:str}/heads", sync_to_thread=False)
def heads(local: NodeDependency, council: FromPath[str]) -> HeadsAnswer:
    """Return the ids of the newest operations (heads) that this node has of a council's log.

    A bundle for this node can leave them out, and all operations on which they build.
    """
    here = local.get_council(council)
    return HeadsAnswer(
        council=council,
        operations=len(here),
        heads=[format_operation_id(id) for id in here.heads()],
        have=bundles.HeldHeads.from_council(here).text(),
    )


@get("/v1/councils/{council:str}/bundle", media_type=_SEQUENCE)
async def bundle(local: NodeDependency, council: FromPath[str], have: FromQuery[str | None] = None) -> Stream:
    """Return a council's log as a bundle: a file that people can carry to a node without a connection.

    It includes the latest decisions of member councils whose logs are on this node.

    have: the ids of operations that the receiving node has, separated by commas. These and all operations on which they
        build are left out.
    """
    here = local.get_council(council)
    await local.carrier.carry_now(here.id)
    return Stream(
        stream_in_chunks(
            bundles.pack_bundle(
                local.service, here, bundles.list_missing(here, [parse_operation_id(id) for id in _split_ids(have)])
            )
        ),
        media_type=_SEQUENCE,
    )


@get("/v1/councils/{council:str}/slip", media_type=_SEQUENCE, sync_to_thread=False)
def slip(
    local: NodeDependency,
    council: FromPath[str],
    of: FromQuery[str],
    room: FromQuery[int] = bundles.MAX_SLIP_FILE_BYTES,
) -> Stream:
    """Return selected operations as a slip: a file of signed operations that is short enough to pass on as text.

    A request to join that was made on this node can be selected even before the node has the council's log.

    of: the ids of the operations, separated by commas.
    room: the maximum size in bytes. Any remaining space is filled with earlier operations that the recipient may lack.
    """
    named = [parse_operation_id(id) for id in _split_ids(of)]
    asked = [one.raw for one in local.service.list_pending_joins() if one.raw and one.request in named]
    if asked:
        return Stream([bundles.pack_join_requests(parse_operation_id(council), asked)], media_type=_SEQUENCE)
    here = local.get_council(council)
    chosen = bundles.add_dependencies(local.service, here, named, min(room, bundles.MAX_SLIP_FILE_BYTES))
    said = [local.service.find_envelope(here.id, id) for id in named]
    authors = {envelope.operation.author for envelope in said if envelope is not None}
    return Stream(stream_in_chunks(bundles.pack_bundle(local.service, here, chosen, authors)), media_type=_SEQUENCE)


def _split_ids(text: str | None) -> list[str]:
    named = [] if not text else text.split(",")
    if len(named) > _MAX_IDS:
        raise Malformed("ids", f"You can name at most {_MAX_IDS} operations at once.")
    return named


@post(
    "/v1/councils/{council:str}/operations",
    status_code=200,
    request_max_body_size=bundles.MAX_BATCH_BYTES + 2 * MAX_ENVELOPE,
    operation_class=CborOperation,
)
async def take(
    local: NodeDependency,
    request: Request[Any, Any, Any],
    council: FromPath[str],
    body: RawBody,
    prefer: PreferHeader = None,
) -> BundleTaken:
    """Submit several signed operations of one council: a list of envelopes as canonical CBOR, in `(depth, id)` order.

    New operations are on disk before the response is sent.

    The council's log must be on this node, or the node must have asked to join or fetch the council.
    """
    value = decode(get_cbor_body(request, body), bundles.MAX_BATCH_BYTES + 2 * MAX_ENVELOPE)
    if type(value) is not list or any(type(one) is not bytes for one in value):
        raise Malformed("operations", "The body must be a list of envelopes.")
    wanted = parse_operation_id(council)
    if wanted not in local.service.councils and wanted not in local.service.list_councils_to_fetch():
        raise Refused(
            "unknown-council",
            "This node does not belong to that council, and has not asked to join it, so it accepts nothing for it. "
            "Take the file to a member's computer. If you want to join here, first ask with an invitation: moot join TICKET",
        )
    came = await local.service.submit(value)
    local.arrival_counts.note_submitted(came)
    refused = [one for one in came if not isinstance(one, Accepted | AlreadyStored | WaitingForDependencies)]
    if prefers_strict(prefer) and not all(isinstance(one, Accepted | AlreadyStored) for one in came):
        raise _build_strict_refusal(local.service, came)
    return BundleTaken(
        accepted=sum(isinstance(one, Accepted) for one in came),
        known=sum(isinstance(one, AlreadyStored) for one in came),
        waiting=sum(isinstance(one, WaitingForDependencies) for one in came),
        refused=[build_outcome(local.service, one) for one in refused[:_MAX_REPORTED]],
        in_vain=list(_list_ineffective(local.service, came)),
    )


def _build_strict_refusal(service: CouncilService, outcomes: Sequence[Came]) -> Refused:
    """Build the error that says why some operations were not accepted, for clients with `Prefer: handling=strict`."""
    left = [build_outcome(service, one) for one in outcomes if not isinstance(one, Accepted | AlreadyStored)]
    first = next((one for one in left if one.state != "waiting"), left[0])
    return Refused(
        first.rule or first.state,
        f"{len(left)} of {len(outcomes)} operations were not accepted, but all others were. The reason for the first: {first.message}",
    )


def _list_ineffective(service: CouncilService, outcomes: Sequence[Came]) -> Iterator[Outcome]:
    """Yield the outcomes of submitted operations that were stored, but have no effect.

    Only the last few are checked, because those are the ones that the sender is waiting for.
    """
    for one in outcomes[-_MAX_REPORTED:]:
        if isinstance(one, Accepted) or (isinstance(one, AlreadyStored) and one is outcomes[-1]):
            why = reason_without_effect(service, service.get_council(one.council), one.id)
            if why is not None:
                yield replace(build_outcome(service, one), without_effect=why)


ROUTES = [bundle, heads, slip, take]
