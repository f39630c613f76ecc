"""Recognize the people in a register of members who have left or died."""

import re
from collections.abc import Container, Sequence
from datetime import date
from typing import Final

from folkmoot.formats.file_formats.spreadsheets.dates import DateReader
from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words, parse_phrases, split_joined_words
from folkmoot_protocol.errors import Malformed

_GONE_WORDS: Final = parse_phrases("""
    former | ex member | ex members | past member | past members | deceased | died | dead | resigned | moved out | moved away | inactive | expelled |
    lapsed | ehemalig | ehemalige | ehemaliges | ausgetreten | ausgetretene | ausgeschieden | ausgeschiedene | ausgezogen | verstorben |
    verstorbene | gestorben | gekündigt | inaktiv | ancien membre | anciens | décédé | décédée | décédés | démissionnaire | radié | radiée |
    inactif | fallecido | fallecida | fallecidos | antiguos | bajas | inactivo | inactiva | deceduto | deceduta | falecido | falecida |
    overleden | uitgeschreven | oud leden | oud lid | ayrıldı | vefat | متوفى | عضو سابق
""")
"""Words with which a cell, a heading or the name of a sheet begins if it is about people who are gone."""
_FORMER_WORDS: Final = parse_phrases("former | ehemalig | ehemalige | ehemaliges | anciens | antiguos")
"""Those of `_GONE_WORDS` that can describe anything, as in `former teacher`."""
_MEMBER_WORDS: Final = parse_phrases("""
    member | members | owner | owners | resident | residents | tenant | tenants | holder | shareholder |
    mitglied | mitglieder | vereinsmitglied | eigentümer | eigentümerin | bewohner | bewohnerin | mieter | mieterin | pächter |
    pächterin | membres | adhérents | propriétaires | locataires | miembros | socios | propietarios
""")
_TIME_WORDS: Final = parse_phrases("since | until | from | as | seit | ab | bis | depuis | desde")
_OFFICE_WORDS: Final = parse_phrases("""
    board | committee | chair | chairman | chairwoman | president | secretary | treasurer | trustee | director | vorstand |
    vorstands | vorstandes | beirat | beirats | kassenwart | kassierer | kassiererin | bureau | comité | junta | bestuur
""")
_END_HEADINGS: Final = _GONE_WORDS | parse_phrases("""
    left | leaving | leave | exit | end | ended | until | death | resignation | termination | terminated | cancelled | archived | move out |
    austritt | austritte | austrittsdatum | sterbetag | sterbedatum | todestag | kündigung | auszug | ende | bis | sortie | départ | décès |
    démission | radiation | fin | baja | fallecimiento | defunción | uscita | cessazione | decesso | saída | óbito | einddatum | opzegdatum |
    overlijdensdatum | ayrılış | ayrılma | çıkış | الوفاة | المغادرة
""")
"""Headings of a column that has a date or a tick for those who are gone, without `_FILLER_WORDS`."""
_FILLER_WORDS: Final = parse_phrases("""
    date | year | on | at | of | is | has | member | members | membership | datum | am | zum | mitglied | mitgliedschaft | de | d | le | adhésion |
    fecha | data | di | op | tarihi | تاريخ
""")
_ACTIVE_HEADINGS: Final = parse_phrases("active | current | aktiv | actif | activo | attivo | actief | aktif | نشط")
_STATUS_HEADINGS: Final = parse_phrases(
    "status | state | mitgliedsstatus | statut | estado | situación | stato | durum | الحالة"
)
_NO_WORDS: Final = parse_phrases("no | n | false | 0 | nein | falsch | non | faux | falso | nee | não | hayır | لا")
_EMPTY_WORDS: Final = _NO_WORDS | parse_phrases(
    "n a | na | none | null | never | open | ongoing | present | offen | unbefristet"
)
_SPREADSHEET_EPOCH: Final = date(1899, 12, 30)
"""The day from which a spreadsheet counts, in a cell that has lost its format as a date."""
_REMARK_START: Final = re.compile(r"[(\[]|\s[-–—]\s")
_CLAUSE_END: Final = re.compile(r"[,;:./(\[]|\s[-–—]\s")
_YEAR: Final = re.compile(r"(?<!\d)\d{4}(?!\d)")


