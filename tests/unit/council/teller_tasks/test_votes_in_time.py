"""Tests that every vote gets a result, even if the only teller is rarely online or starts with the wrong date."""

from typing import Any

import pytest

from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.decision_record import read_decision
from tests.attacks.councils import found_with_members, membership
from tests.support.councils.council_replicas import Computers
from tests.support.councils.secret_ballots import SecretCouncil
from tests.support.councils.small_councils import Person

HOUR, DAY = 3600, 86_400
YEAR = 365 * DAY * 1000
AT_ONCE = {"discussion": 0, "notice": 0}
ADA, BEN, CYD, DOV = PEOPLE = [Person(name) for name in ("Ada", "Ben", "Cyd", "Dov")]
VERSIONS = pytest.mark.parametrize("rules", ["folkmoot/1", "folkmoot/4", "folkmoot/5"])


def create_computers(rules: str, **durations: int) -> Computers:
    world, _ = found_with_members("Ben", "Cyd", "Dov", rules=[rules], durations={**AT_ONCE, **durations})
    return Computers(world)


def open_and_vote(net: Computers, seconds: int, *voters: Person, **more: Any) -> bytes:
    """Open a vote as Ada, cast a yes for each of `voters`, and return the vote's id once the teller has seen them all.

    seconds: how long the vote lasts.
    """
    id = net.ask("t0", ADA, seconds, **more)
    net.run(60)
    for person in voters:
        net.cast("t0", person, id, "yes")
    net.run(60)
    ballot = get_ballot(net, id)
    assert set(ballot.seen) == set(ballot.casts)
    return id


def get_ballot(net: Computers, id: bytes) -> Ballot:
    ballot: Ballot = net["t0"].council.ballot_box.ballots[id]
    return ballot


def run_with_outages(net: Computers, on_seconds: int, off_seconds: int, times: int) -> None:
    """Run the simulated computers while the teller is switched off and on again `times` times."""
    net.run(on_seconds)
    for _ in range(times):
        net["t0"].on = False
        net.run(off_seconds)
        net.wake("t0")
        net.run(on_seconds)


def start_with_clock(net: Computers, ahead_ms: int, seconds: int) -> None:
    """Restart the teller with a clock that is `ahead_ms` fast, and run the simulated computers for `seconds`."""
    net["t0"].on = False
    net.run(HOUR)
    net["t0"].ahead = ahead_ms
    net.wake("t0")
    net.run(seconds)


def get_outcome(net: Computers, id: bytes) -> Any:
    final = get_ballot(net, id).final
    return None if final is None else read_decision(final.record)["outcome"]


UPTIME_PATTERNS = pytest.mark.parametrize(
    ("on", "off", "ends"),
    [
        pytest.param(3 * HOUR, 165 * HOUR, 3 * DAY, id="on for three hours every Thursday"),
        pytest.param(3 * HOUR, 21 * HOUR + 300, 12 * HOUR, id="on every evening, five minutes later each day"),
    ],
)


@UPTIME_PATTERNS
def test_votes_are_counted_however_rarely_the_computer_is_on(on: int, off: int, ends: int) -> None:
    net = create_computers("folkmoot/5")
    id = open_and_vote(net, ends, *PEOPLE)
    run_with_outages(net, on, off, 3)
    assert get_outcome(net, id) == "decided"
    assert get_ballot(net, id).current.number == 1


@UPTIME_PATTERNS
def test_votes_lapse_under_older_rules_if_the_computer_is_rarely_on(on: int, off: int, ends: int) -> None:
    net = create_computers("folkmoot/4")
    id = open_and_vote(net, ends, *PEOPLE)
    run_with_outages(net, on, off, 6)
    assert get_outcome(net, id) == "lapsed"


def test_vote_is_counted_at_once_if_the_charter_allows_no_extensions() -> None:
    net = create_computers("folkmoot/5", extensions=0)
    id = open_and_vote(net, DAY, *PEOPLE)
    run_with_outages(net, HOUR, 2 * DAY, 1)
    assert get_outcome(net, id) == "decided"
    assert get_ballot(net, id).current.number == 0


@pytest.mark.slow
@pytest.mark.parametrize("profile", ["1", "3-absence"])
def test_secret_votes_are_counted_after_the_tellers_were_offline(profile: str) -> None:
    lane = SecretCouncil("Ben", "Cyd", profile=profile, rules=["folkmoot/5", "folkmoot/secret/1"])
    ballot = lane.open({"rule": "majority-simple/1"})
    for who in lane.people:
        lane.vote(ballot, who, "yes")
    lane.run(60)
    for _ in range(2):
        lane.world.clock += 2 * DAY * 1000
        lane.tellers = [lane.start(number) for number in range(len(lane.tellers))]
        lane.run(HOUR)
    assert lane.result(ballot)["outcome"] == "decided"


