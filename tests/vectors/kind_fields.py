"""Record the fields of each kind of operation in `kinds.txt`, one kind per line. The file is append-only."""

import re
import typing
from pathlib import Path
from typing import Final

from msgspec import inspect

from folkmoot_protocol.council.operations.kinds import OPERATION_KINDS, Effect

__all__ = ["RECORDED", "add_new_kinds", "list_kind_fields", "read_recorded_fields"]

RECORDED: Final = Path(__file__).parents[1] / "unit" / "council" / "operations" / "kinds.txt"


def list_kind_fields() -> dict[str, str]:
    """Return the fields of every kind of operation and effect, as this program reads them."""
    types = {
        **OPERATION_KINDS,
        **{f"effect {struct.__struct_config__.tag}": struct for struct in typing.get_args(Effect)},
    }
    return {kind: _describe_type(inspect.type_info(struct)) for kind, struct in types.items()}


def read_recorded_fields() -> dict[str, str]:
    """Return the recorded description of the fields of each kind of operation, by kind."""
    return dict(line.split(": ", 1) for line in RECORDED.read_text().splitlines())


def add_new_kinds() -> None:
    """Record the fields of the kinds of operations that have no line in the file yet. Recorded lines never change."""
    recorded = read_recorded_fields()
    new = [f"{kind}: {fields}\n" for kind, fields in list_kind_fields().items() if kind not in recorded]
    with RECORDED.open("a") as file:
        file.writelines(new)


def _describe_type(type_info: inspect.Type) -> str:
    """Describe a type in one line, in which `name?` marks an optional field."""
    if isinstance(type_info, inspect.StructType):
        fields = [
            f"{field.encode_name}{'' if field.required else '?'}: {_describe_type(field.type)}"
            for field in type_info.fields
        ]
        return f"{{{', '.join(fields)}}}"
    if isinstance(type_info, inspect.UnionType):
        if all(isinstance(member, inspect.StructType) for member in type_info.types):
            return "any effect"
        return " or ".join(map(_describe_type, type_info.types))
    name = type(type_info).__name__.removesuffix("Type").lower()
    inner = [getattr(type_info, part) for part in ("item_type", "key_type", "value_type") if hasattr(type_info, part)]
    inner += getattr(type_info, "item_types", ())
    limits = [
        f"{limit}={value!r}"
        for limit in ("ge", "gt", "le", "lt", "min_length", "max_length", "pattern", "values")
        if (value := getattr(type_info, limit, None)) is not None
    ]
    text = f"{name}({', '.join([*map(_describe_type, inner), *limits])})" if inner or limits else name
    return re.sub(r"min_length=(\d+), max_length=\1\b", r"length=\1", text)
