"""Name and encode operations of *own kinds*: those that a plug-in or a program defines, and that decide nothing.

Chapter 5 of docs/protocol.md has the format. `static/base/own_kinds.js` encodes it in the same way.
"""

import re
from collections.abc import Collection, Mapping
from contextlib import suppress
from datetime import date
from typing import Any, Final

from folkmoot.errors import Refused
from folkmoot_protocol.council.operations.base import Body
from folkmoot_protocol.council.operations.kinds import OPERATION_KINDS
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.log.operation import ATTACHMENT, MAX_CONTENTS, MAX_INLINE, Envelope

_MAX_NUMBER: Final = (1 << 53) - 1
"""The largest integer that JavaScript reads exactly."""
_MAX_KIND_LENGTH: Final = 64
_ID_SIZE: Final = 32
_OWN_KIND: Final = re.compile(r"[a-z0-9-]+(\.[a-z0-9-]+){2,}")
_RESERVED_WORDS: Final = frozenset(kind.partition(".")[0] for kind in OPERATION_KINDS)
"""The first words of Folkmoot's kinds. Some rules apply to all kinds that begin with one."""
OWN_KIND_HINT: Final = "A kind of your own begins with your domain in reverse, such as org.example.seeds.offer."


class OwnBody(Body, frozen=True):
    """The body of an operation of an own kind, with what else is needed to sign it.

    texts: its attachments, to which `fields` refers by index.
    needs: the ids of the operations that `fields` names.
    """

    fields: dict[str, Any]
    texts: list[str]
    needs: list[str]

    def data(self) -> dict[str, Any]:
        """Return the fields, ready to be encoded."""
        return self.fields


def is_own_kind(kind: str) -> bool:
    """Return whether a kind is named by a reverse domain, so that it cannot be one of Folkmoot's."""
    is_reserved = kind.partition(".")[0] in _RESERVED_WORDS
    return len(kind) <= _MAX_KIND_LENGTH and _OWN_KIND.fullmatch(kind) is not None and not is_reserved


def encode_fields(fields: Mapping[str, object]) -> OwnBody:
    """Turn ids into bytes, and all other texts and dates into attachments, which can be erased.

    Raises `Refused` for a value that the format cannot hold.
    """
    texts: list[str] = []
    needs: list[str] = []

    def encode(name: str, value: object) -> object:
        if isinstance(value, list | tuple):
            return [encode(name, item) for item in value]
        if isinstance(value, date):
            value = value.isoformat()
        if isinstance(value, str) and value:
            with suppress(Malformed):  # Any other text becomes an attachment.
                if format_operation_id(id := parse_operation_id(value)) == value:
                    needs.append(value)
                    return id
            texts.append(value)
            return {"attachment": len(texts) - 1}
        if value is None or value == "" or (isinstance(value, int) and abs(value) <= _MAX_NUMBER):
            return value
        raise Refused(
            "field", f"The field {name!r} must hold text, a whole number of up to 15 digits, a boolean or a list."
        )

    body = {name: encode(name, value) for name, value in fields.items()}
    try:
        size = sum(len(text.encode()) for text in texts)
    except UnicodeEncodeError as error:
        raise Refused("field", "A text contains a character that is not valid Unicode.") from error
    if len(texts) > MAX_CONTENTS or size > MAX_INLINE:
        raise Refused("size", f"One operation can hold {MAX_CONTENTS} texts with {MAX_INLINE >> 10} KiB in all.")
    return OwnBody(body, texts, list(dict.fromkeys(needs)))


def decode_fields(envelope: Envelope, names: Collection[str]) -> dict[str, object]:
    """Return the fields of an operation, with its ids and attachments as text.

    Raises `Malformed` if a field cannot be read, for example because its attachment is not in the envelope.

    names: the fields to read. Others are ignored.
    """
    operation = envelope.operation
    # Each attachment is read once, so that a short operation cannot fill a page with copies of one text.
    unread = {
        index: content.data
        for index, content in enumerate(envelope.contents)
        if content is not None and operation.contents[index].sort == ATTACHMENT
    }

    def decode(name: str, value: object) -> object:
        if isinstance(value, list):
            return [decode(name, item) for item in value]
        if isinstance(value, bytes) and len(value) == _ID_SIZE:
            return format_operation_id(value)
        if isinstance(value, dict) and type(index := value.get("attachment")) is int and index in unread:
            return unread.pop(index).decode(errors="replace")
        if isinstance(value, bytes | dict) or (isinstance(value, int) and abs(value) > _MAX_NUMBER):
            raise Malformed("body", f"the field {name!r} cannot be read.")
        return value

    return {name: decode(name, value) for name, value in operation.body.items() if name in names}
