"""Generate `kinds.js`, the tables with which the npm package converts and checks what a program signs."""

import json
from typing import Any, Final

from msgspec import inspect

from folkmoot_protocol.council.operations.kinds import CONTENT_FIELDS, OPERATION_KINDS, Effect, Elect
from folkmoot_protocol.council.operations.seats import ElectDelegates
from folkmoot_protocol.counting.elections import ApprovalElection, BudgetElection, RankedElection, ScoreElection
from folkmoot_protocol.counting.rules import COUNTING_RULES
from folkmoot_protocol.log.operation import MAX_ATTACHMENT, PART

__all__ = ["generate_kinds"]

_CHOICE_FORMS: Final[dict[type, str]] = {
    ApprovalElection: "approvals",
    RankedElection: "rankings",
    ScoreElection: "grades",
    BudgetElection: "budget",
}


def generate_kinds() -> str:
    """Return a module with the fields of each kind of operation, and the form of a choice under each counting rule."""
    kinds: dict[str, Any] = {}
    for kind, body in OPERATION_KINDS.items():
        names = dict(zip(body.__struct_fields__, body.__struct_encode_fields__, strict=True))
        kinds[kind] = {
            "shape": _describe(inspect.type_info(body)),
            "attachments": [names[name] for name, sort in CONTENT_FIELDS[body].items() if sort != PART],
            "parts": [names[name] for name, sort in CONTENT_FIELDS[body].items() if sort == PART],
        }
    # A ballot declares its effect as a plain map, so that older nodes can read ballots with newer effects.
    effect = inspect.type_info(Effect | Elect | ElectDelegates | None)
    kinds["ballot.open"]["shape"][0]["fields"]["effect"] = _describe(effect)
    forms = {name: _CHOICE_FORMS[rule.takes] for name, rule in COUNTING_RULES.items() if rule.takes in _CHOICE_FORMS}
    tables = {"KINDS": kinds, "CHOICE_FORMS": forms, "MAX_ATTACHMENT": MAX_ATTACHMENT}
    exports = "".join(f"export const {name} = {json.dumps(table)};\n" for name, table in tables.items())
    return f"// Generated from the types of Folkmoot's protocol. Do not edit.\n{exports}"


def _describe(info: inspect.Type) -> list[dict[str, Any]]:
    """Return the alternatives of a type, or none if it allows any value. `min` and `max` limit a number or a length."""
    shape: dict[str, Any] = {"min": getattr(info, "min_length", None), "max": getattr(info, "max_length", None)}
    match info:
        case inspect.AnyType():
            return []
        case inspect.UnionType(types=types):
            return [one for part in types for one in _describe(part)]
        case inspect.NoneType():
            shape |= {"type": "null"}
        case inspect.BoolType():
            shape |= {"type": "boolean"}
        case inspect.BytesType():
            shape |= {"type": "bytes"}
        case inspect.StrType(pattern=pattern):
            shape |= {"type": "string", "pattern": pattern}
        case inspect.IntType(gt=None, ge=least, le=most, lt=limit):
            shape |= {"type": "integer", "min": least, "max": most if limit is None else limit - 1}
        case inspect.LiteralType(values=values):
            shape |= {"type": {str: "string", int: "integer"}[type(values[0])], "values": values}
        case inspect.CollectionType(item_type=item):
            shape |= {"type": "array", "items": _describe(item)}
        case inspect.TupleType(item_types=types):
            shape |= {"type": "array", "positions": list(map(_describe, types)), "min": len(types), "max": len(types)}
        case inspect.DictType(value_type=item):
            shape |= {"type": "object", "items": _describe(item)}
        case inspect.StructType(fields=fields, tag_field=key, tag=tag, array_like=False):
            described = {field.encode_name: _describe(field.type) for field in fields}
            shape |= {
                "type": "object",
                "fields": described,
                "required": [field.encode_name for field in fields if field.required],
            }
            if key is not None:
                shape["tag"], described[key] = [key, tag], []
        case _:
            raise TypeError(f"scripts/javascript/fields.js cannot check {info}")
    return [{name: value for name, value in shape.items() if value is not None}]
