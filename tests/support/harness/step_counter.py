"""Count the bytecode instructions that code executes, which gives tests a cost that does not depend on machine load."""

import gc
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from types import FrameType
from typing import Any

from trio.lowlevel import current_task, in_trio_task

from tests.support.harness.libsodium_cache import uncached_libsodium

__all__ = ["InstructionCount", "count_instructions"]


@dataclass
class InstructionCount:
    """The number of bytecode instructions that the interpreter has executed in a block."""

    steps: int = 0


@contextmanager
def _pause_garbage_collector() -> Iterator[None]:
    """A collection runs code that earlier tests left behind: finalizers, and a callback of Hypothesis."""
    was_enabled = gc.isenabled()
    gc.disable()
    try:
        yield
    finally:
        if was_enabled:
            gc.enable()


@contextmanager
def count_instructions(*, only_this_task: bool = False) -> Iterator[InstructionCount]:
    """Count the bytecode instructions of all functions that are called within the block.

    only_this_task: whether to leave out other Trio tasks, such as a node's timers, which fire more often under load.
    """
    counter = InstructionCount()
    task = current_task() if only_this_task else None

    def trace(frame: FrameType, event: str, _: Any) -> Any:
        if event == "call":
            if task is not None and not (in_trio_task() and current_task() is task):
                return None
            frame.f_trace = trace  # Otherwise newer Pythons miss instructions in a function's first call.
            frame.f_trace_lines = False
            frame.f_trace_opcodes = True
        counter.steps += event == "opcode"
        return trace

    previous_trace = sys.gettrace()
    with uncached_libsodium(), _pause_garbage_collector():
        sys.settrace(trace)
        try:
            yield counter
        finally:
            sys.settrace(previous_trace)
