"""Tests of the ready-made lists, such as the shopping list: their own pages, the page "Us", and the menu "New".

The owner of an item sees different buttons than other members.
"""

import re
from pathlib import Path

import pytest

from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import found_with_members, leave
from tests.support.councils.small_councils import Person, World
from tests.support.pages.page_client import open_pages

pytestmark = pytest.mark.trio

ADA, BEN, CYD = (Person(name) for name in ("Ada", "Ben", "Cyd"))


def add_item(world: World, who: Person, to: str, title: str) -> bytes:
    return world.say(who, "list.add", {"to": to, "title": 0}, texts=(title,))


def mark_item(world: World, who: Person, item: bytes, state: str) -> bytes:
    return world.say(who, "list.mark", {"item": item, "state": state}, (item,))


def extract_text(html: str) -> str:
    return " ".join(re.sub("<[^>]+>", " ", html.partition("<main")[2]).split())


async def test_shopping_list_counts_what_is_left_and_leads_to_the_bill(tmp_path: Path) -> None:
    world = found_with_members("Ben", "Cyd")[0]
    async with open_pages(tmp_path, world) as hall:
        offered, addable = (await hall.page(ADA, "/us?show=tools")).split("Add a tool")
        assert "/list/shopping" not in offered
        assert "/list/shopping" in addable
        assert addable.count("<strong") == addable.count('</strong> <p class="fine">'), "each says what it is for"
        assert "/list/shopping" not in await hall.page(ADA, "/begin")
        assert re.findall(r'/(list\b[^"]*)"', addable) == ["list", "list/shopping"]
        assert re.findall(r'/list/(\w+)"', await hall.page(ADA, "/list")) == ["lending", "watering", "bringing"]
        milk, _, old = (add_item(world, ADA, "shopping", title) for title in ("Milk & honey", "Bread", "Yeast"))
        mark_item(world, BEN, milk, "taken")
        mark_item(world, CYD, old, "gone")
        await hall.hears()
        assert "/list/shopping" in await hall.page(ADA, "/begin")
        assert "Shopping list 1 thing" in extract_text(await hall.page(ADA, "/us?show=tools"))
        page = await hall.page(BEN, "/list/shopping")
        assert "Yeast" not in page
        assert re.findall(r'aria-pressed="(\w+)"', page) == ["true", "false"]
        (bill,) = re.findall(r'href="[^"]*(/money\?what=[^"#]*)', page)
        assert 'value="Milk &amp; honey"' in await hall.page(BEN, bill)
        assert "/money?what=" not in await hall.page(ADA, "/list/shopping")
        assert (await hall.asks(ADA, "/list/stolen"))[0] == 403


async def test_things_are_borrowed_by_others_and_removed_by_their_owner(tmp_path: Path) -> None:
    world = found_with_members("Ben", "Cyd")[0]
    drill = add_item(world, ADA, "lending", "Drill")

    async def buttons(who: Person) -> list[str]:
        return re.findall(r'data-item="[^"]*" data-state="(\w+)"', await hall.page(who, "/list/lending"))

    async with open_pages(tmp_path, world) as hall:
        assert (await buttons(ADA), await buttons(BEN)) == (["gone"], ["taken"])
        mark_item(world, BEN, drill, "taken")
        await hall.hears()
        assert [await buttons(who) for who in (ADA, BEN, CYD)] == [["free"], ["free"], []]
        assert "Borrowed: " in await hall.page(CYD, "/list/lending")


async def test_a_promise_ends_when_its_author_leaves(tmp_path: Path) -> None:
    world = found_with_members("Ben", "Cyd")[0]
    salad, tomatoes = add_item(world, ADA, "bringing", "Salad"), add_item(world, ADA, "watering", "Tomatoes")
    for item in (salad, tomatoes):
        mark_item(world, CYD, item, "taken")
    async with open_pages(tmp_path, world) as hall:
        for name, item in (("bringing", salad), ("watering", tomatoes)):
            assert format_operation_id(item) in await hall.page(ADA, f"/list/{name}")
            assert "data-state" not in await hall.page(BEN, f"/list/{name}")
        leave(world, CYD)
        record = world.epoch()
        assert record is not None
        await hall.hears()
        for name in ("bringing", "watering"):
            assert 'data-state="taken"' in await hall.page(BEN, f"/list/{name}")
