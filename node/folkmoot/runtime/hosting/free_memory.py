"""Measure how much memory is left for further processes."""

from contextlib import suppress
from pathlib import Path


def measure_free_memory() -> int:
    """Return how many bytes of memory more processes can use, within the limit of this service if it has one."""
    lines = Path("/proc/meminfo").read_text().splitlines()
    free = next(int(line.split()[1]) * 1024 for line in lines if line.startswith("MemAvailable:"))
    with suppress(OSError, ValueError, StopIteration):  # The file says "max" if there is no limit.
        group = next(line[3:] for line in Path("/proc/self/cgroup").read_text().splitlines() if line.startswith("0::"))
        folder = Path(f"/sys/fs/cgroup{group}")
        limit = int((folder / "memory.max").read_text())
        free = min(free, limit - int((folder / "memory.current").read_text()))
    return free
