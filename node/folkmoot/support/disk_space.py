"""Measure how full a disk is."""

import shutil
from pathlib import Path
from typing import Final

RESERVE_BYTES: Final = 500_000_000
"""The last free space on a disk, which is kept for votes and the like."""


def measure_disk_use(folder: Path) -> float:
    """Return how full the disk that contains `folder` is, from 0 to 1, like `df`.

    The space that is reserved for root is left out of the total, since no one else can use it.
    """
    disk = shutil.disk_usage(folder)
    return disk.used / (disk.used + disk.free)
