"""Invitation codes: the digits on printed invitations.

The web server stores the secret of each invitation for two weeks.

A person who finds a code can only ask to join with it. The members decide whom they admit. Councils, invitations and
memberships are given by their ids.
"""

import secrets
import time
import unicodedata
from collections.abc import Callable
from pathlib import Path
from typing import Final

import msgspec

from node.web.json_file import JsonFile

VALID_DAYS: Final = 14


class InvitationCode(msgspec.Struct, frozen=True):
    """The data stored for a numeric code with which someone can ask to join a council, or to replace lost keys.

    council, invitation: their ids.
    until: when the code expires, in seconds since 1970.
    """

    council: bytes
    invitation: bytes
    seed: bytes
    """The invitation's secret key."""
    until: float
    membership: bytes = b""
    """The member who can register new keys with this code, after losing their phone and recovery words.

    Empty if the code is for an invitation.
    """
    whom: str = ""
    """The person whom the code is for, as its author wrote. Empty if the author did not say."""
    by: bytes = b""
    """The membership of the author. Empty on codes from before this was stored."""


def parse_digits(text: str) -> str:
    """Return the digits in a typed text, in any script, without spaces and punctuation."""
    return "".join(str(unicodedata.decimal(letter)) for letter in text if letter.isdecimal())


class InvitationCodes:
    """The invitation codes that a web server has stored, looked up by their digits."""

    def __init__(self, path: Path, now: Callable[[], float] = time.time, length: Callable[[], int] = lambda: 9) -> None:
        self._shelf = JsonFile(path, InvitationCode)
        self._now = now
        self._length = length

    @property
    def length(self) -> int:
        """How many digits a new invitation code gets: more if the server can be reached from the whole internet."""
        return self._length()

    def add_invitation(
        self,
        council: bytes,
        invitation: bytes,
        seed: bytes,
        whom: str = "",
        by: bytes = b"",
        expires: int | None = None,
    ) -> str:
        """Store an invitation, and return the digits of its code.

        Storing an invitation again returns the same digits, so repeated requests cannot fill up the file.

        invitation: its id.
        seed: its secret key.
        whom: the name of the invited person, if the author gave one.
        by: the author's membership.
        expires: when the invitation expires, in ms. The code expires by then too, because an applicant could backdate
            their request.
        """
        until = self._get_expiry() if expires is None else min(self._get_expiry(), expires / 1000)
        return self._add(InvitationCode(council, invitation, seed, until, whom=whom, by=by))

    def add_key_renewal(self, council: bytes, membership: bytes, by: bytes = b"") -> str:
        """Create a code with which a member can register new keys, and return its digits.

        While the code is valid, further calls return the same digits.

        by: the membership of the person who asks for the code.
        """
        return self._add(InvitationCode(council, b"", b"", self._get_expiry(), membership, by=by))

    def _get_expiry(self) -> float:
        return self._now() + VALID_DAYS * 86_400

    def _add(self, letter: InvitationCode) -> str:
        self._shelf.drop(*(digits for digits, one in self._shelf.items() if one.until <= self._now()))
        length = self.length
        for digits, one in self._shelf.items():
            same = (one.council, one.invitation, one.membership) == (
                letter.council,
                letter.invitation,
                letter.membership,
            )
            if same and len(digits) >= length:
                return digits
        digits = f"{secrets.randbelow(10**length):0{length}}"
        while self._shelf.get(digits) is not None:
            digits = f"{secrets.randbelow(10**length):0{length}}"
        self._shelf.put(digits, letter)
        return digits

    def remove_key_renewal(self, membership: bytes) -> None:
        """Delete the code with which a member (`membership`) registered new keys, so that it works only once."""
        self._shelf.drop(*(digits for digits, one in self._shelf.items() if one.membership == membership))

    def find(self, digits: str) -> InvitationCode | None:
        """Return the invitation with these digits, or None if there is none or it has expired."""
        letter = self._shelf.get(digits)
        return letter if letter is not None and self._now() < letter.until else None

    def list_valid(self, council: bytes) -> list[tuple[str, InvitationCode]]:
        """List a council's unexpired numeric codes, with which people ask to join or replace lost keys.

        Each is returned as `(digits, stored data)`, the oldest first.
        """
        return [
            (digits, one) for digits, one in self._shelf.items() if one.council == council and self._now() < one.until
        ]

    def list_for_invitation(self, invitation: bytes) -> list[InvitationCode]:
        """List the stored data of the unexpired numeric codes that people can type to use the invitation with this id.

        There is at most one, unless the invitation was stored again after the length of codes had increased.
        """
        kept = [letter for _, letter in self._shelf.items() if self._now() < letter.until]
        return [letter for letter in kept if letter.invitation == invitation != b""]

    def has_invitation(self, invitation: bytes) -> bool:
        """Return whether the invitation with this id has an unexpired numeric code, which people type to join."""
        return bool(self.list_for_invitation(invitation))
