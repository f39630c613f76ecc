"""Read ballots whose cells have the names of candidates: one column for each place, or one cell with several names."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Sequence
from itertools import pairwise

from folkmoot.support.text_files import raise_file_error, shorten_text
from folkmoot_protocol.counting.elections import ApprovalElection, Election, RankedElection, Ranking, Weight

from ..election_file import cut_at_gaps, skip_gaps
from .candidate_names import CandidateNames
from .cell_marks import BallotKind, BallotRow, TableBallots
from .comma_lists import (
    SEPARATOR_SIGNS,
    Separator,
    UnclearSign,
    check_punctuation,
    check_separator,
    shows_lists,
    split_at_commas,
    split_comma_lists,
)
from .none_of_the_above import remove_empty_choices
from .yes_no_words import Tick, is_blank, is_overvote, parse_tick

_ARROW = re.compile(r"\s*(?:[-=]+>|[→⇒➔➜»])\s*")
_ORDER_WORD = re.compile(r",?\s(?:and\s)?(?:then|dann|puis|luego|después|sonra|ثم)\s", re.IGNORECASE)
_EQUALITY_SIGN = re.compile(r"[/=&+\n]")
"""The signs that people write between two names that share a place."""
_SEPARATORS = (">", ";", "\n", "|", ",", "/")
_LIST_SIGN = re.compile(r"[;,\n]")
_FORM_SEMICOLON = re.compile(r";\S")
"""A semicolon that no one types between two names: without a space after it."""
_SENTENCE_SEMICOLON = re.compile(r"[A-Z][^;]*; [a-z]")
_OTHER_SEPARATOR = re.compile(r"[;\n|]")
_SIGNS_IN_NAMES = {">": re.compile(f"{_ARROW.pattern}|>"), "|": re.compile(r"\|"), "/": re.compile("/")}
"""The separators, besides the comma, that also occur within names."""
_SIGN_OF_NUMBER = re.compile(r"(?<=\d)/(?=\d)|^>|(?<=[,;]) ?>(?=\W{0,3}\d)")
"""A sign that does not separate names, as in ``9/1/2027`` and ``> €50``."""
_NUMBER_PREFIX = re.compile(r"(\d{1,3})(?![.:]\d)[.):] *(?=\S)")
_NUMBER_IN_LIST = re.compile(rf"(?<![^\s>;|,/]){_NUMBER_PREFIX.pattern}")
_NUMBERED_NAME = re.compile(r"(?:^|(?<=\s))(\d{1,2})[.):]\s*(?=[^\s\d])")


def read_place_columns(places: Sequence[int], votes: Sequence[BallotRow], title: str) -> TableBallots:
    """Read ranked ballots from a table with one column for each rank, such as "First choice", and names in the cells.

    Two names in one cell share the rank. A rank is skipped if its cell is empty, or names a candidate who already has a
    better one. A ballot ends at an overvote, where the voter marked too many candidates.

    places: the rank that each column stands for.
    """
    order = [column for _, column in sorted((place, column) for column, place in enumerate(places))]
    votes, notes = remove_empty_choices(votes, order)
    single_names = {cell.casefold() for vote in votes for cell in vote.cells if not re.search("[,;]", cell)}
    rows = [[_split_shared_place(vote.cells[column], single_names) for column in order] for vote in votes]
    names = CandidateNames(
        (vote.line, name) for vote, row in zip(votes, rows, strict=True) for tier in row for name in tier
    )
    ballots: list[tuple[Weight, Ranking]] = []
    for vote, row in zip(votes, rows, strict=True):
        end = next((place for place, column in enumerate(order) if is_overvote(vote.cells[column])), len(row))
        ballots.append((vote.weight, _build_ranking([[names.get_number(name) for name in tier] for tier in row[:end]])))
    return _build_ranked_ballots(names.all, ballots, title, "rankings (a column for each place)")._replace(
        notes=(*notes, *names.notes)
    )


def _split_shared_place(cell: str, single_names: set[str]) -> list[str]:
    """Split a cell such as ``Ann, Bo`` into candidates who share a rank, or return it whole if it is one name.

    single_names: the casefolded names that fill a cell by themselves elsewhere. The cell is split only if all its parts
        are among them, or if it ends with a semicolon.
    """
    names = [name.strip() for name in _EQUALITY_SIGN.split(cell)]
    if len(names) < 2 or not all(name.casefold() in single_names for name in names):
        names = split_names(cell, ";" if ";" in cell else ",")
    return names if cell.endswith(";") or all(name.casefold() in single_names for name in names) else [cell]


def _build_ranking(row: list[list[int]]) -> Ranking:
    tiers: list[tuple[int, ...]] = []
    seen: set[int] = set()
    for candidates in row:
        tier = tuple(dict.fromkeys(number for number in candidates if number not in seen))
        seen.update(tier)
        tiers.append(tier)
    while tiers and not tiers[-1]:
        tiers.pop()
    return tuple(tiers)


def _build_ranked_ballots(
    names: tuple[str, ...], ballots: list[tuple[Weight, Ranking]], title: str, read_as: str
) -> TableBallots:
    election = RankedElection(names, skip_gaps(ballots), title=title)
    return TableBallots((election,), read_as, cut_at_gaps(election, ballots))


def normalize_arrows(cells: Sequence[str]) -> list[str]:
    """Replace ``Ann -> Bo`` and ``Ann, then Bo`` with ``Ann > Bo`` in each cell.

    Words such as ``then`` are only replaced if most cells contain one.
    """
    cells = [_ARROW.sub(" > ", cell) for cell in cells]
    if sum(_ORDER_WORD.search(cell) is not None for cell in cells) * 2 > len(cells):
        return [_ORDER_WORD.sub(" > ", cell) for cell in cells]
    return cells


def find_separator(cells: Sequence[str]) -> str:
    """Detect the character, such as `>` or `;`, that separates candidates' names in these cells. Empty if none does.

    It is the first of `_SEPARATORS` that at least half of the cells contain. Failing that, one cell is enough, except
    for a comma or a slash.
    """
    cells = [_SIGN_OF_NUMBER.sub("", cell) for cell in cells]
    for separator in _SEPARATORS:
        if sum(separator in cell for cell in cells) * 2 >= len(cells):
            return separator
    return next((separator for separator in _SEPARATORS[:-2] if any(separator in cell for cell in cells)), "")


def split_names(cell: str, separator: str, *, has_places: bool = True) -> list[str]:
    """Split a cell into names at ``separator``. A comma within brackets or a number belongs to the name.

    has_places: whether the numbers in ``1. Ann; 2. Bo`` are places, and not parts of the names.
    """
    if is_blank(cell):
        return []
    if not separator:
        return _split_numbered_line(cell) if has_places else [cell]
    parts = split_at_commas(cell) if separator == "," else cell.split(separator)
    names = [part.strip() for part in parts if part.strip()]
    return _sort_numbered_names(names) if has_places else names


def _has_places(cells: Sequence[str], wanted: BallotKind | None) -> bool:
    """Return whether the numbers before the names in a column are the voters' places, and not parts of the options."""
    lists = [numbered for cell in cells if (numbered := _list_numbered_names(cell))]
    entries = {entry for numbered in lists for entry in numbered}
    has_fixed_numbers = len(entries) in (len({number for number, _ in entries}), len({name for _, name in entries}))
    if all(len(numbered) == 1 for numbered in lists) or (has_fixed_numbers and wanted == "approvals"):
        return False
    has_first = [any(number == 1 for number, _ in numbered) for numbered in lists]
    if has_fixed_numbers or wanted == "approvals":
        return all(has_first)
    return sum(has_first) * 2 > len(lists)


