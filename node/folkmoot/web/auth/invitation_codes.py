"""Invitation codes: the digits on printed invitations.

The web server stores the secret of each invitation for two weeks.

A person who finds a code can only ask to join with it. The members decide whom they admit. Councils, invitations and
memberships are given by their ids.
"""

import secrets
import time
import unicodedata
from collections.abc import Callable
from hashlib import sha256
from pathlib import Path
from typing import Final

import msgspec

from folkmoot.web.json_file import JsonFile
from folkmoot_protocol.time_units import DAY_SECONDS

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

    @property
    def receipt(self) -> str:
        """An unguessable text, which shows that a browser has typed this code."""
        # A code for new keys has no seed. There, a guesser lacks the exact time in `until`.
        return sha256(msgspec.json.encode(self)).hexdigest()[:32]


def parse_digits(text: str) -> str:
    """Return the digits in a typed text, in any script, without spaces and punctuation."""
    return "".join(str(unicodedata.decimal(char)) for char in text if char.isdecimal())


class InvitationCodes:
    """The invitation codes that a web server has stored, looked up by their digits."""

    def __init__(self, path: Path, now: Callable[[], float] = time.time, length: Callable[[], int] = lambda: 9) -> None:
        self._store = JsonFile(path, InvitationCode)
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
        return self._now() + VALID_DAYS * DAY_SECONDS

    def _add(self, code: InvitationCode) -> str:
        self._store.drop(*(digits for digits, stored in self._store.items() if stored.until <= self._now()))
        length = self.length
        for digits, stored in self._store.items():
            same = (stored.council, stored.invitation, stored.membership) == (
                code.council,
                code.invitation,
                code.membership,
            )
            if same and len(digits) >= length:
                return digits
        digits = f"{secrets.randbelow(10**length):0{length}}"
        while self._store.get(digits) is not None:
            digits = f"{secrets.randbelow(10**length):0{length}}"
        self._store.put(digits, code)
        return digits

    def remove_key_renewal(self, membership: bytes) -> None:
        """Delete the code with which a member (`membership`) registered new keys, so that it works only once."""
        self._store.drop(*(digits for digits, code in self._store.items() if code.membership == membership))

    def find(self, digits: str) -> InvitationCode | None:
        """Return the invitation with these digits, or None if there is none or it has expired."""
        code = self._store.get(digits)
        return code if code is not None and self._now() < code.until else None

    def list_valid(self, council: bytes) -> list[tuple[str, InvitationCode]]:
        """List a council's unexpired numeric codes, with which people ask to join or replace lost keys.

        Each is returned as `(digits, stored data)`, the oldest first.
        """
        return [
            (digits, code)
            for digits, code in self._store.items()
            if code.council == council and self._now() < code.until
        ]

    def list_for_invitation(self, invitation: bytes) -> list[InvitationCode]:
        """List the stored data of the unexpired numeric codes that people can type to use the invitation with this id.

        There is at most one, unless the invitation was stored again after the length of codes had increased.
        """
        valid = [code for _, code in self._store.items() if self._now() < code.until]
        return [code for code in valid if code.invitation == invitation != b""]

    def has_invitation(self, invitation: bytes) -> bool:
        """Return whether the invitation with this id has an unexpired numeric code, which people type to join."""
        return bool(self.list_for_invitation(invitation))
