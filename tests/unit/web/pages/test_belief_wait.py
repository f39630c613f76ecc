"""The pages say why accepting a rescued commune's computer takes a week."""

import re

import pytest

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
