"""Write the page of protections and their tests from protections.toml."""

import tomllib
from pathlib import Path
from typing import NotRequired, TypedDict

from scripts.links import ROOT

__all__ = ["PROTECTIONS", "Protection", "Section", "protection_reference", "read_sections"]

PROTECTIONS = ROOT / "docs" / "reference" / "protections.md"
_OPENING = """# Protections and their tests

This page lists what Folkmoot prevents. Below each protection are the tests that show it. \
[The threat model](../threat-model.md) says what is not protected. \
`make docs` generates this page from `scripts/protections.toml`.

`make test-all` runs `tests/attacks/` under every version of the rules that each applies to, and random councils and \
simulations draw from all versions. Other tests use the newest, unless they name another. \
[A random adversary](../../tests/adversary/README.md) also tries to break the guarantee."""


class Protection(TypedDict):
    """A statement and the tests that show it, each as `FILE` or `FILE::FUNCTION`."""

    text: str
    tests: list[str]


class Section(TypedDict):
    """The protections under one heading. If `quotes` names a document, their texts are quotations from it."""

    title: str
    introduction: NotRequired[str]
    quotes: NotRequired[str]
    protection: list[Protection]


def read_sections() -> list[Section]:
    """Return the sections in the order of the page."""
    sections: list[Section] = tomllib.loads(Path(__file__).with_name("protections.toml").read_text("utf-8"))["section"]
    return sections


def protection_reference() -> str:
    """Return the page as Markdown."""
    blocks = [_OPENING]
    for section in read_sections():
        blocks.append(f"## {section['title']}")
        if "introduction" in section:
            blocks.append(section["introduction"])
        for protection in section["protection"]:
            text = f"“{protection['text']}”" if "quotes" in section else f"{protection['text']}."
            # In a table, the tests' long names would leave no room for the text on a phone.
            blocks += [f"**{text}**", "\n".join(f"- `{test}`" for test in protection["tests"])]
    return "\n\n".join(blocks) + "\n"
