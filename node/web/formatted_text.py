"""Render texts that members wrote as safe HTML."""

import contextlib
import re
from collections import deque
from collections.abc import Iterable, Iterator, Sequence
from typing import Final, Literal, NamedTuple
from unicodedata import bidirectional, category, normalize
from urllib.parse import unquote, urlsplit

import nh3
from markupsafe import Markup, escape

from node.texts.changes import Difference, list_differences
from node.texts.invisible import (
    build_revealer,
    differs_only_in_joiners,
    reveal_controls,
    reveal_invisible,
    reveal_passage,
)
from node.texts.paragraphs import Paragraph, find_style, list_paragraphs, normalize_line_breaks
from node.texts.places import shorten
from node.texts.text_diff import MAX_TEXT_LENGTH, DiffPart, diff_texts

__all__ = [
    "MAX_TEXT_LENGTH",
    "diff_texts",
    "find_direction",
    "link_addresses",
    "list_headings",
    "render_comparison",
    "render_marked",
    "render_member_text",
    "render_paragraphs",
]

_EMPHASIS: Final = re.compile(r"(?<![\w*])(\*\*?)(?=[^\s*])[^*\n]*[^\s*]\1(?![\w*])")
"""Words between asterisks, which many people use for emphasis."""
_TAGS: Final = {"*": "em", "**": "strong"}
_QUOTATION_MARKS: Final = tuple("\"'“”„‘‚«»‹›「『")
_UNSPACED: Final = "\u0e00-\u0eff\u3040-\u30ff\u3400-\u9fff\uac00-\ud7af"
"""Scripts that put no space around an address: Thai, Lao, Japanese, Chinese and Korean."""
_LETTER: Final = rf"[^\W{_UNSPACED}]"
_LABEL: Final = rf"(?>(?:{_LETTER}|-)+)"
_REST: Final = rf"(?:(?!(?<=[a-z0-9,)])[{_UNSPACED}])[^\s<>\"“”«»…،؛\u3001-\u3003\u3008-\u301f\uff01-\uff0f\uff1a-\uff20\uff3b-\uff40\uff5b-\uff65])"
"""A character of an address, which ends at full-width punctuation, or where such a script follows a Latin letter."""
_ADDRESS: Final = re.compile(rf"(?<!{_LETTER}|[+.-])https?://{_REST}+", re.IGNORECASE)
_ADDRESS_WITHOUT_SCHEME: Final = re.compile(
    rf"(?<!{_LETTER}|[@/.+=&?-])(?:www(?:\.{_LABEL}){{2,}}(?:[/?#:]{_REST}*)?|(?>(?:{_LETTER}|[.+-])+)@{_LABEL}(?:\.{_LABEL})+)",
    re.IGNORECASE,
)
"""Addresses as people write them: without `https://`, or for email."""
_TRAILING_PUNCTUATION: Final = re.compile(r"[.,;:!?'’*_~،؛؟。，、]$")
_UNDIRECTED: Final = re.compile(r"[@＠]\S+(?: [A-ZÀ-Þ]\S*)*|(?:https?://|www\.)\S+|\[U\+\w+\]")
_RIGHT_TO_LEFT: Final = re.compile(
    "[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc\U00010800-\U00010fff\U0001e800-\U0001efff]"
)
_WORD_BULLET: Final = re.compile("[\uf020-\uf0ff]")
"""A bullet from one of Word's symbol fonts, which browsers draw as an empty box."""
_MAX_SWAP: Final = 20
"""The most characters of an old and a new wording that stay together on one line."""
_BRACKETS: Final = {")": "(", "]": "[", "}": "{"}


class _Mark(NamedTuple):
    """A difference that is shown in a text.

    kind: added words, or a sign that is not part of the text: removed words, or changed white space.
    start, end: the offsets of added words. They are equal for a sign, which shows `html` at that place.
    joiners: whether joiners in the added words are made visible.
    """

    kind: Literal["words", "sign"]
    start: int
    end: int
    html: str = ""
    joiners: bool = False


def render_member_text(text: str | None, *own_origins: str) -> Markup:
    """Render up to `MAX_TEXT_LENGTH` characters of a member's text as HTML, without scripts, pictures and forms.

    People agree to the text as it was signed, so a sign is hidden only where it can mean nothing but formatting.
    List signs stay as typed. Characters that would vanish or reorder digits are shown as `[U+202E]`.

    own_origins: the web origins of the council's own pages, to which no link may lead.
    """
    return Markup("\n").join(render_paragraphs(text, *own_origins))


