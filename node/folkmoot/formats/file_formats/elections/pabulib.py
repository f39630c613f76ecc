"""Read Pabulib ``.pb`` files: participatory budgets, in three sections with fields separated by ``;``.

The format is described at https://pabulib.org/format. ``META`` has the budget and the type of the votes, ``PROJECTS``
an id and a cost for each project, ``VOTES`` a list of ids for each vote, separated by commas, with points beside it for
scoring and cumulative votes. Costs can have decimals, and are counted exactly. Projects with less support than
``min_project_score_threshold`` in ``META`` cannot be bought. Spreadsheets replace the ``;`` with commas or tabs, and
add commas at the ends of lines; such files are read too.
"""

from __future__ import annotations

import csv
import re
from collections.abc import Iterator
from math import ceil

from folkmoot.formats.parsing.typed_amounts import parse_money, suggest_money_format
from folkmoot.support.text_files import parse_number, parse_whole_number, raise_file_error, shorten_text
from folkmoot_protocol.counting.elections import (
    ApprovalElection,
    BudgetElection,
    Election,
    Project,
    RankedElection,
    ScoreElection,
    Support,
    Weight,
)
from folkmoot_protocol.errors import Malformed

from .election_file import MAX_CANDIDATES, ElectionFile

_SECTIONS = ("meta", "projects", "votes")
_VOTE_TYPES = ("approval", "choose-1", "ordinal", "cumulative", "scoring")

_THRESHOLD_KEY = "min_project_score_threshold"
_HEADER_SEPARATOR = re.compile(r'"?(?:key"?([;,\t])"?value|(?:project_id|voter_id)"?([;,\t]))', re.IGNORECASE)

_Row = tuple[int, dict[str, str]]


def is_pabulib(lines: list[str]) -> bool:
    """Return whether a table begins like a Pabulib file, whatever its name is."""
    first = next((line for line in lines if line.strip(' ;,\t"')), "")
    return first.strip(' ;,\t"').casefold() in _SECTIONS


def read_pabulib(lines: list[str]) -> ElectionFile:
    """Parse a Pabulib ``.pb`` file into a participatory budgeting election: the budget, the projects and the votes.

    Raises `Malformed` with the line that cannot be read.
    """
    meta, projects, votes = _read_sections(lines)
    budget = _read_budget(meta)
    kind = meta.get("vote_type", (0, ""))[1].strip().casefold()
    if kind not in _VOTE_TYPES:
        line = meta.get("vote_type", (1, ""))[0]
        raise_file_error(
            line,
            "pabulib.type",
            f"the vote_type in META is '{shorten_text(kind)}'; it must be one of {', '.join(_VOTE_TYPES)}.",
        )
    title = meta.get("description", (0, ""))[1]
    listed = tuple(_read_project(line, row) for line, row in projects)
    if not 1 <= len(listed) <= MAX_CANDIDATES:
        raise Malformed("pabulib.projects", f"{len(listed)} projects in PROJECTS; there must be 1 to {MAX_CANDIDATES}.")
    index: dict[str, int] = {}
    for (line, _), project in zip(projects, listed, strict=True):
        if project.id in index:
            raise_file_error(
                line, "pabulib.project", f"project {shorten_text(project.id)} is listed twice; give each its own id."
            )
        index[project.id] = len(index)
    choices = [_read_vote(line, row, index) for line, row in votes]
    vote_points = [_read_points(line, row, vote, kind) for (line, row), vote in zip(votes, choices, strict=True)]
    supports = [_build_support(vote, points) for vote, points in zip(choices, vote_points, strict=True)]
    unsupported = _find_unsupported(meta, listed, supports)
    bids = supports
    if unsupported:
        bids = [tuple(bid for bid in support if bid[0] not in unsupported) for support in supports]
    elections: list[Election] = [BudgetElection(listed, budget, tuple((1, bid) for bid in bids), title)]
    names = tuple(project.id for project in listed)
    if kind == "ordinal":
        elections.append(_build_ranked_election(names, choices, title))
    elif kind in ("cumulative", "scoring"):
        elections.append(_build_score_election(names, supports, title))
    else:
        elections.append(ApprovalElection(names, tuple((1, frozenset(vote)) for vote in choices), title=title))
    notes = _list_notes(meta, len(listed), votes)
    if too_expensive := [project for project in listed if project.cost > budget]:
        notes += (
            f"These projects cost more than the whole budget, so they cannot be bought: {_format_project_ids(too_expensive)}.",
        )
    if unsupported:
        notes += (_note_unsupported(meta, [listed[number] for number in sorted(unsupported)]),)
    return ElectionFile("pabulib", tuple(elections), notes=notes)


