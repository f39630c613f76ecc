"""Split a text into paragraphs and sentences, and quote a paragraph."""

import re
from bisect import bisect_left, bisect_right
from collections.abc import Iterator, Sequence
from typing import Final, Literal, NamedTuple
from unicodedata import category

from folkmoot.support.white_space import collapse_spaces

MAX_QUOTE_LENGTH: Final = 200
"""The most characters of a paragraph that a comment on it quotes."""
MAX_PARAGRAPHS: Final = 4_000
"""The last paragraph has all the rest of a text, since pages spend far more on a paragraph than on its words."""
_PARAGRAPH_ENDS: Final = tuple(".!?:;。！？：；؟।")
_NUMBER: Final = r"(?:\d{1,3}|[a-zA-Zа-яα-ωא-תأ-ي]|[ivx]{2,5}|[IVX]{2,5})"
_ITEM: Final = re.compile(
    rf"""[ \t\xa0\u3000]*+(?:
        (?: [-*+–—·] | {_NUMBER}[.)] | \({_NUMBER}\) | \d{{1,3}}(?:\.\d\d?){{1,5}}\.? ) [ \t\xa0\u3000]
        | [o§Øü] (?: \t | [ \xa0](?=[ \xa0]) )  # Word's bullets without their font
        | (?: [•◦‣⁃▪▫■□●○◆➢✓・･①-⑳\uf020-\uf0ff] | [\d一二三四五六七八九十]{{1,3}}[、．](?!\d) | （\w\w?） ) [ \t\xa0\u3000]?
    )(?=\s*+\S)""",
    re.VERBOSE,
)
_HEADING: Final = re.compile(r"(#{1,3}[ \t])\s*+(?:(?:§ ?\d++\w?\.?|(?>(?:\d++[.)])+)\d*+)\s++)?(\S)")
_QUOTE_SIGN: Final = re.compile(r">[ \t](?=\s*+(\S))")
_AMOUNT_CATEGORIES: Final = ("Nd", "No", "Sc", "Sm")
"""Digits, fractions, currency signs and mathematical signs."""
_SENTENCE_END: Final = re.compile(r"[.!?؟](?<=[^\W\d_]{4}.)(\s++)(?=[^\W\d_])|[。！？।](\s*+)(?=\w)")
"""The end of a sentence. A full stop needs four letters before it, so that "1. März" and "Art. Five" stay whole."""
_QUOTE: Final = re.compile(rf"> (\S[^\n]{{0,{MAX_QUOTE_LENGTH - 1}}})(?:\n\n|\n?\Z)")

Style = Literal["prose", "heading", "item", "quote"]


class Paragraph(NamedTuple):
    """One or more adjacent lines of a text, with their indentation and trailing spaces.

    start, end: its offsets in `normalize_line_breaks(text)`.
    line: the number of its first line, from 1. Blank lines count.
    """

    start: int
    end: int
    line: int
    text: str


def normalize_line_breaks(text: str) -> str:
    """Turn CRLF, CR, U+000B, U+2028 and U+2029 into U+000A."""
    for line_break in ("\r\n", "\r", "\v", "\u2028", "\u2029"):
        if line_break[0] in text:
            text = text.replace(line_break, "\n")
    return text


def find_style(paragraph: str) -> tuple[Style, str]:
    """Return a paragraph's style and the sign with which it begins, including indentation and one space or tab.

    Prose has no sign. "# of guests", "# 5" and "> 5 euros" are prose, since their signs mean something.
    """
    line = paragraph.partition("\n")[0]
    if match := _ITEM.match(line):
        return "item", match[0]
    if (match := _HEADING.match(line)) and match[2].isalpha() and match[2] == match[2].title():
        return "heading", match[1]
    if (match := _QUOTE_SIGN.match(line)) and category(match[1]) not in _AMOUNT_CATEGORIES:
        return "quote", match[0]
    return "prose", ""


def is_continued(line: str, next_line: str) -> bool:
    """Return whether two adjacent lines that are not blank belong to one paragraph, as in text pasted from an email."""
    if line.rstrip().endswith(_PARAGRAPH_ENDS) or find_style(next_line)[1]:
        return False
    return not (_HEADING.match(line) or _HEADING.match(next_line))


def list_paragraphs(text: str) -> list[Paragraph]:
    """Return the paragraphs of a text. Only line breaks and blank lines lie between them."""
    text = normalize_line_breaks(text)
    spans = list[list[int]]()
    offset = 0
    previous = ""
    for number, line in enumerate(text.split("\n"), 1):
        end = offset + len(line)
        if not line or line.isspace():
            line = ""
        elif len(spans) == MAX_PARAGRAPHS or (previous and is_continued(previous, line)):
            spans[-1][1] = end
        else:
            spans.append([offset, end, number])
        offset = end + 1
        previous = line
    return [Paragraph(start, end, number, text[start:end]) for start, end, number in spans]


def list_sentence_spans(paragraph: str) -> list[tuple[int, int]]:
    """Return `(start, end)` for each sentence. If in doubt, two sentences stay together."""
    spans = list[tuple[int, int]]()
    start = 0
    for match in _SENTENCE_END.finditer(paragraph):
        if not paragraph[match.end()].islower():
            spans.append((start, match.start() + 1))
            start = match.end()
    return [*spans, (start, len(paragraph))]


def list_sentences(text: str) -> Iterator[str]:
    """Yield the sentences of all paragraphs of a text, with single spaces."""
    for paragraph in list_paragraphs(text):
        yield from (collapse_spaces(paragraph.text[start:end]) for start, end in list_sentence_spans(paragraph.text))


def quote_paragraph(text: str) -> str:
    """Return the line with which a comment on a paragraph begins. A blank line and the comment follow it."""
    return f"> {_shorten(text)}"


def split_quote(comment: str) -> tuple[str | None, str]:
    """Return the quotation with which a comment begins, without its sign, and the rest. Without one: `None, comment`.

    "> 50 euros" looks like a quotation too, so show the whole comment unless `QuoteIndex` finds the paragraph.
    """
    normalized = normalize_line_breaks(comment)
    match = _QUOTE.match(normalized)
    return (None, comment) if match is None else (match[1].rstrip(), normalized[match.end() :])


class QuoteIndex:
    """Finds the paragraphs that comments quote, without reading the whole text again for each comment."""

    def __init__(self, paragraphs: Sequence[Paragraph]) -> None:
        entries = sorted((_shorten(paragraph.text), index) for index, paragraph in enumerate(paragraphs))
        self._starts = [start for start, _ in entries]
        self._indexes = [index for _, index in entries]

    def find(self, quote: str) -> int | None:
        """Return the index of the first paragraph that begins with `quote`, ignoring the kind and amount
        of white space.

        A paragraph that is quoted in full comes first, so a comment on "- Tea" does not end up at "- Tea towels".
        """
        wanted = collapse_spaces(quote)
        first = bisect_left(self._starts, wanted)
        end = bisect_right(self._starts, wanted, first, key=lambda start: start[: len(wanted)])
        if not wanted or first == end:
            return None
        return self._indexes[first] if self._starts[first] == wanted else min(self._indexes[first:end])


def _shorten(paragraph: str) -> str:
    return " ".join(paragraph.split(maxsplit=MAX_QUOTE_LENGTH)[:MAX_QUOTE_LENGTH])[:MAX_QUOTE_LENGTH].rstrip()
