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


def render_member_text(text: str | None, *halls: str) -> Markup:
    """Render up to `MAX_TEXT_LENGTH` characters of a member's text as HTML, without scripts, pictures and forms.

    Every character stays visible, since people agree to the text as it was signed: "> 50 €" is no quotation, and "- 50
    €" is no list item.

    halls: the web origins of the council's own pages, to which no link may lead.
    """
    written = "\n".join((text or "")[:MAX_TEXT_LENGTH].splitlines()).strip("\n")
    return Markup("\n").join(
        Markup("<p>%s</p>") % _build_html(one, halls, _format_words) for one in _EMPTY_LINES.split(written)
    )


def link_addresses(text: str, *halls: str) -> Markup:
    """Escape a text as HTML and turn the addresses in it into links, without any other formatting.

    halls: the web origins of the council's own pages, to which no link may lead.
    """
    return _build_html(text, halls, escape)


def _format_words(words: str) -> Markup:
    """Render a piece of a member's text that contains no links as HTML.

    Line breaks are kept, and words between asterisks are emphasized. The asterisks stay visible.
    """
    emphasized = _EMPHASIS.sub(lambda found: f"<{_TAGS[found[1]]}>{found[0]}</{_TAGS[found[1]]}>", str(escape(words)))
    return Markup(emphasized.replace("\n", "<br>"))  # escaped above


def _build_html(text: str, halls: Iterable[str], format_words: Callable[[str], Markup]) -> Markup:
    parts = [
        format_words(words)
        if leads is None
        else Markup('<a href="%s">%s</a>%s') % (leads, words, _format_ascii_host(leads))
        for words, leads in _split_links(text, _ADDRESS, _ADDRESS_WITHOUT_SCHEME)
    ]
    return _sanitize_html(Markup().join(parts), halls) if len(parts) > 1 else parts[0]


def _split_links(text: str, *kinds: re.Pattern[str]) -> list[tuple[str, str | None]]:
    """Split a text into web or email addresses and the plain text between them.

    Returns `(piece, link target)` pairs. The target is None for plain text.

    kinds: patterns that match addresses.
    """
    pieces, at = list[tuple[str, str | None]](), 0
    for found in re.finditer("|".join(f"(?:{one.pattern})" for one in kinds), text, re.IGNORECASE):
        address = _strip_punctuation(found[0])
        leads = address if "://" in address else f"mailto:{address}" if _is_mail(address) else f"https://{address}"
        pieces += [(text[at : found.start()], None), (address, leads)]
        at = found.start() + len(address)
    return [*pieces, (text[at:], None)]


def _is_mail(address: str) -> bool:
    return "@" in address and not address.lower().startswith("www.")


def _is_undisguised_url(address: str) -> bool:
    """Return whether a URL is free of tricks that disguise where it leads.

    It must have no backslashes, no invisible characters, and no user name before the host.
    """
    place = address.partition("://")[2]
    hidden = "\\" in address or any(category(letter) in ("Cc", "Cf") for letter in unquote(address))
    return not hidden and "@" not in re.split(r"[/?#]", place, maxsplit=1)[0]


def _format_ascii_host(address: str) -> str:
    """Return an address's host as browsers encode it, in brackets, if it has non-ASCII letters: ` (xn--...)`.

    Such letters may look like others. Empty for hosts in ASCII.
    """
    host = _get_host(address)
    if host.isascii():
        return ""
    parts = [
        one if one.isascii() else "xn--" + one.encode("punycode").decode()
        for one in normalize("NFKC", host).lower().split(".")
    ]
    return f" ({'.'.join(parts)})"


def _sanitize_html(html: str, halls: Iterable[str]) -> Markup:
    own = {_get_host(hall) for hall in halls}
    cleaned = nh3.clean(
        html,
        tags={"a", "br", "em", "strong"},
        attributes={"a": {"href"}},
        attribute_filter=lambda _, name, value: (
            None if name == "href" and (_get_host(value) in own or not _is_undisguised_url(value)) else value
        ),
        url_schemes={"https", "http", "mailto"},
        url_relative="deny",
    )
    return Markup(cleaned)  # nh3 has cleaned it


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
    with contextlib.suppress(ValueError):  # no browser opens it either
        place = urlsplit(address)
        usual = {"https": ":443", "http": ":80"}.get(place.scheme, "")
        return unquote(place.netloc.rpartition("@")[2]).lower().removesuffix(usual).rstrip(".")
    return ""
