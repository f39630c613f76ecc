"""Let files age with a test's clock. The kernel dates a renaming by the real one, and no call can set that time."""

import os
import stat
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from unittest.mock import patch


class FileAges:
    """Adds to the ctime of each file in `folder` how far the clock was ahead when the file last changed."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._ahead = 0
        self._ahead_at_change: dict[tuple[int, int], int] = {}

    def pass_by(self, seconds: int) -> None:
        """Note that the clock jumps forward."""
        for status in map(os.stat, self._folder.iterdir()):
            self._ahead_at_change.setdefault((status.st_ino, status.st_ctime_ns), self._ahead)
        self._ahead += seconds

    @contextmanager
    def applied(self) -> Iterator[None]:
        """Make `Path.stat` return these times until the block ends."""

        def read_status(path: Path, **options: bool) -> os.stat_result:
            status = os.stat(path, **options)
            if path.parent != self._folder:
                return status
            ahead = self._ahead_at_change.get((status.st_ino, status.st_ctime_ns), self._ahead)
            numbers = list(status)
            numbers[stat.ST_CTIME] += ahead
            _, fields = status.__reduce__()[1]
            fields["st_ctime"] += ahead
            fields["st_ctime_ns"] += ahead * 10**9
            return os.stat_result(numbers, fields)

        with patch.object(Path, "stat", read_status):
            yield
