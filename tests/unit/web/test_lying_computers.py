"""A computer that denies its own teller key cannot block the changes of tellers that the pages prepare."""

import pytest

from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.views.queries.tellers.teller_exchange import plan_teller_exchange
from tests.support.councils.small_councils import Teller, seed
from tests.support.pages.page_client import open_pages
from tests.support.pages.signing_scenes import BEN
from tests.support.pages.teller_proposals import FiveComputers

pytestmark = [pytest.mark.slow, pytest.mark.trio]


def open_bens_pages(path, us):
    bens = us.computers["Ben"]
    return open_pages(path, us, keys=NodeKeys(seed("node", bens.name), bens.seed))


def connect_and_offer(pages, us, monkeypatch):
    """Let all five computers count as connected, and offer themselves."""
    nodes = {one.node for one in us.computers.values()}
    monkeypatch.setattr(pages.hall.local.network, "list_connected_peers", lambda: nodes)
    for keys in us.build_change("Ada Ben Cleo Dan Eva").tellers:
        pages.node.service.seat_applications.note_offer(us.council.id, keys.node, keys)


async def test_a_teller_that_denies_its_key_is_the_one_to_be_replaced(tmp_path, monkeypatch):
    us = FiveComputers().appoint("Ada Cleo Dan Eva")
    liar = us.computers["Cleo"].node
    honest = {one.node for one in us.computers.values()} - {liar}
    async with open_bens_pages(tmp_path, us) as pages:
        connect_and_offer(pages, us, monkeypatch)
        pages.node.service.teller_keys.note(liar, Teller("other").key)
        exchange = plan_teller_exchange(pages.hall.local, us.council)
        assert {one.node for one in exchange.change.tellers} == honest
        assert "reports another key than the one that we appointed" in await pages.page(BEN, "/computers")
        status, offer = await pages.press(BEN, "/computers", {})
        assert status == 200, offer
        assert {bytes.fromhex(one["node"]) for one in (offer, *offer["others"])} == honest


async def test_an_offer_that_its_computer_denies_is_passed_over(tmp_path, monkeypatch):
    us = FiveComputers().appoint("Ben")
    async with open_bens_pages(tmp_path, us) as pages:
        connect_and_offer(pages, us, monkeypatch)
        liar = plan_teller_exchange(pages.hall.local, us.council).joining[0]
        pages.node.service.teller_keys.note(liar, Teller("other").key)
        joining = plan_teller_exchange(pages.hall.local, us.council).joining
        assert len(joining) == 3
        assert liar not in joining
