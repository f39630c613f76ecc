"""A test helper that runs programs with which a test communicates."""

import contextlib
import subprocess
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

__all__ = ["run_child"]


@contextlib.contextmanager
def run_child(args: Sequence[str | Path], **options: Any) -> Iterator[subprocess.Popen[str]]:
    """Run a program with text pipes, and wait for it to exit after the block.

    If the block fails, the program is terminated, since `Popen` alone would wait for it forever.

    options: further arguments for `Popen`.
    """
    with subprocess.Popen(args, text=True, **options) as process:
        try:
            yield process
        except BaseException:
            process.terminate()
            raise
