"""Tests of classes of members as people write and read them."""

import pytest

from folkmoot.errors import Refused
from folkmoot.formats.parsing.member_classes import describe_classes, describe_weights, parse_classes
from tests.support.harness.table_tests import for_each_row


def member_of(who: str) -> str:
    return f"b-{who}"


def test_classes_that_each_have_to_agree_are_described() -> None:
    data = parse_classes(["workers=cleo, ana", " users "], [], member_of)
    assert data == {"by": "each", "of": [{"name": "users"}, {"name": "workers", "members": ["b-ana", "b-cleo"]}]}
    words = describe_classes(data, lambda member: member[2:].title())
    assert words == "each class has to approve it too: users (everyone else); workers (Ana, Cleo)"


def test_class_shares_are_parsed_and_described() -> None:
    shares = ["workers=2/6", "the users = 2/3"]
    data = parse_classes(["workers=ana", "the  users"], shares, member_of)
    assert data is not None
    assert [one["share"] for one in data["of"]] == [[2, 3], [1, 3]]
    assert "the users (everyone else, 2/3 of the whole)" in describe_classes(data, str)


def test_no_class_options_mean_no_classes() -> None:
    assert parse_classes([], [], member_of) is None


@for_each_row(
    ("given", "shares", "words"),
    [
        (["=ana"], [], "is not a class"),
        (["workers="], [], "is not a class"),
        (["a", "a=ana"], [], "named twice"),
        ([], ["a=1/2"], "name the classes"),
        (["a", "b=ana"], ["c=1/2"], "no class 'c'"),
        (["a", "b=ana"], ["a=half"], "is not a share"),
        (["a", "b=ana"], ["a=0/2"], "is not a share"),
        (["a", "b=ana"], ["a=1/2"], "cannot be divided like this: every class needs a share"),
        (["a", "b"], [], "without members"),
        (["a=ana", "b=ben"], [], "without members"),
        (["a"], [], "cannot be divided"),
        (["a", "b=ana", "c=ana"], [], "in two classes"),
    ],
)
def test_invalid_class_options_are_refused(given: list[str], shares: list[str], words: str) -> None:
    with pytest.raises(Refused, match=words):
        parse_classes(given, shares, member_of)


def test_the_weights_of_votes_are_described() -> None:
    decided = {"outcome": "decided"}
    classes = [["authority", 1, "4/3"], ["workers", 2, "2/3"]]
    assert describe_weights({**decided, "weights": classes}, []) == [
        "authority: 1, and that vote weighs 4/3",
        "workers: 2, and each vote weighs 2/3",
    ]
    stated = [(b"a", 3, 1), (b"b", 1, 2), (b"c", 2, 4)]
    assert describe_weights(decided, stated) == [
        "1 vote weighs 3, 2 votes weigh 1/2; all others weigh 1, as the person who opened the vote says"
    ]
    assert describe_weights(decided, []) == describe_weights({"outcome": "no quorum"}, stated) == []
