"""Rate limits that let a burst of requests start at once, and delay the following ones. No request is lost."""

from collections import OrderedDict
from collections.abc import Callable, Hashable

_MAX_KEYS = 4096


class RateLimiter:
    """A limit that lets `burst` requests start at once, and after that `rate` requests a second.

    clock: returns the time in seconds.
    """

    def __init__(self, burst: int, rate: float, clock: Callable[[], float]) -> None:
        self._burst_seconds = burst / rate
        self._interval = 1 / rate
        self._clock = clock
        self._used_until = clock() - self._burst_seconds
        """The time up to which the allowed rate is used up. Each request moves it on by `1 / rate` seconds."""

    def reserve_turn(self, max_wait: float) -> float | None:
        """Reserve a place for one request, and return the seconds until it may start.

        Return None, and reserve nothing, if that is more than `max_wait` seconds.
        """
        now = self._clock()
        start = max(self._used_until, now - self._burst_seconds) + self._interval
        if start - now > max_wait:
            return None
        self._used_until = start
        return max(0.0, start - now)

    @property
    def is_idle(self) -> bool:
        """True if the limiter is back at full capacity: `burst` new requests could start without waiting."""
        return self._used_until + self._burst_seconds <= self._clock()


class KeyedRateLimiter:
    """A separate `RateLimiter` for each key, such as an IP address.

    The least recently used ones are deleted if there are too many.
    """

    def __init__(self, burst: int, rate: float, clock: Callable[[], float]) -> None:
        self._burst = burst
        self._rate = rate
        self._clock = clock
        self._limiters: OrderedDict[Hashable, RateLimiter] = OrderedDict()

    def __len__(self) -> int:
        return len(self._limiters)

    def reserve_turn(self, key: Hashable, max_wait: float) -> float | None:
        """Reserve a place for one request under a key, and return the seconds until it may start.

        Return None, and reserve nothing, if that is more than `max_wait` seconds.
        """
        limiter = self._limiters.pop(key, None) or RateLimiter(self._burst, self._rate, self._clock)
        self._limiters[key] = limiter
        while len(self._limiters) > 1:
            oldest = next(iter(self._limiters))
            if not self._limiters[oldest].is_idle and len(self._limiters) <= _MAX_KEYS:
                break
            del self._limiters[oldest]
        return limiter.reserve_turn(max_wait)
