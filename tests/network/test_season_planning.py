"""Test in which a farm and two member councils plan a season: delegates must pledge what their people offered."""

import json
from pathlib import Path

import pytest

from tests.support.nodes.two_computers import SECONDS, SPANS, WAIT, join_federation, start_two_computers, wait_until

pytestmark = [pytest.mark.long, pytest.mark.slow]

SEASON = ("The season", "--need", "Euros a month=680", "--need", "Hours a month=60", "--openly")
ANSWERS = {
    "mill": {"ana": "100, 120; 5", "ben": "150, 160, 200; 4, 6", "cleo": "80; 0, 2, 8"},
    "hill": {"verano": "90, 110; 10, 15", "veradis": "60, 70, 100; 8, 12, 16"},
}
FARMER = "100, 150, 250; 10, 12, 14"


def parse_amounts(answer: str) -> list[list[int]]:
    """Parse an answer as people type it, and return its three amounts for each thing that is needed."""
    typed = [list(map(int, one.split(","))) for one in answer.split(";")]
    return [[*one, *[one[-1]] * (3 - len(one))] for one in typed]


def sum_amounts(answers: list[str]) -> list[list[int]]:
    """Add up typed answers, and return the three totals for each thing that is needed."""
    parsed = [parse_amounts(one) for one in answers]
    return [[sum(one[thing][level] for one in parsed) for level in range(3)] for thing in range(2)]


def test_pledges_of_member_councils_add_up_in_the_federation(tmp_path: Path) -> None:
    with start_two_computers(tmp_path) as valley:
        valley.mandate("ben")
        for name in ANSWERS["hill"]:
            valley.above.person(name)
        valley.sign("verano", "council", "found", "--name", "Hill", "--min", "2", "--reason", "few", *SPANS)
        ticket = valley.sign("verano", "invite", "--json", "-c", "hill").json["ticket"]
        valley.sign("veradis", "join", ticket)
        valley.sign("verano", "admit", "veradis", "-c", "hill", *WAIT)
        join_federation(valley, "hill", "The valley", tmp_path, *ANSWERS["hill"])
        valley.asks(*SEASON, runs="6h")
        for council, people in ANSWERS.items():
            first, *others = people
            opened = valley.sign(first, "ballot", "open", *SEASON, "--in", "5m", *WAIT, "-c", council, "--json").json
            for who, answer in people.items():
                valley.sign(who, "ballot", "cast", "The season", answer, "-c", council)
            home = valley.mill if council == "mill" else valley.above
            valley.clock.reach(opened["deadline"])
            with valley.clock.hurrying():
                home.moot("ballot", "show", "The season", "-c", council, "--wait", "final", *SECONDS, "--as", first)
            valley.sign(first, "mandate", "instruct", "The season", "-c", council)
            valley.sign(others[-1], "mandate", "instruct", "The season", "-c", council, *WAIT)
        # The Mill's delegate would pledge less, but is bound by the answers of its people.
        lower = valley.no("ben", "ballot", "cast", "The season", "1; 1", "-c", "The valley")
        assert "would not count, and was not signed" in lower
        valley.sign("vera", "ballot", "cast", "The season", FARMER, "-c", "The valley")
        wait_until(
            valley.above, lambda: all("which counts as its vote" in " ".join(one) for one in fetch_seat_votes(valley))
        )
        valley.clock.reach(
            json.loads(valley.look("ballot", "show", "The season", "-c", "valley", "--json"))["deadline"]
        )
        totals = valley.final("The season")["brief"]["given"]
        assert [one["sums"] for one in totals] == sum_amounts(
            [FARMER, *ANSWERS["mill"].values(), *ANSWERS["hill"].values()]
        )
        assert [one["enough"] for one in totals] == [1, 2]


def fetch_seat_votes(valley) -> list[list[str]]:
    """Return the sentences that tell people how each member council votes in the farm's ballot."""
    shown = valley.above.moot("--as", "vera", "ballot", "show", "The season", "-c", "valley", "--json").json
    return [one["seat"]["words"] for one in shown["votes"] if one["seat"] is not None]
