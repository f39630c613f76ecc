"""Parse dates and months as people type them, such as `next Friday`, and compute when days begin in a time zone."""

import re
from datetime import date, datetime, timedelta, tzinfo

from folkmoot.errors import Refused
from folkmoot.formats.parsing.durations import parse_duration
from folkmoot.formats.parsing.natural_dates import parse_time
from folkmoot.support.calendar_time import to_datetime
from folkmoot.support.white_space import collapse_spaces


def today(now: int, zone: tzinfo | None = None) -> date:
    """Return the date at `now` (ms) in a zone, or in the computer's own."""
    return to_datetime(now).astimezone(zone).date()


def day_start(day: str, zone: tzinfo | None = None) -> int:
    """Return when a date such as `2027-03-01` begins in a zone, or in the computer's own, in ms."""
    # Do not use `astimezone`: if the clocks skip midnight in spring, it gives the day before.
    return round(datetime.fromisoformat(day).replace(tzinfo=zone).timestamp() * 1000)


def next_day_start(now: int, zone: tzinfo | None = None) -> int:
    """Return when the next day begins in a zone, or in the computer's own, in ms."""
    return day_start((today(now, zone) + timedelta(days=1)).isoformat(), zone)


def parse_future_day(text: str, now: int) -> str:
    """Parse a date such as `2027-03-01`, `1.3.2027`, `1 March`, `next Friday` or `14d` into ISO format.

    Raises `Refused` if it is not a date, or has passed.
    """
    current = today(now)
    typed = collapse_spaces(text)
    day = _parse_days_ahead(typed, current) or parse_named_day(typed, now)
    if day < current:
        raise Refused("day-over", f"{day.isoformat()} has passed. Name a day in the future.")
    return day.isoformat()


def parse_month(text: str, now: int) -> str:
    """Parse a month such as `2027-05`, `May` or `May 2027` into the form `2027-05`.

    Raises `Refused` if it is not a month.
    """
    typed = collapse_spaces(text)
    current = today(now)
    if re.fullmatch(r"[1-9]\d{3}-(0[1-9]|1[0-2])", typed, re.ASCII):
        return typed
    try:
        first_day = parse_named_day(f"1 {typed}", now) if typed[:1].isalpha() else None
    except Refused:
        first_day = None
    if first_day is None:
        raise Refused("month", f"{text!r} is not a month. Write it like May or 2027-05.")
    is_current_month = first_day.month == current.month and typed.isalpha()
    return f"{current if is_current_month else first_day:%Y-%m}"


def _parse_days_ahead(typed: str, current: date) -> date | None:
    try:
        return current + timedelta(seconds=parse_duration(typed))
    except (Refused, OverflowError):
        return None


def parse_named_day(typed: str, now: int) -> date:
    """Parse a day such as `2027-03-01`, `1.3.2027` or `next Friday`. Raises `Refused` unless it has one reading."""
    try:
        return parse_time(typed, datetime.fromtimestamp(now / 1000)).date()  # noqa: DTZ006  # Local time is intended.
    except Refused as refusal:
        if refusal.rule == "deadline-ambiguous":
            raise Refused("day", refusal.message.replace(", and the hour", "")) from refusal
        message = f"{typed!r} is not a day. Write it like 2027-03-01, '1 March', Friday or 14d (days from now)."
        raise Refused("day", message) from refusal
