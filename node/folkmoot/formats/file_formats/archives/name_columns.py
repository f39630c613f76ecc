"""Suggest which row of a table of members has the headings, and which columns have the names."""

import re
from collections import Counter
from collections.abc import Sequence
from typing import Final

from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words, parse_phrases, split_joined_words
from folkmoot.support.white_space import collapse_spaces

from .former_members import is_placeholder, is_status_heading

Cells = Sequence[Sequence[str]]
"""The rows of a table, all with the same number of cells."""

_HEADINGS: Final = {
    "first": parse_phrases("""
        first name | first names | firstname | first | given name | given names | forename | forenames | christian name | vorname | vornamen |
        prénom | prénoms | nombres | primeiro nome | imię | voornaam | voornamen | roepnaam | förnamn | fornavn | etunimi | keresztnév |
        prenume | ім'я | الاسم الأول
    """),
    "middle": parse_phrases("""
        middle name | middle names | additional name | tussenvoegsel | tussenvoegsels | voorvoegsel | infix | namenszusatz | отчество | по батькові
    """),
    "last": parse_phrases("""
        last name | lastname | last | surname | surnames | family name | nachname | familienname | zuname | nom de famille | apellido | apellidos |
        primer apellido | 1er apellido | apellido 1 | apellido1 | apellido paterno | cognoms | apelido | apelidos | sobrenome | cognome | nazwisko |
        achternaam | efternamn | efternavn | etternavn | sukunimi | vezetéknév | příjmení | prezime | soyad | soyadı | фамилия | прізвище |
        επώνυμο | اسم العائلة | اللقب | الكنية
    """),
    "second last": parse_phrases("segundo apellido | 2º apellido | apellido 2 | apellido2 | apellido materno | second surname"),
    "either": parse_phrases("name | nom | nombre | nome | naam | namn | navn | nume | jméno | ime | ad | adı | isim | имя | όνομα | الاسم"),
    "whole": parse_phrases("""
        full name | fullname | names | namen | display name | name and surname | first and last name | vor und nachname | name vorname |
        vorname name | vorname nachname | nom et prénom | nom prénom | prénom nom | nom complet | nombre y apellidos | nombre completo |
        nome completo | nome e cognome | nominativo | imię i nazwisko | ad soyad | adı soyadı | фио | піб | الاسم الكامل
    """),
    "role": parse_phrases("""
        member | members | person | people | who | owner | owners | resident | residents | tenant | tenants | voter | participant | contact |
        mitglied | mitglieder | wer | eigentümer | eigentümerin | eigentümer in | bewohner | mieter | teilnehmer | membre | membres | adhérent |
        adhérents | propriétaire | copropriétaire | miembro | miembros | socio | socios | socia | propietario | titular | membro | membri | soci |
        proprietario | lid | eigenaar | członek | członkowie | üye | kat maliki | الأعضاء | العضو | المالك
    """),
    "other": parse_phrases("""
        email | e mail | mail | email address | phone | tel | telephone | mobile | address | street | town | city | flat | floor | role | group |
        status | notes | id | no | telefon | adresse | straße | ort | wohnort | wohnung | etage | nr | téléphone | ville | étage | correo |
        teléfono | dirección | piso | adres | العنوان | الهاتف
    """),
}  # fmt: skip
"""The kind of a column -> its headings. `either` is the whole name, or the part that no other column has."""
_KINDS: Final = {heading: kind for kind, headings in _HEADINGS.items() for heading in headings}
_FILLER_WORDS: Final = parse_phrases(
    "your | what | is | s | of | the | ihr | dein | des | der | votre | ton | du | de | l | tu | su | del"
)
_GIVEN_NAMES: Final = parse_phrases("ad | adi | ime")
"""Headings that are also people's names."""
_MAX_HEADING_ROWS: Final = 20
"""The number of first rows in which the headings are searched, since titles can be above them."""
_PERSON_NUMBER: Final = re.compile(
    r"\d(?:st|nd|rd|th|er|e|eme|o)?\b"
    r"|^(?:first(?! name)|second|third|co|joint|erste[rs]?|zweite[rs]?|premier|deuxieme|primer|segundo) "
    r"|^mit(?=eigent|bewohn)"
)
"""What tells the people of one row apart in a normalized heading, as in `owner 2` or `co owner`."""
_DATA_CHARACTER: Final = re.compile(r"[\d@]")


def is_name(cell: str) -> bool:
    """Return whether a cell looks like a name, and not like an address, a date or a phone number."""
    return any(map(str.isalpha, cell)) and not _DATA_CHARACTER.search(cell)


def _classify(heading: str) -> str | None:
    """Return the key of `_HEADINGS` for a heading such as `Your name` or `MemberFirstName`, or None."""
    words = normalize_words(split_joined_words(heading)).split()
    plain = [word for word in words if word not in _FILLER_WORDS]
    bare = [word for word in plain if word not in _HEADINGS["role"]]
    return next((_KINDS[key] for key in map(" ".join, (words, plain, bare)) if key in _KINDS), None)


def is_name_heading(cell: str) -> bool:
    """Return whether a cell is a known heading for names, and cannot be a name itself."""
    return _classify(cell) not in (None, "other") and normalize_words(cell) not in _GIVEN_NAMES


def remove_person_numbers(headings: Sequence[str]) -> list[str]:
    """Return the headings with `owner` for both `Owner 1` and `Owner 2`. A heading without such a twin stays."""
    stems = list(map(_read_stem, headings))
    spellings = Counter(stem for stem, _ in set(zip(stems, headings, strict=True)))
    return [
        stem if spellings[stem] > 1 and is_name_heading(stem) else heading
        for stem, heading in zip(stems, headings, strict=True)
    ]


