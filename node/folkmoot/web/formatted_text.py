"""Render texts that members wrote as safe HTML."""

import contextlib
import re
from collections.abc import Iterable, Sequence
from functools import lru_cache
from typing import Final, Literal
from unicodedata import bidirectional, category
from urllib.parse import unquote, urlsplit

import nh3
from markupsafe import Markup, escape

from folkmoot.formats.texts.direction_marks import CONTROL_OR_MARK
from folkmoot.formats.texts.invisible import build_revealer, format_code_point, reveal_controls
from folkmoot.formats.texts.paragraphs import Paragraph, Style, find_style, list_paragraphs, normalize_line_breaks
from folkmoot.formats.texts.places import shorten
from folkmoot.formats.texts.text_diff import MAX_TEXT_LENGTH, DiffPart
from folkmoot.support.host_names import encode_host

_EMPHASIS: Final = re.compile(r"(?<![\w*])(\*\*?)(?=[^\s*])[^*\n]*[^\s*]\1(?![\w*])")
"""Words between asterisks, which many people use for emphasis."""
_HIDDEN_SIGN: Final = re.compile("[*#>]")
_TAGS: Final = {"*": "em", "**": "strong"}
_QUOTATION_MARKS: Final = tuple("\"'“”„‘‚«»‹›「『")
_UNSPACED: Final = "\u0e00-\u0eff\u3040-\u30ff\u3400-\u9fff\uac00-\ud7af"
"""Scripts that put no space around an address: Thai, Lao, Japanese, Chinese and Korean."""
_LETTER: Final = rf"[^\W{_UNSPACED}]"
_LABEL: Final = rf"(?>(?:{_LETTER}|-)+)"
_REST: Final = rf"(?:(?!(?<=[a-z0-9,)])[{_UNSPACED}])[^\s<>\"“”«»…،؛\u3001-\u3003\u3008-\u301f\uff01-\uff0f\uff1a-\uff20\uff3b-\uff40\uff5b-\uff65])"
"""A character of an address, which ends at full-width punctuation, or where such a script follows a Latin letter."""
_ADDRESS: Final = rf"(?<!{_LETTER}|[+.-])https?://{_REST}+"
_ADDRESS_WITHOUT_SCHEME: Final = rf"(?<!{_LETTER}|[@/.+=&?-])(?:www(?:\.{_LABEL}){{2,}}(?:[/?#:]{_REST}*)?|(?>(?:{_LETTER}|[.+-])+)@{_LABEL}(?:\.{_LABEL})+)"
"""Addresses as people write them: without `https://`, or for email."""
_ANY_ADDRESS: Final = re.compile(f"{_ADDRESS}|{_ADDRESS_WITHOUT_SCHEME}", re.IGNORECASE)
_TRAILING_PUNCTUATION: Final = ".,;:!?'’*_~،؛؟。，、"
_UNDIRECTED: Final = re.compile(r"[@＠]\S+(?: [A-ZÀ-Þ]\S*)*|(?:https?://|www\.)\S+|\[U\+\w+\]")
_RIGHT_TO_LEFT: Final = re.compile(
    "[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc\U00010800-\U00010fff\U0001e800-\U0001efff]"
)
_WORD_BULLET: Final = re.compile("[\uf020-\uf0ff]")
"""A bullet from one of Word's symbol fonts, which browsers draw as an empty box."""
_MAX_SWAP: Final = 20
"""The most characters of an old and a new wording that stay together on one line."""
_BRACKETS: Final = {")": "(", "]": "[", "}": "{"}
_MAX_AUTHORITY: Final = 900
"""The most characters of a link's host, with percent signs. The cost of normalizing it is quadratic."""
_MAX_LINKS: Final = 3_000
_MAX_MARKS: Final = 10_000
"""A text with more direction marks and controls shows them all, since judging each of them takes too long."""
_MAX_PLAIN_MARKS: Final = 1_000


class _LinkAllowance:
    """Limits the links of one text, since each costs far more than words do. The others stay plain text."""

    def __init__(self) -> None:
        self._left = _MAX_LINKS

    def take(self, target: str) -> bool:
        """Count a link, and return whether it may be one. A host that needs encoding counts once for each character."""
        authority = _get_authority(target)
        cost = 1 if unquote(authority).isascii() else len(authority)
        if len(authority) > _MAX_AUTHORITY or cost > self._left:
            return False
        self._left -= cost
        return True


def render_member_text(text: str | None, *own_origins: str) -> Markup:
    """Render up to `MAX_TEXT_LENGTH` characters of a member's text as HTML, without scripts, pictures and forms.

    People agree to the text as it was signed, so a sign is hidden only where it can mean nothing but formatting.
    List signs stay as typed. Characters that would vanish or reorder digits are shown as `[U+202E]`.

    own_origins: the web origins of the council's own pages, to which no link may lead.
    """
    return Markup("\n").join(render_paragraphs(text, *own_origins))


