"""Provide a time zone in which the tests begin between noon and 1 pm, for those that read the real clock.

No day, month or year ends there for eleven hours, so "today" and "tomorrow" keep their meaning during a test. Tests
with a fixed clock must not use it, since their local time would then depend on when they run.
"""

import time
from collections.abc import Iterator
from contextlib import contextmanager

import pytest

__all__ = ["HOURS_EAST", "MIDDAY_ZONE", "use_midday_zone"]

HOURS_EAST = 12 - time.gmtime().tm_hour
"""How far the zone is ahead of UTC. It is chosen once, since browsers and nodes that tests share keep their zone."""
MIDDAY_ZONE = f"Etc/GMT{-HOURS_EAST:+d}"  # These names count the hours to the west.


@contextmanager
def use_midday_zone() -> Iterator[None]:
    """Use that zone in this process until the block ends, and in the programs that it starts meanwhile."""
    try:
        with pytest.MonkeyPatch.context() as patch:
            patch.setenv("TZ", MIDDAY_ZONE)
            time.tzset()
            yield
    finally:
        time.tzset()
