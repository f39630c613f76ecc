"""Store, for each council, a member's consent that search engines may index its public pages."""

from pathlib import Path

import msgspec

from folkmoot.web.json_file import JsonFile


class SearchEngineConsent(msgspec.Struct, frozen=True):
    """A member's consent to search engines indexing the council's public pages.

    member: the membership id of the person who gave it.
    time: when it was given, in ms.
    """

    member: bytes
    time: int


class SearchEngineConsents:
    """The councils that want search engines to list their public pages, stored in a file. Without consent, none may."""

    def __init__(self, path: Path) -> None:
        self._file = JsonFile(path, SearchEngineConsent)

    def find(self, council: bytes) -> SearchEngineConsent | None:
        """Return the consent that lets search engines index a council's public pages, or None if there is none."""
        return self._file.get(council.hex())

    def give(self, council: bytes, member: bytes, time: int) -> None:
        """Let search engines list a council's pages.

        member: the membership id of the person who consents.
        time: the current time in ms.
        """
        self._file.put(council.hex(), SearchEngineConsent(member, time))

    def withdraw(self, council: bytes) -> None:
        """Delete a council's consent to search engines, so that its public pages are served with `noindex` again."""
        self._file.drop(council.hex())