def render_plain_text(text: str) -> Markup:
    """Render a member's text at less cost: without links or formatting, but with its words in the same order."""
    normalized = normalize_line_breaks(text[:MAX_TEXT_LENGTH])
    if code_points := _map_excess_marks(normalized, _MAX_PLAIN_MARKS):
        normalized = normalized.translate(code_points)
    if not _RIGHT_TO_LEFT.search(normalized):  # Then no paragraph needs a direction of its own.
        return Markup(f"<p>{_escape_lines(reveal_controls(normalized))}</p>")
    return Markup("\n").join(
        _wrap_paragraph(normalized, one, "prose", _escape_lines(reveal_controls(one.text)))
        for one in list_paragraphs(normalized)
    )


def render_paragraphs(text: str | None, *own_origins: str, anchors: bool = False) -> list[Markup]:
    """Render a text like `render_member_text`, with one element for each entry of `list_paragraphs`.

    anchors: whether its headings are headings of the page, with the id `s` and their index.
    """
    normalized = normalize_line_breaks((text or "")[:MAX_TEXT_LENGTH])
    links = _LinkAllowance()
    blocks = [_render_paragraph(normalized, one, own_origins, links) for one in list_paragraphs(normalized)]
    if code_points := _map_excess_marks(normalized, _MAX_MARKS):
        blocks = [Markup(str(block).translate(code_points)) for block in blocks]
    for index, block in enumerate(blocks if anchors else ()):
        if block.startswith('<p class="heading'):
            blocks[index] = Markup(f'<p id="s{index}" role="heading" aria-level="2"') + block[2:]
    return blocks


def _map_excess_marks(text: str, limit: int) -> dict[int, str]:
    """Return a table for `str.translate` that shows a text's marks as code points. Empty for up to `limit` marks."""
    marks = CONTROL_OR_MARK.findall(text)
    return {ord(mark): format_code_point(mark) for mark in set(marks)} if len(marks) > limit else {}


def remove_formatting(text: str) -> str:
    """Return a member's text without the signs that `render_member_text` hides."""
    if not _HIDDEN_SIGN.search(text):  # Much faster than splitting the text.
        return text
    return "\n".join(_remove_signs(paragraph.text) for paragraph in list_paragraphs(text))


def _remove_signs(paragraph: str) -> str:
    def remove_stars(match: re.Match[str]) -> str:
        return match[0].strip("*") if _is_around_words(match) else match[0]

    style, sign = find_style(paragraph)
    rest = paragraph[len(sign) :]
    pieces = _split_links(rest)
    words = "".join(piece if target else _EMPHASIS.sub(remove_stars, piece) for piece, target in pieces)
    return words if _is_sign_hidden(style, rest) else sign + words


def _is_sign_hidden(style: Style, rest: str) -> bool:
    """Return whether the sign that begins a paragraph is hidden. rest: what follows the sign."""
    return style == "heading" or (style == "quote" and rest.startswith(_QUOTATION_MARKS))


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
    tags = {"gone": ("del", labels[0]), "new": ("ins", labels[1])}
    html = list[str]()
    for index, (kind, text) in enumerate(parts):
        piece = _escape_lines(text)
        if kind != "same":
            tag, label = tags[kind]
            piece = f'<span class="aloud" data-words="{escape(label)}"></span><{tag}>{piece}</{tag}>'
        if kind == "new" and index and parts[index - 1][0] == "gone" and len(parts[index - 1][1] + text) <= _MAX_SWAP:
            piece = f'<span class="swap">{html.pop()}{piece}</span>'
        html.append(piece)
    return Markup("".join(html))


def _render_paragraph(text: str, paragraph: Paragraph, own_origins: Iterable[str], links: _LinkAllowance) -> Markup:
    """Render one paragraph of the normalized `text`."""
    style, sign = find_style(paragraph.text)
    reveal = build_revealer(paragraph.text)

    def write(piece: str) -> str:
        return _escape_lines(reveal(piece))

    rest = paragraph.text[len(sign) :]
    hidden = " hidden" if _is_sign_hidden(style, rest) else ""
    html = [f'<span class="sign"{hidden}>{write(_WORD_BULLET.sub("•", sign))}</span>'] if sign else []
    has_links = False
    for piece, target in _split_links(rest):
        if target is not None:
            is_link = links.take(target)
            has_links |= is_link
            html.append(_format_link(target, write(piece)) if is_link else write(piece))
            continue
        offset = 0
        for match in _EMPHASIS.finditer(piece):
            tag = _TAGS[match[1]]
            stars = f"<span hidden>{match[1]}</span>" if _is_around_words(match) else match[1]
            html += [write(piece[offset : match.start()]), f"<{tag}>{stars}{write(match[0].strip('*'))}{stars}</{tag}>"]
            offset = match.end()
        html.append(write(piece[offset:]))
    content = "".join(html)
    return _wrap_paragraph(text, paragraph, style, _sanitize_html(content, own_origins) if has_links else content)


