"""Tests of `moot council found --from`: a member of a council that split founds a new one with its charter."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.support.nodes.homes import PATIENCE, MemberPair, run_in_thread, two_members

# These tests share their nodes, so they stay on one worker.
pytestmark = pytest.mark.xdist_group("refounding")

WAIT = ("--wait", "--seconds", PATIENCE)


@pytest.fixture(scope="module")
def two(tmp_path_factory: pytest.TempPathFactory) -> Iterator[MemberPair]:
    rules = ("--purpose", "to mill", "--min", "2", "--threshold", "adoption=at_least:3/4", "--quorum", "at_least:1/4")
    with two_members(tmp_path_factory.mktemp("two"), *rules) as two:
        yield two


def test_the_charter_is_copied_and_each_member_gets_a_ticket(two: MemberPair, tmp_path: Path) -> None:
    ana, ben = two
    old = ben.moot("council", "charter", "-c", "Mill", "--json").json["charter"]
    tickets = tmp_path / "tickets"
    done = ben.sign(
        "council", "found", "--from", "Mill", "--name", "New Mill", "--tickets", str(tickets), "--json"
    ).json
    assert (done["name"], done["forming"], done["members"]) == ("New Mill", True, 1)
    (ticket,) = done["tickets"]
    assert ticket["name"] == "ana"
    assert (tickets / "ana.ticket").read_text() == f"{ticket['ticket']}\n"
    new = ben.moot("council", "charter", "-c", "New Mill", "--json").json["charter"]
    assert new == {**old, "name": "New Mill"}
    log = tmp_path / "log"
    ben.moot("export", str(log), "-c", "New Mill")
    assert b"founds Mill (bafyrei" in log.read_bytes()

    letter = f"Hello Ana,\r\nyour ticket: {(tickets / 'ana.ticket').read_text().strip()}\r\n\r\nBen\r\n"
    ana.sign("join", "-", stdin=letter)
    ben.moot("admit", "-c", "New Mill", "--wait-for", "1", "--seconds", PATIENCE)
    ben.sign("admit", "ana", "-c", "New Mill", *WAIT)
    assert ana.moot("council", "list", *WAIT).code == 0
    shown = ana.moot("council", "show", "-c", "New Mill", "--json").json
    assert (shown["members"], shown["forming"]) == (2, False)


def test_tickets_are_printed_and_rules_can_be_changed(two: MemberPair) -> None:
    done = two.ana.sign("council", "found", "--from", "Mill", "--name", "Third", "--quorum", "at_least:1/3")
    assert "You founded 'Third' again: bafyrei" in done.out
    assert "ben: moot1" in done.out
    charter = two.ana.moot("council", "charter", "-c", "Third", "--json").json["charter"]
    assert charter["ballots"]["quorum"] == ["at_least", 1, 3]
    assert charter["purpose"] == "to mill"


def test_a_new_council_with_the_old_name_is_distinguished(tmp_path: Path) -> None:
    with run_in_thread(tmp_path / "cleo") as node:
        home = node.home
        home.person("cleo")
        home.sign("council", "found", "--name", "Mill", "--min", "1", "--reason", "few")
        output = home.sign("council", "found", "--from", "Mill").out
        _, _, named = output.partition("Both have the same name. To use the new one, add: -c ")
        new = named.split()[0]
        assert output.startswith(f"You founded 'Mill' again: {new}")
        error = home.moot("council", "show").err
        assert f"Mill {new}" in error
        assert "-c and the first characters of its id, since two have the same name" in error
        assert home.moot("council", "show", "-c", "Mill").err.endswith(
            "Enter more of the name, or the first characters of the id.\n"
        )
        assert home.moot("council", "show", "-c", new, "--json").json["council"].startswith(new)


def test_wrong_options_are_refused_with_the_reason(two: MemberPair, tmp_path: Path) -> None:
    for words, reason in (
        (("found",), "Missing option '--name'"),
        (("found", "--name", "x", "--tickets", str(tmp_path)), "--tickets: it only works with --from"),
        (("found", "--from", "Mill", "--template", "commune"), "Leave out --template"),
    ):
        done = two.ana.moot("council", *words)
        assert (done.code, done.out) == (2, "")
        assert reason in done.err
    (tmp_path / "old.ticket").write_text("x")
    done = two.ana.moot("council", "found", "--from", "Mill", "--tickets", str(tmp_path))
    assert (done.code, "Choose another folder" in done.err) == (1, True)
    (tmp_path / "file").write_text("x")
    done = two.ana.moot("council", "found", "--from", "Mill", "--tickets", str(tmp_path / "file" / "in"))
    assert (done.code, "cannot be created" in done.err) == (1, True)
    assert two.ana.moot("council", "found", "--from", "Nowhere").code == 1
