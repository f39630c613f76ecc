"""Read the names in a list of members: a spreadsheet, a text, contacts from a phone, or an export of Loomio."""

import quopri
import re
from collections.abc import Iterable, Sequence
from typing import Final

from node.name_matching import normalized_name
from node.spreadsheets.text_files import split_lines
from node.spreadsheets.text_tables import Row, parse_rows
from node.spreadsheets.word_matching import normalize_words, parse_phrases
from node.spreadsheets.workbook import read_sheets
from protocol.errors import Malformed

from .loomio import is_loomio_export, read_loomio_export
from .total_rows import is_total_row

MAX_NAME: Final = 60
_FIRST_NAME_HEADINGS: Final = parse_phrases(
    "first name | firstname | given name | forename | vorname | prénom | nombre | nome | imię | voornaam | الاسم الأول"
)
_LAST_NAME_HEADINGS: Final = parse_phrases(
    "last name | lastname | surname | family name | nachname | familienname | name | nom | nom de famille | apellido | apellidos"
    " | cognome | nazwisko | achternaam | اسم العائلة"
)
_NAME_HEADINGS: Final = _LAST_NAME_HEADINGS | parse_phrases(
    "full name | names | member | members | mitglied | mitglieder | membre | membres | miembro | miembros | socio | socios | membro"
    " | membri | soci | członek | członkowie | person | who | wer | nom et prénom | nombre y apellidos | imię i nazwisko | الاسم | الأعضاء"
)
_ADDRESS: Final = re.compile(r"[<(\[]?\s*\S+@\S+\s*[>)\]]?")
_LIST_MARK: Final = re.compile(r"^\s*(?:[-*•–]|\d{1,3}[.)])\s+")


def read_names(data: bytes) -> list[str]:
    """Return the people's names in a member list, such as a spreadsheet or phone contacts, each once, in file order.

    Raises `Malformed` if there are none.
    """
    if data.startswith(b"PK"):
        raw_names = [name for _, rows in read_sheets(data) for name in _pick_names(rows)]
    elif is_loomio_export(data):
        raw_names = read_loomio_export(data).people
    else:
        lines, _ = split_lines(data)
        if any(line.strip().upper() == "BEGIN:VCARD" for line in lines[:3]):
            raw_names = list(_read_contacts(lines))
        else:
            raw_names = _pick_names(parse_rows(lines, lists=False))
    names: dict[str, str] = {}
    for name in filter(None, map(_clean_name, raw_names)):
        names.setdefault(normalized_name(name), name)
    if not names:
        raise Malformed("people.none", "There are no names in this file.")
    return list(names.values())


def _clean_name(name: str) -> str:
    """Return a name without an email address, the bullet or number of a list, and needless spaces."""
    name = " ".join(_LIST_MARK.sub("", _ADDRESS.sub(" ", name)).strip(" \"',;").split())
    return name[:MAX_NAME].strip() if any(map(str.isalpha, name)) else ""


def _pick_names(rows: Sequence[Row]) -> list[str]:
    """Return the people's names from a spreadsheet of members, joining first and last names if they are separate.

    The columns are found by their headings in the first ten rows. Without headings, the column with the most cells that
    look like names is used.
    """
    rows = [item for item in rows if not is_total_row(item[1])]
    for index, (_, row) in enumerate(rows[:10]):
        headings = [normalize_words(cell) for cell in row]
        first = next((column for column, heading in enumerate(headings) if heading in _FIRST_NAME_HEADINGS), None)
        last = next(
            (column for column, heading in enumerate(headings) if heading in _LAST_NAME_HEADINGS and column != first),
            None,
        )
        full = next((column for column, heading in enumerate(headings) if heading in _NAME_HEADINGS), None)
        columns = [column for column in ((first, last) if first is not None else (full,)) if column is not None]
        if columns:
            return [" ".join(row[column] for column in columns if column < len(row)) for _, row in rows[index + 1 :]]
    width = max((len(row) for _, row in rows), default=0)
    names = [[row[column] for _, row in rows if column < len(row)] for column in range(width)]
    return max(names, key=lambda column: sum(map(_is_name, column)), default=[])


def _is_name(cell: str) -> bool:
    """Return whether a cell looks like a name, and not like an address, a date or a phone number."""
    return any(map(str.isalpha, cell)) and not any(letter.isdigit() or letter == "@" for letter in cell)


def _read_contacts(lines: Iterable[str]) -> Iterable[str]:
    """Yield the names in contacts that were exported from a phone (vCard)."""
    for line in lines:
        field, _, value = line.partition(":")
        if field.upper().split(";")[0] == "FN":
            if "QUOTED-PRINTABLE" in field.upper():
                value = quopri.decodestring(value.encode()).decode("utf-8", "replace")
            yield re.sub(r"\\([,;\\])", r"\1", value)
