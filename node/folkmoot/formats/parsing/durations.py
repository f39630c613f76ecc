"""Durations and deadlines: parse them as people type them, and format them."""

import re
from datetime import UTC, datetime, timedelta, timezone
from typing import Final

from folkmoot.errors import Refused
from folkmoot.formats.parsing.natural_dates import EVENING, parse_time, parse_worded_duration
from folkmoot.support.calendar_time import LAST_CALENDAR_TIME
from folkmoot_protocol.time_units import DAY_SECONDS

__all__ = ["EVENING", "ZONED_TIME_FORMAT", "format_duration", "format_local_time", "parse_deadline", "parse_duration"]

_UNITS: Final = {"s": 1, "m": 60, "h": 3_600, "d": DAY_SECONDS, "w": 7 * DAY_SECONDS}
_UNIT_NAMES: Final = (("day", DAY_SECONDS), ("hour", 3_600), ("minute", 60), ("second", 1))
_TIME_FORMATS: Final = ("%Y-%m-%d %H:%M", "%Y-%m-%d %H:%M:%S", "%Y-%m-%dT%H:%M", "%Y-%m-%dT%H:%M:%S")

DEFAULT_TERM_SECONDS = 365 * DAY_SECONDS
"""How long a mandate lasts if neither the members nor the charter say so."""
_ZONE: Final = re.compile(
    r"(?<=[\s\d])(\(?(?:(?:UTC|GMT)(?: ?[+\u2212-] ?\d\d?(?::?\d\d)?)?|\+\d\d?(?::?\d\d)?|AoE|[CEW]ES?T|MES?Z|MSK|TRT|[BIJK]ST"
    r"|(?:[CEMP]|A[CEKW]|NZ)[SD]T|[EP]T|(?:Africa|America|Asia|Australia|Europe|Pacific)/\w+)\)?)$",
    re.IGNORECASE,
)
"""The usual ways to name a time zone after a time."""
ZONED_TIME_FORMAT: Final = "%Y-%m-%d %H:%M %Z"
"""The format of times that people rely on.

It names the zone, because they may be read elsewhere, and because one hour in autumn occurs twice.
"""


def parse_duration(text: str) -> int:
    """Parse `90s`, `2h`, `1d12h`, `0` or words such as `3 days` into seconds. Raises `Refused` for anything else."""
    compact = "".join(text.split()).casefold()
    if compact == "0":
        return 0
    parts = re.findall(r"(\d{1,6})([smhdw])", compact)
    if not parts or "".join(number + unit for number, unit in parts) != compact:
        if (seconds := parse_worded_duration(text)) is not None:
            return seconds
        raise Refused("duration", f"{text!r} is not a length of time. Write it like this: 3 days, 2h or 1d12h")
    return sum(int(number) * _UNITS[unit] for number, unit in parts)


def parse_deadline(within: str | None, until: str | None, now: int, *, hour: tuple[int, int] = (23, 59)) -> int:
    """Return a deadline in ms since 1970, from a duration or a local time as people type it.

    within: the duration, such as `3d`, or None to use `until`.
    until: the local time, such as `Sunday 8pm`.
    now: the current time, in ms since 1970.
    hour: the hour and minute to use if only a day is given.
    """
    deadline = now + parse_duration(within) * 1000 if within is not None else _parse_end(until or "", now, hour)
    if deadline > LAST_CALENDAR_TIME:
        raise Refused("calendar", f"{within or until!r} is too far in the future. Choose an earlier date.")
    return deadline


def _parse_end(until: str, now: int, hour: tuple[int, int]) -> int:
    text, midnights = re.subn(r"(?<=[ T])24:00$", "00:00", until.strip())
    for pattern in _TIME_FORMATS:
        try:
            # Do not use `astimezone`: it moves a time that the clocks skip in spring back by an hour.
            timestamp = (datetime.strptime(text, pattern) + timedelta(days=midnights)).timestamp()  # noqa: DTZ007  # Local time is intended.
        except (ValueError, OverflowError):
            continue
        return round(timestamp * 1000)
    try:
        zoned = datetime.fromisoformat(re.sub(r"\s*UTC(?=[+-])", "", re.sub(r"\s*UTC$", "Z", until.strip())))
    except ValueError:
        zoned = None
    if zoned is None or zoned.tzinfo is None:
        zoned = _parse_local_time(until, now, hour)
    return round(zoned.timestamp() * 1000)


def _parse_local_time(text: str, now: int, hour: tuple[int, int]) -> datetime:
    """Do what `parse_time` does, but name a time zone if that is what cannot be read."""
    local_now = datetime.fromtimestamp(now / 1000)  # noqa: DTZ006  # Local time is intended.
    try:
        return parse_time(text, local_now, hour=hour)
    except Refused as refusal:
        zone = _ZONE.search(text.strip())
        if zone is None or refusal.rule != "deadline":
            raise
        example = f"{local_now + timedelta(days=7):%Y-%m-%d} 20:00+01:00"
        raise Refused(
            "deadline",
            f"The time zone in {text!r} cannot be read. Leave out {zone[1]!r} to use this computer's time, or write the difference from UTC like this: {example}",
        ) from refusal


def format_local_time(milliseconds: int, form: str = "%Y-%m-%d %H:%M") -> str:
    """Format a time in the local zone, with `%Z` as `UTC+01:00`.

    Returns a phrase for impossible times, because operations can contain any number up to 2^63 - 1.
    """
    try:
        at = datetime.fromtimestamp(milliseconds / 1000, UTC).astimezone()
        # The zone's own name is ambiguous: CST stands for four zones.
        return at.replace(tzinfo=timezone(at.utcoffset() or timedelta())).strftime(form)
    except (OverflowError, ValueError, OSError):
        return "an impossible time"


def format_duration(seconds: float) -> str:
    """Format a duration in its two largest units: `2 days 3 hours`."""
    remaining = max(0, round(seconds))
    parts = []
    for name, size in _UNIT_NAMES:
        number, remaining = divmod(remaining, size)
        if number:
            parts.append(f"{number} {name}{'' if number == 1 else 's'}")
        if parts and (len(parts) == 2 or not number):
            break
    return " ".join(parts) or "no time"
