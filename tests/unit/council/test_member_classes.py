"""Tests of classes of members: which ones a charter can have, who belongs to which, and the weight of their votes."""

from fractions import Fraction
from typing import Any

import msgspec
import pytest

from folkmoot_protocol.council.member_classes import Classes, check_classes, compute_class_weights, divide_roll
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import Membership, format_operation_id
from tests.support.councils.small_councils import seed
from tests.support.harness.table_tests import for_each_row

ADA, BEN, CYD, DOV = (Membership(seed("member", n)) for n in range(4))
PAIR = sorted([format_operation_id(ADA), format_operation_id(BEN)])


def make_classes(by: str, *of: dict[str, Any]) -> Classes:
    return msgspec.convert({"by": by, "of": list(of)}, Classes)


EACH = make_classes("each", {"name": "users"}, {"name": "workers", "members": PAIR})
SHARES = make_classes(
    "shares", {"name": "users", "share": [1, 3]}, {"name": "workers", "members": PAIR, "share": [2, 3]}
)


@pytest.mark.parametrize("good", [EACH, SHARES])
def test_valid_classes_are_accepted(good: Classes) -> None:
    check_classes(good)


@for_each_row(
    ("wrong", "words"),
    [
        (make_classes("each", {"name": "b"}, {"name": "a", "members": PAIR}), "alphabetical"),
        (make_classes("each", {"name": "a"}, {"name": "a", "members": PAIR}), "alphabetical"),
        (make_classes("each", {"name": " "}, {"name": "a", "members": PAIR}), "names"),
        (make_classes("each", {"name": "a"}, {"name": "b"}), "exactly one"),
        (make_classes("each", {"name": "a", "members": PAIR[:1]}, {"name": "b", "members": PAIR[1:]}), "exactly one"),
        (
            make_classes("each", {"name": "a", "members": PAIR}, {"name": "b", "members": PAIR[:1]}, {"name": "c"}),
            "two",
        ),
        (make_classes("each", {"name": "a", "members": PAIR[::-1]}, {"name": "b"}), "order"),
        (make_classes("each", {"name": "a", "members": PAIR, "share": [1, 2]}, {"name": "b"}), "cannot have shares"),
        (make_classes("shares", {"name": "a", "members": PAIR, "share": [1, 1]}, {"name": "b"}), "every class"),
        (
            make_classes("shares", {"name": "a", "members": PAIR, "share": [1, 2]}, {"name": "b", "share": [1, 3]}),
            "add up",
        ),
    ],
)
def test_invalid_classes_are_refused(wrong: Classes, words: str) -> None:
    with pytest.raises(Malformed, match=words) as caught:
        check_classes(wrong)
    assert caught.value.rule == "charter-classes"


def test_unlisted_members_are_in_the_class_without_a_list() -> None:
    roll = dict.fromkeys((ADA, CYD, DOV))
    assert divide_roll(EACH, roll) == {"users": {CYD, DOV}, "workers": {ADA}}
    assert divide_roll(EACH, {CYD: None}) == {"users": {CYD}, "workers": frozenset()}


def test_class_weight_is_its_share_of_the_number_of_voters() -> None:
    weights = compute_class_weights(SHARES, divide_roll(SHARES, dict.fromkeys((ADA, BEN, CYD, DOV))))
    assert weights == {CYD: Fraction(2, 3), DOV: Fraction(2, 3), ADA: Fraction(4, 3), BEN: Fraction(4, 3)}
    assert sum(weights.values()) == 4
