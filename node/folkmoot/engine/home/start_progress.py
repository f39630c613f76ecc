"""The file in which a starting node reports its progress to other processes, since its API does not answer yet."""

import os
from contextlib import suppress
from typing import Final, NamedTuple

from folkmoot.engine.home.config import Config
from folkmoot.support.system import read_run_clock

_MIN_OPERATIONS: Final = 2000
"""The number of operations from which a check of the log takes long enough to be worth showing."""
_STALL_MS: Final = 120_000
"""The time without a report after which a start no longer counts as advancing. No single step takes this long."""


class StartProgress(NamedTuple):
    """How far a start has come with the operations that no cached state covers.

    checked: how many of them have been checked.
    total: how many there are, or 0 if that is not known yet.
    """

    checked: int
    total: int

    @property
    def percent(self) -> int | None:
        """The share that has been checked, from 0 to 100, or None if there is too little to check."""
        return None if self.total < _MIN_OPERATIONS else min(100, 100 * self.checked // self.total)

    def describe(self) -> str:
        """Return what the node is doing, as a phrase that follows "The node is"."""
        return "still starting" + ("" if self.percent is None else f", and has checked {self.percent}% of its log")


def write_start_progress(config: Config, progress: StartProgress) -> None:
    """Report that a start has advanced. The caller must hold the data folder's lock."""
    # A start does not depend on this file. If the disk is full or broken, the database reports that more clearly.
    with suppress(OSError), open(os.open(config.progress_path, os.O_WRONLY | os.O_CREAT, 0o600), "wb") as file:
        # Each report has the same length and overwrites the last one, so that readers never find the file empty.
        file.write(b"%20d %20d %20d" % (progress.checked, progress.total, read_run_clock()))


def read_start_progress(config: Config) -> StartProgress | None:
    """Return the last report of a start, or None if there is none or it is too old.

    A killed node leaves its report behind, which `folkmoot.client.connection.find_start_progress` ignores.
    """
    try:
        checked, total, reported_at = map(int, config.progress_path.read_bytes().split())
    except (OSError, ValueError):
        return None
    # The time of day is of no use here: a computer without a battery sets its clock while its node starts.
    return StartProgress(checked, total) if read_run_clock() - reported_at < _STALL_MS else None


def remove_start_progress(config: Config) -> None:
    """Delete the report of a start that has ended. The caller must hold the data folder's lock."""
    with suppress(OSError):  # Windows refuses while a command reads the file. The next start then deletes it.
        config.progress_path.unlink(missing_ok=True)
