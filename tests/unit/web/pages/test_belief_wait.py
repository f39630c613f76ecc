"""The pages say why accepting a rescued commune's computer takes a week."""

import re

import pytest

from folkmoot_protocol.ids import format_operation_id
from tests.attacks.valleys import Valley
from tests.support.pages.page_client import open_pages
from tests.unit.web.pages.test_federation_margin import add_council, read_page

pytestmark = [pytest.mark.trio, pytest.mark.slow]


async def test_both_sides_learn_that_the_wait_exposes_an_impostor(tmp_path):
    valley = Valley(4)
    belief = valley.rescue(0)
    async with open_pages(tmp_path, valley.world) as hall:
        rescued = await add_council(hall, valley.communes[0])
        below = await rescued.page(rescued.world.founder, "/unheard")
        above = await read_page(hall, valley, "/unheard", by=1)
        for page in (below, above):
            assert re.search("a week.*impostor", page)
        valley.move(belief, range(1, 2))
        assert "Accept the new counting computers" in await read_page(hall, valley, "", by=2)


async def test_another_commune_is_asked_about_the_rescued_computer(tmp_path):
    valley = Valley(4)
    valley.move(valley.rescue(0), range(1, 4))
    (subject,) = valley.council.head.waiting()
    ballot = valley.ask(subject)
    id = format_operation_id(ballot)
    async with open_pages(tmp_path, valley.world) as hall:
        commune = await add_council(hall, valley.communes[1])
        member = commune.world.founder
        for path in ("", f"/question/{id}"):
            assert "Accept the new counting computers" in await commune.page(member, path)
        _, plan = await commune.press(member, f"/asked/{id}", {"choice": "yes", "why": ""})
        assert (plan["effect"]["ballot"], plan["effect"]["split"]) == (ballot.hex(), [[1, 1, "yes"]])
