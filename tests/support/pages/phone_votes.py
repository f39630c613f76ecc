"""Sample options for ballots, and the steps to send a vote from a phone and read it on the node."""

from typing import Any

from playwright.sync_api import Page

from tests.pages.halls import RunningHall, expect
from tests.pages.votes import expect_sent

NAMES = ("Ali", "Mei", "Tom")
TASKS = ("A bench", "Lamps", "A bike")
MONEY = {"settings": {"budget": 1000, "costs": [180, 420, 900]}}


def send_vote(phone: Page, says: str) -> None:
    """Press the button that sends the vote, once the page shows the choice `says` next to it."""
    expect(phone.locator("#says")).to_have_text(says)
    phone.get_by_role("button", name="Vote", exact=True).click()
    expect_sent(phone)


def cast_of(hall: RunningHall, address: str, name: str) -> dict[str, Any]:
    """Return the vote that the member `name` has cast in the ballot whose page is at `address`."""
    path = f"/v1/councils/{hall.path.rpartition('/')[2]}/ballots/{address.rpartition('/')[2]}"
    votes = hall.node.ask("GET", path)["votes"]
    cast: dict[str, Any] = next(one["cast"] for one in votes if one["voter"]["name"] == name)
    return cast
