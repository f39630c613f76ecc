"""Tests of properties that all pages of a council share."""

import ast
from pathlib import Path

import pytest

HALL = Path(__file__).parents[3] / "node/folkmoot/web"


@pytest.mark.slow
def test_no_page_passes_a_variable_that_the_layout_uses() -> None:
    """Jinja gets a page's variables together with the layout's, so a page that reused a name could not be rendered."""
    frame = ast.parse((HALL / "rendering.py").read_text())
    taken = {
        key.value
        for node in ast.walk(frame)
        if isinstance(node, ast.Dict)
        for key in node.keys
        if isinstance(key, ast.Constant)
    }
    assert {"language", "path", "me"} <= taken
    # These are names of filters, which do not clash with a page's variables.
    taken -= {"said", "changes", "begun"}
    clashes = [
        (path.name, call.lineno, keyword.arg)
        for path in HALL.rglob("*.py")
        for call in ast.walk(ast.parse(path.read_text()))
        if isinstance(call, ast.Call) and getattr(call.func, "id", "") in ("render_page", "render_public_page")
        for keyword in call.keywords
        if keyword.arg in taken
    ]
    assert clashes == []
