"""The options `--since` and `--until`, which choose the days of a report."""

from collections.abc import Callable
from datetime import datetime
from typing import Any, TypeVar

import click

from folkmoot.views.messages.period_report import FIRST_DAY, LAST_DAY, Period

_Command = TypeVar("_Command", bound=Callable[..., Any])


def period_options(command: _Command) -> _Command:
    """Add both options to a command."""
    day = click.DateTime(["%Y-%m-%d", "%d.%m.%Y"])
    since = click.option(
        "--since", metavar="DAY", type=day, help="Report on all decisions from this day on, such as 2027-01-01."
    )
    until = click.option("--until", metavar="DAY", type=day, help="The last day of that report.")
    return since(until(command))


def read_period(since: datetime | None, until: datetime | None) -> Period | None:
    """Return the period, or None if neither option was given."""
    if since is None and until is None:
        return None
    period = Period(since and since.date(), until and until.date())
    if any(day is not None and not FIRST_DAY <= day <= LAST_DAY for day in period):
        raise click.UsageError(f"Choose days from {FIRST_DAY} to {LAST_DAY}.")
    if since and until and until < since:
        raise click.UsageError("The day of --until is before that of --since.")
    return period
