"""Find and read the ballots in a table that a form or a spreadsheet saved.

Each row is a ballot. Its columns have a place, a grade or a tick for each candidate; or a name for each place; or all
names in one cell. Everything else is skipped: what a form adds about the voter, a title above the headings, totals
below the votes.
"""

from __future__ import annotations

from collections import Counter
from dataclasses import replace
from functools import partial

from folkmoot.formats.file_formats.spreadsheets.text_tables import Row
from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words
from folkmoot.support.text_files import normalize_digits, parse_number, raise_file_error, shorten_text
from folkmoot_protocol.counting.elections import Weight
from folkmoot_protocol.errors import Malformed

from ..election_file import ElectionFile
from .cell_marks import BallotKind, BallotRow, TableBallots
from .column_groups import is_weight_heading
from .comma_lists import Separator
from .date_polls import merge_date_headings
from .metadata_columns import is_about_the_voter
from .named_candidates import read_name_lists
from .questions import MAX_SHOWN, TableQuestion, add_named_column, choose_question, list_questions
from .result_tables import check_not_report, check_not_tally
from .row_per_candidate import group_by_voter
from .scanner_exports import merge_scanner_columns
from .summary_rows import note_skipped_row, remove_non_ballots
from .total_rows import check_totals, split_totals
from .two_row_headings import merge_headings, merge_survey_headings
from .unread_columns import check_unread_columns, check_unread_options
from .vocabulary import CANDIDATE_HEADINGS, SHARE_HEADINGS
from .yes_no_words import is_no_choice, is_no_opinion

_MAX_HEADING_ROWS = 6
"""The number of first rows in which the headings are searched, since titles can be above them."""


def read_table(
    rows: list[Row],
    *,
    question: str | None = None,
    ballots: BallotKind | None = None,
    separator: Separator | None = None,
) -> ElectionFile:
    """Return the election in the rows of a table. Empty rows must be left out.

    ``question`` is a part of the headings of the columns to count, if there are several questions. ``ballots`` says
    what the columns contain, and ``separator`` what is between the names in a cell, if that is not clear. Raises
    `Malformed` with the line that cannot be read, and what to do.
    """
    check_not_report(rows)
    rows = group_by_voter(merge_scanner_columns(rows))
    merged = merge_date_headings(rows) or merge_survey_headings(rows)
    rows = merged or rows
    starts = [0] if merged else _list_heading_rows(rows)
    for start in starts:
        heading, below = (rows[0], rows[1:]) if merged else merge_headings(rows[start:])
        if start and _is_ballot_row(heading[1], below):
            break
        below, totals = split_totals(heading[1], below)
        questions = list_questions(heading, below, ballots)
        if question is not None:
            questions = add_named_column(heading, below, questions, question, ballots)
        if question is not None or any(candidate.doubt < 3 for candidate in questions):
            _check_width(heading[1], below)
            chosen = choose_question(heading, questions, question)
            columns = [column for column, _ in chosen.columns]
            if question is None:
                check_not_tally(heading, below, columns)
            check_totals(below, totals, columns, has_grades=ballots == "grades")
            if separator is not None:
                chosen = _apply_separator(chosen, ballots, separator)
            election = _read_question(heading[1], below, chosen, ballots)
            return replace(election, notes=(*election.notes, *map(note_skipped_row, reversed(totals))))
    raise_file_error(
        rows[starts[0]][0],
        "table.columns",
        "no votes were found below these headings. Write the candidates' names there, and places, grades or yes below "
        "them; or 'First choice', 'Second choice' and so on, and names below them. If one column has the votes, add "
        "its heading: --question TEXT.",
    )


def _apply_separator(question: TableQuestion, ballots: BallotKind | None, separator: Separator) -> TableQuestion:
    if not question.has_lists:
        raise Malformed("table.separator", "--separator is only for one column whose cells have names. Leave it out.")
    return question._replace(
        read_votes=partial(read_name_lists, title=question.title, wanted=ballots, stated=separator)
    )


