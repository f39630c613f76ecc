"""Run each hosted council as a Unix user of its own, so that a flaw in the program cannot expose others' files.

A host starts as root, or as an ordinary user with the capabilities in `SEPARATING`. Each process that a phone can reach
gives them up for good before it reads anything.
"""

import ctypes
import os
import struct
from collections.abc import Collection
from enum import IntEnum
from pathlib import Path
from typing import Final


class Capability(IntEnum):
    """The Linux capabilities that a server needs for hosting councils, by their numbers."""

    CHOWN = 0
    DAC_OVERRIDE = 1
    FOWNER = 3
    KILL = 5
    SETGID = 6
    SETUID = 7
    NET_BIND_SERVICE = 10


SEPARATING: Final = frozenset({Capability.CHOWN, Capability.DAC_OVERRIDE, Capability.SETGID, Capability.SETUID})
"""The capabilities that a server needs to run each hosted council as a Unix user of its own.

If one is missing, all hosted councils run as the server's own user.
"""

_KEEP_CAPABILITIES = 8
_NO_NEW_PRIVILEGES = 38
_CAPSET_VERSION: Final = 0x20080522
"""The version number of the structures that the system call `capset` takes (capabilities(7))."""
_USER_RANGES: Final = (0x7000_0000, 30_000)
"""The first user id of each range that hosted councils can use, the preferred range first.

systemd leaves the first range unused. A container may know only ids below 65536.
"""
_MAX_USERS: Final = 20_000


def find_host_user() -> int:
    """Return the Unix user id that the host itself uses if its data folder belongs to root.

    It is the first id of the range from which hosted councils get their users. That range is the first one in
    `_USER_RANGES` that this system or container supports.
    """
    return next(first for first in _USER_RANGES if _is_mapped(first) and _is_mapped(first + _MAX_USERS))


def list_capabilities() -> set[Capability]:
    """Return which of the capabilities in `Capability` this process has."""
    row = next(line for line in Path("/proc/self/status").read_text().splitlines() if line.startswith("CapPrm:"))
    bits = int(row.split()[1], 16)
    return {capability for capability in Capability if bits >> capability & 1}


def find_separation_problem(home: Path) -> str:
    """Return why the councils hosted in the folder `home` cannot have Unix users of their own.

    The reason is a clause to show in a sentence. Empty if they can.
    """
    if not list_capabilities() >= SEPARATING:
        return "the node was not started as root"
    pid = os.fork()
    if pid == 0:
        code = 1
        try:
            become_user(choose_room_user([]))
            for number, path in enumerate((Path(os.__file__), Path(__file__), home), 2):
                code = number
                path.stat()
            code = 0
        finally:
            os._exit(code)
    match os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]):
        case 0:
            return ""
        case 2 | 3:
            return f"other users cannot read the program in {Path(os.__file__).parent} and {Path(__file__).parents[2]}"
        case 4:
            return f"other users cannot pass through the folders above {home}"
        case _:
            return "this system does not let a process change its user"


def become_user(user: int, keep: Collection[Capability] = ()) -> None:
    """Switch this process to another user for good, without any capabilities other than `keep`.

    Raise `OSError` if that fails.
    """
    libc = ctypes.CDLL(None, use_errno=True)
    mask = sum(1 << capability for capability in list_capabilities() & set(keep))
    _check(libc.prctl(_KEEP_CAPABILITIES, 1, 0, 0, 0))
    os.setgroups([])
    os.setresgid(user, user, user)
    os.setresuid(user, user, user)
    # A process that changes its user keeps its capabilities until they are dropped here.
    header = struct.pack("Ii", _CAPSET_VERSION, 0)
    sets = struct.pack("6I", mask, mask, 0, 0, 0, 0)
    _check(libc.capset(header, sets))
    _check(libc.prctl(_NO_NEW_PRIVILEGES, 1, 0, 0, 0))


def _check(result: int) -> None:
    if result != 0:
        number = ctypes.get_errno()
        raise OSError(number, os.strerror(number))


def is_room_user(user: int) -> bool:
    """Return whether a Unix user id is among those that a server reserves for the councils that it hosts.

    Each reserved range has `_MAX_USERS` ids. Its first one is for the host itself, and does not count.
    """
    return any(first < user < first + _MAX_USERS for first in _USER_RANGES)


def choose_room_user(taken: Collection[int]) -> int:
    """Return a Unix user id for a new hosted council.

    If possible it is higher than all ids in `taken`, so that a new council seldom gets the id of one that was deleted.

    taken: the user ids of the other hosted councils.
    """
    first = find_host_user()
    used = {user for user in taken if first <= user < first + _MAX_USERS}
    highest = max(used, default=first)
    if highest + 1 < first + _MAX_USERS:
        return highest + 1
    return next(user for user in range(first + 1, first + _MAX_USERS) if user not in used)


def _is_mapped(user: int) -> bool:
    """Return whether a user id can be used on this system, or in this container."""
    ranges = [list(map(int, line.split())) for line in Path("/proc/self/uid_map").read_text().splitlines()]
    return any(first <= user < first + count for first, _, count in ranges)
