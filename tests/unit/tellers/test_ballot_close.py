"""Tests of the result of a ballot after tellers have closed it: counted, extended or lapsed; and which of a voter's
votes counts.
"""

import pytest

from folkmoot_protocol.tellers.ballot_close import (
    CastVote,
    CountedCasts,
    ExtendedBallot,
    LapsedBallot,
    TellerClose,
    choose_casts,
    compute_cast_limit,
    compute_close_value,
    determine_outcome,
)

ONE, TWO, THREE = (bytes([n]) * 32 for n in (1, 2, 3))


def make_closes(*tellers: tuple[str, bool], at: int = 1_000) -> list[TellerClose]:
    """Return what each teller signs when it closes a ballot.

    tellers: for each teller, the votes that it lists, as letters, and whether it was online at the end.
    at: the time of the first close, in ms.
    """
    return [
        TellerClose(bytes([n]), bytes([n]), frozenset(letter.encode() for letter in casts), b"", at + n, attended)
        for n, (casts, attended) in enumerate(tellers)
    ]


def test_a_cast_counts_when_more_than_f_closes_list_it() -> None:
    value = make_closes(("ab", True), ("ac", True), ("a", True), ("bd", False))
    assert determine_outcome(value, 1, 0, 10, 3) == CountedCasts(frozenset({b"a", b"b"}))
    assert determine_outcome(value, 0, 0, 10, 3) == CountedCasts(frozenset({b"a", b"b", b"c", b"d"}))


def test_a_teller_counts_once_however_many_closes_it_has() -> None:
    twice = [TellerClose(bytes([n]), b"one", frozenset({b"a"}), b"", 0, True) for n in range(3)]
    assert determine_outcome(twice, 1, 0, 10, 3) == CountedCasts(frozenset())


def test_ballot_with_too_few_attending_tellers_is_extended_and_finally_lapses() -> None:
    value = make_closes(("a", True), ("a", True), ("a", False), ("a", False))
    # The second greatest clock: one teller may lie.
    assert determine_outcome(value, 1, 2, 500, 3) == ExtendedBallot(1_002 + 500)
    assert determine_outcome(value, 0, 2, 500, 3) == CountedCasts(frozenset({b"a"}))
    assert determine_outcome(value, 1, 3, 500, 3) == LapsedBallot()


def test_newer_rules_extend_a_ballot_once_and_count_it_where_no_teller_may_lie() -> None:
    value = make_closes(("a", False), ("ab", False))
    assert determine_outcome(value, 0, 0, 500, 3, lasting=True) == ExtendedBallot(1_001 + 500)
    assert determine_outcome(value, 0, 1, 500, 3, lasting=True) == CountedCasts(frozenset({b"a", b"b"}))
    assert determine_outcome(value, 0, 0, 500, 0, lasting=True) == CountedCasts(frozenset({b"a", b"b"}))
    four = make_closes(("a", False), ("a", False), ("a", False))  # one of them may lie, and another be late
    assert determine_outcome(four, 1, 2, 500, 3, lasting=True) == ExtendedBallot(1_001 + 500)
    assert determine_outcome(four, 1, 3, 500, 3, lasting=True) == LapsedBallot()


def test_one_teller_that_lies_about_the_time_moves_no_deadline() -> None:
    value = make_closes(("", False), ("", False), ("", False))
    liar = TellerClose(b"z", b"z", frozenset(), b"", 1 << 62, True)
    assert determine_outcome([*value, liar], 1, 0, 500, 3) == ExtendedBallot(1_002 + 500)


@pytest.mark.parametrize("reverse", [False, True])
def test_the_highest_revision_counts_then_the_latest_and_then_the_lowest_id(reverse: bool) -> None:
    casts = [
        CastVote(ONE, b"ada", b"", 0, 9_000, "no"),
        CastVote(THREE, b"ada", b"", 1, 5_000, "yes"),
        CastVote(TWO, b"ada", b"", 1, 5_000, "no"),
        CastVote(ONE, b"ben", b"", 0, 5_000, "no"),
        CastVote(TWO, b"ben", b"", 0, 5_001, "yes"),
    ]
    chosen = choose_casts(reversed(casts) if reverse else casts)
    assert [(cast.voter, cast.id) for cast in chosen] == [(b"ada", TWO), (b"ben", TWO)]


def test_each_voter_has_the_same_room_in_a_close() -> None:
    assert compute_cast_limit(8, hidden=False) == 64
    assert compute_cast_limit(1000, hidden=False) == 3
    assert compute_cast_limit(200, hidden=True) == 1
    assert compute_cast_limit(300, hidden=True) == 0
    assert compute_cast_limit(0, hidden=False) == 64


def test_a_value_does_not_depend_on_the_order() -> None:
    assert compute_close_value([ONE, TWO]) == compute_close_value([TWO, ONE]) != compute_close_value([ONE])
