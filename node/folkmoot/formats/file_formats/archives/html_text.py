"""Convert HTML and Markdown from other programs to plain text, which stays readable without any program."""

import re
from html import unescape
from html.parser import HTMLParser
from typing import Final

import nh3

from folkmoot.support.white_space import collapse_spaces

from .text_styles import TextStyle, finish_text, format_number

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
_SPACED_BLOCKS: Final = frozenset(
    ["blockquote", "dl", "figure", "h1", "h2", "h3", "h4", "h5", "h6", "hr", "ol", "p", "pre", "table", "ul"]
)
"""Elements with an empty line around them."""
_HIDDEN: Final = {"head", "script", "style", "template", "title"}
_STRUCK_TAGS: Final = ("del", "s", "strike")
_VOID_TAGS: Final = ("br", "hr", "img", "input")
_TAGS: Final = {
    *_BLOCKS,
    *_STRUCK_TAGS,
    *_VOID_TAGS,
    "a",
    "b",
    "em",
    "font",
    "i",
    "span",
    "strong",
    "sub",
    "sup",
    "td",
    "th",
    "u",
}
_ATTRIBUTES: Final = {
    "*": {"class", "hidden", "style"},
    "a": {"href"},
    "iframe": {"src"},
    "img": {"alt"},
    "input": {"checked", "type"},
    "li": {"data-checked", "data-type", "value"},
    "ol": {"start", "type"},
    "td": {"colspan"},
    "th": {"colspan"},
}
_STRUCK_CLASS: Final = re.compile(r"\.([\w-]{1,50})\s{0,9}\{[^{}]{0,1000}?line-through")
"""Matches the rule of a style sheet by which Google Docs and others strike out text."""
_STRUCK_TAG: Final = re.compile(rf"</?(?:{'|'.join(_STRUCK_TAGS)})(?:\s[^<>]{{0,500}})?>", re.IGNORECASE)
_MAX_SPAN: Final = 20
_MAX_HTML: Final = 1_000_000
"""The longest HTML that is parsed, in characters. Longer input only has its tags stripped, as cleaning can be slow."""
_EMBEDDED_FILE: Final = re.compile(r"(?<=;base64,)[A-Za-z0-9+/=\s]+")
_ANY_TAG: Final = re.compile(r"<[^<>]{0,2000}>")
_MAX_LINK_PARTS: Final = 50
"""A link's address is appended to its text only if that text has fewer fragments than this."""
_SPACE: Final = re.compile(r"[ \t\r\n\f]+")
_EMPTY_LINES: Final = re.compile(r"\n(?:[^\S\n]*\n){2,}")
_MARKDOWN_LINK: Final = re.compile(r"(!?)\[([^\[\]\n]*)\]\(\s*<?([^()\s<>]+)>?(?:\s+\"[^\"\n]*\")?\s*\)")
_MARKDOWN_MARKUP: Final = re.compile(
    r"(?P<sign>\*\*|__)(?=\S)(?P<bold>[^\n*]{1,300}?)(?<=\S)(?P=sign)|^#{1,6} +(?P<heading>[^\n]+?) *#*$|\\(?P<letter>[\\`*_{}\[\]()#+.!>~-])",
    re.MULTILINE,
)
"""Matches bold text, headings and backslash escapes in Markdown."""
_HTML_TAG: Final = re.compile(
    r"</?(?:a|b|blockquote|br|code|div|em|h[1-6]|i|img|li|ol|p|span|strong|table|tbody|td|th|thead|tr|u|ul)(?:\s[^<>]*)?/?>",
    re.IGNORECASE,
)


def convert_html(html: str) -> str:
    """Return the text of an HTML document or fragment, with the addresses of its links."""
    html = _EMBEDDED_FILE.sub("", html)
    if len(html) > _MAX_HTML:
        return _tidy_text(unescape(_ANY_TAG.sub(" ", _STRUCK_TAG.sub("~~", html))))
    # Python's parser fails on some declarations, and needs minutes for others, so nh3 cleans the input first.
    cleaned = nh3.clean(
        html, tags=_TAGS, attributes=_ATTRIBUTES, clean_content_tags=_HIDDEN, strip_comments=True, link_rel=None
    )
    parser = _TextParser(set(_STRUCK_CLASS.findall(html)))
    parser.feed(cleaned)
    parser.close()
    return _tidy_text(finish_text("".join(parser.parts)))