def _list_numbered_names(cell: str) -> list[tuple[int, str]]:
    """Return the number and the casefolded name of each entry such as ``2. Bo``, whatever separates the entries."""
    _, *pieces = _NUMBER_IN_LIST.split(cell)
    names = [piece.strip(" " + "".join(_SEPARATORS)).casefold() for piece in pieces[1::2]]
    return list(zip(map(int, pieces[::2]), names, strict=True))


def _split_numbered_line(cell: str) -> list[str]:
    """Return the names in ``1. Ann 2. Bo``, which are only separated by their numbers. Any other cell is one name."""
    matches = [*_NUMBERED_NAME.finditer(cell)]
    if len(matches) < 2 or matches[0].start() or [int(match[1]) for match in matches] != [*range(1, len(matches) + 1)]:
        return [cell]
    ends = [*(match.start() for match in matches[1:]), len(cell)]
    return [cell[match.end() : end].strip() for match, end in zip(matches, ends, strict=True)]


def _sort_numbered_names(parts: list[str]) -> list[str]:
    """Return the names in ``1. Ann``, ``2. Bo`` in the order of their numbers, if all are numbered.

    parts: the names with their numbers.
    """
    numbered = [_NUMBER_PREFIX.match(part) for part in parts]
    places = [int(match[1]) for match in numbered if match]
    if len(parts) < 2 or sorted(places) != list(range(1, len(parts) + 1)):
        return parts
    names = [
        part.partition(match[0])[2] for _, part, match in sorted(zip(places, parts, numbered, strict=True)) if match
    ]
    # "1. Mai" and "2. Mai" are days.
    return names if len(set(names)) > 1 else parts


