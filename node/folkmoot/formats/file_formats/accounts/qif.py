"""Read QIF (Quicken Interchange Format): the first letter of a line names its field, and `^` ends a payment."""

import re
from collections import Counter
from collections.abc import Mapping, Sequence
from typing import Final

from folkmoot.formats.file_formats.accounts.cut_files import raise_cut_file, share_cents_format
from folkmoot.formats.file_formats.accounts.payment_grid import is_amount
from folkmoot.formats.file_formats.spreadsheets.text_tables import Row

_FILE_STARTS: Final = ("!type:", "!account", "!option:", "!clear:")
_PAYMENT_SECTIONS: Final = ("bank", "cash", "ccard", "oth a", "oth l")
"""Sections with payments. The others list categories or investments."""
_YEAR_SEPARATOR: Final = re.compile(r"\s*['/]\s*")
"""The separator before the year, as in `1/ 5'27`, which is 1/5/27."""
_FIELD_LETTERS: Final = "DPMT"
_HEADINGS: Final = ["Date", "Payee", "Memo", "Amount"]


def is_qif(lines: Sequence[str]) -> bool:
    """Return whether a text begins like a QIF file."""
    first = next((line for line in lines if line.strip()), "")
    return first.strip().casefold().startswith(_FILE_STARTS)


def map_qif_tables(lines: Sequence[str]) -> dict[str, list[Row]]:
    """Convert the lines of a QIF file to a table for each account, with headings and one row for each payment.

    An account without a name of its own is called by its type, such as `ccard`. If it is the only one, it has no name.

    Dates and amounts stay text, because QIF does not define the date order or the decimal separator. Raises
    `Malformed` if the file ends before the date and the amount of its last payment do.
    """
    rows = list[Row]()
    tables = dict[tuple[str, str], list[Row]]()
    name = ""
    kind = ""
    start = 1
    fields = dict[str, str]()
    for number, line in enumerate([*lines, "!"], 1):
        line = line.strip()
        if number > len(lines) and kind in _PAYMENT_SECTIONS and _is_cut(fields, lines[-1], rows):
            raise_cut_file()
        if line.startswith(("^", "!")):
            is_payment = line.startswith("^") or _has_date_and_amount(fields)  # The last one may lack its `^`.
            if kind == "!account":
                name = fields.get("N", name)
            if kind in _PAYMENT_SECTIONS and fields and is_payment:
                if fields.get("M") == fields.get("P"):  # Some banks repeat the payee as the memo.
                    fields.pop("M", None)
                rows.append((start, [fields.get(letter, "") for letter in _FIELD_LETTERS]))
                tables.setdefault((name, kind), [(0, _HEADINGS)]).append(rows[-1])
            if line.startswith("!"):
                kind = line.casefold().removeprefix("!type:").strip()
            start = number + 1
            fields = {}
        elif line:
            code = line[0].upper()
            text = line[1:].strip()
            fields.setdefault("T" if code == "U" else code, _YEAR_SEPARATOR.sub("/", text) if code == "D" else text)
    if len(tables) < 2:
        return {next((name for name, _ in tables), ""): [(0, _HEADINGS), *rows]}
    uses = Counter(name for name, _ in tables)
    return {name if name and uses[name] == 1 else f"{name} {kind}".strip(): one for (name, kind), one in tables.items()}


def _is_cut(fields: Mapping[str, str], last_line: str, earlier: Sequence[Row]) -> bool:
    """Return whether the fields after the last `^` are a payment whose date or amount may be incomplete.

    last_line: empty if the file ends with a line break.
    """
    amount = fields.get("T", "")
    if not _has_date_and_amount(fields):
        return fields.get("D", "")[:1].isdecimal() or amount.lstrip("+-")[:1].isdecimal()
    letter = last_line.strip()[:1].upper()
    if letter in ("T", "U"):
        # Without another amount to compare, `1,23` can be the beginning of `1,234.50`.
        return not earlier or not share_cents_format([earlier[-1][1][-1], amount])
    return letter == "D"


def _has_date_and_amount(fields: Mapping[str, str]) -> bool:
    """Return whether fields are a payment, and not closing remarks such as `Downloaded ...` and `Total ...`."""
    day = fields.get("D")
    amount = fields.get("T")
    if not day or amount is None:
        return False
    return day[0].isdecimal() or is_amount(amount)
