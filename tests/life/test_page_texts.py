"""Tests of the texts on a simulated commune's pages at the end of a story."""

from html import unescape
from pathlib import Path

import pytest

from folkmoot.formats.i18n.languages import list_languages
from folkmoot_protocol.ids import format_operation_id
from tests.life.page_links import find_broken_pages, serve_pages
from tests.life.stories import commune_after, simulate_unchecked
from tests.support.harness.repetitions import repetitions
from tests.support.pages.page_client import open_pages, plain_page_text

pytestmark = pytest.mark.trio


@pytest.mark.slow
@pytest.mark.parametrize(
    ("steps", "place", "there", "gone"),
    [
        (
            "Ada propose; Ben refuse 1; Ada change 1; Ben agree 1; Cyd refuse 1; Dov agree 1",
            "p",
            "Cyd disagreed",
            "Ben disagreed",
        ),
        ("Ada office Ben; Cyd refuse 1; Cyd agree 1", "m", "Cyd agrees", "Cyd disagreed"),
        ("Ada propose; Cyd change 1; Cyd change_back 2", "p", "1 of us agrees", "This was deleted."),
        ("Ada propose; Ada erase_words 1", "p", "This was deleted.", "This has not arrived yet."),
    ],
    ids=[
        "an objection to a text is outdated",
        "an objection to a motion is outdated",
        "a change is withdrawn",
        "a text is deleted",
    ],
)
async def test_pages_omit_outdated_statements(steps: str, place: str, there: str, gone: str, tmp_path: Path) -> None:
    c = commune_after(steps)
    async with open_pages(tmp_path, c.world) as hall:
        page = plain_page_text(await hall.page(c.people["Dov"].person, f"/{place}/{format_operation_id(c.made[1])}"))
    assert there in page
    assert gone not in page


async def test_two_members_are_not_offered_decisions_about_each_other(tmp_path: Path) -> None:
    c = commune_after("Ada propose", 2)
    async with open_pages(tmp_path, c.world) as hall:
        page = await hall.page(c.people["Ada"].person, f"/us/{format_operation_id(c.member('Ben'))}")
    assert "neither can decide that about the other" in page
    assert 'data-act="remove"' not in page
    assert 'data-act="letterAgain"' not in page, "nobody but Ada could say whose the new keys are"


async def test_a_member_who_rejoins_with_her_recovery_words_keeps_her_debts(tmp_path: Path) -> None:
    c = commune_after("Ada pay; Ben yes 1; Ben leave; Ada invite; Ada agree 4; Cyd agree 4")
    async with serve_pages(tmp_path, c) as hall:
        who, device = c.people["Ben"]
        assert "You owe Ada €15.00." in plain_page_text(await hall.page(who, "/money", device=device))
        assert "Ben owes you €15.00." in plain_page_text(await hall.page(c.people["Ada"].person, "/money"))


@pytest.mark.slow
async def test_special_characters_at_the_start_of_a_text_are_shown(tmp_path: Path) -> None:
    c, pages = (
        commune_after("Ada propose; Ben propose - 1; Cyd remark 1 2; Dov remark 1 3; Dov pay - 1; Ada remark 1"),
        list[str](),
    )
    async with serve_pages(tmp_path, c) as hall:
        assert await find_broken_pages(hall, c, "Ben", "en", 30, pages) == []
    shown = unescape(" ".join(map(plain_page_text, pages)))
    written = [
        text
        for one in c.world.said
        for text in (part.data.decode(errors="replace") for part in one.contents if part)
        if text[:1] in set(">-*#")
    ]
    assert len(written) == 6
    assert [text for text in written if text not in shown] == []


@pytest.mark.slow
@pytest.mark.parametrize("seed", repetitions(range(12), quick=1, long=0))
async def test_every_link_leads_to_a_page_after_a_random_simulation(seed: int, tmp_path: Path) -> None:
    c, languages = simulate_unchecked(seed, 50), list_languages()
    async with serve_pages(tmp_path, c) as hall:
        for index, name in enumerate(c.here()[:3]):
            assert await find_broken_pages(hall, c, name, languages[(seed + index) % len(languages)], 60) == []
