"""Read Loomio's CSV export, which lists several database tables in one file, under titles such as `Comments (12)`."""

import csv
import re
from collections.abc import Sequence
from typing import Final

from protocol.errors import Malformed

from .loomio import build_threads
from .source import Source

_TITLE: Final = re.compile(r"([A-Z][a-z]+) \(\d+\)")
_HEADINGS: Final = re.compile(r'"?Id"?([,;\t])')
"""The beginning of a row with headings. A spreadsheet program may have saved the file with another separator."""
_REFERENCES: Final = frozenset(("author", "discussion", "group", "participant", "poll", "topic", "user"))
"""Columns whose headings lack the `id` that they have in the database."""


def is_loomio_table(lines: Sequence[str]) -> bool:
    """Return whether these lines are the CSV export of a group in Loomio."""
    return any(line.strip('",; \t').startswith("Discussions (") for line in lines) and any(map(_HEADINGS.match, lines))


def read_loomio_table(lines: Sequence[str]) -> Source:
    """Return the discussions and polls in the CSV export of a Loomio group.

    Raises `Malformed` if it has none, or is damaged.
    """
    delimiter = next(match[1] for line in lines if (match := _HEADINGS.match(line)))
    tables: dict[str, list[dict[str, object]]] = {}
    table, headings = "", list[str]()
    try:
        for cells in csv.reader((f"{line}\n" for line in lines), delimiter=delimiter):
            if not any(cells):
                continue
            if not any(cells[1:]) and (title := _TITLE.fullmatch(cells[0].strip())):
                table, headings = title[1].lower(), []
            elif table and not headings:
                headings = [_parse_heading(cell) for cell in cells]
            elif table:
                record = {name: cell for name, cell in zip(headings, cells, strict=False) if cell}
                tables.setdefault(table, []).append({**record, "latest": record.get("latest") != "false"})
    except csv.Error:
        raise Malformed("archive.damaged", "The file is damaged. Download it again.") from None
    main_group = next((row.get("id") for row in tables.get("groups", ())), "")
    for row in (*tables.get("discussions", ()), *tables.get("polls", ())):
        row.setdefault("group_id", main_group)  # Newer exports do not name the group of a discussion.
    return build_threads(tables)


def _parse_heading(cell: str) -> str:
    name = cell.strip().lower().replace(" ", "_")
    return f"{name}_id" if name in _REFERENCES else name
