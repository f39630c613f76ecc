"""Tests with old and new nodes in one council: a program from this repository's history next to the current one."""

import json
import math
import signal
import time
from collections.abc import Iterator
from pathlib import Path
from threading import Event
from typing import Any

import pytest

from node.engine.storage import database
from protocol.council.charter import parse_charter
from protocol.council.rules import FEDERATION_RULES
from protocol.ids import format_node_key, format_operation_id
from tests.support.councils.small_councils import World, small_charter
from tests.support.harness.repetitions import repetitions
from tests.support.nodes.homes import PATIENCE
from tests.support.nodes.node_processes import ROOT, NodeProcess
from tests.vectors.council_histories import charter_change
from tests.warm_moot import PreloadedMoot

from .councils import GUARD, HALL, all_envelopes, keys_of, make_people
from .earlier_releases import (
    FIRST,
    LAST,
    SECOND,
    WAIT,
    WITHOUT_DOOR,
    Installation,
    Releases,
    found_mill,
    wait_for_agreement,
    wait_until_in_sync,
)

ADA, BEN = make_people(2)
EARLIEST = "3bca4c87"
"""The commit of the first program that ignores unknown data in operations. All later ones must be able to exchange data
with it.
"""


@pytest.fixture
def nodes(
    request: pytest.FixtureRequest, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> Iterator[tuple[World, NodeProcess, NodeProcess]]:
    """Run a council with two nodes: its teller's, and Ada's, which knows the teller's address.

    Their databases have format 1, which both programs can read, and which the current one upgrades. The parameter
    of the fixture, if any, names the council's rules.
    """
    monkeypatch.setattr(database, "_SCHEMA", database._SCHEMA[:1])
    world = World(founder=ADA, charter=small_charter(rules=[getattr(request, "param", "folkmoot/1")]))
    world.admit(BEN, ADA)
    hall, ada = NodeProcess(tmp_path / "hall", keys_of(HALL)), NodeProcess(tmp_path / "ada", keys_of(ADA))
    for node in (hall, ada):
        node.hold(all_envelopes(world))
    yield world, hall, ada
    for node in (hall, ada):
        node.end(signal.SIGKILL)


def start_nodes(hall: NodeProcess, ada: NodeProcess, warm: PreloadedMoot) -> None:
    for node in (hall, ada):
        node.warm = warm if node.program == ROOT else None
    hall.settle("/ip4/127.0.0.1/tcp/0")
    hall.begin()
    hall.ready()
    ada.settle(
        "/ip4/127.0.0.1/tcp/0", [f"{hall.ask('GET', '/v1/node')['addresses'][0]}/p2p/{format_node_key(HALL.node)}"]
    )
    ada.begin()
    ada.ready()


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize("which", ["the teller", "a member"])
def test_earlier_and_current_programs_share_a_council(
    nodes: tuple[World, NodeProcess, NodeProcess], releases: Releases, real_time_moot: PreloadedMoot, which: str
) -> None:
    world, hall, ada = nodes
    id, first = world.council.id, world.council.head.number
    old = hall if which == "the teller" else ada
    old.program = releases.get(EARLIEST)
    start_nodes(hall, ada, real_time_moot)
    ada.say(ADA, id, "comment.write", {"on": id, "text": 0}, ["From Ada's."])
    hall.say(BEN, id, "comment.write", {"on": id, "text": 0}, ["From the hall's."])
    ada.say(ADA, id, "member.absent", {})
    before = wait_for_agreement(world, first + 1, hall, ada)
    assert before == len(world.said) + 4
    for node in (hall, ada):
        assert node.end(signal.SIGTERM) == 0

    old.program = ROOT  # upgrades a home that is in use
    start_nodes(hall, ada, real_time_moot)
    assert wait_for_agreement(world, first + 1, hall, ada) == before
    ada.say(ADA, id, "member.return", {})
    assert wait_for_agreement(world, first + 2, hall, ada) == before + 2


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize("nodes", ["folkmoot/6"], indirect=True)
def test_earlier_node_shares_a_council_until_it_moves_to_the_door(
    nodes: tuple[World, NodeProcess, NodeProcess], releases: Releases, real_time_moot: PreloadedMoot
) -> None:
    world, hall, ada = nodes
    id, first = world.council.id, world.council.head.number
    ada.program = releases.get(WITHOUT_DOOR)
    start_nodes(hall, ada, real_time_moot)

    def decide(effect: dict[str, Any]) -> None:
        ada.say(ADA, id, "motion.move", {"effect": effect})
        hall.say(BEN, id, "motion.move", {"effect": effect})

    change = charter_change(world, purpose="To grind corn.")
    decide(change)
    wait_for_agreement(world, first + 1, hall, ada)

    decide({**charter_change(world, rules=["folkmoot/7"]), "replaces": parse_charter(change["charter"]).digest()})
    wait_for_agreement(world, first + 2, hall)
    timer = Event()
    for _ in range(10 * GUARD):
        if (shown := ada.ask("GET", f"/v1/councils/{format_operation_id(id)}"))["outdated"]:
            break
        timer.wait(0.1)
    assert "folkmoot/7" in shown["outdated"]
    assert (shown["epoch"], shown["baseless"]) == (first + 1, None)
    hall.say(BEN, id, "member.absent", {})
    assert ada.end(signal.SIGTERM) == 0

    ada.program = ROOT
    ada.warm = real_time_moot
    ada.begin()
    ada.ready()
    wait_for_agreement(world, first + 3, hall, ada)


# --- people who use the command -------------------------------------------------------------------


@pytest.fixture
def both(
    request: pytest.FixtureRequest, tmp_path: Path, releases: Releases, real_time_moot: PreloadedMoot
) -> Iterator[tuple[Installation, Installation]]:
    """Ana, who founds the council, and Ben, one of whom has an earlier program.

    The parameter of the fixture says who, and which commit.
    """
    older, commit = request.param
    ana, ben = (
        Installation(tmp_path / name, name, releases.get(commit) if name == older else ROOT, real_time_moot)
        for name in ("ana", "ben")
    )
    try:
        for one in (ana, ben):
            one.do("node", "start")
        yield ana, ben
    finally:
        for one in (ana, ben):
            one.moot("node", "stop")


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize("both", repetitions([("ana", FIRST), ("ben", SECOND)], quick=0, long=1), indirect=True)
def test_earlier_and_current_programs_share_a_council_for_all_commands(both: tuple[Installation, Installation]) -> None:
    ana, ben = both
    newer, older = (ana, ben) if ana.program == ROOT else (ben, ana)
    ben.sign("join", found_mill(ana, *(("--rules", LAST[SECOND]) if newer is ana else ())))
    ana.do("admit", "--wait-for", "1", "--seconds", PATIENCE)
    ana.sign("admit", "ben", *WAIT)
    ben.do("council", "list", *WAIT)

    ben.sign("propose", "Heat the hall", "--text", "We buy a stove.")
    ana.do("show", "Heat the hall", "--wait", "here", "--seconds", PATIENCE)
    ana.sign("assent", "Heat the hall")
    ben.sign("assent", "Heat the hall", *WAIT)
    ana.do("show", "Heat the hall", "--wait", "adopted", "--seconds", PATIENCE)

    began = time.monotonic()
    older.sign("comment", "Heat the hall", "--text", "In larch.")
    # Before the deadline there must be time for a wait, a command and two votes, at this computer's current speed.
    span = 10 + math.ceil(10 * (time.monotonic() - began))
    ana.sign("ballot", "open", "Larch?", "--in", f"{span}s", *WAIT)
    ben.do("show", "Larch?", "--wait", "here", "--seconds", PATIENCE)
    for one in both:
        one.sign("ballot", "cast", "Larch?", "yes")
    for one in both:
        result = one.do("ballot", "show", "Larch?", "--wait", "certified", "--seconds", PATIENCE, "--json").json[
            "result"
        ]
        assert (result["outcome"], result["voted"]) == ("decided", 2)

    for one in both:
        one.do("node", "stop")
        one.do("node", "start")
    ana.meet(ben)
    for one in both:
        one.sign("comment", "Heat the hall", "--text", f"{one.name} is back.")
    wait_until_in_sync(*both)
    assert len(ana.do("show", "Heat the hall", "--json").json["comments"]) == 3
    for one in both:
        one.do("verify")

    moved = newer.moot("motion", "charter", "--rules", "folkmoot/3", "--json", sign=True)
    if older is ana:  # Ana's node is the teller
        assert moved.code == 1
        assert "ana's node is too old" in moved.err
        return
    assert "ben's node will receive nothing new" in moved.err
    motion = json.loads(moved.out)["motion"]
    older.do("show", motion, "--wait", "here", "--seconds", PATIENCE)
    older.sign("assent", motion)
    newer.do("motion", "show", motion, *WAIT)
    assert "folkmoot/3" in newer.do("council", "charter", "--json").json["charter"]["rules"]
    newer.sign("comment", "Heat the hall", "--text", "By the newer rules.")
    # After an upgrade, a home that is in use continues where it stopped.
    older.do("node", "stop")
    older.program = newer.program
    older.do("node", "start")
    older.meet(newer)
    wait_until_in_sync(*both)


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize("both", [("ben", FIRST)], indirect=True)
def test_first_program_casts_and_counts_pledges(both: tuple[Installation, Installation]) -> None:
    ana, ben = both
    # If this machine is paused at the deadline, as virtual ones can be, the teller extends the ballot.
    ben.sign("join", found_mill(ana, "--rules", "folkmoot/1", "--extension", "5s"))
    ana.do("admit", "--wait-for", "1", "--seconds", PATIENCE)
    ana.sign("admit", "ben", *WAIT)
    ben.do("council", "list", *WAIT)
    began = time.monotonic()
    ben.sign("propose", "Wood", "--text", "Dry.")
    span = 10 + math.ceil(10 * (time.monotonic() - began))
    ana.sign("ballot", "open", "Wood for the winter", "--need", "125", "--openly", "--in", f"{span}s", *WAIT)
    ben.do("show", "Wood for the winter", "--wait", "here", "--seconds", PATIENCE)
    ana.sign("ballot", "cast", "Wood for the winter", "50, 60")
    ben.sign("ballot", "cast", "Wood for the winter", "1=60, 2=10, 3=10")  # each amount is added to those before it
    for one in both:
        shown = one.do("ballot", "show", "Wood for", "--wait", "certified", "--seconds", PATIENCE, "--json").json
        assert shown["result"]["result"]["rounds"] == [{"sums": [110, 20, 10], "cast": 2}]
    shown = ana.do("ballot", "show", "Wood for", "--json").json
    assert not shown["cut_off"], "the first program has to answer the teller at the deadline"
    (given,) = shown["brief"]["given"]
    assert (given["sums"], given["enough"]) == ([110, 130, 140], 1)
    wait_until_in_sync(*both)


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize("both", [("ben", FIRST)], indirect=True)
def test_first_program_reports_that_it_cannot_read_secret_votes(both: tuple[Installation, Installation]) -> None:
    ana, ben = both
    ben.sign("join", found_mill(ana, "--rules", "folkmoot/1"))
    ana.do("admit", "--wait-for", "1", "--seconds", PATIENCE)
    ana.sign("admit", "ben", *WAIT)
    ben.do("council", "list", *WAIT)
    moved = ana.sign("motion", "charter", "--secret-votes", "--json")
    assert "ben's node will receive nothing new" in moved.err
    motion = moved.json["motion"]
    ben.do("show", motion, "--wait", "here", "--seconds", PATIENCE)
    ben.sign("assent", motion)
    ana.do("motion", "show", motion, *WAIT)
    ana.sign("comment", motion, "--text", "Now we can.")
    for _ in range(100):
        if "folkmoot/secret/1" in (shown := ben.do("council", "show")).out:
            break
    else:
        raise AssertionError(shown)


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize("both", repetitions([("ben", FIRST), ("ben", SECOND)], quick=0, long=1), indirect=True)
def test_applicant_with_an_older_program_learns_that_it_is_too_old(both: tuple[Installation, Installation]) -> None:
    ana, ben = both
    refused = ben.moot("join", found_mill(ana), sign=True)
    assert refused.code == 1
    assert "another version of Folkmoot" in refused.err or "a newer Folkmoot" in refused.err
    assert ben.do("council", "list", "--json").json == {"councils": [], "joining": []}


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize("both", repetitions([("ben", SECOND), ("ben", FIRST)], quick=0, long=1), indirect=True)
def test_seat_is_refused_to_a_commune_whose_program_is_too_old(both: tuple[Installation, Installation]) -> None:
    ana, ben = both
    ana.sign("council", "found", "--template", "federation", "--name", "Bay", "--min", "1", "--reason", "few")
    invited = ana.do("seat", "invite")
    assert f"need a version of Folkmoot that supports the rules {FEDERATION_RULES}" in invited.out + invited.err
    ben.sign("council", "found", "--name", "Elder", "--min", "1", "--reason", "few")
    ben.sign("seat", "join", invited.out.split()[0], *WAIT)
    text = ben.do("seat", "apply", "--json").json["application"]
    ana.sign("seat", "bring", text)
    for _ in range(600):  # until the two computers have connected
        if (application := ana.do("seat", "list", "--json").json["applications"][0])["lacks"] is not None:
            break
    assert FEDERATION_RULES in application["lacks"]
    refused = ana.moot("seat", "grant", "Elder", sign=True)
    assert refused.code == 1
    assert "Elder uses a version of Folkmoot that is too old for the rules here" in refused.err


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize("both", repetitions([("ana", FIRST), ("ana", SECOND)], quick=0, long=1), indirect=True)
def test_older_program_forwards_accounts_and_reads_them_after_its_update(
    both: tuple[Installation, Installation],
) -> None:
    ana, ben = both  # ana's node is the teller
    ben.sign("join", found_mill(ana))
    ana.do("admit", "--wait-for", "1", "--seconds", PATIENCE)
    ana.sign("admit", "ben", *WAIT)
    ben.do("council", "list", *WAIT)
    (hours,) = ben.sign("hours", "gave", "2h", "ana", "shelves", "--json").json["entries"]
    (part,) = ben.sign("money", "paid", "10EUR", "supper", "ana", "--json").json["entries"]
    for entry in (hours, part):
        ana.do("show", entry, "--wait", "here", "--seconds", PATIENCE)
    wait_until_in_sync(ana, ben)
    ben.sign("propose", "Heat the hall", "--text", "A stove.")
    ana.do("show", "Heat the hall", "--wait", "here", "--seconds", PATIENCE)
    for one in both:
        one.sign("assent", "Heat the hall")
    ana.do("show", "Heat the hall", "--wait", "adopted", "--seconds", PATIENCE)
    ana.do("node", "stop")
    ana.program = ben.program
    ana.do("node", "start")
    ana.meet(ben)
    hours_confirmed = ana.sign("hours", "yes", hours, "--json").json["operation"]
    money_confirmed = ana.sign("money", "yes", part, "--json").json["operation"]
    for operation in (hours_confirmed, money_confirmed):
        ben.do("show", operation, "--wait", "here", "--seconds", PATIENCE)
    assert [one.do("hours", "list", "--json").json["balance"] for one in both] == [-120, 120]
    assert [one.do("money", "list", "--json").json["owed"][0]["amount"] for one in both] == [500, 500]
    wait_until_in_sync(ana, ben)


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.parametrize("both", [("nobody", FIRST)], indirect=True)
def test_disconnected_nodes_have_equal_accounts_once_they_sync(both: tuple[Installation, Installation]) -> None:
    ana, ben = both
    ben.sign("join", found_mill(ana))
    ana.do("admit", "--wait-for", "1", "--seconds", PATIENCE)
    ana.sign("admit", "ben", *WAIT)
    ben.do("council", "list", *WAIT)
    ben.do("node", "stop")
    ana.sign("hours", "got", "2h", "ben", "shelves")
    (last,) = ana.sign("hours", "gave", "30m", "ben", "bicycle", "--json").json["entries"]
    ana.do("node", "stop")
    ben.do("node", "start")
    ben.sign("hours", "gave", "2h", "ana", "shelves")
    (bens_last,) = ben.sign("hours", "got", "45m", "ana", "soup", "--json").json["entries"]
    ana.do("node", "start")
    ana.meet(ben)
    ben.do("show", last, "--wait", "here", "--seconds", PATIENCE)
    ana.do("show", bens_last, "--wait", "here", "--seconds", PATIENCE)  # The digest omits accounts.
    wait_until_in_sync(ana, ben)
    books = [one.do("hours", "list", "--json").json for one in both]
    assert [book["balance"] for book in books] == [-75, 75]
    assert books[0]["entries"] == books[1]["entries"]
    assert len(books[0]["entries"]) == 4
