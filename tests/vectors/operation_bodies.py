"""Build test vectors at the limits of what each kind of operation accepts in its fields, and just beyond them."""

import re
import typing
from collections.abc import Iterator
from typing import Any, Final

import msgspec
from msgspec import inspect

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.operations.assemblies import ASSEMBLY_KINDS
from folkmoot_protocol.council.operations.kinds import OPERATION_KINDS, Effect, SetShares
from folkmoot_protocol.council.operations.plans import PLAN_KINDS
from folkmoot_protocol.council.operations.seats import Resume
from folkmoot_protocol.errors import Malformed

__all__ = [
    "assembly_bodies_vector",
    "bodies_vector",
    "build_smallest_body",
    "convene_bodies_vector",
    "draft_bodies_vector",
    "pass_bodies_vector",
    "plan_bodies_vector",
    "recount_bodies_vector",
    "resume_bodies_vector",
    "until_bodies_vector",
]

_MAX_LENGTH: Final = 300
"""The greatest length that is tested. Without this limit, the file would consist mostly of repeated characters."""
_DAYS: Final = ("2027-03-01", "0999-12-31", "2027-3-1", "2027-03-01T00:00")
_CODES: Final = ("EUR", "eur", "EU", "EURO")


def assembly_bodies_vector() -> dict[str, Any]:
    """Return the vector of bodies, as `bodies_vector` does, for the kinds and the effect of chapter 18."""
    kinds: dict[str, type] = {**ASSEMBLY_KINDS, "effect shares": SetShares}
    del kinds["assembly.convene"]
    return {
        "what": "Bodies of operations about assemblies (chapter 18), as in `shapes.json`.",
        "kinds": {kind: _build_cases(struct) for kind, struct in kinds.items()},
    }


def convene_bodies_vector() -> dict[str, Any]:
    """Return the vector of bodies, as `bodies_vector` does, for `assembly.convene`."""
    return {
        "what": "Bodies of `assembly.convene` (18.10), as in `shapes.json`.",
        "kinds": {"assembly.convene": _build_cases(ASSEMBLY_KINDS["assembly.convene"])},
    }


def draft_bodies_vector() -> dict[str, Any]:
    """Return the vector of bodies, as `bodies_vector` does, for `talk.draft`."""
    return {
        "what": "Bodies of `talk.draft` (chapter 5), as in `shapes.json`.",
        "kinds": {"talk.draft": _build_cases(OPERATION_KINDS["talk.draft"])},
    }


def pass_bodies_vector() -> dict[str, Any]:
    """Return the vector of bodies, as `bodies_vector` does, for anchors and passes."""
    return {
        "what": "Bodies of `talk.about` and `talk.pass` (chapter 5), as in `shapes.json`.",
        "kinds": {kind: _build_cases(OPERATION_KINDS[kind]) for kind in ("talk.about", "talk.pass")},
    }


def plan_bodies_vector() -> dict[str, Any]:
    """Return the vector of bodies, as `bodies_vector` does, for plans."""
    return {
        "what": "Bodies of operations about plans (chapter 5), as in `shapes.json`.",
        "kinds": {kind: _build_cases(struct) for kind, struct in PLAN_KINDS.items()},
    }


def resume_bodies_vector() -> dict[str, Any]:
    """Return the vector of bodies, as `bodies_vector` does, for the effect `resume`."""
    return {
        "what": "The effect `resume` (chapter 5), as in `shapes.json`.",
        "kinds": {"effect resume": _build_cases(Resume)},
    }


def until_bodies_vector() -> dict[str, Any]:
    """Return the vector of bodies, as `bodies_vector` does, for `book.until`."""
    return {
        "what": "Bodies of `book.until` (chapter 5), as in `shapes.json`.",
        "kinds": {"book.until": _build_cases(OPERATION_KINDS["book.until"])},
    }


def recount_bodies_vector() -> dict[str, Any]:
    """Return the vector of bodies, as `bodies_vector` does, for `teller.recount`."""
    return {
        "what": "Bodies of `teller.recount` (chapter 5), as in `shapes.json`.",
        "kinds": {"teller.recount": _build_cases(OPERATION_KINDS["teller.recount"])},
    }


def bodies_vector() -> dict[str, Any]:
    """Return a valid body for each kind of operation and effect, and which other field values it accepts.

    The kinds that were added later, and the effects `shares` and `resume`, have files of their own.
    """
    effects = {
        f"effect {struct.__struct_config__.tag}": struct
        for struct in typing.get_args(Effect)
        if struct not in (SetShares, Resume)
    }
    kinds = {
        kind: struct
        for kind, struct in OPERATION_KINDS.items()
        if kind
        not in (*ASSEMBLY_KINDS, *PLAN_KINDS, "talk.draft", "talk.about", "talk.pass", "book.until", "teller.recount")
    }
    return {
        "what": "Bodies (chapters 5, 10, 15, 17): for each kind one that fits, and fields with another value, which then fits or not; without a value the field is left out. `effect KIND` is what a motion can ask for. `{times, of}` is a byte string, a text or a list of so many times the same.",
        "kinds": {kind: _build_cases(struct) for kind, struct in {**kinds, **effects}.items()},
    }


def build_smallest_body(struct: type) -> dict[str, Any]:
    """Return a valid body of this class, with only the required fields."""
    body = _build_smallest_value(inspect.type_info(struct))
    assert isinstance(body, dict)
    return body