def read_name_lists(
    votes: Sequence[BallotRow], title: str, wanted: BallotKind | None, stated: Separator | None = None
) -> TableBallots:
    """Read ballots from a single column in which each cell lists a voter's candidates, such as ``Ann; Bo``.

    Raises `Malformed` if a separator may be part of a name.

    wanted: the type of ballots, if the user has specified it.
    stated: what separates the names, if the user has specified it.
    """
    votes, notes = remove_empty_choices(_unify_answers(votes))
    cells = normalize_arrows([vote.cells[0] for vote in votes])
    has_places = stated != "none" and _has_places(cells, wanted)
    try:
        separator = SEPARATOR_SIGNS[stated] if stated else _choose_separator(votes, wanted, has_places=has_places)
        if separator == ">":
            rows = [_split_ranking(cell, has_places=has_places) for cell in cells]
        elif stated:
            rows = [_split_as_stated(vote.cells[0], separator, has_places=has_places) for vote in votes]
        else:
            rows = _split_lists(votes, separator, wanted, has_places=has_places)
    except UnclearSign as unclear:
        unclear.refuse(cells)
    if has_places:
        rows = [_remove_only_place(row) for row in rows]
    if separator == ">" or not stated:
        _split_shared_places(rows, separator)
    numbered = [_NUMBERED_NAME.match(vote.cells[0]) for vote in votes if not is_blank(vote.cells[0])]
    if has_places and sum(match is not None for match in numbered) * 2 > len(numbered):
        # "1. Ann, 2. Bo" is an order, like "Ann > Bo".
        separator = ">"
    names = CandidateNames(
        (vote.line, name) for vote, row in zip(votes, rows, strict=True) for tier in row for name in tier
    )
    ballots = [
        (vote.weight, _build_ranking([[names.get_number(name) for name in tier] for tier in row]))
        for vote, row in zip(votes, rows, strict=True)
    ]
    return _build_listed_ballots(names, ballots, title, wanted, separator)._replace(notes=(*notes, *names.notes))


def _split_ranking(cell: str, *, has_places: bool) -> list[list[str]]:
    return [split_names(tier, "=", has_places=has_places) for tier in split_names(cell, ">", has_places=has_places)]


def _split_as_stated(cell: str, separator: str, *, has_places: bool) -> list[list[str]]:
    if separator == "," and cell.replace(",", "").isdecimal():
        return [[name] for name in cell.split(",") if name]  # Otherwise "1,5" would be a number.
    return [[name] for name in split_names(cell, separator, has_places=has_places)]


def _split_shared_places(rows: list[list[list[str]]], separator: str) -> None:
    """Split, in place, each entry such as ``Ann = Bo`` whose names other voters have chosen alone."""
    single_names = {row[0][0].casefold() for row in rows if [len(tier) for tier in row] == [1]}
    for row in rows:
        for tier in row:
            if len(tier) == 1 and (separator == ">" or "," not in tier[0]):
                tier[:] = _split_shared_place(tier[0], single_names)


def _remove_only_place(row: list[list[str]]) -> list[list[str]]:
    """Return the ballot ``1. Ann`` without its number, and any other ballot unchanged."""
    if [len(tier) for tier in row] != [1]:
        return row
    match = _NUMBER_PREFIX.match(row[0][0])
    return [[row[0][0][match.end() :]]] if match and int(match[1]) == 1 else row


