"""Fetch a member's page from a running node, without a browser."""

from tests.pages.halls import RunningHall
from tests.pages.raw_requests import send_request, sign_in_headers
from tests.support.councils.small_councils import Person


def fetch_html(
    hall: RunningHall, who: Person, address: str, language: str = "en", start: str = '<main id="main"'
) -> str:
    """Return the HTML of a page as the council's web server sends it to `who`, after `start`."""
    answer = send_request(
        hall,
        "GET",
        address.removeprefix(hall.url),
        accept="text/html",
        accept_language=language,
        cookie=sign_in_headers(hall, who)["cookie"],
    )
    assert answer.status == 200
    return answer.said.decode().partition(start)[2]
