"""A teller that waits for a time server gives no one a way to change a result."""

import pytest

from folkmoot_protocol.council.operations.members import leave_message
from folkmoot_protocol.keys import LEAVE_DOMAIN, sign
from tests.support.councils.small_councils import Person

from .story import DAY, MINUTE, SECOND
from .test_communes import await_result, miss_deadline, open_vote
from .village import NAMES

pytestmark = pytest.mark.slow

AFTER_LISTENING = 7 * 60
"""Seconds after a deadline by which a teller that has just started has closed the vote."""


def cast_doubt_on_the_clock(net):
    """Restart the teller with a right clock and no time server, and let a member sign a time after the deadline."""
    net.run_to_end(-125)
    net.interrupt("t0", "restart")
    net["t0"].has_time_server = False
    net.run(5)
    net.resume("t0", "restart")
    net.run(10)
    net["hall"].ahead = 3 * MINUTE
    net.vote("Gil", "abstain")
    net["hall"].ahead = 0


def test_a_false_time_lets_no_late_secret_vote_count():
    with open_vote("yes yes yes no no", kind="secret") as net:
        miss_deadline(net, "sleep")
        cast_doubt_on_the_clock(net)
        net.run_to_end(AFTER_LISTENING)
        net.vote_backdated("Hal", "no")
        assert await_result(net) == "adopted 3:2"


def test_a_false_time_lets_no_one_cancel_her_vote_by_a_backdated_departure():
    with open_vote("yes yes yes no no") as net:
        cast_doubt_on_the_clock(net)
        net.run(125 + AFTER_LISTENING)
        net["hall"].ahead = -10 * MINUTE
        grant = sign(Person("Cyd").seed, LEAVE_DOMAIN, leave_message(net.council.id, net._ids["Cyd"]))
        net.say("hall", Person("Cyd"), "member.leave", {"grant": grant})
        net["hall"].ahead = 0
        assert await_result(net) == "adopted 3:2"


def test_a_teller_without_a_clock_battery_ignores_a_late_withdrawal():
    with open_vote("yes yes yes no no") as net:
        miss_deadline(net, "sleep")
        net.run(3600)
        net.interrupt("t0", "restart")
        net.run_to_end(4 * DAY / SECOND)  # Overtime has ended too.
        for name in NAMES[3:]:
            net.say("hall", Person(name), "ballot.withdraw", {"ballot": net.id}, net.id)
        net.resume("t0", "restart", unset_for=20 * SECOND)
        assert await_result(net) == "adopted 3:2"
