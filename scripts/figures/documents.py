"""Fill the tables of figures in the documents from the saved run. A table is found by its first heading."""

import json
import re
from collections.abc import Iterable
from pathlib import Path
from typing import Final

from scripts.figures import SAVED_RUN
from scripts.figures.tables import RESULT_TABLES, Rows, describe_headline, list_setup
from scripts.links import ROOT

__all__ = ["FIGURES", "fill_figures", "replace_headline", "replace_tables"]

FIGURES: Final = ROOT / "docs" / "figures.md"
_README: Final = ROOT / "README.md"
_HEADLINE_START: Final = "In [the benchmarks](docs/figures.md), "


def fill_figures() -> dict[Path, str]:
    """Return the text that each document with figures should have."""
    run = json.loads(SAVED_RUN.read_text())
    results = {name: one["result"] for name, one in run["benchmarks"].items()}
    tables = [list_setup(run), *(table(results) for table in RESULT_TABLES)]
    return {FIGURES: replace_tables(FIGURES, tables), _README: replace_headline(_README, describe_headline(results))}


def replace_headline(path: Path, figures: str) -> str:
    """Return a document's text with `figures` in its line on the benchmarks. Raise ValueError if it has none."""
    before, start, rest = path.read_text().partition(_HEADLINE_START)
    if not start:
        raise ValueError(f"{path} needs a line that begins with {_HEADLINE_START!r}.")
    after = rest.partition("\n")[2]
    return f"{before}{start}{figures}\n{after}"


def replace_tables(path: Path, tables: Iterable[Rows]) -> str:
    """Return a document's text with these tables. Raise ValueError unless it has exactly one place for each."""
    text = path.read_text()
    for headings, *rows in tables:
        first, *lines = (f"| {' | '.join(row)} |\n" for row in (headings, *rows))
        before, *after = re.split(rf"(?<=\n\n)\| {re.escape(headings[0])} \|.*\n(?:\|.*\n)*", text)
        if len(after) != 1:
            raise ValueError(f"{path} needs exactly one table whose first heading is {headings[0]!r}.")
        text = "".join([before, first, "|---" * len(headings), "|\n", *lines, *after])
    return text
