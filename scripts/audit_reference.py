"""Fill in the counts of lines, and the list of loaded modules, in docs/audit.md. Its other text is written by hand."""

import ast
import re
import subprocess
import sys
from collections import defaultdict
from collections.abc import Iterable, Mapping, Set
from pathlib import Path

from scripts.links import ROOT

__all__ = ["AUDIT", "CHECKS", "audit_reference", "list_loaded_files", "list_named_files"]

AUDIT = ROOT / "docs" / "audit.md"
CHECKS = {
    "trace": "folkmoot_protocol.light_client.trace",
    "certificate": "folkmoot_protocol.council.voting.certificate",
    "assembly": "folkmoot_protocol.council.assembly.assembly_file",
    "log": "folkmoot.engine.serialization.log_export",
}
"""A kind of file -> the module that checks it."""
_PRINT_FILES = """
import sys
for name, module in list(sys.modules.items()):
    if name.partition(".")[0] in ("folkmoot", "folkmoot_protocol"):
        print(module.__file__)
"""
_COUNTED_ROW = re.compile(r"(?m)^\| (.+?) \|(.*)\| [\d,]+ \|$")
_LIST_HEADER = "| folder | modules | loaded to check | lines |\n|---|---|---|---|\n"


def list_loaded_files(program: str, *arguments: str) -> set[Path]:
    """Run Python code in a fresh interpreter, and return the project's files that it loads.

    Packages that have only a docstring are left out.
    """
    command = [sys.executable, "-c", program + _PRINT_FILES, *arguments]
    output = subprocess.run(command, cwd=ROOT, stdout=subprocess.PIPE, text=True, check=True).stdout
    files = {Path(line).resolve() for line in output.splitlines()}
    return {file for file in files if file.name != "__init__.py" or len(ast.parse(file.read_bytes()).body) > 1}


def list_named_files(text: str) -> set[Path]:
    """Return the source files that the first column of a text's tables names, also by their folder."""
    files: set[Path] = set()
    for cell in re.findall(r"(?m)^\| (`.+?) \|", text):
        for name in re.findall(r"`([^`]+)`", cell):
            files |= {*(ROOT / name).glob("[!_]*.py"), *(ROOT / name).glob("*.js")} or {ROOT / name}
    return files


def _format_lines(files: Iterable[Path]) -> str:
    """Return the number of lines in these files, rounded to two digits, and at least to tens."""
    count = sum(len(file.read_bytes().splitlines()) for file in files)
    return f"{max(10, round(count, min(-1, 2 - len(str(count))))):,}"


def _format_list(loaded: Mapping[str, Set[Path]]) -> str:
    """Return one table row for the modules of each folder that the same checks load."""
    groups: dict[tuple[str, str], list[Path]] = defaultdict(list)
    for file in set[Path]().union(*loaded.values()):
        checks = ", ".join(check for check in CHECKS if file in loaded[check])
        groups[file.parent.relative_to(ROOT).as_posix(), checks].append(file)
    rows = []
    for (folder, checks), files in sorted(groups.items()):
        names = " ".join(sorted(f"`{file.stem}`" for file in files))
        rows.append(f"| `{folder}/` | {names} | {checks} | {_format_lines(files)} |\n")
    return "".join(rows)


def audit_reference(loaded: Mapping[str, Set[Path]] | None = None) -> str:
    """Return the page with today's counts and modules.

    loaded: the files that each of `CHECKS` loads. By default, those that importing its module loads.
    """
    files = loaded or {check: list_loaded_files(f"import {module}") for check, module in CHECKS.items()}

    def count_row(row: re.Match[str]) -> str:
        counted = files.get(row[1]) or list_named_files(row[0])
        if not counted:  # The row names no files, so its last figure is no count of lines.
            return row[0]
        return f"| {row[1]} |{row[2]}| {_format_lines(counted)} |"

    text = AUDIT.read_text("utf-8").partition(_LIST_HEADER)[0]
    return _COUNTED_ROW.sub(count_row, text) + _LIST_HEADER + _format_list(files)
