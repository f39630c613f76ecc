"""Tests of reading lists of members: which columns are suggested for the name, and which rows are left out."""

import json
import quopri
from datetime import date
from random import Random

import pytest

from folkmoot.formats.file_formats.archives.people import MAX_ROWS, is_plain_list, list_names, read_member_tables
from folkmoot_protocol.errors import Malformed
from tests.support.files.loomio_exports import write_export
from tests.support.files.workbooks import build_ods, ods_sheet
from tests.support.harness.table_tests import for_each_row

TODAY = date(2027, 3, 1)
BOTH = ["Uma Lind", "Vic Roe"]


def read_names(text: str | bytes) -> list[str]:
    return list_names(read_member_tables(text if isinstance(text, bytes) else text.encode(), TODAY))


def list_reasons(text: str) -> list[str | None]:
    return [row.left_out for table in read_member_tables(text.encode(), TODAY) for row in table.rows]


@for_each_row(
    "text, names",
    [
        ["Uma Lind\n\nVic Roe\n", BOTH],
        ["1. Uma Lind <uma@example.org>\n2. Vic Roe\n", BOTH],
        ["Lind, Uma\nLind, Vic\nWen Moss", ["Lind, Uma", "Lind, Vic", "Wen Moss"]],
        ["Uma Lind, Vic Roe", BOTH],
        ["Uma; Vic; Wen\nXia; Yan", ["Uma", "Vic", "Wen", "Xia", "Yan"]],
        ["Uma Lind, Vic Roe\nWen Moss, Xia Dale", [*BOTH, "Wen Moss", "Xia Dale"]],
        ["Uma Lind <uma@example.org>, Vic Roe <vic@example.org>", BOTH],
        ["uma@example.org\nVic Roe", ["uma@example.org", "Vic Roe"]],
        ["Uma\tLind\t12\nVic\tRoe\t13", BOTH],
        ["a@b.c,Uma Lind,12\nb@b.c,Vic Roe,13\n", BOTH],
        ["Uma Lind,Owner,1\nVic Roe,Tenant,2\n", BOTH],
        ["Members\nUma Lind\nVic Roe\nTotal", BOTH],
        ["Mitglieder\nNachname;Vorname;Tel\nLind;Uma;1\nÖst;Vic;2\n".encode("utf-16"), ["Uma Lind", "Vic Öst"]],
        ["Surname,Name\nLind,Uma\nRoe,Vic", BOTH],
        ["Name,Vorname\nLind,Uma\nRoe,Vic", BOTH],
        ["Name,Surname\nUma Lind,Lind\nVic Roe,Roe", BOTH],
        ["Name,first_name,LastName\nx,Uma,Lind\ny,Vic,Roe", BOTH],
        ["Name,Eftirnafn\nUma,Lind\nVic,Roe", BOTH],
        ["Ad;Soyad\nUma;Lind\nVic;Roe", BOTH],
        ["Adi\nMalik\nAd", ["Adi", "Malik", "Ad"]],
        ["Nome;Apelido\nUma;Lind\nVic;Roe", BOTH],
        ["Nombre;Primer apellido;Segundo apellido\nUma;Lind;Roe\nUma;Lind;Moss", ["Uma Lind Roe", "Uma Lind Moss"]],
        ["Achternaam;Tussenvoegsel;Voornaam\nLind;van der;Uma\nRoe;;Vic", ["Uma van der Lind", "Vic Roe"]],
        ["Фамилия;Имя;Отчество\nЛипа;Ума;Викторовна", ["Ума Викторовна Липа"]],
        ["Timestamp,Street,What is your name?\n1,Elm Row,Uma Lind\n2,Ash Way,Vic Roe", BOTH],
        ["Whg;Lage;Eigentümer\n1;Hof links;Uma Lind\n2;Hof rechts;Vic Roe", BOTH],
        ["Member,Full name\nyes,Uma Lind\nyes,Vic Roe", BOTH],
        ["Asunto;Kerros;Omistaja\n1;Alin kerros;Uma Lind\n2;Ylin kerros;Vic Roe", BOTH],
        ["Name,Born\nUma Lind,1950\nUma Lind,1981", ["Uma Lind", "Uma Lind"]],
        ["<table><tr><td>Name<td>Flat<tr><td>Uma Lind<td>1<tr><td>Vic Roe<td>2</table>", BOTH],
    ],
)  # fmt: skip
def test_names_are_found(text: str | bytes, names: list[str]) -> None:
    assert read_names(text) == names


