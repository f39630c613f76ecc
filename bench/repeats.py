"""Measure how a council's cost grows if one member repeats one kind of operation, or one effect.

Each operation builds on the one before. The reference is a tenth of the repetitions, in the same run. Times are
processor times of `protocol/` alone: without operations' signatures, the garbage collector, the disk and the network.
"""

import gc
from collections.abc import Iterator
from contextlib import contextmanager
from statistics import median
from time import process_time
from typing import Any, Final

from bench._repeated_bodies import list_bodies
from bench._repeater import Repeater
from folkmoot_protocol.council.council import Council

__all__ = ["run", "table"]

_LIMIT: Final = 12
"""How many times as much ten times the operations may cost."""
_POLL_EVERY: Final = 10
_TURNS: Final = 20
"""How often the two sizes alternate. The speed of a shared machine can halve from one second to the next."""
_PARTS: Final = ("replay", "teller")


def _split(numbers: range) -> list[range]:
    return [numbers[len(numbers) * turn // _TURNS : len(numbers) * (turn + 1) // _TURNS] for turn in range(_TURNS)]


def _measure(name: str, count: int) -> Iterator[dict[str, float]]:
    """Do the work in turns, equally many for any `count`, and yield the totals after each."""
    repeater, totals = Repeater(name, list_bodies()), dict.fromkeys(_PARTS, 0.0)

    @contextmanager
    def timed(part: str) -> Iterator[None]:
        start = process_time()
        yield
        totals[part] += process_time() - start

    for numbers in _split(range(1, count + 1)):
        for number in numbers:
            repeater.write(name)
            if number == count or (number % _POLL_EVERY == 0 and not name.endswith("teller is off")):
                with timed("teller"):
                    repeater.run_teller()
        yield totals
    log = repeater.world.said
    replica = Council.found(log[0], verified=True)
    assert isinstance(replica, Council), replica
    for indexes in _split(range(1, len(log))):
        with timed("replay"):
            for index in indexes:
                replica.insert(log[index], verified=True)
        yield totals
    with timed("replay"):
        replica.pending()
    yield {**totals, "valid": sum(id not in replica.without_effect for id in repeater.written[name])}


def _get_growth(row: dict[str, Any], part: str) -> float:
    return float(row["many"][part] / row["few"][part])


def _is_above_limit(row: dict[str, Any]) -> bool:
    return any(_get_growth(row, part) > _LIMIT for part in _PARTS)


def _compare(name: str, count: int) -> dict[str, Any]:
    gc.disable()
    try:
        *_, (few, many) = zip(_measure(name, count), _measure(name, 10 * count), strict=True)
    finally:
        gc.enable()
    return {"few": few, "many": many}


def _compare_all(count: int, rows: int | None = None) -> dict[str, Any]:
    return {"count": count, "rows": {name: _compare(name, count) for name in list(list_bodies())[:rows]}}


def run(quick: bool) -> dict[str, Any]:
    """Return `rows`, one for each kind and effect, for `count` repetitions (`few`) and ten times as many (`many`).

    Each has the seconds for the `replay` of the log with its open motions, those of a `teller` that works after every
    tenth repetition, and how many repetitions were `valid`.

    quick: measure three rows, with one repetition and with ten.
    """
    return _compare_all(1, rows=3) if quick else _compare_all(1000)


def sample() -> dict[str, Any]:
    """Measure like `run`, with a tenth of the repetitions."""
    return _compare_all(100)


def table(result: dict[str, Any]) -> str:
    """Return the measurements from `run` as a readable text."""
    rows, count = result["rows"], result["count"]
    lines = [
        f"{f'{count:,} and {10 * count:,} times':<40}{'valid':>6}"
        + "".join(f"{part + ', ms':>18}  growth" for part in _PARTS)
    ]
    for name, row in rows.items():
        cells = (
            f"{row['few'][part] * 1000:9.1f}{row['many'][part] * 1000:9.1f}{_get_growth(row, part):8.1f}"
            for part in _PARTS
        )
        lines.append(f"{name:<40}{row['many']['valid']:6}{''.join(cells)}")
    for part in _PARTS:
        growth = [_get_growth(row, part) for row in rows.values()]
        lines.append(
            f"{part}: the median growth of {len(rows)} rows is {median(growth):.1f}, the highest {max(growth):.1f}"
        )
    above = [name for name, row in rows.items() if _is_above_limit(row)]
    return "\n".join([*lines, f"above {_LIMIT}: {', '.join(above) or 'none'}"])
