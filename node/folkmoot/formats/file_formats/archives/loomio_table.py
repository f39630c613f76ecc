"""Read Loomio's CSV export, which lists several database tables in one file, under titles such as `Comments (12)`."""

import csv
import re
from collections.abc import Iterable, Sequence
from typing import Final

from folkmoot_protocol.errors import Malformed

from .loomio import build_threads
from .loomio_records import get_id, get_text, group_by
from .source import Source

_TITLE: Final = re.compile(r"([A-Z][a-z]+) \(\d+\)")
_SECTION: Final = re.compile(r"(Export for(?= )|Memberships|Discussions)(?:(?<=for) .+| ?\(\d+\))?")
_HEADINGS: Final = re.compile(r'"?Id"?([,;\t])')
"""The beginning of a row with headings. A spreadsheet program may have saved the file with another separator."""
_REFERENCES: Final = frozenset(("author", "discussion", "group", "participant", "poll", "topic", "user"))
"""Columns whose headings lack the `id` that they have in the database."""


def is_loomio_table(lines: Sequence[str]) -> bool:
    """Return whether these lines are the CSV export of a group in Loomio."""
    return any(line.strip('",; \t').startswith("Discussions (") for line in lines) and any(map(_HEADINGS.match, lines))


def refuse_converted_export(lines: Iterable[str]) -> None:
    """Raise `Malformed` if a document or a table is Loomio's export in another format, such as HTML or `.xlsx`.

    As one text, it would show all subgroups and all email addresses to everyone.

    lines: its lines, or the first cell of each row.
    """
    titles = {match[1] for line in lines if (match := _SECTION.fullmatch(line.strip('",; \t')))}
    if titles == {"Export for", "Memberships", "Discussions"}:
        message = "This export of Loomio cannot be read. In Loomio, choose “Export group data” as JSON."
        raise Malformed("archive.converted", message)


def read_loomio_table(lines: Sequence[str]) -> Source:
    """Return the discussions and polls in the CSV export of a Loomio group.

    The file has all subgroups, and does not say who could read them, so only the main group's threads count as open.
    Raises `Malformed` if it has none, or is damaged.
    """
    delimiter = next(match[1] for line in lines if (match := _HEADINGS.match(line)))
    tables: dict[str, list[dict[str, object]]] = {}
    table = ""
    headings = list[str]()
    caption = ""
    try:
        for cells in csv.reader((f"{line}\n" for line in lines), delimiter=delimiter):
            if not any(cells):
                continue
            if not any(cells[1:]) and (title := _TITLE.fullmatch(cells[0].strip())):
                table = title[1].lower()
                headings = []
            elif not table:
                caption = caption or cells[0].strip()
            elif not headings:
                headings = [_parse_heading(cell) for cell in cells]
            else:
                record = {name: cell for name, cell in zip(headings, cells, strict=False) if cell}
                tables.setdefault(table, []).append({**record, "latest": record.get("latest", "").lower() != "false"})
    except csv.Error:
        raise Malformed("archive.damaged", "The file is damaged. Download it again.") from None
    _mark_subgroups(tables.get("groups", []), caption)
    _add_topics(tables)
    for poll in tables.get("polls", ()):
        poll["hide_results"] = "until_closed"  # The file does not say which open polls hide their votes.
    source = build_threads(tables)
    source.is_privacy_unknown = True
    return source


def _mark_subgroups(groups: Sequence[dict[str, object]], caption: str) -> None:
    """Give a parent to each group except the one that was exported.

    The order does not show which one that is, since a group can be moved below a newer one.

    caption: the first line of the file, such as `Export for Mill Lane`.
    """
    named = [group for group in groups if caption == f"Export for {get_text(group, 'name').strip()}"]
    for group in groups:
        if len(named) != 1 or group is not named[0]:
            group["parent_id"] = "unknown"


def _add_topics(tables: dict[str, list[dict[str, object]]]) -> None:
    """Rebuild the table of topics, which says to which group and thread a record belongs.

    Newer exports name a group only for comments, so a thread without comments may belong to any of the groups.
    """
    groups = tables.get("groups", [])
    comments = group_by(tables.get("comments", ()), "topic_id")
    topics: dict[str, dict[str, object]] = {}
    for kind, table in (("Discussion", "discussions"), ("Poll", "polls")):
        for row in tables.get(table, ()):
            if len(groups) == 1:
                row.setdefault("group_id", get_id(groups[0]))
            if (topic := get_text(row, "topic_id")) and topic not in topics:
                named = {get_text(comment, "group_id") for comment in comments.get(topic, ())}
                group = named.pop() if len(named) == 1 else ""
                topics[topic] = {"id": topic, "group_id": group, "topicable_type": kind, "topicable_id": get_id(row)}
    tables["topics"] = list(topics.values())


def _parse_heading(cell: str) -> str:
    name = cell.strip().lower().replace(" ", "_")
    return f"{name}_id" if name in _REFERENCES else name
