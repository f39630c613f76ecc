"""Tests of saving a council's pages as one ZIP file, which opens offline and includes the proofs of results."""

import re
from datetime import UTC
from io import BytesIO
from pathlib import Path
from urllib.parse import unquote
from zipfile import ZipFile

import pytest

from folkmoot.formats.documents.certificate_file import read_certificate_file
from folkmoot.formats.i18n.english import with_full_dates
from folkmoot.formats.i18n.languages import load_language
from folkmoot_protocol.council.voting.certificate import verify_certificate
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.time_units import DAY_MS
from tests.pages.counted_ballots import hold_vote
from tests.support.councils.real_charters import Street, build_setup_charter
from tests.support.councils.restored_accounts import BANK, FUND, PEOPLE, found_council, lines_of
from tests.support.councils.small_councils import Person, World
from tests.support.federations.delegate_federations import DelegateFederation
from tests.support.pages.page_client import open_pages
from tests.support.pages.rule_forms import read_proposed
from tests.unit.web.pages.test_federation import open_first_commune

pytestmark = pytest.mark.trio

ADA = Person("Ada")


async def download_files(hall, who=ADA) -> dict[str, bytes]:
    data = await hall.download(who, f"/everything/{format_operation_id(hall.world.council.id)}")
    with ZipFile(BytesIO(data)) as saved:
        return {name: saved.read(name) for name in saved.namelist()}


@pytest.mark.slow
async def test_saved_pages_open_without_the_hall_and_have_the_proofs(tmp_path: Path) -> None:
    world = World(named=True)
    hold_vote(world, "Do we keep the old bench?", "majority-simple/1", (), [(ADA, "yes")])
    proposal = world.proposal(ADA, "A new bench", "Of larch.")
    for number in range(55):
        world.say(ADA, "comment.write", {"on": proposal, "text": 0}, (proposal,), texts=(f"Plank {number}.",))
    async with open_pages(tmp_path, world) as hall:
        files = await download_files(hall)
    pages = {name: data.decode() for name, data in files.items() if name.endswith(".html")}
    assert "Do we keep the old bench?" in pages["index.html"]
    assert any(all(text in page for text in ("Of larch.", "Plank 0.", "Plank 54.")) for page in pages.values())
    assert 'href="check.html"' in pages["index.html"]
    assert "<script" in pages.pop("check.html")
    for name, page in pages.items():
        assert "<script" not in page, name
        for link in re.findall(r'\s(?:href|src)="([^"#]+)', page):
            assert unquote(link) in files or link.startswith(("http", "mailto:")), f"{name} links to {link}"
    (proof,) = (name for name in files if name.startswith("proof-"))
    certificate = read_certificate_file(files[proof])
    assert verify_certificate(certificate, frozenset(certificate.tellers)).refusal is None
    assert b"archive.add" in files["protocol.md"]
    assert b"folkmoot/lot-seed/1" in files["protocol.md"]
    assert files["council.log"]


