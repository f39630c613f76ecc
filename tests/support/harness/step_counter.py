"""Count the bytecode instructions that code executes, which gives tests a cost that does not depend on machine load."""

import gc
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from types import FrameType
from typing import Any

from trio.abc import Instrument
from trio.lowlevel import Task, add_instrument, current_task, in_trio_task, remove_instrument

from tests.support.harness.libsodium_cache import uncached_libsodium

__all__ = ["InstructionCount", "count_instructions", "count_longest_turn"]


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


@contextmanager
def count_longest_turn() -> Iterator[InstructionCount]:
    """Count the most instructions that a Trio task executes within the block before it lets other tasks run."""
    longest = InstructionCount()

    class TurnCounter(Instrument):
        def after_task_step(self, task: Task | None) -> None:
            longest.steps = max(longest.steps, turn.steps)
            turn.steps = 0

    counter = TurnCounter()
    with count_instructions() as turn:
        add_instrument(counter)
        try:
            yield longest
        finally:
            remove_instrument(counter)
            counter.after_task_step(None)
