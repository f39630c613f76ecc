"""Convert the fields of a program's operation from the forms that the API gives, and validate them."""

import re
from collections.abc import Iterator, Mapping
from functools import cache
from typing import Any, Final

import msgspec
from msgspec import inspect

from folkmoot.client.signer import AttachmentList, MemberSigner, build_body
from folkmoot.errors import Refused
from folkmoot.formats.locations.cleaning import strip_location
from folkmoot.views.schemas import MemberAnswer
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.operations.base import Body
from folkmoot_protocol.council.operations.kinds import CONTENT_FIELDS, OPERATION_KINDS, Effect, Elect
from folkmoot_protocol.council.operations.seats import ElectDelegates
from folkmoot_protocol.errors import Malformed, Misuse
from folkmoot_protocol.ids import format_operation_id, parse_did_key, parse_node_key, parse_operation_id

_ABOUT_OTHER_COUNCILS: Final = ("talk.about", "talk.pass")
"""The kinds whose fields name operations of another council's log."""
_describe_type: Final = cache(inspect.type_info)


def sign_fields(signer: MemberSigner, kind: str, fields: Mapping[str, Any], allow_location: bool = False) -> str:
    """Sign and submit an operation that builds on all operations which its fields name. Return its id.

    fields: as `check_fields` returns them.
    allow_location: attach files that cannot be cleaned as they are, instead of raising `Refused`.
    """
    if kind not in OPERATION_KINDS:
        return signer.sign(kind, **fields)
    values = dict(fields)
    needs = [*values.pop("needs", ())]
    if isinstance(values.get("files"), list | tuple):
        values["files"] = [_clean_file(file, allow_location) for file in values["files"]]
    body, attached, named = read_body(kind, values)
    if kind not in _ABOUT_OTHER_COUNCILS:
        # The node refuses the draft if one of these is missing. Other values may be keys, digests or foreign ids.
        direct = [item for value in values.values() for item in (value if isinstance(value, list) else [value])]
        needs += [id for id in named if id in direct]
    needs += _select_operations(signer, [id for id in named if id not in needs])
    return signer.sign_body(kind, body, attached, dict.fromkeys(needs))


def _clean_file(file: object, allow_location: bool) -> object:
    """Return a file, given as bytes or text, without its location data. Leave anything else for `read_body`."""
    data = file.encode() if isinstance(file, str) else file
    if not isinstance(data, bytes):
        return file
    try:
        return strip_location(data, allow_location=allow_location)
    except Refused as refused:
        raise Refused(refused.rule, f"{refused.message} To attach it as it is, pass allow_location=True.") from refused


def _select_operations(signer: MemberSigner, ids: list[str]) -> Iterator[str]:
    """Yield the ids that are in the council's log, except memberships, of which a body can name too many for `deps`."""
    roll = signer.client.get(f"{signer.path}/roll", list[MemberAnswer]) if ids else []
    for id in sorted(set(ids) - {member.membership for member in roll}):
        try:
            signer.client.get(f"{signer.path}/operations/{id}", object)
        except Refused as refused:
            if refused.rule != "unknown-operation":
                raise
        else:
            yield id


def read_body(kind: str, fields: Mapping[str, Any]) -> tuple[Body, AttachmentList, list[str]]:
    """Return an operation's body, its attachments, and each text that stood for 32 bytes, in the form of an id.

    Raise `Malformed`, which names the field, if a value does not fit its type.

    fields: by their names in Python. At any depth, bytes can be given as an id, a `did:key`, a PeerId or hex.
    """
    body_class = OPERATION_KINDS[kind]
    named = list[str]()
    values = dict(fields)
    for field in msgspec.structs.fields(body_class):
        if field.name in values and field.name not in CONTENT_FIELDS[body_class]:
            # A ballot declares its effect as a plain map, so that older nodes can read ballots with newer effects.
            declared = Effect | Elect | ElectDelegates if field.name == "effect" else field.type
            values[field.name] = _convert(_describe_type(declared), values[field.name], field.encode_name, named)
    body, attached, _ = build_body(kind, values)
    try:
        data = body.data()
        msgspec.convert(data, body_class, strict=True, builtin_types=(bytes,))
        encode(data)
    except (msgspec.ValidationError, Misuse, TypeError) as error:
        raise Malformed("field", f"The fields do not fit {kind}: {str(error).rstrip('.')}.") from error
    return body, attached, named


def _convert(expected: inspect.Type, value: Any, path: str, named: list[str]) -> Any:
    """Return `value` with bytes in place of text wherever its type has bytes. Leave what does not fit as it is."""
    match expected, value:
        case inspect.BytesType(), str():
            value = _read_bytes(value, path)
            if len(value) == 32:
                named.append(format_operation_id(value))
        case inspect.UnionType(types=types), _:
            for one in types:
                value = _convert(one, value, path, named)
        case inspect.ListType(item_type=item_type), [*items]:
            return [_convert(item_type, item, f"{path}[{at}]", named) for at, item in enumerate(items)]
        case inspect.TupleType(item_types=types), [*items] if len(types) == len(items):
            return [_convert(types[at], item, f"{path}[{at}]", named) for at, item in enumerate(items)]
        case inspect.StructType(fields=fields, tag_field=key, tag=tag), {**given} if (
            key is None or given.get(key) == tag
        ):
            for field in fields:
                if (name := field.encode_name) in given:
                    given[name] = _convert(field.type, given[name], f"{path}.{name}", named)
            return given
    return value


def _read_bytes(text: str, path: str) -> bytes:
    if re.fullmatch("(?:[0-9a-fA-F]{2})*", text):
        return bytes.fromhex(text)
    try:
        if text.startswith("did:"):
            return parse_did_key(text)
        return parse_node_key(text) if text.startswith("12D3") else parse_operation_id(text)
    except Malformed as error:
        raise Malformed(error.rule, f"In the field {path}: {error.message} Hex and bytes are accepted too.") from error
