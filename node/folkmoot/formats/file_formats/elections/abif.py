"""Read ABIF, the Aggregated Ballot Information Format, which has one line for all equal votes.

The format is described at https://electowiki.org/wiki/ABIF and implemented by abiftool::

    {"title": "Who keeps the books?"}
    {"max_rating": 5}
    =iris:[Iris Holm]        # a short name for the votes, and the full name
    27:iris>paul=[Vera L.]   # 27 people: iris, then two equals, one of whom is not listed above
    26:iris/5,paul/2         # grades; a ranking can have them too: iris/5>paul/2
    3:                       # blank votes

`moot ballot votes` writes this format.
"""

from __future__ import annotations

import json
import re
from collections.abc import Sequence
from math import ceil
from typing import NamedTuple

from folkmoot.support.text_files import parse_number, raise_file_error, shorten_text
from folkmoot_protocol.counting.elections import (
    ApprovalElection,
    Election,
    RankedElection,
    Ranking,
    ScoreElection,
    Weight,
)
from folkmoot_protocol.errors import Malformed

from .election_file import MAX_CANDIDATES, ElectionFile

_METADATA_LINE = re.compile(r"""\{\s*["']?\s*([\w ]+?)\s*["']?\s*:\s*(.*?)\s*\}""")
_CANDIDATE_LINE = re.compile(r"""=\s*(?:\[([^\]]*)\]|"([^"]*)"|([^:\["]*?))\s*:\s*(.*)""")
_VOTE_LINE = re.compile(r"(\d{1,15})\s*:(.*)", re.ASCII)
_RANKED_NAME = re.compile(r"""\s*(?:\[([^\]]*)\]|"([^"]*)"|([^\s>=,/\[\]"][^>=,/\[\]"]*))\s*(?:/\s*([^\s>=,/]+)\s*)?""")
_FIRST_LINE = re.compile(r"""\{\s*["']?\w+["']?\s*:|=[^:]+:|\d+\s*:\s*[^\d\s{].*[>=/]""")


class _RankedName(NamedTuple):
    """One candidate in a line of an ABIF file, such as `iris/5>` in `26:iris/5>paul/2`.

    grade: the number after the slash, or None.
    sign: the separator after the candidate: `>`, `=` or `,`. Empty for the last one.
    """

    name: str
    grade: Weight | None
    sign: str


def is_abif(lines: Sequence[str]) -> bool:
    """Return whether a text begins like an ABIF file, whatever its name is."""
    first = next((line for line in map(str.strip, lines) if line and not line.startswith("#")), "")
    return _FIRST_LINE.match(first) is not None


def read_abif(lines: list[str]) -> ElectionFile:
    """Return the election in an ``.abif`` file. Raises `Malformed` with the line that cannot be read."""
    metadata: dict[str, str] = {}
    full_names: dict[str, str] = {}
    votes: list[tuple[int, int, list[_RankedName]]] = []
    for number, line in enumerate(lines, 1):
        line = line.strip()
        if not line or line.startswith("#"):
            continue
        if line.startswith("{") and (match := _METADATA_LINE.fullmatch(line)):
            metadata[match[1].casefold()] = _unquote(match[2])
        elif line.startswith("=") and (match := _CANDIDATE_LINE.fullmatch(line)):
            _add_candidate(number, full_names, (match[1] or match[2] or match[3] or "").strip(), match[4])
        elif match := _VOTE_LINE.fullmatch(line):
            votes.append((number, int(match[1]), _parse_vote(number, match[2].partition("#")[0])))
        else:
            raise_file_error(
                number,
                "abif.line",
                f"'{shorten_text(line)}' is not a vote. Write the number of people who voted like this, a colon and the names, such as 27:Ann>Bo=Cy.",
            )
    if not votes:
        raise Malformed("abif.votes", "The file has no votes. Write one on each line, such as 27:Ann>Bo=Cy.")
    return _build_election_file(metadata.get("title", ""), metadata, full_names, votes)


def _unquote(text: str) -> str:
    """Return a value without its quotation marks. abiftool writes JSON, but people do not always."""
    try:
        return str(json.loads(text)) if text.startswith('"') else text.strip("'")
    except ValueError:
        return text.strip('"')


def _add_candidate(number: int, full_names: dict[str, str], token: str, text: str) -> None:
    name = text.strip().removeprefix("[").removesuffix("]").strip() or token
    if not token or full_names.get(token, name) != name:
        raise_file_error(
            number,
            "abif.candidate",
            f"'{shorten_text(token)}' is defined twice, or has no name. Write each one once: =ann:[Ann].",
        )
    full_names[token] = name


