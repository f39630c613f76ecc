"""Read an uploaded file in a process of its own, with limits on time and memory.

A small file can unpack to gigabytes, abort a library, or keep a regular expression busy for hours. In a thread, each of
these would stop the whole node. The process has the node's rights, so the node trusts its answer.
"""

import logging
import pickle
import sys
from collections.abc import Callable
from functools import partial
from typing import Final, ParamSpec, TypeVar, cast

import trio

from folkmoot.support.own_files import has_program_changed
from folkmoot.support.upload_worker import STARTED
from folkmoot_protocol.errors import Malformed

log = logging.getLogger("folkmoot")

_P = ParamSpec("_P")
_T = TypeVar("_T")

_MAX_SECONDS: Final = 300
_MAX_BYTES: Final = 1 << 30
_MAX_READERS: Final = 2
"""Caps the memory of all readers together. With only one, a single slow file would keep everyone waiting."""
_READERS: Final = trio.lowlevel.RunVar[trio.CapacityLimiter | None]("upload_readers")
_WORKER_PROGRAM: Final = (
    "import sys; sys.path[:] = sys.argv[1:]; from folkmoot.support.upload_worker import main; main({}, {})"
)


async def read_upload(read: Callable[_P, _T], *args: _P.args, **kwargs: _P.kwargs) -> _T:
    """Return the result of `read`. Raise its `Malformed`, or one with the rule `file.size` if it exceeds a limit.

    The function, its arguments and its result are pickled. If no process can run this version of the program, `read`
    runs in a thread, without limits. Either way, it waits while `_MAX_READERS` other files are being read.
    """
    readers = _READERS.get(None)
    if readers is None:
        readers = trio.CapacityLimiter(_MAX_READERS)
        _READERS.set(readers)
    async with readers:
        return await _run_reader(partial(read, *args, **kwargs))


async def _run_reader(call: Callable[[], _T]) -> _T:
    if not sys.executable or has_program_changed():
        return await trio.to_thread.run_sync(call)
    program = _WORKER_PROGRAM.format(_MAX_SECONDS, _MAX_BYTES)
    command = [sys.executable, "-I", "-c", program, *filter(None, sys.path)]
    try:
        process = await trio.run_process(
            command, stdin=pickle.dumps(call), capture_stdout=True, capture_stderr=True, check=False
        )
    except (FileNotFoundError, PermissionError) as error:
        log.warning("An uploaded file is read without limits, since Python cannot be started: %s", error)
        return await trio.to_thread.run_sync(call)
    start = process.stdout.find(STARTED)
    if start < 0 and process.returncode >= 0:  # A signal may mean that other uploads have used up the memory.
        log.warning(
            "An uploaded file is read without limits, since its reader did not start: %r", process.stderr[-500:]
        )
        return await trio.to_thread.run_sync(call)
    if process.returncode:
        log.warning("Reading an uploaded file ended with status %d: %r", process.returncode, process.stderr[:500])
        raise Malformed("file.size", "This file contains too much to be read here. Keep only the table you need.")
    outcome = pickle.loads(memoryview(process.stdout)[start + len(STARTED) :])
    if isinstance(outcome, Exception):
        raise outcome
    return cast("_T", outcome)
