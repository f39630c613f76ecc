"""Join the pages of the specification into one Markdown file, which can be read without the rest of the manual."""

import re
from pathlib import Path
from typing import Final

from folkmoot.support.manual import MANUAL
from folkmoot.support.own_files import read_own_text

_PART: Final = re.compile(r"^\| \[[^]]+\]\((spec/[\w-]+\.md)\)", re.MULTILINE)
_LINK: Final = re.compile(r"!?\[([^][]+)\]\(([\w./-]+)(#[^)]+)?\)")
"""A link to another file, or a picture: its words, path and anchor."""


def list_specification_pages() -> list[Path]:
    """Return the overview, and then the parts in the order of its table."""
    overview = MANUAL / "protocol.md"
    return [overview, *(MANUAL / name for name in _PART.findall(read_own_text(overview)))]


def read_specification() -> str:
    """Return the whole specification. Pictures, and links to the rest of the manual, are replaced by their words."""
    pages = {path.resolve(): read_own_text(path) for path in list_specification_pages()}
    return "\n".join(_rewrite_links(path, pages) for path in pages)


def _rewrite_links(path: Path, pages: dict[Path, str]) -> str:
    def rewrite(link: re.Match[str]) -> str:
        target = pages.get((path.parent / link[2]).resolve())
        if target is None:
            return link[1]
        title = target.partition("\n")[0].removeprefix("# ").lower()
        anchor = link[3] or "#" + re.sub(r"[^\w\- ]", "", title).replace(" ", "-")
        return f"[{link[1]}]({anchor})"

    return _LINK.sub(rewrite, pages[path])
