"""Tests of durations and deadlines as people type them."""

import time
from collections.abc import Iterator
from datetime import UTC, datetime

import pytest

from folkmoot.cli.terminal.formatting import format_deadline
from folkmoot.errors import Refused
from folkmoot.formats.parsing.durations import (
    ZONED_TIME_FORMAT,
    format_duration,
    format_local_time,
    parse_deadline,
    parse_duration,
)
from tests.support.harness.table_tests import for_each_row


@pytest.mark.parametrize(
    ("text", "seconds"),
    [("0", 0), ("90s", 90), ("30m", 1_800), ("2h", 7_200), ("3d", 259_200), ("1w", 604_800), ("1d 12h", 129_600)],
)
def test_duration_is_parsed(text: str, seconds: int) -> None:
    assert parse_duration(text) == seconds


@for_each_row("text", ["", "2", "h", "-1h", "1.5h", "2h3", "two hours", "1y"])
def test_an_invalid_duration_is_refused(text: str) -> None:
    with pytest.raises(Refused, match="Write it like this"):
        parse_duration(text)


@for_each_row(
    ("seconds", "words"),
    [
        (-5, "no time"),
        (0.4, "no time"),
        (1, "1 second"),
        (61, "1 minute 1 second"),
        (3_600, "1 hour"),
        (3_661, "1 hour 1 minute"),
        (86_400 * 2 + 3_600 * 3 + 59, "2 days 3 hours"),
        (86_400 + 59, "1 day"),
        (2**63 / 1_000, "106751991167 days 7 hours"),
    ],
)
def test_a_duration_is_formatted_in_its_largest_units(seconds: float, words: str) -> None:
    assert format_duration(seconds) == words


def test_an_impossible_time_is_called_impossible() -> None:
    form = "%d %B %Y, %H:%M"
    assert format_local_time(0, form) == datetime.fromtimestamp(0, UTC).astimezone().strftime(form)
    assert format_local_time(2**63 - 1, form) == "an impossible time"


def test_a_deadline_is_a_span_from_now_or_a_local_time() -> None:
    assert parse_deadline("2h", None, 1_000) == 7_201_000
    local = datetime(2026, 12, 1, 20, 0).astimezone()
    for text in ("2026-12-01 20:00", "2026-12-01T20:00:00"):
        assert parse_deadline(None, text, 0) == round(local.timestamp() * 1000)
    zoned = datetime(2026, 12, 1, 20, 0, tzinfo=UTC)
    assert parse_deadline(None, "2026-12-01T20:00:00+00:00", 0) == round(zoned.timestamp() * 1000)


@pytest.fixture
def middle_of_europe(monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    with monkeypatch.context() as here:
        here.setenv("TZ", "CET-1CEST,M3.5.0,M10.5.0/3")
        time.tzset()
        yield
    time.tzset()


@pytest.mark.usefixtures("middle_of_europe")
def test_deadline_in_the_skipped_hour_moves_forward() -> None:
    at = datetime.fromtimestamp(parse_deadline(None, "2027-03-28 02:30", 0) / 1000, UTC)
    assert at == datetime(2027, 3, 28, 1, 30, tzinfo=UTC)  # 03:30 in summer time


@pytest.mark.usefixtures("middle_of_europe")
@pytest.mark.parametrize(
    ("now", "text", "span"),
    [
        ("2027-03-28T00:30", "in 2 hours", 2),  # from 01:30 to 04:30
        ("2027-10-31T00:30", "in 2 hours", 2),
        ("2027-10-31T01:30", "in 15 minutes", 0.25),  # the second 02:30 of that night
        ("2027-03-27T19:00", "in 1 day", 23),
        ("2027-10-30T18:00", "in 1 day", 25),
        ("2027-03-27T23:30", "in 1 day 2 hours", 25),
    ],
)
def test_durations_are_right_when_the_clocks_change(now: str, text: str, span: float) -> None:
    begun = round(datetime.fromisoformat(now).replace(tzinfo=UTC).timestamp() * 1000)
    assert parse_deadline(None, text, begun) - begun == span * 3_600_000


def test_hour_24_is_midnight_of_the_next_day() -> None:
    assert parse_deadline(None, "2026-12-31 24:00", 0) == parse_deadline(None, "2027-01-01 00:00", 0)


@pytest.mark.usefixtures("middle_of_europe")
def test_zoned_time_is_formatted_and_parsed_with_its_offset() -> None:
    summer = 1_800_000_000_000 + 150 * 86_400_000
    assert format_local_time(summer, ZONED_TIME_FORMAT) == "2027-06-14 10:00 UTC+02:00"
    for text in ("2027-06-14 10:00 UTC+02:00", "2027-06-14 08:00 UTC"):
        assert parse_deadline(None, text, 0) == summer


@pytest.mark.usefixtures("middle_of_europe")
def test_the_repeated_hour_in_autumn_is_distinguished() -> None:
    first = round(datetime(2026, 10, 25, 0, 30, tzinfo=UTC).timestamp() * 1000)
    assert format_deadline(first) == "2026-10-25 02:30 UTC+02:00"
    assert format_deadline(first + 3_600_000) == "2026-10-25 02:30 UTC+01:00"


@pytest.mark.parametrize("text", ["soon", "2026-13-01 20:00", "20", "2026"])
def test_an_invalid_deadline_is_refused(text: str) -> None:
    with pytest.raises(Refused, match="is not a date and time"):
        parse_deadline(None, text, 0)


@pytest.mark.parametrize("zone", ["CET", "AoE", "UTC+1", "gmt-5", "(CEST)", "Europe/Berlin"])
@pytest.mark.parametrize("typed", ["2027-03-01 20:00", "Friday 8pm"])
def test_a_time_zone_that_cannot_be_read_is_named(typed: str, zone: str) -> None:
    now = 1_800_000_000_000
    with pytest.raises(Refused, match="The time zone in") as refusal:
        parse_deadline(None, f"{typed} {zone}", now)
    assert f"Leave out {zone!r}" in refusal.value.message
    assert parse_deadline(None, refusal.value.message.rpartition("this: ")[2], now) > now
