"""Tests of the result page, which explains the outcome of a vote and what can happen next."""

import re
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

import pytest

from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_operation_id
from tests.pages.counted_ballots import hold_vote
from tests.pages.halls import ADA, BEN, CLEO, admit_member
from tests.support.councils.small_councils import World, small_charter
from tests.support.pages.page_client import open_pages
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, open_ballot, run_tellers

pytestmark = pytest.mark.trio

WEEK = ("Saturday", "Sunday")
MARKS = [(ADA, [5, 5, 0]), (BEN, [4, 4, 1]), (CLEO, [4, 1, 1])]
BENCH, LAMPS, BIKE = "A bench", "Lamps", "A cargo bike"
WISHES = [(ADA, [[0, 1], [1, 1]]), (BEN, [[0, 1]]), (CLEO, [[2, 1]])]
BUDGET: Mapping[str, Any] = {"budget": 1200, "costs": [180, 420, 900]}
CASES: Sequence[tuple[str, str, Sequence[str], Any, Mapping[str, Any], Sequence[str]]] = (
    ("What do we buy?", "equal-shares-cost/1", (BENCH, LAMPS, BIKE), WISHES, BUDGET, (
        "180 of 1,200 is allocated.",
        "A bench 180 2 want it",
        "Lamps 420 1 wants it, 110 missing",
        "A cargo bike 900 1 wants it, 500 missing",
        "Each of the 3 who voted had an equal share of the money: 400.",
        "This vote did not allocate the other 1,020. Ask what we do with it",
    )),
    ("What else?", "equal-shares-cost-add1-utilitarian/1", (BENCH, LAMPS, BIKE), WISHES, BUDGET, (
        "600 of 1,200 is allocated.",
        "A cargo bike 900 1 wants it, 300 missing",
        "so everyone’s share was raised by the same amount.",
    )),
    ("And then?", "equal-shares-cost-add1-utilitarian/1", (BENCH, LAMPS, BIKE), [(ADA, [[0, 1]]), (BEN, [[1, 1]]), (CLEO, [[2, 1]])], {"budget": 1000, "costs": [100, 600, 600]}, (
        "700 of 1,000 is allocated",
        "Also paid for, from the money that was left:",
    )),
    ("Which film?", "majority-judgement/1", ("Alien", "Brazil", "Casablanca"), MARKS, {"best": 5}, (
        "Alien and Brazil have the same middle rating, so the ratings next to it decide.",
        "at least half of the voters gave this one or a better one.",
    )),
    ("When?", "approval/1", WEEK, [(ADA, [0]), (BEN, [1])], {}, (
        "Saturday and Sunday were tied, so it was decided by lot.",
        "Saturday and Sunday did equally well.",
    )),
    ("Which, with a budget that the rule ignores?", "approval/1", WEEK, [(ADA, [0]), (BEN, [0])], BUDGET, ("Saturday",)),
    ("A cat?", "majority-simple/1", (), [(ADA, "yes"), (BEN, "no")], {}, ("With as many for as against, nothing changes.",)),
    ("A boat?", "majority-qualified/1", (), [(ADA, "yes"), (BEN, "yes"), (CLEO, "no")], {"threshold": ["at_least", 3, 4]}, (
        "Not approved: 2 for, 1 against.",
        "At least three quarters of those who vote yes or no have to vote yes.",
    )),
    ("Who has the keys?", "approval/1", ("Ada", "Ben"), [(ADA, [1]), (BEN, [1])], {}, (
        "Ben is elected.",
        "This vote alone gives no one a task.",
    )),
    ("A pond?", "majority-simple/1", (), [(ADA, "yes")], {}, ("Nothing was decided.", "Ask once more")),
)  # fmt: skip


@pytest.mark.slow
async def test_each_result_page_explains_its_outcome(tmp_path: Path) -> None:
    world = World(named=True)
    for who in (BEN, CLEO):
        admit_member(world, who, [ADA, BEN][: len(world.council.head.members)])
    votes = [hold_vote(world, *case[:4], **case[4]) for case in CASES]
    async with open_pages(tmp_path / "home", world) as hall:

        async def read(path: str) -> str:
            main = (await hall.page(BEN, path)).partition('<main id="main"')[2].partition("</main>")[0]
            return re.sub(r"\s+", " ", re.sub(r"<[^>]+>", " ", main)).replace(" ,", ",")

        for vote, (title, *_, expected) in zip(votes, CASES, strict=True):
            page = await read(f"/b/{format_operation_id(vote)}")
            assert [words for words in expected if words not in page] == [], (title, page)
        rest = await read(f"/new?what=vote&rest={format_operation_id(votes[0])}")
        assert "What do we do with the remaining 1,020?" in rest
        assert "Lamps (420) A cargo bike (900) Keep the money" in rest
        again = await hall.page(BEN, f"/new?what=vote&again={format_operation_id(votes[0])}")
        assert f"{BENCH} = 180\n{LAMPS} = 420" in again
        assert 'value="equal-shares-cost-add1-utilitarian/1" checked' in again
        assert 'value="1200"' in again
        ignoring = format_operation_id(votes[5])
        assert "1,200" not in await read(f"/b/{ignoring}")
        assert 'value="1200"' not in await hall.page(BEN, f"/new?what=vote&again={ignoring}")


async def test_a_vote_on_a_text_without_a_quorum_can_be_repeated(tmp_path: Path) -> None:
    world = World(charter=small_charter(durations={"discussion": 0, "notice": 0}))
    for who in (BEN, CLEO):
        admit_member(world, who, [ADA, BEN][: len(world.council.head.members)])
    text, teller = world.proposal(ADA, "A fence"), [TellerTasks(world.council, world.teller.seed, PunctualWitness())]
    effect = {"kind": "adopt", "proposal": text, "version": text}
    vote = open_ballot(world, teller, {"rule": "majority-simple/1"}, (text,), proposal=text, pins=[text], effect=effect)
    cast_in_ballot(world, vote, ADA, "yes")
    run_tellers(world, teller, 700)
    async with open_pages(tmp_path / "home", world) as hall:
        page = await hall.page(BEN, f"/b/{format_operation_id(vote)}")
        assert f'/new?about={format_operation_id(text)}&amp;text={format_operation_id(text)}">Ask once more</a>' in page
