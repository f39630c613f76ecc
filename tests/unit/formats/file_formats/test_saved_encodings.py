"""A file is read rightly at once or after one choice of its encoding, and never with other letters."""

import pickle
import quopri
from collections.abc import Callable
from datetime import date
from functools import partial
from io import BytesIO
from pathlib import Path
from zipfile import ZipFile

import pytest

from folkmoot.formats.file_formats.accounts.bank_file import read_bank_file
from folkmoot.formats.file_formats.archives.documents import read_document
from folkmoot.formats.file_formats.archives.people import list_names, read_member_tables
from folkmoot.formats.file_formats.archives.reader import UnknownEncodings, read_source
from folkmoot.formats.file_formats.elections import read_election
from folkmoot.support.text_decoding import UTF8, UnknownEncoding, decode_text
from folkmoot_protocol.errors import Malformed

FIRST = "Jörg Müller"
"""A name that reads alike in several encodings, so that the first line does not tell them apart."""
SAVED = [
    (FIRST, "Иван Петров", "utf-8"),
    (FIRST, "Ayşe Yılmaz", "utf-8-sig"),
    (FIRST, "Paweł Żak", "utf-16"),
    (FIRST, "Paweł Żak", "utf-16-le"),
    (FIRST, "Þóra Lefèvre", "windows-1252"),
    (FIRST, "Ayşe Yılmaz", "windows-1254"),
    (FIRST, "Paweł Żak", "windows-1250"),
    (FIRST, "Zoë Lefèvre", "cp850"),
    (FIRST, "Zoë Lefèvre", "mac-roman"),
    ("Ivan", "Иван Петров", "windows-1251"),
    ("Nikos", "Νίκος Παππάς", "windows-1253"),
    ("Ahmad", "أحمد علي", "windows-1256"),
    ("Wang", "王小明", "gbk"),
    ("Wang", "王小明", "big5"),
    ("Taro", "山田太郎", "cp932"),
    ("Kim", "김민준", "cp949"),
    ("Somchai", "สมชาย", "cp874"),
]
MEMBERS = "Name;Flat\n{};1\n{};2\n"
POLL = "Voter,{},{}\nAda,yes,no\nBen,yes,yes\n"
STATEMENT = "Date,Name,Description,Amount,Currency\n2027-05-13,{},rent,50.00,EUR\n2027-05-14,{},fee,-8.00,EUR\n"
MT940 = ":60F:C270501EUR1,\n:61:270513C50,N\n:86:166?20rent?32{}\n:61:270514D8,N\n:86:105?20fee?32{}\n"


def read_members(file: Path, encoding: str) -> list[str]:
    return list_names(read_member_tables(file.read_bytes(), date(2027, 6, 1), encoding))


def read_poll(file: Path, encoding: str) -> list[str]:
    return list(read_election(file, encoding=encoding).elections[0].candidates)


def read_payers(file: Path, encoding: str) -> list[str]:
    return [payment.who for payment in read_bank_file(file.read_bytes(), encoding=encoding).payments]


def read_minutes(file: Path, encoding: str) -> list[str]:
    return read_document("minutes.txt", file.read_bytes(), encoding).posts[0].text.split("\n")


def check_every_choice(read: Callable[[str], list[str]], names: list[str]) -> None:
    """Check that there is a choice, and that no preview with the right letters gives other names."""
    with pytest.raises(UnknownEncoding, match="not UTF-8") as refusal:
        read(UTF8)
    previews = pickle.loads(pickle.dumps(refusal.value)).previews
    assert len({preview.text for preview in previews}) == len(previews)
    letters = set("".join(names) + "…")
    plausible = [one for one in previews if all(letter.isascii() or letter in letters for letter in one.text)]
    assert [read(preview.encoding) for preview in plausible] == [names]


@pytest.mark.parametrize(
    ("template", "read"),
    [
        (MEMBERS, read_members),
        (POLL, read_poll),
        (STATEMENT, read_payers),
        (MT940, read_payers),
        ("{}\n{}", read_minutes),
    ],
    ids=["members", "poll", "statement", "mt940", "minutes"],
)
def test_names_are_right_at_once_or_after_one_choice(tmp_path: Path, template: str, read: Callable) -> None:
    file = tmp_path / "saved.csv"
    for *names, encoding in SAVED:
        file.write_bytes(template.format(*names).encode(encoding))
        if encoding in ("utf-8", "utf-8-sig", "utf-16"):
            assert read(file, UTF8) == read(file, "windows-1252") == names
        else:
            check_every_choice(partial(read, file), names)
            assert read(file, encoding) == names