def render_paragraphs(text: str | None, *own_origins: str, anchors: bool = False) -> list[Markup]:
    """Render a text like `render_member_text`, with one element for each entry of `list_paragraphs`.

    anchors: whether its headings are headings of the page, with the id `s` and their index.
    """
    normalized = normalize_line_breaks((text or "")[:MAX_TEXT_LENGTH])
    blocks = [_render_paragraph(normalized, one, [], own_origins) for one in list_paragraphs(normalized)]
    for index, block in enumerate(blocks if anchors else ()):
        if block.startswith('<p class="heading'):
            blocks[index] = Markup(f'<p id="s{index}" role="heading" aria-level="2"') + block[2:]
    return blocks


def list_headings(text: str | None) -> list[tuple[int, str]]:
    """Return the index of each paragraph that is a heading, with its words."""
    return [
        (index, shorten(one.text.lstrip("#")))
        for index, one in enumerate(list_paragraphs((text or "")[:MAX_TEXT_LENGTH]))
        if one.text[0] == "#" and find_style(one.text)[0] == "heading"
    ]


def find_direction(text: str) -> Literal["ltr", "rtl", "auto"]:
    """Return the direction in which most words of a paragraph are written, apart from signs, mentions and addresses."""
    if not _RIGHT_TO_LEFT.search(text):
        return "auto"
    words = _UNDIRECTED.sub(" ", text[len(find_style(text)[1]) :][:1000])
    sides = [bidirectional(word[0]) != "L" for word in re.findall(r"[^\W\d_]\S*", words)]
    if not sides:
        return "auto"
    return "rtl" if 2 * sum(sides) + sides[0] > len(sides) else "ltr"


def render_marked(parts: Sequence[DiffPart], labels: tuple[str, str] = ("removed:", "added:")) -> Markup:
    """Render the parts of a `Change` as the content of a paragraph. `hall.css` isolates each passage's direction.

    labels: what screen readers say before a removed and an added passage.
    """
    tags, html = {"gone": ("del", labels[0]), "new": ("ins", labels[1])}, list[str]()
    for index, (kind, text) in enumerate(parts):
        piece = _escape_lines(text)
        if kind != "same":
            tag, label = tags[kind]
            piece = f'<span class="aloud" data-words="{escape(label)}"></span><{tag}>{piece}</{tag}>'
        if kind == "new" and index and parts[index - 1][0] == "gone" and len(parts[index - 1][1] + text) <= _MAX_SWAP:
            piece = f'<span class="swap">{html.pop()}{piece}</span>'
        html.append(piece)
    return Markup("".join(html))


def render_comparison(before: str | None, after: str | None, *own_origins: str) -> Markup:
    """Render `after` like `render_member_text`, and mark what was removed from `before` and what was added."""
    before, after = (normalize_line_breaks((text or "")[:MAX_TEXT_LENGTH]) for text in (before, after))
    old, new = list_paragraphs(before), list_paragraphs(after)
    marks, removed = deque[_Mark](), dict[int, range]()
    for difference in list_differences(before, after, old, new):
        if difference.old and not difference.new:
            removed[difference.new.start] = difference.old
        else:
            marks += _list_marks(difference)
    blocks = list[Markup]()
    for index in range(len(new) + 1):
        blocks += [_render_removed(before, old[number]) for number in removed.get(index, ())]
        if index < len(new):
            own = _take_marks(marks, new[index], len(after) if index == len(new) - 1 else new[index].end)
            blocks.append(_render_paragraph(after, new[index], own, own_origins))
    if not new and marks:
        blocks.append(Markup(f"<p>{''.join(mark.html for mark in marks)}</p>"))
    return Markup("\n").join(blocks)


def link_addresses(text: str, *own_origins: str) -> Markup:
    """Escape a text as HTML and turn the addresses in it into links, without any other formatting.

    own_origins: the web origins of the council's own pages, to which no link may lead.
    """
    pieces = _split_links(text, _ADDRESS, _ADDRESS_WITHOUT_SCHEME)
    html = "".join(_format_link(target, escape(piece)) if target else escape(piece) for piece, target in pieces)
    return Markup(_sanitize_html(html, own_origins) if len(pieces) > 1 else html)


def _list_marks(difference: Difference) -> Iterator[_Mark]:
    offset = difference.start
    for index, (kind, text) in enumerate(difference.parts):
        if kind != "same":
            joiners = differs_only_in_joiners(difference.parts, index)
            if kind == "new" and not text.isspace():
                yield _Mark("words", offset, offset + len(text), joiners=joiners)
            else:
                tag = "<del>{}</del>" if kind == "gone" else '<ins class="blank">{}</ins>'
                yield _Mark("sign", offset, offset, tag.format(_escape_lines(reveal_passage(text, joiners=joiners))))
        offset += 0 if kind == "gone" else len(text)


