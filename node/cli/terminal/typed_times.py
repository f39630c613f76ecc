"""Parse a time from the command line, without silently choosing between morning and evening."""

from node.cli.terminal.consent import is_typed_by_person
from node.cli.terminal.formatting import one_line, print_notes
from node.errors import Refused
from node.formats.parsing.durations import parse_deadline
from node.formats.parsing.natural_dates import list_hour_readings


def parse_typed_time(within: str | None, until: str | None, now: int, *, hour: tuple[int, int] = (23, 59)) -> int:
    """Do what `parse_deadline` does. If the hour has two readings, refuse a person's time, and warn a script."""
    time = parse_deadline(within, until, now, hour=hour)
    if within is None and until and (readings := list_hour_readings(until)):
        used, other = readings
        doubt = f"'{one_line(until)}' can mean {used} or {other}."
        if is_typed_by_person():
            raise Refused("deadline-ambiguous", f"{doubt} Write the hour in one of these two ways.")
        print_notes(f"Warning: {doubt} {used} is used. Write the hour in one of these two ways.")
    return time
