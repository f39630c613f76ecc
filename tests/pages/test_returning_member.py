"""Tests: a former member returns to the council with their old identity, on the pages alone."""

from pathlib import Path

import pytest
from playwright.sync_api import Browser, expect

from node.runtime.demo.village import free_ports
from tests.pages.halls import Phones, find_barriers
from tests.pages.test_restored_backup import ANA, ask_to_join, create_invitation, leave_council, lets_in
from tests.support.pages.local_browser import run_empty_node
from tests.warm_moot import PreloadedMoot

pytestmark = pytest.mark.long


def test_former_member_returns_with_the_recovery_words(
    browser: Browser, tmp_path: Path, real_time_moot: PreloadedMoot
) -> None:
    (port,) = free_ports(1)
    url = f"http://localhost:{port}"
    with (
        run_empty_node(tmp_path / "home", port, warm=real_time_moot) as (_, here),
        Phones(browser, url, copies=0) as phones,
    ):
        assert here.begins(ANA, people=3).status == 200
        ana = phones.of(ANA, council="Mill Street")
        ben, words = ask_to_join(phones, create_invitation(ana, url, 1), "Ben")
        lets_in(url, ana)
        ben.goto(url)
        leave_council(ben, words)
        again = phones.new()
        again.goto(f"{url}/open#{create_invitation(ana, url, 1)}")
        again.get_by_label("Your name").fill("Ben")
        again.get_by_text("Were you a member before?").click()
        assert find_barriers(again) == []
        again.get_by_label("Your 24 recovery words").fill("bread wine")
        again.get_by_role("button", name="Ask to join").click()
        expect(again.get_by_text("These are not the right 24 words.")).to_be_visible()
        again.get_by_label("Your 24 recovery words").fill(" ".join(word[:4] for word in words.split()))
        again.get_by_role("button", name="Ask to join").click()
        expect(again.locator("#words li")).to_have_count(24)
        assert " ".join(again.locator("#words li").all_inner_texts()) == words
        lets_in(url, ana)
        again.goto(url)
        expect(again.get_by_role("navigation", name="Mill Street")).to_be_visible()
