"""Tests of how a browser on the server shows that it is there, and of what one sees that reaches only one port."""

from urllib.parse import urlsplit

import pytest

from tests.pages.halls import Phones, RunningHall, find_barriers
from tests.pages.webkit import expect
from tests.support.pages.local_browser import Browser as Here

REFUSAL = "This page only opens on the server itself."


@pytest.mark.parametrize("failure", ["port", "cookie"])
def test_a_browser_that_gets_no_pass_is_told_the_second_port(phones: Phones, hall: RunningHall, failure: str) -> None:
    first = urlsplit(hall.url).port
    second = Here(first).find_second_port()
    ada = phones.new()
    if failure == "port":
        ada.route(f"http://localhost:{second}/**", lambda route: route.abort("connectionrefused"))
    else:
        picture = '<svg xmlns="http://www.w3.org/2000/svg"/>'
        ada.route(
            f"http://localhost:{second}/**", lambda route: route.fulfill(body=picture, content_type="image/svg+xml")
        )
    ada.goto(f"{hall.url}/wall#top")
    expect(ada.get_by_role("heading", name=REFUSAL)).to_be_visible()
    expect(ada.locator("samp")).to_have_text([f"-L {port}:localhost:{port}" for port in (first, second)])
    assert find_barriers(ada) == []
    ada.unroute_all()
    ada.locator("#again").click()
    expect(ada.get_by_role("heading", name="Your meeting will appear here.")).to_be_visible()
    assert ada.url.endswith("#top")