def _take_marks(marks: deque[_Mark], paragraph: Paragraph, until: int) -> list[_Mark]:
    """Remove the marks that start at or before `until`, and return them with offsets within the paragraph.

    The part of a mark that goes on in the next paragraph stays in `marks`.
    """
    taken = list[_Mark]()
    while marks and marks[0].start <= until:
        mark = marks.popleft()
        start, end = (min(max(at - paragraph.start, 0), len(paragraph.text)) for at in (mark.start, mark.end))
        if mark.kind == "sign" or start < end:
            taken.append(mark._replace(start=start, end=end))
        if mark.end > until:
            marks.appendleft(mark._replace(start=until + 1))
    return taken


def _render_removed(text: str, paragraph: Paragraph) -> Markup:
    html = f"<del>{_escape_lines(reveal_invisible(paragraph.text))}</del>"
    return _wrap_paragraph(text, paragraph, html, "removed", has_marks=True)


def _render_paragraph(text: str, paragraph: Paragraph, marks: list[_Mark], own_origins: Iterable[str]) -> Markup:
    """Render one paragraph of the normalized `text`. marks: in reading order, with offsets within the paragraph."""
    (style, sign), writer = find_style(paragraph.text), _Writer(paragraph.text, marks)
    is_quotation = style == "quote" and paragraph.text[len(sign) :].startswith(_QUOTATION_MARKS)
    hidden = " hidden" if (style == "heading" or is_quotation) and not marks else ""
    html = (
        [writer.write_signs(), f'<span class="sign"{hidden}>{_WORD_BULLET.sub("•", writer.write(len(sign)))}</span>']
        if sign
        else []
    )
    pieces = _split_links(paragraph.text[len(sign) :], _ADDRESS, _ADDRESS_WITHOUT_SCHEME)
    for piece, target in pieces:
        start = writer.offset
        if target is not None:
            html += [writer.write_signs(), _format_link(target, writer.write(start + len(piece)))]
            continue
        for match in _EMPHASIS.finditer(piece):
            tag = _TAGS[match[1]]
            html.append(writer.write(start + match.start()))
            words = writer.write(start + match.end())
            if _is_around_words(match) and not marks:
                words = f"<span hidden>{match[1]}</span>{words.strip('*')}<span hidden>{match[1]}</span>"
            html.append(f"<{tag}>{words}</{tag}>")
        html.append(writer.write(start + len(piece)))
    content = "".join(html) + writer.write_signs()
    return _wrap_paragraph(
        text, paragraph, _sanitize_html(content, own_origins) if len(pieces) > 1 else content, has_marks=bool(marks)
    )


def _is_around_words(match: re.Match[str]) -> bool:
    """Return whether a pair of asterisks cannot be multiplication, as in "2 *3* 4" and "(a+b)*c*(d+e)"."""
    before, after = match.string[max(match.start() - 3, 0) : match.start()], match.string[match.end() : match.end() + 3]
    is_formula = re.search(r"(?:[)\]%]|\d\s*)$", before) and re.match(r"\s*[\d(]", after)
    joins_digits = re.search(r"\d\W{0,2}$", before) and match[0].lstrip("*")[0].isdigit()
    return any(map(str.isalpha, match[0])) and not is_formula and not joins_digits


def _wrap_paragraph(text: str, paragraph: Paragraph, html: str, *classes: str, has_marks: bool) -> Markup:
    """Put a paragraph's HTML into its element. The class `close` means that no blank line precedes it."""
    style, start = find_style(paragraph.text)[0], paragraph.start
    is_close = start > 0 and bool(text[text.rfind("\n", 0, start - 1) + 1 : start].strip())
    names = " ".join([*[style] * (style != "prose"), *["close"] * is_close, *classes])
    names += " minor" if style == "heading" and paragraph.text.startswith("##") else ""
    attributes, direction = f' class="{names}"' if names else "", find_direction(paragraph.text)
    attributes += f' dir="{direction}"' if has_marks or style != "prose" or direction != "auto" else ""
    return Markup(f"<p{attributes}>{html}</p>")  # Every character of the text in `html` was escaped.


