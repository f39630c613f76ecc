"""Test of the seal's format."""

import base64
from hashlib import sha256

from folkmoot_protocol.council.voting.seal import compute_seal


def test_seal_is_the_first_hundred_bits_in_four_groups() -> None:
    council, tellers = bytes(range(32)), bytes(range(32, 64))
    standard = base64.b32encode(sha256(b"folkmoot seal 1\n" + council + tellers).digest()).decode()[:20]
    letters = standard.translate(str.maketrans("ABCDEFGHIJKLMNOPQRSTUVWXYZ234567", "0123456789abcdefghjkmnpqrstvwxyz"))
    assert compute_seal(council, tellers).split("-") == [letters[:5], letters[5:10], letters[10:15], letters[15:]]
