"""Read tables that banks and authorities save as HTML or XML with the extension `.xls`, which spreadsheets accept."""

from collections.abc import Sequence
from html.parser import HTMLParser
from typing import Final

from .text_tables import Row, clean_cell, collect_rows

_ROW_TAGS: Final = ("tr", "row", "ss:row")
_CELL_TAGS: Final = ("td", "th", "cell", "ss:cell")
_BREAK_TAGS: Final = ("br", "p", "div")
_MAX_COLUMNS: Final = 1000
"""The largest column number that a cell can state. Without this limit, a short file could become a huge table."""


def read_html_rows(lines: Sequence[str]) -> list[Row] | None:
    """Return the rows of all tables in an HTML or XML text. None if the text has no table."""
    start = next((line.lstrip().lower() for line in lines if line.strip()), "")
    if not start.startswith("<"):
        return None
    reader = _TableParser()
    reader.feed("\n".join(lines))
    reader.close()
    return collect_rows(reader.rows) or None


class _TableParser(HTMLParser):
    def __init__(self) -> None:
        super().__init__()
        self.rows = list[Row]()
        self._open = False

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        if tag in _ROW_TAGS:
            self.rows.append((self.getpos()[0], []))
            self._open = False
        elif tag in _CELL_TAGS and self.rows:
            cells = self.rows[-1][1]
            column = dict(attrs).get("ss:index") or ""
            if column.isdecimal() and len(cells) < int(column) <= _MAX_COLUMNS:
                cells += [""] * (int(column) - 1 - len(cells))
            cells.append("")
            self._open = True
        elif tag in _BREAK_TAGS:
            self.handle_data(" ")

    def handle_endtag(self, tag: str) -> None:
        if tag in _CELL_TAGS:
            self._open = False

    def handle_data(self, data: str) -> None:
        if self._open:
            cells = self.rows[-1][1]
            cells[-1] = clean_cell(f"{cells[-1]} {data}" if cells[-1] else data)
