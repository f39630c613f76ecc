"""Sign a gesture in a live meeting, such as a raised hand, as a meeting's page does."""

import secrets

from folkmoot.features.meeting.gestures import Gesture
from folkmoot_protocol.codec import encode
from folkmoot_protocol.ids import parse_operation_id
from folkmoot_protocol.keys import ROOM_DOMAIN, sign

__all__ = ["press_gesture", "sign_gesture"]


def sign_gesture(who, council, path, fields, device=0):
    """Return the request with which `who` posts these fields to `path`, which ends with `/meet/ID/live`."""
    meeting = parse_operation_id(path.split("/")[-2])
    nonce = secrets.token_bytes(16)
    target = parse_operation_id(fields["who"]) if "who" in fields else None
    gesture = Gesture(meeting, fields["does"], nonce, target, fields.get("words", ""), fields.get("what"))
    signature = sign(who.device_seed(device), ROOM_DOMAIN, encode([council, gesture.data()]))
    return {**fields, "nonce": nonce.hex(), "device": who.device(device).hex(), "signature": signature.hex()}


async def press_gesture(pages, who, path, fields, device=0):
    """Post a signed gesture through a `PageClient`, and return as its `press` does."""
    request = sign_gesture(who, pages.world.council.id, path, fields, device)
    return await pages.press(who, path, request, device=device)
