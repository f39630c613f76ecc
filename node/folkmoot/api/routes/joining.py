"""API routes for councils whose log is not on this node yet: ask to join one, or fetch one."""

from litestar import delete, get, post
from litestar.params import FromPath, FromQuery, JSONBody

from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.api.routes.log import build_outcome
from folkmoot.api.routes.signed_operations import check_signed, raise_if_rejected
from folkmoot.api.routes.strict_errors import PreferHeader, prefers_strict
from folkmoot.engine.context import NodeContext
from folkmoot.engine.councils.scheduled_returns import schedule_return
from folkmoot.engine.p2p.join_requests import check_join_request
from folkmoot.engine.storage.metadata import PendingJoin
from folkmoot.errors import Refused
from folkmoot.support.peer_addresses import parse_address
from folkmoot.views.messages.audience_language import audience_language
from folkmoot.views.queries.members.join_requests import build_join_answer, check_name, get_requester
from folkmoot.views.schemas import Accepted, FollowAsked, JoinAnswer, JoinAsked, JoinNode
from folkmoot.views.schemas.joining import NameAnswer, ReturnAsked
from folkmoot_protocol.ids import format_operation_id, parse_did_key, parse_node_key, parse_operation_id
from folkmoot_protocol.log.operation import decode_envelope


@get("/v1/joining", sync_to_thread=False)
def joining(local: NodeDependency) -> list[JoinAnswer]:
    """List the requests to join that were made on this node, and the councils whose logs it is fetching."""
    return [build_join_answer(local.service, pending) for pending in local.service.list_pending_joins()]


@post("/v1/joining", status_code=200)
async def join(local: NodeDependency, data: JSONBody[JoinAsked], prefer: PreferHeader = None) -> JoinAnswer:
    """Send a signed request to join a council to the nodes in an invitation, as soon as one can be reached."""
    operation = decode_envelope(data.envelope).operation
    raise_if_rejected(check_signed(local.service, decode_envelope(data.envelope)))
    refusal = check_join_request(local.service, operation)
    if refusal is not None:
        raise Refused(refusal.rule, refusal.message)
    result = await local.service.request_join(data.envelope, _parse_nodes(data.nodes))
    if isinstance(result, PendingJoin):
        return _answer_pending(local, result, prefer)
    outcome = build_outcome(local.service, result)
    if outcome.id is None or outcome.state in ("refused", "aside"):
        raise Refused(outcome.rule or "refused", outcome.message or "The request was not accepted.")
    # If a member enrols a node that already has the council's log, there is nothing to wait for.
    state = "delivered" if operation.kind == "council.request" else "admitted"
    return JoinAnswer(request=outcome.id, council=data.council, state=state, message="", by=get_requester(operation))


@post("/v1/following", status_code=200)
async def follow(local: NodeDependency, data: JSONBody[FollowAsked], prefer: PreferHeader = None) -> JoinAnswer:
    """Start downloading a council's log from the given nodes, without asking to join, and return the download's state.

    The council has to be public, or have this node in its list of members' computers.
    """
    council = parse_operation_id(data.council)
    pending = await local.service.fetch_council(council, _parse_nodes(data.nodes))
    if pending is None:
        return JoinAnswer(request=data.council, council=data.council, state="admitted", message="")
    return _answer_pending(local, pending, prefer)


def _answer_pending(local: NodeContext, pending: PendingJoin, prefer: str | None) -> JoinAnswer:
    answer = build_join_answer(local.service, pending)
    if prefers_strict(prefer) and answer.state == "refused":
        raise Refused("join-refused", answer.message)
    return answer


@delete("/v1/joining/{request_id:str}", status_code=200, sync_to_thread=False)
def take_back(local: NodeDependency, request_id: FromPath[str]) -> Accepted:
    """Withdraw a request to join that has not arrived yet, or stop fetching a council.

    This only deletes this node's record. If the request is already `delivered`, the members can still grant it.

    request_id: the `request` of a `JoinAnswer`.
    """
    request = parse_operation_id(request_id)
    if all(pending.request != request for pending in local.service.list_pending_joins()):
        raise Refused("unknown-request", "This computer has not sent such a request, or it has already arrived.")
    local.service.withdraw_join(request)
    return Accepted()


@post("/v1/returning", status_code=200, sync_to_thread=False)
def returning(local: NodeDependency, data: JSONBody[ReturnAsked]) -> Accepted:
    """Store the signed operation `member.return`, which ends a member's absence, and submit it on the given day."""
    operation = decode_envelope(data.envelope).operation
    if operation.kind != "member.return" or not operation.deps:
        raise Refused("return-kind", "Only a member's return can be scheduled for a later day.")
    local.get_council(format_operation_id(operation.council))
    raise_if_rejected(check_signed(local.service, decode_envelope(data.envelope)))
    schedule_return(local.service, data.at, data.envelope)
    return Accepted()


@get("/v1/councils/{council:str}/called", sync_to_thread=False)
def called(
    local: NodeDependency,
    council: FromPath[str],
    name: FromQuery[str],
    apart: FromQuery[str] = "",
    person: FromQuery[str | None] = None,
) -> NameAnswer:
    """Return the full name that a new member would get and, if it is taken, a question that helps to make it unique.

    apart: words that distinguish the person from others with that name, such as `from flat 4`.
    person: the person's key, if it is known.
    """
    target = local.get_council(council)
    key = None if person is None else parse_did_key(person)
    return check_name(local.service, target, name, apart, audience_language(local.service), key)


def _parse_nodes(nodes: list[JoinNode]) -> list[tuple[bytes, tuple[str, ...]]]:
    parsed: list[tuple[bytes, tuple[str, ...]]] = []
    for node in nodes:
        for address in node.addresses:
            parse_address(address)
        parsed.append((parse_node_key(node.peer), tuple(node.addresses)))
    return parsed


ROUTES = [called, follow, join, joining, returning, take_back]
