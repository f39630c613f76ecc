"""Tests of how the pages show requests to cancel a vote, without a browser."""

from pathlib import Path

import pytest

from folkmoot_protocol.ids import format_operation_id
from tests.support.assemblies.assembly_pages import ROOF, build_assembly_path
from tests.support.assemblies.small_assemblies import ADA, BEN, CYD, DOV, AssemblyCouncil
from tests.support.pages.page_client import open_pages, plain_page_text
from tests.vectors.council_histories import cast_in_ballot

pytestmark = pytest.mark.trio


async def test_everyone_sees_that_the_opener_asks_to_cancel(tmp_path: Path) -> None:
    us = AssemblyCouncil()
    call = us.call(ROOF)
    us.reach(call)
    ballot = us.open(call, 0)
    cast = cast_in_ballot(us.world, ballot, BEN, "yes")
    path = f"/b/{format_operation_id(ballot)}"
    us.world.say(DOV, "ballot.withdraw", {"ballot": ballot}, (ballot,))
    async with open_pages(tmp_path, us.world) as hall:
        assert "Dov asks to cancel this vote" in await hall.page(CYD, path)
        assert "to cancel this vote" not in await hall.page(CYD), "only the opener can warn everyone"

        us.world.say(ADA, "comment.write", {"on": ballot, "text": 0}, (ballot,), texts=("The sum is wrong.",))
        us.world.say(ADA, "ballot.withdraw", {"ballot": ballot}, (ballot, cast))
        await hall.hears()
        for who in (BEN, CYD):
            assert "Ada and Dov ask to cancel this vote" in await hall.page(who, build_assembly_path(call))
            for address in ("", path):
                page = plain_page_text(await hall.page(who, address))
                assert "Ada wrote The sum is wrong. 2 ask. It takes 3." in page
                assert page.count("Ask to cancel too") == 1
        assert "Ask to cancel too" not in await hall.page(ADA, path)
        for who, is_above in ((CYD, True), (BEN, False)):
            page = await hall.page(who, path)
            assert (page.index("Ask to cancel too") < page.index('data-act="vote"')) == is_above

        us.world.say(CYD, "ballot.withdraw", {"ballot": ballot}, (ballot,))
        us.wait(1000)
        await hall.hears()
        assert "to cancel this vote" not in await hall.page(BEN) + await hall.page(BEN, path)
