"""Tests with `moot` of a survey among communes: their federation asks, communes vote, a member delivers the results."""

import json
from functools import partial
from pathlib import Path

import pytest

from tests.support.nodes.shared_computer import found_mill
from tests.support.nodes.two_computers import MILL, RUNS, SECONDS, TwoComputers, start_two_computers, wait_until


@pytest.mark.xdist_group("ballots")
def test_surveys_are_listed_and_withdrawn(tmp_path: Path) -> None:
    with found_mill(tmp_path) as hall:
        assert "There are no surveys." in hall.look("survey", "list").out
        assert "Give 2 to 12 different statements" in hall.moot("ana", "survey", "ask", "Bus", "--statement", "One").err
        statements = ("--statement", "The last bus waits", "--statement", "Bicycles ride free")
        assert "You asked all member councils." in hall.sign("ana", "survey", "ask", "Bus", *statements).out
        assert "The last bus waits\nBicycles ride free" in hall.look("survey", "show", "bus").out
        assert "Bus, 0 answers" in hall.look("survey", "list").out
        assert "no council on this computer has a seat there" in hall.moot("ana", "survey", "send", "bus").err
        assert "matches no survey" in hall.moot("ana", "survey", "open", "bus").err
        assert "The survey is over." in hall.sign("ana", "survey", "end", "bus").out
        assert "You withdrew the survey." in hall.sign("ana", "survey", "end", "bus", "--back").out
        assert hall.look("survey", "list", "--json").json == {"surveys": []}


def has_members(valley: TwoComputers, number: int) -> bool:
    """Return whether the council Mill has this many members."""
    return bool(valley.mill.moot("council", "show", "-c", "mill", "--json").json["members"] == number)


@pytest.mark.long
def test_a_commune_answers_and_its_result_is_sent(tmp_path: Path) -> None:
    with start_two_computers(tmp_path) as valley:
        valley.mandate("ben")
        valley.mill.person("emil")
        ticket = valley.sign("ana", "invite", "-c", "mill", "--uses", "5", "--json").json["ticket"]
        for number, name in enumerate(("dora", "emil"), start=4):
            valley.sign(name, "join", ticket)
            for member in MILL:
                valley.moot(member, "admit", name, "-c", "mill")  # the last ones may find it decided
            wait_until(valley.mill, partial(has_members, valley, number))
        statements = ("--statement", "The last bus waits", "--statement", "Bicycles ride free")
        valley.sign("vera", "survey", "ask", "The bus", *statements, "-c", "The valley")
        wait_until(
            valley.mill, lambda: bool(valley.mill.moot("survey", "list", "-c", "valley", "--json").json["surveys"])
        )
        ballot = valley.sign("ana", "survey", "open", "the bus", "-c", "mill", "--in", RUNS, "--json").json["ballot"]
        valley.look("ballot", "show", ballot, "-c", "mill", "--wait", "accepted", *SECONDS)
        for name in (*MILL, "dora", "emil"):
            valley.sign(name, "ballot", "cast", ballot, "The last bus waits=2, Bicycles ride free=1", "-c", "mill")
        valley.look("ballot", "show", ballot, "-c", "mill", "--wait", "final", *SECONDS)
        survey = valley.sign("ben", "survey", "send", "the bus", "-c", "The valley", "--json").json
        (mill,) = survey["councils"]
        assert (mill["name"], mill["voted"], mill["sums"]) == ("Mill", 5, [[0, 0, 5], [0, 5, 0]])
        wait_until(
            valley.above,
            lambda: bool(
                json.loads(valley.look("survey", "show", "bus", "-c", "valley", "--json", at=valley.above))["councils"]
            ),
        )
        assert "Mill: 5 yes, 0 if need be" in valley.look("survey", "show", "bus", "-c", "valley", at=valley.above)
