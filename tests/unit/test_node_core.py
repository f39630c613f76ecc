"""Tests that the core of node/ does not know the features: not in its code, its templates or its scripts."""

import ast
import re
from collections.abc import Iterable
from pathlib import Path

import pytest

from folkmoot.support.hook_registry import feature_files
from folkmoot_protocol.council.core import CoreCouncil
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.kinds import OPERATION_KINDS
from tests.support.councils.small_councils import Person, World
from tests.support.files.source_files import ROOT, find_files, relative_path
from tests.unit.test_layers import list_imports

pytestmark = pytest.mark.xdist_group("source")

CORE_OPERATIONS = {
    "annotations", "assemblies", "ballot_effects", "ballots", "base", "committees", "kinds", "members", "proposals",
    "reviews", "seats", "talks",
}  # fmt: skip
"""The modules of protocol/folkmoot_protocol/council/operations/ that belong to the core. All others are about
everyday subjects.
"""


def find_core_files(*extensions: str) -> list[Path]:
    files = [path for extension in extensions for path in find_files(f"node/**/*.{extension}")]
    return [path for path in files if not {"features", "file_formats", "vendor"} & {*path.relative_to(ROOT).parts}]


def find_mentions(files: Iterable[Path], pattern: str, names: Iterable[str]) -> list[str]:
    """Return where the first group of `pattern` is one of `names`."""
    names = set(names)
    assert names
    return [
        f"{relative_path(path)}: {name}"
        for path in files
        for name in re.findall(pattern, path.read_text("utf-8"))
        if name in names
    ]


def is_everyday(name: str) -> bool:
    """Return whether a module, or something in it, belongs to a feature or to an everyday subject."""
    if name.startswith("folkmoot_protocol.council.operations."):
        return name.split(".")[3] not in CORE_OPERATIONS
    return name.startswith(
        (
            "folkmoot.features",
            "folkmoot.formats.file_formats",
            "folkmoot_protocol.council.household",
            "folkmoot_protocol.council.accounting",
        )
    )


def test_core_imports_no_everyday_code() -> None:
    imports = [(path, name) for path in find_core_files("py") for name in list_imports(path)]
    assert [f"{relative_path(path)}: {name}" for path, name in imports if is_everyday(name)] == []


def test_core_reads_no_everyday_subject_of_a_council() -> None:
    fold = World(Person("Ada")).council.fold
    subjects = {name for name in vars(Council) if isinstance(getattr(Council, name), property)} - {*dir(CoreCouncil)}
    subjects |= {name for name, value in vars(fold).items() if is_everyday(type(value).__module__)}
    assert {"book", "intake", "rota"} <= subjects
    assert [
        f"{relative_path(path)}:{node.lineno}: {node.attr}"
        for path in find_core_files("py")
        if any(f".{name}" in path.read_text("utf-8") for name in subjects)
        for node in ast.walk(ast.parse(path.read_bytes()))
        if isinstance(node, ast.Attribute) and node.attr in subjects
    ] == []


def test_core_names_no_everyday_kind_of_operation() -> None:
    kinds = [kind for kind, body in OPERATION_KINDS.items() if is_everyday(body.__module__)]
    assert "rota.swap" in kinds
    prefixes = {kind.partition(".")[0] + "." for kind in kinds} - {"teller."}
    assert find_mentions(find_core_files("py", "html", "js"), r"""["'](\w+\.\w*)["']""", {*kinds, *prefixes}) == []


def test_core_uses_no_template_or_script_of_a_feature() -> None:
    scripts, files = feature_files("*.js"), find_core_files("py", "html", "js")
    names = [path.name for path in (*scripts, *feature_files("*.html"))]
    assert find_mentions(files, r"""["'/](\w+\.(?:js|html))["']""", names) == []
    exports = [name for path in scripts for name in re.findall(r"(?m)^export (?:async )?\w+ (\w+)", path.read_text())]
    assert find_mentions(files, r'data-(?:act|begins)="(\w+)"', exports) == []


def test_templates_and_scripts_of_the_core_link_to_no_page_of_a_feature() -> None:
    def list_pages(files: Iterable[Path]) -> set[str]:
        return {page for path in files for page in re.findall(r'"/c/\{council:str\}/([\w-]+)', path.read_text("utf-8"))}

    pages = list_pages(feature_files("*.py")) - list_pages(find_core_files("py"))
    link = r"""(?:path ?\}\}?/|path ~ "/|page: ")([\w-]+)"""
    assert find_mentions(find_core_files("html", "js"), link, pages) == []
