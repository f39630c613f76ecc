"""Read PrefLib files: ``.soc .soi .toc .toi`` (orders, strict or with ties, complete or not) and ``.cat``.

The format is described at https://www.preflib.org/format. There is a header of ``# KEY: value`` lines, then ``count:
3,{1,2},4`` with candidates from 1, or from 0 as some programs write them. Files from before 2022 have the number of
candidates, ``number,name`` for each, ``voters,sum,unique`` and ``count,3,{1,2},4``.
"""

from __future__ import annotations

import re

from folkmoot.support.text_files import parse_whole_number, raise_file_error, shorten_text
from folkmoot_protocol.counting.elections import ApprovalElection, Election, RankedElection, Ranking, ScoreElection

from .election_file import MAX_CANDIDATES, ElectionFile

_HEADER_LINE = re.compile(r"#\s*([^:]+?)\s*:\s*(.*)")
_NAME = re.compile(r"(ALTERNATIVE|CATEGORY) NAME (\d{1,6})", re.IGNORECASE)
_CANDIDATE_ZERO = re.compile(r"[:,{]\s*0\s*(?:[,}]|$)")
_TIER = re.compile(r"\s*(?:\{([\d\s,]*)\}|(\d+))\s*(,|$)", re.ASCII)


def read_preflib(lines: list[str], *, categories: bool = False) -> ElectionFile:
    """Return the election in a PrefLib file. ``categories`` is true for a ``.cat`` file.

    The categories of a ``.cat`` file are used as grades, the first being the best; two categories are an approval
    ballot. Raises `Malformed` with the line that cannot be read.
    """
    number = next((number for number, line in enumerate(lines, 1) if line.strip()), 1)
    if lines[number - 1].lstrip().startswith("#"):
        header = _read_new_header(lines, number)
        separator = ":"
    elif parse_whole_number(lines[number - 1].strip()) is not None:
        header = _read_old_header(lines, number)
        separator = ","
    else:
        raise_file_error(
            number,
            "preflib.header",
            "a PrefLib file starts with '# FILE NAME: ...', or in the old form with the number of candidates.",
        )
    ballots: list[tuple[int, Ranking]] = []
    cache: dict[str, Ranking] = {}
    for number in range(header.end, len(lines) + 1):
        line = lines[number - 1].strip()
        if not line or line.startswith("#"):
            continue
        count, has_separator, order = line.partition(separator)
        weight = parse_whole_number(count.strip())
        if weight is None or not has_separator:
            raise_file_error(
                number, "preflib.ballot", f"expected a count and an order, such as 12{separator} 3,{{1,2}},4."
            )
        ranking = cache.get(order)
        if ranking is None:
            ranking = cache[order] = _parse_order(number, order, header, empty_tiers=categories)
        ballots.append((weight, ranking))
    if not ballots:
        raise_file_error(len(lines), "preflib.ballots", "the file has no ballots; check that it was copied completely.")
    notes: tuple[str, ...] = ()
    total = sum(weight for weight, _ in ballots)
    if header.voters is not None and header.voters != total:
        notes = (f"The header says {header.voters} voters, the ballots are {total}; the ballots were counted.",)
    if categories:
        return ElectionFile("cat", _build_graded_elections(header, ballots), notes=notes)
    election = RankedElection(header.names, tuple(ballots), title=header.title)
    return ElectionFile("preflib", (election,), notes=notes)


class _Header:
    """The header of a PrefLib file.

    names: the candidates.
    voters: the number of voters, if the file states it.
    end: the line of the first ballot.
    grades: the number of categories in a ``.cat`` file.
    first: the number that the file gives to the first candidate.
    """

    def __init__(
        self, names: tuple[str, ...], voters: int | None, end: int, title: str = "", grades: int = 0, first: int = 1
    ) -> None:
        self.names = names
        self.voters = voters
        self.end = end
        self.title = title
        self.grades = grades
        self.first = first


