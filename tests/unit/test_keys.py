from itertools import product

import pytest
from nacl.bindings import crypto_sign_open
from nacl.exceptions import BadSignatureError

from folkmoot_protocol import keys
from folkmoot_protocol.errors import Misuse
from folkmoot_protocol.keys import (
    ENROLMENT_DOMAIN,
    EPOCH_DOMAIN,
    OPERATION_DOMAIN,
    derive_public_key,
    sign,
    verify,
    verify_many,
)
from tests.support.harness.table_tests import for_each_row

SEED = bytes(range(32))
FIELD = (1 << 255) - 19
# The order of the base point (RFC 8032, section 5.1).
ORDER = (1 << 252) + 27742317777372353535851937790883648493
KEY = derive_public_key(SEED)


def test_signatures_match_rfc_8032() -> None:
    # RFC 8032, section 7.1, test 1 (empty message) and test 2 (one byte)
    seed = bytes.fromhex("9d61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60")
    assert derive_public_key(seed).hex() == "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a"
    expected = (
        "e5564300c360ac729086e2cc806e828a84877f1eb8e5d974d873e06522490155"
        "5fb8821590a33bacc61e39701cf9b46bd25bf5f0595bbe24655141438e7a100b"
    )
    assert sign(seed, b"", b"").hex() == expected
    seed = bytes.fromhex("4ccd089b28ff96da9db6c346ec114e0f5b8a319f35aba624da8cf6ed4fb8a6fb")
    assert sign(seed, b"", b"\x72").hex().startswith("92a009a9f0d4cab8720e820b5f642540")
    assert sign(seed, b"\x72", b"") == sign(seed, b"", b"\x72")


def test_signature_is_valid_only_for_its_domain_message_and_key() -> None:
    signature = sign(SEED, OPERATION_DOMAIN, b"hello")
    assert verify(KEY, OPERATION_DOMAIN, b"hello", signature)
    assert not verify(KEY, EPOCH_DOMAIN, b"hello", signature)
    assert not verify(KEY, OPERATION_DOMAIN, b"hullo", signature)
    assert not verify(derive_public_key(bytes(32)), OPERATION_DOMAIN, b"hello", signature)


def test_no_domain_is_a_prefix_of_another() -> None:
    domains = [value for name, value in vars(keys).items() if name.endswith("_DOMAIN") and isinstance(value, bytes)]
    assert len(domains) >= 9
    assert len(set(domains)) == len(domains)
    for one in domains:
        assert one.endswith(b"\n")
        assert [other for other in domains if other.startswith(one)] == [one]


@pytest.mark.parametrize("place", [0, 31, 32, 63])
def test_changed_signature_is_invalid(place: int) -> None:
    signature = bytearray(sign(SEED, ENROLMENT_DOMAIN, b"m"))
    signature[place] ^= 1
    assert not verify(KEY, ENROLMENT_DOMAIN, b"m", bytes(signature))


@pytest.mark.parametrize(
    ("key", "signature"), [(KEY[:-1], 64), (KEY + b"\0", 64), (b"", 64), (KEY, 63), (KEY, 65), (KEY, 0)]
)
def test_wrong_lengths_verify_nothing(key: bytes, signature: int) -> None:
    assert not verify(key, ENROLMENT_DOMAIN, b"m", bytes(signature))


def test_batch_verification_matches_single_verification() -> None:
    signature = sign(SEED, OPERATION_DOMAIN, b"m")
    cases = [
        (KEY, b"m", signature),
        (KEY, b"n", signature),
        (KEY[:-1], b"m", signature),
        (KEY, b"m", signature[:-1]),
        (KEY, b"m", signature + b"m"),
    ]
    expected = [verify(key, OPERATION_DOMAIN, message, signature) for key, message, signature in cases]
    assert verify_many(OPERATION_DOMAIN, cases) == expected == [True, False, False, False, False]


def test_non_canonical_signatures_and_small_order_keys_are_invalid() -> None:
    # S + L is the same number modulo L, and lenient verifiers take it for the same signature.
    signature = sign(SEED, OPERATION_DOMAIN, b"m")
    stretched = signature[:32] + (int.from_bytes(signature[32:], "little") + ORDER).to_bytes(32, "little")
    assert verify(KEY, OPERATION_DOMAIN, b"m", signature)
    assert not verify(KEY, OPERATION_DOMAIN, b"m", stretched)
    # A point of small order as the key, and the neutral element as R: S = 0 fits every message.
    neutral = b"\x01" + bytes(31)
    assert not verify(neutral, OPERATION_DOMAIN, b"m", neutral + bytes(32))


def verify_with_pynacl(key: bytes, message: bytes, signature: bytes) -> bool:
    """Return whether PyNaCl's public function accepts the signature."""
    try:
        crypto_sign_open(signature + OPERATION_DOMAIN + message, key)
    except BadSignatureError:
        return False
    return True


LOW_ORDER_POINTS = [
    *(point.to_bytes(32, "little") for point in (0, 1, FIELD - 1, FIELD, FIELD + 1)),
    bytes.fromhex("26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05"),
    bytes.fromhex("c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a"),
]
"""Points of low order, two of them encoded with a number that is too large.

Some libraries accept any signature by them.
"""


@for_each_row(
    "key, first, second",
    product(
        [KEY, derive_public_key(bytes(32)), *LOW_ORDER_POINTS],
        [sign(SEED, OPERATION_DOMAIN, b"m")[:32], *LOW_ORDER_POINTS],
        [sign(SEED, OPERATION_DOMAIN, b"m")[32:], bytes(32), ORDER.to_bytes(32, "little")],
    ),
)
def test_the_verdict_is_that_of_pynacls_own_function(key: bytes, first: bytes, second: bytes) -> None:
    for message in (b"m", b"", bytes(100_000)):
        good = (key, first + second, message) == (KEY, sign(SEED, OPERATION_DOMAIN, b"m"), b"m")
        assert (
            verify(key, OPERATION_DOMAIN, message, first + second)
            == verify_with_pynacl(key, message, first + second)
            == good
        )


@pytest.mark.parametrize("length", [0, 31, 33, 64])
def test_a_seed_has_32_bytes(length: int) -> None:
    with pytest.raises(Misuse, match="32 bytes"):
        derive_public_key(bytes(length))
    with pytest.raises(Misuse, match="32 bytes"):
        sign(bytes(length), OPERATION_DOMAIN, b"")


def test_bytes_cannot_move_between_key_signature_and_message() -> None:
    """libsodium reads the first 32 bytes of the key, and the signature as the first 64 bytes before the message."""
    signature = sign(SEED, b"", b"not guilty")
    said = [
        (KEY, b"not guilty", signature),
        (KEY + b"\0", b"not guilty", signature),
        (KEY, b"guilty", signature + b"not "),
        (KEY, signature[-1:] + b"not guilty", signature[:-1]),
    ]
    assert [verify(key, b"", message, signed) for key, message, signed in said] == [True, False, False, False]
    assert verify_many(b"", said) == [True, False, False, False]
