"""Tests: each protection names tests that exist, and each quoted claim is in its document."""

import re

from scripts.links import ROOT
from scripts.protection_reference import PROTECTIONS, protection_reference, read_sections


def read_words(document: str) -> str:
    """Return a document without the targets of its links."""
    return re.sub(r"\[([^]]+)\]\([^)]+\)", r"\1", (ROOT / document).read_text())


def list_quotes(document: str) -> list[str]:
    """Return the claims that are quoted from a document."""
    (section,) = (section for section in read_sections() if section.get("quotes") == document)
    return [protection["text"] for protection in section["protection"]]


def test_every_protection_names_tests_that_exist() -> None:
    protections = [protection for section in read_sections() for protection in section["protection"]]
    assert len(protections) > 50
    for protection in protections:
        assert protection["tests"], protection["text"]
        for test in protection["tests"]:
            file, _, function = test.partition("::")
            functions = re.findall(r"\n(?:async )?def (test_\w+)", (ROOT / file).read_text())
            assert functions, file
            assert not function or function in functions, f"{file} has no {function}"


def test_every_quoted_claim_is_in_its_document() -> None:
    for document in "README.md", "docs/how-it-works.md":
        words = read_words(document).replace("**", "")
        assert [quote for quote in list_quotes(document) if quote not in words] == [], document


def test_every_headline_of_the_readme_has_a_test() -> None:
    guarantees = read_words("README.md").split("\n## What you can rely on")[1].split("\n## ")[0]
    headlines = re.findall(r"(?m)^- \*\*(.+?)\*\*(.*)", guarantees)
    quotes = list_quotes("README.md")
    assert headlines
    for headline, rest in headlines:
        assert any(quote in headline + rest for quote in quotes), f"no test is named for: {headline}"


def test_the_page_of_protections_is_up_to_date() -> None:
    assert PROTECTIONS.read_text() == protection_reference(), "run `make docs`"
