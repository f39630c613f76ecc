"""Tests: several people are admitted with one `moot` command."""

import io
import os
import pty
import re
from collections.abc import Iterator
from pathlib import Path

import msgspec
import pytest

from folkmoot.cli.actions.members.joining import choose_distinct_name
from folkmoot.cli.commands.join import _wait
from folkmoot.errors import Refused
from folkmoot.views.schemas import CouncilLine, JoinAnswer
from tests.support.nodes.homes import PASSPHRASE, PATIENCE, Home, clone_home, run_in_thread

# All tests begin with the same people, who join only once, so they stay on one worker.
pytestmark = pytest.mark.xdist_group("admitting")

WAIT = ("--wait", "--seconds", PATIENCE)


@pytest.fixture(scope="module")
def begun(tmp_path_factory: pytest.TempPathFactory) -> Home:
    """A data folder in which Ana has founded a council, and Ben, Cleo and Dora have asked to join."""
    with run_in_thread(tmp_path_factory.mktemp("begun") / "home") as node:
        for name in ("ana", "ben", "cleo", "dora"):
            node.home.person(name)
        node.home.sign("--as", "ana", "council", "found", "--name", "Mill", "--min", "2", "--reason", "few")
        ticket = node.home.sign("--as", "ana", "invite", "--uses", "3", "--json").json["ticket"]
        for name in ("ben", "cleo", "dora"):
            node.home.sign("--as", name, "join", ticket)
    return node.home


@pytest.fixture
def hall(begun: Home, tmp_path: Path) -> Iterator[Home]:
    """A fresh copy of the data folder `begun`, with a running node."""
    with run_in_thread(clone_home(begun, tmp_path / "home")) as node:
        yield node.home


def test_an_interrupted_admission_has_assented_to_all_applicants(hall: Home) -> None:
    hall.sign("--as", "ana", "admit", "ben", *WAIT)
    late = hall.moot("--as", "ana", "admit", "cleo", "dora", "--wait", "--seconds", "0.2", passphrase=PASSPHRASE)
    assert (late.code, late.out) == (1, "")
    requests = hall.moot("admit", "--json").json["requests"]
    assert {request["name"]: len(request["motions"]) for request in requests} == {"cleo": 1, "dora": 1}
    done = hall.sign("--as", "ben", "admit", "cleo", "dora", "cleo", *WAIT)
    assert "cleo was admitted.\n" in done.out
    assert done.out.endswith("dora was admitted.\n")


def test_a_person_admitted_meanwhile_does_not_block_the_others(hall: Home) -> None:
    hall.sign("--as", "ana", "admit", "ben", *WAIT)
    done = hall.sign("--as", "ben", "admit", "ben", "dora")
    assert done.out.splitlines()[0] == "ben is already a member."
    assert "You agreed to this: admit dora" in done.out
    again = hall.sign("--as", "ben", "admit", "ben", "--json")
    assert (again.json, again.err) == ({"motions": []}, "ben is already a member.\n")
    nobody = hall.moot("--as", "ben", "admit", "zoe", "dora", passphrase=PASSPHRASE)
    assert (nobody.code, nobody.out) == (1, "")
    assert "No one called 'zoe' has asked to join" in nobody.err


def test_an_applicant_with_a_used_ticket_does_not_wait(hall: Home) -> None:
    ticket = hall.sign("--as", "ana", "invite", "--json").json["ticket"]
    asked = []
    for name in ("eve", "finn"):
        hall.person(name)
        asked.append(hall.sign("--as", name, "join", ticket, "--json").json)
    waiting = {one["request"] for one in hall.moot("admit", "--json").json["requests"]}
    (crowded,) = (one for one in asked if one["request"] not in waiting)
    with pytest.raises(Refused, match="Ask for one of your own"):
        _wait(hall.client(), msgspec.convert(crowded, JoinAnswer), float(PATIENCE))


def test_an_applicant_with_a_taken_name_is_asked_to_add_to_it(hall: Home, monkeypatch: pytest.MonkeyPatch) -> None:
    ticket = hall.sign("--as", "ana", "invite", "--json").json["ticket"]
    key = hall.person("eve")
    screen, end = pty.openpty()
    with open(end, "r+b", buffering=0) as raw, io.TextIOWrapper(raw, write_through=True) as terminal:
        monkeypatch.setattr("sys.stdin", terminal)
        monkeypatch.setattr("sys.stderr", terminal)
        os.write(screen, b"Ben\nfrom flat 2\n")
        council = hall.client().get("/v1/councils", list[CouncilLine])[0].council
        assert choose_distinct_name(hall.client(), council, "Ben", key) == "Ben from flat 2"
    os.close(screen)
    monkeypatch.undo()
    # Without a terminal the command cannot prompt, so it names the option to use and sends the request.
    asked = hall.sign("--as", "eve", "join", ticket, "--as-name", "Ben")
    assert (
        "There is already a Ben here. How can people tell you apart? Add it with --as-name, such as 'Ben from flat 4'"
        in asked.err
    )
    assert "you need a new invitation" in asked.err
    assert "earlier request stands" in hall.sign("--as", "eve", "join", ticket, "--as-name", "Ben from flat 2").err
    ticket = hall.sign("--as", "ana", "invite", "--json").json["ticket"]
    assert "already" not in hall.sign("--as", "eve", "join", ticket, "--as-name", "Ben from flat 2").err
    assert "Ben from flat 2" in hall.moot("--as", "ana").out


