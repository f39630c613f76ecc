"""The pages for browsing archives, the collections of old discussions and documents that members have imported."""

from collections.abc import Iterator, Sequence
from typing import Any

import msgspec
from litestar import Response, get, post
from litestar.params import FromPath, FromQuery, JSONBody

from node.archives.entry import ArchivedPost, ArchiveEntry
from node.features import SharedItem
from node.features.archive.messages import describe_post
from node.features.archive.queries import (
    ENTRIES_PER_PAGE,
    count_pages,
    get_archive_title,
    is_day,
    list_archives,
    list_entries,
    read_page,
    remove_posts,
    sort_entries,
)
from node.web.rendering import get_reader, render_page
from node.web.visits import AccessDenied, Visit, VisitDependency
from protocol.council.council import Council
from protocol.council.household.archives import Archive
from protocol.ids import format_operation_id, parse_operation_id


@get("/c/{council:str}/archive", sync_to_thread=False)
def show_archives(visit: VisitDependency) -> Response[str]:
    """Show the list of the council's archives (imported discussions and documents), and how to add one."""
    rows = [
        (format_operation_id(summary.archive.id), summary, visit.names.person(summary.archive.by))
        for summary in list_archives(visit.service, visit.council)
    ]
    return render_page(visit, "archives.html", "us", rows=rows)


def _find_archive(visit: Visit, id: str) -> Archive:
    archive = visit.council.archives.find(parse_operation_id(id))
    if archive is None:
        raise AccessDenied
    return archive


@get("/c/{council:str}/archive/{archive:str}", sync_to_thread=False)
def show_archive(visit: VisitDependency, archive: FromPath[str], after: FromQuery[int] = 0) -> Response[str]:
    """Show the list of the discussions and documents in one archive, the newest first.

    after: how many of them to skip, for paging.
    """
    stored = _find_archive(visit, archive)
    numbers, start = sort_entries(visit.council, stored), max(0, after)
    shown = numbers[start : start + ENTRIES_PER_PAGE]
    years = dict[str, int]()
    for index, number in enumerate(numbers):
        years.setdefault((stored.pages[number, 0].day or "")[:4], index)
    return render_page(
        visit,
        "archive.html",
        "us",
        id=archive,
        title=get_archive_title(visit.service, visit.council, stored),
        by=visit.names.person(stored.by),
        time=stored.time,
        rows=list(list_entries(visit.service, visit.council, stored, shown)),
        years=[(year, index) for year, index in years.items() if year],
        next=start + ENTRIES_PER_PAGE if start + ENTRIES_PER_PAGE < len(numbers) else None,
        entries=len(numbers),
    )


@get("/c/{council:str}/archive/{archive:str}/{entry:int}", sync_to_thread=False)
def show_entry_page(
    visit: VisitDependency, archive: FromPath[str], entry: FromPath[int], page: FromQuery[int] = 0
) -> Response[str]:
    """Show one page of an archived discussion or document.

    entry: its number in the archive.
    """
    stored_archive = _find_archive(visit, archive)
    if (entry, page) not in stored_archive.pages:
        raise AccessDenied
    stored, language = stored_archive.pages[entry, page], get_reader(visit).language
    content = read_page(visit.service, visit.council, stored_archive, entry, page)
    posts = [] if content is None else content.posts
    return render_page(
        visit,
        "archive_entry.html",
        "us",
        id=archive,
        entry=entry,
        archive=get_archive_title(visit.service, visit.council, stored_archive),
        by=visit.names.person(stored_archive.by),
        is_mine=stored_archive.by == visit.me,
        has_left=stored_archive.by not in visit.council.head.members,
        title="" if content is None else content.title,
        erased=stored.text in visit.council.erased(stored.operation),
        posts=_group_replies(
            [(archived, describe_post(archived, language), _get_day(archived.time)) for archived in posts]
        ),
        people=sorted({archived.by for archived in posts if archived.by}, key=str.casefold),
        page=page,
        pages=count_pages(stored_archive, entry),
        operation=format_operation_id(stored.operation),
        text=stored.text,
    )


_ShownPost = tuple[ArchivedPost, str, str | None]
"""A post with its heading and its day."""


def _group_replies(posts: Sequence[_ShownPost]) -> list[tuple[_ShownPost, list[_ShownPost]]]:
    """Group posts into threads: each top-level post, with all replies below it."""
    threads = list[tuple[_ShownPost, list[_ShownPost]]]()
    for item in posts:
        if item[0].depth > 1 and threads:
            threads[-1][1].append(item)
        else:
            threads.append((item, []))
    return threads


def _get_day(time: str) -> str | None:
    return time[:10] if is_day(time[:10]) else None


class ChangedPage(msgspec.Struct, frozen=True):
    """The replacement for one page of an archived discussion or document, after some of its content was removed.

    text: the new content, which the archive's owner has yet to sign.
    entry: the number of the discussion or document in the archive.
    page: the number of the page within that entry.
    day: the entry's date.
    old: `(operation id, attachment index)` of the page to be replaced, which is then deleted.
    """

    text: str
    entry: int
    page: int
    day: str | None
    old: tuple[str, int]


class RemovalRequest(msgspec.Struct, frozen=True):
    """A request to remove texts from an archive.

    by: the name of the author whose posts are removed.
    entry: the number of an entry, such as a discussion, to remove as a whole. If it is given, `by` is ignored.
    """

    by: str = ""
    entry: int | None = None


@post("/c/{council:str}/archive/{archive:str}/without", status_code=200, sync_to_thread=False)
def remove_texts(visit: VisitDependency, archive: FromPath[str], data: JSONBody[RemovalRequest]) -> list[ChangedPage]:
    """Draft the removal of one author's posts, or of one discussion or document, from an archive of imported texts.

    An archive stores its texts in signed pages. Return a replacement for each page that changes. Nothing is removed
    until the archive's owner signs these. Raises `AccessDenied` for other members.
    """
    stored_archive = _find_archive(visit, archive)
    if stored_archive.by != visit.me:
        raise AccessDenied
    changed = list[ChangedPage]()
    for (number, page), stored in stored_archive.pages.items():
        content = (
            None
            if data.entry not in (None, number)
            else read_page(visit.service, visit.council, stored_archive, number, page)
        )
        if content is None:
            continue
        # Keep the entry's source, or importing a newer export would bring the entry back.
        remaining = ArchiveEntry("", content.source) if data.entry is not None else remove_posts(content, data.by)
        if remaining != content:
            text = msgspec.json.encode(remaining).decode()
            old = (format_operation_id(stored.operation), stored.text)
            changed.append(ChangedPage(text, number, page, stored.day, old))
    return changed


def list_shared_items(visit: Visit) -> Iterator[SharedItem]:
    """Yield the archive's row on the overview page "Us", with the number of imported discussions and documents."""
    language, archives = get_reader(visit).language, list_archives(visit.service, visit.council)
    count = sum(summary.entries for summary in archives)
    note = language.ngettext("%(number)s text", "%(number)s texts", count, number=language.number(count))
    yield SharedItem(9, "archive", language.gettext("Archive"), note if count else "", bool(archives))


def find_page_path(council: Council, id: bytes) -> str | None:
    """Return the URL path of the archive (imported discussions and documents) that the operation `id` belongs to.

    None if the operation is not part of an archive.
    """
    posting: Any = council.archives.said.get(id)
    return None if posting is None else f"archive/{format_operation_id(getattr(posting.body, 'on', id))}"


ROUTES = [remove_texts, show_archive, show_archives, show_entry_page]
