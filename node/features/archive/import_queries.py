"""Find which discussions and documents from another program's export files are not in the council's archives yet.

An archive holds what a member has imported, for example from Loomio. Only new and changed pages are added, so that
nothing is imported twice.
"""

from collections import Counter
from collections.abc import Iterable, Sequence
from hashlib import sha256

import msgspec
import trio
from msgspec import structs

from node.api.messages.attachments import attachment_text
from node.archives.entry import ArchiveEntry, parse_page, split_pages
from node.archives.source import Source
from node.councils.council_service import CouncilService
from protocol.council.council import Council
from protocol.council.household.archives import Archive
from protocol.ids import Membership, format_operation_id

_BATCH_SIZE: int = 200
"""The number of texts that are processed before other requests get their turn."""


class NewPage(msgspec.Struct, frozen=True):
    """One page of an archive entry (an imported discussion or document), ready for the importing member to sign.

    text: the page as JSON.
    entry: the entry's number in the archive.
    page: the page's number within the entry.
    day: the entry's date.
    old: the operation id and attachment index of the page that this one replaces, which is then deleted.
    """

    text: str
    entry: int
    page: int
    day: str | None
    old: tuple[str, int] | None = None


class ImportComparison(msgspec.Struct):
    """The result of comparing imported files with the council's archives.

    archive: the id of the archive that the files extend, None for a new one.
    groups: the new pages of each group in the files.
    added, changed, known: how many entries are new, have changed since an earlier import, and are unchanged.
    """

    archive: str | None
    groups: list[list[NewPage]]
    added: int = 0
    changed: int = 0
    known: int = 0


class _KnownEntry(msgspec.Struct):
    """A discussion or document that was imported into an archive earlier.

    number: its number in the archive.
    pages: page number -> the page as JSON.
    """

    archive: Archive
    number: int
    pages: dict[int, str]


async def compare_with_archives(
    service: CouncilService, council: Council, me: Membership, source: Source
) -> ImportComparison:
    """Compare imported files (`source`) with the council's archives, and return the pages that are new or changed.

    If the member `me` has imported an earlier copy of the files, the pages go to the same archive. Posts that were
    removed from that archive stay removed.
    """
    sources = [[_hash_source(entry) for entry in group.entries] for group in source.groups]
    known = await _load_known_entries(service, council, {entry.source for group in sources for entry in group})
    own_archives = Counter(copy.archive.id for copies in known.values() for copy in copies if copy.archive.by == me)
    target = council.archives.find(own_archives.most_common(1)[0][0]) if own_archives else None
    comparison = ImportComparison(None if target is None else format_operation_id(target.id), [])
    number = 0 if target is None else 1 + max((entry for entry, _ in target.pages), default=-1)
    for group in sources:
        pages = list[NewPage]()
        for index, entry in enumerate(group):
            if index % _BATCH_SIZE == 0:
                await trio.lowlevel.checkpoint()
            copies = known.get(entry.source, ())
            previous = next((copy for copy in copies if target is not None and copy.archive.id == target.id), None)
            texts = split_pages(entry if previous is None else _leave_out_removed(entry, previous))
            if any(list(copy.pages.values()) == texts for copy in copies) or (previous and _is_removed(previous)):
                comparison.known += 1
            elif previous is None:
                comparison.added += 1
                pages += [NewPage(text, number, page, entry.day) for page, text in enumerate(texts)]
                number += 1
            else:
                comparison.changed += 1
                pages += _replace_pages(previous, texts, entry.day)
        comparison.groups.append(pages)
    return comparison


def _hash_source(entry: ArchiveEntry) -> ArchiveEntry:
    """Return an archive entry with its `source` hashed, so that a file name does not remain once the text is erased."""
    return structs.replace(entry, source=sha256(entry.source.encode()).hexdigest()[:24])


async def _load_known_entries(
    service: CouncilService, council: Council, sources: set[str]
) -> dict[str, list[_KnownEntry]]:
    """Load the archived discussions and documents whose `source` (hashed origin) is in `sources`, grouped by it."""
    by_source: dict[str, list[_KnownEntry]] = {}
    for archive in council.archives.all():
        entries: dict[int, _KnownEntry] = {}
        for count, ((entry, page), stored) in enumerate(sorted(archive.pages.items())):
            if count % _BATCH_SIZE == 0:
                await trio.lowlevel.checkpoint()
            text = attachment_text(service, council, stored.operation, stored.text)
            if text is None:
                continue
            if entry not in entries:
                entries[entry] = _KnownEntry(archive, entry, {})
                source = parse_page(text).source
                if source in sources:
                    by_source.setdefault(source, []).append(entries[entry])
            entries[entry].pages[page] = text
    return by_source


def _leave_out_removed(entry: ArchiveEntry, previous: _KnownEntry) -> ArchiveEntry:
    """Return a reimported archive entry with placeholders for the posts that were removed from its earlier import."""
    removed = {
        post.id: post for text in previous.pages.values() for post in parse_page(text).posts if post.gone and post.id
    }
    return structs.replace(entry, posts=[removed.get(post.id, post) for post in entry.posts])


def _is_removed(previous: _KnownEntry) -> bool:
    return all(post.gone for text in previous.pages.values() for post in parse_page(text).posts)


def _replace_pages(previous: _KnownEntry, texts: Sequence[str], day: str | None) -> Iterable[NewPage]:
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
            yield NewPage(text, previous.number, page, day, old)
