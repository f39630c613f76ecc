"""Sign in a browser for a person whose key is stored on this computer.

The command `moot hall` creates a link, the browser opens it, and the command signs for the browser. The command has the
person's key and the browser its own. The node only passes on what each of them needs to know about the other.
"""

import re
import secrets
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Final

import trio

from folkmoot.errors import Refused

_EXPIRY_SECONDS: Final = 15 * 60
"""How long a sign-in link is valid, in seconds."""


_WAIT_SECONDS: Final = 20.0
_DIGITS: Final = re.compile("[0-9]{9}")


@dataclass(slots=True)
class SignInLink:
    """A one-time link that signs in the browser that opens it, created by the command `moot hall`.

    person: the public key of the person who signs in.
    name: her name on this computer.
    until: when the link expires.
    """

    person: bytes
    name: str
    until: float
    device: bytes | None = None
    """The browser's key, as soon as it has opened the link."""
    proofs: Mapping[bytes, bytes] = field(default_factory=dict)
    """Membership -> the browser's signature that it holds its key.

    Empty if the browser is a member's device already.
    """
    browser_arrived: trio.Event = field(default_factory=trio.Event)


class SignInLinks:
    """The open sign-in links of one web server, looked up by their nine-digit codes.

    The object also holds the server's current addresses, and the reasons why any of its services are unavailable.
    """

    def __init__(self, now: Callable[[], float] = time.monotonic) -> None:
        self._now = now
        self._open: dict[str, SignInLink] = {}
        self.origin = ""
        """The address of the pages for this computer's own browser. Empty if there are no pages."""
        self.outside = ""
        """The address for phones. The same as `origin` while the pages have no web address."""
        self.needs_proxy = False
        """True if `outside` works only through a reverse proxy, because this node has no certificate for it."""
        self.former_url = ""
        """The address where phones found the pages before, and may have left their keys. Usually empty."""
        self.indoors = 0
        """The port that serves phones in the hall's own network. 0 if there is none."""
        self.shut = ""
        """Why phones in the hall's own network are not served, as a sentence to show.

        Empty if they are, or if the hall has no name.
        """
        self.why = ""
        """Why there are no pages, as a sentence to show. Empty if there are."""
        self.unsent: Callable[[], str] = str
        """A function that returns why the hall's mail server accepts no mail.

        Empty if it does, or if there is no mail server.
        """
        self.unreachable_chats: Callable[[], list[str]] = list
        """A function that returns the chats that reject messages or have been unreachable for a week, with reasons."""

    def open(self, person: bytes, name: str, again: str | None = None) -> str:
        """Create a one-time link that signs a browser in as `person`, and return its URL, which ends in a 9-digit code.

        Raises `Refused` if this node serves no web pages.

        person, name: the person's public key, and their name on this computer.
        again: a URL that an earlier call returned, whose code is to be reused.
        """
        origin = self.origin or self.outside
        if not origin:
            raise Refused("no-hall", "This node has no pages for members. The reason is in its log: moot doctor")
        now = self._now()
        digits = (again or "").rpartition("#")[2]
        if not _DIGITS.fullmatch(digits):
            digits = f"{secrets.randbelow(10**9):09}"
        self._open = {digits: link for digits, link in self._open.items() if now < link.until}
        self._open[digits] = SignInLink(person, name, now + _EXPIRY_SECONDS)
        return f"{origin}/open#{digits}"

    async def knocked(self, address: str) -> tuple[bytes, Mapping[bytes, bytes]] | None:
        """Wait for a browser to open the sign-in link `address`, and return `(its public key, proofs)`.

        The proofs map membership ids to the signatures with which the browser proves that it holds the key.

        None if no browser has opened the link within 20 seconds; then call this again. Raises `Refused` if the link has
        expired.
        """
        link = self.find(address.rpartition("#")[2])
        if link is None:
            raise Refused("hall-door", "The address has expired. It was valid for 15 minutes. Type 'moot hall' again.")
        with trio.move_on_after(_WAIT_SECONDS):
            await link.browser_arrived.wait()
        return None if link.device is None else (link.device, link.proofs)

    def find(self, digits: str) -> SignInLink | None:
        """Return the sign-in link whose URL ends in the nine-digit code `digits`, or None if unknown or expired."""
        link = self._open.get(digits)
        return link if link is not None and self._now() < link.until else None

    def register_browser(self, link: SignInLink, device: bytes, proofs: Mapping[bytes, bytes]) -> None:
        """Store the public key (`device`) of the browser that opened a sign-in link.

        Only the first browser counts, so a link cannot be used twice.

        proofs: membership id -> the signature with which the browser proves that it holds the key.
        """
        if link.device is None:
            link.device = device
            link.proofs = proofs
            link.browser_arrived.set()