def _is_around_words(match: re.Match[str]) -> bool:
    """Return whether a pair of asterisks cannot be multiplication, as in "2 *3* 4" and "(a+b)*c*(d+e)"."""
    before = match.string[max(match.start() - 3, 0) : match.start()]
    after = match.string[match.end() : match.end() + 3]
    is_formula = re.search(r"(?:[)\]%]|\d\s*)$", before) and re.match(r"\s*[\d(]", after)
    joins_digits = re.search(r"\d\W{0,2}$", before) and match[0].lstrip("*")[0].isdigit()
    return any(map(str.isalpha, match[0])) and not is_formula and not joins_digits


def _wrap_paragraph(text: str, paragraph: Paragraph, style: Style, html: str) -> Markup:
    """Put a paragraph's HTML into its element. The class `close` means that no blank line precedes it."""
    start = paragraph.start
    is_close = start > 0 and bool(text[text.rfind("\n", 0, start - 1) + 1 : start].strip())
    names = " ".join([*[style] * (style != "prose"), *["close"] * is_close])
    names += " minor" if style == "heading" and paragraph.text.startswith("##") else ""
    attributes = f' class="{names}"' if names else ""
    direction = find_direction(paragraph.text)
    attributes += f' dir="{direction}"' if style != "prose" or direction != "auto" else ""
    return Markup(f"<p{attributes}>{html}</p>")  # Every character of the text in `html` was escaped.


def _escape_lines(text: str) -> str:
    return str(escape(text)).replace("\n", "<br>")


def _format_link(target: str, html: str) -> str:
    return f'<a href="{escape(target)}">{html}</a>{escape(reveal_controls(_format_ascii_host(target)))}'


def _split_links(text: str) -> list[tuple[str, str | None]]:
    """Split a text into web or email addresses and the plain text between them.

    Returns `(piece, link target)` pairs. The target is None for plain text.
    """
    if "@" not in text and "://" not in text and "www." not in text.lower():  # Much faster than the patterns.
        return [(text, None)]
    pieces = list[tuple[str, str | None]]()
    offset = 0
    for match in _ANY_ADDRESS.finditer(text):
        address = _strip_punctuation(match[0])
        if "://" in address:
            target = address
        elif _is_email_address(address):
            target = f"mailto:{address}"
        else:
            target = f"https://{address}"
        pieces += [(text[offset : match.start()], None), (address, target)]
        offset = match.start() + len(address)
    return [*pieces, (text[offset:], None)]


def _is_email_address(address: str) -> bool:
    return "@" in address and not address.lower().startswith("www.")


def _is_undisguised_url(address: str) -> bool:
    """Return whether a URL is free of tricks that disguise where it leads.

    It must have no backslashes, no invisible characters, no user name before the host, and a host that can be shown in
    ASCII.
    """
    is_disguised = "\\" in address or any(category(char) in ("Cc", "Cf") for char in unquote(address))
    return not is_disguised and "@" not in _get_authority(address) and _get_host(address).isascii()


def _format_ascii_host(address: str) -> str:
    """Return an address's host as browsers encode it, in brackets, if it has non-ASCII letters: ` (xn--...)`.

    Such letters may look like others. Empty for hosts in ASCII, and for those that cannot be encoded.
    """
    host = _get_host(address)
    return f" ({host})" if host.isascii() and not _get_typed_host(address).isascii() else ""


def _sanitize_html(html: str, own_origins: Iterable[str]) -> str:
    own_hosts = {_get_host(origin) for origin in own_origins}

    def filter_attribute(_tag: str, name: str, value: str) -> str | None:
        if name == "href" and (_get_host(value) in own_hosts or not _is_undisguised_url(value)):
            return None
        return value

    return nh3.clean(
        html,
        tags={"a", "br", "em", "strong", "span", "ins", "del"},
        attributes={"a": {"href"}, "span": {"class", "hidden"}, "ins": {"class"}},
        attribute_filter=filter_attribute,
        url_schemes={"https", "http", "mailto"},
        url_relative="deny",
    )


def _strip_punctuation(address: str) -> str:
    """Remove the punctuation or bracket after an address that belongs to the sentence around it."""
    unopened = {closing: address.count(closing) - address.count(opening) for closing, opening in _BRACKETS.items()}
    end = len(address)
    while (last := address[end - 1]) in _TRAILING_PUNCTUATION or unopened.get(last, 0) > 0:
        unopened[last] = unopened.get(last, 0) - 1
        end -= 1
    return address[:end]


def _get_authority(address: str) -> str:
    """Return the user name, host and port of a web address, as typed. Empty for an email address."""
    return re.split(r"[/?#]", address.partition("://")[2], maxsplit=1)[0]


@lru_cache(maxsize=16)  # Each link asks several times.
def _get_host(address: str) -> str:
    """Return the host of an address as a browser reads it: in lower case, and in ASCII if it can be encoded."""
    return encode_host(_get_typed_host(address)).lower().rstrip(".")


def _get_typed_host(address: str) -> str:
    """Return the host of an address without the default port. Empty if it is invalid."""
    with contextlib.suppress(ValueError):  # A browser would not open such an address either.
        parts = urlsplit(address)
        default_port = {"https": ":443", "http": ":80"}.get(parts.scheme, "")
        return unquote(parts.netloc.rpartition("@")[2]).removesuffix(default_port)
    return ""
