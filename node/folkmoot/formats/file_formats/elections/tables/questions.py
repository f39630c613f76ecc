"""Find the questions that voters answered in a spreadsheet of votes, which has one row for each voter.

A question consists of the columns that belong together, such as ``First choice`` and ``Second choice``, and a function
that reads the votes from them.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from functools import partial
from itertools import chain
from typing import NamedTuple, NoReturn

from folkmoot.formats.file_formats.spreadsheets.text_tables import Row
from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words, parse_phrases
from folkmoot.support.text_files import parse_number, raise_file_error, shorten_text

from .cell_marks import BallotKind, BallotRow, TableBallots, is_negative, parse_mark, read_marks
from .column_groups import ColumnGroup, group_columns, is_weight_heading
from .grade_scales import is_grade, list_scale_words, rank_grades
from .metadata_columns import may_be_about_the_voter
from .named_candidates import find_separator, normalize_arrows, read_name_lists, read_place_columns, split_names
from .other_columns import remove_other_columns
from .ranks import find_contest, is_last_choice, list_places, parse_place
from .vocabulary import CANDIDATE_HEADINGS, OTHER_HEADINGS, PLACE_WORDS
from .worded_grades import read_worded_grades
from .yes_no_words import Tick, is_blank, is_no_choice, parse_tick

_WEB_ADDRESS = re.compile(r"\S+(?:://|@)\S+|\S+/\S*\.\w{2,5}|www\.\S+")
"""A web page, a file or an email address, whose punctuation does not separate names."""

_BEST_VALUE = re.compile(
    r"(?<!\d)(\d{1,3})\s*(?:=|:|is|ist|means|est|es|heißt)\s*(?:the |am |le |la |el )?"
    r"(?:best|beste|besten|sehr gut|very good|excellent|favou?rite|meilleure?|très bien|mejor|muy bien|en iyi|çok iyi|الأفضل)\b",
    re.IGNORECASE,
)
_POINT_WORDS = parse_phrases(
    "points | point | punkte | stars | star | sterne | étoiles | puntos | estrellas | puan | yıldız | نقاط | نجوم | punti | stelle | punten | sterren"
)
"""Words for what voters give, more being better. They are not places."""
_QUESTION_HEADING = re.compile(r"[?؟？]$|^q\d+(?![^\W_])", re.IGNORECASE)
_REMARKS_HEADING = re.compile(
    r"(?:(?:do you have|is there|any|other|further|additional|your|weitere|sonstige|autres|des|otros|algun) )*"
    r"(?:(?:anything (?:else|to add)|sonst noch|noch etwas|autre chose|algo mas|baska bir sey)\b.*"
    r"|(?:comments?|remarks?|feedback|anmerkungen|bemerkungen|kommentare?|commentaires?|remarques?|comentarios?)"
    r"(?: (?:or|and|oder|und|ou|et|o|y) \w+| optional)?)"
)
"""Matches the normalized heading of a field for remarks."""

MAX_SHOWN = 6
"""The highest number of headings that a message lists."""

_Column = tuple[int, str]
_Cells = dict[int, list[str]]


class TableQuestion(NamedTuple):
    """One question in a spreadsheet of votes: the columns with its answers, and a function that parses them.

    doubt: how uncertain this interpretation is; the question with the lowest value is counted. It is 0 if the headings
        say what the columns are, 1 or 2 if only the cells do, and 3 if the user has to name the question.
    has_lists: whether it is one column, whose cells each list a voter's candidates.
    """

    title: str
    columns: Sequence[_Column]
    doubt: int
    read_votes: Callable[[Sequence[BallotRow]], TableBallots]
    has_lists: bool = False


def list_questions(heading: Row, rows: list[Row], ballots: BallotKind | None) -> list[TableQuestion]:
    """Find the questions that voters answered in a table, each with the columns that hold its votes.

    heading: the row of column headings.
    ballots: the type of ballots, if the user has specified it.
    """
    line = heading[0]
    headings = _renumber_headings(heading[1])
    questions: list[TableQuestion] = []
    answers: _Cells = {}
    for group in map(_remove_abstentions, group_columns(headings)):
        cells = {
            column: [row[column] for _, row in rows if column < len(row) and not is_blank(row[column])]
            for column, _ in group.columns
        }
        in_group = _find_place_columns(line, group, cells, ballots)
        rest = _remove_used_columns(group.columns, in_group)
        if in_group and not group.question:
            # Beside names in order of preference, a number is not a grade but a district or a flat.
            rest = tuple(entry for entry in rest if not may_be_about_the_voter(entry[1]))
        in_group += _find_candidate_columns(line, group._replace(columns=rest), cells, rows, ballots)
        unused = _remove_used_columns(rest, in_group)
        if not group.question:
            unused = tuple((column, name) for column, name in unused if _may_have_votes(name, cells[column]))
        in_group += _read_worded_answers(line, headings, group._replace(columns=unused), cells)
        if not group.question or len(unused) == 1:
            has_shared_answers = any(question.doubt == 2 for question in in_group)
            for column, _ in _remove_used_columns(unused, [question for question in in_group if question.doubt < 2]):
                lists = _find_name_lists(line, (column, headings[column]), cells[column], ballots)
                in_group += [question._replace(doubt=3) for question in lists] if has_shared_answers else lists
                if lists and not has_shared_answers and not _is_remarks_heading(headings[column]):
                    answers[column] = cells[column]
        questions += in_group
    return _level_doubts(questions, answers)


def add_named_column(
    heading: Row, rows: list[Row], questions: list[TableQuestion], name: str, ballots: BallotKind | None
) -> list[TableQuestion]:
    """Return `questions`, and the column with the heading `name` if it was taken for something else.

    Examples are ``Time``, and a question whose answers look like grades.
    """
    line, headings = heading
    wanted = normalize_words(name)
    matching = [
        entry for entry in questions if any(wanted in normalize_words(headings[column]) for column, _ in entry.columns)
    ]
    if any(entry.title or not entry.doubt for entry in matching):
        return questions
    named = []
    for column, text in enumerate(headings):
        is_question = _QUESTION_HEADING.search(text) is not None and wanted in normalize_words(text)
        if is_question or (normalize_words(text) == wanted and not matching):
            cells = [row[column] for _, row in rows if column < len(row) and not is_blank(row[column])]
            named += _find_name_lists(line, (column, text), cells, ballots)
    return [*questions, *named]


def _level_doubts(questions: list[TableQuestion], answers: _Cells) -> list[TableQuestion]:
    """Give the same doubt to all single columns that may be the vote, so that a comma does not decide between them.

    Only rankings with ``>`` are preferred, and ticked boxes to columns that at most half as many people filled in.

    answers: the filled cells of each column that is a question by itself.
    """
    single = {entry.columns[0][0]: entry for entry in questions if entry.columns[0][0] in answers}
    likely = [column for column, entry in single.items() if entry.doubt < 3]
    if not likely or any(_is_ranking(answers[column]) for column in likely):
        return questions
    doubt = min(single[column].doubt for column in likely)
    fullest = max((answers[column] for column in likely), key=len)
    minimum = len(fullest) // 2 + 1 if _has_several_ticks(fullest) else 0
    doubts = {column: doubt if len(answers[column]) >= minimum else 3 for column in likely}
    for column, entry in single.items():
        # If far more people answered another question, the likely column may only have remarks.
        if _QUESTION_HEADING.search(entry.title) and len(answers[column]) * 2 >= len(fullest) * 3:
            doubts[column] = doubt
    return [entry._replace(doubt=doubts.get(entry.columns[0][0], entry.doubt)) for entry in questions]


def _is_remarks_heading(heading: str) -> bool:
    return _REMARKS_HEADING.fullmatch(normalize_words(heading)) is not None


def _is_ranking(cells: list[str]) -> bool:
    cells = normalize_arrows(cells)
    return find_separator(cells) == ">" and _is_true_for_most(cells, lambda cell: ">" in cell)


def _has_several_ticks(cells: list[str]) -> bool:
    """Return whether a name that follows another in one cell comes first in another cell."""
    separator = find_separator(cells) or ","
    lists = [split_names(cell, separator) for cell in cells]
    first = {name for names in lists for name in names[:1]}
    return any(name in first for names in lists for name in names[1:])


def _renumber_headings(headings: list[str]) -> list[str]:
    """Renumber the column headings ``0, 1, 2, ...`` as the ranks ``1, 2, 3, ...``. Other headings stay unchanged."""
    numbers = [heading for heading in headings if heading.isdecimal()]
    if len(numbers) < 2 or numbers != [str(number) for number in range(len(numbers))]:
        return headings
    return [str(int(heading) + 1) if heading.isdecimal() else heading for heading in headings]


def _remove_abstentions(group: ColumnGroup) -> ColumnGroup:
    """Return the group without a column such as ``Abstain``, whose ticks are not for anyone."""
    return group._replace(columns=tuple(entry for entry in group.columns if not is_no_choice(entry[1])))


def _remove_used_columns(columns: Sequence[_Column], questions: list[TableQuestion]) -> tuple[_Column, ...]:
    used = {column for question in questions for column, _ in question.columns}
    return tuple(entry for entry in columns if entry[0] not in used)


def _is_true_for_most(cells: list[str], predicate: Callable[[str], object]) -> bool:
    return sum(map(bool, map(predicate, cells))) * 2 > len(cells)


def _find_place_columns(
    line: int, group: ColumnGroup, cells: _Cells, ballots: BallotKind | None
) -> list[TableQuestion]:
    """Interpret columns such as ``First choice`` and ``Second choice``, whose cells name candidates, as rankings.

    Returns one question for each office that is elected, or an empty list if ``group`` has no such columns.

    line: the line number of the headings, for error messages.
    """
    contests: dict[str, list[_Column]] = {}
    for column, label in group.columns:
        contest = find_contest(label)
        if contest is not None and (_is_place_heading(label) or not _is_true_for_most(cells[column], parse_mark)):
            contests.setdefault(contest, []).append((column, label))
    all_columns = [entry for columns in contests.values() for entry in columns]
    several = len(contests) > 1 and all(
        len(columns) > 1 and _list_column_places(columns) for columns in contests.values()
    )
    questions: list[TableQuestion] = []
    for columns in contests.values() if several else [all_columns]:
        places = _list_column_places(columns) if columns else None
        if places is None and len(columns) > 1 and all(_is_place_heading(label) for _, label in columns):
            labels = ", ".join(f"'{shorten_text(label)}'" for _, label in columns[:MAX_SHOWN])
            raise_file_error(
                line,
                "table.places",
                f"the headings {labels} do not count up from the first place; add or correct a column.",
            )
        if len(columns) == 1 and parse_place(columns[0][1]) is None and not _has_repeated_names(cells[columns[0][0]]):
            # "1. The roof" can be the heading of a chapter.
            continue
        if len(columns) == 1 and _has_lists(columns[0][1], cells[columns[0][0]]):
            continue
        names = [cell for column, _ in columns for cell in cells[column]]
        if len(columns) == 1 and _may_have_ticks(columns[0][1], names, ballots):
            continue
        if len(names) > 2 and all(parse_number(cell) is not None for cell in names) and not _has_repeated_names(names):
            # Votes can name candidates by number, but then the numbers would repeat.
            raise_file_error(
                line,
                "table.results",
                f"the numbers below '{shorten_text(columns[0][1])}' seem to be a result. Each row must be one voter, with the names of "
                "candidates, or their numbers.",
            )
        if places and names:
            last = next((label for column, label in group.columns if is_last_choice(label) and cells[column]), None)
            if last is not None:
                raise_file_error(
                    line,
                    "table.last",
                    f"'{shorten_text(last)}' may be the next place, or the option that voters like least. Write its number, such as "
                    f"'Choice {len(columns) + 1}', or delete the column.",
                )
            title = group.question or (columns[0][1] if several else "")
            questions.append(
                TableQuestion(title, columns, 0, partial(read_place_columns, places, title=group.question))
            )
    return questions


def _may_have_ticks(label: str, cells: list[str], ballots: BallotKind | None) -> bool:
    """Return whether a lone column is a question such as ``What do we repair first?``, and not a first place."""
    if ballots == "approvals" or _has_several_ticks(cells):
        return True
    return _QUESTION_HEADING.search(label) is not None and _has_repeated_names(cells)


def _has_lists(label: str, cells: list[str]) -> bool:
    """Return whether most cells of the column with the heading ``label`` list several candidates.

    The order within each cell is then the ranking, whatever rank the heading names.
    """
    separator = find_separator(cells)
    return (separator == ";" or parse_place(label) is None) and _is_true_for_most(
        cells, lambda cell: len(split_names(cell, separator)) > 1
    )


def _list_column_places(columns: list[_Column]) -> list[int] | None:
    return list_places([label for _, label in columns])


def _is_place_heading(label: str) -> bool:
    """Return whether a column heading names a rank with words, like ``First choice``.

    A bare ``1`` does not, since it may be a candidate's number.
    """
    return parse_place(label) is not None and any(map(str.isalpha, label))


def _find_candidate_columns(
    line: int, group: ColumnGroup, cells: _Cells, rows: list[Row], ballots: BallotKind | None
) -> list[TableQuestion]:
    """Interpret columns that are headed by candidates' names, and contain ranks, grades or ticks, as a question.

    Returns an empty list if ``group`` has no such columns. Columns that turn out to be separate yes-or-no questions
    yield one question each.

    line: the line number of the headings, for error messages.
    ballots: the type of ballots, if the user has specified it.
    """
    marked: list[_Column] = []
    for column, label in group.columns:
        is_named = bool(group.question) or column in group.sure
        if not is_named and (
            is_weight_heading(label)
            or normalize_words(label) in CANDIDATE_HEADINGS | PLACE_WORDS
            or (column == group.columns[0][0] and _is_row_counter(cells[column], len(group.columns), len(rows)))
        ):
            continue
        if cells[column] and _is_true_for_most(cells[column], partial(_is_mark, label)):
            marked.append((column, label))
    _check_not_negative(marked, rows)
    others = group.columns
    if group.question and len(marked) * 2 > len([column for column, _ in others if cells[column]]):
        # The others are candidates too. Cells that do not fit are reported with their line.
        marked = [
            entry
            for entry in others
            if entry in marked or (cells[entry[0]] and normalize_words(entry[1]) not in OTHER_HEADINGS)
        ]
    elif not group.question and len(marked) > 1:
        kept = remove_other_columns(marked, rows, group.sure, ballots)
        others = tuple(entry for entry in others if entry in kept or entry not in marked)
        marked = [*kept]
    if not marked:
        return []
    columns = _add_empty_columns(others, marked, cells)
    # If all voters have made their cross in the same column, the other candidates' columns are empty.
    is_unanimous = len(columns) > 1 and all(map(_is_cross, cells[marked[0][0]]))
    if len(marked) < 2 and not group.question and not is_unanimous:
        return []
    names = tuple(label for _, label in columns)
    if all(label.rstrip(".").isdecimal() for label in names) and (list_places(names) or len(set(names)) < len(names)):
        raise_file_error(
            line,
            "table.numbers",
            "both the headings and the cells are numbers. Write the candidates' names above the columns, or 'First choice', "
            "'Second choice' and so on if the cells are candidates.",
        )
    if not group.question and rank_grades(Counter(map(normalize_words, names))) is not None:
        raise_file_error(
            line,
            "table.results",
            f"'{shorten_text(names[0])}' and the other headings are answers, so the numbers below them seem to be a result. Each row must "
            "be a voter.",
        )
    if not group.question and all(_QUESTION_HEADING.search(label) for label in names) and _are_answers(columns, cells):
        return [
            TableQuestion(label, [(column, label)], 1, partial(read_name_lists, title=label, wanted=ballots))
            for column, label in columns
        ]
    if duplicate := next((name for name, count in Counter(names).items() if count > 1 and name), None):
        raise_file_error(
            line,
            "table.again",
            f"two columns have the heading '{shorten_text(duplicate)}'. Delete the one that does not count, or give them different headings.",
        )
    # "Star" or "point" in a heading does not turn ticks into grades.
    has_numbers = any(
        not isinstance(parse_mark(cell, label), Tick) for column, label in columns for cell in cells[column]
    )
    stated = _find_stated_kind([group.question, *names]) if has_numbers else None
    read_votes = partial(read_marks, names, title=group.question, wanted=ballots or stated)
    return [TableQuestion(group.question, columns, 0 if group.question else 1, read_votes)]


def _may_have_votes(heading: str, cells: list[str]) -> bool:
    """Return whether a column may have votes. If its heading may be about the voter, only rankings and grades count."""
    if not may_be_about_the_voter(heading):
        return True
    if _is_true_for_most(cells, lambda cell: ">" in cell):
        return True
    return bool(cells) and _is_true_for_most(cells, is_grade)


def _find_stated_kind(headings: Sequence[str]) -> BallotKind | None:
    """Return `rankings` or `grades` if a heading says which of the two the numbers below it are, otherwise None.

    A heading with ``1 = best`` means rankings, and one with ``5 = best`` means grades.
    """
    best = {match[1] for heading in headings for match in _BEST_VALUE.finditer(heading)}
    if len(best) > 1:
        return None
    if best:
        return "rankings" if best == {"1"} else "grades"
    words = {word for heading in headings for word in normalize_words(heading).split()}
    if words & _POINT_WORDS and not words & PLACE_WORDS:
        return "grades"
    return None


def _are_answers(columns: Sequence[_Column], cells: _Cells) -> bool:
    """Return whether the columns contain words for both yes and no, which suggests that each is a separate question."""
    ticks = [
        parse_tick(cell)
        for column, _ in columns
        for cell in cells[column]
        if any(map(str.isalpha, cell)) and len(cell) > 1
    ]
    return Tick.NO in ticks and Tick.YES in ticks


def _check_not_negative(columns: Sequence[_Column], rows: Sequence[Row]) -> None:
    for line, row in rows:
        for column, label in columns:
            if column < len(row) and is_negative(row[column]):
                raise_file_error(
                    line,
                    "table.below",
                    f"'{shorten_text(row[column])}' under '{shorten_text(label)}' is below 0. Write yes and no for +1 and -1; or add the same "
                    "number to all grades, so that the lowest is 0. If the column is not a candidate, delete it.",
                )


def _add_empty_columns(columns: Sequence[_Column], marked: Sequence[_Column], cells: _Cells) -> list[_Column]:
    """Return the columns of all candidates: those with marks, and empty ones between or beside them.

    No one voted for the candidates in empty columns.

    marked: the columns with marks.
    cells: the cells of each column.
    """
    fits = [
        entry in marked or not (cells[entry[0]] or entry[1].endswith("?") or may_be_about_the_voter(entry[1]))
        for entry in columns
    ]
    first = columns.index(marked[0])
    last = columns.index(marked[-1])
    while first and fits[first - 1]:
        first -= 1
    while last + 1 < len(columns) and fits[last + 1]:
        last += 1
    return [entry for entry, fit in zip(columns[first : last + 1], fits[first : last + 1], strict=True) if fit]


def _is_cross(cell: str) -> bool:
    return parse_tick(cell) is Tick.YES and (cell in "xX" or not cell.isalpha())


def _is_mark(label: str, cell: str) -> bool:
    return parse_mark(cell, label) is not None


def _is_row_counter(cells: list[str], columns: int, rows: int) -> bool:
    """Return whether a column only counts the rows: 1, 2, 3 and so on.

    That is uncertain for a few rows, since places or grades can be in this order by chance. So there have to be more
    rows than ``columns``, the number of columns, and most of all ``rows`` have to be numbered.
    """
    numbers = [parse_number(cell) for cell in cells]
    first = numbers[0] if numbers else None
    return (
        first is not None
        and len(cells) > max(columns, 4, rows // 2)
        and numbers == [first + step for step in range(len(cells))]
    )


def _read_worded_answers(line: int, headings: list[str], group: ColumnGroup, cells: _Cells) -> list[TableQuestion]:
    """Combine columns that share a few answers in words, such as ``Very good``, into one question.

    Returns a list with that question, or an empty list if there are no such columns.

    line: the line number of the headings, for error messages.
    """
    by_column = {column: [normalize_words(cell) for cell in cells[column]] for column, _ in group.columns}
    related = [entry for entry in group.columns if _has_shared_answers(entry[0], by_column)]
    labels = {normalize_words(label) for _, label in group.columns}
    if len(group.columns) > 1 and (group.question or labels & set(chain(*by_column.values()))):
        # If headings occur among the answers, the first row is a ballot.
        related = [*group.columns]
    answers = Counter(chain(*(by_column[column] for column, _ in related)))
    for entry in group.columns:
        # One candidate may have a grade that no other has.
        if entry not in related and by_column[entry[0]] and answers and rank_grades(answers) is not None:
            combined = answers + Counter(by_column[entry[0]])
            if (order := rank_grades(combined)) is not None and all(word in order for word in by_column[entry[0]]):
                related = [other for other in group.columns if other in related or other == entry]
                answers = combined
    total = answers.total()
    if len(related) < 2 or not answers or (group.question and len(answers) * 2 > total):
        return []
    if (order := rank_grades(answers)) is not None:
        scale = list_scale_words(order)
        for column, label in group.columns:
            if (
                (column, label) not in related
                and by_column[column]
                and _is_true_for_most(by_column[column], scale.__contains__)
            ):
                message = (
                    f"the grades under '{shorten_text(label)}', such as '{shorten_text(cells[column][0])}', are in other words than those beside them. "
                    "Use the same word for each grade everywhere."
                )
                return [
                    TableQuestion(group.question, related, 1, partial(_raise_unreadable, line, "table.mark", message))
                ]
        # A candidate may have no grades.
        names = tuple(label for _, label in related)
        return [
            TableQuestion(group.question, related, 1, partial(read_worded_grades, names, order, title=group.question))
        ]
    if group.question:
        names = tuple(label for _, label in related)
        return [TableQuestion(group.question, related, 2, partial(read_marks, names, title="", wanted=None))]
    listed = ", ".join(f"'{shorten_text(headings[column])}'" for column, _ in related[:MAX_SHOWN])
    first = shorten_text(next(cell for column, _ in related for cell in cells[column]))
    message = (
        f"the columns {listed} have the same answers, such as '{first}'. If these are names in order of preference, write 'First "
        "choice', 'Second choice' and so on above them. If they are grades, replace them with numbers. If each column is a "
        "separate question, delete the others."
    )
    return [TableQuestion("", related, 2, partial(_raise_unreadable, line, "table.alike", message))]


def _has_shared_answers(column: int, by_column: Mapping[int, Sequence[str]]) -> bool:
    """Return whether more than a quarter of the answers in a spreadsheet's column also occur in other columns.

    This suggests that they belong to one question, as when each has grades such as ``Very good`` for one candidate.

    by_column: column -> its answers.
    """
    others = set(chain(*(answers for other, answers in by_column.items() if other != column)))
    return sum(answer in others for answer in by_column[column]) * 4 > len(by_column[column])


def _raise_unreadable(line: int, rule: str, message: str, _: Sequence[BallotRow]) -> NoReturn:
    raise_file_error(line, rule, message)


def _has_repeated_names(names: list[str]) -> bool:
    """Return whether at least a quarter of ``names`` repeat an earlier one, as candidates in votes do."""
    return len({name.casefold() for name in names}) * 4 <= len(names) * 3


def _find_name_lists(line: int, column: _Column, cells: list[str], ballots: BallotKind | None) -> list[TableQuestion]:
    """Interpret a column as a question whose cells list each voter's candidates, such as ``Ann; Bo``.

    Returns a list with that question, or an empty list if most cells are web addresses. The question gets the highest
    ``doubt``, so the user has to select it, if it asks for remarks, or its answers have no letters or do not recur.

    line: the line number of the headings, for error messages.
    ballots: the type of ballots, if the user has specified it.
    """
    if not cells or _is_true_for_most(cells, _WEB_ADDRESS.fullmatch):
        return []
    cells = normalize_arrows(cells)
    separator = find_separator(cells)
    names = [split_names(cell, separator) for cell in cells]
    all_names = [name for row in names for name in row]
    if not separator and _has_several_ticks(cells):
        all_names = [name for cell in cells for name in split_names(cell, ",")]
    has_letters = _is_true_for_most(cells, lambda cell: any(map(str.isalpha, cell)))
    looks_like_votes = has_letters and (_is_ranking(cells) or _has_repeated_names(all_names))
    if not looks_like_votes or _is_remarks_heading(column[1]):
        doubt = 3
    elif any(len(row) > 1 for row in names):
        doubt = 1
    else:
        doubt = 2
    if {name.casefold() for name in split_names(column[1], separator)} <= {name.casefold() for name in all_names}:
        message = (
            f"'{shorten_text(column[1])}' seems to be a vote, not a heading; write a heading above it, such as 'Who?'."
        )
        return [TableQuestion(column[1], [column], doubt, partial(_raise_unreadable, line, "table.heading", message))]
    read_votes = partial(read_name_lists, title=column[1], wanted=ballots)
    return [TableQuestion(column[1], [column], doubt, read_votes, has_lists=True)]


def _format_titles(titles: list[str]) -> list[str]:
    """Quote and shorten the titles of questions for an error message.

    Long titles that begin alike are shortened at the start instead of the end, so that they can be told apart.
    """
    prefixes = Counter(map(shorten_text, titles))
    return [
        f"'{shorten_text(title) if prefixes[shorten_text(title)] == 1 or len(title) < 41 else '…' + shorten_text(title[-39:])}'"
        for title in titles
    ]


def choose_question(heading: Row, candidates: list[TableQuestion], question: str | None) -> TableQuestion:
    """Choose which question in a table of votes to count: the one that was recognized with the least doubt.

    If the user named a question, only those whose headings match are considered.

    Raises `Malformed` if none matches, or if several are equally likely.

    heading: the row of column headings.
    candidates: all questions of the table.
    question: a part of the wanted question's headings, if the user gave one.
    """
    line, headings = heading
    if question is not None:
        wanted = normalize_words(question)
        # The full title of one question can be the beginning of others.
        candidates = [entry for entry in candidates if normalize_words(entry.title) == wanted] or candidates
        matches = [[wanted in normalize_words(headings[column]) for column, _ in entry.columns] for entry in candidates]
        # If the name fits only one column of several, that one is meant.
        full_matches = [entry for entry, fits in zip(candidates, matches, strict=True) if all(fits)]
        candidates = full_matches or [entry for entry, fits in zip(candidates, matches, strict=True) if any(fits)]
        if not candidates:
            raise_file_error(
                line,
                "table.question",
                f"no columns with votes have '{shorten_text(question)}' in their headings; copy the text from the heading.",
            )
    lowest_doubt = min(entry.doubt for entry in candidates)
    best = [entry for entry in candidates if entry.doubt == lowest_doubt]
    if len(best) > 1:
        titles = _format_titles([entry.title or headings[entry.columns[0][0]] for entry in best])
        more = f" and {len(titles) - MAX_SHOWN} more" if len(titles) > MAX_SHOWN else ""
        raise_file_error(
            line,
            "table.question",
            f"there are several questions: {', '.join(titles[:MAX_SHOWN])}{more}. To count one, add a part of its heading: "
            "--question TEXT.",
        )
    return best[0]
