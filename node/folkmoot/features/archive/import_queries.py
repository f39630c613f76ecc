"""Find which discussions, documents and original files of an import are not in the council's archives yet.

A text replaces an earlier one only if its source identifies it: a thread in Loomio, or a row with a title and a date.
The name of a document does not, since groups use the same names for every meeting.
"""

from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from hashlib import sha256
from itertools import count
from pathlib import PurePosixPath
from typing import NamedTuple

import msgspec
import trio
from msgspec import structs

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.features.archive.file_queries import ArchiveFiles, KeptFile
from folkmoot.features.archive.queries import compute_version, has_posts
from folkmoot.features.archive.removal_queries import DraftPage, draft_removal
from folkmoot.formats.file_formats.archives.entry import FILE_TYPES, ArchiveEntry, FileLabel, parse_page, split_pages
from folkmoot.formats.file_formats.archives.source import Source, SourceFile
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.household.archives import Archive
from folkmoot_protocol.ids import Membership, format_operation_id

_BATCH_SIZE: int = 200
"""The number of texts that are processed before other requests get their turn."""


class NewFile(NamedTuple):
    """An original file that the archive does not have yet.

    number: the entry number that it takes up.
    label: the page that describes it, as JSON.
    entries: the numbers of the entries that were extracted from it.
    old: the places of earlier files that it makes unnecessary, since it has all their entries.
    """

    file: SourceFile
    number: int
    label: str
    entries: list[int]
    old: list[tuple[str, int]]


class Namesake(NamedTuple):
    """An entry of the archive of which a new text may be a corrected version.
    `removal` has the pages that remove it.
    """

    title: str
    day: str | None
    removal: list[DraftPage]


@dataclass(slots=True)
class ImportComparison:
    """The result of comparing imported files with the council's archives.

    archive: the id of the archive that the files extend, None for a new one.
    groups: the new pages of each group in the files.
    removed_before: the pages of new texts that may have been removed from the archive, judging by their names.
    changed, known: how many entries have changed since an earlier import, and are unchanged.
    version: the version of the archive with which the files were compared.
    """

    archive: str | None
    groups: list[list[DraftPage]] = field(default_factory=list)
    removed_before: list[DraftPage] = field(default_factory=list)
    namesakes: list[Namesake] = field(default_factory=list)
    files: list[NewFile] = field(default_factory=list)
    changed: int = 0
    known: int = 0
    version: str = ""


class _KnownEntry(msgspec.Struct):
    """A discussion or document that was imported into an archive earlier.

    number: its number in the archive.
    pages: page number -> the page as JSON.
    is_removed: whether none of its posts is left.
    """

    archive: Archive
    number: int
    title: str
    day: str | None
    pages: dict[int, str]
    is_removed: bool = True


async def compare_with_archives(
    service: CouncilSource, council: Council, me: Membership, source: Source
) -> ImportComparison:
    """Compare imported files (`source`) with the council's archives, and return what is new or changed.

    If the member `me` has imported files from the same sources, the pages go to the same archive. Posts that were
    removed from that archive stay removed.
    """
    groups = [[_hash_source(entry) for entry in group.entries] for group in source.groups]
    known = await _load_known_entries(service, council, {entry.source for group in groups for entry in group})
    own_archives = Counter(copy.archive.id for copies in known.values() for copy in copies if copy.archive.by == me)
    target = council.archives.find(own_archives.most_common(1)[0][0]) if own_archives else None
    planner = _ImportPlanner(service, council, target)
    for group, entries in zip(source.groups, groups, strict=True):
        planner.result.groups.append([])
        for index, entry in enumerate(entries):
            if index % _BATCH_SIZE == 0:
                await trio.lowlevel.checkpoint()
            planner.add_entry(entry, group.files.get(index), known.get(entry.source, ()))
    planner.add_files()
    planner.add_namesakes()
    return planner.result


