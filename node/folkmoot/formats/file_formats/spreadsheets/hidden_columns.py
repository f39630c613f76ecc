"""Find the columns that are hidden in an ``.xlsx`` or ``.ods`` file.
The library that reads cells does not report them.
"""

from io import BytesIO
from pathlib import PurePosixPath
from xml.parsers import expat
from zipfile import ZipFile

_MAX_COLUMNS = 16_384
_Tag = tuple[str, dict[str, str]]


def find_hidden_columns(checked: BytesIO) -> dict[str, int]:
    """Return the hidden columns of each sheet by its name, as a mask in which the first column is the lowest bit.

    Raises `ExpatError` for damaged XML.

    checked: a spreadsheet file whose size was checked.
    """
    with ZipFile(checked) as book:
        if "content.xml" in book.namelist():
            return _read_ods(_list_tags(book, "content.xml", "table", "table-column"))
        links = _list_tags(book, "xl/_rels/workbook.xml.rels", "Relationship")
        targets = {link.get("Id"): PurePosixPath("/xl", link.get("Target", "")).as_posix()[1:] for _, link in links}
        sheets = _list_tags(book, "xl/workbook.xml", "sheet")
        parts = {sheet.get("name", ""): targets.get(sheet.get("id"), "") for _, sheet in sheets}
        hidden = {part: _read_xlsx(_list_tags(book, part, "col")) for part in set(parts.values())}
        return {name: hidden[part] for name, part in parts.items()}


def _read_xlsx(tags: list[_Tag]) -> int:
    hidden = 0
    for _, column in tags:
        if column.get("hidden") in ("1", "true"):
            hidden |= _build_mask(_parse_number(column.get("min")) - 1, _parse_number(column.get("max")))
    return hidden


def _read_ods(tags: list[_Tag]) -> dict[str, int]:
    hidden = dict[str, int]()
    sheet = ""
    start = 0
    for name, attributes in tags:
        if name == "table":
            sheet = attributes.get("name", "")
            start = 0
            continue
        end = min(start + _parse_number(attributes.get("number-columns-repeated")), _MAX_COLUMNS)
        if attributes.get("visibility") in ("collapse", "filter"):
            hidden[sheet] = hidden.get(sheet, 0) | _build_mask(start, end)
        start = end
    return hidden


def _build_mask(start: int, end: int) -> int:
    return (1 << end) - (1 << start) if 0 <= start < end else 0


def _parse_number(text: str | None) -> int:
    return min(int(text[:9]), _MAX_COLUMNS) if text and text.isdecimal() else 1


def _list_tags(book: ZipFile, part: str, *names: str) -> list[_Tag]:
    """Return the elements with these names in a part of the file, with their attributes, all without prefixes."""
    tags = list[_Tag]()

    def collect(name: str, attributes: dict[str, str]) -> None:
        if (tag := name.rpartition(":")[2]) in names:
            tags.append((tag, {key.rpartition(":")[2]: value for key, value in attributes.items()}))

    def reject_doctype(*_: object) -> None:
        raise expat.ExpatError

    if part in book.NameToInfo:
        parser = expat.ParserCreate()
        parser.StartElementHandler = collect
        parser.StartDoctypeDeclHandler = reject_doctype
        parser.Parse(book.read(part), True)
    return tags
