"""Read a council's archives, the collections of old discussions and documents that members have imported.

Each discussion or document is a numbered entry, which is stored in one or more pages.
"""

from collections.abc import Iterator, Sequence
from datetime import date, datetime, tzinfo
from hashlib import sha256
from typing import Final, NamedTuple

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.file_formats.archives.entry import ArchiveEntry, parse_page
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.discussion.attachments import attachment_text, title_text
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.household.archives import Archive

ENTRIES_PER_PAGE: Final = 50


class ArchiveSummary(NamedTuple):
    """A summary of one archive (a collection of imported discussions and documents), for the list of archives.

    entries: the number of discussions and documents in it.
    years: the first and the last year of its entries, or None if none has a date.
    """

    archive: Archive
    title: str
    entries: int
    years: tuple[int, int] | None


class ListedEntry(NamedTuple):
    """An imported discussion or document, as a row in an archive's table of contents.

    by, time: the author and the time of its first post.
    posts: the number of posts on its first page.
    """

    number: int
    title: str
    day: str | None
    by: str
    time: str
    posts: int


def list_archives(service: CouncilSource, council: Council) -> list[ArchiveSummary]:
    """Summarize the council's non-empty archives (imported discussions and documents), the newest first."""
    summaries = []
    for archive in reversed(council.archives.all()):
        days = [archive.pages[entry, 0].day for entry in sort_entries(council, archive)]
        valid_days = sorted(day for day in days if day is not None and is_day(day))
        if days:
            years = (int(valid_days[0][:4]), int(valid_days[-1][:4])) if valid_days else None
            summaries.append(ArchiveSummary(archive, get_archive_title(service, council, archive), len(days), years))
    return summaries


def get_archive_title(service: CouncilSource, council: Council, archive: Archive) -> str:
    """Return the title of an archive on one line. Empty if the title has not reached this node yet."""
    return collapse_spaces(title_text(service, council, archive.id, archive.opened.title) or "")


def compute_version(archive: Archive) -> str:
    """Return a hash that changes whenever a page of an archive is added or replaced."""
    return sha256(b"".join(sorted({page.operation for page in archive.pages.values()}))).hexdigest()


def is_day(day: str) -> bool:
    """Return whether a text is a valid ISO date. Operations from other programs may contain anything."""
    try:
        date.fromisoformat(day)
    except ValueError:
        return False
    return True


def sort_entries(council: Council, archive: Archive) -> list[int]:
    """Return the numbers of the discussions and documents in an archive, the newest first and undated ones last."""
    first_pages = {entry: stored for (entry, page), stored in archive.pages.items() if page == 0}
    remaining = [entry for entry, stored in first_pages.items() if stored.text not in council.erased(stored.operation)]
    return sorted(remaining, key=lambda entry: (first_pages[entry].day or "", entry), reverse=True)


def read_page(service: CouncilSource, council: Council, archive: Archive, entry: int, page: int) -> ArchiveEntry | None:
    """Load one page of an archived discussion or document, given the numbers of the entry and the page.

    Returns None if the page does not exist, was deleted, or has not reached this node yet.
    """
    stored = archive.pages.get((entry, page))
    text = None if stored is None else attachment_text(service, council, stored.operation, stored.text)
    return None if text is None else parse_page(text)


def list_entries(
    service: CouncilSource, council: Council, archive: Archive, numbers: Sequence[int]
) -> Iterator[ListedEntry]:
    """Yield a table-of-contents row for each archived discussion or document with one of these `numbers`.

    An entry is skipped if its first page is missing, or all posts on that page were removed.
    """
    for number in numbers:
        page = read_page(service, council, archive, number, 0)
        if page is not None and has_posts(page):
            day = archive.pages[number, 0].day
            posts = sum(not post.gone for post in page.posts)
            yield ListedEntry(
                number, page.title, day if day and is_day(day) else None, page.posts[0].by, page.posts[0].time, posts
            )


def has_posts(page: ArchiveEntry) -> bool:
    """Return whether a page of an archived discussion has any post that was not removed."""
    return any(not post.gone for post in page.posts)


def count_pages(archive: Archive, entry: int) -> int:
    """Return how many pages the archived discussion or document with the number `entry` has."""
    return 1 + max((page for number, page in archive.pages if number == entry), default=-1)


def get_local_day(time: str, zone: tzinfo | None) -> str | None:
    """Return the day of a post's time in this zone, or None if the time is not valid."""
    try:
        moment = datetime.fromisoformat(time)
        return (moment.astimezone(zone) if moment.tzinfo else moment).date().isoformat()
    except (ValueError, OverflowError):
        return None
