"""Read tables with a row for each voter and candidate, as databases save them: ``voter,candidate,rank``."""

from __future__ import annotations

from collections.abc import Callable

from folkmoot.formats.file_formats.spreadsheets.text_tables import Row
from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words, parse_phrases, split_joined_words
from folkmoot.support.text_files import parse_number, raise_file_error, shorten_text

from ..election_file import MAX_CANDIDATES
from .metadata_columns import is_identifier_heading
from .ordinal_words import CHOICE_WORDS
from .vocabulary import CANDIDATE_HEADINGS
from .yes_no_words import is_blank, is_overvote

_VOTER_HEADINGS = parse_phrases("""
    voter | name | member | ballot | ballot no | ballot number | cvr number | wähler | wählerin | mitglied | stimmzettel | électeur | votant |
    bulletin | elector | votante | papeleta | seçmen | üye | oy pusulası | الناخب | العضو | الاسم | nom | nombre | respondent | user | user id
""")
_CANDIDATE_HEADINGS = CANDIDATE_HEADINGS | parse_phrases(
    "candidate name | choice | choice name | alternative | choix | opción | wahl | seçim | الخيار"
)
_GRADE_HEADINGS = parse_phrases("""
    score | grade | points | rating | stars | note | punkte | bewertung | sterne | points | étoiles | puntos | nota | puntuación | puan | not |
    yıldız | نقاط | درجة
""")


def group_by_voter(rows: list[Row]) -> list[Row]:
    """Pivot a table of ``voter,candidate,rank`` rows into one with a row per voter and a column per candidate.

    A table in any other layout is returned unchanged.
    """
    line, headings = rows[0]
    places = [
        column for column, heading in enumerate(headings) if _is_heading(heading, CHOICE_WORDS - _CANDIDATE_HEADINGS)
    ]
    grades = [column for column, heading in enumerate(headings) if _is_heading(heading, _GRADE_HEADINGS)]
    voter = _find_column(
        headings, lambda heading: is_identifier_heading(heading) or _is_heading(heading, _VOTER_HEADINGS)
    )
    candidate = _find_column(headings, lambda heading: _is_heading(heading, _CANDIDATE_HEADINGS))
    value = (*places, *grades)
    if voter is None or candidate is None or len(value) != 1 or len(headings) > 8:
        return rows
    by_voter: dict[str, dict[str, str]] = {}
    first_lines: dict[str, int] = {}
    overvoted: set[str] = set()
    names: dict[str, None] = {}
    for number, row in rows[1:]:
        voter_id, name, mark = (row[column] if column < len(row) else "" for column in (voter, candidate, value[0]))
        if not voter_id or (mark and parse_number(mark) is None):
            return rows
        first_lines.setdefault(voter_id, number)
        cells = by_voter.setdefault(voter_id, {})
        if is_overvote(name):
            overvoted.add(voter_id)
        if is_blank(name) or voter_id in overvoted:
            continue
        if name in cells:
            raise_file_error(
                number,
                "table.twice",
                f"{shorten_text(voter_id)} already has a line for {shorten_text(name)} above; delete the line that does not count.",
            )
        names[name] = None
        if len(names) > MAX_CANDIDATES:
            return rows
        cells[name] = f"rank {mark}" if places and mark else mark
    if len(by_voter) * 4 > (len(rows) - 1) * 3:
        return rows
    table: list[Row] = [(line, [headings[voter], *(f"[{name}]" for name in names)])]
    return table + [
        (first_lines[voter_id], [voter_id, *(cells.get(name, "") for name in names)])
        for voter_id, cells in by_voter.items()
    ]


def _is_heading(heading: str, words: frozenset[str]) -> bool:
    return normalize_words(split_joined_words(heading)) in words


def _find_column(headings: list[str], predicate: Callable[[str], bool]) -> int | None:
    return next((column for column, heading in enumerate(headings) if predicate(heading)), None)
