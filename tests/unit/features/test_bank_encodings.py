"""Tests of statements that are not UTF-8: one choice for each bank account, and lines that were misread before."""

from pathlib import Path

import pytest

from folkmoot.support.garbled_text import is_garbled
from folkmoot_protocol.codec import encode
from tests.support.accounts.bank_files import Line, write_statement
from tests.support.accounts.desks import ADA, bring, new_desk, places
from tests.support.councils.small_councils import World
from tests.support.harness.dialogues import converse
from tests.support.nodes.homes import run_in_thread
from tests.support.pages.page_client import open_pages
from tests.warm_moot import PreloadedMoot

TURKISH = "windows-1254"


def save_statement(payer: str, encoding: str = TURKISH) -> bytes:
    return write_statement("csv", [Line("2025-05-15", 5000, payer, "fee")]).decode().encode(encoding)


@pytest.mark.parametrize("kind", ["csv", "csv without balance"])
def test_a_line_with_a_misread_name_is_not_recorded_again(kind: str) -> None:
    payers = ["Ayşe Yılmaz", "Şule Işık", "Ayşe Yılmaz", "Doğan Çağlar", "Şule Işık", "Işıl Öz"]
    days = ["05-03", "05-03", "05-14", "05-20", "05-20", "06-02"]
    lines = [Line(f"2025-{day}", 5000, who, "aidatı", "ours:fees") for day, who in zip(days, payers, strict=True)]

    def misread(text: str) -> str:
        return text.encode(TURKISH).decode("windows-1252")

    desk = new_desk()
    bring(desk, kind, [line._replace(who=misread(line.who), text=misread(line.text)) for line in lines[:5]])
    assert places(desk) == {"bank": 25000}
    for _ in range(2):
        bring(desk, kind, lines)
        assert places(desk) == {"bank": 30000}


@pytest.mark.slow
@pytest.mark.trio
async def test_the_choice_is_remembered_for_one_account_as_far_as_it_settles_the_letters(tmp_path: Path) -> None:
    async with open_pages(tmp_path / "hall", World(named=True)) as hall:

        async def upload(data: bytes, encoding: str | None = None, place: str = "bank") -> str | dict[str, str]:
            """Return the payer, or the encoding of each preview."""
            status, reply = await hall.press(ADA, "/year/bank", encode([data, "EUR", place, None, encoding]))
            if status == 200:
                return reply["asked"][0]["lines"][0]["who"]
            return {choice["text"]: choice["encoding"] for choice in reply["questions"][0]["choices"]}

        for payer in ("Jörg", "Ayşe"):
            previews = await upload(save_statement(payer))
            (right,) = [encoding for text, encoding in previews.items() if payer in text]
            assert await upload(save_statement(payer), right) == payer
        assert await upload(save_statement("Jürgen", "utf-8")) == "Jürgen"
        cut_letter = save_statement("Jürgen Groß", "utf-8").replace(b"fee", b"caf\xc3")
        assert isinstance(await upload(cut_letter), dict)
        assert await upload(save_statement("Doğan")) == "Doğan"
        assert isinstance(await upload(save_statement("Doğan"), place="savings"), dict)
        assert isinstance(await upload(save_statement("Doğan"), ""), dict)
        assert isinstance(await upload(save_statement("Doğan")), dict)


@pytest.mark.slow
@pytest.mark.trio
async def test_the_choice_is_asked_for_again_if_it_garbles_a_payer(tmp_path: Path) -> None:
    desk = new_desk()
    bring(desk, "csv", [Line("2025-04-15", 5000, "Jörg Roth", "fee"), Line("2025-04-16", 5000, "Ute Groß", "fee")])
    async with open_pages(tmp_path / "hall", desk.world) as hall:

        async def is_asked(payer: str, written: str, chosen: str | None = None) -> bool:
            body = encode([save_statement(payer, written), "EUR", "bank", None, chosen])
            _, reply = await hall.press(ADA, "/year/bank", body)
            return "questions" in reply

        assert not await is_asked("Jörg Roth", "windows-1252", "windows-1252")
        assert not await is_asked("René Roux", "windows-1252")
        assert await is_asked("Jörg Roth", "cp850")
        assert await is_asked("Ute Groß", "cp850"), "only the recorded name speaks against Groá"
        assert await is_asked("Käthe Köhler", "cp850"), "she is new"
        assert not await is_asked("Jörg Roth", "cp850", "windows-1252"), "a person's answer stands"
        assert not await is_asked("Jörg Roth", "cp850", "cp850")
        assert not await is_asked("Jörg Roth", "cp850")


