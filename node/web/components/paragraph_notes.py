"""A text paragraph by paragraph, with the suggestions and comments that belong to each."""

import json
from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping
from itertools import pairwise
from typing import NamedTuple

from node.api.messages.comment_texts import comment_text
from node.api.queries.hidden_comments import is_hidden
from node.texts.pairing import MAX_LINES
from node.texts.paragraphs import Paragraph, QuoteIndex, list_paragraphs, normalize_line_breaks, split_quote
from node.texts.text_diff import MAX_TEXT_LENGTH
from node.web.components.proposal_cards import AlternativeCard, SuggestionCard
from node.web.components.text_comparisons import read_text
from node.web.visits import Visit
from protocol.council.discussion.proposals import Proposal


class ParagraphNotes(NamedTuple):
    """What belongs to the paragraphs of a text, by their indexes.

    source: for scripts, the whole text as a JSON list in which paragraphs alternate with what lies around them.
    comments: the ids of the comments that quote each paragraph, in the order of the log.
    """

    paragraphs: list[Paragraph]
    source: str
    suggestions: Mapping[int, int]
    comments: Mapping[int, list[bytes]]


def build_paragraph_notes(
    visit: Visit, proposal: Proposal, text: str | None, cards: Iterable[AlternativeCard | SuggestionCard]
) -> ParagraphNotes | None:
    """Assign the cards of open suggestions, and the comments on all versions, to the paragraphs of `text`.

    None if the text is missing, or too long to be worked on by paragraphs.
    """
    if text is None or len(text) > MAX_TEXT_LENGTH or len(paragraphs := list_paragraphs(text)) > MAX_LINES:
        return None
    text = normalize_line_breaks(text)
    offsets = [0, *(offset for paragraph in paragraphs for offset in paragraph[:2]), len(text)]
    return ParagraphNotes(
        paragraphs,
        json.dumps([text[start:end] for start, end in pairwise(offsets)]),
        Counter(index for card in cards for index in card.differences.text.places),
        _map_comments(visit, proposal, paragraphs),
    )


def _map_comments(visit: Visit, proposal: Proposal, paragraphs: list[Paragraph]) -> dict[int, list[bytes]]:
    """Find the comments that begin by quoting a paragraph of the version on which they comment, and of `paragraphs`."""
    talk, found, shown = visit.council.talk, list[tuple[int, bytes, int]](), QuoteIndex(paragraphs)
    for version in proposal.versions:
        commented = None
        for id in talk.thread.get(version, ()):
            quote, _ = split_quote(comment_text(visit.service, visit.council, id) or "")
            index = None if quote is None or is_hidden(visit.council, id) else shown.find(quote)
            if quote is not None and index is not None:
                commented = commented or QuoteIndex(
                    list_paragraphs((read_text(visit, version) or "")[:MAX_TEXT_LENGTH])
                )
                if commented.find(quote) is not None:
                    found.append((talk.remarks[id].depth, id, index))
    comments = defaultdict[int, list[bytes]](list)
    for _, id, index in sorted(found):
        comments[index].append(id)
    return dict(comments)
