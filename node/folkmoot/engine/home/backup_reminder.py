"""Record when the data folder was last copied elsewhere, to remind users whose only copy is on this computer."""

import contextlib
from pathlib import Path
from typing import Final

from folkmoot.engine.home.config import Config
from folkmoot.errors import Refused
from folkmoot.support import private_files
from folkmoot_protocol.time_units import DAY_MS

RECENT_BACKUP_MS: Final = 30 * DAY_MS
"""The age up to which a backup counts as recent, in ms."""
_COPY_FILE: Final = "copied"
_BACKUP_FILE: Final = "backed-up"
_FLAW_FILE: Final = "backup-flawed"


def record_copy(config: Config, now: int) -> None:
    """Record that the data folder was copied to another disk, or downloaded in a browser.

    now: the time of the copy, in ms since 1970.
    """
    _write_time(config.home / _COPY_FILE, now)


def find_last_copy_time(config: Config) -> int | None:
    """Return when the data folder was last copied elsewhere, in ms since 1970, or None if it never was."""
    return _read_time(config.home / _COPY_FILE)


def record_backup(config: Config, now: int) -> None:
    """Record that a backup was written at `now` (ms since 1970), to whatever disk."""
    _write_time(config.home / _BACKUP_FILE, now)


def forget_flawed_backup(config: Config) -> None:
    """Undo `record_flawed_backup`, since a complete backup has followed."""
    with contextlib.suppress(OSError):  # The disk may be read-only, as in `_write_time`.
        (config.home / _FLAW_FILE).unlink(missing_ok=True)


def record_flawed_backup(config: Config, now: int) -> None:
    """Record that the backup at `now` (ms since 1970) is not complete."""
    _write_time(config.home / _FLAW_FILE, now)


def is_last_backup_flawed(config: Config) -> bool:
    """Return whether no complete backup has followed one that lacked records or keys."""
    return _read_time(config.home / _FLAW_FILE) is not None


def find_last_backup_time(config: Config) -> int | None:
    """Return when a backup was last written to any disk, in ms since 1970, or None if that is not known."""
    return _read_time(config.home / _BACKUP_FILE) or find_last_copy_time(config)


def _write_time(path: Path, now: int) -> None:
    with contextlib.suppress(OSError, Refused):  # The copy exists even if it cannot be recorded.
        private_files.write(path, b"%d\n" % now)


def _read_time(path: Path) -> int | None:
    try:
        return int(private_files.read(path))
    except (FileNotFoundError, ValueError, Refused):
        return None
