"""Tests of the settings and of "Us": short lists, whose rows lead to screens of their own."""

import re
from html import unescape

import pytest

from folkmoot_protocol.ids import format_did_key
from tests.pages.halls import admit_member
from tests.support.councils.small_councils import Person, World
from tests.support.nodes.council_on_node import ADA, BEN, CLEO
from tests.support.pages.page_client import open_pages

pytestmark = pytest.mark.trio


def found_council(*others):
    world = World(named=True)
    for number, who in enumerate(others):
        admit_member(world, who, [ADA, *others[:number]])
    return world


def list_rows(page):
    return [unescape(one) for one in re.findall(r'<a class="voice" href="/c/\w+([^"#]*)', page)]


async def test_settings_have_under_60_words_and_no_screen_is_stored(tmp_path):
    world = found_council(BEN, CLEO)
    ben = world.council.head.persons()[BEN.key]
    keys = {name: key for name, key in BEN.enrolment(ben, 1).items() if name != "person"}
    world.say(BEN, "device.enrol", {"membership": ben, **keys})
    world.epoch()
    async with open_pages(tmp_path, world) as pages:
        await pages.page(BEN, "/us")
        assert "whose" in pages.headers
        page = await pages.page(BEN, "/me")
        shown = " ".join(re.findall(r'(?s)<nav class="bar".*?</nav>|<main.*?</main>', page))
        assert "Lost it?" in shown
        assert len(re.sub(r"<[^>]+>", " ", shown).split()) < 60
        titles = set()
        for address in list_rows(page):
            titles.add(re.search(r"<h1.*?</h1>", await pages.page(BEN, address))[0])
            assert not (address.startswith("/me") and "whose" in pages.headers), address
        assert len(titles) == len(list_rows(page)) == 11
        for id in ("nonsense", *map(format_did_key, (ADA.device(), BEN.device(), BEN.device(1)))):
            is_offered = 'data-act="lose"' in await pages.page(BEN, f"/me?show=device&id={id}")
            assert is_offered == (id == format_did_key(BEN.device(1)))
            assert "not listed" in await pages.page(BEN, f"/me?show=computer&id={id}")


@pytest.mark.slow
@pytest.mark.parametrize(("size", "shown"), [(9, 9), (10, 8)])
async def test_us_has_two_lines_of_faces_with_the_readers_among_them(tmp_path, size, shown):
    others = [Person(f"Zoe {number}") for number in range(size - 1)]
    async with open_pages(tmp_path, found_council(*others)) as pages:
        page = await pages.page(others[-1], "/us")
        assert (page.count('class="face h'), f"All {size}" in page) == (shown, shown < size)
        assert "<b>You</b>" in page
        assert (await pages.page(ADA, "/us?show=people")).count('class="face h') == size
        screens = [address for address in list_rows(page) if address.startswith("/us?")]
        assert len(screens) == 4
        for address in screens:
            assert list_rows(await pages.page(ADA, address)), address


async def test_adding_a_device_warns_if_no_phone_can_open_the_pages(tmp_path):
    async with open_pages(tmp_path, found_council(BEN)) as pages:
        assert "not on any phone" in await pages.page(BEN, "/me?show=add")
