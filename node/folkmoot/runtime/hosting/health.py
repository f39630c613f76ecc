"""Find problems that the administrator of a server that hosts councils has to solve.

Each is described in one sentence, which any uptime monitor can read.
"""

from pathlib import Path
from typing import Final

from folkmoot.engine.home.backup_reminder import find_last_copy_time
from folkmoot.engine.home.config import Config
from folkmoot.runtime.hosting.room_registry import RoomRegistry
from folkmoot.support.disk_space import measure_disk_use
from folkmoot_protocol.time_units import DAY_SECONDS

RENEWAL_DIVISOR: Final = 4
"""The divisor of a certificate's lifetime. If less than a quarter of it is left, the certificate is a problem.

Programs renew a certificate when a third of its lifetime is left, or earlier, so by then the renewal has failed for
days.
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
    from folkmoot.runtime.gateway.renewal_info import load_certificate  # This module is slow to import.

    if (certificate := load_certificate(folder)) is None:
        return "There is no certificate, so no one can open a page."
    start = certificate.not_valid_before_utc.timestamp()
    end = certificate.not_valid_after_utc.timestamp()
    days = int((end - now) // DAY_SECONDS)
    if days < 0:
        return "The certificate has expired, so no one can open a page."
    if end - now < (end - start) / RENEWAL_DIVISOR:
        return f"The certificate was not renewed, and expires in {days} {'day' if days == 1 else 'days'}."
    return ""


def find_backup_problem(config: Config, registry: RoomRegistry, now: float) -> str:
    """Return a sentence which says that the last backup is more than a week old. Empty if it is not.

    If there is none yet, the week begins when the oldest hosted council was created.

    now: in s since 1970.
    """
    backup_time = find_last_copy_time(config)
    oldest = min((room.since for room in registry.by_label.values() if room.people), default=now)
    days = int((now - (oldest if backup_time is None else backup_time / 1000)) // DAY_SECONDS)
    if days < _MAX_BACKUP_DAYS:
        return ""
    return "There is no backup." if backup_time is None else f"The last backup is {days} days old."
