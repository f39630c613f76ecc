"""A council of nine that works on one proposal, and its pages without a browser."""

import re
from collections.abc import AsyncIterator
from html import unescape
from pathlib import Path

import pytest

from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.views.queries.discussion.proposals import build_proposal_answer
from folkmoot_protocol.council.charter import NEWEST_RULES
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import membership
from tests.pages.halls import admit_member
from tests.support.councils.small_councils import Person, World, small_charter
from tests.support.pages.page_client import PageClient, open_pages

__all__ = ["ANA", "BEN", "CLEO", "DAN", "EVA", "FINN", "FIRST", "HUGO", "INES", "JO", "Garden", "garden", "of"]

PEOPLE = CLEO, HUGO, ANA, BEN, DAN, EVA, FINN, INES, JO = [
    Person(name) for name in ("Cleo", "Hugo", "Ana", "Ben", "Dan", "Eva", "Finn", "Ines", "Jo")
]
FIRST = "The fee is 30 euros.\n\nDogs stay outside."


class Garden:
    """Nine members, of whom five decide. Cleo has proposed `FIRST`."""

    def __init__(self, world: World, pages: PageClient) -> None:
        self.world, self.pages = world, pages
        self.first = world.proposal(CLEO, "Rules", FIRST)
        self.path = f"/p/{format_operation_id(self.first)}"

    def amend(self, who: Person, text: str, base: bytes | None = None, title: str = "Rules", **more) -> bytes:
        body = {"proposal": self.first, "replaces": base or self.first, "text": 0, "note": 1, "title": 2}
        return self.world.say(who, "proposal.amend", body, (body["replaces"],), texts=(text, "A note.", title), **more)

    def agree(self, version: bytes, *people: Person, replaces: bytes | None = None) -> bytes:
        effect = {"kind": "adopt", "proposal": self.first, "version": version, "replaces": replaces}
        motion = self.world.move(people[0], effect, (version,))
        for person in people[1:]:
            self.world.assent(person, motion)
        self.world.epoch(self.world.clock)
        return motion

    def suggest(self, who: Person, text: str, on: bytes | None = None) -> bytes:
        return self.world.say(
            who, "proposal.suggest", {"on": on or self.first, "text": 0}, (on or self.first,), texts=(text,)
        )

    def comment(self, who: Person, on: bytes, text: str) -> bytes:
        return self.world.say(who, "comment.write", {"on": on, "text": 0}, (on,), texts=(text,))

    def erase(self, who: Person, operation: bytes, index: int) -> None:
        self.world.say(who, "talk.erase", {"operation": operation, "attachments": [index]}, (operation,))

    async def html(self, who: Person | None, path: str = "") -> str:
        await self.pages.hears()
        status, page = await self.pages.asks(who, self.path + path)
        assert status == 200
        return page

    async def read(self, who: Person | None, part: str, path: str = "") -> str:
        """Return the visible words of the page from the element with the id `part` to the next live part."""
        start = (await self.html(who, path)).partition(f' id="{part}"')[2].partition(">")[2]
        return " ".join(unescape(re.sub(r"<[^>]*>", "", re.split(r"<[^>]* data-live", start)[0])).split())

    async def signs(self, who: Person, path: str = "") -> list[str]:
        """Return the ids of the versions that the page's button would sign."""
        return " ".join(re.findall(r'data-act="agree" data-what="([^"]*)"', await self.html(who, path))).split()

    async def asked(self, who: Person) -> list[tuple[str, str]]:
        await self.pages.hears()
        service = self.pages.node.service
        items = list_inbox_items(service, service.councils[self.world.council.id], membership(self.world, who))
        return [(item.kind, item.section) for item in items]

    async def answer(self):
        await self.pages.hears()
        council = self.pages.node.service.councils[self.world.council.id]
        return build_proposal_answer(self.pages.node.service, council, council.discussion.proposals[self.first])


def of(version: bytes) -> str:
    return f"?text={format_operation_id(version)}"


@pytest.fixture
async def garden(tmp_path: Path) -> AsyncIterator[Garden]:
    charter = small_charter(rules=[NEWEST_RULES], visibility="public", durations={"discussion": 0, "notice": 0})
    world = World(CLEO, charter, named=True)
    for number, person in enumerate(PEOPLE[1:], 1):
        admit_member(world, person, PEOPLE[:number])
    async with open_pages(tmp_path / "home", world) as pages:
        yield Garden(world, pages)
