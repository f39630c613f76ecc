"""Tests: whichever tellers fail at any moment, secret votes are decrypted while a quorum is left, with little wasted
work.
"""

from itertools import combinations
from random import Random

import pytest

from folkmoot_protocol.secret_ballots.opening_turns import TurnPosition, find_agreed_value, find_next_turn

GRACE = 60


def simulate_opening(n: int, q: int, chance: Random, slowest: int) -> tuple[int, int]:
    """Simulate the decryption of one ballot, second by second.

    n: the number of tellers. q: how many are a quorum. slowest: the longest time that a message takes, in seconds.
    Return the duration in seconds and the number of tellers' steps.
    """
    tellers = [bytes([number]) for number in range(n)]
    quorums = list(combinations(tellers, q))
    dying = chance.sample(tellers, chance.randint(0, n - q))
    death = {teller: chance.choice([0, chance.randrange(4 * q * slowest)]) for teller in dying}
    begun = {teller: chance.randrange(slowest) for teller in tellers}
    arrivals: dict[bytes, dict[TurnPosition, int]] = {teller: {} for teller in tellers}
    for now in range(100_000):
        for teller in tellers:
            if now < begun[teller] or now >= death.get(teller, now + 1):
                continue
            arrived = {position: at for position, at in arrivals[teller].items() if at <= now}
            turn = find_next_turn(quorums, arrived, begun[teller], now, GRACE)
            if turn is None:
                return now, len(arrivals[teller])
            number, spoken = turn
            if quorums[number][spoken] == teller and turn not in arrivals[teller]:
                # A turn arrives even if its teller has failed since, but never before the turn that it builds on.
                for other in tellers:
                    at = now + 1 + (0 if other == teller else chance.randrange(slowest))
                    arrivals[other][turn] = max(at, arrivals[other].get((number, spoken - 1), 0))
    raise AssertionError("the votes were never opened")


@pytest.mark.parametrize(
    ("n", "q"),
    [(1, 1), (3, 2), (3, 3), (4, 3), *(pytest.param(*many, marks=pytest.mark.long) for many in ((7, 5), (8, 7)))],
)
@pytest.mark.parametrize("slowest", [5, 200])
def test_a_quorum_that_is_left_opens_the_votes(n: int, q: int, slowest: int) -> None:
    """Up to n - q of the n tellers fail at random times.

    slowest: the longest time that a message takes, in seconds, which may be far longer than tellers wait.
    """
    runs = [simulate_opening(n, q, Random(f"{n} {q} {slowest} {number}"), slowest) for number in range(6)]
    if slowest < GRACE:
        assert max(turns for _, turns in runs) <= q * (1 + n - q)
        assert max(seconds for seconds, _ in runs) <= (n - q) * (GRACE + q * slowest) + (q + 1) * slowest
    else:
        assert max(turns for _, turns in runs) <= q * len(list(combinations(range(n), q)))


def test_only_an_agreed_value_is_opened() -> None:
    assert find_agreed_value({}, 2) is None
    assert find_agreed_value({(0, b"v"): {b"a"}, (1, b"v"): {b"b"}}, 2) is None  # in two rounds
    assert find_agreed_value({(0, b"v"): {b"a", b"b"}, (0, b"w"): {b"a"}, (1, b"v"): {b"b", b"c"}}, 2) == b"v"
    assert find_agreed_value({(0, b"v"): {b"a", b"b"}, (0, b"w"): {b"a", b"c"}}, 2) is None


def test_tellers_that_did_not_close_are_asked_last() -> None:
    quorums = list(combinations([b"a", b"b", b"c"], 2))
    assert find_next_turn(quorums, {}, 0, 1, GRACE, away={b"a"}) == (2, 0)
    assert find_next_turn(quorums, {}, 0, 1, GRACE, away={b"a", b"b"}) == (0, 0)  # no others are left: all are asked


def test_a_teller_with_an_invalid_turn_is_not_asked_again() -> None:
    quorums = list(combinations([b"a", b"b", b"c"], 2))
    assert find_next_turn(quorums, {}, 0, 1, GRACE, liars={b"b"}) == (1, 0)
    assert find_next_turn(quorums, {}, 0, 1, GRACE, liars={b"a", b"b"}) is None
    assert find_next_turn(quorums, {(0, 0): 1}, 0, 2, GRACE, liars={b"a"}) == (0, 1)  # her valid turn stays valid
    assert find_next_turn([], {}, 0, 1, GRACE) is None
