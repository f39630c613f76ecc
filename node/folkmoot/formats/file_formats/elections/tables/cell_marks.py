"""Read ballots from a table with one column per candidate, whose cells hold ranks, grades or ticks."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Sequence
from fractions import Fraction
from functools import lru_cache
from math import ceil
from typing import Literal, NamedTuple

from folkmoot.support.text_files import normalize_digits, parse_number, raise_file_error, shorten_text
from folkmoot.support.unicode_forms import normalize
from folkmoot_protocol.counting.elections import (
    ApprovalElection,
    Election,
    RankedElection,
    Ranking,
    ScoreElection,
    Weight,
)

from ..election_file import cut_at_gaps, skip_gaps
from .ranks import parse_place
from .yes_no_words import Tick, is_blank, is_no_opinion, parse_tick

BallotKind = Literal["rankings", "grades", "approvals"]


class _Place(int):
    """A number from a cell such as ``2nd``, which is certainly a rank and not a grade."""


Mark = Tick | _Place | Weight
_STARS = frozenset("★☆⭐")
_MAX_GRADE = 100
"""The highest number that can be a grade."""
_NEGATIVE_NUMBER = re.compile(r"[-\u2212\u2013]\s*\d+(?:[.,]\d+)?\s*%?")


class BallotRow(NamedTuple):
    """A row of a table with ballots: its line, how many ballots it stands for, and its cells
    in the candidates' order.
    """

    line: int
    weight: Weight
    cells: tuple[str, ...]


class TableBallots(NamedTuple):
    """The ballots that were read from a table, ready for counting.

    elections: the same ballots in each form in which they can be counted, such as rankings and approvals.
    read_as: tells the user how the cells were interpreted, such as ``a poll with three answers``.
    until_gap: the rankings cut off at the first skipped rank, for rules that count only that far.
    in_words: whether the grades are words, which can be compared but not added up.
    notes: further remarks for the user.
    unjudged: for each ballot, the candidates on whom the voter has no opinion; empty if there are none.
    """

    elections: tuple[Election, ...]
    read_as: str
    until_gap: RankedElection | None = None
    in_words: bool = False
    notes: tuple[str, ...] = ()
    unjudged: tuple[frozenset[int], ...] = ()


def is_negative(text: str) -> bool:
    """Return whether a table cell holds a number below 0, such as `-1` for a vote against.

    Such a number is not valid as a rank or as a grade.
    """
    return _NEGATIVE_NUMBER.fullmatch(text) is not None


@lru_cache(10_000)
def parse_mark(text: str, candidate: str = "") -> Mark | None:
    """Parse a voter's mark for a candidate from a cell: a number, a rank or a tick. None for any other text.

    candidate: the candidate's name, which counts as a tick, since some programs write it for a ticked box.
    """
    if text and set(text) <= _STARS:
        return len(text) - text.count("☆")
    if text.endswith("%"):
        return parse_mark(text[:-1].rstrip())
    if (number := parse_number(text if text.isascii() else normalize_digits(normalize("NFKC", text)))) is not None:
        return number
    if is_negative(text):
        return -1
    if (answer := parse_tick(text)) is not None:
        return answer
    if candidate and text.casefold() == candidate.casefold():
        return Tick.YES
    place = parse_place(text)
    return None if place is None else _Place(place)


def read_marks(
    names: tuple[str, ...], votes: Sequence[BallotRow], title: str, wanted: BallotKind | None
) -> TableBallots:
    """Read ballots from a table with one column per candidate, whose cells hold ranks, grades or ticks.

    Raises `Malformed` with the line of a cell that does not fit, or if ranks and grades cannot be distinguished.

    names: the candidates, in the order of the columns.
    wanted: the kind of ballot, or None to detect it from the cells.
    """
    marks = [_parse_marks(vote, names) for vote in votes]
    kind = wanted or _find_ballot_kind(names, votes, marks)
    if kind == "approvals":
        return _read_approvals(names, votes, marks, title)
    for vote, row in zip(votes, marks, strict=True):
        for cell, mark in zip(vote.cells, row, strict=True):
            if isinstance(mark, Tick):
                raise_file_error(
                    vote.line,
                    "table.mark",
                    f"'{shorten_text(cell)}' is not a number like the others; write a number, or leave the cell empty.",
                )
    ballots = (_read_grades if kind == "grades" else _read_rankings)(names, votes, marks, title)
    unjudged = tuple(frozenset(n for n, cell in enumerate(vote.cells) if is_no_opinion(cell)) for vote in votes)
    return ballots._replace(unjudged=unjudged if any(unjudged) else ())


def _parse_marks(vote: BallotRow, names: tuple[str, ...]) -> list[Mark | None]:
    marks: list[Mark | None] = []
    for name, cell in zip(names, vote.cells, strict=True):
        mark = None if is_blank(cell) else parse_mark(cell, name)
        if mark is None and not is_blank(cell):
            raise_file_error(
                vote.line,
                "table.mark",
                f"'{shorten_text(cell)}' for {shorten_text(name)} is not a place, grade or tick; write a number, or leave the cell empty.",
            )
        marks.append(mark)
    return marks


def _find_ballot_kind(names: tuple[str, ...], votes: Sequence[BallotRow], marks: list[list[Mark | None]]) -> BallotKind:
    filled = [mark for row in marks for mark in row if mark is not None]
    if any(isinstance(mark, _Place) for mark in filled):
        return "rankings"
    if any(isinstance(mark, Tick) for mark in filled) or all(mark in (0, 1) for mark in filled):
        return "approvals"
    rows = [(vote, sorted(_list_numbers(row))) for vote, row in zip(votes, marks, strict=True) if _list_numbers(row)]
    ordered = sum(numbers == list(range(1, len(numbers) + 1)) for _, numbers in rows)
    outlier = next(
        ((vote, row) for vote, row in rows if row[0] == 0 or row[-1] > len(names) or _has_fractions(row)), None
    )
    if outlier is None and ordered * 2 >= len(rows):
        return "rankings"
    if ordered * 4 < len(rows):
        may_have_ties = outlier is None and sum(row[0] == 1 for _, row in rows) * 2 > len(rows)
        if may_have_ties or sum(row == list(range(len(names))) for _, row in rows) * 2 > len(rows):
            raise_file_error(
                rows[0][0].line,
                "table.kind",
                f"{', '.join(map(str, rows[0][1]))} can be places or grades. Add --ballots rankings (1 is the "
                "best) or --ballots grades (the highest is the best).",
            )
        _check_grades(rows)
        return "grades"
    vote, numbers = outlier or next((vote, row) for vote, row in rows if row != list(range(1, len(row) + 1)))
    raise_file_error(
        vote.line,
        "table.kind",
        f"{', '.join(map(str, numbers))} do not count up from 1, unlike most lines; correct the line, delete it if "
        "it is a total, or add --ballots rankings (1 is the best) or --ballots grades (the highest is the best).",
    )


def _check_grades(rows: Sequence[tuple[BallotRow, list[Weight]]]) -> None:
    """Raise `Malformed` if the rows are probably the results of whole districts, and not ballots.

    This is assumed for numbers above 100, unless every row has the same sum, as when voters distribute points.
    """
    vote, numbers = max(rows, key=lambda row: row[1][-1])
    if numbers[-1] > _MAX_GRADE and len({sum(grades) for _, grades in rows}) > 1:
        raise_file_error(
            vote.line,
            "table.results",
            f"{numbers[-1]} is very high for a grade, so this line may be the result of a whole district. Each row must be one voter. If these are "
            "points, add --ballots grades.",
        )


def _list_numbers(row: list[Mark | None]) -> list[Weight]:
    return [mark for mark in row if isinstance(mark, int | Fraction)]


def _has_fractions(numbers: list[Weight]) -> bool:
    return any(isinstance(number, Fraction) for number in numbers)


def _read_approvals(
    names: tuple[str, ...], votes: Sequence[BallotRow], marks: list[list[Mark | None]], title: str
) -> TableBallots:
    answers: list[list[Tick | None]] = []
    no_cells: list[str] = []
    for vote, row in zip(votes, marks, strict=True):
        ticks: list[Tick | None] = []
        for name, cell, mark in zip(names, vote.cells, row, strict=True):
            if not isinstance(mark, Tick) and mark not in (None, 0, 1):
                raise_file_error(
                    vote.line,
                    "table.mark",
                    f"'{shorten_text(cell)}' under '{shorten_text(name)}' is not a tick like the others; write yes or 1, or leave the cell empty. "
                    "If the column is not a candidate, delete it.",
                )
            if mark is Tick.NO:
                no_cells.append(cell)
            if mark is None or isinstance(mark, Tick):
                ticks.append(mark)
            else:
                ticks.append(Tick.YES if mark else Tick.NO)
        answers.append(ticks)
    if no_cells and not any(mark in (Tick.YES, Tick.MAYBE) for ticks in answers for mark in ticks):
        raise_file_error(
            votes[0].line,
            "table.no",
            f"'{shorten_text(no_cells[0])}' is read as no, and no one says yes; write x or yes for a vote.",
        )
    approved = tuple(
        (vote.weight, frozenset(number for number, mark in enumerate(ticks) if mark is Tick.YES))
        for vote, ticks in zip(votes, answers, strict=True)
    )
    approval = ApprovalElection(names, approved, title=title)
    if any(mark is Tick.MAYBE for ticks in answers for mark in ticks):
        return _read_poll(approval, answers)
    scores = tuple(
        (weight, tuple(int(number in ticked) for number in range(len(names)))) for weight, ticked in approved
    )
    elections: tuple[Election, ...] = (approval, ScoreElection(names, scores, 1, title=title))
    if all(len(ticked) < 2 for _, ticked in approved):
        rankings = tuple((weight, tuple((number,) for number in ticked)) for weight, ticked in approved)
        elections += (RankedElection(names, rankings, title=title),)
    return TableBallots(elections, "approvals (yes, x or 1 is a vote for the candidate)")


def _read_poll(approval: ApprovalElection, answers: list[list[Tick | None]]) -> TableBallots:
    """Return the ballots of a poll whose answers are yes, "if need be" and no, as approvals, scores and rankings.

    As a score, "if need be" is worth half a yes.

    approval: the same poll with only the yes answers.
    answers: each voter's answer for each candidate.
    """
    names = approval.candidates
    title = approval.title
    scores = tuple(
        (weight, tuple(0 if tick is None else tick.value for tick in ticks))
        for (weight, _), ticks in zip(approval.ballots, answers, strict=True)
    )
    ranked = tuple(
        (
            weight,
            tuple(
                filter(
                    None,
                    (tuple(n for n, tick in enumerate(ticks) if tick is level) for level in (Tick.YES, Tick.MAYBE)),
                )
            ),
        )
        for (weight, _), ticks in zip(approval.ballots, answers, strict=True)
    )
    elections = (approval, ScoreElection(names, scores, 2, title=title), RankedElection(names, ranked, title=title))
    note = "Some answers are 'if need be'. In approval voting, only a yes counts. In score voting, a yes is 2 and 'if need be' is 1."
    return TableBallots(elections, "a poll with three answers", notes=(note,))


def _read_grades(
    names: tuple[str, ...], votes: Sequence[BallotRow], marks: list[list[Mark | None]], title: str
) -> TableBallots:
    graded: list[tuple[Weight, tuple[Weight | None, ...]]] = []
    ranked: list[tuple[Weight, Ranking]] = []
    for vote, row in zip(votes, marks, strict=True):
        grades = tuple(mark if isinstance(mark, int | Fraction) else None for mark in row)
        graded.append((vote.weight, grades))
        levels = sorted({grade for grade in grades if grade is not None}, reverse=True)
        tiers = tuple(tuple(n for n, grade in enumerate(grades) if grade == level) for level in levels)
        ranked.append((vote.weight, tiers))
    best = max((grade for _, grades in graded for grade in grades if grade is not None), default=1)
    score = ScoreElection(names, tuple(graded), max(1, ceil(best)), title=title)
    return TableBallots((score, RankedElection(names, tuple(ranked), title=title)), "grades (the highest is the best)")


def _read_rankings(
    names: tuple[str, ...], votes: Sequence[BallotRow], marks: list[list[Mark | None]], title: str
) -> TableBallots:
    ballots: list[tuple[Weight, Ranking]] = []
    for vote, row in zip(votes, marks, strict=True):
        tiers: list[tuple[int, ...]] = []
        ranked = 0
        places = Counter(_list_numbers(row))
        for place in sorted(places):
            if isinstance(place, Fraction) or place < 1:
                raise_file_error(
                    vote.line,
                    "table.place",
                    f"{place} is not a place; write 1 for the best, 2 for the next, or leave it empty.",
                )
            # After two first places, the next can be second or third.
            if place > ranked + 1:
                tiers.append(())
            tiers.append(tuple(number for number, mark in enumerate(row) if mark == place))
            ranked += places[place]
        ballots.append((vote.weight, tuple(tiers)))
    election = RankedElection(names, skip_gaps(ballots), title=title)
    return TableBallots((election,), "rankings (1 is the best)", cut_at_gaps(election, ballots))
