"""Tests of times beyond the year 9999: pages omit such operations, and a member's own node refuses them."""

from pathlib import Path

import pytest

from folkmoot.api.routes.signed_operations import submit_signed
from folkmoot.engine.councils.submission_result import AlreadyStored, Rejected
from folkmoot.errors import Refused
from folkmoot.formats.parsing.durations import parse_deadline
from folkmoot.support.calendar_time import LAST_CALENDAR_TIME
from folkmoot.web.notifications.feeds import FeedEntry, build_atom_feed, build_calendar
from folkmoot.web.notifications.hooks import CalendarEvent
from folkmoot_protocol.council.operations.base import LATEST
from folkmoot_protocol.ids import format_operation_id
from tests.life.stories import commune_after
from tests.support.councils.small_councils import wire
from tests.support.pages.page_client import open_pages

YEAR_10000 = 253_402_300_800_000
TIMES = pytest.mark.parametrize("at", [YEAR_10000, 8_640_000_000_000_001, LATEST])


@pytest.mark.slow
@TIMES
@pytest.mark.trio
async def test_pages_open_despite_a_meeting_at_an_out_of_range_time(at: int, tmp_path: Path) -> None:
    c = commune_after("Ada propose; Ada call_us")
    called = c.say("Ben", "meet.call", {"at": at, "title": 0}, texts=("On the moon",))
    ada = c.people["Ada"].person
    async with open_pages(tmp_path, c.world) as hall:
        for path in ("", "/proposals", "/meet", "/leaving", "/decided", "/month"):
            assert "On the moon" not in await hall.page(ada, path)
        assert "On the moon" in await hall.page(ada, f"/meet/{format_operation_id(called)}"), "it stays readable"


@pytest.mark.slow
@TIMES
@pytest.mark.trio
async def test_out_of_range_time_is_refused_locally_but_accepted_from_peers(at: int, tmp_path: Path) -> None:
    c = commune_after("Ada propose")
    async with open_pages(tmp_path, c.world) as hall:
        c.say("Ben", "meet.call", {"at": at})
        envelope = wire(c.world.said[-1])
        (refused,) = await submit_signed(hall.hall.local, [envelope])
        assert isinstance(refused, Rejected)
        assert refused.refusal.rule == "calendar"
        await hall.hears()
        assert isinstance((await submit_signed(hall.hall.local, [envelope]))[0], AlreadyStored)


def test_out_of_range_deadline_is_refused() -> None:
    with pytest.raises(Refused, match="too far in the future"):
        parse_deadline("999999w", None, 0)
    assert parse_deadline(None, "9998-12-31 12:00", 0) < LAST_CALENDAR_TIME


@TIMES
def test_calendars_and_feeds_clamp_out_of_range_times(at: int) -> None:
    calendar = build_calendar("Us", [CalendarEvent(b"b" * 32, "vote", "Never", at=at)], "https://hall.example", 0)
    assert b"DTSTART:99990101T000000Z" in calendar
    feed = build_atom_feed("Us", [FeedEntry("urn:x", "Never", "/", at)], "https://hall.example", "urn:y", 0)
    assert b"9999-01-01T00:00:00Z" in feed
