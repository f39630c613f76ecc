"""Render texts that members wrote as safe HTML."""

import contextlib
import re
from collections.abc import Callable, Iterable
from typing import Final
from unicodedata import category, normalize
from urllib.parse import unquote, urlsplit

import nh3
from markupsafe import Markup, escape

from node.api.messages.text_diff import MAX_TEXT_LENGTH, diff_texts

__all__ = ["MAX_TEXT_LENGTH", "diff_texts", "link_addresses", "render_member_text"]

_EMPTY_LINES: Final = re.compile(r"\n(?:[^\S\n]*\n)+")
_EMPHASIS: Final = re.compile(r"(?<![\w*])(\*\*?)(?=[^\s*])[^*\n]*[^\s*]\1(?![\w*])")
"""Words between asterisks, which many people use for emphasis."""
_TAGS: Final = {"*": "em", "**": "strong"}
_ADDRESS: Final = re.compile(r"(?<![\w+.-])https?://[^\s<>\"“”«»]+", re.IGNORECASE)
_ADDRESS_WITHOUT_SCHEME: Final = re.compile(
    r"(?<![\w@/.+=&?-])(?:www(?:\.[\w-]+){2,}(?:[/?#:][^\s<>\"“”«»]*)?|[\w.+-]+@[\w-]+(?:\.[\w-]+)+)", re.IGNORECASE
)
"""Addresses as people write them: without `https://`, or for email."""
_TRAILING_PUNCTUATION: Final = re.compile(r"[.,;:!?'’*_~،؛؟。，、]$")
_BRACKETS: Final = {")": "(", "]": "[", "}": "{"}


def render_member_text(text: str | None, *own_origins: str) -> Markup:
    """Render up to `MAX_TEXT_LENGTH` characters of a member's text as HTML, without scripts, pictures and forms.

    Every character stays visible, since people agree to the text as it was signed: "> 50 €" is no quotation, and "- 50
    €" is no list item.

    own_origins: the web origins of the council's own pages, to which no link may lead.
    """
    normalized = "\n".join((text or "")[:MAX_TEXT_LENGTH].splitlines()).strip("\n")
    return Markup("\n").join(
        Markup("<p>%s</p>") % _build_html(paragraph, own_origins, _format_plain_text)
        for paragraph in _EMPTY_LINES.split(normalized)
    )


def link_addresses(text: str, *own_origins: str) -> Markup:
    """Escape a text as HTML and turn the addresses in it into links, without any other formatting.

    own_origins: the web origins of the council's own pages, to which no link may lead.
    """
    return _build_html(text, own_origins, escape)


def _format_plain_text(text: str) -> Markup:
    """Render a piece of a member's text that contains no links as HTML.

    Line breaks are kept, and words between asterisks are emphasized. The asterisks stay visible.
    """
    emphasized = _EMPHASIS.sub(lambda match: f"<{_TAGS[match[1]]}>{match[0]}</{_TAGS[match[1]]}>", str(escape(text)))
    return Markup(emphasized.replace("\n", "<br>"))  # The text was escaped above.


def _build_html(text: str, own_origins: Iterable[str], format_text: Callable[[str], Markup]) -> Markup:
    parts = [
        format_text(piece)
        if target is None
        else Markup('<a href="%s">%s</a>%s') % (target, piece, _format_ascii_host(target))
        for piece, target in _split_links(text, _ADDRESS, _ADDRESS_WITHOUT_SCHEME)
    ]
    return _sanitize_html(Markup().join(parts), own_origins) if len(parts) > 1 else parts[0]


def _split_links(text: str, *patterns: re.Pattern[str]) -> list[tuple[str, str | None]]:
    """Split a text into web or email addresses and the plain text between them.

    Returns `(piece, link target)` pairs. The target is None for plain text.

    patterns: patterns that match addresses.
    """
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


def _sanitize_html(html: str, own_origins: Iterable[str]) -> Markup:
    own_hosts = {_get_host(origin) for origin in own_origins}
    cleaned = nh3.clean(
        html,
        tags={"a", "br", "em", "strong"},
        attributes={"a": {"href"}},
        attribute_filter=lambda _, name, value: (
            None if name == "href" and (_get_host(value) in own_hosts or not _is_undisguised_url(value)) else value
        ),
        url_schemes={"https", "http", "mailto"},
        url_relative="deny",
    )
    return Markup(cleaned)  # nh3 has sanitized the HTML.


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