@for_each_row(
    "text, names",
    [
        ["Flat,Owner 1,Owner 2\n1,Uma Lind,Wen Moss\n2,Vic Roe,", [*BOTH, "Wen Moss"]],
        ["Owner1,Owner2,Owner3\nUma,Wen,Xia\nVic,n/a,-", ["Uma", "Vic", "Wen", "Xia"]],
        ["Flat,Owner 1,Owner 2\n1,Uma Lind,\n2,Vic Roe,", BOTH],
        ["Flat,Owner,Co-owner\n1,Uma Lind,Vic Roe", BOTH],
        ["First owner,Second owner\nUma Lind,Vic Roe", BOTH],
        ["Whg;Eigentümer;Miteigentümer\n1;Uma Lind;Vic Roe", BOTH],
        ["Plot,Name,Name 2\n1,Uma Lind,Vic Roe", BOTH],
        ["First name 1,Surname 1,First name 2,Surname 2\nUma,Lind,Vic,Roe", BOTH],
        ["Owner 1,Owner 2,Left\nUma Lind,Wen Moss †,\nXia Dale †,Vic Roe,\nYan Ash,Zoe Ash,2020", BOTH],
        ["Name 1,Name 2\nUma,Lind\nVic,Roe", BOTH],
        ["Nombre,Apellido 1,Apellido 2\nUma,Lind,Roe", ["Uma Lind Roe"]],
        ["Name,Contact 1,Contact 2\nUma Lind,Vic Roe,Wen Moss", ["Uma Lind"]],
        ["Member 1\nMember 2", ["Member 1", "Member 2"]],
    ],
)
def test_each_person_in_a_row_is_found(text: str, names: list[str]) -> None:
    assert read_names(text) == names


@for_each_row(
    "cells, column",
    [["owner member member", 0], ["Owner Manager Member", 0], ["Daily Weekly Daily", 0], ["uma vic wen", 1]],
)
def test_addresses_are_preferred_to_roles_and_repeated_words(cells: str, column: int) -> None:
    rows = [(f"{number}@example.org", cell) for number, cell in enumerate(cells.split())]
    assert read_names("\n".join(["Email address,Other", *map(",".join, rows)])) == [row[column] for row in rows]


def test_every_row_is_shown_with_the_reason_to_leave_it_out() -> None:
    text = "Our club\nName;Flat\nUma;1\nUma;1\n;2\nName;Flat\nFormer members\nVic;3\nTotal;4"
    assert list_reasons(text) == ["heading", None, "repeated", None, "heading", "heading", "gone", "total"]


def test_columns_without_a_known_heading_are_marked_as_a_guess() -> None:
    (table,) = read_member_tables(b"Asunto;Omistaja\n1;Uma Lind\n2;Vic Roe", TODAY)
    assert (table.headings, table.columns, table.is_guess) == (["Asunto", "Omistaja"], [1], True)
    assert [row.left_out for row in table.rows] == ["heading", None, None], "the first row can be ticked"


@for_each_row(
    "heading, gone, staying",
    [
        ["Date left", "2027-02-28", "2027-03-01"],
        ["Mitglied bis", "31.12.2019", "31.12.2027"],
        ["Date of death", "3/4/2020", "-"],
        ["Membership end date", "2020", "0000-00-00"],
        ["Fecha de baja", "1/1/2021", "1/2/2030"],
        ["Left", "44196", "47873"],
        ["Deceased", "TRUE", "FALSE"],
        ["Status", "left", "active"],
        ["Notes", "Moved out in May", "her husband died"],
        ["Notes", "Former member", "Former treasurer"],
        ["Notes", "Former plot holder", "Former teacher"],
        ["Notes", "Former treasurer (died 2020)", "Former member of the board"],
        ["Notes", "Resigned in May", "Resigned as chair"],
        ["Status", "Former", "Former board member"],
        ["Bemerkung", "ehemalig seit 2020", "ehemalige Schriftführerin"],
        ["Side", "†", "left"],
        ["Active", "no", "yes"],
    ],
)
def test_people_who_are_gone_are_left_out(heading: str, gone: str, staying: str) -> None:
    assert list_reasons(f"Name;{heading}\nUma;{gone}\nVic;{staying}\nWen;") == ["gone", None, None]


def test_sheets_of_former_members_and_other_things_are_left_out() -> None:
    sheets = [[["Name", "Flat"], ["Uma", 1]], [["Ehemalige"], ["Name", "Flat"], ["Vic", 2]], [["Spade"], ["Rake"]]]
    tables = read_member_tables(build_ods(*map(ods_sheet, sheets)), TODAY)
    assert {table.title: [row.left_out for row in table.rows] for table in tables} == {
        "Sheet1": [None],
        "Sheet2": ["heading", "gone"],
        "Sheet3": ["sheet", "sheet"],
    }