def convert_markdown(text: str) -> str:
    """Return a Markdown text as people would type it: with plain links, and without HTML."""
    text = _STRUCK_TAG.sub("~~", text)
    if _HTML_TAG.search(text):
        text = _HTML_TAG.sub(
            lambda tag: "\n" if re.match(r"</?(?:br|div|li|p|tr|h)", tag[0], re.IGNORECASE) else "", text
        )
    text = _MARKDOWN_LINK.sub(lambda link: _format_link(link[2], "" if link[1] else link[3]), text)
    return _tidy_text(_MARKDOWN_MARKUP.sub(lambda match: match["bold"] or match["heading"] or match["letter"], text))


def _format_link(label: str, address: str) -> str:
    """Return a link as `label (address)`, or only one of the two if the other adds nothing."""
    label = label.strip()
    if not re.match(r"(?:https?|mailto):", address, re.IGNORECASE):
        return label
    address = re.sub(r"^mailto:", "", address, flags=re.IGNORECASE)
    bare = re.sub(r"^https?://", "", address).rstrip("/")
    if not label or bare in (label.rstrip("/"), re.sub(r"^https?://", "", label).rstrip("/")):
        return address
    return f"{label} ({address})"


def _parse_number(text: str | None, default: int) -> int:
    return int(text) if text and re.fullmatch("[0-9]{1,6}", text) else default


def _tidy_text(text: str) -> str:
    lines = "\n".join(line.rstrip() for line in text.replace("\r\n", "\n").replace("\r", "\n").split("\n"))
    return _EMPTY_LINES.sub("\n\n", lines).strip("\n")


