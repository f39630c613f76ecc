"""Start the node or wait for its start, and show the progress.

Only a terminal gets these lines, on stderr: programs take the first line of a node's output to mean that it is ready.
"""

import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from threading import Event, Thread
from typing import Final

from folkmoot.cli.terminal.formatting import print_notes, use_status_line
from folkmoot.client import start
from folkmoot.client.connection import find_start_progress
from folkmoot.engine.home.config import Config
from folkmoot.engine.home.start_progress import StartProgress

_POLL_SECONDS: Final = 0.1


def announce_start() -> None:
    """Tell a person at a terminal that the node is being started."""
    if sys.stderr.isatty():
        print_notes("Starting Folkmoot.")


def start_node(config: Config) -> str:
    """Do what `folkmoot.client.start` does, and show the progress meanwhile."""
    announce_start()
    with follow_start(config):
        return start(config)


def wait_for_start(config: Config) -> bool:
    """At a terminal, wait for as long as a node's start advances. Return whether there was such a start."""
    if not sys.stderr.isatty() or find_start_progress(config) is None:
        return False
    from folkmoot.cli.actions.wait_for_effect import announce_wait

    announce_wait(lambda: "Folkmoot is still starting.")
    with show_log_check() as show:
        while (progress := find_start_progress(config)) is not None:
            show(progress)
            time.sleep(_POLL_SECONDS)
    return True


@contextmanager
def follow_start(config: Config) -> Iterator[None]:
    """Context manager: show the progress of the data folder's starting node, from a thread, while the block runs."""
    if not sys.stderr.isatty():
        yield
        return
    has_ended = Event()

    def follow() -> None:
        with suppress(OSError), show_log_check() as show:  # A node outlives the terminal in which it was started.
            while not has_ended.wait(_POLL_SECONDS):
                if (progress := find_start_progress(config)) is not None:
                    show(progress)

    thread = Thread(target=follow, daemon=True)
    thread.start()
    try:
        yield
    finally:
        has_ended.set()
        thread.join()


@contextmanager
def show_log_check() -> Iterator[Callable[[StartProgress], None]]:
    """Context manager: yield a function that shows how far a long check of the log has come, until the block ends."""
    with use_status_line() as show_status:

        def show(progress: StartProgress) -> None:
            if progress.percent is None:
                return
            if progress.checked < progress.total:
                show_status(f"Checking the log: {progress.percent}% of {progress.total:,} entries")
            else:
                show_status(f"Checked {progress.total:,} entries. Finishing up.")

        yield show
