"""Tests of `protocol/folkmoot_protocol/text.py`: its results are those of Python 3.11, which has Unicode 14.0, on every
Python.

`tests/interop/test_python_versions.py` runs them on the oldest and the newest Python.
"""

import sys
import unicodedata
from decimal import Decimal
from fractions import Fraction
from random import Random

import pytest

from folkmoot_protocol.council.accounting.accounts import Account, normalize_name
from folkmoot_protocol.council.operations.annotations import is_valid_date
from folkmoot_protocol.counting.plain_data import to_plain_data
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.text import (
    compose,
    fold_case,
    format_integer,
    is_blank,
    join_lines,
    quote,
    replace_unprintable,
    trim,
)
from scripts.unicode_tables import TARGET, VERSION, build_module
from tests.support.harness.repetitions import repetitions

needs_unicode_14 = pytest.mark.skipif(unicodedata.unidata_version != VERSION, reason="compares with Python 3.11")
OLD_CHARACTERS = (
    "aAeEsSiI ß'\"\\\n\x00\x85\xa0\xadÅǺİıΐΣς\u0301\u0307\u0308\u0323\u0327\u0338\u0344\u0345\u03b1\u1e69\u1f80\u212b=\u2003"
    "\u0915\u093c\u0958\u09c7\u09be\u0f71\u0f72\u0f73\u1100\u1112\u1161\u1175\u1176\u11a7\u11a8\u11c2\u11c3가각힣😀\U0002f800"
)
"""Characters that compose, decompose, reorder or fold in unusual ways, and that all supported Pythons treat alike."""


def assert_same_as_python(text: str) -> None:
    assert compose(text) == unicodedata.normalize("NFC", text)
    assert fold_case(text) == text.casefold()
    assert (trim(text), is_blank(text), join_lines(text)) == (text.strip(), not text.strip(), " ".join(text.split()))
    assert replace_unprintable(text, "?") == "".join(char if char.isprintable() else "?" for char in text)
    assert quote(text) == repr(text)


def test_old_characters_are_treated_as_python_treats_them() -> None:
    rng = Random(1)
    for _ in range(3000):
        assert_same_as_python("".join(rng.choices(OLD_CHARACTERS, k=rng.randrange(7))))
    assert quote([b"\xe4", 1]) == r"[b'\xe4', 1]"


@needs_unicode_14
@pytest.mark.parametrize("planes", repetitions([(0, 1, 2, 3, 14), range(17)], quick=0, long=1), ids=["used", "all"])
def test_every_character_is_treated_as_in_unicode_14(planes) -> None:
    assert TARGET.read_text() == build_module()
    for start in range(0, sys.maxunicode, 256):
        plane, offset = divmod(start, 1 << 16)
        if offset and plane not in planes:
            continue
        block = "".join(map(chr, range(start, start + 256)))
        assert_same_as_python(block)
        if (decomposed := unicodedata.normalize("NFD", block)) != block:
            assert_same_as_python(decomposed)
    marks = [char for char in map(chr, range(sys.maxunicode)) if unicodedata.combining(char)]
    for mark in marks:
        assert_same_as_python(f"e\u0301{mark}\u0323 a{mark}\u0301")


def test_characters_of_later_unicode_versions_stay_as_they_are() -> None:
    for name in (
        "\U00010d50",  # A capital letter of Garay, from Unicode 16.
        "\U000105d2\u0307",  # A letter of Todhri that composes with the dot in Unicode 16.
        "a\U00010efd\u0301",  # A mark of Unicode 15, past which the accent would reach the letter.
    ):
        assert normalize_name(name) == name
    assert Account.of("home", "\ua7dc".encode()) != Account.of("home", "\u019b".encode())
    assert Malformed("rule", "\U0001fae8 \U0001fae0").message == "\ufffd \U0001fae0"
    assert quote("\U0001fae8é") == r"'\U0001fae8é'"


def test_numbers_of_any_length_are_written_out() -> None:
    for number in (0, -7, 10**600 - 1, 10**600, -(10**1200) - 5, 7**9000):
        assert format_integer(number) == str(Decimal(number))
    assert to_plain_data(Fraction(1, 10**5000)) == "1/1" + "0" * 5000


def test_a_day_has_only_one_spelling() -> None:
    days = ["2028-02-29", "2027-02-29", "20280229", "2028-W09-2", "2028-02-29\n", "٢٠٢٨-02-29"]
    assert [day for day in days if is_valid_date(day)] == ["2028-02-29"]
