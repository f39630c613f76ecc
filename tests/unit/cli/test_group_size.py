"""Tests of the expected number of members, and of the minimum size that follows from it."""

import io
import os
import pty
from collections.abc import Iterator

import pytest

from folkmoot.cli.actions.founding import build_charter
from folkmoot.cli.actions.members.group_size import ask_group_size, compute_minimum_size, set_size_defaults
from tests.support.councils.small_councils import Person, World
from tests.support.nodes.homes import Home, run_in_thread


@pytest.fixture(scope="module")
def home(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Home]:
    with run_in_thread(tmp_path_factory.mktemp("six") / "home") as node:
        node.home.person("ana")
        yield node.home


def test_minimum_size_is_half_the_group_between_three_and_seven() -> None:
    begins = {1: 1, 2: 2, 3: 3, 6: 3, 7: 4, 12: 6, 13: 7, 50: 7}
    assert {people: compute_minimum_size(people) for people in begins} == begins


@pytest.mark.parametrize(("people", "needed"), [(6, 3), (50, 7)])
def test_present_members_decide_in_a_forming_council(people: int, needed: int) -> None:
    asked = dict.fromkeys(("smallest", "largest", "reason"))
    set_size_defaults(asked, people)
    charter = build_charter(
        "commune", "Mill Street", "", **asked, visibility=None, thresholds=(), profile="1", terms={}
    )
    first, *others = [Person(f"neighbour {number}") for number in range(needed)]
    world = World(founder=first, charter=charter)
    for number, other in enumerate(others):
        assert world.council.head.forming
        world.admit(other, first, *others[:number])
    proposal = world.proposal(first)
    motion = world.move(first, {"kind": "adopt", "proposal": proposal, "version": proposal}, (proposal,))
    for other in others:
        world.assent(other, motion)
    assert world.epoch() is not None
    assert world.council.settled[motion][1]["kind"] == "adopt"


def test_founders_are_offered_to_found_again_for_fewer_people(home: Home) -> None:
    output = home.sign("council", "found", "--name", "Mill").out
    assert "It can decide once 24 more people have joined" in output
    command = output.rstrip().rpartition("found it again for fewer people: moot ")[2]
    assert command in home.moot().out
    refounded = home.sign(*command.replace("NUMBER", "6").split(), "--name", "Mill Street")
    assert "You founded 'Mill Street' again" in refounded.out
    shown = home.moot("council", "show", "-c", "Mill Street", "--json").json
    assert (shown["smallest"], shown["largest"]) == (3, 50)


def test_the_people_option_sets_the_expected_group_size(home: Home) -> None:
    found = home.sign("council", "found", "--name", "Twelve", "--people", "12")
    assert found.out.endswith("It can decide once 5 more people have joined. To invite them: moot invite --uses 11\n")
    refused = home.moot("council", "found", "--name", "All", "--people", "200")
    assert "A council can have up to 50 people, unless you allow more with --max." in refused.err
    home.sign("council", "found", "--name", "All", "--people", "200", "--max", "500")
    assert home.moot("council", "show", "-c", "All", "--json").json["largest"] == 500
    assert (
        "--people only works with"
        in home.moot("council", "found", "--name", "x", "--people", "3", "--template", "federation").err
    )


def test_the_group_size_is_asked_for_at_a_terminal(monkeypatch: pytest.MonkeyPatch) -> None:
    assert ask_group_size() is None
    screen, end = pty.openpty()
    with open(end, "r+b", buffering=0) as raw, io.TextIOWrapper(raw, write_through=True) as terminal:
        monkeypatch.setattr("sys.stdin", terminal)
        monkeypatch.setattr("sys.stderr", terminal)
        os.write(screen, b"six\n6\n")
        assert ask_group_size() == 6
    os.close(screen)


def test_more_people_than_the_given_maximum_are_refused_with_that_maximum(home: Home) -> None:
    refused = home.moot("council", "found", "--name", "Mill", "--people", "12", "--max", "10")
    assert (refused.code, "You expect 12 people, but --max allows only 10." in refused.err) == (1, True)
