"""A council's reviews of another council's texts.

It can ask questions, and send a text back for a second reading.
"""

from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Annotated, Any, Final

import msgspec

from ..codec import encode
from ..ids import Digest, digest
from .epoch_record import Bytes32

__all__ = ["MAX_QUESTIONS", "MAX_REVIEW_TEXT", "TextReview", "apply_review", "compute_question_id"]

MAX_REVIEW_TEXT: Final = 280
"""The highest number of characters in a question, an answer, or a reason for a second reading.

They stay in a signed record for ever.
"""
MAX_QUESTIONS: Final = 16
"""The highest number of a council's questions about one text that are stored. Any further ones are ignored."""
MAX_TEXTS: Final = 64
"""The highest number of texts for which a review is stored. If there are more, the oldest one is dropped."""
_ReviewText = Annotated[str, msgspec.Meta(min_length=1, max_length=MAX_REVIEW_TEXT)]


class _ReviewEffect(msgspec.Struct, frozen=True):
    """A reviewing council's decision to ask a question about its parent council's text, or to send the text back.

    parent, subject: the ids of the parent council and of the text.
    text: the question, or the reason for sending the text back.
    """

    parent: Bytes32
    subject: Bytes32
    text: _ReviewText


@dataclass(frozen=True, slots=True)
class TextReview:
    """The response of a reviewing council to a text that another council has adopted.

    questions: the questions that it asked about the text, in order.
    stay: its reason for sending the text back for a second reading, or an empty string if it did not.
    """

    questions: tuple[str, ...] = ()
    stay: str = ""


def compute_question_id(subject: bytes, question: str) -> Digest:
    """Return the hash that identifies a question which a reviewing council asked about another council's text.

    The answer refers to the question by this id.

    subject: the id of the text's version, or a charter's digest.
    question: the wording of the question.
    """
    return digest(encode([subject, question]))


def apply_review(
    before: Mapping[tuple[bytes, bytes], TextReview], effect: Mapping[str, Any]
) -> Mapping[tuple[bytes, bytes], TextReview]:
    """Return a council's reviews of its parent councils' texts, updated with one of its decisions.

    The result maps `(id of the parent council, id of the text)` to the review. Only a decision to ask a question about
    a text, or to send one back, changes it.

    before: the reviews before the decision.
    effect: the decision, as the council's signed record states it.
    """
    try:
        parsed = msgspec.convert(effect, _ReviewEffect, strict=True, builtin_types=(bytes,))
    except msgspec.ValidationError:
        return before
    key = (parsed.parent, parsed.subject)
    review = before.get(key, TextReview())
    if effect["kind"] == "stay":
        review = replace(review, stay=review.stay or parsed.text)
    elif parsed.text not in review.questions and len(review.questions) < MAX_QUESTIONS:
        review = replace(review, questions=(*review.questions, parsed.text))
    after = {**before, key: review}
    if len(after) > MAX_TEXTS:
        del after[next(iter(after))]
    return after
