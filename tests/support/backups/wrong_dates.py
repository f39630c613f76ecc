"""Run commands in this process under another date."""

import time
from collections.abc import Iterator
from contextlib import contextmanager
from unittest.mock import patch

from folkmoot_protocol.time_units import DAY_SECONDS


@contextmanager
def days_later(days: int) -> Iterator[None]:
    """Set the clock ahead until the block ends, or back if `days` is negative."""
    read_seconds = time.time
    read_ns = time.time_ns
    with (
        patch.object(time, "time", lambda: read_seconds() + days * DAY_SECONDS),
        patch.object(time, "time_ns", lambda: read_ns() + days * DAY_SECONDS * 10**9),
    ):
        yield
