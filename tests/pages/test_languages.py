"""Tests of the language of the pages: the browser's preference applies until a person chooses another one."""

import pytest
from playwright.sync_api import expect

from folkmoot_protocol.ids import format_operation_id
from tests.pages.halls import BEN, Phones, RunningHall, find_barriers, wait_until_idle
from tests.pages.raw_requests import send_request
from tests.pages.test_sign_in import create_invitation
from tests.support.councils.small_councils import Person


@pytest.mark.long
def test_a_member_chooses_a_language_and_keeps_it(phones: Phones, hall: RunningHall) -> None:
    phone = phones.of(BEN, fresh=True)
    phone.set_viewport_size({"width": 320, "height": 700})
    phone.context.set_extra_http_headers({"accept-language": "de-AT, en;q=0.5"})
    phone.goto(f"{hall.path}/me")
    expect(phone.locator("html")).to_have_attribute("lang", "de")
    phone.get_by_role("link", name="Deutsch").click()
    phone.get_by_role("button", name="العربية").click()
    expect(phone.locator("html")).to_have_attribute("dir", "rtl")
    wait_until_idle(phone)
    phone.goto(f"{hall.path}/quick")
    phone.locator("#ask").fill("شاي أو قهوة؟")
    expect(phone.locator("#answers")).to_have_value("\n".join(["شاي", "قهوة"]))
    for place in ("", "/proposals", "/decided", "/us"):
        phone.goto(hall.path + place)
        expect(phone.locator("html")).to_have_attribute("lang", "ar")
        assert phone.evaluate("document.documentElement.scrollWidth") <= 320
    assert find_barriers(phone) == []
    counted = next(iter(hall.world.council.ballot_box.ballots))
    phone.goto(f"{hall.path}/b/{format_operation_id(counted)}")
    expect(phone.locator("a[href$='/proof']")).to_be_attached()
    assert find_barriers(phone) == []


@pytest.mark.long
def test_visitor_asks_to_join_in_arabic(phones: Phones, hall: RunningHall) -> None:
    _, digits = create_invitation(hall, Person("an invitation in Arabic"))
    phone = phones.new(locale="ar")
    phone.goto(f"{hall.url}/open#{digits}")
    phone.locator("#join [name=name]").fill("عمر")
    phone.locator("#join button").last.click()
    expect(phone.locator("#words li")).to_have_count(24)
    expect(phone.locator("html")).to_have_attribute("lang", "ar")


@pytest.mark.long
def test_visitor_chooses_a_language_on_the_sign_in_page(phones: Phones, hall: RunningHall) -> None:
    phone = phones.new()
    phone.goto(f"{hall.url}/open")
    phone.get_by_role("link", name="Français").click()
    phone.get_by_role("button", name="Français").click()
    expect(phone.get_by_role("button", name="Français")).to_have_attribute("aria-pressed", "true")
    phone.goto(f"{hall.url}/open")
    expect(phone.get_by_role("heading", level=1)).to_have_text("C’est réservé aux personnes du groupe.")


def test_a_language_chosen_in_an_earlier_version_still_applies(hall: RunningHall) -> None:
    """Earlier versions stored the language in a cookie with the prefix `__Host-`, even on localhost."""
    before = f"__Host-language{hall.url.rpartition(':')[2]}=de"
    assert b'<html lang="de"' in send_request(hall, "GET", "/open", cookie=before, accept="text/html").said
