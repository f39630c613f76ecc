"""Tests of tables of ballots from surveys: rows that are not votes, and voters with the same name or id."""

import pytest

from folkmoot.features.count.counting import count_file
from folkmoot.formats.parsing.counting_rules import find_rule
from folkmoot_protocol.errors import Malformed
from tests.support.harness.table_tests import for_each_row

from .table_ballots import describe_ballots, read_text_table


@for_each_row(
    ("heading", "yes", "no"),
    [
        ("Finished", "True", "False"),
        ("Finished", "1", "0"),
        ("Progress", "100", "40"),
        ("Status", "Complete", "Partial"),
        ("Response Type", "IP Address", "Survey Preview"),
        ("Abgeschlossen", "Ja", "Nein"),
        ("Progression", "100 %", "5 %"),
        ("Durum", "Tam", "Eksik"),
    ],
)
def test_unfinished_survey_is_not_counted(heading: str, yes: str, no: str) -> None:
    table = f"{heading},Ann,Bo\n{yes},1,2\n{no},2,1\n{yes},1,2\n{no},2,1\n"
    file = read_text_table(table)
    assert describe_ballots(file) == ["Ann > Bo", "Ann > Bo"]
    assert "Line 3 and 1 more: the answer was started but not submitted, so it was not counted." in file.notes
    all_unfinished = read_text_table(table.replace(f"\n{yes},", f"\n{no},"))
    assert len(describe_ballots(all_unfinished)) == 4, "a column that says the same of all tells nothing"


COUPLE = "E-mail,{},Which?\ncy@a.example,Cy,Elm,Gas\noaks@a.example,Ana,Oak,Wood\noaks@a.example,Ben,Oak,{}\n"


@pytest.mark.parametrize("vote", ["Wood", "Gas"])
@pytest.mark.parametrize("names", ["First name,Last name", "Vorname,Nachname", "Name,Street"])
def test_people_who_share_a_mailbox_all_count(names: str, vote: str) -> None:
    file = read_text_table(COUPLE.format(names, vote) + "dora@a.example,Dora,Fir,Gas\n", question="Which")
    assert describe_ballots(file) == ["Gas", "Wood", vote, "Gas"]
    assert any(note.startswith("Lines 3 and 4 are from oaks@a.example with different names") for note in file.notes)


def test_one_person_with_one_mailbox_counts_once() -> None:
    again = "E-mail,Name,Which?\na@a.example,Ana,Wood\na@a.example,ANA,Wood\nb@a.example,Ben,Gas\nc@a.example,Cy,Gas\n"
    assert describe_ballots(read_text_table(again)) == ["Wood", "Gas", "Gas"]
    token = again.replace("E-mail", "Token").replace("a@a.example,ANA", "a@a.example,Ben").replace("@a.example", "")
    assert describe_ballots(read_text_table(token)) == ["Wood", "Gas", "Gas"], "nobody shares a token"


@for_each_row("word", ["No opinion", "I don't know", "keine Meinung", "sans opinion", "no sé", "fikrim yok", "لا رأي"])
def test_no_opinion_is_not_the_last_place(word: str) -> None:
    """Four voters have no opinion of the candidate Bo, and all the others prefer Bo.

    word: the text for "no opinion" in the table.
    """
    table = "\n".join(["Ann,Bo,Cy", *[f"1,{word},2"] * 4, *["2,1,3"] * 3])
    winners = {}
    for text in (table, table.replace(word, "")):
        for rule in ("schulze-winning", "schulze-margins", "irv"):
            counted = count_file(read_text_table(text), find_rule(rule))
            winners[text == table, rule] = counted.names[counted.result.elected[0]]
    assert winners == {
        (True, "schulze-winning"): "Bo",
        (True, "schulze-margins"): "Bo",
        (True, "irv"): "Ann",
        (False, "schulze-winning"): "Ann",
        (False, "schulze-margins"): "Ann",
        (False, "irv"): "Ann",
    }
    assert (
        f"Read as no opinion, which the Schulze method does not count as the last place: '{word}' (4)."
        in read_text_table(table).notes
    )


@pytest.mark.parametrize("separator", [",", ";", "\t"])
def test_report_with_a_table_for_each_round_is_refused(separator: str) -> None:
    rounds = "\nRound {}\nCandidate,Votes,Percentage\nAna,3,50.0%\nBen,2,33.3%\nCleo,1,16.7%\n\nVotes tallied: 6\nAbstentions: 0\nThreshold: 4\n"
    report = "Mill Street\n\nSpeaker\n" + "".join(map(rounds.format, "123"))
    with pytest.raises(Malformed, match=r"seems to be a line of a result\. Each row must be one voter"):
        read_text_table(report.replace(",", separator))
