"""The latest version of a proposal is whatever any member wrote last, so few places may use it."""

import ast
import re
from pathlib import Path

NODE = Path(__file__).parents[2] / "node" / "folkmoot"
ALLOWED = {
    "views/messages/discussion/current_text.py": 1,  # the definition
    "views/queries/discussion/proposals.py": 1,  # the key `latest`
    "views/queries/discussion/proposal_status.py": 1,  # the key `standing.texts`
    "views/schemas/proposals.py": 2,  # whether a script has to name a version
    "cli/actions/discussion/proposals.py": 2,
    "cli/actions/discussion/seen_versions.py": 1,
}
"""File -> how often it may ask for the latest versions. None of them lets a script sign another member's."""
_OTHER_OWNERS = {"ballot", "fault", "faults", "item", "seen", "self", "side"}
"""The variables whose attribute `latest` is not about proposals."""


def count_uses(source: str) -> int:
    """Return how often Python code uses `list_latest_versions`, or the `latest` of a proposal or version."""
    return sum(
        (isinstance(node, ast.Name) and node.id == "list_latest_versions")
        or (isinstance(node, ast.Attribute) and node.attr == "list_latest_versions")
        or (isinstance(node, ast.Attribute) and node.attr == "latest" and ast.unparse(node.value) not in _OTHER_OWNERS)
        for node in ast.walk(ast.parse(source))
    )


def test_uses_are_recognised() -> None:
    assert (
        count_uses("texts.list_latest_versions(c, p) + list_latest_versions(c, p); one.latest; ballot.latest(v)") == 3
    )


def test_no_new_code_takes_the_latest_version_for_the_text() -> None:
    sources = {path.relative_to(NODE).as_posix(): path.read_text() for path in NODE.rglob("*.py")}
    uses = {
        name: count_uses(source)
        for name, source in sources.items()
        if re.search(r"\.latest\b|list_latest_versions", source)
    }
    assert {name for name, count in uses.items() if count > ALLOWED.get(name, 0)} == set(), "call `find_current_text`"


def test_no_template_asks_for_the_latest_version() -> None:
    pattern = re.compile(r"""\.latest\b|(attr\(|attribute=|\[)["']latest["']""")
    assert [path.name for path in NODE.rglob("*.html") if pattern.search(path.read_text())] == []
