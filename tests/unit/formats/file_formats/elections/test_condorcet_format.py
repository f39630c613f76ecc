import pytest

from folkmoot.formats.file_formats.elections.condorcet_format import read_cvotes
from folkmoot.formats.file_formats.elections.election_file import ElectionFile
from folkmoot_protocol.counting.elections import RankedElection
from folkmoot_protocol.errors import Malformed
from tests.support.harness.table_tests import for_each_row

HEAD = "#/Candidates: Ann ; Bo;Cyd\n"


def read_ranked(text: str) -> tuple[ElectionFile, RankedElection]:
    file = read_cvotes(text.split("\n"))
    (election,) = file.elections
    assert isinstance(election, RankedElection)
    return file, election


def read_ballots(votes: str, head: str = HEAD) -> tuple[object, ...]:
    return read_ranked(head + votes)[1].ballots


def test_parameters_are_read_in_any_case() -> None:
    file, election = read_ranked(
        "# My election\n#/Candidates: Ann ; Bo ; Cyd\n#/number of seats: 2\n#/Implicit Ranking: FALSE\n"
        "#/Voting Methods: Schulze\n#/Something else: 1\n\nAnn\n"
    )
    assert election.candidates == ("Ann", "Bo", "Cyd")
    assert (file.seats, election.seats, file.unranked_last) == (2, 2, False)


def test_the_formats_defaults_apply() -> None:
    file, election = read_ranked("Ann > Bo")
    assert (file.seats, election.seats, file.unranked_last) == (None, 1, True)


def test_quantities_ties_comments_tags_and_empty_rankings_are_read() -> None:
    assert read_ballots(
        "Ann > Bo = Cyd * 42\n"
        "julien@x.org , signature:55 || Ann>Bo # a note * 3\n"
        "  Cyd\n"
        "/EMPTY_RANKING/ * 2\n"
        "Dee > Bo = Dee\n"
        "Dee * 3\n"
        "Bo*0\n"
    ) == ((42, ((0,), (1, 2))), (1, ((0,), (1,))), (1, ((2,),)), (2, ()), (1, ((1,),)), (3, ()), (0, ((1,),)))


def test_votes_for_non_candidates_are_skipped_and_noted() -> None:
    assert read_ranked(HEAD + "Ann > Bo")[0].notes == ()
    assert read_ranked(HEAD + "Anne > Bo\nDee")[0].notes == (
        "These names in the votes are not candidates, and were ignored: Anne, Dee.",
    )
    (note,) = read_ranked(HEAD + "A1>A2>A3>A4>A5>A6>A7")[0].notes
    assert note.endswith(": A1, A2, A3, A4, A5 and 2 others.")


def test_weights_count_only_where_they_are_allowed() -> None:
    votes = "Ann ^7 * 2\nBo ^3\nCyd * 5"
    assert read_ballots(votes) == ((2, ((0,),)), (1, ((1,),)), (5, ((2,),)))
    (note,) = read_ranked(HEAD + votes)[0].notes
    assert note.startswith("Line 2: the weights after ^ were ignored")
    allowed = HEAD + "#/Weight allowed: true\n"
    assert read_ranked(allowed + votes)[0].notes == ()
    assert read_ballots(votes, allowed) == ((14, ((0,),)), (3, ((1,),)), (5, ((2,),)))


def test_candidates_taken_from_the_votes_are_sorted_naturally() -> None:
    assert read_ranked("10 > 2\nb > A > 2\n" + "9" * 16 + "\n")[1].candidates == ("2", "10", "9" * 16, "A", "b")


def test_names_may_contain_commas() -> None:
    assert read_ranked("Ray, Ann > Lee, Bo\nLee, Bo\n")[1].candidates == ("Lee, Bo", "Ray, Ann")
    assert read_ranked("#/Candidates: Ray, Ann ;\nRay, Ann\n")[1].candidates == ("Ray, Ann",)


@pytest.mark.parametrize("head", ["", HEAD])
def test_the_number_of_votes_may_come_first(head: str) -> None:
    assert read_ballots("42: Ann > Bo > Cyd\n1 :Cyd\nann@x.org || 3:Bo\n", head) == (
        (42, ((0,), (1,), (2,))),
        (1, ((2,),)),
        (3, ((1,),)),
    )


