"""The files in which commands leave bundles for the node."""

import re
from pathlib import Path
from typing import Final

from node.engine.home.config import Config

BUNDLE_PATTERN: Final = "folkmoot-unplaced-*.bundle"
"""The file name pattern, in a node's data folder, of bundles with operations that build on missing ones.

A bundle is a file with operations.
"""


def is_from_log(file: Path) -> bool:
    """Return whether a bundle comes from a repair or a restore, so that a node has accepted its operations before.

    Those files are numbered. The ones that `moot submit` leaves are named by 16 digits of their hash.
    """
    return re.search(r"-\d{1,9}$", file.stem) is not None


def find_waiting_records(config: Config) -> Path | None:
    """Return the pattern of the files in which restored records wait, or None if none do. Backups leave them out."""
    if any(map(is_from_log, config.home.glob(BUNDLE_PATTERN))):
        return config.home / BUNDLE_PATTERN
    return None


def describe_waiting_records(pattern: Path) -> str:
    """Tell someone who has made a backup that it lacks the files that `find_waiting_records` has found."""
    return (
        f"Records from a repair or a restore still wait in {pattern}, and backups leave these files out. "
        "The running node adds the records once it has all earlier ones. Make another backup then, and keep your older backups until then."
    )
