"""A guest reads a public council in a browser, and checks the proof of a result."""

import pytest
from playwright.sync_api import Route, expect

from tests.pages.halls import Phones, RunningHall, find_barriers
from tests.pages.other_councils import ULLA
from tests.pages.tabs import press_row


@pytest.mark.long
def test_a_guest_reads_a_public_council_and_checks_a_proof(phones: Phones, hall: RunningHall) -> None:
    phone = phones.new()
    phone.goto(hall.place(hall.others["Lake Road"]))
    expect(phone.get_by_role("heading", level=1)).to_have_text("Lake Road")
    assert find_barriers(phone) == []
    phone.get_by_role("link", name="A jetty").click()
    expect(phone.get_by_text("Eight metres long.")).to_be_visible()
    assert find_barriers(phone) == []
    phone.get_by_role("link", name="Back").click()
    phone.get_by_role("link", name="A lamp by the water?").click()
    phone.get_by_role("button", name="Check the signatures").click()
    expect(phone.get_by_text("The signatures are valid: 1 of 1.")).to_be_visible()
    assert find_barriers(phone) == []
    assert "Ulla" not in phone.content()

    def forge(route: Route) -> None:
        answer = route.fetch()
        route.fulfill(response=answer, body=answer.body().replace(b"by the water", b"in the garden"))

    phone.route("**/proof", forge)
    phone.get_by_role("button", name="Check the signatures").click()
    expect(phone.get_by_text("The proof does not match this page.")).to_be_visible()
    phone.get_by_role("link", name="Sign in").click()
    expect(phone.get_by_role("heading", name="This page is for members.")).to_be_visible()


@pytest.mark.long
def test_member_with_an_expired_session_is_not_shown_the_guest_page(phones: Phones, hall: RunningHall) -> None:
    uma, address = phones.of(ULLA, council="Lake Road", fresh=True), hall.place(hall.others["Lake Road"])
    uma.goto(f"{address}/decided")
    uma.context.clear_cookies()
    uma.goto(f"{address}/decided")
    expect(uma.get_by_role("link", name="Ulla")).to_be_visible()
    uma.goto(f"{address}/us")
    press_row(uma, "Guests and our chat")
    uma.get_by_role("link", name="What guests can read").click()
    assert find_barriers(uma) == []
    uma.get_by_role("button", name="Let search engines list them").click()
    expect(uma.get_by_text("Ulla allowed it today.")).to_be_visible()
