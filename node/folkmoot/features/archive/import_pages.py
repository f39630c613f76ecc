"""The page on which a member uploads files to the council's archive, and previews them before signing the import."""

import shutil
from collections import Counter
from itertools import product
from typing import Any, Final

import msgspec
from litestar import Response, get, post
from litestar.params import RawBody

from folkmoot.features.archive.import_queries import ImportComparison, NewFile, compare_with_archives
from folkmoot.features.archive.messages import FILE_ERRORS, describe_files, describe_source, join_names
from folkmoot.features.archive.queries import is_day
from folkmoot.features.archive.removal_queries import DraftPage
from folkmoot.formats.file_formats.archives.entry import parse_page
from folkmoot.formats.file_formats.archives.reader import MAX_SOURCE_BYTES, File, UnknownEncodings, read_source
from folkmoot.formats.file_formats.archives.source import Source, SourceGroup
from folkmoot.formats.file_formats.spreadsheets.messages import describe_file_error
from folkmoot.formats.i18n.languages import Language
from folkmoot.support.upload_reading import read_upload
from folkmoot.web import hooks
from folkmoot.web.file_errors import ask_for_encodings
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.upload_limits import check_value_count
from folkmoot.web.visits import Visit, VisitDependency
from folkmoot_protocol.codec import decode
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.log.operation import MAX_ATTACHMENT

_MAX_BODY_BYTES: Final = MAX_SOURCE_BYTES + (1 << 20)
_RESERVED_BYTES: Final = 200_000_000
"""The disk space that an import has to leave free. The node stops when the disk is full."""
_DISK_FACTOR: Final = 2
"""The ratio of the disk space that a new text needs to its length, until the database reclaims the excess."""
_MAX_PEOPLE: Final = 200


class GroupPreview(msgspec.Struct, frozen=True):
    """The new texts of one group in the imported files, such as a Loomio subgroup.

    words: a summary for the preview, such as `12 texts from 2019 to 2023`.
    chosen: whether the preview selects the group for import by default.
    """

    words: str
    chosen: bool
    pages: list[DraftPage]


class FilePreview(msgspec.Struct, frozen=True):
    """An original file that can be kept. `number`, `label`, `entries` and `old` are those of a `NewFile`.

    content: its position among the uploaded files, or its bytes if it was unpacked from one of them.
    """

    content: int | bytes
    number: int
    label: str
    entries: list[int]
    old: list[tuple[str, int]]


class FilesPreview(msgspec.Struct, frozen=True):
    """Original files that are kept or left out together. `words` and `chosen` are as in `GroupPreview`."""

    words: str
    chosen: bool
    files: list[FilePreview]


class ImportPreview(msgspec.Struct, frozen=True):
    """A preview of the files that a member wants to import into the archive.

    archive: the id of the existing archive that they extend, or None.
    groups: the new texts, by the group that they come from, such as a Loomio subgroup.
    originals: the files that can be kept with their texts.
    removals: earlier texts that the new ones may be meant to replace, with the pages that remove them.
    told: sentences about texts that are left out or were imported before, and about files that cannot be read.
    authors: the names of the people who wrote the most.
    people: the names of the members whom the files list as current.
    room: how many bytes of text may still be added.
    version: the version of `archive` for which the numbers of the new entries are free.
    """

    title: str
    archive: str | None
    groups: list[GroupPreview]
    originals: list[FilesPreview]
    removals: list[GroupPreview]
    told: list[str]
    authors: list[str]
    people: list[str]
    room: int
    version: str = ""


@get("/c/{council:str}/archive/new", sync_to_thread=False)
def show_archive_import(visit: VisitDependency) -> Response[str]:
    """Show the form for uploading files, such as old minutes, to the council's archive."""
    return render_page(visit, "archive_import.html", "us", room=_measure_free_space(visit))


def _measure_free_space(visit: Visit) -> int:
    """Return how many bytes of text this member can still add, given the disk, the charter and any hosting quota."""
    hall = visit.hall
    limits = [
        (shutil.disk_usage(hall.local.config.home).free - _RESERVED_BYTES) // _DISK_FACTOR,
        visit.service.get_author_free_bytes(visit.council.id, visit.device),
    ]
    if hall.space is not None:
        limits.append(hall.space.measure_room())
    return int(max(0, min(*limits, 1 << 50)))


