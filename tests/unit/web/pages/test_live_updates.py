"""Tests of the state that a page claims to show, by which an open page decides whether to update itself."""

from pathlib import Path

import pytest

from folkmoot.web.pages import proposal
from folkmoot_protocol.ids import format_operation_id
from tests.support.pages.page_client import open_pages
from tests.unit.web.pages.test_proposal_list import ADA, BEN, build_street

pytestmark = pytest.mark.trio


async def test_page_does_not_claim_a_change_that_arrived_while_it_was_built(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    world = build_street()
    fee = world.proposal(ADA, "The fee", "40 euros.")
    address, add_changes = f"/p/{format_operation_id(fee)}", proposal.add_changes
    async with open_pages(tmp_path, world) as hall:

        async def build_while_a_comment_arrives(*arguments):
            world.say(BEN, "comment.write", {"on": fee, "text": 0}, (fee,), texts=("Too much.",))
            await hall.hears()
            return await add_changes(*arguments)

        with monkeypatch.context() as slow:
            slow.setattr(proposal, "add_changes", build_while_a_comment_arrives)
            page = await hall.page(ADA, address)
        latest = f'data-moment="{hall.node.service.state_id}"'
        assert "Too much." not in page
        assert latest not in page
        page = await hall.page(ADA, address)
        assert "Too much." in page
        assert latest in page
