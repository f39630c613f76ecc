"""Describe the fields of a plug-in's dataclass, for reading operations and for building forms."""

import dataclasses
from collections.abc import Mapping
from typing import Any, Final, Literal, NamedTuple

from msgspec import NODEFAULT, convert, inspect

FieldType = Literal["text", "number", "boolean", "date"]

_TYPES: Final[dict[type[inspect.Type], FieldType]] = {
    inspect.StrType: "text",
    inspect.IntType: "number",
    inspect.BoolType: "boolean",
    inspect.DateType: "date",
}
_RESERVED_NAMES: Final = ("caller", "kind", "needs", "once")
"""The names that `Program.sign` and Jinja use for arguments of their own."""


class Field(NamedTuple):
    """A field of a plug-in's kind of operation.

    type: that of its value, or of each item if it is a list.
    is_required: whether it has no default.
    choices: the values of a `Literal`.
    """

    type: FieldType
    is_list: bool
    is_required: bool
    is_nullable: bool
    default: object
    choices: tuple[str, ...]


def describe_fields(body: type) -> dict[str, Field]:
    """Return a dataclass's fields by name. Raises `TypeError` if it is not frozen, or if a field is not supported."""
    info = inspect.type_info(body) if dataclasses.is_dataclass(body) else None
    if not isinstance(info, inspect.DataclassType) or not vars(body)["__dataclass_params__"].frozen:
        raise TypeError(f"Write @dataclass(frozen=True) between @plugin.kind(...) and the class {body.__name__}.")
    return {field.name: _describe_field(f"{body.__name__}.{field.name}", field) for field in info.fields}


def create_body(body: type[Any], values: Mapping[str, object], *, strict: bool = True) -> object:
    """Return an instance of a plug-in's dataclass. Raises `msgspec.ValidationError` if the values do not fit.

    strict: False to accept numbers and booleans as text, as forms send them.
    """
    instance = convert(values, body, strict=strict)
    for field in dataclasses.fields(body):
        # msgspec leaves defaults to the class, and would then omit them from JSON.
        object.__setattr__(instance, field.name, getattr(instance, field.name))
    return instance


def _describe_field(name: str, field: inspect.Field) -> Field:
    if field.name in _RESERVED_NAMES:
        raise TypeError(f"Rename {name}. A field cannot be called {', '.join(_RESERVED_NAMES)}.")
    info = field.type
    is_nullable = False
    if isinstance(info, inspect.UnionType) and info.includes_none and len(info.types) == 2:
        info = next(one for one in info.types if not isinstance(one, inspect.NoneType))
        is_nullable = True
    item = info.item_type if isinstance(info, inspect.ListType | inspect.VarTupleType) else info
    values = item.values if isinstance(item, inspect.LiteralType) else ()
    choices = tuple(value for value in values if isinstance(value, str))
    field_type = "text" if choices and choices == values else _TYPES.get(type(item))
    if field_type is None:
        raise TypeError(f"{name} must be str, int, bool, date, a Literal of texts, or a list of one of these.")
    default = None if field.default is NODEFAULT else field.default
    return Field(field_type, item is not info, field.required, is_nullable, default, choices)
