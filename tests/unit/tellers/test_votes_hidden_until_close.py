"""Tests of votes that are encrypted for one teller: only it can read them, and their size does not reveal
the choice.
"""

import pytest
from nacl.bindings import crypto_box_seal, crypto_sign_ed25519_pk_to_curve25519

from folkmoot_protocol.codec import encode
from folkmoot_protocol.errors import Malformed, Misuse
from folkmoot_protocol.keys import derive_public_key
from folkmoot_protocol.tellers.votes_hidden_until_close import (
    BOX_SIZE,
    MAX_CHOICE,
    SALT_SIZE,
    compute_commitment,
    open_box,
    seal_box,
    seal_boxes,
    unpack_boxes,
)
from tests.support.councils.small_councils import seed

HALL, MILL = seed("hall"), seed("mill")
TELLERS = (derive_public_key(HALL), derive_public_key(MILL))
SECRET = bytes(SALT_SIZE)


def test_a_box_opens_for_its_teller_alone() -> None:
    box = seal_box(TELLERS[0], SECRET, "yes")
    assert box is not None
    assert open_box(HALL, box) == (SECRET, "yes")
    assert open_box(MILL, box) is None
    assert open_box(HALL, box[:-1] + bytes([box[-1] ^ 1])) is None


def test_every_box_has_the_same_size() -> None:
    for choice in ("yes", [[2], [0, 1]], "x" * (MAX_CHOICE - 3)):
        box = seal_box(TELLERS[0], SECRET, choice)
        assert box is not None
        assert len(box) == BOX_SIZE
        assert open_box(HALL, box) == (SECRET, choice)


def test_a_choice_or_salt_of_the_wrong_length_is_not_sealed() -> None:
    with pytest.raises(Misuse, match="384 bytes"):
        seal_box(TELLERS[0], SECRET, "x" * MAX_CHOICE)
    with pytest.raises(Misuse, match="salt of 16"):
        seal_box(TELLERS[0], b"short", "yes")


def test_no_box_is_sealed_for_a_key_outside_the_group() -> None:
    low_order = bytes([1]) + bytes(31)
    assert seal_box(low_order, SECRET, "yes") is None
    assert unpack_boxes(seal_boxes((low_order, TELLERS[0]), SECRET, "yes")).keys() == {TELLERS[0]}


def test_opening_an_invalid_box_returns_none() -> None:
    assert open_box(HALL, b"too short") is None
    key = crypto_sign_ed25519_pk_to_curve25519(TELLERS[0])
    padded = SECRET + (2).to_bytes(2, "big") + b"\xff\xff".ljust(MAX_CHOICE, b"\0")
    assert open_box(HALL, crypto_box_seal(padded, key)) is None


def test_the_boxes_of_a_cast_are_one_for_each_teller() -> None:
    boxes = unpack_boxes(seal_boxes(TELLERS, SECRET, "no"))
    assert boxes.keys() == set(TELLERS)
    assert open_box(MILL, boxes[TELLERS[1]]) == (SECRET, "no")
    assert compute_commitment(SECRET, "no") != compute_commitment(SECRET, "yes")


@pytest.mark.parametrize(
    "wrong",
    [
        "no list",
        ["no pair"],
        [[b"a", b"b", b"c"]],
        [[b"a", 1]],
        [[b"b", b"1"], [b"a", b"2"]],
        [[b"a", b"1"], [b"a", b"2"]],
    ],
)
def test_invalid_box_lists_are_malformed(wrong: object) -> None:
    with pytest.raises(Malformed) as caught:
        unpack_boxes(encode(wrong))
    assert caught.value.rule == "cast-boxes"
