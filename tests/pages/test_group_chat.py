"""A member connects the group's chat in the browser, and the hall posts there."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from playwright.sync_api import Browser, expect

from tests.pages.halls import BEN, CLEO, SETTINGS, Phones, RunningHall, find_barriers, put_phone_away, run_hall
from tests.pages.tabs import open_tab, press_row
from tests.support.services.chat_server import HOOK, TOKEN, ChatServer, change_status, run_chat_server


@pytest.fixture(scope="module")
def server() -> Iterator[ChatServer]:
    with run_chat_server() as made:
        yield made


@pytest.fixture(scope="module")
def chatting(tmp_path_factory: pytest.TempPathFactory, server: ChatServer) -> Iterator[RunningHall]:
    home: Path = tmp_path_factory.mktemp("chatting") / "home"
    with run_hall(home, f'{SETTINGS}chat_servers = ["{server.origin}"]\n') as made:
        yield made


@pytest.mark.long
def test_members_connect_their_chat_and_disconnect_it(
    browser: Browser, chatting: RunningHall, server: ChatServer
) -> None:
    with Phones(browser, chatting.url, copies=0) as phones:
        ben = phones.of(BEN)
        open_tab(ben, "Us")
        press_row(ben, "Guests and our chat")
        ben.get_by_role("link", name="Post to our chat").click()
        ben.get_by_text("Mattermost", exact=True).click()
        ben.get_by_label("Address of the webhook").locator("visible=true").fill(f"{server.origin}{HOOK}x")
        ben.get_by_role("button", name="Connect").locator("visible=true").click()
        expect(ben.get_by_text("The chat did not accept a message from us.")).to_be_visible()
        ben.get_by_label("Address of the webhook").locator("visible=true").fill(f"{server.origin}{HOOK}")
        ben.get_by_role("button", name="Connect").locator("visible=true").click()
        expect(ben.get_by_text("Ben connected it today.")).to_be_visible()
        assert find_barriers(ben) == []
        (first,) = server.posted
        assert "Heat the hall" in first["text"]
        put_phone_away(ben)
        cleo = phones.of(CLEO)
        cleo.goto(f"{chatting.path}/chat")
        cleo.get_by_role("button", name="Disconnect").click()
        expect(cleo.get_by_role("heading", name="Which chat do you use?")).to_be_visible()
        server.updates.append(change_status(-20, "left", "member"))
        cleo.get_by_text("Telegram", exact=True).click()
        cleo.get_by_label("Token", exact=True).fill(TOKEN)
        cleo.locator("#telegram-server").fill(server.origin)
        cleo.get_by_role("button", name="Connect").locator("visible=true").click()
        cleo.get_by_role("radio", name="Kitchen team").check()
        assert find_barriers(cleo) == []
        assert len(server.posted) == 1
        cleo.get_by_role("button", name="Connect").locator("visible=true").click()
        expect(cleo.get_by_role("region", name="Connected")).to_contain_text("Kitchen team")
        assert server.posted[1]["chat_id"] == "-20"
