"""Build the site with VitePress, which `make docs` installs into .venv."""

import json
import os
import re
import shutil
import subprocess
import tempfile
from collections.abc import Mapping
from pathlib import Path

from scripts.links import ROOT, list_linked_files, list_sources

__all__ = ["build_site"]

_TOOLS = ROOT / ".venv" / "site"
_INDEX = ROOT / "docs" / "index.md"
_START_PAGE = """---
search: false
layout: false
head: [[script, {}, "if (location.protocol !== 'file:') location.replace('docs/')"]]
---

[Folkmoot's documentation](docs/index.md) needs a web server. If you have opened this page as a file, run
`python3 -m http.server --bind 127.0.0.1` in its folder, and open `http://127.0.0.1:8000/`.
"""


def build_site(folder: Path, texts: Mapping[Path, str]) -> None:
    """Replace `folder` with the site. Raise `CalledProcessError` if VitePress fails.

    texts: what the site shows instead of the text of these Markdown files.
    """
    texts = {_INDEX: _split_glossary(_INDEX.read_text()), **texts}
    # Node.js only finds packages in the folders above a page.
    with tempfile.TemporaryDirectory(dir=_TOOLS) as name:
        source = Path(name)
        for page in list_sources():
            _write(source / page.relative_to(ROOT), (texts.get(page) or page.read_text()).encode())
            for file in list_linked_files(page) if page not in texts else ():
                if file.suffix != ".md":
                    _write(source / "public" / file.relative_to(ROOT), file.read_bytes())
        shutil.copytree(ROOT / "docs" / "pictures", source / "docs" / "pictures")
        for file in Path(__file__).parent.glob("*.mjs"):
            _write(source / ".vitepress" / file.name, file.read_bytes())
        _write(source / ".vitepress" / "sidebar.json", json.dumps(_build_sidebar()).encode())
        _write(source / "index.md", _START_PAGE.encode())
        subprocess.run(
            [_TOOLS / "node_modules" / ".bin" / "vitepress", "build", source, "--outDir", folder],
            env=os.environ | {"PATH": f"{ROOT / '.venv/tools/bin'}:{os.environ['PATH']}"},
            check=True,
        )


def _write(path: Path, content: bytes) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(content)


def _split_glossary(index: str) -> str:
    """Give each word in the table of the glossary a heading, since the search finds sections."""

    def format_word(row: re.Match[str]) -> str:
        word, in_hall, meaning = (cell.strip() for cell in row.groups())
        heading = f"{word} (in the hall: {in_hall})" if in_hall else word
        return "" if word in ("word", "---") else f"### {heading}\n\n{meaning}\n"

    start, heading, glossary = index.partition("\n## Glossary\n")
    return start + heading + re.sub(r"(?m)^\|(.*?)\|(.*?)\|(.*)\|$", format_word, glossary)


def _build_sidebar() -> list[dict[str, object]]:
    """Return one group for each heading of docs/index.md, with the pages that are first linked below it."""
    groups: list[dict[str, object]] = []
    seen = set()
    for section in re.split(r"(?m)^#+ ", _INDEX.read_text())[1:]:
        items = []
        for label, target in re.findall(r"\[([^]]+)]\(([\w./-]+)\.md\)", section):
            if target not in seen:
                seen.add(target)
                text = label.replace("`", "")
                items.append({"text": text[0].upper() + text[1:], "link": os.path.normpath(f"/docs/{target}")})
        if items:
            groups.append({"text": section.partition("\n")[0], "collapsed": False, "items": items})
    return groups
