"""Tests of storing compiled page templates and reusing them after a restart."""

import sys
from pathlib import Path

import pytest
from jinja2 import Environment, FileSystemLoader

from folkmoot.web.server.template_cache import TemplateCache


class CountingEnvironment(Environment):
    """A template environment that counts how many templates it compiles."""

    compiled = 0

    def _compile(self, source: str, filename: str) -> object:
        self.compiled += 1
        return super()._compile(source, filename)


def test_compiled_templates_are_reused_by_the_next_start(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(sys, "dont_write_bytecode", False)
    page, setup_file = tmp_path / "page.html", tmp_path / "way.py"
    page.write_text("Good {{ time }}")
    setup_file.write_text("")

    def start() -> tuple[str, int]:
        environment = CountingEnvironment(
            loader=FileSystemLoader(tmp_path), bytecode_cache=TemplateCache(tmp_path, setup_file)
        )
        return environment.get_template("page.html").render(time="evening"), environment.compiled

    assert [start(), start()] == [("Good evening", 1), ("Good evening", 0)]
    (cache_file,) = (tmp_path / "__pycache__").iterdir()
    cache_file.write_bytes(cache_file.read_bytes()[:-9])  # Simulate a power cut during the write.
    assert [start(), start()] == [("Good evening", 1), ("Good evening", 0)]
    page.write_text("Bad {{ time }}")
    assert [start(), start()] == [("Bad evening", 1), ("Bad evening", 0)]
    setup_file.write_text("trim_blocks = True")
    assert [start(), start()] == [("Bad evening", 1), ("Bad evening", 0)]


def test_without_write_access_each_start_compiles_templates(tmp_path: Path) -> None:
    (tmp_path / "page.html").write_text("Good evening")
    (tmp_path / "__pycache__").write_text("no folder")
    environment = Environment(loader=FileSystemLoader(tmp_path), bytecode_cache=TemplateCache(tmp_path, Path(__file__)))
    assert environment.get_template("page.html").render() == "Good evening"
