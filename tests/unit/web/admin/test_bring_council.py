"""Tests that a link to "Move to this computer" cannot change the gate of an established server, and says why."""

import pytest

from folkmoot.runtime.gateway.client import GatewayClient
from folkmoot.web.council_move import MovingCouncil, format_move_text
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.small_councils import Person
from tests.support.nodes.homes import run_in_thread
from tests.support.pages.local_browser import Browser


@pytest.mark.slow
def test_no_council_moves_to_the_computer_that_counts_its_votes(tmp_path, monkeypatch):
    used = []

    async def accept_invitation(self, text):
        used.append(text)

    monkeypatch.setattr(GatewayClient, "use", accept_invitation)
    with run_in_thread(tmp_path / "home") as node:
        owner = Browser.at(node.home.config)
        assert owner.begins(Person("Ana")).status == 200
        (council,) = map(format_operation_id, node.node.service.councils)
        text = format_move_text(MovingCouncil(council, "Mill", council, [], "Eve's gate", "https://mill.valley.test"))
        assert (owner.ask("POST", "/begin/bring", {"text": text}).status, used) == (400, [])
        other = format_operation_id(bytes(32))
        other_text = format_move_text(MovingCouncil(other, "Barn", other, [], "A gate", "https://barn.valley.test"))
        for link, reason in (
            (text, "This council is already on this computer"),
            (other_text, "This computer already has another council."),
            (text[:20], "Part of the address is missing."),
        ):
            page = owner.ask("GET", f"/bring?council={link}")
            assert page.status == 404
            assert reason in page.said
            assert ("/keeper#anew" in page.said) == (link == other_text)
