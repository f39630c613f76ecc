"""Tests of what the API says about a ballot's result."""

from folkmoot.formats.documents.result_explanation import list_ties
from folkmoot.views.queries.ballots.ballot_results import _find_lapse_reason, find_epoch_effect, is_decision_in_force
from folkmoot_protocol.tellers.ballot_question import BallotQuestion, tally_votes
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


def test_each_tie_is_listed_once_with_all_of_its_options() -> None:
    def list_for(rule, votes, **terms):
        question = BallotQuestion(rule, ("Oak", "Ash", "Elm", "Fir"), **terms)
        return list_ties(
            question, tally_votes(question, [(1, one) for one in votes], len(votes), len(votes), bytes(32))
        )

    assert list_for("approval/1", [[0, 1], [0, 2], [0, 3]], seats=3) == [["Ash", "Elm", "Fir"]]
    budget = {"budget": 90, "costs": [40, 40, 25, 25]}
    votes = [[[0, 1], [1, 1]], [[0, 1], [1, 1]], [[2, 1], [3, 1]]]
    assert list_for("equal-shares-cost/1", votes, settings=budget) == [["Oak", "Ash"], ["Elm", "Fir"]]
    assert list_ties(BallotQuestion("approval/1"), {"elected": [0], "ties": {"lots": [{"digest": "00"}]}}) == []
