"""List the Markdown files for readers, and check their links as a code forge follows them.

The pages that source files name are checked too.
"""

import re
import unicodedata
from collections import Counter
from collections.abc import Iterator, Sequence
from functools import cache
from pathlib import Path
from urllib.parse import unquote, urlsplit

from markdown_it import MarkdownIt
from markdown_it.token import Token

__all__ = ["ROOT", "find_broken_links", "find_missing_pages", "list_code_files", "list_linked_files", "list_sources"]

ROOT = Path(__file__).parents[1]
_MARKDOWN = MarkdownIt("commonmark").enable("table")
_NAMED_PAGE = re.compile(r"(docs/(?<![\w/]docs/)[\w/-]+\.(?:md|png|svg))(?:#([\w-]+))?")


def list_sources() -> list[Path]:
    """Return the Markdown files for readers, sorted."""
    patterns = (
        "*.md",
        "protocol/*.md",
        "docs/**/*.md",
        "tests/*/README.md",
        "tests/interop/libp2p/README.md",
        "tests/life/*/README.md",
        "tests/pages/*/README.md",
        "tests/simulation/*/**/README.md",
    )
    return sorted(path for pattern in patterns for path in ROOT.glob(pattern))


def list_code_files() -> list[Path]:
    """Return the source files, scripts and settings, which can name pages in comments and messages."""
    suffixes = {"", ".py", ".js", ".mjs", ".ts", ".html", ".css", ".toml", ".yml"}
    folders = (".ci", ".github", "bench", "node", "protocol", "scripts", "tests")
    files = [*ROOT.glob("[!.]*"), *(file for folder in folders for file in (ROOT / folder).rglob("[!.]*"))]
    return sorted(
        file for file in files if file.suffix in suffixes and "node_modules" not in file.parts and file.is_file()
    )


def find_missing_pages(paths: Sequence[Path]) -> list[str]:
    """Return one line for each path such as `docs/guides/keys.md` in these files whose page
    or heading does not exist.
    """
    return [
        f"{path.relative_to(ROOT)}: {found[0]}"
        for path in paths
        for found in _NAMED_PAGE.finditer(path.read_text(errors="replace"))
        if not _exists(ROOT / found[1], found[2])
    ]


def list_linked_files(path: Path) -> set[Path]:
    """Return the files to which a page links."""
    targets = (urlsplit(target) for target in _list_links(path))
    files = {(path.parent / unquote(url.path)).resolve() for url in targets if url.path and not url.netloc}
    return {file for file in files if file.is_file()}


def find_broken_links(paths: Sequence[Path]) -> list[str]:
    """Return one line for each link in `paths` whose file or heading does not exist.

    Links to the web are not checked.
    """
    broken = []
    for path in paths:
        for target in _list_links(path):
            url = urlsplit(target)
            if url.scheme or url.netloc:
                continue
            file = (path.parent / unquote(url.path)).resolve() if url.path else path
            if not _exists(file, url.fragment):
                broken.append(f"{path.relative_to(ROOT)}: {target}")
    return broken


def _exists(file: Path, anchor: str | None) -> bool:
    return file.exists() and (not anchor or anchor in _parse_page(file.read_text())[1])


def _list_links(path: Path) -> tuple[str, ...]:
    return _parse_page(path.read_text())[0]


@cache
def _parse_page(text: str) -> tuple[tuple[str, ...], frozenset[str]]:
    """Return the targets of a page's links and pictures, and the anchors of its headings."""
    tokens = _MARKDOWN.parse(text)
    links = []
    for token in _walk_tokens(tokens):
        target = token.attrs.get("href" if token.type == "link_open" else "src")
        if token.type in {"link_open", "image"} and isinstance(target, str):
            links.append(target)
        elif token.type in {"html_block", "html_inline"}:
            links += re.findall(r'<img\b[^>]*\ssrc="([^"]*)"', token.content)
    anchors = Counter(
        _make_anchor(tokens[index + 1]) for index, token in enumerate(tokens) if token.type == "heading_open"
    )
    # The anchors of repeated headings end in -1, -2 and so on.
    return tuple(links), frozenset(
        f"{name}{-number or ''}" for name, count in anchors.items() for number in range(count)
    )


def _walk_tokens(tokens: Sequence[Token]) -> Iterator[Token]:
    for token in tokens:
        yield token
        yield from _walk_tokens(token.children or [])


def _make_anchor(heading: Token) -> str:
    """Return the anchor of a heading, as code forges create it."""
    text = "".join(token.content for token in heading.children or [])
    text = unicodedata.normalize("NFC", text).lower()
    return re.sub(r"[^\w\- ]", "", text).replace(" ", "-")
