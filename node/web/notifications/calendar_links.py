"""Secret addresses of calendars. Anyone who has one can read a member's dates until the member removes it.

Members are given by the ids of their memberships.
"""

import secrets
from pathlib import Path

import msgspec

from node.web.json_file import JsonFile


class CalendarOwner(msgspec.Struct, frozen=True):
    """The member whose calendar is served at a secret URL, with their council and the calendar's language."""

    council: bytes
    member: bytes
    language: str


class CalendarLinks:
    """The secret addresses of members' calendars on one web server, one for each member, stored in a file."""

    def __init__(self, path: Path) -> None:
        self._store = JsonFile(path, CalendarOwner)

    def find_secret(self, member: bytes) -> str | None:
        """Return the secret part of a member's calendar URL, or None if they have no such URL."""
        return next((secret for secret, owner in self._store.items() if owner.member == member), None)

    def create_link(self, council: bytes, member: bytes, language: str) -> str:
        """Create a secret calendar URL for a member, replacing any earlier one, and return its secret part."""
        self.remove_link(member)
        secret = secrets.token_urlsafe(24)
        self._store.put(secret, CalendarOwner(council, member, language))
        return secret

    def remove_link(self, member: bytes) -> None:
        """Delete a member's secret calendar URL, so that it stops working."""
        if (secret := self.find_secret(member)) is not None:
            self._store.drop(secret)

    def find(self, secret: str) -> CalendarOwner | None:
        """Return the member whose calendar URL contains `secret`, or None if there is none."""
        return self._store.get(secret)
