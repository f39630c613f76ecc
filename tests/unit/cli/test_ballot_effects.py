"""Tests with `moot` that every change that a ballot can make to a council applies soon after the count."""

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from tests.support.nodes.homes import Home, run_in_thread
from tests.support.nodes.shared_computer import SECONDS, Hall, found_mill

pytestmark = pytest.mark.xdist_group("effects")


@pytest.fixture(scope="module")
def hall(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Hall]:
    with found_mill(tmp_path_factory.mktemp("effects")) as hall:
        yield hall


@pytest.fixture(scope="module")
def barn(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Home]:
    """A second node, which replaces the council's teller."""
    with run_in_thread(tmp_path_factory.mktemp("barn") / "home") as node:
        yield node.home


@pytest.fixture(scope="module")
def decided(hall: Hall, barn: Home) -> dict[str, Any]:
    """Hold one ballot for each change that a ballot can make, all at once.

    barn: the second node. Return each ballot as the command shows it afterwards, by the kind of change.
    """
    ticket = hall.sign("ana", "invite", "--json").json["ticket"]
    hall.sign("dora", "join", ticket)
    text = hall.sign("ben", "propose", "A wall", "--text", "of stone", "--json").json["proposal"]
    note = hall.sign("cleo", "comment", "A wall", "--text", "Names and addresses", "--json").json["comment"]
    shown = hall.look("council", "show", "--json").json
    offer = barn.moot("node", "teller", shown["council"], "--json").json["offer"]
    erase = hall.sign("ana", "motion", "erase", note, "0", "--json").json["motion"]
    charter = hall.sign("ana", "motion", "charter", "--purpose", "Bread", "--json").json["motion"]
    tellers = hall.sign("ana", "motion", "tellers", offer, "--json").json["motion"]
    kinds = {
        "adopt": ("--proposal", text, "--adopt"),
        "admit": ("--admit", "dora"),
        "remove": ("--remove", "cleo"),
        "erase": ("--motion", erase),
        "charter": ("--motion", charter),
        "tellers": ("--motion", tellers),
    }
    ballots = {kind: hall.open("ana", f"Shall we {kind}?", *words, "--in", "5m") for kind, words in kinds.items()}
    for ballot in ballots.values():
        for name in ("ana", "ben", "cleo"):  # Once Dora is in, two are no majority.
            hall.sign(name, "ballot", "cast", ballot, "yes")
    return {"note": note, **{kind: hall.ballot(ballot, "final") for kind, ballot in ballots.items()}}


WORDS = {
    "adopt": "'A wall' was adopted",
    "admit": "dora was admitted",
    "remove": "cleo was removed",
    "charter": "our rules were changed",
}


@pytest.mark.parametrize("kind", ["adopt", "admit", "remove", "erase", "charter", "tellers"])
def test_an_adopted_ballot_takes_effect_by_itself(decided: dict[str, Any], kind: str) -> None:
    result = decided[kind]["result"]
    assert (result["adopted"], result["figures"], result["beyond_recall"]) == (True, f"{3 - result['left']}-0", True)
    words = WORDS.get(kind, "was erased" if kind == "erase" else "is now the counting computer")
    assert words in (result["effect"] or "")


def test_decisions_take_effect_in_the_council(hall: Hall, barn: Home, decided: dict[str, Any]) -> None:
    roll = {member["name"] for member in hall.look("council", "roll", "--json").json["members"]}
    assert roll == {"ana", "ben", "dora"}
    shown = hall.look("council", "show", "--json").json
    assert shown["purpose"] == "Bread"
    assert [teller["peer"] for teller in shown["tellers"]] == [barn.moot("node", "status", "--json").json["peer"]]
    assert "Names and addresses" not in hall.look("show", "A wall").out
    assert "erased" in hall.look("show", decided["note"], "--raw").out


def test_a_member_admitted_by_a_ballot_did_not_vote_in_it(hall: Hall, decided: dict[str, Any]) -> None:
    assert {vote["voter"]["name"] for vote in decided["admit"]["votes"]} == {"ana", "ben", "cleo"}
    done = hall.moot("dora", "ballot", "cast", decided["admit"]["ballot"], "yes", *SECONDS)
    assert (done.code, "is over" in done.err) == (1, True)


@pytest.mark.long
def test_a_majority_of_votes_alone_does_not_remove(tmp_path: Path) -> None:
    """A ballot to remove a member needs two thirds of all members, however few of them voted."""
    with found_mill(tmp_path) as hall:
        ballot = hall.open("ana", "Remove cleo?", "--remove", "cleo", "--in", "5m")
        hall.sign("ana", "ballot", "cast", ballot, "yes")
        hall.sign("ben", "ballot", "cast", ballot, "abstain")
        result = hall.ballot(ballot, "final")["result"]
        assert (result["adopted"], result["effect"]) == (True, None)
        assert (
            "It has no effect: a change like this needs the votes of more members"
            in hall.look("ballot", "show", ballot).out
        )
        assert len(hall.look("council", "roll", "--json").json["members"]) == 3
