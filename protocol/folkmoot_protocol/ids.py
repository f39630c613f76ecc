"""Ids of 32 bytes, keys, and the text forms that people copy.

The text forms are common standards: CIDv1 (dag-cbor, sha2-256, base32) for operations, `did:key` for people and
devices, PeerId for nodes.
"""

import base64
import re
from functools import lru_cache
from hashlib import sha256
from typing import NewType

from .errors import Malformed
from .text import quote

__all__ = [
    "DeviceKey",
    "Digest",
    "Membership",
    "NodeKey",
    "OperationId",
    "PersonKey",
    "TellerKey",
    "b58decode",
    "b58encode",
    "digest",
    "format_did_key",
    "format_node_key",
    "format_operation_id",
    "is_short_id",
    "parse_did_key",
    "parse_node_key",
    "parse_operation_id",
]

OperationId = NewType("OperationId", bytes)
"""SHA-256 of an operation's header, 32 bytes."""
PersonKey = NewType("PersonKey", bytes)
"""A person's Ed25519 public key, 32 bytes."""
DeviceKey = NewType("DeviceKey", bytes)
"""A device's Ed25519 public key, 32 bytes. Devices sign operations."""
NodeKey = NewType("NodeKey", bytes)
"""A node's Ed25519 public key, 32 bytes. Its PeerId is derived from it."""
TellerKey = NewType("TellerKey", bytes)
"""A teller's Ed25519 public key, 32 bytes."""
Membership = NewType("Membership", bytes)
"""The id of one person's membership in a council: that of the request, or founding operation, by which she was
admitted, 32 bytes.
"""
Digest = NewType("Digest", bytes)
"""A SHA-256 of canonical bytes, 32 bytes."""

_ALPHABET = "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz"
_LETTER_VALUES = {c: i for i, c in enumerate(_ALPHABET)}
_TEN_LETTERS = 58**10
_CID_HEAD = b"\x01\x71\x12\x20"  # CIDv1, dag-cbor, sha2-256, 32 bytes
_ED25519_HEAD = b"\xed\x01"  # multicodec ed25519-pub as a varint
_PEER_HEAD = b"\x00\x24\x08\x01\x12\x20"  # identity multihash of the protobuf public key
_PEER_CID_HEAD = b"\x01\x72"  # CIDv1, libp2p-key
_MULTIBASES = {"b": "abcdefghijklmnopqrstuvwxyz234567", "k": "0123456789abcdefghijklmnopqrstuvwxyz", "z": _ALPHABET}
"""The first letter of a CID -> the alphabet of its base, in which 40 bytes are one number."""
_LETTER_PAIRS = [first + second for first in _MULTIBASES["b"] for second in _MULTIBASES["b"]]
_SHIFTS = range(280, -1, -10)
_MAX_TEXT_LENGTH = 128
_CACHE_SIZE = 1 << 14
"""The number of cached text forms. One response often names the same few people and operations many times."""


def digest(data: bytes) -> Digest:
    """Return the SHA-256 of `data`."""
    return Digest(sha256(data).digest())


def b58encode(data: bytes) -> str:
    """Return `data` in base58 (Bitcoin alphabet), with leading zero bytes as leading `1`s."""
    number = int.from_bytes(data, "big")
    letters = []
    while number:
        # Dividing a long number is slow, so get ten letters at once.
        number, chunk = divmod(number, _TEN_LETTERS)
        for _ in range(10):
            chunk, digit = divmod(chunk, 58)
            letters.append(_ALPHABET[digit])
    return "1" * (len(data) - len(data.lstrip(b"\0"))) + "".join(reversed(letters)).lstrip("1")


