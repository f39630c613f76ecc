"""Tests: a table that version 0.5.0 misread is read rightly or refused, and none of its lines is recorded again."""

import json
import re
from pathlib import Path

import pytest

from folkmoot.formats.file_formats.accounts.bank_file import read_bank_file
from folkmoot.formats.file_formats.spreadsheets.messages import ERROR_TEXTS
from folkmoot.support.text_files import LineError
from tests.support.accounts import desks
from tests.support.accounts.desks import Desk, new_desk, places

IMPORTS = json.loads(Path(desks.__file__).with_name("imports_of_0_5_0.json").read_text("utf-8"))
"""Invented files, each with the entries that `moot year bank --write` of 0.5.0 signed for its first reading."""


def get_file(name: str) -> bytes:
    return "".join(f"{line}\n" for line in IMPORTS[name]["file"]).encode()


def replay_import(name: str) -> Desk:
    desk = new_desk()
    for entry in IMPORTS[name]["entries"]:
        lines = [(kind, account.encode(), amount) for kind, account, amount in entry["lines"]]
        mark = bytes.fromhex(entry["mark"]) if "mark" in entry else None
        desk.sign("book.entry", **entry | {"lines": lines, "mark": mark})
    return desk


def list_amounts(data: bytes) -> list[int]:
    return [one.amount for one in read_bank_file(data, "EUR").payments]


@pytest.mark.parametrize(
    ("name", "payers"),
    [
        ("status", ["Maria Novak", "Otto Ohm", "Lea Roth", "Seed shop"]),
        ("status without a balance", ["Maria Novak", "Maria Novak", "Seed shop"]),
        ("status as the only text", ["", "", ""]),
    ],
)
def test_a_status_is_not_the_payer(name: str, payers: list[str]) -> None:
    assert [one.who for one in read_bank_file(get_file(name), "EUR").payments] == payers


@pytest.mark.parametrize("name", ["status", "status without a balance", "status as the only text", "harmless headings"])
def test_recorded_lines_are_known_without_a_question(name: str) -> None:
    desk = replay_import(name)
    before = places(desk)
    answer = desk.compare(get_file(name), "bank")
    assert (answer.lines, answer.known) == ([], len(list_amounts(get_file(name))))
    desk.write(get_file(name))
    assert places(desk) == before


def test_a_longer_file_adds_only_its_new_line_and_names_its_payer() -> None:
    desk = replay_import("status")
    data = get_file("status") + b"2025-05-19,Timber yard,EUR,-31.25,Unverified,192.50\n"
    assert [line.who for line in desk.compare(data, "bank").lines] == ["Timber yard"]
    desk.write(data, "--is=Timber yard=ours:")
    assert places(desk) == {"bank": 19250}
    assert desk.compare(data, "bank").lines == []


@pytest.mark.parametrize(
    ("name", "rule", "line", "cell"),
    [
        ("third direction", "bank.direction", 4, "NEUTRAL"),
        ("lone CR", "bank.signs", 5, "CR"),
        ("changing headings", "bank.sections", 3, ""),
    ],
)
def test_a_file_without_a_right_reading_is_refused_with_the_cause(name: str, rule: str, line: int, cell: str) -> None:
    desk = replay_import(name)
    before = places(desk)
    with pytest.raises(LineError, match="undo those entries first") as refusal:
        desk.write(get_file(name))
    assert (refusal.value.rule, refusal.value.line, refusal.value.cell) == (rule, line, cell)
    assert rule in ERROR_TEXTS
    assert places(desk) == before


@pytest.mark.parametrize(
    ("rows", "rule"),
    [
        ("Date,Type,Amount|14.05.25,Debit,1.50|15.05.25,Credit,2.50|16.05.25,Fee,3.50", "bank.direction"),
        ("Date,Type,Amount|14.05.25,Debit,1.50|15.05.25,Credit,2.50|16.05.25,,3.50", "bank.signs"),
        ("Date,Name,Amount,|14.05.25,Ada,1.50,|15.05.25,Ben,2.50,DR", "bank.signs"),
        ("Date,Name,Credit,Debit|14.05.25,Ada,1.50,|Date,Name,Debit,Credit|15.05.25,Ben,2.50,", "bank.sections"),
    ],
)
def test_similar_files_are_refused_too(rows: str, rule: str) -> None:
    with pytest.raises(LineError) as refusal:
        list_amounts(f"{rows}|".replace("|", "\n").encode())
    assert refusal.value.rule == rule


