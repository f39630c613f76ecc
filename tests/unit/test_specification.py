"""Tests: the specification's section numbers are links, its joined form is complete, and its example runs."""

import re

from folkmoot.formats.documents.specification import list_specification_pages, read_specification
from folkmoot_protocol.council.rules import CHOOSABLE_RULES
from scripts.links import ROOT, find_broken_links

PAGES = list_specification_pages()
NOT_PROSE = re.compile(r"^```[\s\S]*?^```|^#.*|`[^`\n]*`|\[[^][]*\]\([^)]*\)", re.MULTILINE)


def test_the_overview_lists_every_part_once():
    assert sorted(PAGES[1:]) == sorted(ROOT.glob("docs/spec/*.md"))


def test_every_section_number_is_a_link():
    prose = NOT_PROSE.sub("_", read_specification())
    numbers = r"(?:[Cc]hapters?|[Ss]ections?|see) \d+|(?<![\w.])(?<!Unicode )(?:[7-9]|1\d|A)\.\d+"
    assert re.findall(f"(?:{numbers}).{{0,30}}", prose) == []


def test_a_linked_number_leads_to_the_section_with_that_number():
    text = read_specification()
    links = re.findall(r"\[(?:[Cc]hapter )?([\dA.]+)\]\(#(\w+)-", text)
    assert len(links) > 400
    assert [link for link in links if link[0].replace(".", "").lower() != link[1]] == []


def test_the_joined_specification_needs_no_other_file(tmp_path):
    joined = tmp_path / "protocol.md"
    joined.write_text(read_specification(), "utf-8")
    assert find_broken_links([joined]) == []
    assert joined.read_text("utf-8").count("\n# ") == len(PAGES) - 1


def test_the_worked_certificate_prints_what_the_page_shows(monkeypatch, capsys):
    monkeypatch.chdir(ROOT)
    page = (ROOT / "docs/spec/verify-a-certificate.md").read_text("utf-8")
    steps = re.findall(r"```python\n([^`]*)```\n\n```text\n([^`]*)```", page)
    assert len(steps) == page.count("```python")
    names = {}
    for code, shown in steps:
        exec(code, names)
        assert capsys.readouterr().out == shown
    assert set(names["charter"]["rules"]) <= set(CHOOSABLE_RULES), "the example needs retired rules"
