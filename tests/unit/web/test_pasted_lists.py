"""Tests of the scripts that clean and split the lists that people type or paste into a form."""

import json
import re
import shutil
import subprocess
from pathlib import Path

import pytest

pytestmark = pytest.mark.skipif(shutil.which("node") is None, reason="`node` is not installed; it runs the script")

STATIC = Path(__file__).parents[3] / "node/folkmoot/web/static"
BULLETED = {
    "- Oak\n-  Ash\n-": ["Oak", "Ash"],
    "Oak\n• Ash\n•Elm": ["Oak", "Ash", "Elm"],
    "* [ ] Oak\n* [x] Ash": ["Oak", "Ash"],
    "• 5 kg\n• - 5 %": ["5 kg", "- 5 %"],
    "- no change\n- 5 %\n-10 %": ["no change", "- 5 %", "-10 %"],
}
NUMBERED = {"1)\tOak\r\n\r\n2)\tAsh": ["Oak", "Ash"], "a. Oak\nb. Ash": ["Oak", "Ash"]}
UNCHANGED = [
    "", "1. Mai\n8. Juni", "1. Stock\n2. Stock", "A. Smith\nB. Jones", "-5\n-10", "1.5 kg\n2.5 kg", "- less\nmore",
    "+ 5 %\n- 5 %\n- 10 %", "+ more\n- less\n- much less", "– € 5\n– Fr. 5\n-CHF 5\n- ٥\n- ,5\n* 2\n- ½",
]  # fmt: skip


def apply_to_each(function: str, texts: list[str]) -> dict[str, list[str] | None]:
    """Return the result of a JavaScript function for each text."""
    names = ("base/typed_text.js", "talk/pasted_lists.js", "talk/pasted_agendas.js")
    source = "".join((STATIC / name).read_text("utf-8") for name in names)
    program = (
        re.sub(r"(?m)^import .*", "", source) + f"console.log(JSON.stringify({json.dumps(texts)}.map({function})));"
    )
    output = subprocess.check_output(["node", "--input-type=module"], input=program.encode())
    return dict(zip(texts, json.loads(output), strict=True))


def test_a_pasted_list_loses_its_bullets_or_numbering_but_no_sign_before_a_number() -> None:
    expected = BULLETED | NUMBERED | dict.fromkeys(UNCHANGED)
    assert apply_to_each("(text) => cleanList(text, true)", [*expected]) == expected


def test_numbering_stays_without_a_paste() -> None:
    expected = BULLETED | dict.fromkeys([*NUMBERED, *UNCHANGED])
    assert apply_to_each("(text) => cleanList(text, false)", [*expected]) == expected


def test_reading_a_field_changes_only_white_space() -> None:
    for text, entries in apply_to_each("splitList", [*BULLETED, *NUMBERED, *UNCHANGED]).items():
        assert entries == [" ".join(line.split()) for line in text.splitlines() if line]


def test_an_agenda_loses_the_numbering_of_its_items_and_sub_items() -> None:
    items = ["Welcome", "Reports", "The chair", "The treasurer", "Accounts"]
    numberings = [
        "1.|2.|a.|b.|3.", "1)|2)|(a)|(b)|3)", "1.|2.|2.1|2.2|3.", "1|2|2.1|2.1.1|3", "1.|2.|2a)|2 b)|3.",
        "1.|2.|-|•|3.", "1.|2.|||3.", "1.|2.|1.|2.|3.", "1.|2.|i.|ii.|3.", "I.|II.|1.|2.|III.", "|1.|2.|4.|7.",
        "0.|1.|2.|2.|3.", "7.|8.|9.|10.|11.", "TOP 1|TOP 2:|TOP 2a|TOP 2b|TOP 3 –", "١.|٢.|٢.١|٢.٢|٣.",
    ]  # fmt: skip
    texts = ["\n".join(map("\t".join, zip(marks.split("|"), items, strict=True))) for marks in numberings]
    assert apply_to_each("cleanAgenda", texts) == dict.fromkeys(texts, items)


def test_an_agenda_keeps_dates_amounts_and_initials() -> None:
    kept = ["15. Mai", "2 benches", "4.5 tonnes", "1.500 €", "19:30 Dinner", "- 5 %", "A. Smith", "I. Roe", "v. Arnim"]
    expected = {f"1. Welcome\n{line}\n2. Accounts": ["Welcome", line, "Accounts"] for line in kept}
    expected |= BULLETED | NUMBERED | dict.fromkeys([*UNCHANGED, "1. Mai\n3. Oktober"])
    assert apply_to_each("cleanAgenda", [*expected]) == expected
