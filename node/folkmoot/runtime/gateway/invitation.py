"""An invitation to use a gateway, as one line of text.

The gateway's administrator sends it to the administrator of a group's web server.
"""

import base64
import re
from collections.abc import Sequence
from dataclasses import dataclass, field
from hashlib import sha256
from itertools import accumulate
from typing import Final

from folkmoot.support.travelled_text import find_codes
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.errors import Malformed

_PREFIX: Final = "gate1"
_CHECKSUM_BYTES: Final = 5
_MAX_LENGTH: Final = 1024


@dataclass(frozen=True, slots=True)
class GatewayInvitation:
    """An invitation to use a gateway, with the host name that it will lend to a group's web server.

    The invitation contains no IP address, since the gateway is found by its domain and can move.

    peer: the key of the gateway's node (32 bytes), which answers on `port`.
    name: the full host name, with a port unless it is 443.
    domain: the gateway's domain if the name belongs to the group itself; empty if the name is a subdomain of the
        gateway's.
    """

    peer: bytes
    port: int
    name: str
    secret: bytes = field(repr=False)
    domain: str = ""


def format_invitation(invitation: GatewayInvitation) -> str:
    """Return an invitation to a gateway as one word of letters and digits that can be read out on the phone."""
    domain = [invitation.domain] if invitation.domain else []
    data = encode([invitation.peer, invitation.port, invitation.name, invitation.secret, *domain])
    data += _compute_checksum(data)
    return _PREFIX + base64.b32encode(data).decode().rstrip("=").lower()


def parse_invitation(text: str) -> GatewayInvitation:
    """Return the invitation to a gateway in a text, which may contain other words around it.

    Raises `Malformed` with the reason if it is invalid.
    """
    candidates = list(find_codes(text.lower(), re.compile(_PREFIX)))
    if not candidates:
        raise Malformed("gate-invitation", "This is not an invitation to a gate. Those start with 'gate1'.")
    data = next(filter(None, map(_decode_beginning, candidates)), None)
    if data is None:
        raise Malformed(
            "gate-invitation", "Part of the invitation is missing. Copy all of it, from 'gate1' to its end."
        )
    match decode(data, _MAX_LENGTH):
        case [bytes(peer), int(port), str(name), bytes(secret)]:
            return GatewayInvitation(peer, port, name, secret)
        case [bytes(peer), int(port), str(name), bytes(secret), str(domain)]:
            return GatewayInvitation(peer, port, name, secret, domain)
        case _:
            raise Malformed(
                "gate-invitation",
                "This invitation is from a newer version of Folkmoot. Install the latest version here.",
            )


def _decode_beginning(pieces: Sequence[str]) -> bytes | None:
    """Decode as many of an invitation's pieces as it takes for the checksum to match. None if it never does."""
    for text in accumulate(pieces):
        body = text[len(_PREFIX) :].upper()
        if len(body) > _MAX_LENGTH:
            break
        try:
            decoded = base64.b32decode(body + "=" * (-len(body) % 8))
        except ValueError:
            continue  # Not every length is valid in base32.
        data = decoded[:-_CHECKSUM_BYTES]
        if _compute_checksum(data) == decoded[-_CHECKSUM_BYTES:]:
            return data
    return None


def _compute_checksum(data: bytes) -> bytes:
    return sha256(_PREFIX.encode() + data).digest()[:_CHECKSUM_BYTES]