def _list_heading_rows(rows: list[Row]) -> list[int]:
    """List the indexes of the rows that can be the headings."""
    widths = [sum(map(bool, row)) for _, row in rows[:_MAX_HEADING_ROWS]]
    # A title is narrower than the table below it. A row that is as wide as the one above is a ballot.
    return [
        start
        for start, width in enumerate(widths)
        if width * 2 > max(widths) and all(above < width for above in widths[:start])
    ]


def _is_ballot_row(headings: list[str], below: list[Row]) -> bool:
    """Return whether the first row is a ballot and not the headings, since its words occur again in the same column.

    below: the other rows.
    """
    return any(
        cell and row[column] == cell and parse_number(cell) is None
        for _, row in below
        for column, cell in enumerate(headings[: len(row)])
    )


def _read_question(
    headings: list[str], below: list[Row], question: TableQuestion, ballots: BallotKind | None
) -> ElectionFile:
    columns = [column for column, _ in question.columns]
    rows, notes = remove_non_ballots(headings, below, columns)
    check_unread_options(headings, rows, columns)
    if question.doubt and not question.title:
        notes += check_unread_columns(headings, rows, columns)
    weight_column = next(
        (
            column
            for column, heading in enumerate(headings)
            if column not in columns
            and is_weight_heading(heading)
            and any(parse_number(normalize_digits(_get_cell(row, column))) is not None for _, row in rows)
        ),
        None,
    )
    votes = [
        BallotRow(
            line,
            _parse_weight(line, _get_cell(row, weight_column)) if weight_column is not None else 1,
            tuple(_get_cell(row, c) for c in columns),
        )
        for line, row in rows
    ]
    if len(columns) > 1 and headings[0] and columns[0] and normalize_words(headings[0]) in CANDIDATE_HEADINGS:
        raise_file_error(
            below[0][0],
            "table.turned",
            f"the rows below '{shorten_text(headings[0])}' seem to be candidates. Each row must be one voter: copy the table and paste it "
            "transposed.",
        )
    if ballots != "grades" and _is_transposed(votes):
        raise_file_error(
            below[0][0],
            "table.turned",
            f"each column has the places 1 to {len(votes)}, so the rows seem to be candidates. Each row must be one voter: copy the "
            "table and paste it transposed. If these are grades, add --ballots grades.",
        )
    parsed = question.read_votes(votes)
    summary = _describe_columns(headings, columns, weight_column, parsed)
    return ElectionFile(
        "table",
        parsed.elections,
        notes=(
            summary,
            *([] if weight_column is not None else _note_ignored_shares(headings, rows, columns)),
            *_note_empty_choices(votes, has_opinions=bool(parsed.unjudged)),
            *parsed.notes,
            *notes,
        ),
        until_gap=parsed.until_gap,
        in_words=parsed.in_words,
        unjudged=parsed.unjudged,
    )


def _note_ignored_shares(headings: list[str], rows: list[Row], columns: list[int]) -> list[str]:
    """Return a warning for each column such as "Shares" that looks like vote weights but is ignored in the count.

    columns: the indexes of the columns with votes.
    """
    notes = []
    for column, heading in enumerate(headings):
        if column not in columns and normalize_words(heading) in SHARE_HEADINGS:
            shares = {parse_number(normalize_digits(_get_cell(row, column))) for _, row in rows}
            if None not in shares and len(shares) > 1:
                notes.append(
                    f"Each row counts as one vote, and '{shorten_text(heading)}' is ignored. If that column says how much each vote counts, change its heading to 'Votes'."
                )
    return notes