class _ImportPlanner:
    """Decides for each imported entry whether it is known, changed or new.

    target: the archive that the import extends, None for a new one.
    """

    def __init__(self, service: CouncilSource, council: Council, target: Archive | None) -> None:
        self._service = service
        self._council = council
        self._target = target
        self.result = ImportComparison(None if target is None else format_operation_id(target.id))
        self.result.version = "" if target is None else compute_version(target)
        self._numbers = count(0 if target is None else 1 + max((entry for entry, _ in target.pages), default=-1))
        self._stored_files = None if target is None else ArchiveFiles(service, council, target)
        self._entries: dict[SourceFile, list[int]] = {}
        self._unsafe_files: set[SourceFile | None] = set()  # They contain a text that was removed.
        self._changed: set[int] = set()
        self._namesakes: dict[int, _KnownEntry] = {}

    def add_entry(self, entry: ArchiveEntry, file: SourceFile | None, copies: Sequence[_KnownEntry]) -> None:
        """Add the new pages of an entry to the last group of the result.

        copies: the entries of all archives that have the same source.
        """
        own = [copy for copy in copies if self._target is not None and copy.archive.id == self._target.id]
        texts = split_pages(entry)
        if file is None or (file.is_table and entry.day):
            previous = next((copy for copy in own if copy.day == entry.day), None)
        else:  # The same text, or its first pages if the connection broke.
            previous = next((copy for copy in own if list(copy.pages.values()) == texts[: len(copy.pages)]), None)
        if previous is not None and previous.is_removed:
            self._unsafe_files.add(file)
            self.result.known += 1
            return
        if previous is not None:
            number = self._update_entry(entry, previous)
        elif any(list(copy.pages.values()) == texts for copy in copies):
            self.result.known += 1
            return
        else:
            number = next(self._numbers)
            similar = [copy for copy in own if copy.day == entry.day or None in (copy.day, entry.day)]
            self._namesakes |= {copy.number: copy for copy in similar if not copy.is_removed}
            pages = self.result.removed_before if any(copy.is_removed for copy in similar) else self.result.groups[-1]
            pages += [DraftPage(text, number, page, entry.day) for page, text in enumerate(texts)]
        if file is not None:
            self._entries.setdefault(file, []).append(number)

    def _update_entry(self, entry: ArchiveEntry, previous: _KnownEntry) -> int:
        pages = list(_replace_pages(previous, split_pages(_leave_out_removed(entry, previous)), entry.day))
        if not pages:
            self.result.known += 1
            return previous.number
        assert self._stored_files is not None
        self._changed.add(previous.number)
        self.result.changed += 1
        files = [file.place for file in self._stored_files.list_containing(previous.number)]
        self.result.groups[-1] += [structs.replace(pages[0], files=files), *pages[1:]]
        return previous.number

    def add_files(self) -> None:
        """Add the original files that the archive lacks to the result, after all entries."""
        originals: dict[int, KeptFile] = {}
        for kept in self._stored_files.list_current() if self._stored_files else ():
            if self._is_settled(kept):
                originals |= dict.fromkeys(kept.label.entries, kept)
        for file, entries in self._entries.items():
            if file in self._unsafe_files or all(
                entry in originals and entry not in self._changed for entry in entries
            ):
                continue
            suffix = PurePosixPath(file.name).suffix.lower()[1:]
            label = FileLabel(1, suffix if suffix in FILE_TYPES else "", frozenset(entries))
            text = msgspec.json.encode(ArchiveEntry("", file=label), order="deterministic").decode()
            earlier = {originals[entry].number: originals[entry] for entry in entries if entry in originals}
            old = [kept.place for kept in earlier.values() if kept.label.entries <= label.entries]
            self.result.files.append(NewFile(file, next(self._numbers), text, entries, old))

    def add_namesakes(self) -> None:
        """Add the earlier entries that new ones may correct to the result, unless the import has them too."""
        numbers = self._namesakes.keys() - {entry for entries in self._entries.values() for entry in entries}
        if not numbers or self._target is None or self._stored_files is None:
            return
        removals: dict[int, list[DraftPage]] = {}
        for page in draft_removal(self._service, self._council, self._target, entries=numbers):
            files = [] if page.entry in removals else self._stored_files.list_containing(page.entry)
            removals.setdefault(page.entry, []).append(structs.replace(page, files=[file.place for file in files]))
        for number, pages in removals.items():
            self.result.namesakes.append(Namesake(self._namesakes[number].title, self._namesakes[number].day, pages))

    def _is_settled(self, kept: KeptFile) -> bool:
        """Return whether a file has arrived or was erased on purpose.
        Otherwise its upload may have been interrupted.
        """
        index = kept.label.attachment
        is_here = self._service.open_attachment(self._council.id, kept.operation, index) is not None
        return is_here or index in self._council.erased(kept.operation)


def _hash_source(entry: ArchiveEntry) -> ArchiveEntry:
    """Return an archive entry with its `source` hashed, so that a file name does not remain once the text is erased."""
    return structs.replace(entry, source=sha256(entry.source.encode()).hexdigest()[:24])


async def _load_known_entries(
    service: CouncilSource, council: Council, sources: set[str]
) -> dict[str, list[_KnownEntry]]:
    """Load the archived discussions and documents whose `source` (hashed origin) is in `sources`, grouped by it."""
    by_source: dict[str, list[_KnownEntry]] = {}
    for archive in council.archives.all():
        entries: dict[int, _KnownEntry] = {}
        for index, ((entry, page), stored) in enumerate(sorted(archive.pages.items())):
            if index % _BATCH_SIZE == 0:
                await trio.lowlevel.checkpoint()
            text = attachment_text(service, council, stored.operation, stored.text)
            if text is None:
                continue
            content = parse_page(text)
            if entry not in entries:
                entries[entry] = _KnownEntry(archive, entry, content.title, stored.day, {})
                if content.source in sources:
                    by_source.setdefault(content.source, []).append(entries[entry])
            entries[entry].pages[page] = text
            entries[entry].is_removed &= not has_posts(content)
    return by_source


def _leave_out_removed(entry: ArchiveEntry, previous: _KnownEntry) -> ArchiveEntry:
    """Return a reimported archive entry with placeholders for the posts that were removed from its earlier import."""
    removed = {
        post.id: post for text in previous.pages.values() for post in parse_page(text).posts if post.gone and post.id
    }
    return structs.replace(entry, posts=[removed.get(post.id, post) for post in entry.posts])


def _replace_pages(previous: _KnownEntry, texts: Sequence[str], day: str | None) -> Iterable[DraftPage]:
    """Yield the pages of a reimported archive entry that differ from its earlier import, `previous`.

    If the entry has become shorter, its surplus pages are replaced with empty ones.

    texts: the new pages as JSON.
    """
    empty = msgspec.json.encode(ArchiveEntry("")).decode()
    for page in range(max(len(texts), 1 + max(previous.pages))):
        text = texts[page] if page < len(texts) else empty
        if previous.pages.get(page) != text:
            stored = previous.archive.pages.get((previous.number, page))
            old = None if stored is None else (format_operation_id(stored.operation), stored.text)
            yield DraftPage(text, previous.number, page, day, old)
