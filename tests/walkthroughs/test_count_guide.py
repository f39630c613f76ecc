"""Tests that follow the guide to counting another organization's election, word for word."""

import re
import shutil
from pathlib import Path
from xml.etree import ElementTree

import pytest

from folkmoot_protocol.counting.rules import COUNTING_RULES

from .terminal import Terminal, parse_steps

ROOT = Path(__file__).parents[2]
GUIDE = ROOT / "docs" / "guides" / "count-an-election.md"


@pytest.mark.slow
def test_the_guide_can_be_followed(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    elections = "docs/guides/elections"
    shutil.copytree(ROOT / elections, tmp_path / elections)
    monkeypatch.chdir(tmp_path)
    terminal = Terminal(tmp_path / "home", {})
    for step in parse_steps(GUIDE):
        shown = terminal.run(step)
        assert step.pattern.fullmatch(shown), (step.command, shown)
    for picture in re.findall(r"--svg (\S+)", GUIDE.read_text("utf-8")):
        assert ElementTree.parse(tmp_path / picture).getroot().tag.endswith("svg")


def test_the_reference_says_which_files_each_rule_counts() -> None:
    page = (ROOT / "docs" / "reference" / "counting.md").read_text("utf-8")
    text = page.split("\n## Files that moot count reads\n")[1].split("\n## ")[0]
    elsewhere = {"majority-simple/1", "majority-absolute/1", "majority-qualified/1", "consent/1", "sortition/1"}
    for name in COUNTING_RULES.keys() - elsewhere:
        # The cardinality rules have the same variants as the cost rules, and the page lists only the latter.
        assert name in text or name.removesuffix("/1").replace("-cardinality-", "-cost-") in text, name
