"""API routes for councils' logs: hand in operations, read them and their attachments, and follow events."""

from dataclasses import dataclass
from typing import Annotated, Any, Literal

import trio
from litestar import Request, Response, get, post, put
from litestar.openapi.spec import OpenAPIMediaType, Operation, RequestBody
from litestar.params import FromPath, FromQuery, HeaderParameter, RawBody
from litestar.response import ServerSentEvent, Stream

from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.api.routes.openapi import EVENT_RESPONSE, EVENT_STREAM
from folkmoot.api.routes.signed_operations import check_signed, check_takes_texts, submit_signed
from folkmoot.api.routes.strict_errors import PreferHeader, prefers_strict
from folkmoot.api.streaming import build_event_stream, build_stream, stream_attachment, stream_in_chunks
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.cursors import parse_cursor
from folkmoot.engine.councils.submission_result import Accepted as Taken
from folkmoot.engine.councils.submission_result import AlreadyStored, OnOtherBranch, Rejected, WaitingForDependencies
from folkmoot.engine.councils.submission_result import Outcome as SubmissionOutcome
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.serialization.council_export import pack_council
from folkmoot.errors import Refused
from folkmoot.support.size_limits import reword_excess
from folkmoot.views.queries import operations
from folkmoot.views.queries.ballots.withdrawals import find_shown_refusal
from folkmoot.views.queries.event_stream import LIVE_EVENTS, ChangeSource, EventPosition, stream_changes, stream_events
from folkmoot.views.queries.ineffective_operations import find_ignored_reason
from folkmoot.views.queries.motions.redundant_actions import find_redundant_reason, predict_redundant_reason
from folkmoot.views.queries.progress import build_progress
from folkmoot.views.schemas import Accepted, OperationAnswer, Outcome, Resolved
from folkmoot.views.schemas.log import ProgressAnswer
from folkmoot_protocol.codec import decode
from folkmoot_protocol.council.voting.all_ballots import REQUESTS_TO_TELLERS
from folkmoot_protocol.errors import Malformed, Refusal
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.log.operation import MAX_ATTACHMENT, MAX_ENVELOPE, Content, decode_envelope

CBOR = "application/cbor"
_OCTET_STREAM = "application/octet-stream"
_SEQUENCE = "application/cbor-seq"
_MAX_CONTENT = MAX_ATTACHMENT + 64
_MAX_LISTED = 1000


@dataclass
class CborOperation(Operation):
    """The OpenAPI operation for a route with a CBOR body. Litestar only documents bodies that it parses itself."""

    def __post_init__(self) -> None:
        self.request_body = RequestBody(
            content={kind: OpenAPIMediaType() for kind in (CBOR, _OCTET_STREAM)}, required=True
        )


def get_cbor_body(request: Request[Any, Any, Any], body: bytes) -> bytes:
    """Return the body of a request that must be CBOR.

    Generated clients often only know plain bytes, so these are accepted too.
    """
    media_type, _ = request.content_type
    if media_type not in (CBOR, _OCTET_STREAM):
        raise Malformed("content-type", f"The body must be sent as {CBOR}.")
    return body


@post("/v1/operations", status_code=200, request_max_body_size=MAX_ENVELOPE, operation_class=CborOperation)
async def submit(
    local: NodeDependency,
    request: Request[Any, Any, Any],
    body: RawBody,
    dry: FromQuery[bool] = False,
    prefer: PreferHeader = None,
) -> Outcome:
    """Hand in a signed operation with its attachments: one envelope, as canonical CBOR.

    If it is accepted, it is on disk when this answers. A founding operation creates a council on this node. With `dry`
    nothing is stored, and the answer says what would happen, and why.
    """
    envelope = get_cbor_body(request, body)
    if dry:
        check_takes_texts(local, decode_envelope(envelope).operation)
        outcome = _predict_outcome(local.service, envelope)
    else:
        decode_envelope(envelope)  # Answer with status 400 if the body is not an operation at all.
        (result,) = await submit_signed(local, [envelope])
        outcome = build_outcome(local.service, result)
    if prefers_strict(prefer) and outcome.state not in ("accepted", "known"):
        raise Refused(outcome.rule or outcome.state, outcome.message or "")
    return outcome


def _predict_outcome(service: CouncilService, envelope: bytes) -> Outcome:
    prediction = check_signed(service, decode_envelope(envelope)) or service.predict_outcome(envelope)
    if prediction is not None and not isinstance(prediction, Refusal):
        return build_outcome(service, prediction)
    operation = decode_envelope(envelope).operation
    reason = None if prediction is None or prediction in REQUESTS_TO_TELLERS else prediction.message
    if prediction is None and operation.deps:
        reason = predict_redundant_reason(service.get_council(operation.council), operation)
    return Outcome(
        id=format_operation_id(operation.id), state="accepted", rule=None, message=None, without_effect=reason
    )


