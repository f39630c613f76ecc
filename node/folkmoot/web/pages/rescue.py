"""The page on which members bring their council back from their phones, and the requests that its script sends."""

from typing import Any, Final

import msgspec
from litestar import Response, get, post
from litestar.params import FromQuery, RawBody

from folkmoot.errors import Refused
from folkmoot.web.cookies import BrowserRequest
from folkmoot.web.rendering import render_public_page
from folkmoot.web.replaced_server import receive_replacement
from folkmoot.web.rescue_exchange import RescueRequest, answer_phone, find_old_origin
from folkmoot.web.server.request_guard import CONTENT_SECURITY_POLICY
from folkmoot.web.visits import AccessDenied, HallDependency
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import MAX_ENVELOPE, decode_envelope

_MAX_REQUEST_BYTES: Final = 1 << 20
"""Enough for an adopted text of the greatest length. Phones send a quarter of this at a time."""


@get("/rescue", sync_to_thread=False)
def show_rescue(hall: HallDependency, request: BrowserRequest) -> Response[str]:
    """Show the page, which has no data: its script reads the phone's copy. Only this page may contact other servers."""
    response = render_public_page(hall, request, "rescue.html")
    policy = CONTENT_SECURITY_POLICY.format(origin=hall.address.origin)
    response.headers["content-security-policy"] = policy.replace("connect-src 'self'", "connect-src 'self' https:")
    return _allow_other_window(response)


@get("/rescue/arrival", sync_to_thread=False)
def show_arrival(hall: HallDependency, request: BrowserRequest) -> Response[str]:
    """Show the page that receives a phone's key from the address at which the council's first upload was made."""
    for council in hall.service.councils:
        if old_origin := find_old_origin(hall, council):
            values = {"old_origin": old_origin, "council_id": format_operation_id(council)}
            return _allow_other_window(render_public_page(hall, request, "rescue_arrival.html", 200, **values))
    raise AccessDenied


def _allow_other_window(response: Response[str]) -> Response[str]:
    """Let the windows at the old and the new address communicate, which the policy of other pages forbids."""
    response.headers["cross-origin-opener-policy"] = "unsafe-none"
    return response


@post("/rescue/api/replaced", status_code=200, request_max_body_size=MAX_ENVELOPE)
async def accept_replacement(hall: HallDependency, body: RawBody, same: FromQuery[bool] = False) -> Response[bytes]:
    """Take the epoch by which the members have replaced this server. It needs no session, since they have signed it.

    same: whether the new server has this one's address. It only changes the advice on the pages.
    """
    async with hall.signature_limiter:
        envelope = decode_envelope(body)
        outcome = await receive_replacement(hall.local, envelope, is_same_address=same)
    if outcome == "postponed":
        hall.storage.rescue.replaced.add(envelope.operation.council)
    return _respond({"outcome": outcome})


@post("/rescue/api/challenge", status_code=200, sync_to_thread=False)
def create_rescue_challenge(hall: HallDependency) -> Response[bytes]:
    """Return a challenge for the next request."""
    return _respond({"challenge": hall.sessions.create_challenge()})


@post("/rescue/api/exchange", status_code=200, request_max_body_size=_MAX_REQUEST_BYTES)
async def exchange_with_phone(hall: HallDependency, request: BrowserRequest, body: RawBody) -> Response[bytes]:
    """Answer a `RescueRequest`. A refusal is a reply with only the field `refused`, which names the rule."""
    try:
        data = msgspec.convert(decode(body, _MAX_REQUEST_BYTES), RescueRequest, builtin_types=(bytes,))
        await hall.check_proof(lambda: hall.sessions.is_valid_answer(data.key, data.challenge, data.signature))
        return _respond(await answer_phone(hall, data, request.headers.get("origin", "")))
    except (Malformed, msgspec.ValidationError):
        return _respond({"refused": "rescue-damaged"})
    except AccessDenied:
        return _respond({"refused": "rescue-late"})
    except Refused as refusal:
        return _respond({"refused": refusal.rule})


def _respond(reply: dict[str, Any]) -> Response[bytes]:
    return Response(encode(reply), media_type="application/cbor")


ROUTES = [show_rescue, show_arrival, accept_replacement, create_rescue_challenge, exchange_with_phone]
