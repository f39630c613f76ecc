"""Convert between the days of notice that people count for an assembly and the seconds that a charter counts."""

from typing import Final

from folkmoot_protocol.time_units import DAY_SECONDS

_CLOCK_CHANGE: Final = 3_600
"""The seconds that a period of calendar days lacks if summer time begins in it."""


def compute_notice_seconds(days: int) -> int:
    """Return the charter's notice that allows this many calendar days at any time of the year."""
    return max(0, days * DAY_SECONDS - _CLOCK_CHANGE)


def add_clock_change(seconds: int, notice: int) -> int:
    """Return a length of time with the hour added that the charter's `notice` leaves for summer time, if it does."""
    return seconds + _CLOCK_CHANGE if notice % DAY_SECONDS == DAY_SECONDS - _CLOCK_CHANGE else seconds
