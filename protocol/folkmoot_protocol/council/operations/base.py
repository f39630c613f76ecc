"""The base class of the bodies, which are the fields of each kind of operation, and the types of these fields."""

from typing import Annotated, Any, Final

import msgspec

from ...log.operation import MAX_CONTENTS

__all__ = ["LATEST", "Addresses", "Body", "Bytes32", "Index", "PostingBody", "Signature", "Time"]

LATEST: Final = (1 << 63) - 1
Bytes32 = Annotated[bytes, msgspec.Meta(min_length=32, max_length=32)]
Signature = Annotated[bytes, msgspec.Meta(min_length=64, max_length=64)]
Index = Annotated[int, msgspec.Meta(ge=0, lt=MAX_CONTENTS)]
Address = Annotated[str, msgspec.Meta(min_length=1, max_length=256)]
Addresses = Annotated[list[Address], msgspec.Meta(max_length=16)]
Time = Annotated[int, msgspec.Meta(ge=0, le=LATEST)]
"""Milliseconds since 1970."""


class Body(msgspec.Struct, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    """The base class for an operation's body, which is the set of fields of its kind.

    Unknown fields are rejected, and fields with their default value are not encoded.
    """

    def data(self) -> dict[str, Any]:
        """Return these fields as a dictionary of plain values, ready to be encoded as the body of an operation."""
        plain = _convert_tuples(msgspec.to_builtins(self, builtin_types=(bytes,)))
        assert isinstance(plain, dict)
        return plain


class PostingBody(Body, frozen=True):
    """The base class for the fields of operations that nodes store without knowing what they mean, such as an offer to
    lend a tool.

    Every `bytes` field is the id of another operation. `Postings` stores these operations.
    """


def _convert_tuples(value: Any) -> Any:
    """Return the value with all tuples replaced by lists, since operations are encoded in CBOR, which has no tuples."""
    if isinstance(value, dict):
        return {key: _convert_tuples(item) for key, item in value.items()}
    return [_convert_tuples(item) for item in value] if isinstance(value, list | tuple) else value