def test_entries_signed_before_an_unattended_vote_ended_an_office_stay_valid() -> None:
    """The teller was offline at the end of the vote in which Cyd replaced Ben as treasurer.

    Ben's earlier accounting entries stay valid.
    """
    net = create_computers("folkmoot/5")
    treasurer = {"kind": "office", "office": "treasurer", "members": [membership(net.world, BEN)]}
    net.agree("t0", PEOPLE, treasurer)
    net.run(60)
    id = open_and_vote(net, DAY, *PEOPLE, effect={**treasurer, "members": [membership(net.world, CYD)]})
    run_with_outages(net, HOUR, 2 * DAY, 2)
    council = net["t0"].council
    (applied,) = [effect for link in council.branch.links for effect in link.effects if effect.get("ballot") == id]
    closes, lying = council.ballot_box.closes_of(applied)
    assert [council.dag.builds_on(close, [id]) for close in closes] == [True]
    assert lying == 0


# --- the wrong date -------------------------------------------------------------------------------


@VERSIONS
def test_a_wrong_clock_for_an_hour_delays_a_vote_by_a_day_or_two(rules: str) -> None:
    net = create_computers(rules)
    id = open_and_vote(net, 2 * DAY, *PEOPLE)
    start_with_clock(net, YEAR, HOUR)
    assert get_ballot(net, id).current.deadline > net.now + YEAR // 2
    start_with_clock(net, 0, 4 * DAY)
    assert get_outcome(net, id) == "decided"


def test_displayed_end_of_a_vote_ignores_a_wrong_clock() -> None:
    net = create_computers("folkmoot/4")
    id = open_and_vote(net, 2 * DAY, *PEOPLE)
    ballot = get_ballot(net, id)
    assert ballot.get_end(ballot.current, net.now) == ballot.body.deadline
    start_with_clock(net, YEAR, HOUR)
    assert ballot.get_end(ballot.current, net.now) == ballot.body.deadline + DAY * 1000


def test_a_vote_without_quorum_is_not_called_withdrawn_because_a_wrong_clock_postponed_it() -> None:
    net = create_computers("folkmoot/4")
    id = open_and_vote(net, 2 * DAY)
    net.say("t0", BEN, "ballot.withdraw", {"ballot": id}, id)  # one of four is not enough
    start_with_clock(net, YEAR, HOUR)
    start_with_clock(net, 0, 4 * DAY)
    assert get_outcome(net, id) == "no quorum"
    assert not get_ballot(net, id).withdrawn()


def test_a_vote_that_a_wrong_clock_postponed_can_be_withdrawn() -> None:
    net = create_computers("folkmoot/4")
    id = open_and_vote(net, 2 * DAY)
    start_with_clock(net, YEAR, HOUR)
    start_with_clock(net, 0, HOUR)
    net.say("t0", ADA, "ballot.withdraw", {"ballot": id}, id)
    net.run(HOUR)
    assert get_outcome(net, id) == "no quorum"
    assert get_ballot(net, id).withdrawn()


@pytest.mark.slow
@pytest.mark.parametrize(("rules", "opened"), [("folkmoot/4", False), ("folkmoot/5", True)])
def test_secret_votes_are_opened_though_a_wrong_clock_postponed_them(rules: str, opened: bool) -> None:
    """The teller's clock was wrong when it closed the vote.

    Up to version 4 of the rules, secret votes wait until the wrong date, because other programs would read an earlier
    end as a withdrawal.

    opened: whether the votes are decrypted at once.
    """
    lane = SecretCouncil("Ben", "Cyd", "Dov", profile="1", rules=[rules, "folkmoot/secret/1"])
    ballot = lane.open({"rule": "majority-simple/1"})
    for who in lane.people:
        lane.vote(ballot, who, "yes")
    lane.run(60)
    now, lane.world.clock = lane.world.clock, lane.world.clock + 20 * DAY * 1000  # not so far that the keys are deleted
    lane.tellers[0] = lane.start(0)
    lane.run(HOUR)
    lane.world.clock = now + HOUR * 1000
    lane.tellers[0] = lane.start(0)
    lane.run(2 * DAY)
    assert bool(ballot.certified) is opened
    assert not ballot.withdrawn()
