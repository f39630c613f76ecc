"""Helpers that read a table of ballots from text, and format its ballots for comparison."""

from folkmoot.formats.file_formats.elections.election_file import ElectionFile
from folkmoot.formats.file_formats.elections.tables.cell_marks import BallotKind
from folkmoot.formats.file_formats.elections.tables.comma_lists import Separator
from folkmoot.formats.file_formats.elections.tables.election import read_table
from folkmoot.formats.file_formats.spreadsheets.text_tables import parse_rows
from folkmoot_protocol.counting.elections import ApprovalElection, RankedElection, ScoreElection


def read_text_table(
    text: str, *, question: str | None = None, ballots: BallotKind | None = None, separator: Separator | None = None
) -> ElectionFile:
    return read_table(parse_rows(text.split("\n")), question=question, ballots=ballots, separator=separator)


def describe_ballots(file: ElectionFile, *, gaps: bool = False) -> list[str]:
    """Return the ballots of a file in words, as `Ann > Bo = Cy`, `Ann + Bo` or `Ann 3, Bo 1`.

    `2x` precedes a ballot that two voters cast.

    gaps: read rankings only up to the first gap.
    """
    election = file.until_gap if gaps else file.elections[0]
    lines = []
    if isinstance(election, RankedElection):
        names = election.candidates
        for weight, ranking in election.ballots:
            lines.append((weight, " > ".join(" = ".join(names[c] for c in tier) for tier in ranking)))
    elif isinstance(election, ApprovalElection):
        for weight, approved in election.ballots:
            lines.append((weight, " + ".join(election.candidates[c] for c in sorted(approved))))
    else:
        assert isinstance(election, ScoreElection)
        for weight, grades in election.ballots:
            graded = zip(election.candidates, grades, strict=True)
            lines.append((weight, ", ".join(f"{name} {grade}" for name, grade in graded if grade is not None)))
    return [text if weight == 1 else f"{weight}x {text}" for weight, text in lines]
