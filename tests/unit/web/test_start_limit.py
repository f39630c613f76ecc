"""Tests of the limit on how many hosted councils one client can start."""

import pytest

from folkmoot.errors import Refused
from folkmoot.web.hosting.start_limit import StartLimit


def test_one_client_can_start_at_most_twenty_councils_an_hour() -> None:
    now = 0.0
    limit = StartLimit(lambda: now)
    for _ in range(20):
        limit.count_start("~hall")
    with pytest.raises(Refused, match="Try again in an hour"):
        limit.count_start("~hall")
    limit.count_start("~other")
    now = 3600.0
    limit.count_start("~hall")
