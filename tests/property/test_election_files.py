"""Property tests: any election file is either read and countable, or refused with a one-line message."""

from collections.abc import Callable
from functools import partial
from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from folkmoot.errors import Refused
from folkmoot.features.count.counting import count_file
from folkmoot.formats.file_formats.elections import (
    ElectionFile,
    read_abif,
    read_blt,
    read_cvotes,
    read_pabulib,
    read_preflib,
)
from folkmoot.formats.file_formats.elections.tables.election import read_table
from folkmoot.formats.file_formats.spreadsheets.text_tables import parse_rows
from folkmoot.formats.parsing.counting_rules import find_rule
from folkmoot.support.text_files import load_bytes, split_lines
from folkmoot_protocol.counting.elections import ApprovalElection, BudgetElection, RankedElection, ScoreElection
from folkmoot_protocol.errors import Malformed
from tests.support.harness.strategies import letters
from tests.support.harness.table_tests import for_each_row

Reader = Callable[[list[str]], ElectionFile]

BLT = '3 2\n-1\n12 1 2=3 0\n1/2 - 3 0\n(x) 1 2 0\n0\n"Ann"\n"Bo" "Party"\nCyd # c\nTitle\n'
PREFLIB = "# TITLE: T\n# NUMBER ALTERNATIVES: 3\n# ALTERNATIVE NAME 1: Ann\n12: 1,{2,3}\n3: 2,1\n1: {}\n"
OLD = "3\n1,Ann\n2,Bo\n3,Cyd\n16,16,3\n12,1,{2,3}\n3,2,1\n1,3\n"
CVOTES = (
    "#/Candidates: Ann ; Bo ; Cyd\n#/Weight Allowed: true\nAnn > Bo = Cyd ^2 * 42\nt || Bo # c\n/EMPTY_RANKING/ * 2\n"
)
PABULIB = (
    'META\nkey;value\nbudget;100,5\nvote_type;cumulative\nPROJECTS\nproject_id;cost;name\n1;60;"A ""b"""\n2;50;B\n'
    "VOTES\nvoter_id;vote;points\n1;1,2;2,1\n2;2;3\n3;;\n"
)
PLACES = "Timestamp,Who? [Ann],Who? [Bo],Who? [Cyd]\n1/1,1st,2nd,3rd\n1/2,2,1,\n1/3,,1,1\nTotal,3,4,4\n"
NAMES = "Email;First choice;Second choice\na@x.org;Ann;Bo\nb@x.org;Bo;\nc@x.org;;Cyd\n"
ABIF = '{"title": "T"}\n{max_rating: 5}\n=a:[Ann]\n=b:[Bo, the elder]\n12:a>b=[Cyd]\n3:a/5,b/2\n2:\n# c\n'
GRADES = "Votes\tAnn\tBo\tCyd\n2\t5\t4.5\t0\n1\t4\t4\t5\n1\t\t\t\n"
LISTS = 'Name,Who\nD,"Ann, Bo, Cyd"\nE,"Bo, Ann"\nF,Cyd > Ann = Bo\n'


def read_lines(lines: list[str]) -> ElectionFile:
    return read_table(parse_rows(lines))


SAMPLES: dict[str, tuple[Reader, str]] = {
    "blt": (read_blt, BLT),
    "preflib": (read_preflib, PREFLIB),
    "preflib-old": (read_preflib, OLD),
    "cat": (partial(read_preflib, categories=True), PREFLIB),
    "cvotes": (read_cvotes, CVOTES),
    "abif": (read_abif, ABIF),
    "pabulib": (read_pabulib, PABULIB),
    "table-places": (read_lines, PLACES),
    "table-names": (read_lines, NAMES),
    "table-grades": (read_lines, GRADES),
    "table-lists": (read_lines, LISTS),
}
RULES = {
    RankedElection: ("stv-scottish/1", "irv/1", "schulze-margins/1"),
    ApprovalElection: ("approval/1", "equal-shares-cost/1"),
    ScoreElection: ("score/1", "majority-judgement/1"),
    BudgetElection: ("equal-shares-cost-utilitarian/1", "equal-shares-points/1"),
}
PIECES = (
    *"0123456789",
    *" \t\n;,:.#/=><|*^-(){}\"'\\",
    "é",
    "\ufeff",
    "\u2028",
    "99999999999999999999",
    "\r",
    "\x00",
    "0\n",
)


@st.composite
def damaged(draw: st.DrawFn, text: str) -> str:
    """Generate copies of a text with a few places removed, doubled or overwritten."""
    for _ in range(draw(st.integers(1, 4))):
        start = draw(st.integers(0, len(text)))
        end = min(len(text), start + draw(st.sampled_from((0, 0, 1, 2, 9))))
        text = text[:start] + draw(st.sampled_from(("", text[start:end] * 2, *PIECES))) + text[end:]
    return text


