"""Measure what it costs tellers when many members sign at the same time.

The reference is a tenth of the operations, in the same run. Times are processor times of `protocol/` alone, without the
signatures of the members' operations and without the garbage collector.
"""

from statistics import median
from time import process_time
from typing import Any, Final

from bench._repeated_bodies import list_bodies
from bench._repeater import Repeater
from folkmoot.support.gc_pause import paused_gc
from tests.support.councils.concurrent_logs import CASES, Reader, simultaneous_admissions

_LIMIT: Final = 12
"""How many times as much ten times the operations may cost."""
_REPEATS: Final = 3


def run(quick: bool) -> dict[str, Any]:
    """Return the `growth` of each case with one teller and with four, that of all `kinds` of operations and effects,
    and a teller's work for `admissions` over a replica's. Growth compares `size` operations with ten times as many.
    """
    size, repeats = (3, 1) if quick else (50, _REPEATS)

    def compare(few: tuple[Any, ...], many: tuple[Any, ...]) -> float:
        times = [(_measure(few), _measure(many)) for _ in range(repeats)]
        return min(large for _, large in times) / min(small for small, _ in times)

    growth = {
        write.__name__.replace("_", " "): [compare(write(size, n), write(10 * size, n)) for n in (1, 4)]
        for write in (CASES[:1] if quick else CASES)
    }
    names = list(list_bodies())[: 1 if quick else None]
    kinds = {name: compare(_write_kind(name, size), _write_kind(name, 10 * size)) for name in names}
    log = simultaneous_admissions(2 if quick else 20)
    admissions = median(_measure(log) / _measure(log, as_teller=False) for _ in range(repeats))
    return {"size": size, "growth": growth, "kinds": kinds, "admissions": admissions}


def _write_kind(name: str, count: int) -> tuple[Any, ...]:
    repeater = Repeater(name, list_bodies())
    repeater.write(name)  # This also writes what all the others refer to.
    repeater.run_teller()
    start = len(repeater.world.said)
    repeater.write_at_once([name] * count)
    return repeater.world, start


def _measure(log: tuple[Any, ...], *, as_teller: bool = True) -> float:
    reader = Reader(*log)
    with paused_gc():
        start = process_time()
        reader.read(as_teller=as_teller)
        return process_time() - start


def table(result: dict[str, Any]) -> str:
    """Format the result of `run`."""
    kinds, title = result["kinds"], f"{10 * result['size']} operations over {result['size']}"
    above = [f"{name} ({growth:.1f})" for name, growth in kinds.items() if growth > _LIMIT]
    return "\n".join(
        [
            f"{title:28}{'one teller':>14}{'four tellers':>14}",
            *(f"{name:28}{one:14.1f}{four:14.1f}" for name, (one, four) in result["growth"].items()),
            f"{len(kinds)} kinds and effects, by one member: the median is {median(kinds.values()):.1f}",
            f"above {_LIMIT}: {', '.join(above) or 'none'}",
            f"admissions at once, a teller over a replica: {result['admissions']:.1f}",
        ]
    )
