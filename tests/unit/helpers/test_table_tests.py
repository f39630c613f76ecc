import pytest

from tests.support.harness.table_tests import for_each_row


def test_every_invalid_row_is_named() -> None:
    tried = []

    @for_each_row("number, word", [(1, "one"), (2, "three"), (3, "three"), (4, "two")])
    def spelled(number: int, word: str) -> None:
        tried.append(number)
        if number == 4:
            with pytest.raises(KeyError):
                {4: "four"}[number]
        assert len(word) == {1: 3, 2: 3, 3: 5}[number]

    with pytest.raises(BaseExceptionGroup, match="2 of 4 rows") as caught:
        spelled()
    assert tried == [1, 2, 3, 4]
    assert [error.__notes__ for error in caught.value.exceptions] == [["Row 1: (2, 'three')"], ["Row 3: (4, 'two')"]]


def test_a_single_name_receives_each_row_as_a_whole() -> None:
    tried = []
    for_each_row("pair", [(1, 2), (3, 4)])(lambda pair: tried.append(pair))()
    assert tried == [(1, 2), (3, 4)]
