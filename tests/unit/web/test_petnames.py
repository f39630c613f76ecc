"""Test that the names which this computer's user gave people stay off the pages."""

import pytest

from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.ids import format_operation_id
from tests.pages.halls import admit_member
from tests.support.councils.small_councils import Person, World
from tests.support.pages.page_client import open_pages

ADA, BEN = Person("Ada"), Person("Ben")


@pytest.mark.trio
async def test_pages_show_own_names_after_the_terminal_has_shown_petnames(tmp_path):
    world = World(named=True)
    admit_member(world, BEN, [ADA])
    proposal = world.proposal(BEN, "Bins", "By the door.")
    async with open_pages(tmp_path / "hall", world) as pages:
        service = pages.node.service
        service.set_petname(BEN.key, "Snorer")
        council = service.get_council(world.council.id)
        names = PeopleNames(service, council)
        assert {names.person(member).name for member in council.head.members} == {"Ada", "Snorer"}
        for path in ("", f"/p/{format_operation_id(proposal)}"):
            page = await pages.page(ADA, path)
            assert "Ben" in page
            assert "Snorer" not in page
