"""A lock that allows only one running node for each data folder."""

import contextlib
import os
from collections.abc import Iterator
from contextlib import contextmanager

from folkmoot.client import process_of
from folkmoot.client.connection import find_start_progress
from folkmoot.engine.home.config import Config
from folkmoot.engine.home.run_files import remove_run_files
from folkmoot.engine.home.start_progress import remove_start_progress
from folkmoot.errors import Refused
from folkmoot.support import private_files
from folkmoot.support.forks import withhold_descriptor
from folkmoot.support.system import lock_file, unlock_before_closing


@contextmanager
def lock_home(config: Config) -> Iterator[int | None]:
    """Lock the data folder for one node, until the context ends.

    Raise `Refused` if another process holds the lock, or the folder cannot be written. The lock ends with the process,
    however that ends, and leaves nothing to clean up. A node writes its process id into the lock file, and removes it
    at its end. Yield the id that the last node left there if it was killed, otherwise None.
    """
    try:
        descriptor = os.open(config.lock_path, os.O_RDWR | os.O_CREAT, 0o600)
    except OSError as error:
        raise config.make_write_refusal(error) from error
    try:
        try:
            _lock(config, descriptor)
        except OSError:
            if (progress := find_start_progress(config)) is not None:
                raise Refused(
                    "second-node",
                    f"There is already a node for {config.home}. It is {progress.describe()}. Wait until it is ready.",
                ) from None
            process = process_of(config)
            if process is None and not config.run_path.exists():
                raise Refused(
                    "home-busy",
                    f"Another command, such as 'moot repair' or 'moot restore', is using {config.home}. Wait until it has finished.",
                ) from None
            raise Refused(
                "second-node",
                f"A node is already running for {config.home}{f' (process {process})' if process else ''}. Use that one, or stop it first: moot node stop. To run a second node, set MOOT_HOME to another folder.",
            ) from None
        last_pid = os.read(descriptor, 20)
        os.ftruncate(descriptor, 0)
        remove_run_files(config)  # A node that was killed leaves them behind.
        remove_start_progress(config)
        # A killed command leaves its copy of the log, in which erased words would stay.
        private_files.remove_abandoned_folders(config.home)
        private_files.remove_abandoned_folders(config.home, "reading-" + "?" * 8)  # Earlier releases used this name.
        try:
            with withhold_descriptor(descriptor):
                yield int(last_pid) if last_pid.isdigit() else None
        finally:
            remove_start_progress(config)
            # The disk may have failed or been removed. Another error reports that.
            with contextlib.suppress(OSError):
                os.ftruncate(descriptor, 0)
    finally:
        with contextlib.suppress(OSError):
            private_files.give_to_owner(*config.home.rglob("*"))  # Folders come before their contents.
        unlock_before_closing(descriptor)
        os.close(descriptor)


def _lock(config: Config, descriptor: int) -> None:
    """Lock the data folder, given the descriptor of its open lock file. Raise `OSError` if that fails.

    This retries if the lock is held only briefly, by a program that checks whether a node is running.
    """
    while True:
        try:
            return lock_file(descriptor)
        except BlockingIOError:
            if process_of(config) is not None or not os.fstat(descriptor).st_size:
                raise
