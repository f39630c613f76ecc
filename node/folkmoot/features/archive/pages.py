"""The pages for browsing archives, the collections of old discussions and documents that members have imported."""

import re
from collections.abc import Iterator, Sequence
from typing import Any, Final, NamedTuple
from urllib.parse import quote

import msgspec
from litestar import Response, get, post
from litestar.params import FromPath, FromQuery, JSONBody

from folkmoot.features.archive.file_queries import ArchiveFiles
from folkmoot.features.archive.messages import describe_post, list_notes
from folkmoot.features.archive.queries import (
    ENTRIES_PER_PAGE,
    compute_version,
    count_pages,
    get_archive_title,
    get_local_day,
    list_archives,
    list_entries,
    read_page,
    sort_entries,
)
from folkmoot.features.archive.removal_queries import DraftPage, draft_removal
from folkmoot.formats.file_formats.archives.entry import FILE_TYPES, ArchivedPost
from folkmoot.formats.file_formats.archives.pdf_text import split_aligned
from folkmoot.web import hooks, operation_hooks
from folkmoot.web.attachments import SANDBOX_HEADERS
from folkmoot.web.hooks import Link, LinkPlace, SharedItem
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import AccessDenied, Visit, VisitDependency
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.household.archives import Archive
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

_TAG_OR_STRUCK_TEXT: Final = re.compile(r"<[^<>]*>|~~([^<>~]+)~~")
_STRUCK_TEXT: Final = '<s><span class="gone-from-sight">~~</span>{}<span class="gone-from-sight">~~</span></s>'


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
    numbers = sort_entries(visit.council, stored)
    start = max(0, after)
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
        rows=[
            row._replace(day=get_local_day(row.time, get_reader(visit).language.zone) or row.day)
            for row in list_entries(visit.service, visit.council, stored, shown)
        ],
        years=[(year, index) for year, index in years.items() if year],
        next=start + ENTRIES_PER_PAGE if start + ENTRIES_PER_PAGE < len(numbers) else None,
    )


@get("/c/{council:str}/archive/{archive:str}/{entry:int}", sync_to_thread=False)
def show_entry_page(
    visit: VisitDependency, archive: FromPath[str], entry: FromPath[int], page: FromQuery[int] = 0
) -> Response[str]:
    """Show one page of an archived discussion or document.

    entry: its number in the archive.
    """
    stored_archive = _find_archive(visit, archive)
    if (entry, page) not in stored_archive.pages or (entry, 0) not in stored_archive.pages:
        raise AccessDenied
    stored = stored_archive.pages[entry, page]
    language = get_reader(visit).language
    content = read_page(visit.service, visit.council, stored_archive, entry, page)
    posts = [] if content is None else content.posts
    files = ArchiveFiles(visit.service, visit.council, stored_archive)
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
            [
                (
                    archived,
                    describe_post(archived, language),
                    get_local_day(archived.time, language.zone),
                    list_notes(archived, language),
                )
                for archived in posts
            ]
        ),
        original=_describe_original(visit, files, entry),
        files=" ".join(f"{id}:{index}" for id, index in (file.place for file in files.list_containing(entry))),
        is_pdf=any("pdf" in archived.notes for archived in posts),
        strike_out=_strike_out,
        split_aligned=split_aligned,
        people=sorted({archived.by for archived in posts if archived.by}, key=str.casefold),
        page=page,
        pages=count_pages(stored_archive, entry),
        operation=format_operation_id(stored.operation),
        text=stored.text,
    )


class _Original(NamedTuple):
    """The original file of an entry, as its page shows it.

    address: the last part of its URL. None if the file has not arrived yet.
    """

    address: str | None
    size: int


def _describe_original(visit: Visit, files: ArchiveFiles, entry: int) -> _Original | None:
    file = files.find_original(entry)
    if file is None or files.is_erased(file):
        return None
    content = visit.service.open_attachment(visit.council.id, file.operation, file.label.attachment)
    if content is None:
        return _Original(None, 0)
    # The download of everything names a file after its address, and must not contain pages with a member's scripts.
    suffix = file.label.type if file.label.type in FILE_TYPES - {"htm", "html"} else "txt"
    return _Original(f"{file.number}.{suffix}", content.size)