class _Writer:
    """Escapes a paragraph piece by piece, from its start to its end, and inserts the marks of a comparison."""

    def __init__(self, text: str, marks: Iterable[_Mark]) -> None:
        self.offset = 0
        self._text = text
        self._marks = deque(marks)
        self._reveal = build_revealer(text)

    def write_signs(self) -> str:
        """Return the HTML for what was removed at the current place, and for changed white space."""
        html = ""
        while self._marks and self._marks[0].kind == "sign" and self._marks[0].start <= self.offset:
            html += self._marks.popleft().html
        return html

    def write(self, end: int) -> str:
        """Return the HTML for the text from the current place to `end`."""
        html = list[str]()
        while self.offset < end:
            html.append(self.write_signs())
            mark = self._marks[0] if self._marks else None
            if mark is not None and mark.start <= self.offset:
                stop = min(mark.end, end)
                words = reveal_invisible(self._text[self.offset : stop], joiners=mark.joiners)
                html.append(f"<ins>{_escape_lines(words)}</ins>")
                if stop == mark.end:
                    self._marks.popleft()
            else:
                stop = end if mark is None else min(mark.start, end)
                html.append(_escape_lines(self._reveal(self._text[self.offset : stop])))
            self.offset = stop
        return "".join(html)


def _escape_lines(text: str) -> str:
    return str(escape(text)).replace("\n", "<br>")


def _format_link(target: str, html: str) -> str:
    return f'<a href="{escape(target)}">{html}</a>{escape(reveal_controls(_format_ascii_host(target)))}'


def _split_links(text: str, *patterns: re.Pattern[str]) -> list[tuple[str, str | None]]:
    """Split a text into web or email addresses and the plain text between them.

    Returns `(piece, link target)` pairs. The target is None for plain text.

    patterns: patterns that match addresses.
    """
    if "@" not in text and "://" not in text and "www." not in text.lower():  # Much faster than the patterns.
        return [(text, None)]
    pieces, offset = list[tuple[str, str | None]](), 0
    for match in re.finditer("|".join(f"(?:{pattern.pattern})" for pattern in patterns), text, re.IGNORECASE):
        address = _strip_punctuation(match[0])
        target = (
            address if "://" in address else f"mailto:{address}" if _is_email_address(address) else f"https://{address}"
        )
        pieces += [(text[offset : match.start()], None), (address, target)]
        offset = match.start() + len(address)
    return [*pieces, (text[offset:], None)]


def _is_email_address(address: str) -> bool:
    return "@" in address and not address.lower().startswith("www.")


def _is_undisguised_url(address: str) -> bool:
    """Return whether a URL is free of tricks that disguise where it leads.

    It must have no backslashes, no invisible characters, and no user name before the host.
    """
    rest = address.partition("://")[2]
    is_disguised = "\\" in address or any(category(char) in ("Cc", "Cf") for char in unquote(address))
    return not is_disguised and "@" not in re.split(r"[/?#]", rest, maxsplit=1)[0]


def _format_ascii_host(address: str) -> str:
    """Return an address's host as browsers encode it, in brackets, if it has non-ASCII letters: ` (xn--...)`.

    Such letters may look like others. Empty for hosts in ASCII.
    """
    host = _get_host(address)
    if host.isascii():
        return ""
    labels = [
        label if label.isascii() else "xn--" + label.encode("punycode").decode()
        for label in normalize("NFKC", host).lower().split(".")
    ]
    return f" ({'.'.join(labels)})"


def _sanitize_html(html: str, own_origins: Iterable[str]) -> str:
    own_hosts = {_get_host(origin) for origin in own_origins}
    return nh3.clean(
        html,
        tags={"a", "br", "em", "strong", "span", "ins", "del"},
        attributes={"a": {"href"}, "span": {"class", "hidden"}, "ins": {"class"}},
        attribute_filter=lambda _, name, value: (
            None if name == "href" and (_get_host(value) in own_hosts or not _is_undisguised_url(value)) else value
        ),
        url_schemes={"https", "http", "mailto"},
        url_relative="deny",
    )


def _strip_punctuation(address: str) -> str:
    """Remove the punctuation or bracket after an address that belongs to the sentence around it."""
    while _TRAILING_PUNCTUATION.search(address) or (
        address[-1] in _BRACKETS and address.count(address[-1]) > address.count(_BRACKETS[address[-1]])
    ):
        address = address[:-1]
    return address


def _get_host(address: str) -> str:
    """Return the host of an address as a browser reads it, in lower case and without the default port.

    Empty if it is invalid.
    """
    with contextlib.suppress(ValueError):  # A browser would not open such an address either.
        parts = urlsplit(address)
        default_port = {"https": ":443", "http": ":80"}.get(parts.scheme, "")
        return unquote(parts.netloc.rpartition("@")[2]).lower().removesuffix(default_port).rstrip(".")
    return ""