def test_a_name_may_begin_with_a_number() -> None:
    assert read_ballots("2: Electric\n3: Steam * 4\n", "#/Candidates: 2: Electric ; 3: Steam\n") == (
        (1, ((0,),)),
        (4, ((1,),)),
    )


def test_the_formats_default_of_a_hundred_seats_is_ignored() -> None:
    file, election = read_ranked(HEAD + "#/Number of Seats: 100\nAnn")
    assert (file.seats, election.seats) == (1, 1)
    assert file.notes == (
        "CondorcetVote writes 100 seats if no number was chosen, so 1 seat was assumed, unless you added --seats.",
    )
    many = "#/Candidates: " + ";".join(map(str, range(100))) + "\n#/Number of Seats: 100\n1"
    assert read_ranked(many)[0].seats == 100


@for_each_row(
    ("text", "line", "rule", "said"),
    [
        (HEAD, None, "cvotes.votes", "no votes"),
        ("/EMPTY_RANKING/\n", None, "cvotes.candidates", "name 0 candidates"),
        (HEAD + "Ann\n#/Number of Seats: 1\n", 3, "cvotes.parameter", "after the first vote"),
        ("#/Candidates\nAnn\n", 1, "cvotes.parameter", "a colon"),
        (HEAD + HEAD, 2, "cvotes.parameter", "given twice"),
        ("#/Number of Seats: two\n", 1, "cvotes.seats", "'two' is not"),
        ("#/Number of Seats: 0\n", 1, "cvotes.seats", "'0' is not"),
        ("#/Implicit Ranking: perhaps\n", 1, "cvotes.parameter", "true or false"),
        ("#/Candidates: A;;B\n", 1, "cvotes.candidates", "has no name"),
        ("#/Candidates: \n", 1, "cvotes.candidates", "0 candidates"),
        ("#/Candidates: A;B;A\n", 1, "cvotes.candidates", "A is listed twice"),
        ("#/Candidates: A;B # two\n", 1, "cvotes.parameter", "there is a comment"),
        ("#/Candidates: A;B*2\n", 1, "cvotes.candidates", "'B*2' contains a sign"),
        ("#/Candidates: Ann, Bo\n", 1, "cvotes.candidates", "'Ann, Bo' is a single name. Write semicolons"),
        ("Ann\nAnn, Bo\n", 2, "cvotes.names", "'Ann, Bo' would be one candidate; write > between several"),
        ("Bo > Ann\nann = Bo\n", 2, "cvotes.names", "Ann and ann would be two candidates; spell both the same way"),
        (HEAD + "Ann * 8 ^7\n", 2, "cvotes.quantity", "a weight before a quantity"),
        (HEAD + "Ann * many\n", 2, "cvotes.quantity", "whole numbers"),
        (HEAD + "Ann * 1.5\n", 2, "cvotes.quantity", "whole numbers"),
        (HEAD + "tag || * 3\n", 2, "cvotes.vote", "ranks no one"),
        (HEAD + "Ann > /EMPTY_RANKING/\n", 2, "cvotes.vote", "stands for a whole vote"),
        (HEAD + "Ann < Bo\n", 2, "cvotes.vote", "favourite first"),
        ("Stall #1 > Stall #2\n", 1, "cvotes.remark", "begins with '#1 > Stall #2'"),
        ("Stall #1\n", 1, "cvotes.remark", "leave it out everywhere"),
        ("Stall # 1 > Stall # 2\n", 1, "cvotes.remark", "on a separate line"),
        (HEAD + "Ann #1 > Bo\n", 2, "cvotes.remark", "begins with '#1 > Bo'"),
        (HEAD + "3: Ann * 2\n", 2, "cvotes.quantity", "keep 3: or *2"),
        (HEAD + "Ann > > Bo\n", 2, "cvotes.vote", "is empty"),
        (HEAD + "Ann > Bo > Ann\n", 2, "cvotes.twice", "names Ann twice"),
        (HEAD + "Ann = Ann\n", 2, "cvotes.twice", "names Ann twice"),
    ],
)
def test_invalid_files_are_refused_with_the_line(text: str, line: int | None, rule: str, said: str) -> None:
    with pytest.raises(Malformed) as fault:
        read_ranked(text)
    assert fault.value.rule == rule
    assert fault.value.message.startswith(f"Line {line}: ") or line is None
    assert said in fault.value.message
