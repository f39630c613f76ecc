"""Tests: tellers state which accounting entries they have, so that these count after three days
without an objection.
"""

from typing import Any

import pytest

from folkmoot_protocol.council.accounting import entries_seen
from folkmoot_protocol.council.rules import NEWEST_RULES
from tests.attacks.councils import found_with_members, membership
from tests.support.councils.council_replicas import Computers
from tests.support.councils.small_councils import Person, Teller
from tests.vectors.council_histories import charter_change

HOUR, DAY = 3600, 86_400
ADA, BEN, CYD, DOV = PEOPLE = [Person(name) for name in ("Ada", "Ben", "Cyd", "Dov")]


def start_network(rules: str = NEWEST_RULES, tellers: int = 1) -> Computers:
    halls = tuple(Teller(f"hall {number}") for number in range(tellers))
    world, _ = found_with_members(
        "Ben", "Cyd", "Dov", rules=[rules], durations={"discussion": 0, "notice": 0}, halls=halls
    )
    return Computers(world)


def write_entry(net: Computers, who: Person = ADA, had: Person = BEN) -> bytes:
    minutes = 60 + len(get_book(net).entries())  # Equal entries would need an answer.
    lines = sorted([["member", membership(net.world, who), minutes], ["member", membership(net.world, had), -minutes]])
    return net.say("t0", who, "book.entry", {"day": "2027-03-01", "unit": "min", "lines": lines})


def get_book(net: Computers, name: str = "t0") -> Any:
    return net[name].council.book


def count_statements(net: Computers) -> int:
    return sum(kind == "teller.entries" for *_, kind in net.trace)


@pytest.mark.parametrize("tellers", [1, 3])
def test_entry_counts_three_days_after_it_was_written(tellers: int) -> None:
    net = start_network(tellers=tellers)
    net.run(HOUR)
    entry, start = write_entry(net), net.now
    net.run(61)
    assert abs(get_book(net).objection_end(entry) - start - 3 * DAY * 1000) <= 62_000
    net.run(3 * DAY - 62)
    assert not get_book(net).counts(entry)
    net.run(HOUR)
    assert all(get_book(net, name).counts(entry) for name in net.all)
    assert count_statements(net) <= 8 * tellers
    before = count_statements(net)
    net.run(30 * DAY)
    assert count_statements(net) == before, "nothing waits any more"


def test_entries_written_together_share_their_statements() -> None:
    net = start_network()
    entries = [write_entry(net, had=had) for had in (BEN, CYD, DOV) for _ in range(12)]
    net.run(2 * HOUR)
    entries.append(write_entry(net))
    net.run(4 * DAY)
    assert all(map(get_book(net).counts, entries))
    assert count_statements(net) <= 2 * 10


def test_objected_entries_and_absent_members_are_not_timed() -> None:
    net = start_network()
    entry, other = write_entry(net), write_entry(net, had=CYD)
    net.run(DAY)
    net.say("t0", BEN, "book.sign", {"entries": [entry], "no": True}, entry)
    net.say("t0", CYD, "member.absent", {})
    net.run(60)
    before = count_statements(net)
    net.run(9 * DAY)
    assert count_statements(net) == before
    net.say("t0", CYD, "member.return", {})
    net.run(3 * DAY)
    assert [get_book(net).counts(one) for one in (entry, other)] == [False, True]


def test_hall_that_was_off_leaves_time_for_objections_that_waited_on_phones() -> None:
    net = start_network()
    entry, late = write_entry(net), write_entry(net)
    net.run(2 * DAY + HOUR)
    net["t0"].on = False
    net.run(2 * DAY)
    net.wake("t0")
    net.run(200)
    net.say("t0", BEN, "book.sign", {"entries": [late], "no": True}, late)
    net.run(HOUR)
    assert [get_book(net).counts(one) for one in (entry, late)] == [True, False]


def test_teller_continues_after_its_clock_was_set_back() -> None:
    net = start_network()
    net["t0"].ahead = 3650 * DAY * 1000
    entry = write_entry(net)
    net.run(HOUR)
    net["t0"].ahead = 0
    net.run(2 * DAY)
    assert not get_book(net).counts(entry)
    net.run(2 * DAY)
    assert get_book(net).counts(entry)


def test_timed_entries_are_limited_per_member(monkeypatch: pytest.MonkeyPatch) -> None:
    """Tellers state the time of only the first accounting entries of each author, and those of others do not wait
    behind them.
    """
    monkeypatch.setattr(entries_seen, "_MAX_MEMBER_ENTRIES", 5)
    net = start_network()
    many = [write_entry(net) for _ in range(8)]
    other = write_entry(net, CYD)
    net.run(3 * DAY + HOUR)
    assert [get_book(net).counts(one) for one in (*many, other)] == [*[True] * 5, *[False] * 3, True]
    net.run(3 * DAY + HOUR)
    assert all(map(get_book(net).counts, many))


def test_statements_need_version_5_rules_and_a_correct_clock() -> None:
    net = start_network("folkmoot/4")
    old = write_entry(net)
    net.run(5 * DAY)
    assert count_statements(net) == 0
    net.agree("t0", PEOPLE, charter_change(net.world, rules=["folkmoot/5"]))
    net.run(60)
    entry = write_entry(net)
    net.run(30)
    net["t0"].duty.astray = True
    net.run(5 * DAY)
    assert count_statements(net) == 0, "its clock differs from those of the others"
    net["t0"].duty.astray = False
    other = write_entry(net)
    net.run(4 * DAY)
    assert [get_book(net).counts(one) for one in (old, entry, other)] == [False, True, True]


def test_teller_stops_after_its_three_days_though_the_others_are_off() -> None:
    net = start_network(tellers=3)
    for name in ("t1", "t2"):
        net[name].on = False
    entry = write_entry(net)
    net.run(4 * DAY)
    before = count_statements(net)
    write_entry(net)
    net.run(60)
    assert (get_book(net).counts(entry), count_statements(net)) == (False, before + 1)
    net.run(9 * DAY)
    assert get_book(net).silent_times(entry)[net.world.teller.key].latest.body.at < net.now - 8 * DAY * 1000
