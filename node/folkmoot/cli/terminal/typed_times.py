"""Parse a time from the command line, without choosing between morning and evening."""

from datetime import datetime
from typing import Final

from folkmoot.cli.terminal.corrections import offer_corrections
from folkmoot.cli.terminal.formatting import one_line
from folkmoot.errors import Refused
from folkmoot.formats.parsing.durations import parse_deadline
from folkmoot.formats.parsing.natural_dates import list_hour_readings, parse_time

_TIME_OPTIONS: Final = ("--at", "--deadline", "--until")


def parse_typed_time(within: str | None, until: str | None, now: int, *, hour: tuple[int, int] = (23, 59)) -> int:
    """Do what `parse_deadline` does. If the hour has two readings, raise `Refused` with a command for each."""
    time = parse_deadline(within, until, now, hour=hour)
    if within is None and until and (readings := list_hour_readings(until)):
        local_now = datetime.fromtimestamp(now / 1000)  # noqa: DTZ006  # Local time is intended.
        times = [f"{parse_time(until, local_now, is_later=is_later):%Y-%m-%d %H:%M}" for is_later in (False, True)]
        doubt = f"'{one_line(until)}' can mean {' or '.join(readings)}."
        advice = offer_corrections(until, times, _TIME_OPTIONS) or "Write the hour in one of these two ways."
        raise Refused("deadline-ambiguous", f"{doubt} {advice}")
    return time
