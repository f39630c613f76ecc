"""Find out whether anything that a test has started is still working."""

import contextlib
import os
import threading
from collections.abc import Iterable, Iterator
from pathlib import Path

__all__ = ["MARK", "is_any_thread_busy", "list_children", "list_own_processes"]

MARK = "FOLKMOOT_TEST_PROCESS"
"""The environment variable with the id of the test process, which all programs that it starts inherit."""


def is_any_thread_busy(detached: Iterable[int] = ()) -> bool:
    """Whether another thread of this process or its children is computing, or waiting for a processor or the disk.

    detached: the ids of further processes, which count with their children.
    """
    processes = [str(os.getpid()), *map(str, detached)]
    for process in processes:
        with contextlib.suppress(OSError):  # the process may end meanwhile
            for thread in os.listdir(f"/proc/{process}/task"):
                folder = f"/proc/{process}/task/{thread}"
                with contextlib.suppress(OSError):
                    state = _read_quickly(f"{folder}/stat").rpartition(") ")[2][0]
                    if state in "RD" and int(thread) != threading.get_native_id():
                        return True
                    processes += _read_quickly(f"{folder}/children").split()
    return False


def list_children(process: str) -> list[str]:
    """Return the ids of a process's children; none if it has ended, or if this is not Linux."""
    children = []
    with contextlib.suppress(OSError):  # The process may end meanwhile.
        for thread in os.listdir(f"/proc/{process}/task"):
            with contextlib.suppress(OSError):  # So may the thread.
                children += _read_quickly(f"/proc/{process}/task/{thread}/children").split()
    return children


def list_own_processes() -> Iterator[int]:
    """Yield the ids of the processes that carry this one's `MARK`, also of those whose parent has ended."""
    mark = f"{MARK}={os.getpid()}\0".encode()
    for name in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(OSError):  # It may have ended, or belong to another user.
            if mark in Path(f"/proc/{name}/environ").read_bytes():
                yield int(name)


def _read_quickly(path: str) -> str:
    """Read a small file without a file object, since a waiting test reads thousands of them in a second."""
    file, data = os.open(path, os.O_RDONLY), b""
    try:
        while chunk := os.read(file, 4096):
            data += chunk
    finally:
        os.close(file)
    return data.decode("latin-1")