def test_one_choice_settles_all_statements_of_a_zip(tmp_path: Path) -> None:
    names = [FIRST, "Ada", "Ben", "Ayşe Yılmaz"]
    data = BytesIO()
    with ZipFile(data, "w") as archive:
        archive.writestr("1.csv", STATEMENT.format(*names[:2]).encode("windows-1254"))
        archive.writestr("2.csv", STATEMENT.format(*names[2:]).encode("windows-1254"))
    (file := tmp_path / "all.zip").write_bytes(data.getvalue())
    check_every_choice(partial(read_payers, file), names)


def test_one_choice_settles_all_contacts_that_declare_no_encoding(tmp_path: Path) -> None:
    names = [FIRST, "Ayşe Yılmaz"]
    card = b"BEGIN:VCARD\nFN;ENCODING=QUOTED-PRINTABLE:%s\nEND:VCARD\n"
    file = tmp_path / "all.vcf"
    file.write_bytes(b"".join(card % quopri.encodestring(name.encode("windows-1254")) for name in names))
    check_every_choice(partial(read_members, file), names)


def test_each_file_for_an_archive_gets_its_own_choice() -> None:
    saved = {"Ayşe Yılmaz": "windows-1254", "Zoë": "utf-8", "Иван Петров": "windows-1251"}
    files = [("minutes.txt", text.encode(encoding)) for text, encoding in saved.items()]
    with pytest.raises(UnknownEncodings) as refusal:
        read_source(files)
    asked = pickle.loads(pickle.dumps(refusal.value)).files
    chosen = {key: one.encoding for key, (_, previews) in asked.items() for one in previews if one.text in saved}
    assert [entry.posts[0].text for entry in read_source(files, chosen).groups[0].entries] == list(saved)


@pytest.mark.parametrize(
    ("title", "encoding"),
    [
        ("Протокол", "cp866"),
        ("Toplantı kararı", "cp857"),
        ("Møte", "cp850"),
        ("Møte", UTF8),
        ("محضر الاجتماع", "cp720"),
        ("Πρακτικά", "cp737"),
        ("Posėdis", "cp775"),
        ("ישיבה", "cp862"),
    ],
)
def test_the_names_in_a_zip_become_titles_with_the_right_letters(title: str, encoding: str) -> None:
    name = title.encode(encoding)
    data = BytesIO()
    with ZipFile(data, "w") as archive:
        archive.writestr("X" * len(name) + ".txt", "We decided.")
    files = [("minutes.zip", data.getvalue().replace(b"X" * len(name), name))]
    chosen = {}
    if encoding != UTF8:
        with pytest.raises(UnknownEncodings) as refusal:
            read_source(files)
        ((key, (_, previews)),) = refusal.value.files.items()
        (chosen[key],) = [one.encoding for one in previews if title in one.text]
    assert [entry.title for entry in read_source(files, chosen).groups[0].entries] == [title]


@pytest.mark.parametrize(
    ("label", "text", "codec"),
    [("ascii", "Zoë", "cp1252"), ("windows-874", "สมชาย", "cp874"), ("Windows-31J", "①山田", "cp932")],
)
def test_an_encoding_can_be_named_as_in_a_browser(label: str, text: str, codec: str) -> None:
    assert decode_text(text.encode(codec), label) == text


@pytest.mark.parametrize(
    "name", ["", "klingon", "zlib", "unicode_escape", "punycode", "a\0", "x-user-defined", "\udc80"]
)
def test_a_name_that_is_no_encoding_is_refused(name: str) -> None:
    with pytest.raises(Malformed, match="is not a text encoding"):
        decode_text(b"Zo\xeb", name)


def test_an_encoding_that_gives_control_characters_does_not_fit() -> None:
    with pytest.raises(UnknownEncoding, match="5 €"):
        decode_text("5 €".encode("windows-1252"), "latin-1")


def test_no_preview_of_a_file_that_mixes_encodings_looks_right() -> None:
    with pytest.raises(UnknownEncoding, match=r"\(line 2\).*Jörg … ZoÃ«"):
        decode_text("Ada\rJörg\r".encode("windows-1252") + "Zoë".encode())
