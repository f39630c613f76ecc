"""Tests: the threat model names the tests that prove its claims; these tests must exist."""

import re
from pathlib import Path

ROOT = Path(__file__).parents[2]
PAGE = ROOT / "docs" / "threat-model.md"
CLAIMS = "### What the README claims"
_NAMED = re.compile(r"`(tests/[\w/]+\.py)(?:::(\w+))?`")


def list_named_tests() -> list[tuple[str, str]]:
    """Return the file and function of each test that the threat model names. The function is empty for a whole file."""
    return [(match[1], match[2] or "") for match in _NAMED.finditer(PAGE.read_text())]


def test_every_test_that_is_named_exists() -> None:
    assert len(list_named_tests()) > 50
    for file, function in list_named_tests():
        functions = re.findall(r"\n(?:async )?def (\w+)", (ROOT / file).read_text())
        assert any(name.startswith("test_") for name in functions), file
        assert not function or function in functions, f"{file} has no {function}"


def test_every_line_of_a_table_names_a_test() -> None:
    page = PAGE.read_text()
    begin, end = page.index("## What is protected"), page.index("## Appendix")
    rows = [line for line in page[begin:end].splitlines() if line.startswith("| ") and "shown by" not in line]
    assert len(rows) > 25
    for row in rows:
        assert _NAMED.search(row), row


def test_every_quoted_claim_is_in_the_readme() -> None:
    readme = re.sub(r"\[([^]]+)\]\([^)]+\)", r"\1", (ROOT / "README.md").read_text())
    quotes = re.findall("“(.+?)”", PAGE.read_text().split(CLAIMS)[1].split("\n#")[0])
    assert [quote for quote in quotes if quote not in readme] == []
    headlines = re.findall(r"(?m)^- \*\*(.+?)\*\*(.*)", readme.split("\n## ")[0])
    assert headlines
    for headline, rest in headlines:
        assert any(quote in headline + rest for quote in quotes), f"no test is named for: {headline}"
