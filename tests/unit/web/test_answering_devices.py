"""A replaced key is not removed while that would cancel an answer that it has signed."""

from pathlib import Path

import pytest

from tests.support.assemblies.assembly_pages import ROOF, appoint_proxy
from tests.support.assemblies.small_assemblies import BEN, CYD, DOV, AssemblyCouncil
from tests.support.pages.page_client import open_pages


@pytest.mark.trio
async def test_a_proxy_and_an_assent_hold_back_only_their_own_device(tmp_path: Path) -> None:
    us = AssemblyCouncil()
    appoint_proxy(us, us.call(ROOF), DOV, BEN)
    us.world.say(CYD, "motion.move", {"effect": {"kind": "remove", "membership": us.member(DOV)}})
    expected = [(DOV, [DOV.device(0).hex()]), (CYD, [CYD.device(0).hex()]), (BEN, [])]
    async with open_pages(tmp_path, us.world) as hall:
        for who, keys in expected:
            assert await hall.press(who, "/removals/early", {}) == (200, keys)
