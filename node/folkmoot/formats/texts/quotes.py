"""Tell which paragraph a comment quotes, also if several have the same words, and find it in another version."""

import re
from collections import defaultdict
from functools import cached_property
from typing import Final

from folkmoot.formats.texts.paragraphs import QuoteIndex, list_paragraphs, quote_paragraph, split_quote
from folkmoot.formats.texts.places import Place, list_places

_LINE: Final = re.compile(r"> ¶ ([0-9]{1,7})(?:\n\n|\n?\Z)")


class QuotedText:
    """A text whose paragraphs comments quote. Paragraphs are named by their indexes."""

    def __init__(self, text: str) -> None:
        self.paragraphs = list_paragraphs(text)
        self._quotes = [quote_paragraph(paragraph.text) for paragraph in self.paragraphs]
        self._twins = defaultdict[str, list[int]](list)
        for index, quote in enumerate(self._quotes):
            self._twins[quote].append(index)

    @cached_property
    def places(self) -> list[Place]:
        """The heading and the list under which each paragraph stands."""
        return list_places(self.paragraphs)

    @cached_property
    def _index(self) -> QuoteIndex:
        return QuoteIndex(self.paragraphs)

    def quote(self, index: int) -> str:
        """Return how a comment on a paragraph begins. If others begin alike, a second quotation has its line number."""
        quote = self._quotes[index]
        return quote if len(self._twins[quote]) == 1 else f"{quote}\n\n> ¶ {self.paragraphs[index].line}"

    def split(self, comment: str) -> tuple[int | None, str]:
        """Return the paragraph that a comment quotes, and its own words. If it quotes none: `None, comment`."""
        quote, words = split_quote(comment)
        index = None if quote is None else self._index.find(quote)
        if index is None:
            return None, comment
        if line := _LINE.match(words):
            for twin in self._twins[self._quotes[index]]:
                if self.paragraphs[twin].line == int(line[1]):
                    return twin, words[line.end() :]
        return index, words

    def find_same(self, other: "QuotedText", index: int) -> int | None:
        """Return where this text has a paragraph of `other`. None if it is gone, or cannot be told from its twins."""
        quote = other._quotes[index]
        theirs = other._twins[quote]
        ours = self._twins.get(quote, [])
        if len(theirs) == 1 and len(ours) <= 1:
            return self._index.find(quote.removeprefix("> "))
        wanted = other.places[index].label, other.paragraphs[index].text
        theirs, ours = (
            [twin for twin in twins if (text.places[twin].label, text.paragraphs[twin].text) == wanted]
            for text, twins in ((other, theirs), (self, ours))
        )
        return ours[theirs.index(index)] if len(ours) == len(theirs) else None
