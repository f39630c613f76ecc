"""Tests: next to a motion that needs one more agreement, pages show the members who have not answered yet."""

from pathlib import Path

import pytest

from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.small_councils import Person, World
from tests.support.pages.page_client import open_pages, plain_page_text

pytestmark = pytest.mark.trio
ADA, BEN, CYD, DOV, EVE = map(Person, ("Ada", "Ben", "Cyd", "Dov", "Eve"))
NOTHING = "not said anything yet"


async def test_members_without_an_answer_are_listed_beside_the_deciding_assent(tmp_path: Path) -> None:
    world = World(EVE, named=True)
    people = [EVE]
    for who in (ADA, BEN, CYD, DOV):
        world.admit(who, *people)
        people.append(who)
    proposal = world.proposal(ADA, "A rota for cleaning")
    effect = {"kind": "adopt", "proposal": proposal, "version": proposal, "replaces": None}
    motion = world.move(ADA, effect, (proposal,))
    path = f"/p/{format_operation_id(proposal)}"
    async with open_pages(tmp_path, world) as hall:
        assert NOTHING not in await hall.page(BEN, path), "his yes decides nothing yet"
        world.assent(BEN, motion)
        await hall.hears()
        page = plain_page_text(await hall.page(CYD, path))
        assert "If you agree, it is decided." in page
        assert "decided. Eve and " in page
        assert "have not said anything yet." in page
        assert NOTHING not in await hall.page(BEN, path), "he has said it"
        world.say(EVE, "comment.write", {"on": proposal, "text": 0}, (proposal,), texts=("Who buys the soap?",))
        await hall.hears()
        page = plain_page_text(await hall.page(CYD, path))
        assert "decided. Eve" not in page
        assert "has not said anything yet." in page
        world.say(DOV, "comment.write", {"on": proposal, "text": 0}, (proposal,), texts=("I do.",))
        await hall.hears()
        assert NOTHING not in await hall.page(CYD, path)


async def test_members_without_an_answer_are_listed_beside_a_motion_too(tmp_path: Path) -> None:
    world = World(ADA, named=True)
    world.admit(BEN, ADA)
    world.admit(CYD, ADA, BEN)
    membership = world.council.head.persons()[BEN.key]
    motion = world.move(BEN, {"kind": "office", "office": "treasurer", "members": [membership]})
    async with open_pages(tmp_path, world) as hall:
        page = plain_page_text(await hall.page(CYD, f"/m/{format_operation_id(motion)}"))
        assert "If you agree, it is decided. Ada has not said anything yet." in page
