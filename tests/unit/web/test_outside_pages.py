"""Tests: only a member's page from outside the local network tells the teller that a way is in use, or open."""

from dataclasses import replace
from pathlib import Path

import pytest

from folkmoot.web.app import build_application
from folkmoot.web.server.address import HallAddress
from folkmoot.web.visits import Hall
from tests.support.councils.small_councils import Person, World
from tests.support.pages.page_client import open_pages

PUBLIC = "93.184.216.34"
"""It only appears in the description of a request. Nothing connects to it."""
THROUGH_GATE = [True]
DIRECT = [False]


@pytest.mark.trio
async def test_only_members_from_outside_are_witnesses(tmp_path: Path) -> None:
    world = World()
    async with open_pages(tmp_path, world) as pages:
        noted: list[bool] = []
        local = replace(pages.hall.local, note_phone=noted.append)
        pages.hall = Hall(local, HallAddress("hall.test"), pages.hall.sign_in_links)
        app = build_application(pages.hall)

        async def visit(who: Person | None, client: str, forwarded_for: str = "") -> list[bool]:
            noted.clear()
            pages.app = lambda scope, receive, send: app({**scope, "client": (client, 1)}, receive, send)
            pages.adds = {"x-forwarded-for": forwarded_for} if forwarded_for else {}
            await pages.asks(who)
            return sorted(set(noted))

        member = world.founder
        assert await visit(member, "~token") == THROUGH_GATE
        assert await visit(member, PUBLIC) == DIRECT
        assert await visit(member, "127.0.0.1", f"192.168.1.7, {PUBLIC}") == DIRECT
        for stranger in (None, Person("Zed")):
            assert await visit(stranger, "~token") == await visit(stranger, PUBLIC) == []
        assert await visit(member, "127.0.0.1") == await visit(member, "192.168.1.7") == []
        assert await visit(member, "192.168.1.7", PUBLIC) == [], "only a proxy on this computer is believed"
        assert await visit(member, "127.0.0.1", f"{PUBLIC}, 192.168.1.7") == []
        assert await visit(member, "127.0.0.1", "unknown") == []
