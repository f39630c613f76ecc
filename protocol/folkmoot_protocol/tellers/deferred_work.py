"""Slow, self-contained computations that the protocol hands to its caller, which can run them in another thread."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

__all__ = ["DeferredWork"]


@dataclass(frozen=True, slots=True)
class DeferredWork:
    """A slow computation, such as verifying the proofs of secret votes, that the caller can run in another thread.

    find: computes the result. It changes nothing and only reads what stays the same, so it may run in any thread.
    note: stores the result. Call it in the thread that uses the council.
    """

    find: Callable[[], Any]
    note: Callable[[Any], None]

    def do(self) -> None:
        """Run the slow computation (`find`) at once in the calling thread, and store its result with `note`."""
        self.note(self.find())
