"""Render all texts of a council for the download, so that each is readable even if no saved page shows it."""

from collections.abc import Iterator
from itertools import groupby
from typing import Final

from folkmoot.web.member_texts import TextKey, find_body, find_import, is_shown, list_texts, read_text
from folkmoot.web.operation_hooks import TextSource
from folkmoot.web.page_texts import Page
from folkmoot.web.rendering import render_page
from folkmoot.web.text_sources import describe_source
from folkmoot.web.visits import Visit

_PAGE_ROWS: Final = 200
_PAGE_CHARS: Final = 200_000
"""The length of its texts from which a page takes no more rows."""
_FILE_NAME: Final = "texts-{}.html"
FIRST_TEXTS_FILE: Final = _FILE_NAME.format(1)

_Row = tuple[TextSource, list[str]]


def render_text_pages(visit: Visit) -> Iterator[tuple[str, Page]]:
    """Yield the file name and the HTML of each page of the list of all texts. There is always at least one."""
    number = 1
    rows = list[_Row]()
    length = 0
    for row in _list_rows(visit):
        if len(rows) == _PAGE_ROWS or length >= _PAGE_CHARS:
            yield _render(visit, number, rows, is_last=False)
            number = number + 1
            rows = []
            length = 0
        rows.append(row)
        length += sum(map(len, row[1]))
    yield _render(visit, number, rows, is_last=True)


def _list_rows(visit: Visit) -> Iterator[_Row]:
    """Yield the texts of each operation, the oldest first. Each imported text has a row of its own."""
    council = visit.council

    def get_row_key(entry: tuple[TextKey, int]) -> tuple[bytes, int]:
        (id, index), _ = entry
        return id, 0 if find_import(find_body(council, id)) is None else index

    entries = [
        # When a vote was asked, not when it ends.
        (key, council.time_of(id) if id in council.ballot_box.ballots else time)
        for id in council.dag.ids
        for key, time in list_texts(council, id)
    ]
    entries.sort(key=lambda entry: entry[1])
    for (id, _), group in groupby(entries, get_row_key):
        own = list(group)
        texts = [text for key, _ in own if (text := read_text(visit.service, council, key))]
        if texts and is_shown(council, id):
            source = describe_source(visit, council, visit.names, *own[0])
            yield source, [text for text in texts if text != source.title]


def _render(visit: Visit, number: int, rows: list[_Row], *, is_last: bool) -> tuple[str, Page]:
    previous = _FILE_NAME.format(number - 1) if number > 1 else None
    following = None if is_last else _FILE_NAME.format(number + 1)
    page = render_page(visit, "saved_texts.html", None, rows=rows, previous=previous, next=following)
    return _FILE_NAME.format(number), page
