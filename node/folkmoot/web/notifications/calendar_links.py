"""Secret addresses of calendars. Anyone who has one can read a member's dates until it is removed or ends.

Members are given by the ids of their memberships.
"""

import secrets
from collections.abc import Iterable, Set
from pathlib import Path

import msgspec
from msgspec import structs

from folkmoot.web.json_file import JsonFile


class CalendarOwner(msgspec.Struct, frozen=True):
    """The member whose calendar is served at a secret URL, with their council and the calendar's language.

    devices: the keys of the devices that know the URL. Empty for URLs from programs that did not record them.
    """

    council: bytes
    member: bytes
    language: str
    devices: frozenset[bytes] = frozenset()


class CalendarLinks:
    """The secret addresses of members' calendars on one web server, one for each member, stored in a file."""

    def __init__(self, path: Path) -> None:
        self._store = JsonFile(path, CalendarOwner)

    def find_secret(self, member: bytes) -> str | None:
        """Return the secret part of a member's calendar URL, or None if they have no such URL."""
        return next((secret for secret, owner in self._store.items() if owner.member == member), None)

    def create_link(self, council: bytes, member: bytes, language: str, devices: Iterable[bytes] = ()) -> str:
        """Create a secret calendar URL for a member, replacing any earlier one, and return its secret part.

        devices: those that get to know the URL.
        """
        self.remove_link(member)
        secret = secrets.token_urlsafe(24)
        self._store.put(secret, CalendarOwner(council, member, language, frozenset(devices)))
        return secret

    def set_devices(self, secret: str, devices: Set[bytes]) -> None:
        """Record which devices know the calendar URL that contains `secret`."""
        if (owner := self._store.get(secret)) is not None and owner.devices != devices:
            self._store.put(secret, structs.replace(owner, devices=frozenset(devices)))

    def remove_link(self, member: bytes) -> None:
        """Delete a member's secret calendar URL, so that it stops working."""
        if (secret := self.find_secret(member)) is not None:
            self._store.drop(secret)

    def find(self, secret: str) -> CalendarOwner | None:
        """Return the member whose calendar URL contains `secret`, or None if there is none."""
        return self._store.get(secret)