def _is_transposed(votes: list[BallotRow]) -> bool:
    """Return whether a table of rankings has a column for each voter and a row for each candidate, and not the reverse.

    That is assumed if every column contains each rank (1, 2, 3, ...) once, and most rows do not.

    votes: the rows of the table.
    """
    rows = [[parse_number(cell) for cell in vote.cells] for vote in votes]
    if len(rows) < 3 or len(rows[0]) < 2:
        return False
    ranked = sum(set(row) == {*range(1, len(row) + 1)} for row in rows)
    return ranked * 2 < len(rows) and all({*column} == {*range(1, len(rows) + 1)} for column in zip(*rows, strict=True))


def _check_width(headings: list[str], rows: list[Row]) -> None:
    """Raise `Malformed` if a row has more cells than there are headings.

    This happens if the file is prose and not a table, or if a name contains an unquoted comma.
    """
    for line, row in rows:
        if any(row[len(headings) :]):
            if headings[0] and any(headings[0] in other for _, other in rows):
                raise_file_error(
                    rows[0][0] - 1,
                    "table.heading",
                    f"'{shorten_text(headings[0])}' seems to be a vote, not a heading. Add headings in the first line: 'First choice', "
                    "'Second choice' and so on.",
                )
            raise_file_error(
                line,
                "table.width",
                f"there are {len(row)} cells, but {len(headings)} headings. If this is a table, put quotation marks "
                "around cells that contain the separator.",
            )


def _note_empty_choices(votes: list[BallotRow], *, has_opinions: bool) -> list[str]:
    """Return sentences for the user that list the words, such as ``skipped``, that were read as empty cells.

    has_opinions: whether "no opinion" differs from an empty cell. Such words then get a sentence of their own.
    """
    words = Counter(cell for vote in votes for cell in vote.cells if cell and is_no_choice(cell))
    unjudged = Counter({word: count for word, count in words.items() if has_opinions and is_no_opinion(word)})
    notes = []
    if empty := words - unjudged:
        notes.append(f"Read as empty cells, because they are not names: {_list_words(empty)}.")
    if unjudged:
        notes.append(
            f"Read as no opinion, which the Schulze method does not count as the last place: {_list_words(unjudged)}."
        )
    return notes


def _list_words(words: Counter[str]) -> str:
    return ", ".join(f"'{shorten_text(word)}' ({count})" for word, count in words.most_common(MAX_SHOWN))


def _get_cell(row: list[str], column: int) -> str:
    return row[column] if column < len(row) else ""


def _parse_weight(line: int, text: str) -> Weight:
    weight = parse_number(normalize_digits(text))
    if weight is None:
        raise_file_error(
            line,
            "table.weight",
            f"'{shorten_text(text)}' does not say how many ballots the line stands for; write a number such as 1.",
        )
    return weight


def _describe_columns(headings: list[str], columns: list[int], weight_column: int | None, ballots: TableBallots) -> str:
    """Tell the user which columns of a table were read as ballots, as which type, and which were ignored.

    columns: the indexes of the columns with votes.
    weight_column: the column that says how many ballots a row stands for, or None.
    ballots: the ballots that were read.
    """
    first, last = (f"'{shorten_text(headings[column])}'" for column in (columns[0], columns[-1]))
    where = f"column {first}" if len(columns) == 1 else f"{len(columns)} columns, {first} to {last}"
    weights = (
        f", as many ballots as '{shorten_text(headings[weight_column])}' says" if weight_column is not None else ""
    )
    unread = [
        text for column, text in enumerate(headings) if text and column not in columns and column != weight_column
    ]
    if len(unread) > MAX_SHOWN:
        unread.sort(key=is_about_the_voter)  # A survey's own columns must not hide another question.
    ignored = [*map(shorten_text, unread)]
    more = f" and {len(ignored) - MAX_SHOWN} more" if len(ignored) > MAX_SHOWN else ""
    rest = f" Not read: {', '.join(ignored[:MAX_SHOWN])}{more}." if ignored else ""
    return f"Read as {ballots.read_as} from {where}{weights}.{rest}"
