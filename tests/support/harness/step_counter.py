"""Count the bytecode instructions that code executes, which gives tests a cost that does not depend on machine load."""

import sys
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from types import FrameType
from typing import Any

from tests.support.harness.libsodium_cache import uncached_libsodium

__all__ = ["InstructionCount", "count_instructions"]


@dataclass
class InstructionCount:
    """The number of bytecode instructions that the interpreter has executed in a block."""

    steps: int = 0


@contextmanager
def count_instructions() -> Iterator[InstructionCount]:
    """Count the bytecode instructions of all functions that are called within the block."""
    counter = InstructionCount()

    def trace(frame: FrameType, event: str, _: Any) -> Any:
        if event == "call":
            frame.f_trace = trace  # Otherwise newer Pythons miss instructions in a function's first call.
            frame.f_trace_lines = False
            frame.f_trace_opcodes = True
        counter.steps += event == "opcode"
        return trace

    previous_trace = sys.gettrace()
    with uncached_libsodium():
        sys.settrace(trace)
        try:
            yield counter
        finally:
            sys.settrace(previous_trace)
