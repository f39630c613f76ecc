"""Draft the pages with which a member removes texts from an archive. Nothing is removed until they are signed."""

from collections.abc import Collection, Sequence

import msgspec
from msgspec import structs

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.features.archive.file_queries import ArchiveFiles
from folkmoot.features.archive.queries import read_page
from folkmoot.formats.file_formats.archives.entry import ArchivedPost, ArchiveEntry
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.household.archives import Archive
from folkmoot_protocol.ids import format_operation_id


class DraftPage(msgspec.Struct, frozen=True):
    """A new or changed page of an archive entry, ready for the archive's owner to sign.

    text: the page as JSON.
    entry: the entry's number in the archive.
    page: the page's number within the entry.
    day: the entry's date.
    old: the operation id and attachment index of the page that this one replaces, which is then erased.
    files: the same for the original files that have to be erased with it.
    """

    text: str
    entry: int
    page: int
    day: str | None
    old: tuple[str, int] | None = None
    files: Sequence[tuple[str, int]] = ()


def draft_removal(
    service: CouncilSource, council: Council, archive: Archive, *, entries: Collection[int] = (), by: str = ""
) -> list[DraftPage]:
    """Return a replacement for each page that changes if these entries, or else the posts of `by`, are removed."""
    changed = list[DraftPage]()
    for (number, page), stored in archive.pages.items():
        content = None if entries and number not in entries else read_page(service, council, archive, number, page)
        if content is None or content.file is not None:
            continue
        # Keep the entry's source, or importing a newer export would bring the entry back.
        remaining = ArchiveEntry("", content.source) if entries else remove_posts(content, by)
        if remaining != content:
            old = (format_operation_id(stored.operation), stored.text)
            changed.append(DraftPage(msgspec.json.encode(remaining).decode(), number, page, stored.day, old))
    if changed:
        files = ArchiveFiles(service, council, archive).list_to_erase({page.entry for page in changed})
        changed[0] = structs.replace(changed[0], files=files)
    return changed


def remove_posts(page: ArchiveEntry, by: str) -> ArchiveEntry:
    """Return a copy of one page of an imported discussion or document, without the posts by the author `by`.

    The title is removed too if the page begins with a top-level post of theirs. Placeholders remain, so that a later
    import of the same archive leaves these posts out too.
    """
    title = "" if page.posts and page.posts[0].depth == 0 and page.posts[0].by == by else page.title
    posts = [ArchivedPost(depth=post.depth, id=post.id, gone=True) if post.by == by else post for post in page.posts]
    return ArchiveEntry(title, page.source, posts)
