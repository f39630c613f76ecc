"""A simulated committee elects, recalls, is overturned and ends."""

import pytest

from folkmoot.views.queries.motions import committee_elections
from tests.life.stories import Start, find_violations, parse_steps

RECALL = (
    "Ada some_decide Ben; Cyd agree 1; Dov agree 1; Ada elect_some; Ada vote 4; Ben vote 4; Ada a_day - 2; "
    "Ben elect_some; Ada vote 8 1; Ben vote 8 1; Ada a_day - 2"
)
OVERTURNED = f"{RECALL}; Cyd set_aside 8; Dov agree 12; Ada agree 12"
ENDED = f"{RECALL}; Cyd all_decide; Dov agree 12; Ada agree 12"


@pytest.mark.parametrize("story", [RECALL, OVERTURNED, ENDED])
def test_a_committee_is_represented_by_its_last_standing_choice(story: str) -> None:
    assert find_violations(Start(4), parse_steps(story), ("represented",)) == []


def test_the_law_notices_a_recall_that_is_ignored(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(committee_elections, "_get_order", lambda _, ballot: -ballot.epoch)
    assert {one.law for one in find_violations(Start(4), parse_steps(RECALL), ("represented",))} == {"represented"}
