"""Tests of the law that no rule change vanishes silently."""

import pytest

from folkmoot.views.pending import overtaken_rules
from tests.life.stories import Start, find_violations, parse_steps

OVERTAKEN = "Ada rules - 1; Ben rules - 5; Dov agree 2; Ben agree 1; Cyd agree 1"
OVERLAP = "Ada rules - 4; Ben rules - 5; Ben agree 1; Cyd agree 1"


@pytest.mark.slow
@pytest.mark.parametrize("rules", ["folkmoot/2", "folkmoot/7"])
@pytest.mark.parametrize(
    "story",
    [
        OVERLAP,
        f"{OVERTAKEN}; Dov carry_rules 2",
        f"{OVERTAKEN}; Dov carry_rules 2; Dov disagree 6",
        f"{OVERTAKEN}; Ben refuse 2; Dov carry_rules 2",
        f"{OVERTAKEN}; Cyd carry_rules 2; Ada rules - 3; Ben agree 7; Cyd agree 7",
        f"Ada off; {OVERTAKEN.replace('agree 2', 'agree 3').replace('agree 1', 'agree 2')}",
    ],
)
def test_supporters_hear_of_an_overtaken_change(story: str, rules: str) -> None:
    laws = ("overtaken", "declared", "in vain", "dead end")
    assert find_violations(Start(4, rules), parse_steps(story), laws) == []


@pytest.mark.parametrize("story", [OVERTAKEN, OVERLAP])
def test_the_law_notices_a_change_that_vanishes(story: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(overtaken_rules, "list_overtaken_changes", lambda _: [])
    assert {one.law for one in find_violations(Start(4), parse_steps(story), ("overtaken",))} == {"overtaken"}
