"""Reading passes and their frames: what is signed is read back, and nothing else is accepted."""

from contextlib import suppress

import pytest
from hypothesis import given
from hypothesis import strategies as st

from folkmoot.support.reading_pass import MAX_LIFETIME_MS, PASSES_PER_FRAME, encode_frame, parse_frame, parse_pass
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.errors import Malformed
from tests.support.federations.reading_passes import sign_with

KEYS = st.binary(min_size=32, max_size=32)
PASSES = st.builds(sign_with, KEYS, KEYS, KEYS, st.integers(0, 1 << 52), st.none() | st.just(0))
VALUES = st.none() | st.booleans() | st.integers(-5, (1 << 63) - 1) | st.binary() | KEYS | st.text("aA=")


@given(PASSES, st.integers(0, PASSES_PER_FRAME))
def test_pass_is_read_back(signed, count):
    assert signed.is_signed()
    assert parse_frame(encode_frame("show", [signed] * count)) == ("show", [signed] * count)


@given(PASSES, st.integers(0, 6), st.lists(VALUES, max_size=2))
def test_changed_pass_is_refused(signed, place, values):
    fields = decode(signed.encode(), 200)
    fields[place : place + 1] = values
    with suppress(Malformed):
        assert parse_pass(encode(fields)).is_signed() == (encode(fields) == signed.encode())


def test_limits_of_a_frame():
    key = bytes(32)
    longest = sign_with(key, key, key, 5, 5 + MAX_LIFETIME_MS)
    assert parse_pass(longest.encode()) == longest
    for passes in (
        [sign_with(key, key, key, 4, longest.until)],
        [longest] * (PASSES_PER_FRAME + 1),
        [longest, sign_with(key, b"x" * 32, key, 5)],
    ):
        with pytest.raises(Malformed):
            parse_frame(encode_frame("show", passes))
