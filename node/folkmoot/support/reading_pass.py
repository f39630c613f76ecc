"""The format of a reading pass, and of the frames that carry passes (docs/protocol.md, 11.13)."""

from collections.abc import Callable, Iterable
from typing import Annotated, Final, Literal, TypeVar

import msgspec

from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.keys import verify
from folkmoot_protocol.time_units import DAY_MS

PASS_DOMAIN: Final = b"folkmoot reading 1\n"
MAX_PASS_BYTES: Final = 192
MAX_LIFETIME_MS: Final = 400 * DAY_MS
PASSES_PER_FRAME: Final = 32
MAX_FRAME_BYTES: Final = 64 + PASSES_PER_FRAME * MAX_PASS_BYTES

Verdict = Literal["ok", "wait", "replaced", "closed"]
_Key = Annotated[bytes, msgspec.Meta(min_length=32, max_length=32)]
_Time = Annotated[int, msgspec.Meta(ge=0, lt=1 << 53)]
_T = TypeVar("_T")


class ReadingPass(msgspec.Struct, frozen=True, array_like=True, forbid_unknown_fields=True):
    """The statement of `signer` that `node` may read the log of `council`.

    issued, until: ms since 1970. A pass with `until` 0 withdraws the signer's earlier ones for that node.
    """

    council: _Key
    signer: _Key
    node: _Key
    issued: _Time
    until: _Time
    signature: Annotated[bytes, msgspec.Meta(min_length=64, max_length=64)]

    @property
    def rank(self) -> tuple[int, int, bytes]:
        """The order of one signer's passes, the latest last. At the same time, a withdrawal wins."""
        return self.issued, -self.until, self.node

    def encode(self) -> bytes:
        """Return the bytes that `parse_pass` reads."""
        return encode(list(msgspec.structs.astuple(self)))

    def is_signed(self) -> bool:
        """Return whether the signature is the signer's."""
        return verify(self.signer, PASS_DOMAIN, encode(list(msgspec.structs.astuple(self)[:-1])), self.signature)


def create_pass(
    council: bytes, signer: bytes, node: bytes, issued: int, until: int, sign: Callable[[bytes, bytes], bytes]
) -> ReadingPass:
    """Return a signed pass. sign: signs a domain and a message with the key `signer`."""
    fields = council, signer, node, issued, until
    return ReadingPass(*fields, sign(PASS_DOMAIN, encode(list(fields))))


def parse_pass(data: bytes) -> ReadingPass:
    """Read a pass without verifying its signature. Raise `Malformed` for anything else."""
    parsed = _convert(decode(data, MAX_PASS_BYTES), ReadingPass)
    if parsed.until > parsed.issued + MAX_LIFETIME_MS:
        raise Malformed("reading-pass", "a reading pass can last at most 400 days.")
    return parsed


def encode_frame(word: Literal["show"] | Verdict, passes: Iterable[ReadingPass] = ()) -> bytes:
    """Return a request (`show`) or a response."""
    return encode([word, [one.encode() for one in passes]])


def parse_frame(data: bytes) -> tuple[Literal["show"] | Verdict, list[ReadingPass]]:
    """Return the arguments of `encode_frame`, all for one council. Raise `Malformed` for anything else."""
    word, items = _convert(decode(data, MAX_FRAME_BYTES), tuple[Literal["show", Verdict], list[bytes]])
    passes = [parse_pass(item) for item in items]
    if len(passes) > PASSES_PER_FRAME or len({one.council for one in passes}) > 1:
        raise Malformed("reading-pass", f"a frame has at most {PASSES_PER_FRAME} reading passes, for one council.")
    return word, passes


def _convert(value: object, shape: type[_T]) -> _T:
    try:
        return msgspec.convert(value, shape, builtin_types=(bytes,))
    except msgspec.ValidationError as error:
        raise Malformed("reading-pass", "this is not a reading pass.") from error
