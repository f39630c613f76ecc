"""Tests of forms with commas, amounts and remarks in their answers."""

import random
import re
from itertools import combinations

import pytest

from folkmoot_protocol.errors import Malformed
from tests.support.harness.table_tests import for_each_row

from .table_ballots import describe_ballots, read_text_table


def build_table(cells: list[str], heading: str = "Which?") -> str:
    return f"Timestamp,{heading}\n" + "".join(f'2026/11/03 18:10,"{cell}"\n' for cell in cells)


def read_ticks(cells: list[str]) -> list[str]:
    return describe_ballots(read_text_table(build_table(cells), question="Which", ballots="approvals"))


def test_an_option_that_is_never_ticked_alone_gets_its_votes() -> None:
    assert read_ticks(["Lake, Hills", "Hills, Zoo", "Lake", "Lake", "Zoo"])[:2] == ["Hills + Lake", "Hills + Zoo"]


@for_each_row(
    "cells",
    [
        ["Lee, Ann", "Bo, Ann", "Bo", "Bo", "Ann"],
        ["Lee, Ann", "Lee, Bo", "Ann, Bo", "Ann", "Bo"],
        ["Lee, Ann"] * 3 + ["Bo"] * 4,
        ["Lee, Ann, Bo", "Bo, Lee, Ann"],
    ],
)
def test_a_cell_that_can_be_split_in_two_ways_is_refused(cells: list[str]) -> None:
    with pytest.raises(Malformed, match=r"'Lee, Ann' may be one name or two.*--separator none.*--separator comma"):
        read_ticks(cells)


def test_options_that_are_ticked_with_many_others_need_not_stand_alone() -> None:
    cells = [", ".join(ticked) for ticked in combinations(["Ann", "Bo", "Cy", "Di", "Ed", "Flo"], 3)]
    assert read_ticks(cells) == [cell.replace(",", " +") for cell in cells]


SIGNS = {", ": "comma", "; ": "semicolon", "\n": "line", " | ": "bar", "/": "slash", " → ": "arrow"}


def read_as_advised(cells: list[str], separator: str) -> list[set[str]]:
    """Return each voter's answers. If the form is refused, use `separator`, which the refusal has to name."""
    try:
        file = read_text_table(build_table(cells), question="Which")
    except Malformed as refusal:
        if separator not in re.findall(r"--separator (\w+)", refusal.message):
            raise
        file = read_text_table(build_table(cells), question="Which", separator=separator)
    return [set(re.split(" [+>] ", ballot)) for ballot in describe_ballots(file)]


@pytest.mark.parametrize("sign", SIGNS)
@pytest.mark.parametrize("options", [["Yes", "Yes_with a fence", "No"], ["Mill_Quay", "Mill_Park", "Zoo_Park", "Walk"]])
def test_a_single_choice_is_never_split(sign: str, options: list[str]) -> None:
    for seed in range(30):
        cells = [option.replace("_", sign) for option in random.Random(seed).choices(options, k=9)]
        assert read_as_advised(cells, "none") == [{cell} for cell in cells]


@pytest.mark.parametrize(
    ("sign", "options"),
    [
        *((sign, ["Lake", "Hills", "Zoo", "Quay"]) for sign in (", ", "; ", "\n")),
        ("; ", ["Mill → Quay", "Quay → Mill", "Mill → Park"]),
    ],
)
def test_ticks_are_counted_at_once_or_with_the_option_that_is_named(sign: str, options: list[str]) -> None:
    for seed in range(30):
        chance = random.Random(seed)
        ticks = [sorted(chance.sample(options, count)) for count in (1, 1, 2, 2, 2, 3)]
        assert read_as_advised([sign.join(names) for names in ticks], SIGNS[sign]) == [*map(set, ticks)]


@for_each_row(
    "cells",
    [
        ["Paris", "Paris, Texas", "Rome", "Oslo", "Rome, Oslo"],
        ["Yes; with a fence;Zoo;", "Zoo;", "Zoo;Lake;", "Yes; with a fence;"],
        ["Yes; with a fence", "Yes; Zoo", "Yes", "Zoo"],
    ],
)
def test_a_longer_name_among_ticks_gives_no_votes_to_a_shorter_one(cells: list[str]) -> None:
    with pytest.raises(Malformed, match=r"'(Paris, Texas|Yes; with a fence)' may be one name or two"):
        read_ticks(cells)


