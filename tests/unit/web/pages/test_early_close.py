"""Tests of the pages of a vote that ends once all have voted, without a browser."""

import re
from pathlib import Path

import pytest

from folkmoot.formats.i18n.languages import Language
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.farm_councils import ADA, BEN, CYD, make_council
from tests.support.pages.page_client import open_pages, plain_page_text
from tests.vectors.council_histories import cast_in_ballot, open_ballot, run_tellers

pytestmark = pytest.mark.trio
EARLIER = "If all of us vote before then, it ends ten minutes after the last vote."


async def test_the_page_announces_an_early_end_from_the_start_until_the_count(tmp_path: Path) -> None:
    world, teller = make_council()
    ballot = open_ballot(world, teller, {"rule": "majority-simple/1"}, deadline=world.clock + 86_400_000)
    path = f"/b/{format_operation_id(ballot)}"
    async with open_pages(tmp_path, world) as hall:
        assert EARLIER not in plain_page_text(await hall.page(BEN, path))
        world.say(ADA, "ballot.early", {"ballot": ballot}, (ballot,))
        await hall.hears()
        assert EARLIER not in plain_page_text(await hall.page(BEN, path)), "nobody has promised it yet"
        run_tellers(world, teller, 0, "teller.early")
        await hall.hears()
        assert EARLIER in plain_page_text(await hall.page(BEN, path))
        for who in (ADA, BEN):
            cast_in_ballot(world, ballot, who, "yes")
        await hall.hears()
        assert EARLIER in plain_page_text(await hall.page(BEN, path))
        assert re.search(rf"Until [\w ,:]+.* {re.escape(EARLIER)}", plain_page_text(await hall.page(BEN, path)))
        cast_in_ballot(world, ballot, CYD, "no")
        await hall.hears()
        page = await hall.page(BEN, path)
        assert "Everyone has voted. It ends ten minutes after the last vote" in plain_page_text(page)
        assert not re.search(r"[Uu]ntil \d", plain_page_text(page)), "no time is promised"
        assert 'data-act="vote"' in page
        run_tellers(world, teller, 0, "teller.certify")
        world.epoch()
        await hall.hears()
        page = plain_page_text(await hall.page(BEN, path))
        assert "Everyone has voted." not in page
        assert "Approved, 2 to 1." in page
        assert f"Counted on {Language().date(world.clock, 0)} by" in page, "a day before its deadline"
        form = await hall.page(BEN, "/new?what=vote")
        assert "Or once all of us have voted" in plain_page_text(form)
