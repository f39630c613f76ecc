"""The API's requests and answers about the web pages for members: their addresses, and signing in to them."""

import msgspec

from folkmoot.views.schemas.base import Answer


class HallAnswer(Answer, frozen=True):
    """The URLs of this node's web pages for members, and any problems with sending mail or posting to chats."""

    url: str
    """The address at which phones open the pages. The same as `here` while this node has no web address."""
    here: str
    """The address at which this computer's own browser opens the pages."""
    mail: str = ""
    """Why the mail server rejects mail, in its own words; empty if it does not, or if there is none."""
    chats: list[str] = msgspec.field(default_factory=list)
    """The councils whose chats reject messages or have been unreachable for a week, each with the reason."""
    needs_proxy: bool = False
    """True if `url` works only through a reverse proxy, because this node has no certificate for it."""

    @property
    def phone_url(self) -> str | None:
        """The address for phones, or None if the pages only open on this computer."""
        return self.url if self.url.startswith("https:") else None


class DoorAsked(Answer, frozen=True):
    """A request for a link with which a browser can sign in as a person whose key is on this node."""

    person: str
    name: str
    """The name that this node uses for the person."""
    again: str | None = None
    """An address from an earlier answer, to use the same address for another browser."""


class DoorAnswer(Answer, frozen=True):
    """A sign-in link for a browser. It is valid for a quarter of an hour."""

    url: str


class KnockAsked(Answer, frozen=True):
    """A long-polling request for the public key of the browser that opens a sign-in link (`DoorAnswer`).

    The response is sent as soon as a browser has opened the link, or after a few seconds.
    """

    url: str


class KnockAnswer(Answer, frozen=True):
    """The public key of the browser that opened a sign-in link (`DoorAnswer`), with proof that the browser holds it.

    device: the browser's key; null if no browser has opened the address yet.
    """

    device: str | None
    proofs: dict[str, str]
    """Membership -> the signature, in hex, with which the browser proves its key for `device.enrol`."""


class ClaimAsked(Answer, frozen=True):
    """A request with which a person tells the web server that the phone that shows the code `digits` is theirs.

    person: the person's key.
    challenge: a random value from the web server.
    signature: the person's signature of the challenge, in hex.
    """

    person: str
    digits: str
    challenge: str
    signature: str


class ClaimAnswer(Answer, frozen=True):
    """The phone that a person has identified as theirs by the code on its screen, in order to sign in on it.

    device: the phone's key.
    proofs: membership -> the signature, in hex, with which the phone proves its key; empty until the person has pressed
        the button on the phone.
    """

    device: str
    proofs: dict[str, str]
