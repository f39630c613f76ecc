"""The words of a question, which answer ballots carry to the nodes that lack the log of the council that asks.

Only the ballot on the answer in favour has them, as its text. They are a teller's claim, which the other tellers of its
council have compared with the tier above.
"""

from typing import Final, NamedTuple

from node.engine.councils.passed_questions import DueAnswer, read_tellers_answer
from node.engine.councils.relayed_words import load_text, read_original
from node.engine.councils.visitor_view import CouncilSource
from protocol.council.council import Council
from protocol.council.voting.ballot import Ballot
from protocol.log.operation import MAX_ATTACHMENT

CHOICES_IN_FAVOUR: Final = ("yes", "agree")
_MAX_SHEET_BYTES: Final = 1024 * 1024
"""The room that a question's own words leave for the sheet. An effect is far smaller."""


class QuestionWords(NamedTuple):
    """What a question asks.

    origin: the name of the council that asks.
    sheet: the ballot's effect as `format_sheet` writes it, or empty.
    text: the ballot's own text, and then the title and text of each version that it is about.
    """

    origin: str
    title: str
    sheet: str
    text: str


class FoundWords(NamedTuple):
    """words: None if a part was erased or is missing. is_arriving: whether a part has yet to be fetched."""

    words: QuestionWords | None = None
    is_arriving: bool = False


def format_words(words: QuestionWords) -> str:
    """Return the text of an answer ballot: a line each for the origin, the title and the sheet, and then the text."""
    return "\n".join(words)


def parse_words(text: str) -> QuestionWords | None:
    """Return the words in the text of an answer ballot, or None if it has too few lines."""
    parts = text.split("\n", 3)
    return QuestionWords(*parts) if len(parts) == len(QuestionWords._fields) else None


def read_carried_words(service: CouncilSource, ballot: Ballot) -> FoundWords:
    """Return the words that an answer ballot carries."""
    text, is_arriving = load_text(service, ballot.council, ballot.id, ballot.body.text)
    return FoundWords(None if text is None else parse_words(text), is_arriving)


def read_own_words(service: CouncilSource, origin: Council, question: Ballot) -> FoundWords:
    """Return the words of a question from the log of the council that asks, without the sheet."""
    body = question.body
    indexes = [body.title] if body.text is None else [body.title, body.text]
    loaded = [load_text(service, origin.id, question.id, index) for index in indexes]
    parts = [text for text, _ in loaded]
    is_arriving = any(is_missing for _, is_missing in loaded)
    for version in dict.fromkeys(filter(None, (question.adopts, *body.pins))):
        pinned = read_original(service, origin, version)
        parts += [pinned.title, pinned.text]
        is_arriving = is_arriving or pinned.is_arriving
    if None in parts:
        return FoundWords(is_arriving=is_arriving)
    title, *paragraphs = (part or "" for part in parts)
    text = "\n\n".join(filter(None, paragraphs))
    words = QuestionWords(" ".join(origin.charter.name.split()), " ".join(title.split()), "", text)
    fits = len(format_words(words).encode()) <= MAX_ATTACHMENT - _MAX_SHEET_BYTES
    return FoundWords(words if fits else None)


def find_due_words(service: CouncilSource, due: DueAnswer) -> FoundWords:
    """Return the words that an answer ballot has to carry, as its parent's log has them.

    Those of the parent's own question lack the sheet.
    """
    if due.choice not in CHOICES_IN_FAVOUR:
        return FoundWords()
    parent = service.councils[due.parent]
    source = parent.box.ballots[due.source]
    if read_tellers_answer(source) is None:
        return read_own_words(service, parent, source)
    return read_carried_words(service, source)
