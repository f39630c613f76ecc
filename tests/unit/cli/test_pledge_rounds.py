"""Tests of pledge rounds with `moot`, in which each member offers up to three amounts."""

import json
from pathlib import Path

import pytest

from tests.support.nodes.shared_computer import found_mill
from tests.support.nodes.two_computers import SECONDS, WAIT, start_two_computers, wait_until


@pytest.mark.slow
def test_a_pledge_round_chooses_the_first_sum_that_is_enough(tmp_path: Path) -> None:
    with found_mill(tmp_path) as hall:
        ballot = hall.open("ana", "Wood for the winter", "--need", "200", "--openly", "--in", "5m")
        shown = hall.look("ballot", "show", ballot).out
        assert "everyone offers three amounts, and the first set that adds up to 200 counts" in shown
        for who, amounts in (("ana", "60"), ("ben", "70, 81"), ("cleo", "50, 60, 80")):
            hall.sign(who, "ballot", "cast", ballot, amounts)
        refused = hall.moot("ben", "ballot", "cast", ballot, "80, 70")
        assert refused.err.startswith("moot: Write the smallest amount first.")
        answer = hall.ballot(ballot, "final")
        assert answer["brief"]["given"] == [
            {"name": "", "need": 200, "sums": [180, 201, 221], "enough": 1, "short": 0, "leans": 0}
        ]
        shown = hall.look("ballot", "show", ballot).out
        assert "There is enough: 201 of 200. Everyone gives the second amount they offered." in shown
        assert hall.moot("ana", "ballot", "open", "Both", "--need", "5", "--option", "A").code == 2
        assert hall.moot("ana", "ballot", "open", "Which?", "--option", "A", "--option", "B", "--openly").code == 2
        unclear = hall.moot("ana", "ballot", "open", "How much?", "--need", "1.000")
        assert unclear.err.startswith("moot: '1.000' is not a clear amount.")
        # The amounts are hidden unless --openly is given.
        assert hall.ballot(hall.open("ana", "Wood again", "--need", "200", "--in", "5m"))["hidden"]
        weighed = hall.moot("ana", "ballot", "open", "Ours", "--need", "200", "--weight", "ana=2")
        assert "the amounts cannot be added up" in weighed.err


@pytest.mark.long
def test_a_council_pledges_in_its_parent_what_its_people_pledged(tmp_path: Path) -> None:
    with start_two_computers(tmp_path) as valley:
        valley.mandate("ben")
        valley.sign("ana", "ballot", "open", "The farm", "--need", "400", "--openly", "--in", "2m", *WAIT, "-c", "mill")
        for who, amounts in (("ana", "100, 120"), ("ben", "150, 160, 200"), ("cleo", "80, 81")):
            valley.sign(who, "ballot", "cast", "The farm", amounts, "-c", "mill")
        below = valley.look("ballot", "show", "The farm", "-c", "mill", "--wait", "final", *SECONDS, "--json")
        sums = json.loads(below)["brief"]["given"][0]["sums"]
        assert sums == [330, 361, 401]
        assert "Add --openly" in valley.no("vera", "ballot", "open", "Farm", "--need", "420", "-c", "The valley")
        valley.asks("The farm", "--need", "420", "--openly")
        valley.sign("vera", "ballot", "cast", "The farm", "50, 60, 70", "-c", "The valley")
        valley.asks("The roof", "--need", "90", "--openly")
        assert "Ask your own members first" in valley.no("ana", "mandate", "instruct", "The roof")
        assert "your council's answer cannot be split" in valley.no(
            "ana", "mandate", "instruct", "The roof", "--share", "50", "1, 2"
        )
        valley.decide("mandate", "instruct", "The farm")  # The default is the sum of the members' pledges.
        told = "instructed to vote '330, 361, 401', which counts as its vote"
        wait_until(valley.mill, lambda: valley.stands("The farm")[0] == told)
        (above,) = valley.final("The farm")["brief"]["given"]
        assert (above["sums"], above["enough"]) == ([380, 421, 471], 1)