def test_people_are_reminded_of_what_they_can_assent_to(hall: Home) -> None:
    assert "ben asked to join Mill" in hall.moot("remind").out
    assert "can enter any name, so ask these people whether it was them" in hall.moot("admit").out
    hall.sign("--as", "ana", "admit", "ben", *WAIT)
    hall.sign("--as", "ana", "admit", "cleo", "dora")
    motion = hall.sign("--as", "ana", "propose", "A bench", "--text", "Of larch.", "--move", "--json").json["motion"]
    here = hall.moot("remind").out
    assert "ben can agree to adopt 'A bench' (1 of the 2 needed have)." in here
    assert f"moot assent {motion[:15]}" in here
    assert "dora asked to join Mill" in here
    assert hall.moot("--as", "ana", "remind").out == "No vote is open.\n"


@pytest.mark.slow
def test_the_subject_of_a_motion_is_informed_and_not_asked_to_assent(hall: Home) -> None:
    hall.sign("--as", "ana", "admit", "ben", *WAIT)
    hall.sign("--as", "ana", "admit", "cleo")
    hall.sign("--as", "ben", "admit", "cleo", *WAIT)
    hall.person("eve")
    membership = hall.moot("device", "list", "ben", "--json").json["membership"]
    offer = hall.sign("--as", "eve", "device", "offer", membership).out
    hall.sign("--as", "ana", "motion", "rekey", offer, "--reason", "his telephone is lost")
    hall.sign("--as", "ana", "remove", "ben")
    reminders = [
        one for one in hall.moot("--as", "ben", "remind", "--json").json["assents"] if one["check"] == "motions"
    ]
    assert sorted(one["message"].partition(" z6Mk")[0] for one in reminders) == [
        "Mill: ana proposes to give ben the new key",
        "Mill: ana proposes to remove ben (1 of the 2 needed agree). ben has no say in this.",
    ]
    assert any(
        "If ben did not ask for this, someone else may be trying to act as ben" in one["advice"] for one in reminders
    )
    (answer,) = [one["advice"].partition("moot ")[2] for one in reminders if "moot comment" in one["advice"]]
    hall.sign("--as", "ben", *answer.split(), "--text", "I was ill.")
    assert "cleo can agree to give ben the new key" in hall.moot("--as", "cleo", "remind").out


def test_a_request_to_join_can_be_withdrawn(hall: Home, tmp_path: Path) -> None:
    ticket = hall.sign("--as", "ana", "invite", "--json").json["ticket"]
    with run_in_thread(tmp_path / "away") as away:
        away.home.person("eve")
        peer = hall.moot("node", "status", "--json").json["peer"]
        assert away.home.moot("node", "peers", "away", peer).code == 0
        away.home.sign("join", ticket)
        asked = away.home.moot("council", "list").out.split()[1].rstrip(":")
        done = away.home.moot("leave", "-c", asked)
        assert (done.code, done.out) == (0, f"Your request to join {asked} has been cancelled.\n")
        assert "joining" not in away.home.moot("council", "list").out
        assert away.home.moot("leave", "-c", asked, passphrase=PASSPHRASE).code == 1


@pytest.mark.long
def test_a_member_of_two_councils_is_reminded_of_both(hall: Home) -> None:
    hall.sign("--as", "ana", "council", "found", "--name", "Barn", "--min", "1", "--reason", "few", "--notice", "0")
    hall.sign("--as", "ana", "ballot", "open", "Hay?", "--in", "1h", "-c", "Barn", *WAIT)
    reminded = hall.moot("remind", "--json").json
    assert [ballot["title"] for ballot in reminded["ballots"]] == ["Hay?"]
    assert {one["check"] for one in reminded["assents"]} == {"requests"}
    assert hall.moot("remind", "-c", "Mill", "--json").json["ballots"] == []
    # The printed command names no council, because the ballot identifies it.
    (command,) = re.findall(r"moot (ballot cast \S+) CHOICE", hall.moot("remind").out)
    hall.sign("--as", "ana", *command.split(), "yes")
    assert "everyone has voted" in hall.moot("remind").out
    assert "Nothing found for 'Straw?' in any council here." in hall.moot("show", "Straw?").err


def test_a_departed_member_is_not_reminded_to_vote(hall: Home) -> None:
    hall.sign("--as", "ana", "admit", "ben", *WAIT)
    hall.sign("--as", "ana", "ballot", "open", "Hay?", "--in", "2d", *WAIT)
    assert len(hall.moot("remind", "--json").json["ballots"][0]["missing"]) == 2
    hall.sign("--as", "ben", "leave", *WAIT)
    reminder = hall.moot("remind", "--json").json["ballots"][0]
    assert ([one["name"] for one in reminder["missing"]], reminder["here"]) == (["ana"], ["ana"])
