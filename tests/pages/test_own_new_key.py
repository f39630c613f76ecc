"""Tests: a member replaces her key on her laptop, in a council whose other members have only browsers."""

from pathlib import Path

import pytest
from playwright.sync_api import Browser, expect

from tests.pages.halls import put_phone_away
from tests.pages.laptops import open_laptop
from tests.pages.signatures import sign_assents, split_address
from tests.pages.tabs import open_settings
from tests.pages.valleys import LEA, MAX, UMA, follow_links, press_button, run_commune
from tests.support.nodes.homes import PASSPHRASE
from tests.warm_moot import PreloadedMoot

pytestmark = pytest.mark.long


def test_laptop_and_phone_sign_again_after_a_new_key(
    browser: Browser, tmp_path: Path, real_time_moot: PreloadedMoot
) -> None:
    with (
        run_commune(tmp_path, real_time_moot, browser, "Hill", LEA, MAX, UMA) as hill,
        open_laptop(tmp_path / "laptop", real_time_moot) as laptop,
    ):
        phone, home, address = hill.of(LEA), laptop.home, hill.phones.url
        laptop.join(address, LEA.seed, phone)
        put_phone_away(phone)
        home.sign("key", "new", "fresh")
        moved = home.moot("motion", "rekey", "--to", "fresh", passphrase=f"{PASSPHRASE}\n{PASSPHRASE}")
        assert moved.code == 0, moved.err
        other = hill.of(MAX)
        follow_links(other, "Take a look")
        expect(other.get_by_text(moved.err.split()[-1])).to_be_visible()
        other.wait_for_url("**/m/*")
        sign_assents(hill.hall, *split_address(other.url), [UMA])
        press_button(other, "I agree")
        home.client().wait(None, lambda: "no open motions" in home.moot("motion", "list").out or None, 60)
        put_phone_away(other)

        phone.goto(f"{address}/phone")
        phone.get_by_text("My key is on a computer").click()
        press_button(phone, "Show what to type")
        typed = phone.locator("#type samp")
        expect(typed).to_be_visible()
        with laptop.start(*typed.inner_text().split()[1:], "--as", "fresh", "--passphrase-fd", "0") as command:
            try:
                print(PASSPHRASE, file=command.stdin, flush=True)
                press_button(phone, "Yes, it’s me")
                expect(phone.get_by_role("navigation", name="Hill")).to_be_visible()
            finally:
                command.terminate()
        phone.goto(f"{phone.url}/me?show=reach")
        phone.get_by_label("Phone number, address or doorbell").fill("The blue door")
        phone.locator("#reach").get_by_role("button", name="Save").click()
        expect(phone.get_by_text("Saved.")).to_be_visible()
        open_settings(phone, "Done in my name")
        expect(phone.locator("#deeds")).to_contain_text("on this device")
