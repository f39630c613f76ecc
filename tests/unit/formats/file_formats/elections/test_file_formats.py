from pathlib import Path

import pytest

from folkmoot.formats.file_formats.elections import SUFFIXES, read_election
from folkmoot_protocol.counting.elections import BudgetElection, RankedElection
from folkmoot_protocol.errors import Malformed
from tests.support.files.workbooks import build_ods, build_xlsx, ods_sheet, xlsx_sheet

RANKED: list[list[str | float]] = [["First choice", "Second choice"], ["Ann", "Bo"], ["Bo", ""]]
BUDGET = "META\nkey;value\nbudget;1\nvote_type;approval\nPROJECTS\nproject_id;cost;name\n1;1;The oven, by Ann\nVOTES\nvote\n1\n"
SMALLEST = {
    ".blt": b"1 1\n1 1 0\n0\nAnn\n",
    ".soc": b"# ALTERNATIVE NAME 1: Ann\n1: 1\n",
    ".cat": b"# ALTERNATIVE NAME 1: Ann\n1: {1},{}\n",
    ".cvotes": b"Ann\n",
    ".abif": b"1:Ann\n",
    ".pb": BUDGET.encode(),
    ".csv": b"First choice,Second choice\nAnn,Bo\nBo,\n",
    ".tsv": b"First choice\tSecond choice\nAnn\tBo\nBo\t\n",
    ".txt": "First choice\tSecond choice\nAnn\tBo\nBo\t\n".encode("utf-16"),
    ".xlsx": build_xlsx(xlsx_sheet(RANKED)),
    ".ods": build_ods(ods_sheet(RANKED)),
}
SMALLEST[".xlsm"] = SMALLEST[".xlsx"]
TABLES = (".csv", ".tsv", ".txt", ".xlsx", ".xlsm", ".ods")
FORMATS = {".blt": "blt", ".cat": "cat", ".cvotes": "cvotes", ".abif": "abif", ".pb": "pabulib"} | dict.fromkeys(
    TABLES, "table"
)


def write_file(folder: Path, name: str, data: bytes | str) -> Path:
    path = folder / name
    path.write_bytes(data.encode() if isinstance(data, str) else data)
    return path


@pytest.mark.parametrize("suffix", [*SUFFIXES, ".BLT"])
def test_extension_determines_the_format(tmp_path: Path, suffix: str) -> None:
    data = SMALLEST.get(suffix.lower(), SMALLEST[".soc"])
    assert read_election(write_file(tmp_path, f"election{suffix}", data)).format == FORMATS.get(
        suffix.lower(), "preflib"
    )


@pytest.mark.parametrize("suffix", TABLES)
def test_a_table_is_the_same_however_it_was_saved(tmp_path: Path, suffix: str) -> None:
    (election,) = read_election(write_file(tmp_path, f"election{suffix}", SMALLEST[suffix])).elections
    assert election == RankedElection(("Ann", "Bo"), ((1, ((0,), (1,))), (1, ((1,),))))


def test_workbook_with_the_wrong_extension_is_recognised(tmp_path: Path) -> None:
    assert read_election(write_file(tmp_path, "election.csv", SMALLEST[".ods"])).format == "table"


@pytest.mark.parametrize("name", ["ward.csv", "ward.tsv", "ward.txt"])
def test_ballot_files_with_a_table_extension_are_recognised(tmp_path: Path, name: str) -> None:
    """Election offices publish BLT files as .csv, with the party after each name."""
    text = '2 1\n4 1 2 0\n3 2 0\n0\n"Ann ASH" "Green Party (G)"\n"Bo BIRCH" "Oak Union (OU)"\n"Ward 1 - Mill"\n'
    expected = read_election(write_file(tmp_path, "ward.blt", text))
    assert read_election(write_file(tmp_path, name, text)) == expected
    assert read_election(write_file(tmp_path, name, text.replace("2 1\n", "2 1,,,\n", 1))) == expected
    for suffix, votes in ((".soc", SMALLEST[".soc"]), (".abif", b"=a:[Ann]\n1:a\n")):
        assert read_election(write_file(tmp_path, name, votes)).format == FORMATS.get(suffix, "preflib")


@pytest.mark.parametrize("suffix", [".blt", ".soc", ".pb"])
def test_format_of_a_txt_file_is_detected(tmp_path: Path, suffix: str) -> None:
    assert read_election(write_file(tmp_path, f"election{suffix}.txt", SMALLEST[suffix])).format == FORMATS.get(
        suffix, "preflib"
    )
    listed = "#/Candidates: Ann\nAnn\n"
    assert read_election(write_file(tmp_path, "election.cvotes.txt", listed)).format == "cvotes"
    for votes in ("=a:[Ann]\n1:a\n", '{"title": "T"}\n1:Ann\n', "# c\n 12: Ann > Bo\n"):
        assert read_election(write_file(tmp_path, "election.abif.txt", votes)).format == "abif"


def test_budget_saved_by_a_spreadsheet_is_read(tmp_path: Path) -> None:
    rows: list[list[str | float]] = [[*line.split(";")] for line in BUDGET.splitlines()]
    texts = [",".join(f'"{cell}"' if "," in str(cell) else str(cell) for cell in row) for row in rows]
    (expected, _) = read_election(write_file(tmp_path, "b.pb", BUDGET)).elections
    assert isinstance(expected, BudgetElection)
    for name, data in (
        ("b.csv", "\n".join(texts).encode()),
        ("b.txt", "\n".join(texts).replace("key,value\n", "").encode()),
        ("b.xlsx", build_xlsx(xlsx_sheet(rows))),
        ("b.ods", build_ods(ods_sheet(rows))),
    ):
        assert read_election(write_file(tmp_path, name, data)).elections[0] == expected


def test_the_sheet_with_the_votes_is_found_and_named(tmp_path: Path) -> None:
    data = build_xlsx(xlsx_sheet([["Who came", "When"], ["Ann", "early"]]), xlsx_sheet(RANKED))
    file = read_election(write_file(tmp_path, "e.xlsx", data))
    assert file.notes[0] == "The sheet 'Sheet2' was read, of 2."
    with pytest.raises(Malformed, match="no votes were found"):
        read_election(write_file(tmp_path, "e.xlsx", build_xlsx(xlsx_sheet([["Who came", "When"], ["Ann", "early"]]))))


def test_table_options_are_refused_for_other_formats(tmp_path: Path) -> None:
    with pytest.raises(Malformed, match="--question, --ballots and --separator are only for spreadsheets"):
        read_election(write_file(tmp_path, "e.blt", SMALLEST[".blt"]), question="Who")


def test_unknown_file_extension_is_refused(tmp_path: Path) -> None:
    with pytest.raises(
        Malformed, match=r"ballots\.pdf is not a supported election file.*\.blt.*\.pb.*\.ods\.$"
    ) as fault:
        read_election(tmp_path / "ballots.pdf")
    assert fault.value.rule == "file.format"


def test_missing_file_raises_an_error(tmp_path: Path) -> None:
    with pytest.raises(FileNotFoundError):
        read_election(tmp_path / "gone.blt")
