"""Build the site's sidebar from docs/index.md."""

import re
from pathlib import Path

from scripts.links import ROOT

__all__ = ["build_sidebar"]

_INDEX = ROOT / "docs" / "index.md"
_FOLDERS = {"protocol": "spec"}
"""An overview -> the folder of its parts, if their names differ."""
_LINK = re.compile(r"\[([^]]+)]\(([\w./-]+\.md)\)")
_Item = dict[str, object]


def build_sidebar() -> list[_Item]:
    """Return one group for each heading of the index, with the pages that are first linked below it.

    Only the first group is open, which has the pages that newcomers read.
    """
    groups: list[_Item] = []
    seen: set[Path] = set()
    for section in re.split(r"(?m)^#+ ", _INDEX.read_text())[1:]:
        items = [] if groups else [_build_item("Where to start", _INDEX)]
        for label, target in _LINK.findall(section):
            if (page := (_INDEX.parent / target).resolve()) not in seen:
                seen.update([page, *_list_parts(page)])
                items.append(_build_item(label, page))
        if items:
            groups.append({"text": section.partition("\n")[0], "collapsed": bool(groups), "items": items})
    return groups


def _build_item(label: str, page: Path) -> _Item:
    text = label.replace("`", "")
    item: _Item = {
        "text": text[0].upper() + text[1:],
        "link": f"/{page.relative_to(ROOT).with_suffix('')}".removesuffix("index"),
    }
    if parts := _list_parts(page):
        item |= {"collapsed": True, "items": [_build_item(_read_title(part), part) for part in parts]}
    return item


def _list_parts(overview: Path) -> list[Path]:
    """Return the pages in an overview's folder, in the order of its lists and tables."""
    parts = sorted(overview.with_name(_FOLDERS.get(overview.stem, overview.stem)).glob("*.md"))
    rows = "\n".join(re.findall(r"(?m)^[-|].*", overview.read_text()))
    order = [overview.parent / target for _, target in _LINK.findall(rows)] + parts
    return sorted(parts, key=order.index)


def _read_title(page: Path) -> str:
    """Return a page's title, without a label such as "API:" that repeats its overview."""
    return re.sub(r"^# (\w+: )?", "", page.read_text().partition("\n")[0])
