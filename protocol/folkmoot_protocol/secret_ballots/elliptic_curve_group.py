"""The group of Ed25519's points of prime order, computed by libsodium. Scalars are whole numbers below L."""

from collections.abc import Callable, Iterable, Sequence
from functools import cache
from hashlib import sha512
from itertools import count
from typing import Final

from nacl.bindings import (
    crypto_core_ed25519_add,
    crypto_core_ed25519_is_valid_point,
    crypto_core_ed25519_sub,
    crypto_scalarmult_ed25519_base_noclamp,
    crypto_scalarmult_ed25519_noclamp,
)

from ..errors import Malformed, Misuse

__all__ = [
    "GROUP_ORDER",
    "MESSAGE_SIZE",
    "NEUTRAL_POINT",
    "RandomBelow",
    "add_points",
    "compute_challenge",
    "decode_point",
    "derive_generators",
    "draw_scalar",
    "encode_point",
    "is_libsodium_sound",
    "multiply_base",
    "multiply_point",
    "read_points",
    "read_scalars",
    "subtract_points",
    "sum_products",
    "write_scalars",
]

RandomBelow = Callable[[int], int]
"""A function that returns a random whole number from 0 to below its argument, each with the same probability, as
`secrets.randbelow` does.

Pass the system's function to create keys, to seal and to shuffle. Never use random numbers that follow from a seed: a
restart would repeat them, and two openings of one ballot would link votes to voters.
"""
GROUP_ORDER: Final = 2**252 + 27742317777372353535851937790883648493
NEUTRAL_POINT: Final = b"\1" + bytes(31)
"""The neutral point. libsodium fails if it is the input or the result of a product."""
MESSAGE_SIZE: Final = 29
"""The number of bytes of a message that one point of the curve can carry."""


def is_libsodium_sound() -> bool:
    """Return whether libsodium rejects curve points with a component of order 2, as it must (CVE-2025-69277).

    Versions before 2025-12-31 accept them. A node with such a version would get different results from other nodes, so
    it must not follow a council with secret ballots.
    """
    order_two = (2**255 - 20).to_bytes(32, "little")  # (0, -1)
    return not crypto_core_ed25519_is_valid_point(crypto_core_ed25519_add(multiply_base(1), order_two))


def draw_scalar(chance: RandomBelow) -> int:
    """Return a random scalar, never 0.

    chance: the source of random numbers.
    """
    return 1 + chance(GROUP_ORDER - 1)


def multiply_point(scalar: int, point: bytes) -> bytes:
    """Return scalar * point."""
    scalar %= GROUP_ORDER
    if not scalar or point == NEUTRAL_POINT:
        return NEUTRAL_POINT
    return crypto_scalarmult_ed25519_noclamp(scalar.to_bytes(32, "little"), point)


def multiply_base(scalar: int) -> bytes:
    """Return scalar * G, where G is the generator of the group."""
    scalar %= GROUP_ORDER
    return crypto_scalarmult_ed25519_base_noclamp(scalar.to_bytes(32, "little")) if scalar else NEUTRAL_POINT


def add_points(points: Iterable[bytes]) -> bytes:
    """Return the sum of points."""
    total = NEUTRAL_POINT
    for point in points:
        total = point if total == NEUTRAL_POINT else crypto_core_ed25519_add(total, point)
    return total


def subtract_points(a: bytes, b: bytes) -> bytes:
    """Return the difference of two points, a - b."""
    return crypto_core_ed25519_sub(a, b)


def sum_products(scalars: Iterable[int], points: Iterable[bytes]) -> bytes:
    """Return the sum of scalar * point over all pairs of these scalars and points."""
    return add_points(multiply_point(scalar, point) for scalar, point in zip(scalars, points, strict=True))


def read_points(data: bytes) -> list[bytes]:
    """Split untrusted bytes into curve points of 32 bytes each.

    Raises `Malformed` unless each is canonical, of prime order, and not the identity.
    """
    points = [data[at : at + 32] for at in range(0, len(data), 32)]
    if len(data) % 32 or not all(crypto_core_ed25519_is_valid_point(point) for point in points):
        raise Malformed("secret-point", "a point lies outside the group")
    return points


def read_scalars(data: bytes) -> list[int]:
    """Split untrusted bytes into scalars (integers by which curve points are multiplied), 32 bytes each, little-endian.

    Raises `Malformed` if bytes are left over, or if a scalar is not below `GROUP_ORDER`.
    """
    scalars = [int.from_bytes(data[at : at + 32], "little") for at in range(0, len(data), 32)]
    if len(data) % 32 or not all(scalar < GROUP_ORDER for scalar in scalars):
        raise Malformed("secret-scalar", "a scalar is not reduced")
    return scalars


def write_scalars(scalars: Iterable[int]) -> bytes:
    """Return the scalars in 32 bytes each, little-endian."""
    return b"".join((scalar % GROUP_ORDER).to_bytes(32, "little") for scalar in scalars)


def compute_challenge(domain: bytes, *fields: bytes | Sequence[bytes]) -> int:
    """Return a proof's challenge: a scalar hashed from `domain` and all fields.

    Each field is prefixed with its length, so the result also depends on where the fields begin and end.
    """
    state = sha512(domain)
    for field in fields:
        data = field if isinstance(field, bytes) else b"".join(field)
        state.update(len(data).to_bytes(8, "big") + data)
    return int.from_bytes(state.digest(), "little") % GROUP_ORDER


def encode_point(message: bytes) -> bytes:
    """Encode a 29-byte message as a point of the curve, from which `decode_point` recovers it.

    A counter is appended to the message until the bytes are a valid point of the group, which takes about 16 tries.
    """
    if len(message) != MESSAGE_SIZE:
        raise Misuse("a point carries 29 bytes")
    candidates = (message + tries.to_bytes(2, "little") + b"\0" for tries in count())
    return next(point for point in candidates if crypto_core_ed25519_is_valid_point(point))


def decode_point(point: bytes) -> bytes | None:
    """Return the message that `encode_point` encoded as the curve point `point`, or None if it is no such encoding."""
    message = point[:MESSAGE_SIZE]
    return message if encode_point(message) == point else None


def derive_generators(number: int) -> tuple[bytes, ...]:
    """Return `number` fixed curve points, derived from hashes so that no one knows how they relate to each other."""
    return tuple(map(_derive_generator, range(number)))


@cache
def _derive_generator(index: int) -> bytes:
    return encode_point(sha512(b"folkmoot generator 1\n" + index.to_bytes(4, "big")).digest()[:MESSAGE_SIZE])
