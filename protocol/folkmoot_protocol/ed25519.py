"""Verify Ed25519 signatures.

libsodium's acceptance rules are part of the protocol: other verifiers accept other edge cases, and nodes that used them
would disagree on which operations are valid. This needs nothing but the compiled library, so that a process which only
verifies starts quickly.
"""

from collections.abc import Iterable
from typing import Final

from nacl._sodium import ffi, lib  # type: ignore[import-not-found]  # compiled, and without types

__all__ = ["verify", "verify_many"]

lib.sodium_init()  # safe to call more than once, and PyNaCl calls it too

_open: Final = lib.crypto_sign_open  # looked up once, since it is called for every operation
_NULL: Final = ffi.NULL


def verify(key: bytes, domain: bytes, message: bytes, signature: bytes) -> bool:
    """Return whether `signature` is a valid signature by `key` over `domain + message`.

    A key or signature of the wrong length is invalid.
    """
    if len(key) != 32 or len(signature) != 64:
        return False
    # PyNaCl's wrapper would copy the message twice, although the caller has it (docs/design/network.md).
    signed = signature + domain + message
    return not _open(_NULL, _NULL, signed, len(signed), key)


def verify_many(domain: bytes, signed_messages: Iterable[tuple[bytes, bytes, bytes]]) -> list[bool]:
    """Return what `verify` returns for each `(key, message, signature)` in `signed_messages`, with less overhead.

    domain: the purpose of these signatures, which precedes each message.
    """
    return [
        len(key) == 32
        and len(signature) == 64
        and not _open(_NULL, _NULL, signed := signature + domain + message, len(signed), key)
        for key, message, signature in signed_messages
    ]
