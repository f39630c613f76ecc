"""Lay out a generated reference: an overview, such as `api.md`, a page for each subject in `api/`, and its lists."""

import re
from collections import defaultdict
from collections.abc import Mapping, Sequence
from pathlib import Path

__all__ = ["Entries", "list_outdated", "name_page", "split_reference", "write_pages"]

_MIN_SHARED_WORDS = 20  # Less is quicker to read again than to look up.


class Entries:
    """Formats the lists of keys or options in one reference, and links to what an earlier list has described."""

    def __init__(self) -> None:
        self._described: dict[str, set[tuple[str, str]]] = {}

    def format(self, link: str, entries: Sequence[tuple[str, str]]) -> str:
        """Return a list in Markdown, in which names with the same description share a line.

        link: leads to this list, in Markdown.
        entries: each name, and the text that follows it.
        """

        def count_shared_words(earlier: str) -> int:
            return sum(len(text.split()) for _, text in self._described[earlier].intersection(entries))

        source = max(self._described, key=count_shared_words, default="")
        shared = self._described[source] if source and count_shared_words(source) >= _MIN_SHARED_WORDS else set()
        self._described[link] = set(entries) - shared
        names = defaultdict(list)
        for name, text in entries:
            names[f": as in {source}." if (name, text) in shared else text].append(f"`{name}`")
        return "\n".join(f"- {', '.join(group)}{text}" for text, group in names.items())


def name_page(overview: Path, subject: str) -> str:
    """Return the path of a subject's page, relative to the folder of the overview."""
    return f"{overview.stem}/{re.sub('[^a-z -]', '', subject.lower()).replace(' ', '-')}.md"


def split_reference(
    overview: Path, text: str, label: str, subjects: Mapping[str, Sequence[str]], introduction: str
) -> dict[Path, str]:
    """Return the text of each page. All links in the arguments are relative to the folder of the overview.

    text: the overview, in which `{contents}` stands for the list of subjects.
    label: what each subject's title begins with.
    subjects: the paragraphs of each subject. One without any gets no page.
    introduction: the first paragraph of each subject's page.
    """
    names = {subject: name_page(overview, subject) for subject, parts in subjects.items() if parts}
    contents = "\n".join(f"- [{subject}]({name})" for subject, name in names.items())
    pages = {overview: _link_pages(text.replace("{contents}", contents)).rstrip() + "\n"}
    for subject, name in names.items():
        page = _link_pages("\n\n".join(filter(None, [f"# {label}: {subject}", introduction, *subjects[subject]])))
        page = re.sub(r"\]\((?=[\w./-]+\.md)", "](../", page.replace(f"]({name}#", "](#"))
        pages[overview.parent / name] = page.replace(f"](../{overview.stem}/", "](").rstrip() + "\n"
    return pages


def list_outdated(pages: Mapping[Path, str]) -> list[Path]:
    """Return the files that differ from `pages`, including those of subjects that no longer exist."""
    files = {*pages, *(file for page in pages for file in page.with_suffix("").glob("*.md"))}
    return sorted(file for file in files if not file.exists() or file.read_text() != pages.get(file))


def write_pages(pages: Mapping[Path, str]) -> None:
    """Write the pages, and delete those of subjects that no longer exist."""
    for file in list_outdated(pages):
        if file in pages:
            file.parent.mkdir(exist_ok=True)
            file.write_text(pages[file])
        else:
            file.unlink()


def _link_pages(text: str) -> str:
    """Turn each path such as `docs/guides/keys.md` into a link, except in code."""
    return re.sub(
        r"(?s)```.*?```|`[^`\n]*`|\bdocs/([\w/-]+\.md)",
        lambda path: f"[{path[0]}]({f'../{path[1]}'.removeprefix('../reference/')})" if path[1] else path[0],
        text,
    )
