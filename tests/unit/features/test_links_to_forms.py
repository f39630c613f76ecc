"""Links lead to the forms that the browser tests open by their addresses."""

from pathlib import Path

import pytest

from tests.support.assemblies.assembly_pages import ROOF, build_assembly_path
from tests.support.assemblies.small_assemblies import ADA, AssemblyCouncil
from tests.support.councils.account_entries import write_entry
from tests.support.pages.page_client import open_pages

pytestmark = [pytest.mark.trio, pytest.mark.slow]


async def test_pages_link_to_their_forms(tmp_path: Path) -> None:
    us = AssemblyCouncil("other", counts="both")
    write_entry(us.world, ADA, (("home", "flat 1"), -5000), (None, 5000), unit="EUR", heading="contributions")
    us.world.say(ADA, "rota.task", {"task": "Cooking", "days": [0]})
    call = us.call(ROOF)
    us.reach(call)
    assembly = build_assembly_path(call)
    links = {
        "/us": ["/meetings"],
        "/meetings": ["/assembly/new", "/assembly/shares"],
        assembly: [f"{assembly}/proxy", f"{assembly}/slips"],
        "/rules": ["/paper"],
        "/money": ["/year"],
        "/rota": ["/rota/tasks", "/rota/next"],
        "/plans": ["/plans/new"],
        "/committee": ["/committee?how=board"],
    }
    missing = []
    async with open_pages(tmp_path, us.world) as hall:
        for path, targets in links.items():
            page = await hall.page(ADA, path)
            missing += [target for target in targets if f'{target}"' not in page]
    assert missing == []