@pytest.mark.parametrize(
    ("rows", "amounts"),
    [
        ("Date,Type,Amount|14.05.25,Debit,-1.50|15.05.25,Credit,2.50|16.05.25,Fee,-3.50", [-150, 250, -350]),
        ("Date,Type,Debit,Credit|14.05.25,Debit,1.50,|15.05.25,Credit,,2.50|16.05.25,Fee,3.50,", [-150, 250, -350]),
        ("Date,Name,House,Amount|14.05.25,Ada,A,1.50|15.05.25,Ben,B,2.50|16.05.25,Cy,E,3.50", [150, 250, 350]),
        ("Date,Title,Name,Amount|14.05.25,Dr,Ada,1.50|15.05.25,,Ben,2.50", [150, 250]),
        ("Date,Name,Title,Amount|14.05.25,Ada,Dr,1.50|15.05.25,Ben,,2.50", [150, 250]),
        ("Date,Method,Amount|14.05.25,Credit,1.50|15.05.25,Debit,2.50|16.05.25,Cash,3.50", [150, 250, 350]),
        ("Date,Type,Amount|14.05.25,Credit,+1.50|15.05.25,Debit,+2.50|16.05.25,Interest,+3.50", [150, 250, 350]),
        ("Date,Type,Debit,Credit|14.05.25,Credit,1.50,|15.05.25,Debit,2.50,|16.05.25,Fee,3.50,", [-150, -250, -350]),
        (
            "Pending|Date,Description,Amount|20.05.25,Shop,-9.00||Date,Value date,Name,Memo,Reference,Type,Amount"
            "|14.05.25,14.05.25,Ada,a,r,t,-1.50|15.05.25,15.05.25,Ben,b,r,t,2.50",
            [-150, 250],
        ),
        (
            "Date,Name,Memo,Amount|14.05.25,Ada,a,-1.50|15.05.25,Ben,b,2.50"
            "||Standing orders|Payee,Amount,Due|Water,30.00,01.06.25",
            [-150, 250],
        ),
        (
            "Date,Total amount|31.05.25,1.00||Date,Name,Memo,Amount|14.05.25,Ada,a,-1.50|15.05.25,Ben,b,2.50",
            [-150, 250],
        ),
    ],
)
def test_files_that_only_look_similar_are_read(rows: str, amounts: list[int]) -> None:
    assert list_amounts(f"{rows}|".replace("|", "\n").encode()) == amounts


def test_the_advice_of_each_refusal_leads_to_the_right_amounts() -> None:
    without_jar = get_file("third direction").replace(b"2025-05-15,NEUTRAL,Jar,10.00\n", b"")
    assert list_amounts(without_jar) == [5000, -3125, -1210]
    with_signs = get_file("lone CR").replace(b"shop,", b"shop,-").replace(b"works,", b"works,-")
    assert list_amounts(with_signs.replace(b"yard,", b"yard,-")) == [-1210, -3125, -8000, 5000]
    first, heading, second = get_file("changing headings").partition(b"Bought")
    assert list_amounts(first) + list_amounts(heading + second) == [5000, -3125, -8000]


def test_another_column_can_give_the_direction_that_a_type_lacks() -> None:
    data = b"Date,Type,Amount,Flag\n14.05.25,Credit,1.50,x\n15.05.25,Debit,2.50,y\n16.05.25,Fee,3.50,y\n"
    readings = read_bank_file(data, "EUR").choices
    assert [150, -250, -350] in [[one.amount for one in reading.payments] for reading in readings]


INCOME = (
    "Datum;Name;Art;{}\n14.05.25;Ada;Gutschrift;1,50\n15.05.25;Ben;Lastschrift;2,50\n16.05.25;Cy;Dauerauftrag;3,50\n"
)


def test_a_heading_for_income_does_not_turn_debits_into_income() -> None:
    data = b"Date,Type,Credit\n14.05.25,Credit,1.50\n15.05.25,Debit,2.50\n16.05.25,Fee,3.50\n"
    with pytest.raises(LineError, match="cannot be read as money"):
        list_amounts(data)


def test_income_that_nothing_marks_as_such_is_read_after_following_the_advice() -> None:
    table = INCOME.format("Betrag")
    with pytest.raises(LineError, match="If all the money in this table came in, just delete this column"):
        list_amounts(table.encode())
    assert list_amounts(re.sub("(Art|Gutschrift|Lastschrift|Dauerauftrag);", "", table).encode()) == [150, 250, 350]
