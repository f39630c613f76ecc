"""Tests of what the API says about a ballot's result before an epoch has processed it."""

from node.views.queries.ballots.ballot_results import _find_lapse_reason, find_epoch_effect, is_decision_in_force
from tests.support.assemblies.convened_evenings import ConvenedEvening


def test_a_result_that_waits_for_its_epoch_only_lapses_if_another_one_came_first() -> None:
    story = [
        "-30 10:00 Eve writes rules", "-21 18:00 Ana calls house=ordinary:rules yard=ordinary:rules", "0 20:00 council pauses epochs",
        "0 20:05 Ana opens house 5", "0 20:05 Ana opens yard 6",
        "0 20:06 Ana,Ben,Cleo,Dov vote house yes", "0 20:06 Ana,Ben,Cleo,Dov vote yard yes",
    ]  # fmt: skip
    evening = ConvenedEvening(story, ends=False)
    evening.run(600)
    council, ballots = evening.council, [evening.get_ballot("house"), evening.get_ballot("yard")]
    assert [find_epoch_effect(council, ballot) for ballot in ballots] == [None, None]
    assert not any(is_decision_in_force(council, ballot) for ballot in ballots)
    assert [_find_lapse_reason(council, ballot, ballot.final, None) is None for ballot in ballots] == [True, False]