def build_outcome(service: CouncilSource, result: SubmissionOutcome) -> Outcome:
    """Build the API's answer to a client that handed in a signed operation.

    result: what the node did with it: accepted it, had it already, lets it wait, refused it, or set it aside because it
        belongs to another branch of the council's history.
    """
    id_text = None if result.id is None else format_operation_id(result.id)
    rule = message = no_effect_reason = None
    state: Literal["accepted", "known", "waiting", "refused", "aside"]
    match result:
        case Taken(id, council, _):
            taker = service.get_council(council)
            if (refusal := find_shown_refusal(taker, id)) is not None:
                no_effect_reason = refusal.message
            else:
                no_effect_reason = find_redundant_reason(taker, id) or find_ignored_reason(taker, id)
            state = "accepted"
        case AlreadyStored():
            state = "known"
        case WaitingForDependencies(missing=missing, rules=rules):
            state = "waiting"
            message = (
                f"It uses rules that this node does not support ({rules}). Install the latest version of Folkmoot."
                if rules
                else f"It is waiting for earlier operations that have not arrived here yet ({len(missing)})."
            )
        case Rejected(refusal=refusal):
            state = "refused"
            rule = refusal.rule
            message = reword_excess(refusal.message)
        case OnOtherBranch(refusal=refusal):
            state = "aside"
            rule = refusal.rule
            message = refusal.message
    return Outcome(id=id_text, state=state, rule=rule, message=message, without_effect=no_effect_reason)


@get("/v1/resolve", sync_to_thread=False)
def resolve(
    local: NodeDependency,
    what: FromQuery[str],
    council: FromQuery[str | None] = None,
    kind: FromQuery[Literal["proposal", "ballot", "proposal.open", "ballot.open"] | None] = None,
    kinds: FromQuery[str | None] = None,
) -> list[Resolved]:
    """Find operations whose id begins with `what` or, if there are none, proposals and ballots with such a title.

    Talks are found by title only if nothing else is. Returns at most 20.

    what: the beginning of an id, a title or a part of one, or `last` for the latest operation.
    kind: `proposal` or `ballot`, to find only those; `proposal.open` and `ballot.open` mean the same.
    kinds: the kinds of operations that `last` can find, separated by commas, such as `motion.move,proposal.open`.
    """
    councils = list(local.service.councils.values()) if council is None else [local.get_council(council)]
    last_kinds = () if kinds is None else kinds.split(",")
    title_kind = None if kind is None else kind.partition(".")[0]
    matches = [
        match
        for target in councils
        for match in operations.resolve_operation(local.service, target, what, title_kind, last_kinds)
    ]
    return ([match for match in matches if match.kind != "talk.open"] or matches)[: operations.MAX_MATCHES]


@get("/v1/councils/{council:str}/operations")
async def several(
    local: NodeDependency,
    council: FromPath[str],
    kind: FromQuery[str | None] = None,
    after: FromQuery[str | None] = None,
    most: FromQuery[int] = 100,
    cursor: FromQuery[str | None] = None,
) -> list[OperationAnswer]:
    """List the operations of a council, each after those that it builds on.

    Returns at most `most` of them, and never more than 1000.

    kind: only those of one kind, such as `comment.write`.
    cursor: list them in order of arrival. Pass `start` first, and then the `cursor` of the last one that you got.
    after: without `cursor`, the order is the same on all nodes, and the list begins after the operation with this id.
        An operation that arrives late can be placed before it, so use `cursor` to fetch what is new.
    """
    service = local.service
    target = local.get_council(council)
    most = max(0, min(most, _MAX_LISTED))
    if cursor is None:
        batches = operations.list_operation_ids(
            service, target, kind, None if after is None else parse_operation_id(after)
        )
    elif after is None:
        batches = operations.list_arrived_ids(
            service, target, kind, parse_cursor(cursor, [target])[target.id].operations
        )
    else:
        raise Malformed("cursor", "Send either 'cursor' or 'after', not both.")
    ids: list[bytes] = []
    for batch in batches:
        ids += batch
        if len(ids) >= most:
            break
        await trio.lowlevel.checkpoint()
    service.disk.check()  # After a failure, the log in memory may have operations that were not saved.
    answers = [
        operations.build_operation_answer(service, target, id, has_cursor=cursor is not None) for id in ids[:most]
    ]
    return [answer for answer in answers if answer is not None]


@get("/v1/councils/{council:str}/operations/{operation:str}", sync_to_thread=False)
def one(local: NodeDependency, council: FromPath[str], operation: FromPath[str]) -> OperationAnswer:
    """Return an operation of the log: its author, its fields and its attachments."""
    answer = operations.build_operation_answer(local.service, local.get_council(council), parse_operation_id(operation))
    if answer is None:
        raise Refused("unknown-operation", f"There is no operation {operation} in this council's log on this computer.")
    return answer