def is_about_former_members(title: str) -> bool:
    """Return whether the title of a sheet, or of a part of a list, says that the people below it are gone."""
    words = normalize_words(title)
    rest = " ".join(word for word in words.split() if word not in _FILLER_WORDS and not word.isdecimal())
    return rest in _GONE_WORDS or rest in (
        "left",
        "archive",
        "archiv",
        "austritte",
        "ehemalige mitglieder",
        "anciens membres",
    )


def has_gone_remark(text: str) -> bool:
    """Return whether a name has a dagger, or a remark such as `(moved out 2021)` or `- deceased`."""
    remarks = _REMARK_START.split(text)[1:]
    return "†" in text or any(map(is_about_former_members, remarks))


def is_status_heading(heading: str) -> bool:
    """Return whether a column with this heading says who is still a member."""
    words = _normalize_heading(heading)
    return words in _END_HEADINGS or words in _ACTIVE_HEADINGS or words in _STATUS_HEADINGS


def is_placeholder(cell: str) -> bool:
    """Return whether a cell stands for no one, as `-`, `n/a` and `deceased` do."""
    return not any(map(str.isalpha, cell)) or normalize_words(cell) in _EMPTY_WORDS or is_about_former_members(cell)


def _says_gone(cell: str, marks: frozenset[str]) -> bool:
    """Return whether a cell begins with one of `marks`, which is about the membership.

    `Former treasurer` and `Resigned from the board` are not. The next clause then decides, if there is one.
    """
    for clause in filter(None, map(normalize_words, _CLAUSE_END.split(cell))):
        first, *rest = clause.split()
        if first not in marks and " ".join([first, *rest[:1]]) not in marks:
            return False
        if not _OFFICE_WORDS.isdisjoint(rest):
            continue
        if first not in _FORMER_WORDS or all(map(str.isdecimal, rest)) or _is_membership(rest):
            return True
    return False


def _is_membership(words: list[str]) -> bool:
    """Return whether the words after `former` begin like `member`, `plot holder` or `since 2020`."""
    return words[0] in _TIME_WORDS or not _MEMBER_WORDS.isdisjoint(words[:2])


def _normalize_heading(heading: str) -> str:
    return " ".join(word for word in normalize_words(split_joined_words(heading)).split() if word not in _FILLER_WORDS)


class FormerMembers:
    """Tells from the rows of one table who is gone."""

    def __init__(self, headings: Sequence[str], today: date) -> None:
        self._today = today
        self._headings = list(map(_normalize_heading, headings))

    def is_gone(self, cells: Sequence[str], name_columns: Container[int]) -> bool:
        """Return whether the cells beside the names mark a row as gone. Someone who leaves later is still a member."""
        return any(
            has_gone_remark(cell) or self._is_mark(heading, cell)
            for column, (heading, cell) in enumerate(zip(self._headings, cells, strict=True))
            if cell and column not in name_columns
        )

    def _is_mark(self, heading: str, cell: str) -> bool:
        words = normalize_words(cell)
        if heading in _ACTIVE_HEADINGS and words in _NO_WORDS:
            return True
        if heading in _END_HEADINGS:
            is_empty = words in _EMPTY_WORDS or not cell.strip("0-–—./: ")
            return not is_empty and not self._is_later(cell)
        marks = _END_HEADINGS if heading in _STATUS_HEADINGS else _GONE_WORDS
        return _says_gone(cell, marks) and not self._is_later(cell)

    def _is_later(self, cell: str) -> bool:
        """Return whether a cell has a day that is not over yet. If the day is unclear, its year decides."""
        if re.fullmatch("[0-9]{5}", cell):
            return int(cell) >= (self._today - _SPREADSHEET_EPOCH).days
        try:
            day = DateReader([cell]).read(cell, 0)
        except Malformed:
            day = None  # The order of day and month is not known.
        if day is not None:
            return day >= self._today
        return any(int(year) > self._today.year for year in _YEAR.findall(cell))
