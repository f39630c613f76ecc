"""The charter with which `moot council found` begins a council."""

import pytest

from folkmoot.cli.actions.founding import build_charter


@pytest.mark.parametrize(
    ("template", "durations", "days"),
    [("federation", {}, 3), ("federation", {"grace": 1}, 3), ("federation", {"notice": 0}, 0), ("commune", {}, 1)],
)
def test_a_new_federation_leaves_its_communes_time_for_their_own_vote(template, durations, days):
    charter = build_charter(template, "Valley", "", None, None, None, None, (), "1", {"durations": durations})
    assert charter.durations.notice == days * 86_400