def _read_stem(heading: str) -> str:
    words = normalize_words(split_joined_words(heading))
    # `Apellido 2` is the second surname of the same person.
    return words if words in _KINDS else collapse_spaces(_PERSON_NUMBER.sub("", words))


def find_further_people(headings: Sequence[str], rows: Cells, known: list[int]) -> list[list[int]]:
    """Return the columns of the name of each further person in a row, such as `Owner 2` beside `Owner 1`.

    known: the columns of the first person's name.
    """
    stems = remove_person_numbers(headings)
    twins = [
        [other for other, stem in enumerate(stems) if stem == stems[column] and headings[other] != headings[column]]
        for column in known
    ]
    people = list[list[int]]()
    for columns in zip(*twins, strict=False):
        joined = (" ".join(row[column] for column in columns) for row in rows)
        names = [name for name in joined if not is_placeholder(name)]
        # `Name 1` and `Name 2` can also be the two parts of one name.
        are_whole = sum(" " in name for name in names) * 2 > len(names)
        if names and (are_whole or _classify(stems[columns[0]]) == "role"):
            people.append(list(columns))
    return people


def find_heading_row(rows: Cells) -> int | None:
    """Return the index of the row with the headings, or None if the table seems to have none.

    Titles above it are narrower than the table. If its words are not known, it has to have only words where the rows
    below have numbers or addresses.
    """
    top = list(map(remove_person_numbers, rows[:_MAX_HEADING_ROWS]))
    known = [sum(_classify(cell) is not None for cell in row) * ("@" not in "".join(row)) for row in top]
    if max(known) > 1:
        return known.index(max(known))
    widths = [sum(map(bool, row)) for row in top]
    wide = [index for index, width in enumerate(widths) if width * 2 > max(widths)]
    first = rows[wide[0]]
    below = rows[wide[0] + 1 :]
    if not any(map(_DATA_CHARACTER.search, first)):
        for column, cell in enumerate(first):
            if is_name_heading(cell) and all(row[column] != cell for row in below):
                return wide[0]
            if cell and len(first) > 1:
                data_count = sum(bool(_DATA_CHARACTER.search(row[column])) for row in below)
                if data_count * 2 > len(below):
                    return wide[0]
    # Further down, a word such as `Owner` is a cell like any other.
    return next(
        (index for index in wide for cell in rows[index] if is_name_heading(cell) and _classify(cell) != "role"), None
    )


def find_name_columns(headings: Sequence[str], rows: Cells) -> list[int]:
    """Return the columns whose headings say that they have the name, in the order of its parts. Empty if none do."""
    columns: dict[str, int] = {}
    for column, heading in enumerate(headings):
        if (
            (kind := _classify(heading))
            and _score_column(rows, column) > 0
            and (kind != "role" or _has_names(rows, column))
        ):
            columns.setdefault(
                "second last" if kind == "last" and kind in columns and "apellido" in heading.casefold() else kind,
                column,
            )
    missing = [kind for kind in ("first", "last") if kind not in columns]
    if len(missing) == 1 and "either" in columns:
        either = columns["either"]
        part = columns.get("first", columns.get("last", 0))
        repeats = sum(bool(row[part]) and f" {row[part]} " in f" {row[either]} ".replace(",", " ") for row in rows)
        if repeats * 2 <= len(rows):
            columns[missing.pop()] = either
    parts = [columns[kind] for kind in ("first", "middle", "last", "second last") if kind in columns]
    whole = [columns[kind] for kind in ("whole", "either", "role") if kind in columns]
    if missing and whole:
        return whole[:1]
    return parts if len(missing) < 2 else []


def guess_name_columns(headings: Sequence[str], rows: Cells, known: list[int]) -> list[int]:
    """Return the column whose cells look most like names, with its neighbour if each has only a part of them.

    Email addresses are preferred to a guess that tells far fewer people apart, such as a column of roles.

    known: the result of `find_name_columns`. Only a neighbour with an unknown heading is added to it.
    """
    if len(known) > 1:
        return known
    unknown = [
        column
        for column, heading in enumerate(headings)
        if _classify(heading) is None and not is_status_heading(heading)
    ]
    best = max(known or unknown or range(len(headings)), key=lambda column: _score_column(rows, column))

    def has_parts(column: int) -> bool:
        words = [row[column] for row in rows if is_name(row[column]) and " " not in row[column]]
        return _has_names(rows, column) and sum(not word.islower() for word in words) * 2 > len(rows)

    neighbours = [column for column in (best + 1, best - 1) if column in unknown and has_parts(column)]
    guess = sorted([best, *neighbours[:1]]) if has_parts(best) else [best]
    if known:
        return guess
    addresses = [len({row[column] for row in rows if "@" in row[column]}) for column in range(len(headings))]
    texts = {" ".join(row[column] for column in guess) for row in rows}
    names = [text for text in texts if any(map(str.isalpha, text)) and not is_name_heading(text)]
    return [addresses.index(max(addresses))] if len(names) * 3 <= max(addresses) * 2 and any(addresses) else guess


def _has_names(rows: Cells, column: int) -> bool:
    """Return whether a column has words that are not the same few again and again, as roles or answers are."""
    names = [row[column] for row in rows if is_name(row[column])]
    return (
        bool(names) and len(set(names)) * 2 >= len(names) and any(not name.islower() or " " in name for name in names)
    )


def _score_column(rows: Cells, column: int) -> int:
    """Return how much a column looks like names. Each different text counts, most of all several capitalized words."""
    cells = {row[column] for row in rows if any(map(str.isalpha, row[column]))}
    words = [cell.split() for cell in cells if is_name(cell)]
    return len(cells) + sum(
        4 + 4 * (1 < len(name) < 5 and not name[0].islower() and not name[-1].islower()) for name in words
    )
