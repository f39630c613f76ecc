"""Archives: collections of texts imported from elsewhere, such as old discussions from another program.

One member signs all texts of an archive. They have no effect on the council's decisions.
"""

from collections.abc import Mapping
from dataclasses import dataclass

from ...errors import Refusal
from ...ids import Membership
from ..discussion.threads import Threads
from ..operations.archives import ARCHIVE_BODIES, AddToArchive, OpenArchive

__all__ = ["Archive", "ArchiveBody", "ArchiveOperation", "Archives", "StoredPage"]

ArchiveBody = OpenArchive | AddToArchive


@dataclass(frozen=True, slots=True)
class ArchiveOperation:
    """A signed operation that opens an archive of texts from elsewhere, or adds texts to one. `time` is by its author's
    clock, ms.
    """

    id: bytes
    depth: int
    time: int
    author: Membership
    body: ArchiveBody


@dataclass(frozen=True, slots=True)
class StoredPage:
    """One page of text in an archive, which is a collection of imported texts such as old discussions.

    operation: the id of the operation that added the page.
    text: the index of that operation's attachment with the text.
    day: when the discussion (or other archive entry) began, such as `2027-03-01`, or None if that is unknown. It is not
        checked to be a real date.
    """

    operation: bytes
    text: int
    day: str | None


@dataclass(frozen=True, slots=True)
class Archive:
    """A collection of texts that a member imported into the council's log, such as discussions from another program.

    by: the member who created the archive and signed all of its texts.
    time: when it was created, ms.
    opened: the fields of the operation that created it.
    pages: `(entry number, page number)` -> the latest version of that page. An entry is, for example, one discussion.
    """

    id: bytes
    by: Membership
    time: int
    opened: OpenArchive
    pages: Mapping[tuple[int, int], StoredPage]


class Archives(Threads[ArchiveBody, ArchiveOperation, Archive]):
    """A council's archives: collections of texts that members imported, such as discussions from another program."""

    sorts = ARCHIVE_BODIES
    record = ArchiveOperation

    def judge(
        self, body: ArchiveBody, deps: tuple[bytes, ...], author: Membership, owner: Membership | None
    ) -> Refusal | None:
        """Return why an operation about an archive would have no effect, or None if it is valid.

        For example, only the member who opened an archive can add to it.

        deps: the ids of the operations on which it directly builds.
        owner: the member who opened the archive to which it adds something.
        """
        if isinstance(body, OpenArchive):
            return None
        opening = self.operations.get(body.on) if body.on in deps else None
        if opening is None or not isinstance(opening.body, OpenArchive):
            return Refusal("archive", "it does not refer to an archive among its deps.")
        if author != owner:
            return Refusal("archive-whose", "only the member who opened an archive can add to it.")
        if len(body.texts) != len(body.pages):
            return Refusal("archive-pages", "it does not have one place for each text.")
        return None

    def all(self) -> list[Archive]:
        """Return every archive (collection of imported texts), in the order of the log. Do not change the result."""
        return self._every.of((self.changes,), self._list_results)

    def find(self, archive: bytes) -> Archive | None:
        """Return the archive (collection of imported texts) with this id, or None if there is none."""
        opened = self.operations.get(archive)
        return self._get_result(archive) if opened is not None and isinstance(opened.body, OpenArchive) else None

    def _get_thread_id(self, operation: ArchiveOperation) -> bytes:
        return operation.id if isinstance(operation.body, OpenArchive) else operation.body.on

    def _build_result(self, words: list[ArchiveOperation]) -> Archive:
        first, *added = words
        assert isinstance(first.body, OpenArchive)
        pages = {
            (entry, page): StoredPage(operation.id, text, day)
            for operation in added
            if isinstance(operation.body, AddToArchive)
            for text, (entry, page, day) in zip(operation.body.texts, operation.body.pages, strict=True)
        }
        return Archive(first.id, first.author, first.time, first.body, pages)
