"""Find the original files that an archive keeps with the texts that were extracted from them."""

from collections.abc import Collection
from typing import NamedTuple
from weakref import WeakKeyDictionary

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.file_formats.archives.entry import FileLabel, parse_page
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.household.archives import Archive
from folkmoot_protocol.ids import format_operation_id


class KeptFile(NamedTuple):
    """An original file in an archive. It may have been erased, or may not have arrived yet.

    number: the entry number that it takes up in the archive.
    operation: the operation that it is attached to.
    """

    number: int
    operation: bytes
    label: FileLabel

    @property
    def place(self) -> tuple[str, int]:
        """The operation id and the attachment index by which the file is erased."""
        return format_operation_id(self.operation), self.label.attachment


_LABELS: "WeakKeyDictionary[Council, dict[tuple[bytes, int], FileLabel | None]]" = WeakKeyDictionary()
"""The labels that were read, by operation and attachment. They contain nothing that anyone wrote."""


class ArchiveFiles:
    """The original files of one archive."""

    def __init__(self, service: CouncilSource, council: Council, archive: Archive) -> None:
        self._council = council
        self._archive = archive
        self._files: list[KeptFile] = []
        self._files_by_entry: dict[int, list[KeptFile]] = {}
        self._pages: dict[int, list[int]] = {}
        labels = _LABELS.setdefault(council, {})
        for (number, page), stored in archive.pages.items():
            if (number, 0) in archive.pages:
                self._pages.setdefault(number, []).append(page)
                continue
            key = (stored.operation, stored.text)
            if key not in labels and (text := attachment_text(service, council, *key)) is not None:
                labels[key] = parse_page(text).file
            if (label := labels.get(key)) is not None:
                self._files.append(KeptFile(number, stored.operation, label))
                for entry in label.entries:
                    self._files_by_entry.setdefault(entry, []).append(self._files[-1])

    def list_current(self) -> list[KeptFile]:
        """Return the files whose texts are all unchanged, the oldest first."""
        return [file for file in self._files if self._is_current(file)]

    def find_original(self, entry: int) -> KeptFile | None:
        """Return the latest file from which an entry was extracted, or None if there is no current one."""
        return next(filter(self._is_current, reversed(self._files_by_entry.get(entry, ()))), None)

    def find_by_number(self, number: int) -> KeptFile | None:
        """Return the file with this number, or None if there is no current one."""
        return next((file for file in self._files if file.number == number and self._is_current(file)), None)

    def list_containing(self, entry: int) -> list[KeptFile]:
        """Return the files that contain an entry, and are not erased."""
        return [file for file in self._files_by_entry.get(entry, ()) if not self.is_erased(file)]

    def list_to_erase(self, entries: Collection[int]) -> list[tuple[str, int]]:
        """Return the places of the files that must be erased if these entries are changed or removed.

        They include the files that older programs left behind when they removed a text.
        """
        return [
            file.place
            for file in self._files
            if not self.is_erased(file) and not (file.label.entries.isdisjoint(entries) and self._is_current(file))
        ]

    def is_erased(self, file: KeptFile) -> bool:
        """Return whether the member who added a file, or the council, has erased it."""
        return file.label.attachment in self._council.erased(file.operation)

    def _is_current(self, file: KeptFile) -> bool:
        """Return whether no text from a file was replaced or erased after the file was added."""
        postings = self._council.archives.operations
        pages = (
            self._archive.pages[entry, page] for entry in file.label.entries for page in self._pages.get(entry, ())
        )
        return all(
            postings[page.operation].depth < postings[file.operation].depth
            and page.text not in self._council.erased(page.operation)
            for page in pages
        )