def _read_sections(lines: list[str]) -> tuple[dict[str, tuple[int, str]], list[_Row], list[_Row]]:
    meta: dict[str, tuple[int, str]] = {}
    tables: dict[str, list[_Row]] = {"projects": [], "votes": []}
    section = ""
    header: list[str] | None = None
    seen: list[str] = []
    for number, row in _parse_numbered_rows(lines):
        fields = [value.strip() for value in row]
        if not any(fields):
            continue
        word = fields[0].casefold()
        if word in _SECTIONS and not any(fields[1:]):
            if word in seen:
                raise_file_error(
                    number,
                    "pabulib.section",
                    f"there is a second section {word.upper()}; put all of its lines into one.",
                )
            section = word
            header = None
            seen.append(word)
        elif section == "meta":
            # Some published files omit the line key;value.
            if header is None and [value.casefold() for value in fields[:2]] == ["key", "value"]:
                header = fields
            elif len(fields) < 2:
                raise_file_error(
                    number, "pabulib.meta", "a line of META needs a key and a value, such as budget;50000."
                )
            else:
                meta[fields[0].casefold()] = (number, fields[1])
        elif not section:
            raise_file_error(
                number, "pabulib.section", "a Pabulib file starts with the line META, but this one does not."
            )
        elif header is None:
            header = [value.casefold() for value in fields]
            _check_header(number, section, header)
        else:
            if section == "votes" and any(fields[len(header) :]):
                raise_file_error(
                    number,
                    "pabulib.row",
                    "the line has more fields than VOTES has columns; put commas between the projects of a vote.",
                )
            tables[section].append((number, dict(zip(header, fields, strict=False))))
    for word in _SECTIONS:
        if word not in seen:
            raise Malformed(
                "pabulib.section",
                f"The section {word.upper()} is missing; check that the file is complete, and that all quotation marks are closed.",
            )
    return meta, tables["projects"], tables["votes"]


def _parse_numbered_rows(lines: list[str]) -> Iterator[tuple[int, list[str]]]:
    """Split the lines of a Pabulib file into CSV rows, and yield each as `(number of its first line, fields)`.

    A field in quotation marks can have several lines.
    """
    lines_read = 0

    def feed_lines() -> Iterator[str]:
        nonlocal lines_read
        for line in lines:
            lines_read += 1
            yield line.rstrip(",") + "\n"

    match = next(filter(None, map(_HEADER_SEPARATOR.match, lines)), None)
    rows = csv.reader(feed_lines(), delimiter=(match[1] or match[2]) if match else ";")
    while True:
        start = lines_read + 1
        try:
            row = next(rows)
        except StopIteration:
            return
        except csv.Error as error:
            raise_file_error(
                start, "pabulib.row", f"the line cannot be split into fields ({error}); close its quotation marks."
            )
        yield start, row


def _check_header(number: int, section: str, header: list[str]) -> None:
    for name in ("project_id", "cost") if section == "projects" else ("vote",):
        if name not in header:
            raise_file_error(
                number,
                "pabulib.header",
                f"the first line of {section.upper()} must name its columns; {name} is missing.",
            )


def _read_budget(meta: dict[str, tuple[int, str]]) -> Weight:
    line, text = meta.get("budget", (1, ""))
    budget = parse_money(text)
    if budget is None:
        advice = suggest_money_format(text, "an amount of money such as budget;50000")
        raise_file_error(line, "pabulib.budget", f"the budget in META is '{shorten_text(text)}'; write {advice}.")
    return budget


def _find_unsupported(
    meta: dict[str, tuple[int, str]], projects: tuple[Project, ...], supports: list[Support]
) -> frozenset[int]:
    """Return the projects that have less support than META requires, in votes or in points if votes have them.

    meta: the fields of META: name -> line number and value.
    supports: the projects that each vote supports, with their points.
    """
    line, text = meta.get(_THRESHOLD_KEY, (0, ""))
    if not text:
        return frozenset()
    minimum = parse_number("".join(text.split()))
    if minimum is None:
        raise_file_error(
            line,
            "pabulib.threshold",
            f"the {_THRESHOLD_KEY} in META is '{shorten_text(text)}'; write a number such as 50.",
        )
    sums: list[Weight] = [0] * len(projects)
    for support in supports:
        for project, points in support:
            sums[project] += points
    return frozenset(project for project, total in enumerate(sums) if total < minimum)


