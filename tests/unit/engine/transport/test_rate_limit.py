"""Tests of limits on the rate of requests: callers that exceed it wait."""

from folkmoot.engine.transport.rate_limit import KeyedRateLimiter, RateLimiter


class Clock:
    def __init__(self) -> None:
        self.now = 100.0

    def __call__(self) -> float:
        return self.now


def test_a_burst_passes_at_once_and_the_rest_at_the_limited_rate() -> None:
    clock = Clock()
    limiter = RateLimiter(3, 2.0, clock)
    assert [limiter.reserve_turn(9) for _ in range(6)] == [0, 0, 0, 0.5, 1.0, 1.5]
    clock.now += 1.5
    assert [limiter.is_idle, limiter.reserve_turn(9)] == [False, 0.5]
    clock.now += 100
    assert [limiter.is_idle, limiter.is_idle] == [True, True], "to ask takes no turn"
    assert [limiter.reserve_turn(9) for _ in range(4)] == [0, 0, 0, 0.5], "no more than a burst is saved up"


def test_a_caller_with_too_long_a_wait_takes_no_turn() -> None:
    clock = Clock()
    limiter = RateLimiter(1, 1.0, clock)
    assert [limiter.reserve_turn(1.5) for _ in range(5)] == [0, 1.0, None, None, None]
    clock.now += 1
    assert limiter.reserve_turn(1.5) == 1.0, "those who were sent away hold nobody up"


def test_each_key_has_its_own_limit_and_idle_keys_are_dropped() -> None:
    clock = Clock()
    limiter = KeyedRateLimiter(1, 1.0, clock)
    assert limiter.reserve_turn("a", 9) == 0
    assert limiter.reserve_turn("a", 9) == 1.0
    assert limiter.reserve_turn("b", 9) == 0
    assert len(limiter) == 2
    clock.now += 10
    assert limiter.reserve_turn("b", 9) == 0
    assert len(limiter) == 1


def test_the_number_of_keys_is_bounded() -> None:
    limiter = KeyedRateLimiter(1, 1.0, Clock())
    for number in range(5000):
        assert limiter.reserve_turn(number, 9) == 0
    assert len(limiter) == 4096
    assert limiter.reserve_turn(4999, 9) == 1.0, "the latest are remembered"
