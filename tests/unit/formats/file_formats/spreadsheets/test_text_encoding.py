"""Tests of tables in encodings older than UTF-8, which banks in many countries still use."""

import pytest

from node.formats.file_formats.spreadsheets.text_encoding import decode_lines
from protocol.errors import Malformed


@pytest.mark.parametrize(
    ("text", "saved", "unsure"),
    [
        ("Datum;Name\n1.2.;Jörg Müller", "utf-8", False),
        ("Datum;Name\n1.2.;Jörg Müller", "cp1252", True),
        ("Libellé;Crédit\nCRÉÉE ————;5", "cp1252", False),
        ("Tarih;Açıklama\n1.2.;Şule İğdır", "cp1254", False),
        ("Дата;Имя\n1.2.;Иван", "utf-8", False),
        ("Дата операции;Кто\n1.2.;Иван", "cp1251", False),
        ("Ημερομηνία;Όνομα\n1.2.;Νίκος", "cp1253", False),
        ("التاريخ;الاسم\n1.2.;أحمد", "cp1256", False),
        ("日期,姓名\n1.2.,王小明", "gbk", False),
        ("交易日期,餘額\n1.2.,王小明", "big5", False),
        ("取引日,残高\n1.2.,山田太郎", "cp932", False),
        ("거래일시,적요\n1.2.,김민준", "cp949", False),
        ("วันที่,รายการ\n1.2.,สมชาย", "cp874", False),
        ("Datum;Name\n1.2.;Jörg Müller", "cp850", False),
        ("Artikel;Preis\nCrème fraîche für alle;5", "cp850", True),
    ],
)
def test_names_are_read_as_they_were_written(text: str, saved: str, unsure: bool) -> None:
    assert decode_lines(text.encode(saved)) == (text.split("\n"), unsure)


@pytest.mark.parametrize(
    ("name", "saved"),
    [
        ("Иванова", "cp1251"),
        ("Παπαδόπουλος", "cp1253"),
        ("محمد", "cp1256"),
        ("山田太郎", "cp932"),
        ("王小明", "gbk"),
        ("王小明", "big5"),
        ("김민준", "cp949"),
    ],
)
def test_file_whose_names_would_be_garbled_is_refused(name: str, saved: str) -> None:
    with pytest.raises(Malformed, match=r"save it as \.xlsx") as fault:
        decode_lines(f"date,name\n2027-01-01,{name}".encode(saved))
    assert fault.value.rule == "file.letters"


@pytest.mark.parametrize("amount", ["£50.00", "-£50.00", "£ -50.00", "50.00 £", "50£"])
def test_currency_symbol_does_not_make_an_encoding_uncertain(amount: str) -> None:
    lines = ["Name,Amount (£)", f"Novak,{amount}"]
    assert decode_lines("\n".join(lines).encode("cp1252")) == (lines, False)


def test_polish_capital_that_is_the_byte_of_a_pound_stays_uncertain() -> None:
    assert decode_lines("Name\nŁ. Nowak".encode("cp1250")) == (["Name", "£. Nowak"], True)
