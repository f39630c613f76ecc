"""The texts in an archive: discussions, minutes and other documents, as JSON (docs/protocol.md, chapter 5)."""

import re
from collections.abc import Iterator
from typing import Annotated, Final

import msgspec

from folkmoot.support.white_space import collapse_spaces

MAX_PAGE_BYTES: Final = 14_000
"""The maximum size of one page of an archive entry, in bytes.

A page of this size takes a few minutes to read, and the search index loads it together with comments.
"""
FILE_TYPES: Final = frozenset(
    ["csv", "docx", "htm", "html", "markdown", "md", "ods", "odt", "pdf", "tab", "tsv", "txt", "xlsm", "xlsx"]
)
"""The extensions with which original files are offered. Others are dropped, since a computer might run the file."""
_NOT_LINE_END: Final = re.compile(r"[^\n]")
_MAX_TITLE: Final = 200
_POST_BYTES: Final = 400
"""The space that a post needs apart from its text, with a long name and title."""


class ArchivedPost(msgspec.Struct, frozen=True, omit_defaults=True):
    """One post in an archive entry, such as a comment in a discussion.

    by: the author's name, empty if unknown.
    time: an ISO 8601 date, or date and time.
    depth: the nesting level; a post replies to the closest earlier one with a lower depth.
    kind: `poll`, `vote` or `outcome`, otherwise empty.
    title: the title of a poll, or the choice of a vote.
    id: the post's id in the program that it came from.
    gone: whether the text was removed on request.
    notes: keywords for remarks that readers see in their own language, such as `changed` for an earlier vote.
    """

    text: str = ""
    by: str = ""
    time: str = ""
    depth: int = 0
    kind: str = ""
    title: str = ""
    id: str = ""
    gone: bool = False
    notes: tuple[str, ...] = ()


class FileLabel(msgspec.Struct, frozen=True):
    """The description of an original file in an archive. It has no name, which would outlast the file's erasure.

    attachment: the index of the file among the attachments of the operation that has this label.
    type: the extension of its name, such as `docx`.
    entries: the numbers of the entries that were extracted from it.
    """

    attachment: Annotated[int, msgspec.Meta(ge=0, lt=64)]
    type: str
    entries: frozenset[int]


class ArchiveEntry(msgspec.Struct, frozen=True, omit_defaults=True):
    """An imported discussion or document in a council's archive, or one page of a long one.

    source: its identifier in the program or file that it came from, by which a later import recognizes it.
    file: set only on a page that stands for an original file, and has no text.
    """

    title: str
    source: str = ""
    posts: list[ArchivedPost] = []
    file: FileLabel | None = None

    @property
    def day(self) -> str | None:
        """The day on which the archived discussion or document began, or None if that is unknown."""
        return next((post.time[:10] for post in self.posts if post.time), None)


def parse_page(data: str) -> ArchiveEntry:
    """Decode one page of an archived discussion or document, as `split_pages` encoded it.

    data: the page as JSON. A text in another format, by a newer program, is returned as a single post.
    """
    try:
        return msgspec.json.decode(data, type=ArchiveEntry)
    except (msgspec.DecodeError, RecursionError):
        return ArchiveEntry("", posts=[ArchivedPost(data)])


def format_plain_text(data: str) -> str:
    """Return the title, names and texts of one page of an archive entry as plain text, for searching.

    data: the page as JSON.
    """
    page = parse_page(data)
    parts = [page.title, *(part for post in page.posts for part in (post.by, post.title, post.text))]
    return "\n".join(filter(None, parts))


def shorten_title(text: str) -> str:
    """Return a text on one line, cut to at most `_MAX_TITLE` characters. If it was cut, it ends with `…`."""
    line = collapse_spaces(text)
    return line if len(line) <= _MAX_TITLE else f"{line[: _MAX_TITLE - 1].rstrip()}…"


def split_pages(entry: ArchiveEntry) -> list[str]:
    """Split an archived discussion or document into pages: JSON texts of up to `MAX_PAGE_BYTES` each.

    Each page repeats the title and the source. A post that is too long for one page is divided.
    """
    pages = list[list[ArchivedPost]]()
    posts = list[ArchivedPost]()
    size = 0
    capacity = MAX_PAGE_BYTES - _count_json_bytes(entry.title) - _count_json_bytes(entry.source) - 100
    for post in entry.posts:
        max_bytes = capacity - _POST_BYTES - _count_json_bytes(post.by) - _count_json_bytes(post.title)
        for text in _split_text(post.text, max_bytes):
            part = msgspec.structs.replace(post, text=text)
            length = len(msgspec.json.encode(part)) + 1
            if posts and size + length > capacity:
                pages.append(posts)
                posts = []
                size = 0
            posts.append(part)
            size += length
    pages.append(posts)
    return [
        msgspec.json.encode(msgspec.structs.replace(entry, title=shorten_title(entry.title), posts=page)).decode()
        for page in pages
    ]


def _count_json_bytes(text: str) -> int:
    """Return the number of bytes of a text in JSON."""
    return len(msgspec.json.encode(text))


def _split_text(text: str, max_bytes: int) -> Iterator[str]:
    """Yield a text in parts of up to `max_bytes` bytes, divided between paragraphs, lines or words where possible."""
    start = 0
    while _count_json_bytes(part := text[start : start + max_bytes]) > max_bytes:  # The quotation marks count too.
        low = 1
        high = len(part)
        while low < high:  # Find the longest prefix that fits by binary search.
            middle = (low + high + 1) // 2
            low, high = (middle, high) if _count_json_bytes(part[:middle]) <= max_bytes else (low, middle - 1)
        ends = (part.rfind(gap, low // 2, low) + len(gap) for gap in ("\n\n", "\n", " ") if gap in part[low // 2 : low])
        end = next(ends, low)
        yield part[:end].rstrip()
        following = _NOT_LINE_END.search(text, start + end)
        start = len(text) if following is None else following.start()
    yield part
