"""List a member's invitations to the council, with the numeric codes and links by which people can ask to join."""

from typing import Final

from folkmoot.web.auth.invitation_codes import InvitationCode
from folkmoot.web.visits import Visit
from folkmoot_protocol.time_units import DAY_SECONDS

_CHAT_INVITATION_SECONDS: Final = 1.5 * DAY_SECONDS
"""The longest remaining validity, in seconds, of an invitation that may be sent in a chat.

In a chat, an invitation can be copied, forwarded or found much later.
"""


def list_own_codes(visit: Visit) -> list[tuple[str, InvitationCode]]:
    """List the invitations to the council that the reader created and that someone can still use.

    Each is a pair of the digits that an invited person types, and the data that is stored for this code.
    """
    hall = visit.hall
    own_codes = [
        (digits, code)
        for digits, code in hall.invitation_codes.list_valid(visit.council.id)
        if code.by == visit.me != b""
    ]
    return [
        (digits, code)
        for digits, code in own_codes
        if hall.find_invitation(digits) and code.invitation and not hall.check_uses_left(code)
    ]


def is_for_chat(visit: Visit, code: InvitationCode) -> bool:
    """Return whether an invitation expires within 36 hours, and so may be sent in a chat, where it could be copied."""
    return code.until < visit.hall.local.clock() / 1000 + _CHAT_INVITATION_SECONDS


def format_invitation_address(visit: Visit, digits: str) -> str:
    """Return the URL at which an invited person can ask to join the council.

    digits: the invitation's numeric code. It comes after a "#", so neither browsers nor chat previews send it to a
        server.
    """
    return f"{visit.hall.public_address.origin}/open#{digits}"
