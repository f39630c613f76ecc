"""Convert HTML and Markdown from other programs to plain text, which stays readable without any program."""

import re
from html import unescape
from html.parser import HTMLParser
from typing import Final

import nh3

_BLOCKS: Final = frozenset(
    [
        "address",
        "article",
        "aside",
        "blockquote",
        "caption",
        "dd",
        "details",
        "div",
        "dl",
        "dt",
        "figcaption",
        "figure",
        "footer",
        "form",
        "h1",
        "h2",
        "h3",
        "h4",
        "h5",
        "h6",
        "header",
        "hr",
        "iframe",
        "li",
        "main",
        "nav",
        "ol",
        "p",
        "pre",
        "section",
        "summary",
        "table",
        "tr",
        "ul",
    ]
)
"""Elements that begin on a new line."""
_APART: Final = frozenset(
    ["blockquote", "dl", "figure", "h1", "h2", "h3", "h4", "h5", "h6", "hr", "ol", "p", "pre", "table", "ul"]
)
"""Elements with an empty line around them."""
_HIDDEN: Final = {"head", "script", "style", "template", "title"}
_TAGS: Final = {*_BLOCKS, "a", "br", "img", "td", "th"}
_ATTRIBUTES: Final = {"a": {"href"}, "iframe": {"src"}, "img": {"alt"}, "li": {"data-checked", "data-type"}}
_MAX_HTML: Final = 1_000_000
"""The number of characters up to which lists and tables keep their form. Unusual HTML takes long to put in order."""
_ANY_TAG: Final = re.compile(r"<[^<>]{0,2000}>")
_MAX_LINK_PARTS: Final = 50
"""The number of parts up to which a link is on one line, with its address behind it."""
_SPACE: Final = re.compile(r"[ \t\r\n\f]+")
_EMPTY_LINES: Final = re.compile(r"\n(?:[^\S\n]*\n){2,}")
_MARKDOWN_LINK: Final = re.compile(r"(!?)\[([^\[\]\n]*)\]\(\s*<?([^()\s<>]+)>?(?:\s+\"[^\"\n]*\")?\s*\)")
_MARKDOWN_SIGNS: Final = re.compile(
    r"(?P<sign>\*\*|__)(?=\S)(?P<bold>[^\n*]{1,300}?)(?<=\S)(?P=sign)|^#{1,6} +(?P<heading>[^\n]+?) *#*$|\\(?P<letter>[\\`*_{}\[\]()#+.!>~-])",
    re.MULTILINE,
)
"""Matches words in bold, headings, and signs after a backslash in Markdown."""
_HTML_TAG: Final = re.compile(
    r"</?(?:a|b|blockquote|br|code|div|em|h[1-6]|i|img|li|ol|p|span|strong|table|tbody|td|th|thead|tr|u|ul)(?:\s[^<>]*)?/?>",
    re.IGNORECASE,
)


def convert_html(html: str) -> str:
    """Return the text of an HTML document or fragment, with the addresses of its links."""
    if len(html) > _MAX_HTML:
        return _tidy_text(unescape(_ANY_TAG.sub(" ", html)))
    # Python's parser fails on some declarations, and needs minutes for others. It only gets what nh3 has put in order.
    tidy = nh3.clean(
        html, tags=_TAGS, attributes=_ATTRIBUTES, clean_content_tags=_HIDDEN, strip_comments=True, link_rel=None
    )
    parser = _TextParser()
    parser.feed(tidy)
    parser.close()
    return _tidy_text("".join(parser.parts))


def convert_markdown(text: str) -> str:
    """Return a Markdown text as people would type it: with plain links, and without HTML."""
    if _HTML_TAG.search(text):
        text = _HTML_TAG.sub(
            lambda tag: "\n" if re.match(r"</?(?:br|div|li|p|tr|h)", tag[0], re.IGNORECASE) else "", text
        )
    text = _MARKDOWN_LINK.sub(lambda link: _format_link(link[2], "" if link[1] else link[3]), text)
    return _tidy_text(_MARKDOWN_SIGNS.sub(lambda found: found["bold"] or found["heading"] or found["letter"], text))