def test_members_of_a_loomio_export_are_read() -> None:
    export = write_export(1, odd=False)
    assert len(read_names(export)) == 20
    records = [
        ("users", {"id": 901, "name": "Uma"}),
        ("users", {"id": 902, "name": "Vic"}),
        ("memberships", {"user_id": 901, "revoked_at": "2020-01-01"}),
        ("memberships", {"user_id": 902, "revoked_at": "2020-01-01"}),
        ("memberships", {"user_id": 902}),
    ]
    export += "".join("\n" + json.dumps({"table": table, "record": record}) for table, record in records).encode()
    (table,) = read_member_tables(export, TODAY)
    assert [(row.cells, row.left_out) for row in table.rows[-2:]] == [(["Vic"], None), (["Uma"], "gone")]


def test_a_remark_beside_a_name_can_say_that_someone_is_gone() -> None:
    lines = ["Uma Lind (treasurer)", "Vic Roe (moved out 2021)", "Wen Li - deceased", "Xan Oz †"]
    assert read_names("\n".join(lines)) == lines[:1]
    assert [is_plain_list([line]) for line in lines] == [True, False, False, False]


@for_each_row(
    "fields, name",
    [
        ["N:Lind;Uma;Vera;Dr;", "Uma Vera Lind"],
        ["FN:\nN:;;;;\nORG:Lind\\, Roe;Sales", "Lind, Roe"],
        ["item1.FN;LANGUAGE=en:Uma L\n ind\nPHOTO;ENCODING=BASE64:AAA=\nTEL:1", "Uma Lind"],
        ["FN;CHARSET=windows-1251;QUOTED-PRINTABLE:=D3=EC=E0", "Ума"],
        ["FN;ENCODING=QUOTED-PRINTABLE:Vic R=  \noe", "Vic Roe"],
        ["FN;ENCODING=QUOTED-PRINTABLE:Vic =C3=96st=", "Vic Öst"],
    ],
)
def test_the_name_of_a_contact_is_found(fields: str, name: str) -> None:
    assert read_names(f"BEGIN:VCARD\n{fields}\nEND:VCARD\nBEGIN:VCARD\nFN:Wen\nEND:VCARD") == [name, "Wen"]


def test_a_contact_without_a_name_is_shown() -> None:
    (table,) = read_member_tables(b"BEGIN:VCARD\nEMAIL:a@b.c\nEND:VCARD\nBEGIN:VCARD\nFN:Wen\nEND:VCARD", TODAY)
    assert [row.cells for row in table.rows] == [["", "a@b.c"], ["Wen", ""]]


def test_a_contact_is_whole_wherever_its_line_is_broken() -> None:
    rng = Random(1)
    for _ in range(100):
        name = " ".join("".join(rng.choices("aéжαن美", k=rng.randint(1, 12))) for _ in range(2))
        encoded = quopri.encodestring(name.encode(), quotetabs=True).decode().replace("=\n", "")
        for head, value, joint in (("FN;ENCODING=QUOTED-PRINTABLE", encoded, "=\r\n"), ("FN", name, "\r\n ")):
            width = rng.randint(1, 70)
            broken = joint.join(value[start : start + width] for start in range(0, len(value), width))
            assert read_names(f"BEGIN:VCARD\r\n{head}:{broken}\r\nEND:VCARD\r\n") == [name]


def test_only_lists_with_one_person_on_each_line_are_plain() -> None:
    plain = ["Uma\n\n- Vic <v@example.org>", "Lind, Uma\nRoe, Vic", "Uma, u@example.org", "Uma (2)", "Uma,\nVic,"]
    others = ["Uma, Vic", "Uma; Vic\nWen", "Uma\t1", "Name\nUma", "Uma,1\nVic,2", "Uma\n12", "a@b.c d@e.f", "أمل، فادي"]
    assert [text for text in plain + others if is_plain_list(text.split("\n"))] == plain


@for_each_row(
    "text, rule",
    [
        ["1;2\n3;4", "people.none"],
        ["Uma\n" * (MAX_ROWS + 1), "people.many"],
        [("a;1;" * 500 + "\n") * 51, "people.many"],
    ],
)
def test_lists_without_words_or_with_too_many_are_refused(text: str, rule: str) -> None:
    with pytest.raises(Malformed) as caught:
        read_names(text)
    assert caught.value.rule == rule
