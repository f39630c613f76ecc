"""API routes for gateways, public servers that lend host names to groups' web servers, and for this node's own name."""

from litestar import get, post
from litestar.params import JSONBody

from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.engine.context import GatewayInterface, NodeContext
from folkmoot.errors import Refused
from folkmoot.views.queries.hosting import build_host_answer
from folkmoot.views.schemas.gate import (
    EndAsked,
    GateAnswer,
    GateInvitation,
    InviteAsked,
    LeaveAsked,
    LookAnswer,
    MeetingPointAnswer,
    MeetingPointRequest,
    NameLine,
    UseAsked,
    UsedAnswer,
)


@get("/v1/gate", sync_to_thread=False)
def names(local: NodeDependency) -> GateAnswer:
    """List the host names that this gateway lends to groups' web servers, and the councils that this server hosts."""
    if local.gate is None:
        return GateAnswer(gate=False, trouble="", names=[])
    leases = [NameLine(**lease._asdict()) for lease in local.gate.leases()]
    host = None if local.gate.host is None else build_host_answer(local.gate.host)
    return GateAnswer(gate=True, trouble=local.gate.trouble, names=leases, host=host)


@post("/v1/gate/invitations", status_code=200, sync_to_thread=False)
def invite(local: NodeDependency, data: JSONBody[InviteAsked]) -> GateInvitation:
    """Create an invitation with which a group's web server can use a host name of this gateway."""
    text, address = _get_gateway(local).invite(data.name, move=data.move)
    return GateInvitation(text=text, address=address)


@post("/v1/gate/ended", status_code=200, sync_to_thread=False)
def end(local: NodeDependency, data: JSONBody[EndAsked]) -> EndAsked:
    """Withdraw a host name at once, so that phones can no longer reach the group's pages through this gateway.

    Returns the full host name.
    """
    return EndAsked(name=_get_gateway(local).end(data.name))


@post("/v1/gate/ended/all", status_code=200, sync_to_thread=False)
def end_all(local: NodeDependency, data: JSONBody[EndAsked]) -> EndAsked:
    """Withdraw a host name at once, also from the other nodes that share it. Returns the full host name."""
    return EndAsked(name=_get_gateway(local).end(data.name, keepers=True))


@post("/v1/hall/gate", status_code=200)
async def use(local: NodeDependency, data: JSONBody[UseAsked]) -> UsedAnswer:
    """Accept a gateway's invitation: serve this node's web pages under the host name that it offers.

    Gets a TLS certificate for the name, and returns the URLs of the pages.
    """
    if local.gate_client is None or local.hall is None:
        raise Refused("no-hall", "This node has no pages for members. The reason is in its log: moot doctor")
    url = f"https://{await local.gate_client.use(data.text, instead=data.instead)}"
    return UsedAnswer(url=url, here=local.hall.origin or url, record=local.gate_client.fence())


@post("/v1/hall/gate/meeting", status_code=200)
async def use_meeting(local: NodeDependency, data: JSONBody[MeetingPointRequest]) -> MeetingPointAnswer:
    """Accept a gateway's invitation only so that other nodes can reach this one, without a certificate or web pages."""
    if local.gate_client is None:
        raise Refused("no-gate", "This node cannot use a gate.")
    return MeetingPointAnswer(name=await local.gate_client.use(data.text, meeting=True))


@get("/v1/hall/gate")
async def look(local: NodeDependency) -> list[LookAnswer]:
    """Check whether phones can reach this node's web pages under each host name that a gateway lends to it.

    Each result says whether the gateway is connected, whether it still lends the name (`lent`, `moved`, `ended` or
    `none`), which computer the name leads to, and any problem, such as a certificate that was not renewed.
    """
    if local.gate_client is None or local.hall is None:
        return []
    indoors = bool(local.hall.indoors)
    shut = local.hall.shut
    return [LookAnswer(**status._asdict(), indoors=indoors, shut=shut) for status in await local.gate_client.look()]


@post("/v1/hall/gate/left", status_code=200, sync_to_thread=False)
def leave(local: NodeDependency, data: JSONBody[LeaveAsked]) -> EndAsked:
    """Stop using an old gateway (a public relay server) or a host name that it lends, and return what was given up.

    If a name has moved to a new gateway, the previous gateway is dropped, and its host is returned. Otherwise the
    oldest name is given up; the only one requires `last`.
    """
    if local.gate_client is None:
        raise Refused("no-gate", "This hall does not use a gate.")
    name = local.gate_client.leave(
        last=data.last, meeting=data.meeting, name=data.name, keep_certified=data.keep_certified
    )
    return EndAsked(name=name)


def _get_gateway(local: NodeContext) -> GatewayInterface:
    if local.gate is None:
        raise Refused("no-gate", "This computer is not a gate. To make it one, as root: moot service gate DOMAIN")
    return local.gate


ROUTES = [end, end_all, invite, leave, look, names, use, use_meeting]