def _choose_separator(votes: Sequence[BallotRow], wanted: BallotKind | None, *, has_places: bool) -> str:
    """Return the separator of a column. Raise `UnclearSign` if it may be part of a name; commas are checked later.

    A cell that ends with a semicolon declares its names. It does not show what separates those in other cells.
    """
    filled = [(vote.line, vote.cells[0]) for vote in votes if not is_blank(vote.cells[0])]
    cells = normalize_arrows([cell for _, cell in filled])
    declared = {name.strip() for _, cell in filled if cell.endswith(";") for name in cell.split(";")}
    rest = [(line, cell) for line, cell in filled if not cell.endswith(";") and cell not in declared]
    if wanted != "approvals" and find_separator(cells) == ">":
        is_usual = sum(">" in cell for cell in cells) * 2 >= len(cells)
        if is_usual or (wanted == "rankings" and not declared):
            if wanted != "rankings" and not has_places:
                _check_arrows(filled, cells)
            return ">"
    if not has_places:
        check_punctuation([*rest, *_list_saved_lists(filled)], ";")
        check_punctuation(rest, "\n")
    if not rest:
        return ";"
    separator = find_separator(normalize_arrows([cell for _, cell in rest]))
    signs = [separator, "|"] if separator == "," else [separator]
    without_slash = sum("/" not in _SIGN_OF_NUMBER.sub("", cell) for _, cell in rest)
    if declared and without_slash < len(rest) and without_slash * 2 <= len(filled):
        # Before the corrections, the slash may have been the separator.
        signs.append("/")
    for sign in signs:
        if sign in _SIGNS_IN_NAMES and not has_places:
            others = "[;,]" if sign == ">" and wanted == "approvals" else ";"
            check_separator(rest, _SIGNS_IN_NAMES[sign], is_doubtful=any(re.search(others, cell) for cell in cells))
    if declared and not separator:
        return ","
    return separator


def _list_saved_lists(filled: list[tuple[int, str]]) -> list[tuple[int, str]]:
    """Return the cells that end with a semicolon if a form wrote them, and none if the user may have corrected them."""
    closed = [(line, cell) for line, cell in filled if cell.endswith(";")]
    if any(_FORM_SEMICOLON.search(cell) for _, cell in closed):
        return closed
    # A form ends every cell in this way, and a user only those that were refused.
    is_saved = len(closed) == len(filled) and any(_SENTENCE_SEMICOLON.search(cell) for _, cell in closed)
    return closed if is_saved else []


def _check_arrows(filled: list[tuple[int, str]], cells: list[str]) -> None:
    """Raise `Malformed` if the arrows in a column may belong to options, such as the route ``Mill → Quay``.

    filled: the cells as they were written, each with the number of its line.
    cells: the same with ``>`` for each arrow.
    """
    pieces = [piece for cell in cells for piece in _LIST_SIGN.split(cell)]
    has_three_places = any(piece.count(">") > 1 for piece in pieces)
    # A route and the way back look like two rankings.
    may_be_routes = len(pieces) > len(cells) or any(_ARROW.search(cell) for _, cell in filled)
    if shows_lists(re.split("[>=]", piece) for piece in pieces) and (has_three_places or not may_be_routes):
        return
    line, example = next(entry for entry, cell in zip(filled, cells, strict=True) if ">" in cell)
    signs = {sign for _, cell in filled for sign in _LIST_SIGN.findall(cell)}
    options = [f"--separator {word}" for word, sign in SEPARATOR_SIGNS.items() if sign in signs]
    ticks = f" If cells list several such answers, add {' or '.join(options)}." if options else ""
    raise_file_error(
        line,
        "table.arrow",
        f"'{shorten_text(example)}' may be a ranking or not. If it is, add --ballots rankings. If each cell is one answer, add "
        f"--separator none.{ticks}",
    )


def _split_lists(
    votes: Sequence[BallotRow], separator: str, wanted: BallotKind | None, *, has_places: bool
) -> list[list[list[str]]]:
    """Return the names on each ballot, grouped by rank.

    Names between commas share a rank, unless commas are the column's separator. In a cell that ends with a semicolon,
    all commas belong to names.
    """
    cells = [(vote, _split_except_at_commas(vote.cells[0], separator, has_places=has_places)) for vote in votes]
    corrected = {text for vote, texts in cells if vote.cells[0].endswith(";") for text in texts}
    cells = [(vote, [vote.cells[0]] if vote.cells[0] in corrected else texts) for vote, texts in cells]
    is_usual = sum(";" in vote.cells[0] and not vote.cells[0].endswith(";") for vote in votes) * 2 > len(votes)
    declared = corrected | {text for _, texts in cells if is_usual and len(texts) > 1 for text in texts}
    names = split_comma_lists(
        [(vote.line, text) for vote, texts in cells for text in texts],
        declared,
        other_lists=[texts for vote, texts in cells if not vote.cells[0].endswith(";")],
    )
    rows = []
    for _, texts in cells:
        tiers = [names[text] for text in texts if names[text]]
        if separator == "," or (not separator and wanted == "rankings"):
            tiers = [[name] for tier in tiers for name in tier]
        rows.append(
            [[name for text in tier for name in split_names(text, "", has_places=has_places)] for tier in tiers]
        )
    return rows


