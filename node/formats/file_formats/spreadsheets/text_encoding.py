"""Find out the encoding of a text that is not in UTF-8, by words that are typical of tables."""

import re
from collections.abc import Collection
from typing import Final, NoReturn

from node.formats.file_formats.spreadsheets.word_matching import normalize_words, parse_phrases
from node.support.text_files import split_lines
from protocol.errors import Malformed

_TURKISH_HEADINGS: Final = parse_phrases(
    "açıklama | alıcı | gönderen | işlem | ödeyen | kişi | tarih | tutar | bakiye | borç"
)
"""Headings in Turkish tables."""
_WESTERN_HEADINGS: Final = parse_phrases("""
    betrag | buchungstag | buchungsdatum | verwendungszweck | libellé | montant | fecha | importe | concepto | bedrag | omschrijving |
    importo | descrizione | valor | descrição
""")
"""Headings in countries that use Windows-1252."""
_ENCODING_WORDS: Final = {
    "windows-1256": parse_phrases("التاريخ | تاريخ | المبلغ | مبلغ | البيان | الرصيد"),
    "windows-1251": parse_phrases("дата | датум | сумма | валюта | операция | описание | основание"),
    "windows-1253": parse_phrases("ημερομηνια | ποσο | αιτιολογια | υπολοιπο"),
    "windows-1255": parse_phrases("תאריך | סכום | תיאור | יתרה"),
    "gb18030": parse_phrases("日期 | 金额 | 交易时间 | 交易日期 | 余额 | 记账日期"),
    "big5": parse_phrases("日期 | 交易日期 | 交易日 | 金額 | 餘額 | 帳號"),
    "cp932": parse_phrases("日付 | 金額 | お取引日 | 取引日 | 年月日 | 残高 | お引出し"),
    "cp949": parse_phrases("거래일시 | 거래일자 | 거래일 | 적요 | 잔액 | 금액"),
    "cp874": parse_phrases("วันที่ | จำนวนเงิน | ยอดคงเหลือ"),
}
"""Encoding -> typical headings of tables in it. With a wrong encoding, none of them appear in the text."""
_DOS_UMLAUT: Final = re.compile(rb"[A-Za-z][\x81\x82\x84\x94][a-z]")
"""The bytes of ü, é, ä and ö between letters in the encoding of DOS, which many banks and wholesalers still use.

In other encodings, these bytes are quotation marks.
"""
_SHARED_DOS_TEXT: Final = re.compile(rb"[\x00-\x7f\x81\x82\x84\x8e\x90\x94\x99\x9a\xa0-\xa3\xe1]*")
"""Bytes that mean the same in the DOS encodings of Western and Eastern Europe."""
_MONEY_SIGN: Final = re.compile(
    rb"[\x80\xa3\xa5](?= ?-?\d)|(?:(?<=\d)|(?<=\d ))[\x80\xa3\xa5](?![A-Za-z])|(?<=\()[\x80\xa3\xa5](?=\))"
)
"""The bytes of €, £ and ¥ in Windows-1252, if they are beside an amount, or in brackets as in a heading.

In Eastern European encodings, those of £ and ¥ are letters.
"""
_TURKISH_LETTERS: Final = str.maketrans("ÐðÝýÞþ", "ĞğİıŞş")
"""All letters in which the Turkish encoding differs from the Western European one."""
_MAX_HEADING_LINE: Final = 40
"""The number of lines at the beginning of a file in which headings are searched."""
_FOREIGN_LETTERS: Final = re.compile(r"(?!(.)\1\1)(?:[^\x00-\x7f]{4}|(?=\w*[^\w\x00-\x7f])[^\x00-\x7f]{3})")
"""Four non-ASCII characters in a row, or three with a symbol among them, which no Western European text has.

If a text that was read as Windows-1252 has them, it is in Cyrillic, Greek, Arabic or Chinese script.
"""


def decode_lines(data: bytes) -> tuple[list[str], bool]:
    """Decode a text file of unknown encoding. Return `(lines without line ends, whether the encoding is uncertain)`.

    If it is uncertain, names may contain wrong letters: the same bytes are Polish letters in one encoding and French
    ones in another. Raises `Malformed` if letters would certainly be wrong.
    """
    try:
        lines, notes = split_lines(data)
    except Malformed as error:
        if error.rule != "file.encoding":
            raise
        return _decode_by_words(data) or _raise_unknown_encoding()
    if not notes or _MONEY_SIGN.sub(b"", data).isascii():
        return lines, False
    if (decoded := _decode_by_words(data)) is not None:
        return decoded
    turkish = [line.translate(_TURKISH_LETTERS) for line in lines]
    if any(not _TURKISH_HEADINGS.isdisjoint(normalize_words(line).split()) for line in turkish):
        return turkish, False
    if any(map(_FOREIGN_LETTERS.search, lines)):
        _raise_unknown_encoding()
    return lines, all(_WESTERN_HEADINGS.isdisjoint(normalize_words(line).split()) for line in lines)


def _decode_by_words(data: bytes) -> tuple[list[str], bool] | None:
    """Decode a text if typical words in it show an encoding other than Windows-1252. Otherwise return None.

    Return its lines, and whether names in them may contain wrong letters.
    """
    if _DOS_UMLAUT.search(data):
        return split_lines(data.decode("cp850").encode())[0], not _SHARED_DOS_TEXT.fullmatch(data)
    lines = next(
        filter(None, (_decode_as(data, encoding, headings) for encoding, headings in _ENCODING_WORDS.items())), None
    )
    return None if lines is None else (lines, False)


def _decode_as(data: bytes, encoding: str, headings: Collection[str]) -> list[str] | None:
    """Return the lines of a text in the encoding `encoding`, or None if it cannot be in that encoding.

    headings: typical headings in that encoding. One of them has to be in the first lines.
    """
    try:
        lines = split_lines(data.decode(encoding).encode())[0]
    except UnicodeDecodeError:
        return None
    return (
        lines
        if any(
            f" {heading} " in f" {normalize_words(line)} " for line in lines[:_MAX_HEADING_LINE] for heading in headings
        )
        else None
    )


def _raise_unknown_encoding() -> NoReturn:
    raise Malformed(
        "file.letters",
        "The file does not declare its text encoding, so names could be wrong. Open it in a spreadsheet, and save it as .xlsx, or as CSV in UTF-8.",
    )
