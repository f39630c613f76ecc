"""Find and parse the project's own files."""

import ast
import os
import re
from collections.abc import Iterator
from functools import cache
from pathlib import Path

from folkmoot.support.gc_pause import paused_gc

ROOT = Path(__file__).parents[3]
GENERATED = {
    ".git", ".venv", ".venv-oracles", "node_modules", "build", "dist", "__pycache__", ".hypothesis", ".mypy_cache", ".pytest_cache", ".ruff_cache",
}  # fmt: skip


@cache
def all_files() -> tuple[Path, ...]:
    """Return the project's own files, sorted, without built and installed ones."""
    found = []
    for folder, inner, names in os.walk(ROOT):
        inner[:] = set(inner) - GENERATED
        found += [Path(folder, name) for name in names if name not in GENERATED]
    return tuple(sorted(found))


def find_files(*patterns: str) -> list[Path]:
    """Return the project's own files that match a pattern; `**/` stands for any number of folders."""
    parts = "|".join(re.escape(pattern).replace(r"\*\*/", "(?:.*/)?").replace(r"\*", "[^/]*") for pattern in patterns)
    return [path for path in all_files() if re.fullmatch(parts, relative_path(path))]


@cache
def parse_file(path: Path) -> ast.Module:
    """Return a file's syntax tree, which all callers share."""
    with paused_gc():
        return ast.parse(path.read_bytes())


@cache
def all_statements(path: Path) -> list[ast.stmt]:
    """Return all statements of a file, at any depth. Expressions, which are most of a file, contain none."""
    found = list[ast.stmt](parse_file(path).body)
    for statement in found:
        for inner in ("body", "orelse", "finalbody"):
            found += getattr(statement, inner, ())
        for part in (*getattr(statement, "handlers", ()), *getattr(statement, "cases", ())):
            found += part.body
    return found


def relative_path(path: Path) -> str:
    """Return a path relative to the repository's root."""
    return str(path).removeprefix(f"{ROOT}/")


def iter_imports(path: Path) -> Iterator[tuple[int, str]]:
    """Yield each import of a module as its level (0 is absolute) and its dotted name."""
    for statement in all_statements(path):
        if isinstance(statement, ast.Import):
            for alias in statement.names:
                yield 0, alias.name
        elif isinstance(statement, ast.ImportFrom):
            base = statement.module or ""
            if base:
                yield statement.level, base
            else:
                for alias in statement.names:
                    yield statement.level, alias.name
