"""API routes for bundles, files with signed operations that people carry to a node without a connection."""

from collections.abc import Iterator, Sequence
from typing import Any, Final

from litestar import Request, get, post
from litestar.params import FromPath, FromQuery, RawBody
from litestar.response import Stream
from msgspec.structs import replace

from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.api.routes.log import CborOperation, build_outcome, get_cbor_body
from folkmoot.api.routes.signed_operations import submit_signed
from folkmoot.api.routes.strict_errors import PreferHeader, prefers_strict
from folkmoot.api.streaming import build_stream, stream_in_chunks
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.submission_result import Accepted, AlreadyStored, WaitingForDependencies
from folkmoot.engine.councils.submission_result import Outcome as SubmissionOutcome
from folkmoot.engine.serialization import bundle_packing, bundles
from folkmoot.errors import Refused
from folkmoot.views.queries.ineffective_operations import reason_without_effect
from folkmoot.views.schemas import Outcome
from folkmoot.views.schemas.maintenance import BundleTaken, HeadsAnswer
from folkmoot_protocol.codec import decode
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.log.operation import MAX_ENVELOPE

_CBOR_SEQUENCE: Final = "application/cbor-seq"
_MAX_REPORTED: Final = 20
_MAX_IDS: Final = 64


@get("/v1/councils/{council:str}/heads", sync_to_thread=False)
def heads(local: NodeDependency, council: FromPath[str]) -> HeadsAnswer:
    """Return the ids of the newest operations (heads) that this node has of a council's log.

    A bundle for this node can leave them out, and all operations on which they build.
    """
    target = local.get_council(council)
    return HeadsAnswer(
        council=council,
        operations=len(target),
        heads=[format_operation_id(id) for id in target.heads()],
        have=bundles.NodeLogHeads.from_council(target).text(),
    )


@get("/v1/councils/{council:str}/bundle", media_type=_CBOR_SEQUENCE)
async def bundle(local: NodeDependency, council: FromPath[str], have: FromQuery[str | None] = None) -> Stream:
    """Return a council's log as a bundle: a file that people can carry to a node without a connection.

    It includes the latest decisions of member councils whose logs are on this node.

    have: the ids of operations that the receiving node has, separated by commas. These and all operations on which they
        build are left out.
    """
    target = local.get_council(council)
    await local.carrier.carry_now(target.id)
    return build_stream(
        stream_in_chunks(
            bundle_packing.pack_bundle(
                local.service,
                target,
                bundle_packing.list_missing(target, [parse_operation_id(id) for id in _split_ids(have)]),
            )
        ),
        media_type=_CBOR_SEQUENCE,
    )


@get("/v1/councils/{council:str}/slip", media_type=_CBOR_SEQUENCE, sync_to_thread=False)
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
    ids = [parse_operation_id(id) for id in _split_ids(of)]
    join_requests = [
        pending.raw for pending in local.service.list_pending_joins() if pending.raw and pending.request in ids
    ]
    if join_requests:
        return Stream(
            [bundles.pack_join_requests(parse_operation_id(council), join_requests)], media_type=_CBOR_SEQUENCE
        )
    target = local.get_council(council)
    chosen = bundle_packing.add_dependencies(local.service, target, ids, min(room, bundles.MAX_SLIP_FILE_BYTES))
    envelopes = [local.service.find_envelope(target.id, id) for id in ids]
    authors = {envelope.operation.author for envelope in envelopes if envelope is not None}
    return build_stream(
        stream_in_chunks(bundle_packing.pack_bundle(local.service, target, chosen, authors)), media_type=_CBOR_SEQUENCE
    )


def _split_ids(text: str | None) -> list[str]:
    ids = [] if not text else text.split(",")
    if len(ids) > _MAX_IDS:
        raise Malformed("ids", f"You can name at most {_MAX_IDS} operations at once.")
    return ids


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
    carried: FromQuery[bool] = False,
) -> BundleTaken:
    """Submit several signed operations of one council: a list of envelopes as canonical CBOR, in `(depth, id)` order.

    New operations are on disk before the response is sent.

    The council's log must be on this node, or the node must have asked to join or fetch the council. Each
    operation is checked as in `POST /v1/operations`.

    carried: whether the operations come from another node's log, as in a bundle. Only the limits of programs' keys
        apply then: a date that no calendar has is accepted, for example, since later operations build on it.
    """
    value = decode(get_cbor_body(request, body), bundles.MAX_BATCH_BYTES + 2 * MAX_ENVELOPE)
    if type(value) is not list or any(type(item) is not bytes for item in value):
        raise Malformed("operations", "The body must be a list of envelopes.")
    council_id = parse_operation_id(council)
    if council_id not in local.service.councils and council_id not in local.service.list_councils_to_fetch():
        raise Refused(
            "unknown-council",
            "This node does not belong to that council, and has not asked to join it, so it accepts nothing for it. "
            "Take the file to a member's computer. If you want to join here, first ask with an invitation: moot join TICKET",
        )
    results = await submit_signed(local, value, carried=carried, may_be_bundle=True)
    refused = [item for item in results if not isinstance(item, Accepted | AlreadyStored | WaitingForDependencies)]
    if prefers_strict(prefer) and not all(isinstance(item, Accepted | AlreadyStored) for item in results):
        raise _build_strict_refusal(local.service, results)
    return BundleTaken(
        accepted=sum(isinstance(item, Accepted) for item in results),
        known=sum(isinstance(item, AlreadyStored) for item in results),
        waiting=sum(isinstance(item, WaitingForDependencies) for item in results),
        refused=[build_outcome(local.service, item) for item in refused[:_MAX_REPORTED]],
        in_vain=list(_list_ineffective(local.service, results)),
    )


def _build_strict_refusal(service: CouncilService, outcomes: Sequence[SubmissionOutcome]) -> Refused:
    """Build the error that says why some operations were not accepted, for clients with `Prefer: handling=strict`."""
    failures = [
        build_outcome(service, outcome) for outcome in outcomes if not isinstance(outcome, Accepted | AlreadyStored)
    ]
    first = next((outcome for outcome in failures if outcome.state != "waiting"), failures[0])
    return Refused(
        first.rule or first.state,
        f"{len(failures)} of {len(outcomes)} operations were not accepted, but all others were. The reason for the first: {first.message}",
    )


def _list_ineffective(service: CouncilService, outcomes: Sequence[SubmissionOutcome]) -> Iterator[Outcome]:
    """Yield the outcomes of submitted operations that were stored, but have no effect.

    Only the last few are checked, because those are the ones that the sender is waiting for.
    """
    for outcome in outcomes[-_MAX_REPORTED:]:
        if isinstance(outcome, Accepted) or (isinstance(outcome, AlreadyStored) and outcome is outcomes[-1]):
            reason = reason_without_effect(service, service.get_council(outcome.council), outcome.id)
            if reason is not None:
                yield replace(build_outcome(service, outcome), without_effect=reason)


ROUTES = [bundle, heads, slip, take]
