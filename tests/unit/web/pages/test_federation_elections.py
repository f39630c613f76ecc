"""A federation's election among rivals is offered as a ranking, which fills its places from shared votes."""

import msgspec
import pytest

from folkmoot.formats.parsing.choice import normalize_choice, read_choice
from folkmoot.formats.parsing.office_elections import build_ranked_question, build_ticked_question
from folkmoot.formats.parsing.opened_ballots import classify_question
from tests.life.tiers.region import open_region
from tests.life.tiers.test_opening_votes import use_api
from tests.support.federations.tallies import Tree, found_commune, found_federation
from tests.support.harness.typist import type_line
from tests.support.nodes.homes import Home

NAMES = ["Ash", "Birch", "Cedar"]
FAVOURITES = ("Ash", "Birch", "Cedar")


def elect(build, seats, answers):
    """Let 50%, 30% and 20% of those who answer in each commune give these answers. Return who gets the role."""
    top = found_federation("Valley")
    communes = [found_commune(name, top, 10) for name in NAMES]
    tree = Tree(top)
    effect = {"kind": "elect", "office": "Board", "candidates": [*(one.seat for one in communes), None]}
    ballot = tree.ask(msgspec.to_builtins(build(NAMES, seats, 3)), effect=effect)
    question = classify_question(tree.ballot.body, is_weighted=False)
    for commune in communes:
        for place, typed in enumerate([answers[0]] * 5 + [answers[1]] * 3 + [answers[2]] * 2):
            choice = normalize_choice(question, read_choice(question, typed))
            commune.world.move(commune.people[place], commune.build_answer(ballot, choice))
        commune.world.epoch()
    tree.count()
    assert all(len(tree.find_shares(one)) == 3 for one in communes)
    holders = top.council.coming().offices.get("Board", ())
    return [name for name, one in zip(NAMES, communes, strict=True) if one.seat in holders]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("build", "seats", "answers", "winners"),
    [
        (build_ticked_question, 1, FAVOURITES, []),
        (build_ranked_question, 1, FAVOURITES, ["Ash"]),
        (build_ranked_question, 2, FAVOURITES, ["Ash", "Birch"]),
        (build_ranked_question, 2, ("Ash > Cedar > Birch", "Birch > Cedar", "Cedar > Ash"), ["Ash", "Cedar"]),
        (build_ranked_question, 2, ("Ash > None of them", "Birch", "Cedar"), ["Ash"]),
    ],
)
def test_a_ranking_fills_the_places_unless_most_reject_a_candidate(build, seats, answers, winners):
    assert elect(build, seats, answers) == winners


@pytest.mark.slow
@pytest.mark.trio
async def test_only_people_are_offered_a_ranking_and_only_among_rivals_in_a_federation(tmp_path):
    async with open_region(tmp_path) as region:
        mill = region.communes[0]
        delegate = mill.people[0]
        assert (await region.read(delegate, "/new", region.top)).select("#election-way")
        assert not (await region.read(delegate, "/new", mill)).select("#election-way")
        line = f"moot ballot open Who? --elect Cook --everybody --dry-run -c {region.top.id}"

        def act(home):
            def is_ranked(line, *, agrees=True):
                typed = type_line(Home(home), "me", line, sign=True, agree=lambda one: agrees or "rank" not in one)
                assert typed.end == "done", typed.screen
                assert ("None of them" in typed.screen) != (
                    "more yes than no" in typed.screen or "No one" in typed.screen
                )
                return "None of them" in typed.screen

            assert is_ranked(line)
            assert not is_ranked(line, agrees=False)
            assert not is_ranked(f"{line} --seats {len(region.top.below)}")
            assert not is_ranked(f"{line} --yes")
            assert not is_ranked(line.replace(region.top.id, mill.id))

        await use_api(region, delegate, act)
