"""The messages between systemd and a node that it starts. They have no effect if the node was started in another way.

Only Python's own library is used here, since the page for a program that cannot run needs this too.
"""

import logging
import os
import socket
import sys
from typing import Final

HALL_PORT: Final = 4749
"""The default port at which browsers on this computer open the pages, unless the settings name another.

If it is in use, the node chooses a free one.
"""
START_TIMEOUT_MINUTES: Final = 10
"""How long systemd waits for a starting node that reports no progress."""
_FIRST_LISTEN_FD: Final = 3
log: Final = logging.getLogger("folkmoot")


class _LoadProgress:
    """The progress of a starting node in loading its councils' logs, shown to people who wait for its pages.

    percent: None if there is no progress to show.
    """

    percent: int | None = None


READ_PROGRESS: Final = _LoadProgress()


def is_run_by_systemd() -> bool:
    """Return whether systemd started this program, so that no one reads its output at a terminal."""
    return bool(os.environ.get("NOTIFY_SOCKET"))


def is_system_service() -> bool:
    """Return whether this program runs as a service of the system, and not of a signed-in user."""
    return os.environ.get("NOTIFY_SOCKET", "").startswith("/run/systemd/")


def notify_systemd(state: bytes) -> None:
    """Send a state such as `READY=1` to systemd, if it started this program, as sd_notify(3) does."""
    address = os.environ.get("NOTIFY_SOCKET")
    if sys.platform != "win32" and address:
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as sock:
            try:
                sock.sendto(state, f"\0{address[1:]}" if address.startswith("@") else address)
            except OSError as error:
                log.warning("systemd could not be notified (%s): %s", state.decode(), error)


def extend_start_timeout() -> None:
    """Make systemd wait for the start from now on, as long as it does at first."""
    notify_systemd(b"EXTEND_TIMEOUT_USEC=%d" % (START_TIMEOUT_MINUTES * 60_000_000))


def list_inherited_sockets(port: int) -> list[socket.socket]:
    """Return copies of the sockets that systemd has opened for a port of this computer, as in sd_listen_fds(3).

    Empty if there are none. systemd keeps them open from the start of the computer on, even while the node is off or
    another version replaces it. The copies do not block.
    """
    if os.environ.get("LISTEN_PID") != str(os.getpid()):
        return []  # The sockets were meant for the process that started this one.
    count = os.environ.get("LISTEN_FDS", "")
    sockets = []
    for descriptor in range(_FIRST_LISTEN_FD, _FIRST_LISTEN_FD + int(count if count.isdecimal() else 0)):
        sock = socket.socket(fileno=os.dup(descriptor))
        if sock.family in (socket.AF_INET, socket.AF_INET6) and sock.getsockname()[1] == port:
            sock.setblocking(False)
            sockets.append(sock)
        else:
            sock.close()
    return sockets
