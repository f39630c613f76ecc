"""API routes with which a server's administrator closes, blocks, reopens or moves the councils that it hosts."""

from urllib.parse import urlsplit

from litestar import post
from litestar.params import FromQuery, JSONBody

from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.engine.context import HostInterface, NodeContext
from folkmoot.errors import Refused
from folkmoot.views.queries.hosting import build_hosted_council
from folkmoot.views.schemas import Accepted
from folkmoot.views.schemas.hosting import (
    ConfirmedTime,
    HostedCouncil,
    HostedCouncilName,
    MoveRequest,
    ShutRequest,
    StartLinkAnswer,
)


@post("/v1/host/link", status_code=200, sync_to_thread=False)
def replace_link(local: NodeDependency) -> StartLinkAnswer:
    """Replace the link with which people create a new council on this server, and return the new link."""
    return StartLinkAnswer(link=_get_host(local).replace_link())


@post("/v1/host/closed", status_code=200)
async def close_council(local: NodeDependency, data: JSONBody[ShutRequest]) -> HostedCouncil:
    """Stop hosting a council. Its members can read the reason, and download everything until it is deleted."""
    return build_hosted_council(await _get_host(local).close_council(data.name, data.reason))


@post("/v1/host/blocked", status_code=200)
async def block_council(local: NodeDependency, data: JSONBody[ShutRequest]) -> HostedCouncil:
    """Block all access to a council that this server hosts, even for members. Its files stay until it is deleted."""
    return build_hosted_council(await _get_host(local).block_council(data.name, data.reason))


@post("/v1/host/reopened", status_code=200)
async def reopen_council(local: NodeDependency, data: JSONBody[HostedCouncilName]) -> HostedCouncil:
    """Let members use a hosted council again that this server's administrator had closed or blocked."""
    return build_hosted_council(await _get_host(local).reopen_council(data.name))


@post("/v1/host/moves", status_code=200)
async def allow_move(local: NodeDependency, data: JSONBody[MoveRequest]) -> HostedCouncil:
    """Let a council move to a computer of its own, to which this server then forwards its members' phones."""
    host = _get_host(local)
    gate = local.gate
    if data.done:
        return build_hosted_council(await host.confirm_move(data.name))
    assert gate is not None  # Every host is also a gateway.
    label = data.name.strip().lower().removeprefix("https://").partition("/")[0].partition(".")[0]
    if all(label != urlsplit(hosted.address).netloc.partition(".")[0] for hosted in host.list_councils()):
        raise Refused(
            "gate-room", f"This host has no council at {data.name!r}: 'moot gate list' shows those that it has."
        )
    invitation, _ = gate.invite(label, move=True)
    return build_hosted_council(await host.allow_move(label, invitation))


@post("/v1/host/restored", status_code=200)
async def confirm_restored(
    local: NodeDependency, name: FromQuery[str] = "", dismiss: FromQuery[bool] = False
) -> Accepted:
    """Reopen the hosted councils after a restore from backup, by confirming that the old server is off for good.

    Each council then counts nothing and takes no new texts, until two members confirm it, or a request names it.

    name: the address of a council that should stop waiting. Nothing else is confirmed then.
    dismiss: whether that council should instead let the keys read again that its lost decisions had removed.
    """
    if name:
        await _get_host(local).answer_restore(name, "dismiss" if dismiss else "confirm")
    else:
        _get_host(local).confirm_restored()
    return Accepted()


@post("/v1/host/clock", status_code=200)
async def confirm_clock(local: NodeDependency, data: JSONBody[ConfirmedTime]) -> Accepted:
    """Confirm that this server's clock is right, so that the hosted councils resume counting votes."""
    await _get_host(local).confirm_clock(data.shown)
    return Accepted()


def _get_host(local: NodeContext) -> HostInterface:
    host = None if local.gate is None else local.gate.host
    if host is None:
        raise Refused(
            "no-host",
            "This computer does not host councils. To host some, as root: moot service gate DOMAIN --rooms NUMBER",
        )
    return host


ROUTES = [allow_move, block_council, close_council, confirm_clock, confirm_restored, reopen_council, replace_link]
