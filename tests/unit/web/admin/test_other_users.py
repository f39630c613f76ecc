"""Tests that another user of a computer cannot become the administrator of a node that is in use."""

import os
import pwd

import pytest

from folkmoot.engine.p2p.resting_peers import RestingPeers
from folkmoot.runtime.gateway.client import GatewayClient
from folkmoot.web.auth.local_users import is_administrator
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.small_councils import Person
from tests.support.nodes.homes import run_in_thread
from tests.support.pages.local_browser import STRANGER, Browser
from tests.support.pages.move_links import write_move_link

pytestmark = [
    pytest.mark.slow,
    pytest.mark.skipif(bool(os.geteuid()), reason="only root gives a connection to another user"),
]


@pytest.fixture(autouse=True)
def stranger_has_an_account(monkeypatch):
    find_account = pwd.getpwuid
    account = pwd.struct_passwd(("eve", "x", STRANGER, STRANGER, "", "/home/eve", "/bin/bash"))
    monkeypatch.setattr(pwd, "getpwuid", lambda user: account if user == STRANGER else find_account(user))


def test_only_an_administrator_brings_a_council_that_is_here_already(tmp_path, monkeypatch):
    async def accept_invitation(self, text):
        return "mill.valley.test"

    monkeypatch.setattr(GatewayClient, "use", accept_invitation)
    monkeypatch.setattr(RestingPeers, "is_resting", lambda *_: True)  # A host counts, so the council can still move.
    with run_in_thread(tmp_path / "home") as node:
        owner = Browser.at(node.home.config)
        other = owner._replace(user=STRANGER)
        assert owner.begins(Person("Ana")).status == 200
        (council,) = map(format_operation_id, node.node.service.councils)
        text = write_move_link(council)
        brought = other.ask("POST", "/begin/bring", {"text": text})
        assert (brought.status, other.ask("GET", "/keeper").status) == (403, 403)
        assert owner.ask("POST", "/begin/bring", {"text": text}).status == 200


def test_only_an_administrator_sets_up_a_host_of_councils(tmp_path):
    with run_in_thread(tmp_path / "home") as node:
        owner = Browser.at(node.home.config)
        other = owner._replace(user=STRANGER)
        (node.home.config.home / "rooms" / "abcdefghjk").mkdir(parents=True)
        begun = other.ask("POST", "/keeper/rescue", {})
        assert (begun.status, is_administrator(STRANGER, node.home.config.hall_path)) == (403, False)
        assert other.begins(Person("Eve")).status == 403
        assert owner.begins(Person("Ana")).status == 200
