"""API routes that return the URLs of the members' web pages, and sign a browser in with a key on this computer."""

from litestar import get, post
from litestar.params import JSONBody

from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.engine.context import NodeContext, SignInInterface
from folkmoot.errors import Refused
from folkmoot.views.schemas.hall import DoorAnswer, DoorAsked, HallAnswer, KnockAnswer, KnockAsked
from folkmoot_protocol.ids import format_did_key, format_operation_id, parse_did_key


@get("/v1/hall", sync_to_thread=False)
def where(local: NodeDependency) -> HallAnswer:
    """Return the addresses of the members' pages, for phones and for this computer's own browser."""
    hall = _get_hall(local)
    return HallAnswer(
        url=hall.outside,
        here=hall.origin or hall.outside,
        mail=hall.unsent(),
        chats=hall.unreachable_chats(),
        needs_proxy=hall.needs_proxy,
    )


@post("/v1/hall/doors", status_code=200, sync_to_thread=False)
def door(local: NodeDependency, data: JSONBody[DoorAsked]) -> DoorAnswer:
    """Return an address with which a browser can sign in as a person whose key is on this node.

    `POST /v1/hall/knocks` then returns the browser's key, so that the person can let it sign for them.
    """
    return DoorAnswer(url=_get_hall(local).open(parse_did_key(data.person), data.name, data.again))


@post("/v1/hall/knocks", status_code=200)
async def knock(local: NodeDependency, data: JSONBody[KnockAsked]) -> KnockAnswer:
    """Return the key of the browser that opened an address from `POST /v1/hall/doors`. Waits a few seconds for it."""
    result = await _get_hall(local).knocked(data.url)
    if result is None:
        return KnockAnswer(device=None, proofs={})
    device, proofs = result
    return KnockAnswer(
        device=format_did_key(device), proofs={format_operation_id(id): proof.hex() for id, proof in proofs.items()}
    )


def _get_hall(local: NodeContext) -> SignInInterface:
    if local.hall is None or not local.hall.outside:
        reason = "" if local.hall is None else local.hall.why
        if reason:
            raise Refused("hall-taken", reason)
        raise Refused("no-hall", "This node has no pages for members. The reason is in its log: moot doctor")
    return local.hall


ROUTES = [door, knock, where]
