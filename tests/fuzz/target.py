"""The type of a fuzz target: code that reads untrusted bytes, with sample inputs for it."""

from collections.abc import Awaitable, Callable
from contextlib import AbstractAsyncContextManager
from dataclasses import dataclass
from pathlib import Path

__all__ = ["Target", "Try"]

Try = Callable[[bytes], Awaitable[str]]
"""Tries one input on the code under test. Returns the outcome in a word, such as the violated rule, and raises an
exception for a fault.
"""


@dataclass(frozen=True, slots=True)
class Target:
    """Code that reads untrusted bytes, prepared for fuzzing.

    share: how many of ten thousand inputs it gets.
    seeds: returns valid inputs.
    open: prepares the target in a folder of its own, and yields the function that tries inputs.
    """

    name: str
    share: int
    seeds: Callable[[], list[bytes]]
    open: Callable[[Path], AbstractAsyncContextManager[Try]]
