"""Read the names and addresses in contacts that a phone or a mail program exported (vCard 2.1, 3.0 and 4.0)."""

import quopri
import re
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from typing import Final

from folkmoot.formats.file_formats.spreadsheets.text_tables import Row, clean_cell
from folkmoot.support.text_decoding import UTF8, check_shared_encoding, decode_text

_FIELDS: Final = ("FN", "N", "NICKNAME", "ORG", "EMAIL", "TEL")
_NAME_ORDER: Final = (1, 2, 0, 4)
"""The indexes of the first names, middle names, surname and suffix among the parts of the field `N`."""
_MAX_VALUE: Final = 2_000
"""The number of characters of a field that are read."""
_CHARSET: Final = re.compile(r'CHARSET="?([A-Z0-9-]{1,20})')


def is_contacts(lines: Sequence[str]) -> bool:
    """Return whether the lines of a text are contacts."""
    return any(line.strip().upper() == "BEGIN:VCARD" for line in lines[:10])


def read_contacts(lines: Iterable[str], encoding: str = UTF8) -> list[Row]:
    """Return each contact's number, with its name, email address and phone number. Any of the three can be empty.

    encoding: that of `decode_text`, for quoted-printable fields that declare none.
    """
    raw_cards: list[dict[str, list[bytes]]] = []
    for line in _unfold(lines):
        head, _, value = line.partition(":")
        head = head.upper()
        value = value[:_MAX_VALUE]
        field = head.partition(";")[0].rpartition(".")[2].strip()  # Apple writes `item1.EMAIL`.
        if field == "BEGIN":
            raw_cards.append({})
        elif raw_cards and field in _FIELDS and value.strip("; "):
            parts = re.split(r"(?<!\\);", value) if field in ("N", "ORG") else [value]
            raw_cards[-1].setdefault(field, [_unquote(head, part) for part in parts])
    check_shared_encoding((part for card in raw_cards for parts in card.values() for part in parts), encoding)
    cards = [
        {field: [_unescape(decode_text(part, encoding)) for part in parts] for field, parts in card.items()}
        for card in raw_cards
    ]
    return [
        (number, [_find_name(card), *(card.get(field, [""])[0] for field in ("EMAIL", "TEL"))])
        for number, card in enumerate(cards, 1)
    ]


def _unfold(lines: Iterable[str]) -> Iterator[str]:
    """Yield each field on one line. A field goes on after a leading space, or after `=` if it is quoted-printable."""
    pieces: list[str] = []
    is_encoded = False
    for line in lines:
        if is_encoded and pieces[-1].rstrip().endswith("=") and line.strip().upper() != "END:VCARD":
            pieces[-1:] = [pieces[-1].rstrip()[:-1], line]
        elif pieces and line.startswith((" ", "\t")):
            pieces.append(line[1:])
        else:
            yield "".join(pieces)
            pieces = [line]
            is_encoded = "QUOTED-PRINTABLE" in line.partition(":")[0].upper()
    yield "".join(pieces)


def _unquote(head: str, value: str) -> bytes:
    """Return a field's value, in UTF-8 unless it declares no encoding that fits.

    head: what precedes its colon, in capitals.
    """
    if "QUOTED-PRINTABLE" not in head:
        return value.encode()
    data = quopri.decodestring(value.encode()).replace(b"\x00", b"")
    if charset := _CHARSET.search(head):
        with suppress(LookupError, ValueError):
            return data.decode(charset[1]).encode(errors="replace")
    return data


def _unescape(value: str) -> str:
    return clean_cell(re.sub(r"\\(.)", lambda match: " " if match[1] in "nN" else match[1], value))


def _find_name(card: dict[str, list[str]]) -> str:
    parts = card.get("N", [])
    joined = " ".join(parts[index] for index in _NAME_ORDER if index < len(parts) and parts[index])
    names = (card.get("FN", [""])[0], joined, card.get("NICKNAME", [""])[0], card.get("ORG", [""])[0])
    return next(filter(None, names), "")
