"""Tests of the names that programs import from the top of the library."""

import ast
import re
import subprocess
import sys
from importlib import import_module
from pathlib import Path

import pytest

import folkmoot_protocol

FOLDER = Path(folkmoot_protocol.__file__).parent


def test_each_name_is_the_one_that_type_checkers_see() -> None:
    (typed,) = [node for node in ast.parse((FOLDER / "__init__.py").read_text()).body if isinstance(node, ast.If)]
    seen = {
        alias.name: getattr(import_module(f"folkmoot_protocol.{statement.module}"), alias.name)
        for statement in typed.body
        for alias in statement.names
    }
    assert {name: getattr(folkmoot_protocol, name) for name in folkmoot_protocol.__all__} == seen
    assert set(folkmoot_protocol.__all__) <= set(dir(folkmoot_protocol))


def test_the_readme_lists_exactly_these_names() -> None:
    table = (FOLDER.parent / "README.md").read_text().split("## Find the right name")[1].split("\n\n")[2]
    assert sorted(re.findall(r"`(\w+)`", table)) == sorted(folkmoot_protocol.__all__)


def test_a_misspelt_name_is_an_error() -> None:
    with pytest.raises(ImportError, match="Counsel"):
        from folkmoot_protocol import Counsel  # noqa: F401  # the import is what is tested


def test_a_name_loads_only_the_modules_that_it_needs() -> None:
    code = "import sys; from folkmoot_protocol import Draft; print(*sys.modules)"
    done = subprocess.run([sys.executable, "-c", code], cwd=FOLDER.parent, capture_output=True, text=True, check=True)
    assert "folkmoot_protocol.log.operation" in done.stdout.split()
    assert "folkmoot_protocol.council" not in done.stdout.split()