@pytest.mark.parametrize(
    ("text", "written", "read"),
    [
        ("Jörg MüLLER, STRAßE 3, 20m² für 50€ „Gebühr“ Müller\xb4s", "windows-1252", "cp850"),
        ("Hélène d\u2019Orléans, prélèvement n°4 «Noël» adhérent·e", "windows-1252", "mac-roman"),
        ("René Lefèvre", "cp850", "windows-1252"),
        ("Jörg Müller", "windows-1252", "windows-1251"),
        ("Żółć, Wąsik, Wiśniewska", "iso-8859-2", "windows-1250"),
        ("Ayşe Işık düşüğü ödeme günü", "windows-1254", "cp850"),
        ("Иван Петров, взнос №4, СберБанк", "windows-1251", "cp866"),
        ("Γιώργος Παπαδόπουλος, \u03a0A\u03a0A\u03a3", "windows-1253", "windows-1252"),
        ("محمد علي،رُسُوم", "windows-1256", "windows-1252"),
    ],
)
def test_only_a_misread_text_is_garbled(text: str, written: str, read: str) -> None:
    assert not is_garbled([text])
    assert is_garbled([text.encode(written).decode(read)])


@pytest.mark.long
def test_a_script_names_the_encoding_and_a_person_picks_it(tmp_path: Path, warm_moot: PreloadedMoot) -> None:
    file = tmp_path / "may.csv"
    file.write_bytes(save_statement("Ayşe Yılmaz"))
    with run_in_thread(tmp_path / "ana") as node:
        ana = node.home
        ana.person("ana")
        ana.sign("council", "found", "--name", "Mill", "--reason", "few")
        bank = ("year", "bank", str(file))
        assert ana.moot(*bank, "--encoding", TURKISH, "--dry-run").code == 0
        refused = ana.moot(*bank)
        assert (refused.code, refused.out) == (1, "")
        assert "--encoding windows-1254: 2025-05-15,Ayşe Yılmaz" in refused.err
        printed = next(line for line in refused.err.splitlines() if "Ayţe" in line).partition(":")[0].split()
        assert printed == ["--encoding", "windows-1250,iso-8859-2"]
        assert "Ayţe" in ana.moot(*bank, *printed).out
        assert ana.moot(*bank, "--encoding", "klingon").code == 2
        assert "Ayþe Yýlmaz" in ana.moot(*bank, "--encoding", "windows-1252").out
        assert "This file was read as windows-1252" in ana.moot(*bank).out

        def pick(screen: str) -> str:
            return next(line.split()[0] for line in screen.splitlines() if "Ayşe Yılmaz" in line)

        assert converse(warm_moot, ana, "year bank may.csv --ask", pick).code == 0
        assert "Ayşe Yılmaz" in ana.moot(*bank).out
        ana.sign(*bank, "--is", "Ayşe Yılmaz=ours:", "--write")
        later = tmp_path / "june.csv"
        later.write_bytes(save_statement("Ayşe Yılmaz", "cp857").replace(b"05-15", b"06-15"))
        assert "--encoding cp857: 2025-06-15,Ayşe Yılmaz" in ana.moot("year", "bank", str(later)).err
        assert converse(warm_moot, ana, "propose Fees --file may.csv", "0").code == 1
        assert ana.sign("propose", "Fees", "--file", str(file), "--encoding", TURKISH).code == 0
        assert "Ayşe Yılmaz" in ana.moot("show", "Fees").out


@pytest.mark.long
def test_a_household_with_a_misread_name_is_not_asked_twice(tmp_path: Path) -> None:
    file = tmp_path / "due.csv"
    file.write_bytes("household,amount\nYılmaz,50\nMüller,40\n".encode(TURKISH))
    with run_in_thread(tmp_path / "ana") as node:
        ana = node.home
        ana.person("ana")
        ana.sign("council", "found", "--name", "Mill", "--reason", "few")
        due = ("year", "due", str(file), "--unit", "EUR")
        ana.sign(*due, "--encoding", "windows-1252", "--write")
        refused = ana.moot(*due, "--encoding", TURKISH)
        assert (refused.code, refused.out) == (1, "")
        assert "Yılmaz may be the household Yýlmaz" in refused.err
        assert "€90.00 from 2 households" in ana.moot(*due, "--encoding", TURKISH, "--gone", "Yýlmaz").out
        file.write_text("household,amount\nYýlmaz,50\nYılmaz,50\n", "utf-8")
        assert "€140.00 from 3 households" in ana.moot(*due).out
