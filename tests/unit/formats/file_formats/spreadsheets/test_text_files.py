from fractions import Fraction
from pathlib import Path

import pytest

from folkmoot.formats.parsing.typed_amounts import parse_money
from folkmoot.support import text_files
from folkmoot.support.text_files import load_bytes, parse_number, parse_whole_number, shorten_text, split_lines
from folkmoot_protocol.errors import Malformed
from tests.support.harness.table_tests import for_each_row


def load_lines(path: Path):
    return split_lines(load_bytes(path))


def write_file(folder: Path, data: bytes) -> Path:
    path = folder / "file.blt"
    path.write_bytes(data)
    return path


@pytest.mark.parametrize("mark", [b"", b"\xef\xbb\xbf"])
@pytest.mark.parametrize("end", [b"\n", b"\r\n", b"\r"])
def test_utf8_is_read_with_or_without_a_bom_and_with_any_line_ending(tmp_path: Path, mark: bytes, end: bytes) -> None:
    assert load_lines(write_file(tmp_path, mark + "Łódź".encode() + end + b"2")) == ["Łódź", "2"]


def test_utf16_with_a_byte_order_mark_is_decoded(tmp_path: Path) -> None:
    assert load_lines(write_file(tmp_path, "Łódź\n2".encode("utf-16"))) == ["Łódź", "2"]


def test_accents_and_spaces_are_normalised(tmp_path: Path) -> None:
    assert load_lines(write_file(tmp_path, "Zoe\u0308\u00a0L > Ben\n".encode())) == ["Zo\u00eb L > Ben", ""]


def test_other_separators_stay_inside_a_line(tmp_path: Path) -> None:
    assert load_lines(write_file(tmp_path, "a\u2028b\x0cc\x85d".encode())) == ["a\u2028b\x0cc\x85d"]


@pytest.mark.parametrize(
    ("data", "rule", "said"),
    [
        (b"", "file.empty", "empty"),
        (b" \n\n", "file.empty", "empty"),
        (b"\x89PNG\x00\x00", "file.binary", "not a text"),
        (b"\xff\xfeabc", "file.encoding", "UTF-8"),
        ("Ayşe Yılmaz".encode("windows-1254"), "file.encoding", "Ayşe Yılmaz"),
        ("Jürgen".encode("windows-1252"), "file.encoding", "Jürgen"),
        ("Mill".encode("utf-16-le"), "file.encoding", "utf-16-le: “Mill”"),
    ],
)
def test_binary_files_are_refused(tmp_path: Path, data: bytes, rule: str, said: str) -> None:
    with pytest.raises(Malformed, match=said) as fault:
        load_lines(write_file(tmp_path, data))
    assert fault.value.rule == rule


def test_file_beyond_the_size_limit_is_refused(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(text_files, "MAX_BYTES", 8)
    assert load_lines(write_file(tmp_path, b"12345678")) == ["12345678"]
    with pytest.raises(Malformed, match="larger than") as fault:
        load_lines(write_file(tmp_path, b"123456789"))
    assert fault.value.rule == "file.size"


@for_each_row(
    ("written", "value"),
    [
        ("12", 12),
        ("012", 12),
        ("12.50", Fraction(25, 2)),
        ("12,50", Fraction(25, 2)),
        ("12.", 12),
        ("12.00", 12),
        (".5", Fraction(1, 2)),
        ("4/6", Fraction(2, 3)),
        ("6/3", 2),
        ("1/0", None),
        ("", None),
        (".", None),
        ("-1", None),
        ("1e3", 1000),
        ("2.5e-2", Fraction(1, 40)),
        (",5", Fraction(1, 2)),
        ("3.33333333333333333333", Fraction(333333333333333333333, 10**20)),
        ("1e999", None),
        ("1.2.3", None),
        ("٣", None),
        ("9" * 16, None),
    ],
)
def test_amounts_are_exact(written: str, value: int | Fraction | None) -> None:
    found = parse_number(written)
    assert found == value
    assert type(found) is type(value)


@for_each_row(
    ("written", "value"),
    [
        ("12\u202f000", 12000),
        ("1 250,50", Fraction(2501, 2)),
        ("0.125", Fraction(1, 8)),
        ("12.000", None),
        ("1,250", None),
        ("€1,250.50", Fraction(2501, 2)),
        ("1.250,50 EUR", Fraction(2501, 2)),
        ("CHF 1'250.-", 1250),
        ("300 €", 300),
        ("300,-", 300),
        ("1.234.567 zł", 1234567),
        ("₹1,00,000", 100000),
        ("١٬٢٥٠٫٥٠", Fraction(2501, 2)),
        ("1.250 €", None),
        ("1 2", None),
        ("1.250.00", None),
        ("5 apples", None),
    ],
)
def test_money_is_parsed_unless_its_separators_are_ambiguous(written: str, value: int | Fraction | None) -> None:
    assert parse_money(written) == value


def test_whole_numbers_are_bounded() -> None:
    assert parse_whole_number("007") == 7
    assert parse_whole_number("9" * 15) == 10**15 - 1
    assert [parse_whole_number(text) for text in ("", "-1", "1.0", "9" * 16, "²")] == [None] * 5


def test_quoted_text_is_shortened_for_a_sentence() -> None:
    assert shorten_text("a\nb\x1b[31m") == "a b [31m"
    assert shorten_text("x" * 40) == "x" * 40
    assert shorten_text("x" * 41) == "x" * 39 + "…"


def test_code_fences_around_a_table_are_removed() -> None:
    assert split_lines(b"```csv\na,b\n1,2\n```\n") == ["", "a,b", "1,2", "", ""]
    assert split_lines(b"```\na") == ["```", "a"]
