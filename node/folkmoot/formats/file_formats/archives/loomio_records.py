"""Read the fields of the records in an export of Loomio, which may be missing or of any type."""

import re
from collections.abc import Iterable, Mapping
from typing import Any

Record = Mapping[str, Any]
Records = Mapping[str, list[dict[str, Any]]]
"""The records in an export of Loomio: the name of a database table -> its rows."""


def get_id(record: Record) -> str:
    """Return the id of a record. Empty if it has none."""
    return get_text(record, "id")


def get_text(record: Record, field: str) -> str:
    """Return a field as a string. Empty if it is missing, or is a list or an object.

    Numbers are converted, since ids are numbers in some exports and strings in others.
    """
    value = record.get(field)
    if value is None or isinstance(value, dict | list):
        return ""
    return str(value)


def get_number(record: Record, field: str) -> int:
    """Return a field as an integer. 0 if it is not one."""
    text = get_text(record, field)
    return int(text) if re.fullmatch(r"-?[0-9]{1,15}", text) else 0


def group_by(records: Iterable[Record], field: str) -> dict[str, list[Record]]:
    """Map each value of a field to the records that have it."""
    groups: dict[str, list[Record]] = {}
    for record in records:
        groups.setdefault(get_text(record, field), []).append(record)
    return groups
