"""Tests of the one list of meetings and assemblies."""

import re

import pytest

from folkmoot_protocol.ids import format_operation_id
from tests.support.assemblies.assembly_pages import ROOF
from tests.support.assemblies.small_assemblies import ADA, BEN, DAY, MINUTE, AssemblyCouncil
from tests.support.councils.farm_councils import make_council
from tests.support.pages.page_client import open_pages, plain_page_text

pytestmark = pytest.mark.trio


def list_rows(page):
    return re.findall(r'href="[^"]*/(?:meet|assembly)/(baf\w+)"', page)


def hold_meeting(us):
    begun = us.world.clock
    meeting = us.world.say(ADA, "meet.call", {"at": begun})
    us.wait(DAY)
    us.world.say(ADA, "meet.hold", {"on": meeting, "begun": begun, "ended": begun + MINUTE}, (meeting,))
    return meeting


async def test_meetings_and_assemblies_are_listed_together_by_date(tmp_path):
    us = AssemblyCouncil()
    past = [hold_meeting(us), hold_meeting(us), us.call(ROOF)]
    us.reach(past[-1])
    us.wait(2 * DAY)
    past += [hold_meeting(us) for _ in range(9)]
    soon, late = (us.world.say(BEN, "meet.call", {"at": us.world.clock + days * DAY}) for days in (1, 40))
    expected = [format_operation_id(id) for id in (soon, us.call(ROOF), late, *reversed(past))]
    async with open_pages(tmp_path, us.world) as hall:
        first, second = await hall.page(BEN, "/meetings"), await hall.page(BEN, "/meetings?after=10")
        assert (list_rows(first), list_rows(second)) == (expected[:13], expected[13:])
        assert ["?after=10" in first, "Show older ones" in second] == [True, False]
        assert re.search("1 coming .* 1 item .* Past .* Minutes .* New meeting New assembly", plain_page_text(first))
        assert list_rows(await hall.page(BEN, "/meetings?after=-5")) == expected[:13]
        assert list_rows(await hall.page(BEN, f"/meetings?after={2**63 - 1}")) == []


async def test_council_without_assemblies_is_offered_their_rules(tmp_path):
    world, _ = make_council()
    async with open_pages(tmp_path, world) as hall:
        page = plain_page_text(await hall.page(ADA, "/meetings"))
        assert re.search(r"Rules for assemblies .* Nothing yet\. New meeting", page)
        assert "New assembly" not in page
