"""Measure the time that the libraries need for operations in addition to verifying signatures: to read CBOR, to hash,
and to check types.

This is a lower bound for the cost of ingesting operations.
"""

from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from hashlib import sha256
from time import process_time
from typing import Any, TypeVar

import msgspec

from folkmoot.engine.councils.signature_pool import JOB_SIZE
from folkmoot_protocol.codec import parse_all
from folkmoot_protocol.log.operation import Operation

_Given = TypeVar("_Given")
_Found = TypeVar("_Found")

__all__ = ["CpuTimes", "format_budget", "read_alone", "split_into_batches"]


class CpuTimes(Counter[str]):
    """The CPU seconds that each kind of work has taken: the name of the work -> its seconds."""

    def __init__(self) -> None:
        super().__init__()
        self.begin()

    def begin(self) -> None:
        """Start the clock for the next kind of work. The time before is not counted."""
        self._at = process_time()

    def end(self, name: str) -> None:
        """Add the time since the last call to this kind of work."""
        now = process_time()
        self[name] += now - self._at  # type: ignore[assignment]  # a counter of seconds
        self._at = now

    def timed(self, name: str, work: Callable[[_Given], _Found]) -> Callable[[_Given], _Found]:
        """Return a function that does the same as `work`, and adds its time to the kind of work called `name`."""

        def wrapper(argument: _Given) -> _Found:
            self.begin()
            result = work(argument)
            self.end(name)
            return result

        return wrapper


def split_into_batches(encoded: Sequence[bytes]) -> Iterator[Sequence[bytes]]:
    """Yield encoded operations (`encoded`) in batches of the size in which a node reads them."""
    return (encoded[start : start + JOB_SIZE] for start in range(0, len(encoded), JOB_SIZE))


def read_alone(job: Sequence[bytes], laps: CpuTimes) -> list[Any]:
    """Read operations with only the libraries, and add the time to `laps`. Return the id, header, signature and
    contents of each.

    job: the operations in encoded form.
    """
    values = parse_all(job)
    headers = [header for header, _, _ in values]
    fields = parse_all(headers)
    laps.end("cbor")
    ids = [sha256(header).digest() for header in headers]
    for _, _, contents in values:
        for salt, text in contents:
            sha256(salt + text).digest()
    laps.end("hashes")
    signatures = [signature for _, signature, _ in values]
    rows = [(id, *decoded[1:], *raw) for id, decoded, *raw in zip(ids, fields, headers, signatures, strict=True)]
    msgspec.convert(rows, list[Operation], builtin_types=(bytes,))
    laps.end("types")
    return [(id, *value) for id, value in zip(ids, values, strict=True)]


def format_budget(budget: dict[str, float]) -> str:
    """Format a budget in one line: the microseconds that each part of the work takes, and their sum."""
    parts = ", ".join(f"{part} {micros:.1f}" for part, micros in budget.items())
    return f"{sum(budget.values()):.1f} microseconds: {parts}"
