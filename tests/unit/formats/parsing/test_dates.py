"""Tests of days as people type them."""

from datetime import UTC, date, datetime, timedelta
from zoneinfo import ZoneInfo

import pytest
from hypothesis import given
from hypothesis import strategies as st

from folkmoot.errors import Refused
from folkmoot.formats.parsing.dates import day_start, next_day_start, parse_future_day, parse_month, today
from tests.support.harness.strategies import letters
from tests.support.harness.table_tests import for_each_row

NOW = round(datetime(2026, 12, 20, 12).astimezone().timestamp() * 1000)


@for_each_row(
    ("typed", "day"),
    [
        ("2027-03-01", "2027-03-01"), ("1.3.2027", "2027-03-01"), ("1 March 2027", "2027-03-01"), (" march  1, 2027 ", "2027-03-01"),
        ("1 Mar", "2027-03-01"), ("1.3.", "2027-03-01"), ("24 December", "2026-12-24"), ("20 December", "2026-12-20"),
        ("29 February", "2028-02-29"), ("14d", "2027-01-03"),
        ("1. März", "2027-03-01"), ("Freitag", "2026-12-25"), ("tomorrow", "2026-12-21"),
    ],
)  # fmt: skip
def test_typed_future_day_is_parsed(typed: str, day: str) -> None:
    assert parse_future_day(typed, NOW) == day


@pytest.mark.parametrize(
    ("typed", "rule"),
    [
        ("3/4/2027", "day"),
        ("soon", "day"),
        ("", "day"),
        ("2027-02-30", "day"),
        ("2026-12-19", "day-over"),
        ("0001-01-01", "day-over"),
    ],
)
def test_invalid_and_past_days_are_refused(typed: str, rule: str) -> None:
    with pytest.raises(Refused) as refused:
        parse_future_day(typed, NOW)
    assert refused.value.rule == rule


@given(
    st.text(letters, max_size=20) | st.from_regex(r"[0-9]{1,12}[dhw. ]?[0-9.]{0,8}", fullmatch=True, alphabet=letters)
)
def test_any_input_is_refused_or_parsed_as_today_or_later(typed: str) -> None:
    try:
        found = parse_future_day(typed, NOW)
    except Refused:
        return
    assert date.fromisoformat(found) >= today(NOW)


def test_day_starts_at_local_midnight() -> None:
    at = day_start("2027-03-01")
    assert today(at) == date(2027, 3, 1)
    assert today(at - 1) == date(2027, 3, 1) - timedelta(days=1)


def test_day_start_follows_the_time_zone_even_if_midnight_is_skipped() -> None:
    assert day_start("2027-03-01", ZoneInfo("Pacific/Kiritimati")) == day_start("2027-03-01", UTC) - 14 * 3_600_000
    havana = ZoneInfo("America/Havana")  # where the clocks skip midnight itself
    assert today(day_start("2027-03-14", havana), havana) == date(2027, 3, 14)


def test_the_next_day_begins_after_23_hours_where_the_clocks_go_forward() -> None:
    berlin = ZoneInfo("Europe/Berlin")
    spring = day_start("2027-03-28", berlin)
    assert next_day_start(spring, berlin) == day_start("2027-03-29", berlin) == spring + 23 * 3_600_000
    assert next_day_start(day_start("2026-12-31", berlin), berlin) == day_start("2027-01-01", berlin)


@pytest.mark.parametrize(
    ("typed", "month"),
    [
        ("2027-05", "2027-05"),
        ("May", "2027-05"),
        ("december", "2026-12"),
        (" mai  2028 ", "2028-05"),
        ("Jan", "2027-01"),
    ],
)
def test_typed_month_is_parsed(typed: str, month: str) -> None:
    assert parse_month(typed, NOW) == month


@pytest.mark.parametrize("typed", ["", "5", "2027-13", "Ma", "kitchen", "2027-5", "Friday"])
def test_invalid_months_are_refused(typed: str) -> None:
    with pytest.raises(Refused, match="is not a month"):
        parse_month(typed, NOW)
