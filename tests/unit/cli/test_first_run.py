"""Tests of the first commands of new users: missing keys and nodes are created, and several people can
join together.
"""

import os
import re
import socket
import sys
from collections.abc import Iterator
from datetime import datetime, timedelta
from pathlib import Path

import pytest

from folkmoot.api.token_auth import ensure_token
from folkmoot.client import stop
from tests.support.nodes.homes import PASSPHRASE, PATIENCE, CommandResult, Home, run_in_thread
from tests.warm_moot import PreloadedMoot

FOUND = ("council", "found", "--name", "Mill")
OPTIONS = ("--option", "Larch", "--option", "Oak", "--option", "None")


@pytest.fixture
def home(tmp_path: Path) -> Iterator[Home]:
    """A data folder without any person's key, with a running node."""
    with run_in_thread(tmp_path / "home") as node:
        yield node.home


def run_as_group(home: Home, *words: str, people: int = 3) -> CommandResult:
    """Run a `moot` command that asks several people for a passphrase. people: how many."""
    return home.moot(*words, passphrase="\n".join([PASSPHRASE] * people))


@pytest.mark.slow
def test_a_group_at_one_computer_founds_its_council_with_one_command(home: Home) -> None:
    done = run_as_group(home, *FOUND, "ana", "ben", "cleo")
    assert done.code == 0, done.err
    assert "Its members: ana, ben and cleo.\nIt can start deciding now." in done.out
    assert re.findall(r"can now sign for (\w+)\.", done.err) == ["ana", "ben", "cleo"]
    epochs = home.moot("council", "epochs", "--json").json["epochs"]
    assert [len(epoch["effects"]) for epoch in epochs if epoch["number"] == 1] == [2]
    shown = home.moot("council", "charter", "--json").json
    assert shown["charter"]["size"]["min"] == 3


def test_impossible_commands_are_refused_before_the_passphrase(home: Home) -> None:
    for words, says in (
        ((*FOUND, "ana", "Ana"), "You named someone twice"),
        ((*FOUND, "ana", "be/n"), "'be/n' cannot be used as a name here"),
        (("council", "found", "--name", "", "ana", "ben"), "The charter's name is empty"),
    ):
        done = home.moot(*words)
        assert (done.code, done.out) == (1, "")
        assert says in done.err
    assert home.moot("key", "list", "--json").json == {"people": []}


def test_a_missing_passphrase_is_reported_before_keys_are_created(home: Home) -> None:
    done = run_as_group(home, *FOUND, "ana", "ben", "cleo", people=1)
    assert done.code == 1
    assert (
        "The passphrase of ben is missing. --passphrase-fd reads one line for each person, in this order: ana, ben, cleo."
        in done.err
    )
    assert home.moot("key", "list", "--json").json == {"people": []}


def test_a_mistyped_name_creates_no_key(home: Home) -> None:
    home.person("ana")
    assert "There is no key called 'anna' here" in home.moot(*FOUND, "--as", "anna", passphrase=PASSPHRASE).err
    assert home.moot(*FOUND, "--as", "ANA", passphrase=PASSPHRASE).code == 0
    assert home.moot("key", "show", "--as", "aNa").out.startswith("ana: ")


@pytest.mark.long
def test_the_founder_admits_all_applicants_in_one_epoch(home: Home) -> None:
    home.sign(*FOUND, "--template", "working-group", "--as", "ana")
    ticket = home.sign("invite", "--uses", "3", "--json").json["ticket"]
    for name in ("ben", "cleo", "dora"):
        home.person(name)
        home.sign("join", ticket, "--as", name)
    assert "let them in together: moot admit --all" in home.moot("admit").out
    done = home.sign("admit", "--all", "--wait", "--seconds", PATIENCE, "--as", "ana")
    assert done.out.count("Decided") == 3
    assert "dora" in done.err.replace("\n", " ") or "dora" in done.out
    motions = home.moot("motion", "list", "--all", "--json").json["motions"]
    assert {motion["epoch"] for motion in motions} == {1}
    assert home.moot("admit").out == "No one is asking to join.\n"


@pytest.mark.long
def test_nine_of_sixteen_members_admit_sixteen_applicants(home: Home) -> None:
    members = [f"member{number}" for number in range(16)]
    assert run_as_group(home, *FOUND, *members, "--max", "40", "--reason", "a street", people=16).code == 0
    ticket = home.sign("invite", "--uses", "16", "--json", "--as", members[0]).json["ticket"]
    for name in (f"guest{number}" for number in range(16)):
        home.person(name)
        home.sign("join", ticket, "--as", name)
    for name in members[:8]:
        home.sign("admit", "--all", "--as", name)
    done = home.sign("admit", "--all", "--wait", "--seconds", PATIENCE, "--json", "--as", members[8])
    assert [(motion["state"], motion["epoch"]) for motion in done.json["motions"]] == [("effective", 2)] * 16


def test_founding_starts_the_node_if_it_is_not_running(
    tmp_path: Path, warm_moot: PreloadedMoot, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(sys, "executable", warm_moot.python)
    home = Home(tmp_path / "alone")
    home.config.prepare()
    ensure_token(home.config.token_path)
    with socket.socket() as held:  # A killed node leaves a run file with a port that nothing listens on.
        held.bind(("127.0.0.1", 0))
        home.config.run_path.write_text(f'{{"pid": 1, "port": {held.getsockname()[1]}}}')
        _check_founding_starts_node(home)


def _check_founding_starts_node(home: Home) -> None:
    try:
        done = home.moot(*FOUND, "--template", "working-group", "--as", "ana", passphrase=PASSPHRASE)
        assert done.code == 0, done.err
        assert "Folkmoot is now running on this computer" in done.err
        assert home.client().port > 0
    finally:
        stop(home.config)
    assert not os.path.exists(home.config.run_path)


@pytest.mark.slow
def test_a_ballot_has_a_default_rule_and_deadline(home: Home) -> None:
    run_as_group(home, *FOUND, "ana", "ben", people=2)
    asked = home.sign("ballot", "open", "Which stove?", "--as", "ana", *OPTIONS, "--json").json
    assert (asked["question"]["rule"], asked["question"]["options"]) == ("approval/1", ["Larch", "Oak", "None"])
    ends = datetime.fromtimestamp(asked["deadline"] / 1000)  # noqa: DTZ006  # local time is meant
    assert (ends.weekday(), ends.hour, ends.minute) == (6, 20, 0)
    # A fixed weekday would be too close on the evening before it.
    day = datetime.now().astimezone() + timedelta(days=3)
    then = home.sign("ballot", "open", "On that day?", "--deadline", f"{day:%A}", "--as", "ana", "--json").json
    ends = datetime.fromtimestamp(then["deadline"] / 1000)  # noqa: DTZ006  # local time is meant
    assert (ends.weekday(), ends.hour, ends.minute) == (day.weekday(), 20, 0), "as on the pages"
    told = home.sign("ballot", "open", "Now?", "--in", "1h", "--as", "ana")
    assert "Voting has to last at least 1 day here, so this vote will last that long." in told.err
    assert "Vote opened: 'Now?'" in told.out