@pytest.mark.slow
async def test_a_long_discussion_is_saved_once_and_in_full(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("folkmoot.web.saved_texts._PAGE_ROWS", 40)
    world = World(named=True)
    text = rules = world.proposal(ADA, "Rules", "We meet on Mondays.\n\nWe cook in turns.")
    for number in range(2):
        body = {"proposal": rules, "replaces": text, "text": 0}
        text = world.say(ADA, "proposal.amend", body, tuple({rules, text}), texts=(f"We meet on day {number}.",))
    comments, notes = [f"Remark {n}." for n in range(60)], [f"Reason {n}." for n in range(8)]
    for comment in comments:
        world.say(ADA, "comment.write", {"on": rules, "text": 0}, (rules,), texts=(comment,))
    for note in notes:
        texts = (f"We meet on day 1.\n\nIdea {note[-2]}.", note)
        world.say(ADA, "proposal.suggest", {"on": text, "text": 0, "note": 1}, (text,), texts=texts)
    async with open_pages(tmp_path, world) as hall:
        live = await hall.page(ADA, f"/p/{format_operation_id(rules)}")
        files = await download_files(hall)
    pages = {name: data.decode() for name, data in files.items() if re.fullmatch(r"\d+\.html", name)}
    assert not all(comment in live for comment in comments)
    (full,) = (page for page in pages.values() if "Remark " in page)
    assert not any("<title>Your suggestion" in page for page in pages.values()), "a page for a single suggestion"
    assert [text for text in (*comments, *notes) if text not in full] == []
    assert any("We cook in turns." in page and "Remark " not in page for page in pages.values()), "the first version"
    first, second = files["texts-1.html"].decode(), files["texts-2.html"].decode()
    assert 'href="texts-1.html"' in files["index.html"].decode()
    assert ('href="texts-2.html"' in first, 'href="texts-3.html"' in second) == (True, False)
    assert re.findall(r"Remark \d+\.", first + second) == comments


@pytest.mark.slow
async def test_attached_files_are_saved(tmp_path: Path) -> None:
    world, plan = World(named=True), "%PDF-1.4 " + "plan " * 100
    world.say(ADA, "proposal.open", {"title": 0, "text": 1, "files": [2]}, texts=("A shed", "See the plan.", plan))
    async with open_pages(tmp_path, world) as hall:
        files = await download_files(hall)
    assert [data.decode() for name, data in files.items() if name.endswith(".pdf")] == [plan]


async def test_files_keep_a_harmless_ending_and_days_have_their_year(tmp_path: Path) -> None:
    world = World(named=True)
    files = {"Statutes.ODT": "Our statutes", "Map.svg": "<svg/>", "Notes": "Some notes"}
    body = {"title": 0, "text": 1, "files": [2, 3, 4]}
    proposal = world.say(ADA, "proposal.open", body, texts=("A shed", "See the files.", *files.values()))
    world.say(ADA, "talk.names", {"on": proposal, "names": 0}, (proposal,), texts=("\n".join(files),))
    world.say(ADA, "comment.write", {"on": proposal, "text": 0}, (proposal,), texts=("Of larch?",))
    async with open_pages(tmp_path, world) as hall:
        saved = await download_files(hall)
        live = await hall.page(ADA, f"/p/{format_operation_id(proposal)}")
    endings = {data: name.lstrip("0123456789") for name, data in saved.items()}
    assert [endings[text.encode()] for text in files.values()] == [".odt", "-svg.txt", ""]
    del saved["check.html"]
    pages = {name: re.sub("<[^>]*>", " ", data.decode()) for name, data in saved.items() if name.endswith(".html")}
    assert re.search(r"Ada\s*, on \d+ \w+ \d{4}", pages["texts-1.html"])
    assert "As known on" not in live
    for name, page in pages.items():
        assert "As known on" in page, name
        assert not re.findall(r"\b(?:yesterday|tomorrow)\b|Ada\W+today", page), name


@pytest.mark.parametrize("code", ["en", "de"])
async def test_full_dates_do_not_depend_on_the_day_of_reading(code: str) -> None:
    language = with_full_dates(load_language(code, UTC))
    noon = 1_800_014_400_000
    for now in (noon - DAY_MS, noon, noon + DAY_MS, noon + 3 * DAY_MS):
        times = [write(noon, now) for write in (language.day, language.date, language.until, language.format_end)]
        days = [write("2027-01-15", now) for write in (language.format_near_day, language.format_weekday_date)]
        assert [text for text in times + days if not re.search("15.*2027", text)] == []
    assert "2027" not in load_language(code, UTC).date(noon, noon)


async def test_every_text_is_saved_even_if_there_are_too_many_pages(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("folkmoot.web.saved_pages._MAX_PAGES", 5)
    world = World(named=True)
    world.proposal(ADA, "A new bench", "Of <b>larch</b>.")
    async with open_pages(tmp_path, world) as hall:
        files = await download_files(hall)
    assert [name for name, data in files.items() if b"Of &lt;b&gt;larch" in data] == ["texts-1.html"]
    assert b"reached its limit of 5 pages" in files["index.html"]


async def test_an_entry_has_its_own_page_only_if_no_list_has_all_of_it(tmp_path: Path) -> None:
    world = found_council()
    treasurer = PEOPLE[0]

    def pay_in(amount: int, *texts: str, **fields: object) -> bytes:
        body = {
            "day": "2027-01-05",
            "unit": "EUR",
            "lines": lines_of(world, (FUND, amount), (BANK, -amount)),
            "text": 0,
        }
        return world.say(treasurer, "book.entry", body | fields, texts=texts)

    pay_in(100, "For nails")
    pay_in(200, "For paint", "%PDF-1.4 A receipt", files=[1])
    glue = pay_in(300, "For glue")
    world.say(treasurer, "comment.write", {"on": glue, "text": 0}, (glue,), texts=("So much?",))
    async with open_pages(tmp_path, world) as hall:
        files = await download_files(hall, treasurer)
    single = b"".join(data for data in files.values() if b'id="payment"' in data)
    assert [words in single for words in (b"For nails", b"For paint", b"So much?")] == [False, True, True]
    assert b"%PDF-1.4 A receipt" in files.values()
    (link,) = re.findall(r'<a href="([^"]+)"(?:(?!<a ).)*For nails', files["texts-1.html"].decode(), re.DOTALL)
    with ZipFile(BytesIO(files[link])) as spreadsheet:
        assert any(b"For nails" in spreadsheet.read(name) for name in spreadsheet.namelist())
    assert b"reached its limit" not in files["index.html"]


async def test_saved_rules_do_not_say_today(tmp_path: Path) -> None:
    valley = DelegateFederation("Barn", "Dock", "Hill", named=True)
    member = valley.below[0].people[1]
    async with open_first_commune(tmp_path, valley) as hall:
        files = await download_files(hall, member)
    pages = [data.decode() for name, data in files.items() if name.endswith(".html")]
    assert [found for page in pages for found in re.findall(r"\bToday\b.{0,40}", page)] == []
    assert any("<small>2 of 2</small>" in page for page in pages)
    assert any("<b>2 of 3 communes</b>" in page for page in pages)


async def test_saved_proposal_for_a_rule_does_not_say_today(tmp_path: Path) -> None:
    us = Street(build_setup_charter(), 6)
    member = us.people[0]
    async with open_pages(tmp_path, us.world) as hall:
        effect = read_proposed(await hall.page(member, "/rules/change?rule=mandates.term&value=30"))
        motion = us.world.move(member, effect)
        await hall.hears()
        assert "Today 2 of 6" in await hall.page(member, f"/m/{format_operation_id(motion)}")
        files = await download_files(hall, member)
    pages = [data.decode() for name, data in files.items() if name.endswith(".html")]
    proposals = [page for page in pages if "if a fifth ask for it" in page]
    assert any("2 of 6" in page for page in proposals)
    assert not any("Today" in page for page in proposals)
