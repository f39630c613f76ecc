"""The texts of archives, for the search and the saved pages."""

from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from typing import Final

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.file_formats.archives.entry import format_plain_text, parse_page
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot.views.messages.reader_context import Reader
from folkmoot.web import operation_hooks
from folkmoot.web.member_texts import find_body
from folkmoot.web.operation_hooks import ImportedTexts, MemberTexts, TextSource
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.annotations import is_valid_date
from folkmoot_protocol.council.operations.archives import AddToArchive
from folkmoot_protocol.ids import format_operation_id


def _find_page(council: Council, id: bytes) -> str | None:
    body = council.archives.operations[id].body
    return f"archive/{format_operation_id(body.on if isinstance(body, AddToArchive) else id)}"


def _get_added(council: Council, id: bytes) -> AddToArchive:
    body = council.archives.operations[id].body
    assert isinstance(body, AddToArchive)
    return body


def _list_archived_texts(council: Council, id: bytes) -> Iterator[tuple[int, int]]:
    """Yield the texts that an operation added to an archive, except those that a later operation replaced.

    The time is the day on which the text's entry began if that is known, and otherwise the archive's time.
    """
    added = _get_added(council, id)
    if (archive := council.archives.find(added.on)) is None:
        return
    for text, (entry, page, day) in zip(added.texts, added.pages, strict=True):
        stored = archive.pages[entry, page]
        if (stored.operation, stored.text) == (id, text):
            has_date = day is not None and is_valid_date(day)
            time = datetime.fromisoformat(f"{day}T12:00Z").timestamp() * 1000 if has_date else archive.time
            yield text, round(time)


def _describe_archived(
    service: CouncilSource, reader: Reader, council: Council, id: bytes, index: int, time: int
) -> TextSource:
    added = _get_added(council, id)
    entry, page, _ = added.pages[added.texts.index(index)]
    text = attachment_text(service, council, id, index)
    archive = attachment_text(service, council, added.on, getattr(find_body(council, added.on), "title", None))
    address = f"/c/{format_operation_id(council.id)}/archive/{format_operation_id(added.on)}/{entry}"
    # Old minutes can be from before 1970, which other times in the log never are.
    day = (datetime(1970, 1, 1, tzinfo=UTC) + timedelta(milliseconds=time)).date().isoformat()
    title = parse_page(text).title if text else ""
    archive_title = collapse_spaces(archive or "")
    return TextSource(
        title=title or reader.language.gettext("Untitled"),
        address=f"{address}?page={page}" if page else address,
        author=reader.language.gettext("In the archive “%(title)s”", title=archive_title),
        day=reader.language.format_calendar_day(day, reader.now),
    )


TEXTS: Final = operation_hooks.member_texts.provide(
    MemberTexts(lambda council, id: council.archives.operations.get(id), _find_page)
)
IMPORTED_TEXTS: Final = operation_hooks.imported_texts.provide(
    ImportedTexts(
        AddToArchive,
        lambda council: council.archives.operations,
        _list_archived_texts,
        format_plain_text,
        _describe_archived,
    )
)
