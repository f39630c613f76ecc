"""A commune's result does not depend on the outages, clocks and changes of its tellers."""

from contextlib import contextmanager

import pytest

from tests.simulation.sleeping_tellers.nodes.network import NodeNetwork
from tests.support.assemblies.assembly_evenings import describe_result
from tests.support.councils.sleeping_councils import VillageVote

from .story import DAY, MINUTE, SECOND
from .village import NAMES, Village

pytestmark = pytest.mark.slow


@contextmanager
def open_vote(choices, tellers=1, kind="plain"):
    with Village(kind, tellers) as net:
        net.open()
        for name, choice in zip(NAMES, choices.split(), strict=False):
            net.vote(name, choice)
        net.run(60)
        yield net


def await_result(net):
    net.run_until(net.now + 2 * DAY)
    return describe_result(net.council, net.id)


def miss_deadline(net, how):
    net.interrupt("t0", how)
    net.run_to_end(600)
    net.resume("t0", how)
    net.run(90)


@pytest.mark.parametrize("corrected_after", [-60, 20, 70])
def test_votes_that_arrived_while_the_clock_was_ahead_count(corrected_after):
    with open_vote("yes yes yes no") as net:
        net.add_steady_peer()
        net.interrupt("t0", "clock ahead")
        for name in NAMES[4:]:
            net.vote(name, "no")
        net.run_to_end(corrected_after)
        net.resume("t0", "clock ahead")
        assert await_result(net) == "rejected 3:5"


@pytest.mark.parametrize("successors", [("t0", "t1", "t2", "t4"), ("t0",)], ids=["four", "one"])
def test_four_tellers_that_are_all_on_count_in_time_after_their_term(successors):
    with open_vote("yes yes yes yes yes", 4) as net:
        net.change_tellers(*successors)
        net.run_to_end(300)
        assert net.outcome == "adopted"


@pytest.mark.parametrize("how", ["restart", "restore"])
@pytest.mark.parametrize(("change", "result"), [("a proxy", "adopted 6:2"), ("a revoked phone", "adopted 5:1")])
def test_a_teller_that_fails_again_in_the_extension_gives_the_same_result(how, change, result):
    """The missing voters could not change the outcome. Otherwise the vote would lapse."""
    with open_vote("yes yes no no", kind="assembly") as net:
        for name in ("Fay", "Gil", "Hal"):
            net.vote(name, "yes")
        if change == "a proxy":
            net.appoint("Eve", "Ada")
            net.vote_for("Eve", "yes")
        else:
            net.revoke("Dov")
        net.run(90)
        miss_deadline(net, "restart")
        miss_deadline(net, how)
        assert await_result(net) == result


@pytest.mark.parametrize("sleepers", [("t3",), ("t2", "t3")], ids=["one is off", "two are off"])
def test_a_member_who_was_removed_before_the_deadline_has_no_vote(sleepers):
    with open_vote("yes yes no no yes", 4) as net:
        net.switch_off(*sleepers)
        net.move_removal("Eve")
        net.finish_removal()
        net.run_to_end(3600)
        net.wake(sleepers[0])
        assert await_result(net) == "rejected 2:2"


@pytest.mark.parametrize(("revoked_at", "result"), [(-120, "rejected 2:2"), (1, "adopted 3:2")])
def test_one_of_three_tellers_that_slept_through_a_revocation_changes_no_result(revoked_at, result):
    """The later revocation is backdated. The sleeper's close is needed, since another teller can no longer sync."""
    with open_vote("yes yes no no yes abstain", 3) as net:
        net.interrupt("t0", "sleep")
        net.schedule(net.ballot.body.deadline - 10 * SECOND, lambda: net.delay_sync("t1", DAY))
        net.schedule(net.ballot.body.deadline - 3 * MINUTE, lambda: net.vote("Gil", "abstain"))  # A recent contact.
        net.schedule(net.ballot.body.deadline - 5 * SECOND, lambda: net.resume("t0", "sleep", 25 * SECOND))
        net.run_to_end(revoked_at)
        net["hall"].ahead = -MINUTE
        net.revoke("Eve")
        assert await_result(net) == result
        assert len(net.ballot.instances) == 1


def test_a_revoked_phones_late_secret_vote_does_not_count():
    with open_vote("yes yes no no abstain", kind="secret") as net:
        net.interrupt("t0", "sleep")
        net.run_to_end(600)
        net.vote_backdated("Hal", "yes")
        net.run(600)
        net.revoke("Hal")
        net.run(600)
        net.resume("t0", "sleep")
        assert await_result(net) == "rejected 2:2"


@pytest.mark.parametrize("how", ["restart", "restore before the ballot", "restore in the extension"])
def test_a_teller_without_a_clock_battery_counts_no_late_vote_once_its_clock_is_set(how):
    with open_vote("yes yes yes no") as net:
        miss_deadline(net, "sleep")
        if how == "restore in the extension":
            net.back_up()
        net.run(3600)
        net.vote("Eve", "no")
        net.run(10)
        net.interrupt("t0", "restart")
        net.run_to_end(4 * DAY / SECOND)  # Overtime has ended too.
        net.vote("Fay", "no")
        net.vote("Gil", "no")
        net.run(10)
        net.resume("t0", how.split()[0], unset_for=20 * SECOND)
        assert await_result(net) == "adopted 3:2"


def test_a_teller_that_stays_in_office_heeds_the_clocks_of_its_ballots_tellers():
    """In a hidden ballot, its close would reveal the votes before the end."""
    with open_vote("yes", 4) as net:
        net.change_tellers("t0")
        net.skew_clocks({"t0": 8 * MINUTE})
        attempt = net.copies["hall"].current
        net.run_to_end(-300)
        assert not attempt.closes
        net.run_to_end(5)
        assert len(attempt.closes) == 3


@pytest.mark.parametrize("has_steady_peer", [False, True])
def test_phones_at_the_tellers_computer_get_their_next_try(has_steady_peer):
    with open_vote("yes yes yes no") as net:
        net.phones_at = "t0"
        if has_steady_peer:
            net.add_steady_peer()
        net.run_to_end(-110)
        net.interrupt("t0", "sleep")
        for name in NAMES[4:]:
            net.vote_by_phone(name, "no")
        net.run_to_end(-15)
        net.resume("t0", "sleep")
        net.run_to_end(5)
        assert len(net.waiting_votes) == 4
        assert await_result(net) == "rejected 3:5"


class LongVote(VillageVote, NodeNetwork):
    """A vote of three days among four tellers."""


def test_lists_that_differ_do_not_delay_an_extension():
    """Tellers take turns. The lists cannot matter, since too few attended."""
    with LongVote() as net:
        first, second, third, fourth = net.list_proposers()
        net.vote("yes", "yes", "yes")
        net.switch_off(second, third, fourth)
        net.vote("yes")
        net.run_to_end(3600)
        for name in (second, third, fourth, third):
            net.switch_on(name)
            net.run(3600)
            net.switch_off(name)
        assert net.copies[first].current.number == 1