def test_arrows_between_two_names_are_rankings_only_if_the_user_says_so() -> None:
    text = build_table(["Ann → Bo", "Bo → Ann", "Ann → Bo"])
    with pytest.raises(Malformed, match="If it is, add --ballots rankings"):
        read_text_table(text)
    assert describe_ballots(read_text_table(text, ballots="rankings")) == ["Ann > Bo", "Bo > Ann", "Ann > Bo"]


def test_a_separator_is_refused_for_a_column_for_each_candidate() -> None:
    with pytest.raises(Malformed, match="--separator is only for one column"):
        read_text_table("Ann,Bo\n1,2\n2,1", separator="comma")


@for_each_row(
    "cells",
    [
        ["Saturday, 9 January", "Saturday, 16 January", "Sunday, 10 January"],
        ["Yes", "No", "Yes, but later"],
        ["€50", "€1,000", "> €2,000"],
        ["50", "50", "100"],
        ["18:00", "19:30", "18:00"],
        ["9/1/2027", "16/1/2027", "9/1/2027"],
    ],
)
def test_single_answers_stay_whole(cells: list[str]) -> None:
    assert read_ticks(cells) == cells


@for_each_row(("cell", "head", "tail"), [("Ann, Lee", "Ann", "Lee"), ("1,5", "1", "5"), ("Bar/Café", "Bar", "Café")])
def test_both_readings_are_named_and_can_be_chosen(cell: str, head: str, tail: str) -> None:
    with pytest.raises(Malformed, match=f"'{cell};' for one name, or '{head}; {tail};' for two"):
        read_ticks([cell, cell, "Zoo"])
    assert read_ticks([f"{cell};", cell, "Zoo"]) == [cell, cell, "Zoo"]
    assert read_ticks([f"{head}; {tail};"] * 2 + ["Zoo"])[0] == f"{head} + {tail}"


def test_remarks_are_not_counted_in_place_of_the_question() -> None:
    rows = 'Lake,"No, thanks"\nHills,\nHills,"No, all good"\nHills,\nLake,\n'
    assert describe_ballots(read_text_table(f"Where?,Anything else?\n{rows}"))[:2] == ["Lake", "Hills"]
    for answers in (rows, rows.replace("Lake", "18:00").replace("Hills", "19:00")):
        with pytest.raises(Malformed, match=r"several questions: 'Which\?', 'Wishes'.*--question"):
            read_text_table(f"Which?,Wishes\n{answers}")


def test_a_named_column_is_counted_whatever_it_looks_like() -> None:
    assert describe_ballots(read_text_table(build_table(["18:00", "19:00"], "Time"), question="Time"))[0] == "18:00"
    text = "Which fee?,How many days?\n50,20\n100,30\n50,30\n"
    assert describe_ballots(read_text_table(text, question="fee")) == ["50", "100", "50"]


@for_each_row("cell", ["Friday; Saturday 10am;", "Friday; Saturday 10am", "Any day; I do not mind"])
def test_a_semicolon_in_one_cell_does_not_join_the_ticks_in_others(cell: str) -> None:
    with pytest.raises(Malformed, match=r"'(Tuesday, Saturday 10am|Any day; I do not mind)' may be one name or two"):
        read_ticks([cell, "Tuesday, Saturday 10am", "Friday", "Friday", "Saturday 10am"])


def test_corrected_cells_do_not_turn_other_rankings_into_ties() -> None:
    file = read_text_table(build_table(["Ann; Bo;", "Ann; Bo;", "Bo, Ann"]), ballots="rankings")
    assert describe_ballots(file)[-1] == "Bo > Ann"


def test_a_question_with_the_word_first_can_have_ticks() -> None:
    file = read_text_table(build_table(["Roof", "Door", "Roof;Door", "Roof"], "What do we repair first?"))
    assert describe_ballots(file)[2] == "Door + Roof"


def test_numbers_are_removed_from_all_cells_or_from_none() -> None:
    assert read_ticks(["1. Roof;2. Shed", "2. Shed", "1. Roof"]) == ["1. Roof + 2. Shed", "2. Shed", "1. Roof"]
    assert read_ticks(["1. Ann;2. Bo", "1. Bo;2. Ann", "1. Bo"]) == ["Ann + Bo", "Ann + Bo", "Bo"]


@for_each_row("cell", ["Wed | 19:00", "People > 65", "Mill → Quay"])
def test_a_sign_within_an_option_does_not_split_it(cell: str) -> None:
    with pytest.raises(Malformed, match="may be one name or two"):
        read_ticks([cell, cell, "Zoo"])
    assert read_ticks([f"{cell};", cell, "Zoo"]) == [cell, cell, "Zoo"]
