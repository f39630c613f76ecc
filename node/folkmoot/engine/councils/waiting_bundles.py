"""The files in which commands leave bundles for the node."""

import re
from pathlib import Path
from typing import Final

BUNDLE_PATTERN: Final = "folkmoot-unplaced-*.bundle"
"""The file name pattern, in a node's data folder, of bundles with operations that build on missing ones.

A bundle is a file with operations.
"""


def is_from_log(file: Path) -> bool:
    """Return whether a bundle comes from a repair or a restore, so that a node has accepted its operations before.

    Those files are numbered. The ones that `moot submit` leaves are named by 16 digits of their hash.
    """
    return re.search(r"-\d{1,9}$", file.stem) is not None


def has_waiting_records(home: Path) -> bool:
    """Return whether records from a repair or a restore wait in a data folder. Backups leave them out."""
    return any(map(is_from_log, home.glob(BUNDLE_PATTERN)))