@get("/c/{council:str}/archive/{archive:str}/files/{name:str}", sync_to_thread=False)
def download_original(visit: VisitDependency, archive: FromPath[str], name: FromPath[str]) -> Response[bytes]:
    """Send an original file, named after its entry, or after the archive if it has several.

    name: the file's number, with any extension.
    """
    service = visit.service
    council = visit.council
    stored = _find_archive(visit, archive)
    number = re.match(r"[0-9]{1,6}(?=\.)", name)
    file = number and ArchiveFiles(service, council, stored).find_by_number(int(number[0]))
    content = file and service.find_attachment(council.id, file.operation, file.label.attachment)
    if file is None or content is None:
        raise AccessDenied
    page = read_page(service, council, stored, min(file.label.entries), 0) if len(file.label.entries) == 1 else None
    title = page.title if page else get_archive_title(service, council, stored)
    suffix = file.label.type if file.label.type in FILE_TYPES else "txt"
    stem = quote(
        re.sub(r'[\x00-\x1f/\\:*?"<>|\u202a-\u202e\u2066-\u2069]', " ", title)[:80].strip() or str(file.number), safe=""
    )
    disposition = f"attachment; filename=\"{file.number}.{suffix}\"; filename*=UTF-8''{stem}.{suffix}"
    headers = {**SANDBOX_HEADERS, "content-disposition": disposition}
    return Response(content.data, media_type="application/octet-stream", headers=headers)


def _strike_out(html: str) -> str:
    """Strike out the words between `~~` in a rendered text. Screen readers and copies still get the marks."""
    return _TAG_OR_STRUCK_TEXT.sub(lambda match: _STRUCK_TEXT.format(match[1]) if match[1] else match[0], html)


_ShownPost = tuple[ArchivedPost, str, str | None, list[str]]
"""A post with its heading, its day and the remarks on it."""


def _group_replies(posts: Sequence[_ShownPost]) -> list[tuple[_ShownPost, list[_ShownPost]]]:
    """Group posts into threads: each top-level post, with all replies below it."""
    threads = list[tuple[_ShownPost, list[_ShownPost]]]()
    for item in posts:
        if item[0].depth > 1 and threads:
            threads[-1][1].append(item)
        else:
            threads.append((item, []))
    return threads


@post("/c/{council:str}/archive/{archive:str}/version", status_code=200, sync_to_thread=False)
def get_archive_version(visit: VisitDependency, archive: FromPath[str]) -> dict[str, str]:
    """Return an archive's version, by which the page of an import checks that its preview is still valid."""
    return {"version": compute_version(_find_archive(visit, archive))}


class RemovalRequest(msgspec.Struct, frozen=True):
    """A request to remove texts from an archive.

    by: the name of the author whose posts are removed.
    entry: the number of an entry, such as a discussion, to remove as a whole. If it is given, `by` is ignored.
    """

    by: str = ""
    entry: int | None = None


@post("/c/{council:str}/archive/{archive:str}/without", status_code=200, sync_to_thread=False)
def remove_texts(visit: VisitDependency, archive: FromPath[str], data: JSONBody[RemovalRequest]) -> list[DraftPage]:
    """Draft the removal of one author's posts, or of one discussion or document, from an archive of imported texts.

    An archive stores its texts in signed pages. Return a replacement for each page that changes. Nothing is removed
    until the archive's owner signs these. Raises `AccessDenied` for other members.
    """
    stored_archive = _find_archive(visit, archive)
    if stored_archive.by != visit.me:
        raise AccessDenied
    entries = [] if data.entry is None else [data.entry]
    return draft_removal(visit.service, visit.council, stored_archive, entries=entries, by=data.by)


@hooks.list_shared_items.implement
def list_shared_items(visit: Visit) -> Iterator[SharedItem]:
    """Yield the archive's row on the overview page "Us", with the number of imported discussions and documents."""
    language = get_reader(visit).language
    archives = list_archives(visit.service, visit.council)
    count = sum(summary.entries for summary in archives)
    note = language.ngettext("%(number)s text", "%(number)s texts", count, number=language.number(count))
    purpose = language.gettext("Keep old minutes and discussions")
    yield SharedItem(9, "archive", language.gettext("Archive"), note if count else "", bool(archives), purpose)


@operation_hooks.find_page_path.implement
def find_page_path(council: Council, id: bytes) -> str | None:
    """Return the URL path of the archive (imported discussions and documents) that the operation `id` belongs to.

    None if the operation is not part of an archive.
    """
    posting: Any = council.archives.operations.get(id)
    return None if posting is None else f"archive/{format_operation_id(getattr(posting.body, 'on', id))}"


@hooks.list_links.implement
def list_links(visit: Visit, place: LinkPlace) -> Iterator[Link]:
    """Link to the archive from the contents of the saved pages."""
    if place == "saved pages" and visit.council.archives.all():
        yield Link("archive", get_reader(visit).language.gettext("Archive"))


ROUTES = hooks.page_routes.provide(
    [download_original, get_archive_version, remove_texts, show_archive, show_archives, show_entry_page]
)
