"""Test: a phone whose owner has a key on a computer is added with a code, so that no one types 24 words."""

import json

import pytest
from playwright.sync_api import Route, expect

from folkmoot_protocol.ids import format_did_key
from tests.pages.hall_commands import run_moot
from tests.pages.halls import BEN, CLEO, Phones, RunningHall, find_barriers, intercept_next, store_keys
from tests.pages.signing_out import HAS_PIN, LOCK_ANOTHER_KEY, choose_pin


def replace_device(route: Route) -> None:
    """Put another device into a request, so that the server does not recognise the phone, as after a restart."""
    route.continue_(post_data={**route.request.post_data_json, "device": format_did_key(BEN.device(7))})


@pytest.mark.long
def test_a_phone_is_added_from_a_terminal(phones: Phones, hall: RunningHall) -> None:
    store_keys(hall.node.home, BEN, "correct horse")
    new = phones.new()
    new.goto(f"{hall.url}/phone")
    new.get_by_text("My key is on a computer").click()
    new.get_by_role("button", name="Show what to type").click()
    typed = new.locator("#type samp")
    expect(typed).to_contain_text(f"moot device add {hall.url}")
    assert find_barriers(new) == []
    with run_moot(hall, "--as", "Ben", "device", "add", hall.url, "000", "000", "000", "000", "--json") as wrong:
        stderr = wrong.communicate("correct horse\n")[1]
    assert "No phone with these digits is waiting" in stderr
    with run_moot(hall, "--as", "Ben", *typed.inner_text().split()[1:], "--json") as command:
        assert command.stdin is not None
        command.stdin.write("correct horse\n")
        command.stdin.flush()
        expect(new.get_by_text("Are you Ben?")).to_be_visible()
        intercept_next(new, "**/waiting/proofs", replace_device)
        with new.expect_response("**/waiting"):  # the phone starts again by itself
            new.get_by_role("button", name="Yes, it’s me").click()
        expect(new.get_by_text("Are you Ben?")).to_be_visible()
        new.get_by_role("button", name="Yes, it’s me").click()
        # Playwright passes intercepted requests on only while the test waits for the page, so wait for that first.
        expect(new.get_by_role("navigation", name="Mill Lane")).to_be_visible()
        stdout, stderr = command.communicate()
    assert command.returncode == 0, stderr
    assert "Mill Lane" in json.loads(stdout)["councils"]


@pytest.mark.long
def test_a_shared_browser_is_added_from_a_terminal_with_a_pin(phones: Phones, hall: RunningHall) -> None:
    store_keys(hall.node.home, CLEO, "correct horse")
    shared = phones.new()
    shared.goto(f"{hall.url}/phone")
    shared.evaluate(LOCK_ANOTHER_KEY)
    shared.get_by_text("My key is on a computer").click()
    shared.get_by_role("button", name="Show what to type").click()
    expect(shared.locator("#digits")).to_be_visible()
    with run_moot(hall, "--as", "Cleo", "device", "add", hall.url, shared.locator("#digits").inner_text()) as command:
        print("correct horse", file=command.stdin, flush=True)
        shared.get_by_role("button", name="Yes, it’s me").click()
        expect(shared.get_by_role("dialog")).to_contain_text("This browser is shared")
        assert find_barriers(shared) == []
        choose_pin(shared, button="Continue")
        expect(shared.locator(".me")).to_have_text("Cleo")
        command.communicate()
    assert shared.evaluate(HAS_PIN)
