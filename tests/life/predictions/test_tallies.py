"""What members are told about sharing their vote is what their federation then counts."""

import pytest

from folkmoot.views.queries.federation import tally_standing
from tests.life.predictions.tally_check import check_tally
from tests.support.councils.real_charters import HOUR

pytestmark = [pytest.mark.trio, pytest.mark.slow]

ENOUGH = "0 01 01 2"
TOO_FEW = "0 01 2"
STORIES = {
    "the minimum": (ENOUGH, {}),
    "one too few": (TOO_FEW, {}),
    "two tiers up": (ENOUGH, {"tiers": 3}),
    "more than half give one list": ("2 0 0 0 0 0 0 0 0 0 0", {}),
    "an older federation": (ENOUGH, {"rules": "folkmoot/9"}),
}


@pytest.mark.parametrize("name", STORIES)
async def test_what_is_said_of_a_shared_vote_happens(tmp_path, name):
    answers, terms = STORIES[name]
    assert list(map(str, await check_tally(tmp_path, answers, **terms))) == []


def name_a_late_deadline(service, route, state):
    return route.ballot.body.deadline - HOUR


@pytest.mark.parametrize(
    ("name", "fault", "answers"),
    [("compute_tally_deadline", name_a_late_deadline, f"{ENOUGH} 1"), ("count_fewest_parts", lambda _: 3, TOO_FEW)],
    ids=["the closing time is ignored", "the minimum ignores the commune's size"],
)
async def test_the_law_finds_a_false_promise(tmp_path, monkeypatch, name, fault, answers):
    monkeypatch.setattr(tally_standing, name, fault)
    assert "shared" in {one.clause for one in await check_tally(tmp_path, answers)}
