"""What the routes for signing in, new phones, invitations and new keys share of their requests and responses."""

import msgspec

from folkmoot_protocol.errors import Malformed


class SignedChallenge(msgspec.Struct, frozen=True):
    """A sign-in challenge, signed by the browser.

    key: the `did:key` of a device or a person.
    brief: whether several people use this computer, so that the session should be short.
    waits: whether the browser is still waiting to be admitted, and expects a refusal. The refusal then has the status
        200, since browsers log any other status as an error of the page.
    """

    key: str
    challenge: str
    signature: str
    brief: bool = False
    waits: bool = False


class AdmissionStatus(msgspec.Struct, frozen=True):
    """The response to a new phone's request to act for a member: whether it was stored for others to confirm.

    ended: true if the request was not stored, because the phone's key was removed from the council and it needs a new
        one.
    """

    ended: bool = False


class CreatedCode(msgspec.Struct, frozen=True):
    """A new numeric code that a person types on the sign-in page to use an invitation, or to register new keys."""

    digits: str


def parse_hex(text: str) -> bytes:
    try:
        return bytes.fromhex(text)
    except ValueError as error:
        raise Malformed("hex", "Keys and signatures must be sent as hex digits.") from error