def _read_new_header(lines: list[str], start: int) -> _Header:
    names: dict[int, str] = {}
    numbers: dict[str, int] = {}
    title = ""
    grades = 0
    number = start
    for number in range(start, len(lines) + 1):
        line = lines[number - 1].strip()
        if line and not line.startswith("#"):
            break
        match = _HEADER_LINE.fullmatch(line)
        if match is None:
            continue
        key = match[1].upper()
        value = match[2].strip()
        if name_match := _NAME.fullmatch(key):
            index = int(name_match[2])
            if name_match[1] == "CATEGORY":
                grades = max(grades, index)
            elif index > MAX_CANDIDATES:
                raise_file_error(
                    number,
                    "preflib.name",
                    f"there cannot be a candidate {index}; their numbers go from 1 to {MAX_CANDIDATES}.",
                )
            elif index in names:
                raise_file_error(number, "preflib.name", f"candidate {index} is named twice; name each once.")
            else:
                names[index] = value or f"Candidate {index}"
        elif key in ("NUMBER ALTERNATIVES", "NUMBER VOTERS", "NUMBER CATEGORIES"):
            amount = parse_whole_number(value)
            if amount is None:
                raise_file_error(
                    number, "preflib.header", f"'{shorten_text(value)}' is not a number; write one after {key}."
                )
            numbers[key] = amount
        elif key == "TITLE":
            title = value
    if names:
        starts_at_zero = 0 in names
    else:
        starts_at_zero = any(_CANDIDATE_ZERO.search(line) for line in lines[number - 1 :])
    first = 0 if starts_at_zero else 1
    last = max(names, default=0)
    count = numbers.get("NUMBER ALTERNATIVES", last + 1 - first)
    if not 1 <= count <= MAX_CANDIDATES:
        raise_file_error(
            number, "preflib.header", f"{count} candidates in the header; there must be 1 to {MAX_CANDIDATES}."
        )
    if last >= first + count:
        numbered = " and they are numbered from 0" if first == 0 else ""
        raise_file_error(
            number,
            "preflib.name",
            f"candidate {last} has a name, but NUMBER ALTERNATIVES says {count}{numbered}; correct one of them.",
        )
    candidates = tuple(names.get(c, f"Candidate {c}") for c in range(first, first + count))
    categories = max(grades, numbers.get("NUMBER CATEGORIES", 0))
    return _Header(candidates, numbers.get("NUMBER VOTERS"), number, title, categories, first)


def _read_old_header(lines: list[str], start: int) -> _Header:
    count = parse_whole_number(lines[start - 1].strip()) or 0
    if not 1 <= count <= MAX_CANDIDATES:
        raise_file_error(start, "preflib.header", f"{count} candidates; there must be 1 to {MAX_CANDIDATES}.")
    if len(lines) < start + count + 1:
        raise_file_error(
            len(lines), "preflib.name", f"the file ends before all {count} candidates are named; copy it completely."
        )
    names: list[str] = []
    first = 0 if parse_whole_number(lines[start].partition(",")[0].strip()) == 0 else 1
    for index in range(first, first + count):
        number = start + 1 + index - first
        raw_index, comma, name = lines[number - 1].partition(",")
        if not comma or parse_whole_number(raw_index.strip()) != index:
            raise_file_error(number, "preflib.name", f"expected candidate {index} as {index},NAME.")
        names.append(name.strip() or f"Candidate {index}")
    number = start + count + 1
    totals = [parse_whole_number(part.strip()) for part in lines[number - 1].split(",")]
    if len(totals) != 3 or totals[0] is None:
        raise_file_error(
            number, "preflib.totals", "expected three numbers: the voters, the sum of the counts, the different orders."
        )
    return _Header(tuple(names), totals[0], number + 1, first=first)


def _parse_order(number: int, text: str, header: _Header, *, empty_tiers: bool) -> Ranking:
    """Parse a ranking such as `3,{1,2},4` into tiers of tied candidates, renumbered from 0.

    number: the line number, for error messages.
    empty_tiers: whether `{}` counts as a tier, as in a file whose tiers are categories.
    """
    tiers: list[tuple[int, ...]] = []
    seen: set[int] = set()
    position = 0
    first = header.first
    last = header.first + len(header.names) - 1
    text = text.strip()
    while position < len(text):
        match = _TIER.match(text, position)
        if match is None:
            raise_file_error(
                number,
                "preflib.order",
                f"'{shorten_text(text[position : position + 20])}' is not part of an order; write the candidates' numbers with commas, "
                "and tied ones in braces.",
            )
        position = match.end()
        tier: list[int] = []
        for part in (match[1] if match[2] is None else match[2]).split(","):
            if not part.strip():
                continue
            candidate = parse_whole_number(part.strip())
            if candidate is None or not first <= candidate <= last:
                raise_file_error(
                    number,
                    "preflib.candidate",
                    f"there is no candidate {shorten_text(part.strip())}; their numbers go from {first} to {last}.",
                )
            if candidate in seen:
                raise_file_error(
                    number, "preflib.twice", f"the order names candidate {candidate} twice; name each at most once."
                )
            seen.add(candidate)
            tier.append(candidate - first)
        if tier or empty_tiers:
            tiers.append(tuple(tier))
    return tuple(tiers)


def _build_graded_elections(header: _Header, ballots: list[tuple[int, Ranking]]) -> tuple[Election, ...]:
    categories = max(2, header.grades, *(len(ranking) for _, ranking in ballots))
    graded: list[tuple[int, tuple[int | None, ...]]] = []
    for weight, ranking in ballots:
        grades: list[int | None] = [None] * len(header.names)
        for place, tier in enumerate(ranking):
            for candidate in tier:
                grades[candidate] = categories - 1 - place
        graded.append((weight, tuple(grades)))
    score = ScoreElection(header.names, tuple(graded), categories - 1, title=header.title)
    if categories > 2:
        return (score,)
    approvals = tuple((weight, frozenset(ranking[0] if ranking else ())) for weight, ranking in ballots)
    return (ApprovalElection(header.names, approvals, title=header.title), score)
