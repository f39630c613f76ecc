"""Tests of `moot mandate recall` as a person types it."""

from pathlib import Path

import pytest

from tests.support.harness.typist import type_line
from tests.support.nodes.two_computers import start_two_computers

pytestmark = pytest.mark.slow


def test_a_person_votes_once_where_that_needs_fewer_people(tmp_path: Path) -> None:
    with start_two_computers(tmp_path) as valley:

        def type_as(who: str, line: str, *, sign: bool = True) -> str:
            typed = type_line(valley.mill, who, line, sign=sign)
            assert typed.end == ("done" if sign else "signs"), typed.screen
            return typed.screen

        def list_ballots() -> list[dict[str, str]]:
            return valley.mill.moot("ballot", "list", "-c", "mill", "--json").json["ballots"]

        recall = "moot mandate recall ben"
        valley.mandate("ben")
        assert "start a vote" not in type_as("ana", recall, sign=False), "two are needed either way"
        valley.decide("motion", "charter", "--quorum", "at_least:1/3", "-c", "mill")
        valley.sign("cleo", "mandate", "give", "me")
        assert "start a vote" not in type_as("ana", f"{recall} --at-once", sign=False)
        motion = valley.sign("ana", "mandate", "recall", "ben", "--json").json["motion"]
        assert f"taking part: {recall}" in type_as("ana", f"moot show {motion}")
        valley.sign("ana", "assent", motion, "--withdraw", "-c", "mill")
        type_as("ana", f"{recall} --dry-run")
        assert not list_ballots()

        opened = type_as("ana", recall)
        assert "Replace ben by cleo instead: moot " in opened
        assert "You started the vote, and voted yes: Recall ben from The valley?" in opened
        assert "You have already voted yes." in type_as("ana", recall)
        assert "You voted in 'Recall ben from The valley?': yes" in type_as("cleo", recall)
        (ballot,) = list_ballots()
        votes = valley.mill.moot("ballot", "show", ballot["ballot"], "-c", "mill", "--json").json["votes"]
        assert [one["cast"]["choice"] for one in votes if one["cast"]] == ["yes", "yes"]
        assert not any(one["yes"] for one in valley.motions("recall"))
        advice = type_as("cleo", recall).partition("Replace ben by cleo instead: ")[2].splitlines()[0]
        type_as("cleo", advice)
        assert len(list_ballots()) == 2
