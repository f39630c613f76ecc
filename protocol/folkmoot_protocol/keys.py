"""Ed25519 signatures with domain separation.

Every signature is over `domain + message`, so that a signature made for one purpose proves nothing for another.
"""

from typing import Final

from nacl.bindings import crypto_sign, crypto_sign_seed_keypair

from .ed25519 import verify, verify_many
from .errors import Misuse

__all__ = [
    "DECISION_DOMAIN",
    "ENROLMENT_DOMAIN",
    "EPOCH_DOMAIN",
    "LEAVE_DOMAIN",
    "NODE_DOMAIN",
    "OPERATION_DOMAIN",
    "POSSESSION_DOMAIN",
    "REPLACEMENT_DOMAIN",
    "REVOCATION_DOMAIN",
    "ROOM_DOMAIN",
    "SESSION_DOMAIN",
    "TELLER_DOMAIN",
    "derive_public_key",
    "sign",
    "verify",
    "verify_many",
]

OPERATION_DOMAIN: Final = b"folkmoot operation 1\n"
ENROLMENT_DOMAIN: Final = b"folkmoot enrolment 1\n"
POSSESSION_DOMAIN: Final = b"folkmoot possession 1\n"
REVOCATION_DOMAIN: Final = b"folkmoot revocation 1\n"
LEAVE_DOMAIN: Final = b"folkmoot leave 1\n"
NODE_DOMAIN: Final = b"folkmoot node 1\n"
TELLER_DOMAIN: Final = b"folkmoot teller 1\n"
EPOCH_DOMAIN: Final = b"folkmoot epoch 1\n"
DECISION_DOMAIN: Final = b"folkmoot decision 1\n"
REPLACEMENT_DOMAIN: Final = b"folkmoot replacement 1\n"
SESSION_DOMAIN: Final = b"folkmoot session 1\n"
ROOM_DOMAIN: Final = b"folkmoot room 1\n"


def derive_public_key(seed: bytes) -> bytes:
    """Return the 32-byte Ed25519 public key of a 32-byte seed."""
    if len(seed) != 32:
        raise Misuse("a seed has 32 bytes")
    return crypto_sign_seed_keypair(seed)[0]


def sign(seed: bytes, domain: bytes, message: bytes) -> bytes:
    """Return a 64-byte signature over `domain + message` by the key of `seed`."""
    if len(seed) != 32:
        raise Misuse("a seed has 32 bytes")
    return crypto_sign(domain + message, crypto_sign_seed_keypair(seed)[1])[:64]