@get("/v1/councils/{council:str}/operations/{operation:str}/progress", sync_to_thread=False)
def progress(
    local: NodeDependency, council: FromPath[str], operation: FromPath[str], membership: FromQuery[str | None] = None
) -> ProgressAnswer:
    """Say whether an operation has done what it was signed for, still can, or has failed.

    A vote or an instruction is done when enough tellers of the ballot have confirmed it, and a ballot when its result
    is final. A motion, a version of a text, a request to join or a departure is done when it is in force. An operation
    that is not on this node is pending. Ask again after each event of any council.

    membership: the member whose `fate` to give for a motion, a version, a request to join or the id of a common
        council's ballot. The default is the operation's signer.
    """
    member = None if membership is None else parse_operation_id(membership)
    return build_progress(local.service, local.get_council(council), parse_operation_id(operation), member)


@get("/v1/councils/{council:str}/operations/{operation:str}/envelope", sync_to_thread=False, media_type=CBOR)
def envelope(local: NodeDependency, council: FromPath[str], operation: FromPath[str]) -> Response[bytes]:
    """Return a signed operation as it is stored: its envelope, as CBOR, with the small attachments that are here."""
    stored = local.service.find_envelope(local.get_council(council).id, parse_operation_id(operation))
    if stored is None:
        raise Refused("unknown-operation", f"There is no operation {operation} in this council's log on this computer.")
    return Response(stored.encode(), media_type=CBOR)


@get(
    "/v1/councils/{council:str}/operations/{operation:str}/contents/{index:int}",
    sync_to_thread=False,
    media_type=_OCTET_STREAM,
)
def content(local: NodeDependency, council: FromPath[str], operation: FromPath[str], index: FromPath[int]) -> Stream:
    """Return an attachment's bytes. Browsers download them, and never show them as a page of this node."""
    attachment = local.service.open_attachment(local.get_council(council).id, parse_operation_id(operation), index)
    if attachment is None:
        raise Refused(
            "unknown-content",
            "This computer does not have that attachment. It was deleted, or has not been fetched yet.",
        )
    headers = {
        "content-disposition": "attachment",
        "x-content-type-options": "nosniff",
        "content-security-policy": "sandbox",
    }
    return stream_attachment(attachment, _OCTET_STREAM, headers)


@put(
    "/v1/councils/{council:str}/operations/{operation:str}/contents/{index:int}",
    request_max_body_size=_MAX_CONTENT,
    operation_class=CborOperation,
)
async def put_content(
    local: NodeDependency,
    request: Request[Any, Any, Any],
    council: FromPath[str],
    operation: FromPath[str],
    index: FromPath[int],
    body: RawBody,
) -> Accepted:
    """Hand in an attachment that is too large to be sent together with its operation, as CBOR `[salt, bytes]`."""
    value = decode(get_cbor_body(request, body), _MAX_CONTENT)
    if type(value) is not list or len(value) != 2 or type(value[0]) is not bytes or type(value[1]) is not bytes:
        raise Malformed("content", "An attachment must consist of a salt and its bytes.")
    location = (local.get_council(council).id, parse_operation_id(operation), index)
    refusal = await local.service.add_attachment(*location, Content(value[0], value[1]))
    if refusal is not None:
        raise Refused(refusal.rule, refusal.message)
    return Accepted()


@get("/v1/councils/{council:str}/export", media_type=_SEQUENCE, sync_to_thread=False)
def export(local: NodeDependency, council: FromPath[str]) -> Stream:
    """Return the whole log as a CBOR sequence, which docs/reference/files.md describes."""
    return build_stream(stream_in_chunks(pack_council(local.service, local.get_council(council))), _SEQUENCE)


@get("/v1/events", sync_to_thread=False, media_type=EVENT_STREAM, responses={200: EVENT_RESPONSE})
def events(
    local: NodeDependency,
    council: FromQuery[str | None] = None,
    brief: FromQuery[bool] = False,
    cursor: FromQuery[str | None] = None,
    last_event_id: Annotated[str | None, HeaderParameter(name="Last-Event-ID")] = None,
) -> ServerSentEvent:
    """Stream events about the councils on this node, such as a new operation, as server-sent events.

    council: only send the events of the council with this id.
    brief: replace the details with a bare `changed` event, sent at most about 20 times a second.
    cursor: begin after the event with this id, or at `start` or `now`. The header `Last-Event-ID` takes precedence.
    """
    service = local.service
    council_id = None if council is None else local.get_council(council).id
    if brief:
        subscription = service.subscribe(council_id)
        return build_event_stream(stream_changes(ChangeSource(service), subscription), subscription)
    position = EventPosition(service, council_id, last_event_id or cursor)
    subscription = service.subscribe(council_id, LIVE_EVENTS)
    return build_event_stream(stream_events(service, subscription, position), subscription)


ROUTES = [content, envelope, events, export, one, progress, put_content, resolve, several, submit]
