"""Read tables of ballots in which voters grade the candidates in words, such as ``Good`` or ``Poor``.

The order of such grades is known, but they cannot be added up.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words
from folkmoot.support.text_files import raise_file_error, shorten_text
from folkmoot_protocol.counting.elections import RankedElection, Ranking, ScoreElection, Weight

from .cell_marks import BallotRow, TableBallots
from .yes_no_words import is_blank


def read_worded_grades(
    names: tuple[str, ...], order: Mapping[str, int], votes: Sequence[BallotRow], title: str
) -> TableBallots:
    """Read ballots from a table with one column for each candidate, and grades such as ``Very good`` in the cells.

    names: the candidates.
    order: each grade -> its rank on the scale, higher for better.
    """
    graded: list[tuple[Weight, tuple[Weight | None, ...]]] = []
    ranked: list[tuple[Weight, Ranking]] = []
    for vote in votes:
        grades: list[int | None] = []
        for name, cell in zip(names, vote.cells, strict=True):
            if is_blank(cell):
                grades.append(None)
            elif (step := order.get(normalize_words(cell))) is not None:
                grades.append(step)
            else:
                raise_file_error(
                    vote.line,
                    "table.mark",
                    f"'{shorten_text(cell)}' for {shorten_text(name)} is not one of the grades used in the rest of the table; correct it.",
                )
        graded.append((vote.weight, tuple(grades)))
        tiers = sorted({step for step in grades if step is not None}, reverse=True)
        ranked.append((vote.weight, tuple(tuple(c for c, step in enumerate(grades) if step == tier) for tier in tiers)))
    score = ScoreElection(names, tuple(graded), max(order.values()), title=title)
    spellings = {normalize_words(cell): cell for vote in reversed(votes) for cell in vote.cells}
    # A word may only occur in a row that does not count, such as a survey that was not submitted.
    scale = " > ".join(
        spellings[word] for word in sorted(spellings.keys() & order.keys(), key=lambda word: -order[word])
    )
    return TableBallots(
        (score, RankedElection(names, tuple(ranked), title=title)), f"grades in words ({scale})", in_words=True
    )
