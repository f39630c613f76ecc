"""Encrypt votes that stay hidden from the other members until the ballot ends.

A voter publishes a salted hash of the choice (the commitment), so that the choice cannot be changed later. Each teller
gets the salt and the choice in an encrypted message (a box).

A box is libsodium's sealed box (an ephemeral X25519 key, then XSalsa20 and Poly1305) to the teller's Ed25519 key,
converted. Every box of a ballot has the same size, so that its length does not reveal the choice. Tellers open their
boxes as the votes arrive, so they see the choices.
"""

from hashlib import blake2b, sha256
from typing import Any, Final

from nacl.bindings import (
    crypto_box,
    crypto_box_seal_open,
    crypto_box_seed_keypair,
    crypto_sign_ed25519_pk_to_curve25519,
    crypto_sign_ed25519_sk_to_curve25519,
    crypto_sign_seed_keypair,
)
from nacl.exceptions import CryptoError

from ..codec import decode, encode
from ..errors import Malformed, Misuse

__all__ = [
    "BOX_SIZE",
    "MAX_CHOICE",
    "SALT_SIZE",
    "Opening",
    "compute_commitment",
    "open_box",
    "seal_box",
    "seal_boxes",
    "unpack_boxes",
]

SALT_SIZE: Final = 16
MAX_CHOICE: Final = 384
"""The largest size of the choice in a hidden vote, in bytes of its canonical form. A teller's list of votes has to
publish it for everyone.
"""
BOX_SIZE: Final = 48 + SALT_SIZE + 2 + MAX_CHOICE
"""The size of every box in which a hidden vote is sealed for one teller, in bytes."""

Opening = tuple[bytes, Any]
"""The content of a hidden vote: the salt (16 bytes) and the choice."""


def compute_commitment(salt: bytes, choice: object) -> bytes:
    """Return the 32-byte hash that binds a voter to a choice without revealing it: SHA-256 of salt + encoded choice.

    salt: 16 secret bytes, which keep others from guessing the choice from its hash.
    """
    return sha256(salt + encode(choice)).digest()


def seal_box(teller: bytes, salt: bytes, choice: object) -> bytes | None:
    """Encrypt a voter's choice and its salt into a sealed box that only one teller can open.

    Return None if the teller's key cannot be used for encryption. Raises `Misuse` if the choice is too long.

    teller: the teller's public Ed25519 key.
    salt: 16 secret bytes, new for each vote. The box's own ephemeral key is derived from them, so that no other random
        numbers are needed.
    """
    encoded = encode(choice)
    if len(encoded) > MAX_CHOICE or len(salt) != SALT_SIZE:
        raise Misuse(f"a hidden choice has at most {MAX_CHOICE} bytes, and a salt of {SALT_SIZE}")
    ephemeral, secret = crypto_box_seed_keypair(sha256(b"folkmoot box 1\n" + salt + teller).digest())
    try:
        key = crypto_sign_ed25519_pk_to_curve25519(teller)
    except CryptoError:
        return None  # the key can sign, but is outside the group that key exchange uses
    nonce = blake2b(ephemeral + key, digest_size=24).digest()
    padded = salt + len(encoded).to_bytes(2, "big") + encoded.ljust(MAX_CHOICE, b"\0")
    return bytes(ephemeral + crypto_box(padded, nonce, key, secret))


def open_box(seed: bytes, box: bytes) -> Opening | None:
    """Decrypt a hidden vote's sealed box into its salt and choice. None if it is invalid or for another teller.

    seed: the teller's secret Ed25519 seed.
    """
    if len(box) != BOX_SIZE:
        return None
    public, secret = crypto_sign_seed_keypair(seed)
    try:
        padded = crypto_box_seal_open(
            box, crypto_sign_ed25519_pk_to_curve25519(public), crypto_sign_ed25519_sk_to_curve25519(secret)
        )
    except CryptoError:
        return None
    size = int.from_bytes(padded[SALT_SIZE : SALT_SIZE + 2], "big")
    try:
        return padded[:SALT_SIZE], decode(padded[SALT_SIZE + 2 :][:size], MAX_CHOICE)
    except Malformed:
        return None


def seal_boxes(tellers: tuple[bytes, ...], salt: bytes, choice: object) -> bytes:
    """Return the attachment of a hidden vote that has the choice sealed in a box for each of these tellers, sorted by
    their keys.

    salt: 16 secret bytes.
    """
    boxes = [(teller, seal_box(teller, salt, choice)) for teller in sorted(tellers)]
    return encode([[teller, box] for teller, box in boxes if box is not None])


def unpack_boxes(part: bytes) -> dict[bytes, bytes]:
    """Parse the attachment (`part`) of a hidden vote into a dict: teller's key -> the choice encrypted for that teller.

    Raises `Malformed` unless the items are sorted by key, with one for each key.
    """
    value = decode(part, len(part))
    pairs = value if isinstance(value, list) else [value]
    for pair in pairs:
        if not isinstance(pair, list) or len(pair) != 2 or not all(type(item) is bytes for item in pair):
            raise Malformed("cast-boxes", "the boxes of a hidden cast are not pairs of a teller and a box.")
    boxes: dict[bytes, bytes] = dict(pairs)
    if list(boxes) != sorted(pair[0] for pair in pairs):
        raise Malformed("cast-boxes", "the boxes of a hidden cast are not sorted, one for each teller.")
    return boxes