def _split_except_at_commas(cell: str, separator: str, *, has_places: bool) -> list[str]:
    """Split a cell where a name certainly ends. That is only so at a comma if the names are numbered."""
    if cell.endswith(";"):
        return split_names(cell, ";", has_places=has_places)
    if has_places and not separator and len(split_at_commas(cell)) == len(_list_numbered_names(cell)):
        separator = ","
    if separator != ",":
        return split_names(cell, separator, has_places=has_places)
    if other := _OTHER_SEPARATOR.search(cell):
        return split_names(cell, other[0], has_places=has_places)
    names = split_names(cell, ",", has_places=has_places)
    has_lost_numbers = names != [part.strip() for part in split_at_commas(cell)]
    return names if has_lost_numbers or not names else [cell]


def _unify_answers(votes: Sequence[BallotRow]) -> Sequence[BallotRow]:
    """Return yes/no ballots with one spelling for each answer: ``Ja`` and ``yes`` become whichever is more frequent.

    The ballots are returned unchanged if a cell has any other kind of answer.
    """
    counts = Counter(vote.cells[0] for vote in votes if not is_blank(vote.cells[0]))
    spellings: dict[Tick, str] = {}
    for cell, _ in counts.most_common():
        answer = parse_tick(cell)
        if answer is None:
            return votes
        spellings.setdefault(answer, cell)
    return [
        vote._replace(cells=(spellings[answer] if (answer := parse_tick(vote.cells[0])) else vote.cells[0],))
        for vote in votes
    ]


def _build_listed_ballots(
    names: CandidateNames, ballots: list[tuple[Weight, Ranking]], title: str, wanted: BallotKind | None, separator: str
) -> TableBallots:
    """Return ballots that list names in one cell, such as ``Ann; Bo``, as rankings, as approvals, or as both.

    Both are returned if the cells do not show whether the order of the names matters.

    wanted: the type of ballots, if the user has named it.
    separator: the separator between names in a cell. With ``>`` they are rankings, unless approvals are wanted.
    """
    approved = tuple((weight, frozenset(n for tier in ranking for n in tier)) for weight, ranking in ballots)
    approval = ApprovalElection(names.all, approved, title=title)
    if wanted == "approvals":
        return TableBallots((approval,), "approvals (all names in a cell)")
    ranked = _build_ranked_ballots(names.all, ballots, title, "rankings (the first name in a cell is the best)")
    if wanted == "rankings" or separator == ">":
        return ranked
    orders = [[tier[0] for tier in ranking if tier] for _, ranking in ballots if ranking]
    if all(len(order) == 1 for order in orders):
        both: tuple[Election, ...] = (approval, *ranked.elections)
        has_lists = any(len(ticked) > 1 for _, ticked in approved)
        return TableBallots(both, "approvals (all names in a cell)" if has_lists else "one name for each voter")
    if all(len(order) == len(names.all) for order in orders):
        return ranked
    if _has_common_order(orders, len(names.all)):
        read_as = "approvals, because the names in all cells are in the same order (if the first is the best: --ballots rankings)"
        return TableBallots((approval,), read_as)
    read_as = "names in a cell, the best first (with a rule for approvals, all of them count equally)"
    return TableBallots((*ranked.elections, approval), read_as, ranked.until_gap)


def _has_common_order(orders: list[list[int]], count: int) -> bool:
    """Return whether all ballots name their candidates in the same order, as in forms that save ticked boxes.

    ``orders`` has the candidates' numbers for each ballot, and ``count`` is the number of candidates.
    """
    # A common order exists if the candidates can be sorted topologically.
    successors: list[set[int]] = [set() for _ in range(count)]
    for order in {tuple(order) for order in orders}:
        for first, second in pairwise(order):
            successors[first].add(second)
    in_degree = [0] * count
    for followers in successors:
        for number in followers:
            in_degree[number] += 1
    ready = [number for number in range(count) if not in_degree[number]]
    placed = 0
    while ready:
        placed += 1
        for number in successors[ready.pop()]:
            in_degree[number] -= 1
            if not in_degree[number]:
                ready.append(number)
    return placed == count
