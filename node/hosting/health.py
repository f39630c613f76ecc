"""Find problems that the administrator of a server that hosts councils has to solve.

Each is described in one sentence, which any uptime monitor can read.
"""

from pathlib import Path
from typing import Final

from node.disk_space import measure_disk_use
from node.home.backup_reminder import find_last_copy_time
from node.home.config import Config
from node.hosting.room_registry import RoomRegistry

_DAY: Final = 86_400
_MIN_CERTIFICATE_DAYS: Final = 14
"""A problem is reported if the certificate is valid for fewer days than this.

Certificates are renewed a month before they expire, so by then the renewal has failed.
"""
_MAX_BACKUP_DAYS: Final = 7
FULL_DISK: Final = 0.8
"""The used fraction of the disk above which no one can start a council."""


def find_disk_problem(home: Path) -> str:
    """Return a warning for the administrator if the disk of `home` is nearly full, otherwise an empty string."""
    used = measure_disk_use(home)
    return f"The disk is {100 * used:.0f} % full, so no one can start a council." if used >= FULL_DISK else ""


def find_certificate_problem(folder: Path, now: float) -> str:
    """Return a warning if the TLS certificate in `folder` is missing, has expired or is overdue for renewal.

    Otherwise return an empty string.

    now: in s since 1970.
    """
    from node.gateway.tls_certificate import get_expiry_time  # This module is slow to import.

    try:
        days = int((get_expiry_time(folder) - now) // _DAY)
    except (OSError, ValueError):
        return "There is no certificate, so no one can open a page."
    if days < 0:
        return "The certificate has expired, so no one can open a page."
    if days < _MIN_CERTIFICATE_DAYS:
        return f"The certificate was not renewed, and expires in {days} {'day' if days == 1 else 'days'}."
    return ""


def find_backup_problem(config: Config, registry: RoomRegistry, now: float) -> str:
    """Return a sentence which says that the last backup is more than a week old. Empty if it is not.

    If there is none yet, the week begins when the oldest hosted council was created.

    now: in s since 1970.
    """
    backup_time = find_last_copy_time(config)
    oldest = min((room.since for room in registry.by_label.values() if room.people), default=now)
    days = int((now - (oldest if backup_time is None else backup_time / 1000)) // _DAY)
    if days < _MAX_BACKUP_DAYS:
        return ""
    return "There is no backup." if backup_time is None else f"The last backup is {days} days old."
