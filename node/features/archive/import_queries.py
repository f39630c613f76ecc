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

_STEP: int = 200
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


class Comparison(msgspec.Struct):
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
) -> Comparison:
    """Compare imported files (`source`) with the council's archives, and return the pages that are new or changed.

    If the member `me` has imported an earlier copy of the files, the pages go to the same archive. Posts that were
    removed from that archive stay removed.
    """
    sources = [[_hide_source(entry) for entry in group.entries] for group in source.groups]
    known = await _load_known_entries(service, council, {one.source for group in sources for one in group})
    mine = Counter(one.archive.id for found in known.values() for one in found if one.archive.by == me)
    target = council.archives.find(mine.most_common(1)[0][0]) if mine else None
    compared = Comparison(None if target is None else format_operation_id(target.id), [])
    number = 0 if target is None else 1 + max((entry for entry, _ in target.pages), default=-1)
    for group in sources:
        pages = list[NewPage]()
        for place, entry in enumerate(group):
            if place % _STEP == 0:
                await trio.lowlevel.checkpoint()
            found = known.get(entry.source, ())
            before = next((one for one in found if target is not None and one.archive.id == target.id), None)
            texts = split_pages(entry if before is None else _leave_out_removed(entry, before))
            if any(list(one.pages.values()) == texts for one in found) or (before and _is_removed(before)):
                compared.known += 1
            elif before is None:
                compared.added += 1
                pages += [NewPage(text, number, page, entry.day) for page, text in enumerate(texts)]
                number += 1
            else:
                compared.changed += 1
                pages += _replace_pages(before, texts, entry.day)
        compared.groups.append(pages)
    return compared


def _hide_source(entry: ArchiveEntry) -> ArchiveEntry:
    """Return an archive entry with its `source` hashed, so that a file name does not remain once the text is erased."""
    return structs.replace(entry, source=sha256(entry.source.encode()).hexdigest()[:24])


async def _load_known_entries(
    service: CouncilService, council: Council, sources: set[str]
) -> dict[str, list[_KnownEntry]]:
    """Load the archived discussions and documents whose `source` (hashed origin) is in `sources`, grouped by it."""
    found: dict[str, list[_KnownEntry]] = {}
    for archive in council.archives.all():
        entries: dict[int, _KnownEntry] = {}
        for count, ((entry, page), stored) in enumerate(sorted(archive.pages.items())):
            if count % _STEP == 0:
                await trio.lowlevel.checkpoint()
            written = attachment_text(service, council, stored.operation, stored.text)
            if written is None:
                continue
            if entry not in entries:
                entries[entry] = _KnownEntry(archive, entry, {})
                source = parse_page(written).source
                if source in sources:
                    found.setdefault(source, []).append(entries[entry])
            entries[entry].pages[page] = written
    return found


def _leave_out_removed(entry: ArchiveEntry, before: _KnownEntry) -> ArchiveEntry:
    """Return a reimported archive entry with placeholders for the posts that were removed from its earlier import."""
    gone = {post.id: post for text in before.pages.values() for post in parse_page(text).posts if post.gone and post.id}
    return structs.replace(entry, posts=[gone.get(post.id, post) for post in entry.posts])


def _is_removed(before: _KnownEntry) -> bool:
    return all(post.gone for text in before.pages.values() for post in parse_page(text).posts)


def _replace_pages(before: _KnownEntry, texts: Sequence[str], day: str | None) -> Iterable[NewPage]:
    """Yield the pages of a reimported archive entry that differ from its earlier import, `before`.

    If the entry has become shorter, its surplus pages are replaced with empty ones.

    texts: the new pages as JSON.
    """
    empty = msgspec.json.encode(ArchiveEntry("")).decode()
    for place in range(max(len(texts), 1 + max(before.pages))):
        text = texts[place] if place < len(texts) else empty
        if before.pages.get(place) != text:
            stored = before.archive.pages.get((before.number, place))
            old = None if stored is None else (format_operation_id(stored.operation), stored.text)
            yield NewPage(text, before.number, place, day, old)
