"""What members are told about their leading answer is what their federation then counts."""

import pytest

from folkmoot.engine.federation import lead_conditions
from folkmoot.views.messages.federation import answer_force
from tests.life.predictions.lead_check import check_leads

pytestmark = [pytest.mark.trio, pytest.mark.slow]

THREE_TO_TWO = "0:yes 1:yes 2:yes 3:no 4:no"
OLDER = {"above": "folkmoot/8"}
TWO_THIRDS = {"thresholds": {"adoption": ["at_least", 2, 3]}}
STORIES = {
    "a lead": (f"{THREE_TO_TWO} 5:abstain", {}),
    "too few": ("0:yes 1:yes", {}),
    "a tie": (f"{THREE_TO_TWO} 5:no", {}),
    "a changed lead": (f"{THREE_TO_TWO} 1:no", {"delegate": "yes"}),
    "an approval": (THREE_TO_TWO, {"is_approval": True}),
    "a higher threshold": (THREE_TO_TWO, TWO_THIRDS),
    "an older federation": (THREE_TO_TWO, OLDER),
}


@pytest.mark.parametrize("name", STORIES)
async def test_what_is_said_of_a_lead_happens(tmp_path, name):
    answers, terms = STORIES[name]
    assert list(map(str, await check_leads(tmp_path, answers, **terms))) == []


@pytest.mark.parametrize(
    ("module", "name", "result", "terms"),
    [
        (lead_conditions, "do_leads_reach_top", True, OLDER),
        (answer_force, "_describe_share", "more than half", TWO_THIRDS),
    ],
    ids=["a lead is promised in an older federation", "a higher threshold is not named"],
)
async def test_the_law_finds_a_false_promise(tmp_path, monkeypatch, module, name, result, terms):
    monkeypatch.setattr(module, name, lambda *_: result)
    assert "lead" in {one.clause for one in await check_leads(tmp_path, THREE_TO_TWO, **terms)}