def _parse_vote(number: int, text: str) -> list[_RankedName]:
    entries: list[_RankedName] = []
    position = 0
    while text[position:].strip():
        match = _RANKED_NAME.match(text, position)
        sign = text[match.end() : match.end() + 1] if match else ""
        if match is None or sign not in ("", ">", "=", ","):
            raise_file_error(
                number,
                "abif.vote",
                f"'{shorten_text(text[position:].strip())}' is not a name. Put names with special characters in brackets, such as [Ann, the elder].",
            )
        grade = parse_number(match[4]) if match[4] else None
        if match[4] and grade is None:
            raise_file_error(
                number,
                "abif.grade",
                f"'{shorten_text(match[4])}' is not a grade. Write a number of 0 or more, such as Ann/5.",
            )
        entries.append(_RankedName(next(name for name in match.groups()[:3] if name is not None).strip(), grade, sign))
        position = match.end() + len(sign)
        if sign and not text[position:].strip():
            raise_file_error(
                number, "abif.vote", f"a name is missing after the last {sign}; add it, or leave out the sign."
            )
    signs = {entry.sign for entry in entries[:-1]}
    if "," in signs and not any(entry.grade is not None for entry in entries):
        raise_file_error(
            number, "abif.comma", "commas do not show who is preferred. Write > between places and = between equals."
        )
    if "," in signs and len(signs) > 1:
        raise_file_error(number, "abif.comma", "there are commas and other signs between the names. Use only > and =.")
    return entries


def _build_election_file(
    title: str, metadata: dict[str, str], full_names: dict[str, str], votes: list[tuple[int, int, list[_RankedName]]]
) -> ElectionFile:
    tokens = [*full_names]
    index = {token: candidate for candidate, token in enumerate(tokens)}
    # Some files use the full name in a vote although there is a short one.
    by_full_name = {name: index[token] for token, name in full_names.items() if [*full_names.values()].count(name) == 1}
    for number, _, entries in votes:
        for entry in entries:
            if entry.name not in index:
                index[entry.name] = by_full_name.get(entry.name, len(tokens))
                if index[entry.name] == len(tokens):
                    tokens.append(entry.name)
            if len(tokens) > MAX_CANDIDATES:
                raise_file_error(
                    number, "abif.candidates", f"more than {MAX_CANDIDATES} names; check that this is an election."
                )
    if not tokens:
        raise Malformed("abif.candidates", "The votes name no one. Check that the file is complete.")
    names = tuple(full_names.get(token, token) for token in tokens)
    ranked: list[tuple[Weight, Ranking]] = []
    graded: list[tuple[Weight, tuple[Weight | None, ...]]] = []
    for number, count, entries in votes:
        candidates = [index[entry.name] for entry in entries]
        if len(set(candidates)) < len(candidates):
            raise_file_error(number, "abif.twice", "the vote names someone twice. Name each candidate at most once.")
        ranked.append((count, _build_ranking(candidates, entries)))
        grades: list[Weight | None] = [None] * len(names)
        for candidate, entry in zip(candidates, entries, strict=True):
            grades[candidate] = entry.grade
        graded.append((count, tuple(grades)))
    elections: list[Election] = [RankedElection(names, tuple(ranked), title=title)]
    all_grades = [grade for _, grades in graded for grade in grades if grade is not None]
    if all_grades:
        max_rating = parse_number(metadata.get("max_rating", ""))
        score = ScoreElection(names, tuple(graded), max(1, ceil(max(all_grades)), ceil(max_rating or 0)), title=title)
        # A file with > or = is primarily a ranking. Otherwise the grades are the vote, so that election comes first.
        is_ranked = any(entry.sign in (">", "=") for _, _, entries in votes for entry in entries)
        elections.insert(len(elections) if is_ranked else 0, score)
        if set(all_grades) <= {0, 1} and (max_rating or 1) == 1:
            approvals = tuple(
                (count, frozenset(c for c, grade in enumerate(grades) if grade)) for count, grades in graded
            )
            elections.insert(0, ApprovalElection(names, approvals, title=title))
    return ElectionFile("abif", tuple(elections))


def _build_ranking(numbers: list[int], names: list[_RankedName]) -> Ranking:
    """Return the ranking in one vote of an ABIF file, such as `iris>paul=vera`, as tiers of tied candidates.

    If the vote has commas, as in `iris/5,paul/2`, the grades after the slashes decide, the highest first. Candidates
    without a grade are then left out, which puts them last.

    numbers: the candidate's number for each of ``names``.
    """
    if any(entry.sign == "," for entry in names):
        grades = sorted({entry.grade for entry in names if entry.grade is not None}, reverse=True)
        return tuple(
            tuple(number for number, entry in zip(numbers, names, strict=True) if entry.grade == grade)
            for grade in grades
        )
    tiers: list[list[int]] = [[]]
    for number, entry in zip(numbers, names, strict=True):
        tiers[-1].append(number)
        if entry.sign == ">":
            tiers.append([])
    return tuple(tuple(tier) for tier in tiers if tier)
