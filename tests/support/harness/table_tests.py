"""Tests with a table of values: one test for all rows, which reports the rows for which it fails.

This is much faster than a separate test for each row, which every worker would have to collect and report. If a row
needs a fixture, a mark or a longer time, use `pytest.mark.parametrize`.
"""

from collections.abc import Callable, Iterable
from typing import Any

import pytest

__all__ = ["for_each_row"]


def for_each_row(
    names: str | tuple[str, ...], rows: Iterable[Any]
) -> Callable[[Callable[..., None]], Callable[[], None]]:
    """Turn a function into one test that calls it for each row of values. names: as in `pytest.mark.parametrize`.

    All rows run, even if some fail.
    """
    fields = names.replace(" ", "").split(",") if isinstance(names, str) else list(names)
    table = list(rows)
    assert table, "a test that tries nothing"

    def decorate(test: Callable[..., None]) -> Callable[[], None]:
        def run() -> None:
            errors: list[BaseException] = []
            for number, row in enumerate(table):
                values = row if len(fields) > 1 else (row,)
                try:
                    test(**dict(zip(fields, values, strict=True)))
                except (Exception, pytest.fail.Exception) as error:  # noqa: BLE001  # it is raised below
                    error.add_note(f"Row {number}: {row!r:.500}")
                    errors.append(error)
            if errors:
                raise BaseExceptionGroup(f"{len(errors)} of {len(table)} rows do not hold", errors)

        run.__name__, run.__qualname__ = test.__name__, test.__qualname__
        run.__module__, run.__doc__ = test.__module__, test.__doc__
        return run

    return decorate
