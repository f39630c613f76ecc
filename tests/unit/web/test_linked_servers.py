"""A page names the servers that it takes from a link, and a move uses no others."""

from contextlib import closing
from urllib.parse import quote

import pytest
import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.serialization.key_offers import CouncilAddress
from folkmoot.engine.storage.store import Store
from folkmoot.runtime.run import read_clock
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.small_councils import Teller, seed
from tests.support.nodes.homes import Home, run_in_thread
from tests.support.pages.local_browser import Browser
from tests.support.pages.move_links import write_move_link
from tests.support.pages.page_client import open_pages, plain_page_text
from tests.support.pages.signing_scenes import BEN, Commune

pytestmark = pytest.mark.slow


def check_refusal(browser, link, reason):
    assert reason in browser.ask("GET", f"/bring?council={link}").said
    assert reason in str(browser.ask("POST", "/begin/bring", {"text": link}).said)


def test_a_move_names_its_servers_and_only_returns_to_the_address_shown(tmp_path):
    council = format_operation_id(seed("council"))
    with run_in_thread(tmp_path / "home") as node:
        browser = Browser.at(node.home.config)
        link = write_move_link(council, gate="other.test", nodes=[("00" * 32, ["/dns/copy.test/tcp/4747"])])
        shown = plain_page_text(browser.ask("GET", f"/bring?council={link}").said)
        assert {"mill.valley.test", "gate.other.test", "copy.test"} <= set(shown.split())
        for wrong in (
            {"back": "mill.valley.test.other.test"},
            {"name": "mill.valley.test@other.test", "back": "mill.valley.test@other.test"},
            {"gate": "valley.test or.test"},
        ):
            check_refusal(browser, write_move_link(council, **wrong), "This link has a wrong address.")


def test_no_link_sets_the_gate_of_a_council_without_a_host(tmp_path):
    us = Commune()
    with closing(Store(Home(tmp_path / "home").config.database_path)) as store:
        trio.run(CouncilService(store, read_clock, bytes(32)).submit, [one.encode() for one in us.said])
    with run_in_thread(tmp_path / "home") as node:
        link = write_move_link(format_operation_id(us.council.id))
        check_refusal(Browser.at(node.home.config), link, "knows of no host")


@pytest.mark.trio
async def test_an_invitation_to_a_federation_names_its_servers(tmp_path):
    us = Commune()
    nodes = ((Teller("other").node, ("/dns/other.test/tcp/4747", "/ip6/::1/tcp/4747")),)
    async with open_pages(tmp_path, us) as pages:
        for parent in (us.parent.council.id, seed("another federation")):
            page = await pages.page(BEN, f"/together?text={quote(CouncilAddress(parent, 'Valley', nodes).text())}")
            assert {"other.test", "::1"} <= set(plain_page_text(page).split())