def _format_link(words: str, address: str) -> str:
    """Return the words of a link with its address behind them, unless they are the same."""
    words = words.strip()
    if not re.match(r"(?:https?|mailto):", address, re.IGNORECASE):
        return words
    address = re.sub(r"^mailto:", "", address, flags=re.IGNORECASE)
    bare = re.sub(r"^https?://", "", address).rstrip("/")
    if not words or bare in (words.rstrip("/"), re.sub(r"^https?://", "", words).rstrip("/")):
        return address
    return f"{words} ({address})"


def _tidy_text(text: str) -> str:
    lines = "\n".join(line.rstrip() for line in text.replace("\r\n", "\n").replace("\r", "\n").split("\n"))
    return _EMPTY_LINES.sub("\n\n", lines).strip("\n")


class _TextParser(HTMLParser):
    """Converts HTML to plain text with line breaks, list bullets and link addresses. Join `parts` for the result."""

    def __init__(self) -> None:
        super().__init__(convert_charrefs=True)
        self.parts: list[str] = []
        self._end = "\n\n"  # the last characters of the text so far
        self._preformatted = 0
        self._lists: list[int | None] = []  # the next number of each open list, None without numbers
        self._links: list[tuple[int, str]] = []  # the part with which each open link begins, and its address
        self._is_first_cell = True
        self._is_in_cell = False

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        """Write the plain text for an opening tag, such as a line break or a list bullet, and track lists and links."""
        given = {name: value or "" for name, value in attrs}
        if tag in _BLOCKS:
            self._break_line(apart=tag in _APART)
        if tag == "br":
            self._write("\n")
        elif tag in ("ul", "ol"):
            self._lists.append(1 if tag == "ol" else None)
        elif tag == "li":
            self._write(self._get_list_mark(given))
        elif tag == "pre":
            self._preformatted += 1
        elif tag == "a":
            self._links.append((len(self.parts), given.get("href", "")))
        elif tag == "img" and given.get("alt", "").strip():
            self._write(f"[{' '.join(given['alt'].split())}]")
        elif tag == "iframe":
            self._write(_format_link("", given.get("src", "")))
        elif tag == "tr":
            self._is_first_cell = True
        elif tag in ("td", "th"):
            if not self._is_first_cell:
                self._write("| " if self._end[-1] == " " else " | ")
            self._is_first_cell, self._is_in_cell = False, True

    def handle_endtag(self, tag: str) -> None:
        """Handle a closing tag: end the line after a block, or add a link's address to its text."""
        if tag in ("ul", "ol") and self._lists:
            self._lists.pop()
        elif tag == "pre":
            self._preformatted = max(0, self._preformatted - 1)
        elif tag == "a" and self._links:
            begin, address = self._links.pop()
            words = "".join(self.parts[begin : begin + _MAX_LINK_PARTS])
            if len(self.parts) - begin < _MAX_LINK_PARTS and "\n" not in words.strip():
                del self.parts[begin:]
                self._write(words[: len(words) - len(words.lstrip())] + _format_link(words, address))
        if tag in ("td", "th"):
            self._is_in_cell = False
        elif tag in _BLOCKS:
            self._break_line(apart=tag in _APART)

    def handle_data(self, data: str) -> None:
        """Append a text node, with its whitespace collapsed unless it is preformatted."""
        if self._preformatted:
            self._write(data)
            return
        text = _SPACE.sub(" ", data)
        if self._end[-1] in " \n":
            text = text.lstrip(" ")
        self._write(text)

    def _get_list_mark(self, given: dict[str, str]) -> str:
        indent = "  " * (len(self._lists) - 1)
        if "data-checked" in given or given.get("data-type") == "taskItem":
            return f"{indent}[{'x' if given.get('data-checked') == 'true' else ' '}] "
        if not self._lists or (number := self._lists[-1]) is None:
            return f"{indent}- "
        self._lists[-1] = number + 1
        return f"{indent}{number}. "

    def _break_line(self, *, apart: bool) -> None:
        """End the current line if it has text.

        apart: whether an empty line follows, except in lists.
        """
        if re.search(r"(?:^|\n) *(?:-|\d+\.|\[[x ]\]) $", self._end):
            return  # a paragraph in an item of a list
        if self._is_in_cell:
            self._write("" if self._end[-1] in " \n" else " ")
            return
        missing = (2 if apart and not self._lists else 1) - (len(self._end) - len(self._end.rstrip("\n")))
        self._write("\n" * missing)

    def _write(self, text: str) -> None:
        if text:
            self.parts.append(text)
            self._end = (self._end + text)[-24:]