@post("/c/{council:str}/archive/new", status_code=200, request_max_body_size=_MAX_BODY_BYTES)
async def read_archive_files(visit: VisitDependency, body: RawBody) -> Response[Any]:
    """Parse files that a member uploads to the archive, and return a preview or an error. Nothing is stored.

    body: the files as CBOR, `[[name, bytes], ...]`. Answers about encodings follow as `[position, encoding]`.
    """
    language = get_reader(visit).language
    with visit.hall.upload_slots.reserve(visit.me):
        try:
            files, encodings = _parse_files(body)
            source = await read_upload(read_source, files, encodings)
        except UnknownEncodings as error:
            return ask_for_encodings(error.files, language)
        except Malformed as error:
            message = describe_file_error(error, language, FILE_ERRORS)
            return Response({"rule": error.rule, "message": message}, status_code=400)
        comparison = await compare_with_archives(visit.service, visit.council, visit.me, source)
    told = describe_source(source, comparison.known, comparison.changed, language)
    if too_large := [new.file.name for new in comparison.files if len(new.file.data) > MAX_ATTACHMENT]:
        told.append(
            language.gettext(
                "These files are larger than 16 MB, so only their text is added: %(files)s.",
                files=join_names(too_large, language),
            )
        )
    authors = Counter(post.by for group in source.groups for entry in group.entries for post in entry.posts if post.by)
    return Response(
        ImportPreview(
            title=source.title or language.gettext("Archive"),
            archive=comparison.archive,
            groups=_preview_groups(source, comparison, language),
            originals=_preview_files(comparison.files, files, language),
            removals=_preview_removals(visit, comparison),
            told=told,
            authors=sorted((name for name, _ in authors.most_common(_MAX_PEOPLE)), key=str.casefold),
            people=source.people,
            room=_measure_free_space(visit),
            version=comparison.version,
        )
    )


def _parse_files(body: bytes) -> tuple[list[File], dict[int, str]]:
    check_value_count(body)
    items = decode(body, _MAX_BODY_BYTES)
    if not isinstance(items, list) or not items:
        raise Malformed("archive.files", "The body must be a list of files.")
    files = []
    encodings = {}
    for item in items:
        match item:
            case [str(name), bytes(data)]:
                files.append((name, data))
            case [int(position), str(encoding)]:
                encodings[position] = encoding
            case _:
                raise Malformed("archive.files", "Each file must be a pair of a name and bytes.")
    return files, encodings


def _preview_groups(source: Source, comparison: ImportComparison, language: Language) -> list[GroupPreview]:
    previews = [
        GroupPreview(_describe_group(source, group, pages, language), not group.is_closed, pages)
        for group, pages in zip(source.groups, comparison.groups, strict=True)
        if pages
    ]
    if pages := comparison.removed_before:
        words = language.gettext(
            "Add these too, although texts with the same names were removed from the archive: %(titles)s",
            titles=join_names([parse_page(page.text).title for page in pages if page.page == 0], language),
        )
        previews.append(GroupPreview(words, False, pages))
    return previews


def _preview_files(new_files: list[NewFile], uploads: list[File], language: Language) -> list[FilesPreview]:
    """Group the files that can be kept. Those that may reveal more than their text are not selected."""
    positions = {data: position for position, (_, data) in enumerate(uploads)}
    previews = []
    for risks in product((False, True), repeat=2):
        group = [
            new
            for new in new_files
            if (new.file.has_hidden_content, new.file.may_have_location) == risks
            and len(new.file.data) <= MAX_ATTACHMENT
        ]
        if group:
            files = [
                FilePreview(positions.get(new.file.data, new.file.data), new.number, new.label, new.entries, new.old)
                for new in group
            ]
            previews.append(FilesPreview(describe_files([new.file for new in group], language), not any(risks), files))
    return previews


def _preview_removals(visit: Visit, comparison: ImportComparison) -> list[GroupPreview]:
    reader = get_reader(visit)
    previews = []
    for title, day, pages in comparison.namesakes:
        name = reader.language.gettext("“%(title)s”", title=title)
        if day is not None and is_day(day):
            name = f"{name} ({reader.language.format_calendar_day(day, reader.now)})"
        words = reader.language.gettext("Remove the earlier %(name)s, because this is a corrected version", name=name)
        previews.append(GroupPreview(words, False, pages))
    return previews


def _describe_group(source: Source, group: SourceGroup, pages: list[DraftPage], language: Language) -> str:
    """Describe the new texts of one imported group, such as a Loomio subgroup: `12 texts from 2019 to 2023`.

    If the import has other groups too, the description begins with the group's name.
    """
    count = len({page.entry for page in pages})
    years = sorted({page.day[:4] for page in pages if page.day})
    text = language.ngettext("%(number)s text", "%(number)s texts", count, number=language.number(count))
    if years and years[0] != years[-1]:
        text = language.gettext("%(texts)s from %(first)s to %(last)s", texts=text, first=years[0], last=years[-1])
    elif years:
        text = language.gettext("%(texts)s from %(year)s", texts=text, year=years[0])
    if len(source.groups) == 1 and not group.is_closed:
        return text
    is_unknown = group.is_closed and source.is_privacy_unknown
    name = group.name or (language.gettext("Unknown group") if is_unknown else language.gettext("Not in a group"))
    text = f"{name}: {text}"
    if is_unknown:
        return language.gettext("%(group)s. The file does not say who could read this.", group=text)
    return language.gettext("%(group)s. Only some people could read this.", group=text) if group.is_closed else text


ROUTES = hooks.page_routes.provide([read_archive_files, show_archive_import])
