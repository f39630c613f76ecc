from typing import Any

import pytest

from folkmoot.engine.serialization.votes_export import FORMATS
from folkmoot.formats.file_formats.elections.abif import is_abif, read_abif
from folkmoot_protocol.counting.elections import ApprovalElection, RankedElection, ScoreElection
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.tellers.ballot_question import BallotQuestion
from tests.support.harness.table_tests import for_each_row

HEAD = '{"title": "Who \\"leads\\"?"}\n=a:[Ann]\n=b:[Bo, the elder]\n'


def read_elections(text: str) -> dict[type, Any]:
    return {type(election): election for election in read_abif(text.split("\n")).elections}


def test_rankings_are_read() -> None:
    (election,) = read_elections(HEAD + "# two more\n 27: a>b=[Cy, Jr.] \n3:Dee Ray > a\n2:\n").values()
    assert election == RankedElection(
        ("Ann", "Bo, the elder", "Cy, Jr.", "Dee Ray"),
        ((27, ((0,), (1, 2))), (3, ((3,), (0,))), (2, ())),
        title='Who "leads"?',
    )


def test_grades_are_read_as_scores_and_rankings() -> None:
    by_type = read_elections("{max_rating: 5}\n2:Ann/4,Bo/4,Cy/0.5\n1:Bo/3,Ann\n")
    assert [*by_type] == [ScoreElection, RankedElection]
    assert by_type[ScoreElection].best == 5
    assert [grades for _, grades in by_type[ScoreElection].ballots][1] == (None, 3, None)
    assert by_type[RankedElection].ballots == ((2, ((0, 1), (2,))), (1, ((1,),)))


def test_ranking_with_grades_is_read_as_a_ranking_first() -> None:
    by_type = read_elections("2:Ann/5>Bo/3\n1:Bo>Ann/1\n")
    assert [*by_type] == [RankedElection, ScoreElection]
    assert by_type[RankedElection].ballots == ((2, ((0,), (1,))), (1, ((1,), (0,))))


def test_a_full_name_means_the_same_candidate_as_its_short_form() -> None:
    assert read_elections(HEAD + "1:[Bo, the elder]>a\n")[RankedElection].ballots == ((1, ((1,), (0,))),)


@pytest.mark.parametrize(
    ("question", "choices", "sort"),
    [
        (BallotQuestion("schulze-winning/1", ["Oak, old", "Elm"], 1, {}), [[[1], [0]], [[0, 1]], []], RankedElection),
        (BallotQuestion("approval/1", ["Oak", "Elm"], 1, {}), [[0], [0, 1], []], ApprovalElection),
        (BallotQuestion("score/1", ["Oak", "Elm"], 1, {"best": 5}), [[5, None], [0, 1]], ScoreElection),
    ],
)
def test_each_kind_of_ballot_is_recognised(question: BallotQuestion, choices: list[Any], sort: type) -> None:
    text = FORMATS[".abif"]("Which?", question, choices)
    assert is_abif(text.split("\n"))
    by_type = read_elections(text)
    assert next(iter(by_type)) is sort
    assert by_type[sort].candidates == tuple(question.options)
    assert by_type[sort].title == "Which?"
    assert sum(weight for weight, _ in by_type[sort].ballots) == len(choices)


@for_each_row(
    ("text", "rule", "said"),
    [
        ("Ann > Bo", "abif.line", "Line 1: 'Ann > Bo' is not a vote"),
        ("1:Ann, Bo", "abif.comma", "commas do not show who is preferred"),
        ("1:Ann/1, Bo/2 > Cy", "abif.comma", "commas and other signs"),
        ("1:Ann >", "abif.vote", "a name is missing after the last >"),
        ("1:Ann > > Bo", "abif.vote", "'> Bo' is not a name"),
        ("1:Ann/best", "abif.grade", "'best' is not a grade"),
        ("1:Ann>Bo=Ann", "abif.twice", "names someone twice"),
        ("=a:[Ann]\n=a:[Bo]\n1:a", "abif.candidate", "Line 2: 'a' is defined twice"),
        ("=a:[Ann]", "abif.votes", "The file has no votes"),
        ("100:", "abif.candidates", "The votes name no one"),
    ],
)
def test_invalid_files_are_refused_with_advice(text: str, rule: str, said: str) -> None:
    with pytest.raises(Malformed) as fault:
        read_abif(text.split("\n"))
    assert fault.value.rule == rule
    assert said in fault.value.message
