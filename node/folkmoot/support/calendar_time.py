"""Convert operations' timestamps to dates. A timestamp can be as large as 2^63 - 1 ms, far beyond `datetime.max`."""

import os
from datetime import UTC, datetime
from typing import Final

from folkmoot_protocol.time_units import DAY_MS

LAST_CALENDAR_TIME: Final = 32_503_680_000_000 if os.name == "nt" else 253_370_764_800_000
"""The latest time that is converted to a date: the beginning of the year 9999, in ms since 1970.

Python's dates end with that year. The rest of it leaves room for time zones and for the days after a date.
Windows converts no time after January 3001, so there it is the year 3000.
"""
_FIRST_CALENDAR_TIME: Final = 2 * DAY_MS if os.name == "nt" else 0  # Nor any local time before 1970.


def to_datetime(ms: int) -> datetime:
    """Convert ms since 1970 to a UTC datetime, clamped to the range from 1970 to `LAST_CALENDAR_TIME`."""
    return datetime.fromtimestamp(min(max(ms, _FIRST_CALENDAR_TIME), LAST_CALENDAR_TIME) / 1000, UTC)
