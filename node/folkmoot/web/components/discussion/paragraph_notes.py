"""A text paragraph by paragraph, with the suggestions and comments that belong to each."""

import json
from collections import defaultdict
from collections.abc import Iterable, Mapping
from itertools import pairwise
from typing import NamedTuple

from folkmoot.formats.texts.pairing import MAX_LINES
from folkmoot.formats.texts.paragraphs import normalize_line_breaks
from folkmoot.formats.texts.quotes import QuotedText
from folkmoot.formats.texts.text_diff import MAX_TEXT_LENGTH
from folkmoot.views.messages.discussion.comment_texts import comment_text
from folkmoot.views.queries.discussion.hidden_comments import is_hidden
from folkmoot.web.components.discussion.messages import Citation, Message
from folkmoot.web.components.discussion.text_comparisons import read_text
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.discussion.proposals import Proposal
from folkmoot_protocol.ids import format_operation_id


class ParagraphNotes(NamedTuple):
    """What belongs to the paragraphs of a text, by their indexes.

    source: for scripts, the whole text as a JSON list in which paragraphs alternate with what lies around them.
    changes: the open suggestions and versions that would change each paragraph.
    comments: the ids of the comments that quote each paragraph, in the order of their arrival.
    """

    text: QuotedText
    source: str
    changes: Mapping[int, list[Message]]
    comments: Mapping[int, list[str]]


class QuotedTexts(dict[bytes, QuotedText]):
    """The texts of versions by their ids, each read when a comment first quotes it."""

    def __init__(self, visit: Visit) -> None:
        self._visit = visit

    def __missing__(self, version: bytes) -> QuotedText:
        return self.setdefault(version, QuotedText((read_text(self._visit, version) or "")[:MAX_TEXT_LENGTH]))

    def split(self, version: bytes, comment: str) -> tuple[int | None, str]:
        """Return the index of the version's paragraph that a comment quotes, or None, and the comment's own words."""
        return self[version].split(comment) if comment.startswith(">") else (None, comment)

    def cite(self, version: bytes, comment: str) -> tuple[Citation | None, str]:
        """Return the line that shows which paragraph a comment quotes, or None, and the comment's own words."""
        index, words = self.split(version, comment)
        if index is None:
            return None, words
        text = self[version]
        address = f"{self._visit.get_version_path(version)}#at-{index}"
        return Citation(text.places[index].section, text.paragraphs[index].text, address), words


def build_paragraph_notes(
    visit: Visit, proposal: Proposal, text: str | None, messages: Iterable[Message]
) -> ParagraphNotes | None:
    """Assign the open changes among `messages`, and the comments on all versions, to the paragraphs of `text`.

    None if the text is missing, or too long to be worked on by paragraphs.
    """
    if text is None or len(text) > MAX_TEXT_LENGTH or len((shown := QuotedText(text)).paragraphs) > MAX_LINES:
        return None
    text = normalize_line_breaks(text)
    changes = defaultdict[int, list[Message]](list)
    offsets = [0, *(offset for paragraph in shown.paragraphs for offset in paragraph[:2]), len(text)]
    for message in messages:
        if message.state == "open" and not (message.hiding or message.is_muted):
            for index in message.paragraphs:
                changes[index].append(message)
    source = json.dumps([text[start:end] for start, end in pairwise(offsets)])
    return ParagraphNotes(shown, source, changes, _map_comments(visit, proposal, shown))


def _map_comments(visit: Visit, proposal: Proposal, shown: QuotedText) -> dict[int, list[str]]:
    """Find the comments that quote a paragraph of the version on which they comment, if `shown` has it too."""
    council = visit.council
    texts = QuotedTexts(visit)
    comments = defaultdict[int, list[str]](list)
    ids = [id for version in proposal.versions for id in council.discussion.thread.get(version, ())]
    for id in sorted(ids, key=council.dag.rows.__getitem__):
        version = council.discussion.remarks[id].on
        quoted, _ = texts.split(version, comment_text(visit.service, council, id) or "")
        index = None if quoted is None or is_hidden(council, id) else shown.find_same(texts[version], quoted)
        if index is not None:
            comments[index].append(format_operation_id(id))
    return comments
