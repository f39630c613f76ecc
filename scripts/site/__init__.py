"""Build the site with VitePress, which `make docs` installs into .venv."""

import json
import os
import re
import subprocess
import tempfile
from pathlib import Path

from scripts.links import ROOT, list_linked_files, list_sources
from scripts.site.sidebar import build_sidebar

__all__ = ["build_site"]

_TOOLS = ROOT / ".venv" / "site"
_GLOSSARY = ROOT / "docs" / "glossary.md"
_ERRORS = ROOT / "docs" / "reference" / "errors.md"
_START_PAGE = """---
search: false
layout: false
head: [[script, {}, "if (location.protocol !== 'file:') location.replace('docs/')"]]
---

[Folkmoot's documentation](docs/index.md) needs a web server. If you have opened this page as a file, run
`python3 -m http.server --bind 127.0.0.1` in its folder, and open `http://127.0.0.1:8000/`.
"""


def build_site(folder: Path) -> None:
    """Replace `folder` with the site. Raise `CalledProcessError` if VitePress fails."""
    # Node.js only finds packages in the folders above a page.
    with tempfile.TemporaryDirectory(dir=_TOOLS) as name:
        source = Path(name)
        for page in list_sources():
            _write(source / page.relative_to(ROOT), _read_page(page).encode())
            for file in list_linked_files(page):
                if file.suffix in (".png", ".svg"):
                    _write(source / file.relative_to(ROOT), file.read_bytes())
                if file.suffix != ".md":
                    _write(source / "public" / file.relative_to(ROOT), file.read_bytes())
        for file in Path(__file__).parent.glob("*.mjs"):
            _write(source / ".vitepress" / file.name, file.read_bytes())
        _write(source / ".vitepress" / "sidebar.json", json.dumps(build_sidebar()).encode())
        _write(source / "index.md", _START_PAGE.encode())
        subprocess.run(
            [_TOOLS / "node_modules" / ".bin" / "vitepress", "build", source, "--outDir", folder],
            env=os.environ | {"PATH": f"{ROOT / '.venv/tools/bin'}:{os.environ['PATH']}"},
            check=True,
        )


def _write(path: Path, content: bytes) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(content)


def _read_page(page: Path) -> str:
    """Return a page with a heading for each word of the glossary and each error, since the search finds sections."""
    text = page.read_text()
    if page == _ERRORS:
        return re.sub(r"(?m)^- (`[^`]+`): (.*)$", r"#### \1\n\n\2\n", text)
    return _split_glossary(text) if page == _GLOSSARY else text


def _split_glossary(glossary: str) -> str:
    """Turn each row of the glossary's table into a section."""

    def format_word(row: re.Match[str]) -> str:
        word, in_hall, meaning = (cell.strip() for cell in row.groups())
        heading = f"{word} (on the pages: {in_hall})" if in_hall else word
        return "" if word in ("word", "---") else f"### {heading}\n\n{meaning[0].upper()}{meaning[1:]}.\n"

    return re.sub(r"(?m)^\|(.*?)\|(.*?)\|(.*)\|$", format_word, glossary)