def _note_unsupported(meta: dict[str, tuple[int, str]], projects: list[Project]) -> str:
    return f"These projects have less support than {_THRESHOLD_KEY} requires ({meta[_THRESHOLD_KEY][1]}), so they cannot be bought: {_format_project_ids(projects)}."


def _format_project_ids(projects: list[Project]) -> str:
    more = f" and {len(projects) - 5} others" if len(projects) > 5 else ""
    return ", ".join(shorten_text(project.id) for project in projects[:5]) + more


def _read_project(line: int, row: dict[str, str]) -> Project:
    id = row.get("project_id", "")
    text = row.get("cost", "")
    if not id:
        raise_file_error(line, "pabulib.project", "the project has no id; write one in the column project_id.")
    cost = parse_money(text)
    if cost is None:
        advice = suggest_money_format(text, "an amount of money such as 12000 or 99.50")
        raise_file_error(
            line, "pabulib.cost", f"project {shorten_text(id)} costs '{shorten_text(text)}'; write {advice}."
        )
    return Project(id, cost, row.get("name", ""))


def _read_vote(line: int, row: dict[str, str], index: dict[str, int]) -> list[int]:
    """Return the numbers of the projects that a vote names, in its order. A project that is named twice appears twice.

    line: the line number, for error messages.
    row: the vote's fields by their headings.
    index: the id of a project -> its number.
    """
    text = row.get("vote", "")
    if not text or text.casefold() == "none":
        return []
    numbers: list[int] = []
    for part in text.split(","):
        id = part.strip()
        if not id:
            continue
        number = index.get(id)
        if number is None:
            raise_file_error(
                line,
                "pabulib.vote",
                f"the vote names project {shorten_text(id)}, which is not in PROJECTS; correct one of them.",
            )
        numbers.append(number)
    return numbers


def _read_points(line: int, row: dict[str, str], vote: list[int], kind: str) -> list[Weight]:
    if kind not in ("cumulative", "scoring"):
        return [1] * len(vote)
    text = row.get("points", "")
    parts = [part.strip() for part in text.split(",") if part.strip()] if text.casefold() != "none" else []
    if len(parts) != len(vote):
        raise_file_error(
            line,
            "pabulib.points",
            f"the vote lists {len(vote)} projects and {len(parts)} points; write the points for each project.",
        )
    points: list[Weight] = []
    for part in parts:
        value = parse_number(part)
        if value is None:
            raise_file_error(line, "pabulib.points", f"'{shorten_text(part)}' is not a number of points of 0 or more.")
        points.append(value)
    return points


def _build_support(vote: list[int], points: list[Weight]) -> Support:
    support: dict[int, Weight] = {}
    for project, value in zip(vote, points, strict=True):
        support[project] = max(support.get(project, 0), value)
    return tuple(sorted(support.items()))


def _build_ranked_election(names: tuple[str, ...], votes: list[list[int]], title: str) -> RankedElection:
    # A project that is named again keeps its first place.
    ballots = tuple((1, tuple((project,) for project in dict.fromkeys(vote))) for vote in votes)
    return RankedElection(names, ballots, title=title)


def _build_score_election(names: tuple[str, ...], supports: list[Support], title: str) -> ScoreElection:
    best = max((points for support in supports for _, points in support), default=0)
    ballots: list[tuple[Weight, tuple[Weight | None, ...]]] = []
    for support in supports:
        grades: list[Weight | None] = [None] * len(names)
        for project, points in support:
            grades[project] = points
        ballots.append((1, tuple(grades)))
    return ScoreElection(names, tuple(ballots), max(1, ceil(best)), title=title)


def _list_notes(meta: dict[str, tuple[int, str]], project_count: int, votes: list[_Row]) -> tuple[str, ...]:
    notes: list[str] = []
    for key, noun, actual in (("num_projects", "projects", project_count), ("num_votes", "votes", len(votes))):
        declared = parse_whole_number(meta.get(key, (0, ""))[1])
        if declared is not None and declared != actual:
            notes.append(f"META says {declared} {noun}, the file has {actual}; those in the file were counted.")
    voters: set[str] = set()
    for line, row in votes:
        voter = row.get("voter_id", "")
        if voter in voters:
            notes.append(f"Line {line}: voter {shorten_text(voter)} also has a vote above. Both were counted.")
        elif voter:
            voters.add(voter)
    if len(notes) > 5:
        notes[5:] = [f"And {len(notes) - 5} more like this."]
    return tuple(notes)
