"""Format the members' texts on a page after its template has run.

A template reads the council's state, so the node can do nothing else meanwhile. It therefore only leaves a placeholder
for each text. Filling these in needs no state, and happens in a thread if the page is long.
"""

import re
from collections.abc import Callable, Sequence
from functools import partial
from html import unescape
from typing import Any, Final, cast

from litestar import MediaType, Response
from litestar.response.base import ASGIResponse
from litestar.types import Receive, Scope, Send
from markupsafe import Markup, escape

from folkmoot.formats.i18n.languages import Language
from folkmoot.formats.texts.paragraphs import list_paragraphs
from folkmoot.formats.texts.stacked_marks import limit_stacked_marks
from folkmoot.formats.texts.text_diff import MAX_TEXT_LENGTH
from folkmoot.support.long_work import run_long_work
from folkmoot.views.messages.discussion.mentions import MentionFinder, has_mention_sign
from folkmoot.web.formatted_text import render_member_text, render_paragraphs, render_plain_text
from folkmoot.web.page_marks import reveal_page_marks
from folkmoot.web.static_files import add_script_parts
from folkmoot.web.text_allowance import TextAllowance

_PLACEHOLDER: Final = re.compile(r"<!--text (\d+)\.(\d+)-->")
"""Names a text and one of its parts. Members cannot write one, since their `<` is escaped."""
_TEXT_BETWEEN_TAGS: Final = re.compile(r"(?<=>)[^<>]+(?=<)")
_SHORT_TEXTS: Final = 10_000
_SHORT_HTML: Final = 100_000
"""A page within both lengths is finished at once, so that it never waits for a thread behind long ones."""


class PageTexts:
    """The texts of one page, in the order in which its template asked for them.

    own_origins: the web origins of the council's own pages, to which no link may lead.
    allowance: None if all texts are formatted in full.
    """

    def __init__(self, language: Language, own_origins: Sequence[str], allowance: TextAllowance | None) -> None:
        self._language = language
        self._own_origins = own_origins
        self._allowance = allowance
        self._formatters: list[Callable[[], Sequence[str]]] = []
        self.length = 0
        """The number of characters to format."""

    def add_text(self, text: str, at: str | None, most: int, mark: Callable[[str], str] | None) -> Markup:
        """Return the placeholder of a text such as a comment. Beyond `most` characters, the page says how many follow.

        at: the page with the full text. With it, the allowance may cut a costly text sooner, or else leave it plain.
        mark: adds to the formatted HTML, and keeps it safe. It may run in a thread, so it must read no state.
        """
        return self._add(partial(self._format_text, text, at, most, mark), min(len(text), most))[0]

    def add_document(self, text: str, *, anchors: bool) -> Markup:
        """Return a document's placeholder. Without `anchors` it is one of several, and may stay plain."""
        return self._add(partial(self._format_document, text, anchors), len(text))[0]

    def add_paragraphs(self, text: str) -> list[Markup]:
        """Return a placeholder for each paragraph of a document. It lacks `</p>`, so that more can follow."""
        count = len(list_paragraphs(text[:MAX_TEXT_LENGTH]))
        return self._add(partial(self._format_paragraphs, text), len(text), count)

    def finish(self, html: str) -> str:
        """Return the page as it is sent, from its template's output. Call this once."""
        parts = [format_parts() for format_parts in self._formatters]
        html = _PLACEHOLDER.sub(lambda found: parts[int(found[1])][int(found[2])], add_script_parts(html))
        return limit_stacked_marks(reveal_page_marks(html, self._language.direction))

    def _add(self, format_parts: Callable[[], Sequence[str]], length: int, count: int = 1) -> list[Markup]:
        number = len(self._formatters)
        self._formatters.append(format_parts)
        self.length += length
        return [Markup(f"<!--text {number}.{part}-->") for part in range(count)]

    def _format_text(self, text: str, at: str | None, most: int, mark: Callable[[str], str] | None) -> list[str]:
        if at and self._allowance:
            most = self._allowance.take(text[:most])
        if at or not self._allowance or self._allowance.take_whole(text[:most]):
            html = render_member_text(text[:most], *self._own_origins)
        else:
            html = render_plain_text(text[:most])
        if (rest := len(text) - most) > 0:
            label = self._language.ngettext(
                "And %(number)s more character",
                "And %(number)s more characters",
                rest,
                number=self._language.number(rest),
            )
            html += Markup('<p class="rest">%s</p>') % (Markup('<a href="%s">%s</a>') % (at, label) if at else label)
        return [html if mark is None else mark(html)]

    def _format_document(self, text: str, anchors: bool) -> list[str]:
        if self._allowance and not anchors and not self._allowance.take_whole(text[:MAX_TEXT_LENGTH]):
            return [render_plain_text(text)]
        return ["".join(render_paragraphs(text, *self._own_origins, anchors=anchors))]

    def _format_paragraphs(self, text: str) -> list[str]:
        return [str(html).removesuffix("</p>") for html in render_paragraphs(text, *self._own_origins, anchors=True)]


def mark_mentions(html: str, mentions: MentionFinder) -> str:
    """Mark the mentions of members between the tags of safe HTML."""

    def mark(match: re.Match[str]) -> str:
        text = unescape(match[0])
        parts = list[str]()
        offset = 0
        for start, end, _ in mentions.find_all(text):
            parts += [escape(text[offset:start]), f'<span class="mention">{escape(text[start:end])}</span>']
            offset = end
        return "".join([*parts, escape(text[offset:])])

    return _TEXT_BETWEEN_TAGS.sub(mark, html) if has_mention_sign(html) else html


class Page(Response[str]):
    """A response that fills in its texts when it is sent. To use it otherwise, call `finish` instead of `content`."""

    def __init__(self, html: str, texts: PageTexts, status: int) -> None:
        super().__init__(html, status_code=status, media_type=MediaType.HTML)
        self._texts: PageTexts | None = texts

    async def finish(self) -> str:
        """Return the whole page."""
        if (texts := self._texts) is not None:
            self._texts = None
            finish = partial(texts.finish, self.content)
            is_short = texts.length <= _SHORT_TEXTS and len(self.content) <= _SHORT_HTML
            self.content = finish() if is_short else await run_long_work(finish)
        return self.content

    def to_asgi_response(self, *args: Any, **kwargs: Any) -> ASGIResponse:
        """Return the ASGI application that finishes and sends the page."""
        build_response = partial(super().to_asgi_response, *args, **kwargs)

        async def send_page(scope: Scope, receive: Receive, send: Send) -> None:
            await self.finish()
            await build_response()(scope, receive, send)

        return cast("ASGIResponse", send_page)  # Litestar only calls it.
