"""The words of a question, which answer ballots carry to the nodes that lack the log of the council that asks.

Only the ballot on the answer in favour has them, as its text. They are a teller's claim, which the other tellers of its
council have compared with the tier above.
"""

from typing import Final, NamedTuple

from folkmoot.engine.councils.passed_questions import DueAnswer, read_tellers_answer
from folkmoot.engine.councils.relayed_words import load_text, read_original
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.support.white_space import collapse_spaces
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot

CHOICES_IN_FAVOUR: Final = ("yes", "agree")
MAX_CARRIED_BYTES: Final = 32_768
"""How much of a title or text is carried. It uses the storage of every teller below, and any delegate above can ask."""
OMISSION_MARK: Final = " […]"
"""Ends a title or text that was cut, or that lacks an annex: a version that the question pins and does not adopt."""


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

    @property
    def is_incomplete(self) -> bool:
        """Whether the title or the text was cut, or an annex is left out."""
        return self.title.endswith(OMISSION_MARK) or self.text.endswith(OMISSION_MARK)


class FoundWords(NamedTuple):
    """What a node has of a question.

    words: None if a part other than an annex was erased or is missing.
    is_arriving: whether a part has yet to be fetched.
    """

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
    """Return the words of a question from the log of the council that asks, at full length and without the sheet."""
    body = question.body
    indexes = [body.title] if body.text is None else [body.title, body.text]
    loaded = [load_text(service, origin.id, question.id, index) for index in indexes]
    parts = [text for text, _ in loaded]
    is_arriving = any(is_missing for _, is_missing in loaded)
    if question.adopts is not None:
        adopted = read_original(service, origin, question.adopts)
        parts += [adopted.title, adopted.text]
        is_arriving = is_arriving or adopted.is_arriving
    if None in parts:
        return FoundWords(is_arriving=is_arriving)
    annexes = [read_original(service, origin, one) for one in dict.fromkeys(body.pins) if one != question.adopts]
    annex_parts = [part for one in annexes for part in (one.title, one.text)]
    is_arriving = any(one.is_arriving for one in annexes)
    if not is_arriving:  # Tellers that lack different annexes still have to agree on the words.
        parts += annex_parts
    title, *paragraphs = (part or "" for part in parts)
    text = "\n\n".join(filter(None, paragraphs))
    if None in annex_parts:
        text += OMISSION_MARK
    words = QuestionWords(collapse_spaces(origin.charter.name), collapse_spaces(title), "", text)
    return FoundWords(words, is_arriving)


def shorten_text(text: str) -> str:
    """Return a text that fits `MAX_CARRIED_BYTES`, or else the whole characters that fit, and the mark."""
    data = text.encode()
    if len(data) <= MAX_CARRIED_BYTES:
        return text
    return data[:MAX_CARRIED_BYTES].decode(errors="ignore") + OMISSION_MARK


def can_gain_words(service: CouncilSource, ballot: Ballot) -> bool:
    """Return whether an answer ballot has no text, or one that lacks an annex and has room for it."""
    if ballot.body.text is None:
        return True
    words = read_carried_words(service, ballot).words
    return words is not None and words.text.endswith(OMISSION_MARK) and len(words.text.encode()) <= MAX_CARRIED_BYTES


def adds_words(service: CouncilSource, words: QuestionWords | None, ballot: Ballot) -> bool:
    """Return whether `words` have something that an answer ballot lacks, and so justify another."""
    if words is None or not can_gain_words(service, ballot):
        return False
    carried = read_carried_words(service, ballot).words
    return carried is None or len(words.text) > len(carried.text)


def find_due_words(service: CouncilSource, due: DueAnswer) -> FoundWords:
    """Return the words that an answer ballot has to carry, as its parent's log has them.

    Those of the parent's own question lack the sheet.
    """
    if due.choice not in CHOICES_IN_FAVOUR:
        return FoundWords()
    parent = service.councils[due.parent]
    source = parent.ballot_box.ballots[due.source]
    if read_tellers_answer(source) is not None:
        return read_carried_words(service, source)
    found = read_own_words(service, parent, source)
    if (words := found.words) is None:
        return found
    return found._replace(words=words._replace(title=shorten_text(words.title), text=shorten_text(words.text)))
