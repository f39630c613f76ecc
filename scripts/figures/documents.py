"""Fill the tables of figures in the documents from the saved run. A table is found by its first heading."""

import json
import re
from collections.abc import Iterable
from pathlib import Path
from typing import Final

from scripts.figures import SAVED_RUN
from scripts.figures.tables import RESULT_TABLES, Rows, list_readme_figures, list_setup
from scripts.links import ROOT

__all__ = ["FIGURES", "fill_figures", "replace_tables"]

FIGURES: Final = ROOT / "docs" / "figures.md"


def fill_figures() -> dict[Path, str]:
    """Return the text that each document with figures should have."""
    run = json.loads(SAVED_RUN.read_text())
    results = {name: one["result"] for name, one in run["benchmarks"].items()}
    documents = {
        FIGURES: [list_setup(run), *(table(results) for table in RESULT_TABLES)],
        ROOT / "README.md": [list_readme_figures(results)],
    }
    return {path: replace_tables(path, tables) for path, tables in documents.items()}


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
