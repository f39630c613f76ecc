"""Tests: the pages ask a computer's owner, and only the owner, whether it stays on."""

from pathlib import Path

import pytest

from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.engine.serialization.seat_application import read_offer
from folkmoot_protocol.council.operations.kinds import node_message
from folkmoot_protocol.keys import NODE_DOMAIN, sign
from tests.support.councils.small_councils import seed
from tests.support.federations.federations import build_mandate, decide, found_parent, found_test_commune
from tests.support.pages.page_client import open_pages

pytestmark = [pytest.mark.trio, pytest.mark.slow]

QUESTION, BUTTON = "server stay on?", "This computer stays on"


async def test_the_owner_is_asked_after_joining_and_can_take_the_offer_back(tmp_path: Path) -> None:
    parent, (child, people) = found_parent(), found_test_commune("mill")
    owner, delegate, other = people
    membership = child.council.membership_of(child.council.id)
    assert membership is not None
    possession = sign(seed("node", child.teller.name), NODE_DOMAIN, node_message(membership, child.teller.node))
    child.say(owner, "node.enrol", {"node": child.teller.node, "possession": possession, "addresses": []})
    decide(child, people, {"kind": "join", "parent": parent.council.id})
    decide(child, people, build_mandate(child, parent, delegate))
    async with open_pages(tmp_path, child, keys=NodeKeys(seed("node", child.teller.name), child.teller.seed)) as pages:

        async def is_offered() -> bool:
            await pages.page(other, "/application")
            return read_offer(pages.data, parent.council.id) is not None

        assert BUTTON in await pages.page(owner)
        reminder = await pages.page(delegate)
        assert QUESTION in reminder
        assert BUTTON not in reminder
        assert QUESTION not in await pages.page(other)
        assert (await pages.post(delegate, "/stays-on", {"stays_on": True}))[0] == 403
        assert (await pages.post(delegate, "//keeper/stays-on", {"stays_on": True}))[0] == 403
        assert not await is_offered()
        for answer in (True, False):
            assert (await pages.post(owner, "/stays-on", {"stays_on": answer}))[0] == 200
            assert await is_offered() is answer
            assert BUTTON not in await pages.page(owner)
            assert ("Take the offer back" if answer else BUTTON) in await pages.page(owner, "/computers")