def _build_cases(struct: type) -> dict[str, Any]:
    body = build_smallest_body(struct)
    assert _is_valid_body(struct, body), body
    cases: list[list[Any]] = [["more", 1, _is_valid_body(struct, {**body, "more": 1})]]
    for field in inspect.type_info(struct).fields:
        name = field.encode_name
        cases.append([name, _is_valid_body(struct, {key: value for key, value in body.items() if key != name})])
        seen = set[bytes]()
        for value in _list_edge_values(field.type):
            try:
                data = encode(value)
            except Malformed:
                continue  # The value cannot be encoded, so no operation can contain it.
            if data not in seen:
                seen.add(data)
                cases.append([name, _abbreviate(value), _is_valid_body(struct, {**body, name: value})])
    return {"body": _abbreviate(body), "cases": cases}


def _abbreviate(value: Any) -> Any:
    """Return a value in the vector's JSON form, where a run of equal items is written as one item and a count."""
    if isinstance(value, dict):
        return {key: _abbreviate(item) for key, item in value.items()}
    if isinstance(value, bytes):
        return {"times": len(value), "of": {"bytes": "00"}} if value else {"bytes": ""}
    if isinstance(value, str | list) and len(value) > 2 and all(item == value[0] for item in value):
        return {"times": len(value), "of": _abbreviate(value[:1])}
    return [_abbreviate(item) for item in value] if isinstance(value, list) else value


def _is_valid_body(struct: type, body: dict[str, Any]) -> bool:
    try:
        msgspec.convert(body, struct, strict=True, builtin_types=(bytes,))
    except msgspec.ValidationError:
        return False
    return True


def _build_smallest_value(type_info: inspect.Type) -> Any:
    """Return the smallest valid value of a field's type."""
    match type_info:
        case inspect.StructType(fields=fields, tag=tag, tag_field=tag_field):
            tagged = {} if tag is None else {tag_field: tag}
            return tagged | {field.encode_name: _build_smallest_value(field.type) for field in fields if field.required}
        case inspect.UnionType(types=types):
            return _build_smallest_value(types[0])
        case inspect.IntType(ge=minimum):
            return minimum or 0
        case inspect.StrType(pattern=pattern) if pattern:
            return next(text for text in (*_DAYS, *_CODES) if _matches(pattern, text))
        case inspect.StrType(min_length=minimum):
            return "a" * (minimum or 0)
        case inspect.BytesType(min_length=minimum):
            return bytes(minimum or 0)
        case inspect.ListType(item_type=item, min_length=minimum):
            return [_build_smallest_value(item)] * (minimum or 0)
        case inspect.TupleType(item_types=items):
            return [_build_smallest_value(item) for item in items]
        case inspect.LiteralType(values=values):
            return values[0]
        case inspect.DictType():
            return {}
        case inspect.BoolType():
            return True
        case _:
            return None


def _matches(pattern: str, text: str) -> bool:
    """Return whether a text matches a pattern as msgspec applies it."""
    return re.search(pattern, text) is not None


def _list_edge_values(type_info: inspect.Type) -> Iterator[Any]:
    """Yield values just within and just beyond each limit of a field's type, and values of other types."""
    yield from (None, 0, "")
    match type_info:
        case inspect.UnionType(types=types):
            for member in types:
                # Effects have their own entries.
                yield from () if isinstance(member, inspect.StructType) and member.tag else _list_edge_values(member)
        case inspect.IntType(ge=minimum, gt=below, le=maximum, lt=above):
            for limit in (minimum, below, maximum, above):
                if limit is not None:
                    yield from (limit - 1, limit, limit + 1)
        case inspect.StrType(pattern=pattern) if pattern:
            yield from (*_DAYS, *_CODES)
        case inspect.StrType(min_length=minimum, max_length=maximum):
            yield from (letter * size for size in _list_edge_sizes(minimum, maximum) for letter in "a\U0001f333")
        case inspect.BytesType(min_length=minimum, max_length=maximum):
            yield from map(bytes, _list_edge_sizes(minimum, maximum))
        case inspect.ListType(item_type=item, min_length=minimum, max_length=maximum):
            yield from ([_build_smallest_value(item)] * size for size in _list_edge_sizes(minimum, maximum))
            yield from ([value] * max(1, minimum or 0) for value in _list_edge_values(item))
        case inspect.TupleType(item_types=items):
            valid = [_build_smallest_value(item) for item in items]
            yield from (valid[:-1], [*valid, 0])
            for index, item in enumerate(items):
                yield from ([*valid[:index], value, *valid[index + 1 :]] for value in _list_edge_values(item))
        case inspect.StructType(fields=fields):
            valid = _build_smallest_value(type_info)
            yield {**valid, "more": 1}
            for field in fields:
                yield {name: value for name, value in valid.items() if name != field.encode_name}
                yield from ({**valid, field.encode_name: value} for value in _list_edge_values(field.type))
        case inspect.LiteralType(values=values):
            yield from (*values, "x")
        case inspect.BoolType():
            yield from (True, False)


def _list_edge_sizes(minimum: int | None, maximum: int | None) -> list[int]:
    near = {size for limit in (minimum, maximum) if limit is not None for size in (limit - 1, limit, limit + 1)}
    return sorted(size for size in near if 0 <= size <= _MAX_LENGTH)
