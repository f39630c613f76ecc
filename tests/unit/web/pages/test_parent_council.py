"""Tests of the pages of a federation of communes, for the delegate of one of them."""

from pathlib import Path

import pytest

from folkmoot.engine.serialization.key_offers import CouncilAddress
from folkmoot_protocol.ids import format_did_key, format_operation_id
from tests.support.councils.small_councils import wire
from tests.support.federations.endorsing_federations import TieredWorld, found_commune
from tests.support.federations.federations import VALLEY, build_mandate, decide, found_parent
from tests.support.pages.page_client import open_pages

pytestmark = pytest.mark.trio


async def test_a_delegate_shares_bills_with_communes_and_reads_texts_for_delegates(tmp_path: Path) -> None:
    mill, dock = found_commune("Mill"), found_commune("Dock")
    valley = TieredWorld(found_parent(name="The valley"), VALLEY, [mill, dock])
    for index, child in enumerate(valley.below):
        decide(child.world, child.people, build_mandate(child.world, valley.world, child.people[0]))
        valley.bring(index)
    delegate, parent_path = mill.people[0], f"//c/{format_operation_id(valley.id)}"
    async with open_pages(tmp_path, mill.world) as hall:
        await hall.node.service.submit([wire(one) for one in valley.world.said])
        # Her commune's members read that no one would replace her as their delegate.
        me = mill.world.council.head.persons()[delegate.key]
        page = await hall.page(mill.people[1], f"/us/{format_operation_id(me)}")
        assert "represents us in The valley. No one would take over until we choose someone." in page
        page = await hall.page(delegate, f"{parent_path}/money", device=5)
        assert all(format_operation_id(seat) in page for seat in valley.seats)
        # Her commune could not instruct her if the votes were hidden until the end.
        for form in ("/new?what=vote", "/needed"):
            page = await hall.page(delegate, parent_path + form, device=5)
            assert "can only answer if everyone sees the votes straight away" in page
            assert 'value="hidden"' not in page
            assert 'value="hidden"' in await hall.page(delegate, form)
        # A council further up also identifies her by her personal key, not by her commune's name.
        address = CouncilAddress(mill.id, "The lake", ((bytes(32), ()),))
        page = await hall.page(delegate, f"{parent_path}/together?text={address.text()}", device=5)
        assert f'data-person="{format_did_key(delegate.key)}"' in page
