"""Limit the disk space of each council on a shared server, so that one cannot fill the disk and prevent voting."""

import shutil
from collections.abc import Callable
from pathlib import Path
from typing import Final

from node import kind_hooks
from node.errors import Refused
from node.support.disk_space import measure_disk_use

_MAX_COUNCIL_BYTES: Final = 200_000_000
"""The maximum size of one council with its texts and files, in bytes."""
_STORED_PER_LOG_BYTE: Final = 3
"""The space that a rescued log gets for each of its bytes, since texts, indexes and later years come on top."""
_MAX_DISK_USE: Final = 0.9
"""The fraction of the disk in use at which files are no longer accepted."""
_VOTE_BYTES: Final = 500_000_000
"""The free space on the disk that is reserved for votes and the like, in bytes."""
_ALWAYS_ACCEPTED: Final = frozenset(
    {"ballot.cast", "device.revoke", "motion.assent", "node.revoke", "proxy.cast", "proxy.give", "talk.erase"}
)
"""Kinds of operations that are accepted even if the space is used up: votes, lost phones, and what frees space.

Features add their own.
"""


class HostedSpace:
    """Refuses new files and operations once a hosted council exceeds its quota, or the server's disk is nearly full.

    home: the council's data folder.
    measure: returns the size of what it has stored, in bytes.
    rescue_megabytes: if phones have brought the council here, the host's limit for its log, which can raise the quota.
    """

    def __init__(self, home: Path, measure: Callable[[], int], rescue_megabytes: int = 0) -> None:
        self._home = home
        self._measure = measure
        self._rescued_bytes = _STORED_PER_LOG_BYTE * rescue_megabytes * 10**6

    def check_file(self) -> None:
        """Raise `Refused` if there is no space for another file of this council."""
        if measure_disk_use(self._home) >= _MAX_DISK_USE:
            raise Refused("host-disk", "The server's disk is nearly full, so it accepts no files.")
        self._check_council_size()

    def measure_room(self) -> int:
        """Return how many more bytes this council can store within its own limit and that of the server's disk.

        Negative if it has too many. Votes and the other kinds in `_ALWAYS_ACCEPTED` are stored even then.
        """
        disk = shutil.disk_usage(self._home)
        return min(int(_MAX_DISK_USE * disk.total) - (disk.total - disk.free), self._measure_unused_quota())

    def check_operation(self, kind: str) -> None:
        """Raise `Refused` if there is no space for another operation of this kind, such as `comment.write`.

        The kinds in `_ALWAYS_ACCEPTED` always pass, such as votes, assents, revoking a lost phone and erasing a text.
        """
        if kind in _ALWAYS_ACCEPTED or any(kind in rules.always_accepted for rules in kind_hooks.kind_rules.values):
            return
        if shutil.disk_usage(self._home).free < _VOTE_BYTES:
            raise Refused("host-disk", "The server's disk is full, so it accepts only votes.")
        self._check_council_size()

    def _measure_unused_quota(self) -> int:
        return max(_MAX_COUNCIL_BYTES, self._rescued_bytes) - self._measure()

    def _check_council_size(self) -> None:
        if self._measure_unused_quota() < 0:
            raise Refused("host-space", "This council has used all of its space on the server.")
