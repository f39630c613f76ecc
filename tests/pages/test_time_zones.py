"""Tests of times and dates: a phone in another time zone, a page open past midnight, and a late proposal."""

import time

import pytest
from playwright.sync_api import expect

from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.log.operation import Draft
from tests.pages.halls import BEN, Phones, RunningHall, find_barriers, put_phone_away
from tests.pages.raw_requests import send_request, sign_in_headers
from tests.pages.tabs import open_settings
from tests.pages.test_motions import away_and_back
from tests.support.councils.small_councils import attachment
from tests.support.harness.midday_zone import HOURS_EAST

FAR_ZONE = "Etc/GMT-14" if HOURS_EAST < 7 else "Etc/GMT+12"
"""A time zone far from that of the hall: when it is 6 a.m. there, the hall has another date."""


@pytest.mark.long
def test_pages_use_the_halls_time_zone_and_refresh_on_the_next_day(phones: Phones, hall: RunningHall) -> None:
    home = phones.of(BEN)
    with home.expect_response("**/events"):
        home.reload()
    expect(home.locator("#hours")).to_be_hidden()
    put_phone_away(home)
    away = phones.of(BEN, fresh=True, timezone_id=FAR_ZONE)
    expect(away.get_by_text("Times here are the server’s local time.")).to_be_visible()
    assert find_barriers(away) == []
    open_settings(away)
    away_and_back(away)

    away.clock.install()
    with away.expect_response("**/events"):
        away.reload()
    with away.expect_response(lambda one: one.request.resource_type == "xhr" and one.url == away.url):
        away.clock.fast_forward("25:00:00")


def test_discussion_of_an_offline_proposal_starts_when_it_arrives(hall: RunningHall) -> None:
    council = hall.world.council.id
    position = hall.node.ask("POST", f"/v1/councils/{format_operation_id(council)}/draft", b"{}")
    earlier = time.time_ns() // 1_000_000 - 10 * 86_400_000
    texts = (attachment("A ladder"), attachment("For the apples."))
    deps = tuple(sorted(map(parse_operation_id, position["deps"])))
    draft = Draft(
        council, BEN.device(), position["depth"], deps, earlier, "proposal.open", {"title": 0, "text": 1}, texts
    )
    signed = draft.signed(BEN.device_seed())
    assert hall.node.ask("POST", "/v1/operations", signed.encode(), "application/cbor")["state"] == "accepted"
    path = f"{hall.path.removeprefix(hall.url)}/new?about={format_operation_id(signed.operation.id)}"
    assert (
        b"We discuss it first, until "
        in send_request(hall, "GET", path, cookie=sign_in_headers(hall, BEN)["cookie"]).said
    )
