"""The bodies (fields) of operations about archives: collections of old texts that a member imports into the log."""

from typing import Annotated, Final

import msgspec

from .annotations import Day
from .base import Body, Bytes32, Index

__all__ = ["ARCHIVE_BODIES", "ARCHIVE_KINDS", "AddToArchive", "OpenArchive"]

_EntryNumber = Annotated[int, msgspec.Meta(ge=0, lt=1_000_000)]
_PageNumber = Annotated[int, msgspec.Meta(ge=0, lt=10_000)]


class OpenArchive(Body, frozen=True):
    """`archive.open`: a new archive with this title. Its author adds texts to it, which other people may
    have written.
    """

    title: Index


class AddToArchive(Body, frozen=True):
    """`archive.add`: adds pages to an archive, a collection of imported texts such as old discussions.

    on: the id of the archive.
    texts: the indices of the attachments with the pages.
    pages: `(entry number, page number from 0, day on which the entry began or None)` for each text. An entry is, for
        example, one discussion. A page replaces an earlier one with the same numbers.
    """

    on: Bytes32
    texts: Annotated[list[Index], msgspec.Meta(min_length=1, max_length=60)]
    pages: Annotated[list[tuple[_EntryNumber, _PageNumber, Day | None]], msgspec.Meta(min_length=1, max_length=60)]


ARCHIVE_KINDS: Final[dict[str, type[Body]]] = {"archive.open": OpenArchive, "archive.add": AddToArchive}

ARCHIVE_BODIES: Final = (OpenArchive, AddToArchive)
