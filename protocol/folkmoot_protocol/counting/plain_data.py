"""Results of counts as plain data, the same on every node, for the tellers' signed records and for JSON."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import fields, is_dataclass
from fractions import Fraction
from typing import Final, TypeAlias

from ..errors import Misuse
from ..text import format_integer

__all__ = ["PlainData", "to_plain_data"]

_SCALAR_TYPES: Final = (bool, int, str, bytes)  # created only once, since most values have one of these types
PlainData: TypeAlias = "bool | int | str | bytes | list[PlainData] | dict[str, PlainData] | None"


def to_plain_data(value: object) -> PlainData:
    """Return ``value`` as None, bool, int, str, bytes, lists and dictionaries.

    A fraction becomes ``"numerator/denominator"`` in lowest terms, or an integer if it is whole. A record becomes a
    dictionary of its fields in their order, and a set an ascending list. Raises `Misuse` for a float, since no count
    has any.
    """
    if value is None or isinstance(value, _SCALAR_TYPES):
        return value
    if isinstance(value, Fraction):
        if value.denominator == 1:
            return value.numerator
        return f"{format_integer(value.numerator)}/{format_integer(value.denominator)}"
    if isinstance(value, tuple | list):
        return [to_plain_data(item) for item in value]
    if isinstance(value, set | frozenset):
        return [to_plain_data(item) for item in sorted(value)]
    if isinstance(value, Mapping):
        return {str(key): to_plain_data(value[key]) for key in sorted(value)}
    if is_dataclass(value) and not isinstance(value, type):
        return {field.name: to_plain_data(getattr(value, field.name)) for field in fields(value)}
    raise Misuse(f"{type(value).__name__} has no plain form")
