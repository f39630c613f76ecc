"""Reveal misleading direction marks in all that a page shows, so that no template has to ask for it."""

import re
from collections.abc import Iterator
from html import unescape
from typing import Final

from markupsafe import escape

from folkmoot.formats.texts.direction_marks import CONTROL_OR_MARK, reveal_marks

_CODE: Final = re.compile(r"(<s(?:cript|tyle)\b[^<]*+(?:<(?!/script>|/style>)[^<]*+)*)")
_SHOWN_ATTRIBUTE: Final = re.compile(r'( (?:alt|aria-label|label|placeholder|title)=")([^"]*)')
_DIRECTED_PARAGRAPH: Final = re.compile(r'<p [^>]*dir="(?:ltr|rtl)"')
"""How `render_member_text` begins a paragraph that has right-to-left letters."""


def reveal_page_marks(html: str, direction: str) -> str:
    """Apply `reveal_marks` to a page's text and labels. Form values and data stay exact, since scripts sign them.

    html: has `<` and `>` only as the ends of tags, apart from scripts and styles.
    direction: that of the page's language.
    """
    parts = _CODE.split(html)
    parts[::2] = ["".join(_reveal_pieces(part, direction)) for part in parts[::2]]
    return "".join(parts)


def _reveal_pieces(html: str, direction: str) -> Iterator[str]:
    """Yield the HTML in pieces. For speed, only a tag that has a mark in it or in the text after it is looked at."""
    done = 0
    is_among_right = False
    while mark := CONTROL_OR_MARK.search(html, done):
        start = max(html.rfind("<", done, mark.start()), done)
        end = html.find("<", mark.start())
        if end < 0:
            end = len(html)
        paragraph = max(html.rfind("<p ", done, end), html.rfind("</p>", done, end))
        if paragraph >= 0:
            is_among_right = bool(_DIRECTED_PARAGRAPH.match(html, paragraph))
        tag, bracket, text = html[start:end].partition(">")
        yield html[done:start]
        yield _SHOWN_ATTRIBUTE.sub(lambda found: found[1] + _reveal_escaped(found[2], direction), tag) + bracket
        yield text if tag.startswith("<textarea") else _reveal_escaped(text, direction, is_among_right)
        done = end
    yield html[done:]


def _reveal_escaped(html: str, direction: str, is_among_right: bool = False) -> str:
    text = unescape(html)  # Otherwise `&#39;` would count as a number, and `&lt;` as a word.
    shown = reveal_marks(text, direction, is_among_right=is_among_right)
    return html if shown == text else str(escape(shown))