def b58decode(text: str) -> bytes:
    """Return the bytes of a text in base58. Raises `Malformed` for a letter that base58 does not have."""
    number = 0
    for letter in text:
        if letter not in _LETTER_VALUES:
            raise Malformed("base58", f"{quote(letter)} cannot be part of an id or a key. Copy the text again.")
        number = number * 58 + _LETTER_VALUES[letter]
    zeros = len(text) - len(text.lstrip("1"))
    return b"\0" * zeros + number.to_bytes((number.bit_length() + 7) // 8, "big")


def format_operation_id(operation: bytes) -> str:
    """Return the text form of an operation's 32-byte id, a CIDv1 in base32: `bafyrei...`, 59 letters."""
    return _encode_operation_id(operation)


@lru_cache(_CACHE_SIZE)
def _encode_operation_id(operation: bytes) -> str:
    # The 288 bits of 36 bytes are padded to the 290 bits of 58 letters. Looking up two letters at once takes less than
    # half the time of `base64`, which matters for lists with thousands of ids.
    number = int.from_bytes(_CID_HEAD + operation, "big") << 2
    return "b" + "".join([_LETTER_PAIRS[number >> shift & 1023] for shift in _SHIFTS])


def is_short_id(text: str) -> bool:
    """Return whether a text is the beginning of an id, at least as long as commands print it, but not all of it."""
    return re.fullmatch("bafyrei[a-z2-7]{8,51}", text) is not None


def parse_operation_id(text: str) -> OperationId:
    """Return the id that `format_operation_id` turned into this text. Raises `Malformed` if it is not one."""
    return _decode_operation_id(text)


@lru_cache(_CACHE_SIZE)
def _decode_operation_id(text: str) -> OperationId:
    raw = b""
    if re.fullmatch("b[a-z2-7]{58}", text):
        raw = base64.b32decode(text[1:] + "======", casefold=True)
    if raw[:4] != _CID_HEAD or format_operation_id(raw[4:]) != text:
        if is_short_id(text):
            raise Malformed(
                "operation-text",
                f"{quote(text)} is not an id, but only the beginning of one. To get the whole id, add --json to the command that printed it.",
            )
        raise Malformed(
            "operation-text", f"{quote(text[:70])} is not an id. Ids have 59 characters and start with 'bafyrei'."
        )
    return OperationId(raw[4:])


def format_did_key(key: bytes) -> str:
    """Return a person's or device's key as `did:key:z6Mk...`."""
    return "did:key:z" + _encode_key(_ED25519_HEAD + key)


def parse_did_key(text: str) -> PersonKey:
    """Return the key that `format_did_key` turned into this text. Raises `Malformed` if it is not one."""
    raw = b""
    if text.startswith("did:key:z") and len(text) <= _MAX_TEXT_LENGTH:
        raw = b58decode(text[9:])
    if raw[:2] != _ED25519_HEAD or len(raw) != 34 or format_did_key(raw[2:]) != text:
        raise Malformed(
            "person-text", f"{quote(text[:70])} is not a person's key. These keys start with 'did:key:z6Mk'."
        )
    return PersonKey(raw[2:])


def format_node_key(key: bytes) -> str:
    """Return a node's key as a libp2p PeerId: `12D3KooW...`."""
    return _encode_key(_PEER_HEAD + key)


@lru_cache(_CACHE_SIZE)
def _encode_key(key: bytes) -> str:
    return b58encode(key)


def parse_node_key(text: str) -> NodeKey:
    """Return the key in a PeerId, which is written as `format_node_key` returns it or as a CIDv1.

    Both forms are in use: https://github.com/libp2p/specs/blob/master/peer-ids/peer-ids.md

    Raises `Malformed` if it is not an Ed25519 PeerId.
    """
    raw = b""
    if len(text) <= _MAX_TEXT_LENGTH:
        raw = _decode_peer_cid(text) if text[:1] in _MULTIBASES else b58decode(text)
    if raw[:6] != _PEER_HEAD or len(raw) != 38:
        raise Malformed("peer-text", f"{quote(text[:70])} is not a node's PeerId. PeerIds start with '12D3KooW'.")
    return NodeKey(raw[6:])


def _decode_peer_cid(text: str) -> bytes:
    """Decode a libp2p PeerId that is written as a CIDv1 (`bafz...`) into its multihash, which wraps the node's key.

    Return empty bytes if it is not such a CID.

    text: must begin with a letter in `_MULTIBASES`, which names its alphabet.
    """
    alphabet = _MULTIBASES[text[0]]
    number = 0
    for letter in text[1:]:
        if letter not in alphabet:
            return b""
        number = number * len(alphabet) + alphabet.index(letter)
    raw = number.to_bytes((number.bit_length() + 7) // 8, "big")
    return raw[2:] if raw[:2] == _PEER_CID_HEAD else b""
