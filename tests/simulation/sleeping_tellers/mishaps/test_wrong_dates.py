"""A teller that runs for a day under a wrong date keeps the keys of a secret vote."""

import pytest

from tests.support.assemblies.assembly_evenings import describe_result

from .story import DAY, HOUR
from .village import Village

pytestmark = pytest.mark.slow


def test_two_of_three_tellers_still_open_the_votes():
    with Village("secret", 3) as net:
        net.open()
        for name in ("Ada", "Ben", "Cyd", "Dov", "Eve"):
            net.vote(name, "yes")
        net.run(60)
        net.interrupt("t1", "restart")  # It stays off.
        net.interrupt("t0", "no line")
        teller = net["t0"]
        teller.ahead = 40 * DAY
        teller.has_time_server = False
        for hours in (26, 1):
            teller.start()
            net.run_until(net.now + hours * HOUR)
        teller.ahead = 0
        teller.has_time_server = True
        net.resume("t0", "no line")
        net.run_until(net.now + 10 * DAY)
        assert describe_result(net.council, net.id).startswith("adopted")
