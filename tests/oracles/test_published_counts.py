"""Tests that count real elections again: Scottish wards stage by stage, and the Tideman collection.

The data are not part of the project. Where they are absent these tests are skipped.
"""

import json
from fractions import Fraction
from pathlib import Path

import pytest

from folkmoot.formats.file_formats.elections import read_election
from folkmoot_protocol.counting.elections import RankedElection
from folkmoot_protocol.counting.schulze import schulze_margins, schulze_winning
from folkmoot_protocol.counting.stv import VOTE_UNIT, format_votes, stv_scottish
from tests.oracles.published_elections import TIDEMAN, WARDS, needs_tideman, needs_wards

pytestmark = pytest.mark.oracle


DEVIATIONS = {
    # Published with four places where the rest of the stage has five or is cut to two: the
    # last digit of 998.53286 was left out. Every later stage of the candidate agrees.
    ("glasgow_2017_ward11", 1, 7): ("998.53286", "998.5328")
}


def read_ranked_election(path: Path) -> RankedElection:
    (election, *_) = read_election(path).elections
    assert isinstance(election, RankedElection)
    return election


@pytest.mark.slow
@needs_wards
@pytest.mark.parametrize("ward", WARDS, ids=lambda path: path.stem)
def test_every_stage_of_a_ward_has_its_published_votes(ward: Path) -> None:
    published = json.loads(ward.with_suffix(".json").read_text("utf-8"))
    result = stv_scottish(read_ranked_election(ward), all_ties=True)
    assert sorted(result.elected) == sorted(published["elected"])
    assert result.ties is None
    assert len(result.rounds) == len(published["stages"])
    deviations: dict[tuple[str, int, int], tuple[str, str]] = {}
    for number, (stage, row) in enumerate(zip(result.rounds, published["stages"], strict=True)):
        for candidate, (units, text) in enumerate(zip(stage.votes, row, strict=True)):
            places = len(text.partition(".")[2])
            if abs(Fraction(units, VOTE_UNIT) - Fraction(text)) * 2 > Fraction(1, 10**places):
                deviations[ward.stem, number, candidate] = (format_votes(units), text)
    assert deviations == {where: what for where, what in DEVIATIONS.items() if where[0] == ward.stem}


@needs_tideman
@pytest.mark.parametrize("path", TIDEMAN, ids=lambda path: path.stem)
def test_schulze_rankings_are_the_published_ones(path: Path) -> None:
    election = read_ranked_election(path)
    for key, expected in json.loads(path.with_suffix(".json").read_text("utf-8")).items():
        method, unranked = key.split("/")
        counted = election.unranked_last() if unranked == "implicit" else election
        rule = {"Schulze Winning": schulze_winning, "Schulze Margin": schulze_margins}[method]
        tiers = [{election.candidates[c] for c in tier} for tier in rule(counted).ranking]
        assert tiers == [set(tier.split(" = ")) for tier in expected.split(" > ")], key
