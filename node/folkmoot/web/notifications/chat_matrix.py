"""Sign in to an account on Matrix, join a room with it, and sign out again.

The token that an app such as Element shows expires within hours on servers that use OAuth 2.0. One from `/login` lasts,
unless the answer has `expires_in_ms` (https://spec.matrix.org/latest/client-server-api/#post_matrixclientv3login).
"""

import logging
import re
from typing import Final
from urllib.parse import quote

import trio
from msgspec.structs import replace

from folkmoot.errors import Refused
from folkmoot.web.notifications.chat_connection import ChatConnector, ChatRequest, DeliveryUnconfirmed, parse_origin
from folkmoot.web.notifications.chat_services import (
    MATRIX_API,
    ChatAddress,
    ChatRefusal,
    build_matrix_request,
    clean_name,
)
from folkmoot_protocol.time_units import DAY_MS

log: Final = logging.getLogger("folkmoot.hall")
_ROOM: Final = re.compile(r"[#!][^\s/?#]{1,250}")
_TOKEN: Final = re.compile(r"[\x21-\x7e]{1,1000}")
_SHORT_LIVED_PREFIX: Final = "mat_"
"""The beginning of the tokens that Matrix Authentication Service gives to apps."""
_SIGN_OUT_SECONDS: Final = 10.0
_MIN_SESSION_MS: Final = 365 * DAY_MS
"""The shortest session that is accepted. The password is not stored, so the hall cannot start another."""


def parse_room(server: str, room: str, connector: ChatConnector) -> ChatAddress:
    """Return the address of a room, without a token. Raise `Refused` if the server or the room is malformed.

    room: its address or id.
    """
    origin = parse_origin(server.strip() if "://" in server else f"https://{server.strip()}", connector.listed)
    if not _ROOM.fullmatch(room.strip()):
        raise Refused("chat-matrix-room", "This is not the address of a room on Matrix.")
    return ChatAddress("matrix", origin, room.strip(), title=clean_name(room))


def add_token(room: ChatAddress, token: str) -> ChatAddress:
    """Return `room` with a token that a member has entered. Raise `Refused` if it is malformed, or known to expire."""
    if not _TOKEN.fullmatch(token := token.strip()):
        raise Refused("chat-matrix-account", "Enter the name and the password of the account.")
    if token.startswith(_SHORT_LIVED_PREFIX):
        raise Refused("chat-matrix-expires", "This token expires within hours.")
    return replace(room, token=token)


async def sign_in(room: ChatAddress, user: str, password: str, connector: ChatConnector) -> ChatAddress:
    """Start a session of an account, and return `room` with its token.

    Raise `Refused` if the server refuses, or would end the session within a year.

    user: the account's name, with or without `@` and its server.
    """
    name = user.strip().removeprefix("@")
    body = {
        "type": "m.login.password",
        "identifier": {"type": "m.id.user", "user": f"@{name}" if ":" in name else name},
        "password": password,
        "initial_device_display_name": "Folkmoot",
    }
    response = await connector.send(ChatRequest("POST", room.origin, f"{MATRIX_API}/login", body, secret=password))
    token = response.read_json().get("access_token")
    if response.status != 200 or not isinstance(token, str) or not _TOKEN.fullmatch(token):
        rules = {
            400: "chat-matrix-login",
            401: "chat-matrix-account",
            403: "chat-matrix-account",
            404: "chat-matrix-login",
        }
        raise Refused(rules.get(response.status, "chat-unreachable"), ChatRefusal(response).message)
    room = replace(room, token=token, is_own_session=True)
    lifetime = response.read_json().get("expires_in_ms")
    if isinstance(lifetime, int | float) and lifetime < _MIN_SESSION_MS:
        await sign_out(room, connector)
        raise Refused("chat-matrix-login", "This server ends a session too soon.")
    return room


async def join_room(room: ChatAddress, connector: ChatConnector) -> ChatAddress:
    """Join a room, and return it with its id in place of its address. Raise `ChatRefusal` if the server refuses."""
    response = await connector.send(build_matrix_request(room, "POST", f"join/{quote(room.room, safe='')}", {}))
    id = response.read_json().get("room_id")
    if response.status != 200 or not isinstance(id, str):
        raise ChatRefusal(response)
    return replace(room, room=id)


async def sign_out(room: ChatAddress | None, connector: ChatConnector) -> None:
    """End the session that `sign_in` has started for a room, if any. A failure is only logged."""
    if room is None or not room.is_own_session:
        return
    reason = "no answer"
    with trio.move_on_after(_SIGN_OUT_SECONDS):
        try:
            response = await connector.send(build_matrix_request(room, "POST", "logout", {}))
        except (OSError, DeliveryUnconfirmed) as error:
            reason = str(error) or reason
        else:
            if response.status in (200, 401):
                return
            reason = ChatRefusal(response).message
    log.info("Could not sign out of Matrix at %s (%s). The session stays in the account's settings.", room.host, reason)
