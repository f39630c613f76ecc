"""Divide the compilation of test files among the workers, each of which would compile all of them in a new checkout."""

import sys
from pathlib import Path
from zlib import crc32

import pytest
from _pytest.assertion import rewrite  # `test_run_limits.py` notices if this changes.

__all__ = ["pytest_collect_file"]


def pytest_collect_file(file_path: Path, parent: pytest.Collector) -> None:
    """Compile a file of this worker's share. pytest lists a whole folder before it imports the first file."""
    worker = getattr(parent.config, "workerinput", None)
    is_cached = parent.config.getoption("assertmode") == "rewrite" and not sys.dont_write_bytecode
    if worker is None or not is_cached or not file_path.match("test_*.py"):
        return
    if worker["workerid"] != f"gw{crc32(file_path.name.encode()) % worker['workercount']}":
        return
    compiled = rewrite.get_cache_dir(file_path) / f"{file_path.stem}{rewrite.PYC_TAIL}"
    if compiled.exists() or not rewrite.try_makedirs(compiled.parent):
        return
    try:
        source_hash, code = rewrite._rewrite_test(file_path, parent.config)
    except (SyntaxError, Warning):
        return  # The import reports it for this file. Here it would fail the whole folder.
    rewrite._write_pyc(parent.config.stash[rewrite.assertstate_key], code, source_hash, compiled)
