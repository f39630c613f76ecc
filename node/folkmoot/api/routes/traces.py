"""API routes for traces, which prove how a decision followed from votes, down to that of one person."""

from typing import Any, Final

from litestar import Request, Response, get, post
from litestar.params import FromPath, FromQuery, RawBody

from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.api.routes.log import CborOperation, get_cbor_body
from folkmoot.engine.federation import tracing
from folkmoot.views.queries.ballots import ballots
from folkmoot.views.queries.federation import traces
from folkmoot.views.schemas.traces import AboveLine
from folkmoot_protocol.ids import parse_did_key, parse_operation_id
from folkmoot_protocol.light_client.trace import MAX_TRACE, read_trace

_CBOR: Final = "application/cbor"


@get("/v1/councils/{council:str}/ballots/{ballot:str}/trace", sync_to_thread=False, media_type=_CBOR)
def trace(
    local: NodeDependency, council: FromPath[str], ballot: FromPath[str], person: FromQuery[str | None] = None
) -> Response[bytes]:
    """Return a trace: proof of how a result came about, from the ballot through member councils down to one vote.

    The trace ends earlier if the logs on this node do not reach that far. Its format is in docs/protocol.md, 15.5.

    person: the key of the voter.
    """
    target = local.get_council(council)
    target_ballot = ballots.get_ballot(target, parse_operation_id(ballot))
    result = tracing.trace_decision(
        local.service, target, target_ballot, None if person is None else parse_did_key(person)
    )
    return Response(result.encode(), media_type=_CBOR)


@post(
    "/v1/trace",
    status_code=200,
    request_max_body_size=MAX_TRACE,
    sync_to_thread=False,
    media_type=_CBOR,
    operation_class=CborOperation,
)
def go_on(
    local: NodeDependency, request: Request[Any, Any, Any], body: RawBody, person: FromQuery[str | None] = None
) -> Response[bytes]:
    """Extend a trace that another node made, with the logs on this node, towards the vote of `person`.

    A trace is the path from a decision of a parent council down to one person's vote, with its proof.
    """
    received = read_trace(get_cbor_body(request, body))
    extended = tracing.extend_trace(local.service, received, None if person is None else parse_did_key(person))
    return Response(extended.encode(), media_type=_CBOR)


@get("/v1/traces")
async def decided_above(local: NodeDependency, what: FromQuery[str | None] = None) -> list[AboveLine]:
    """List decisions of parent councils, and of councils further up, in which councils of this node took part.

    The latest comes first.

    what: a title, a part of one, or an id, to list only the decisions that match it best.
    """
    return await traces.list_parent_decisions(local.service, what)


@get("/v1/traces/{ballot:str}", sync_to_thread=False, media_type=_CBOR)
def from_above(local: NodeDependency, ballot: FromPath[str], person: FromQuery[str | None] = None) -> Response[bytes]:
    """Return the path from a parent council's decision down to one person's vote, with its proof.

    ballot: the id of the ballot that made the decision, as listed by `GET /v1/traces`.
    person: the key of the voter.
    """
    result = traces.get_parent_decision(
        local.service, parse_operation_id(ballot), None if person is None else parse_did_key(person)
    )
    return Response(result.encode(), media_type=_CBOR)


ROUTES = [decided_above, from_above, go_on, trace]