class _TextParser(HTMLParser):
    """Converts HTML to plain text with line breaks, list bullets and link addresses. Join `parts` for the result.

    struck_classes: the CSS classes that strike out text.
    """

    def __init__(self, struck_classes: set[str]) -> None:
        super().__init__(convert_charrefs=True)
        self._struck_classes = struck_classes
        self._styles = [TextStyle()]  # The style of each open element. Cleaned HTML closes all of them.
        self._number_styles: list[str] = []  # The `type` of each open list.
        self._empty_cells = 0  # How many more columns the last cell spans.
        self.parts: list[str] = []
        self._end = "\n\n"  # The last characters written so far.
        self._preformatted = 0
        self._lists: list[int | None] = []  # The next item number of each open list; None for bullet lists.
        self._links: list[tuple[int, str]] = []  # For each open link, its start index in `parts` and its address.
        self._is_first_cell = True
        self._is_in_cell = False

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        """Write the plain text for an opening tag, such as a line break or a list bullet, and track lists and links."""
        attributes = {name: value or "" for name, value in attrs}
        if tag not in _VOID_TAGS:
            self._styles.append(self._choose_style(tag, attributes))
        if self._styles[-1].is_hidden:
            return
        if tag in _BLOCKS:
            self._break_line(blank_line=tag in _SPACED_BLOCKS)
        if tag == "br":
            self._write(" " if self._is_in_cell else "\n")
        elif tag in ("ul", "ol"):
            self._lists.append(_parse_number(attributes.get("start"), 1) if tag == "ol" else None)
            self._number_styles.append(attributes.get("type", ""))
        elif tag == "li":
            self._write(self._get_list_mark(attributes))
        elif tag == "pre":
            self._preformatted += 1
        elif tag == "a":
            self._links.append((len(self.parts), attributes.get("href", "")))
        elif tag in ("tr", "td", "th"):
            self._start_cell(tag, attributes)
        else:
            self._write_embedded(tag, attributes)

    def _choose_style(self, tag: str, attributes: dict[str, str]) -> TextStyle:
        outer = self._styles[-1]
        css = attributes.get("style", "").lower().replace(" ", "")
        is_struck = tag in _STRUCK_TAGS or "line-through" in css
        is_struck |= not self._struck_classes.isdisjoint(attributes.get("class", "").split())
        if tag == "sup" or "vertical-align:super" in css:
            position = "super"
        elif tag == "sub":
            position = "sub"
        else:
            position = outer.position
        is_hidden = outer.is_hidden or "hidden" in attributes or "display:none" in css
        return TextStyle(outer.is_struck or is_struck, is_hidden, position)

    def _start_cell(self, tag: str, attributes: dict[str, str]) -> None:
        if tag == "tr":
            self._is_first_cell = True
            return
        if not self._is_first_cell:
            self._write(("| " if self._end[-1] == " " else " | ") + "| " * self._empty_cells)
        self._is_first_cell = False
        self._is_in_cell = True
        self._empty_cells = min(_parse_number(attributes.get("colspan"), 1), _MAX_SPAN) - 1

    def _write_embedded(self, tag: str, attributes: dict[str, str]) -> None:
        if tag == "img" and attributes.get("alt", "").strip():
            self._write(f"[{collapse_spaces(attributes['alt'])}]")
        elif tag == "iframe":
            self._write(_format_link("", attributes.get("src", "")))
        elif attributes.get("type") == "checkbox" and not self._end.endswith(("[x] ", "[ ] ")):
            self._write("[x] " if "checked" in attributes else "[ ] ")

    def handle_endtag(self, tag: str) -> None:
        """Handle a closing tag: end the line after a block, or add a link's address to its text."""
        if tag not in _VOID_TAGS and len(self._styles) > 1 and self._styles.pop().is_hidden:
            return
        if tag in ("ul", "ol") and self._lists:
            self._lists.pop()
            self._number_styles.pop()
        elif tag == "pre":
            self._preformatted = max(0, self._preformatted - 1)
        elif tag == "a" and self._links:
            start, address = self._links.pop()
            label = "".join(self.parts[start : start + _MAX_LINK_PARTS])
            if len(self.parts) - start < _MAX_LINK_PARTS and "\n" not in label.strip():
                del self.parts[start:]
                self._write(label[: len(label) - len(label.lstrip())] + _format_link(label, address))
        if tag in ("td", "th"):
            self._is_in_cell = False
        elif tag in _BLOCKS:
            self._break_line(blank_line=tag in _SPACED_BLOCKS)

    def handle_data(self, data: str) -> None:
        """Append a text node, with its whitespace collapsed unless it is preformatted."""
        text = data if self._preformatted else _SPACE.sub(" ", data)
        if self._end[-1] in " \n" and not self._preformatted:
            text = text.lstrip(" ")
        if text and not self._styles[-1].is_hidden:
            self.parts.append(self._styles[-1].apply(text))
            self._end = (self._end + text)[-24:]

    def _get_list_mark(self, attributes: dict[str, str]) -> str:
        indent = "  " * (len(self._lists) - 1)
        if "data-checked" in attributes or attributes.get("data-type") == "taskItem":
            return f"{indent}[{'x' if attributes.get('data-checked') == 'true' else ' '}] "
        if not self._lists or (number := self._lists[-1]) is None:
            return f"{indent}- "
        number = _parse_number(attributes.get("value"), number)
        self._lists[-1] = number + 1
        return f"{indent}{format_number(number, self._number_styles[-1])}. "

    def _break_line(self, *, blank_line: bool) -> None:
        """End the current line if it has text.

        blank_line: whether an empty line follows, except in lists.
        """
        if re.search(r"(?:^|\n) *(?:-|\w{1,6}\.|\[[x ]\]) $", self._end):
            return  # The first paragraph of a list item stays on the line of its marker.
        if self._is_in_cell:
            self._write("" if self._end[-1] in " \n" else " ")
            return
        missing = (2 if blank_line and not self._lists else 1) - (len(self._end) - len(self._end.rstrip("\n")))
        self._write("\n" * missing)

    def _write(self, text: str) -> None:
        if text:
            self.parts.append(text)
            self._end = (self._end + text)[-24:]
