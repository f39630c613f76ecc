"""Tests of the limit on accents that are stacked on one letter."""

from pathlib import Path
from unicodedata import normalize

import pytest

from folkmoot.formats.texts.stacked_marks import limit_stacked_marks
from tests.support.councils.small_councils import World
from tests.support.pages.page_client import open_pages

TOWER = "\u030a" * 60


@pytest.mark.parametrize("text", ["Việt Nam", "ᾄδω", "בְּרֵאשִׁ֖ית", "ที่นี่", "བསྒྲུབས", "مُحَمَّدٌ", "👩‍👩‍👧‍👧❤️‍🔥1️⃣"])
def test_ordinary_spelling_is_kept(text: str) -> None:
    assert limit_stacked_marks(normalize("NFD", text)) == normalize("NFD", text)


@pytest.mark.parametrize("marks", [TOWER, "\u0e47" * 60, "\u0323\u0301" * 30, "\u0301\u200d" * 60, "\U0001d185" * 60])
def test_a_tower_is_cut_in_text_but_not_in_attributes(marks: str) -> None:
    tag = f'<p data-title="a{marks}b{marks}">'
    limited = limit_stacked_marks(f"{tag}a{marks}b{marks}</p>{tag}")
    assert (limited.startswith(tag), limited.endswith(tag)) == (True, True)
    assert 4 <= len(limited[len(tag) : limited.index("</p>")].replace("\u200d", "")) <= 10


@pytest.mark.trio
async def test_pages_show_no_tower(tmp_path: Path) -> None:
    world = World(named=True)
    world.proposal(world.founder, f"Sauna{TOWER} times")
    async with open_pages(tmp_path, world) as hall:
        assert f"Sauna{TOWER[:2]} times" in await hall.page(world.founder, "/proposals")