def collect_refusals(reader: Reader, lines: list[str]) -> list[str]:
    """Read an election file with this reader, and count it by every rule that fits; return the error messages."""
    try:
        file = reader(lines)
    except Malformed as fault:
        return [fault.message]
    messages: list[str] = []
    for election in file.elections:
        for rule in RULES[type(election)]:
            try:
                count_file(file, find_rule(rule), seats=None if isinstance(election, BudgetElection) else 1)
            except Refused as refused:
                messages.append(refused.message)
    return messages


def read_and_count(reader: Reader, lines: list[str]) -> None:
    for message in collect_refusals(reader, lines):
        assert message.endswith(".")
        assert "\n" not in message


@pytest.mark.parametrize("name", SAMPLES)
@given(data=st.data())
def test_damaged_file_is_read_or_refused(name: str, data: st.DataObject) -> None:
    reader, sample = SAMPLES[name]
    read_and_count(reader, data.draw(damaged(sample)).split("\n"))


def test_huge_points_are_refused_as_grades() -> None:
    lines = PABULIB.replace("2,1\n", "29999999992,1\n").split("\n")
    assert "Majority judgement takes grades from 0 to 100 at most" in " ".join(collect_refusals(read_pabulib, lines))


@for_each_row("name", SAMPLES)
def test_truncated_file_is_read_or_refused(name: str) -> None:
    reader, sample = SAMPLES[name]
    for end in range(len(sample)):
        read_and_count(reader, sample[:end].split("\n"))


@pytest.mark.slow
@pytest.mark.parametrize("name", SAMPLES)
@given(text=st.text(letters, max_size=60))
def test_any_text_is_read_or_refused(name: str, text: str) -> None:
    read_and_count(SAMPLES[name][0], text.split("\n"))


@given(
    rankings=st.lists(
        st.permutations("ABCD").map(lambda names: names[: 1 + ord(names[0]) % 4]), min_size=2, max_size=9
    ),
    skip=st.integers(0, 9),
)
def test_a_ranking_is_the_same_in_every_layout(rankings: list[list[str]], skip: int) -> None:
    """A table of rankings can have a column for each candidate, a column for each place, or all names in one cell.

    skip: the ballot that lacks its first place, in the first two layouts.
    """
    rankings = [*rankings, list("ABCD"), list("DCBA")]
    wrote = [["", *names[:3]] if number == skip else names for number, names in enumerate(rankings)]
    places = ["First choice,Second choice,Third choice,Fourth choice"]
    places += [",".join([*names, "", "", ""][:4]) for names in wrote]
    columns = ["Who? [A],Who? [B],Who? [C],Who? [D]"]
    columns += [",".join(f"{names.index(one) + 1}." if one in names else "" for one in "ABCD") for names in wrote]
    found = [read_lines(lines) for lines in (places, columns)]
    expected = RankedElection(
        tuple("ABCD"), tuple((1, tuple(("ABCD".index(name),) for name in names if name)) for names in wrote)
    )
    for file in found:
        (election,) = file.elections
        assert isinstance(election, RankedElection)
        assert election.ballots == expected.ballots
        assert (file.until_gap is not None) == (skip < len(wrote))
    cells = ["Who"] + [" > ".join(names) for names in rankings]
    (election,) = read_lines(cells).elections
    assert isinstance(election, RankedElection)
    assert election.ballots == tuple((1, tuple(("ABCD".index(name),) for name in names)) for names in rankings)


@given(
    grades=st.lists(st.tuples(*[st.integers(0, 5)] * 3), min_size=4, max_size=8),
    heading=st.sampled_from(("Flat", "Hausnummer", "Yaş", "رقم الشقة", "Kelder", "pollID")),
    numbers=st.lists(st.integers(11, 400), min_size=8, max_size=8, unique=True),
    where=st.integers(0, 3),
)
def test_column_about_the_voter_does_not_change_the_election(
    grades: list[tuple[int, ...]], heading: str, numbers: list[int], where: int
) -> None:
    """A column with a house number or an id is ignored, or the file is refused with a message that names it."""
    rows = [["Ann", "Bo", "Cyd"], *([str(grade) for grade in given] for given in grades)]
    beside = [[*row[:where], str(one), *row[where:]] for row, one in zip(rows, [heading, *numbers], strict=False)]
    alone, both = (read_or_refused([",".join(row) for row in table]) for table in (rows, beside))
    if isinstance(alone, Malformed):
        return
    if isinstance(both, Malformed):
        assert heading in both.message
    else:
        assert both.elections == alone.elections


def read_or_refused(lines: list[str]) -> ElectionFile | Malformed:
    try:
        return read_lines(lines)
    except Malformed as fault:
        return fault


@given(data=st.binary(max_size=60))
def test_any_bytes_are_read_or_refused(tmp_path_factory: pytest.TempPathFactory, data: bytes) -> None:
    path: Path = tmp_path_factory.getbasetemp() / "any.blt"
    path.write_bytes(data)
    try:
        lines = split_lines(load_bytes(path))
    except Malformed:
        return
    read_and_count(read_blt, lines)
