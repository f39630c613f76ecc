"""Decisions in a review, in which one council examines the texts that its parent council has adopted.

The reviewer asks a question or sends a text back, and the parent council answers.
"""

from typing import Annotated

import msgspec

from ...light_client.reviews import MAX_REVIEW_TEXT
from .base import Body, Bytes32

__all__ = ["Answer", "Ask", "Stay"]

Words = Annotated[str, msgspec.Meta(min_length=1, max_length=MAX_REVIEW_TEXT)]


class Ask(Body, frozen=True, tag="ask", tag_field="kind"):
    """A reviewing council's decision to ask its parent council about a text that the parent has adopted.

    The question is asked before the text comes into force.

    parent: the id of the parent council.
    subject: the id of the text's version, or a charter's digest.
    text: the question.
    """

    parent: Bytes32
    subject: Bytes32
    text: Words


class Stay(Body, frozen=True, tag="stay", tag_field="kind"):
    """A reviewing council's decision to send back a text that its parent council has adopted, for another vote there.

    parent: the id of the parent council.
    subject: the id of the text's version, or a charter's digest.
    text: the reason.
    """

    parent: Bytes32
    subject: Bytes32
    text: Words


class Answer(Body, frozen=True, tag="answer", tag_field="kind"):
    """A council's decision to answer a question that its reviewer (another council) asked about one of its texts.

    subject: the id of the text's version, or a charter's digest.
    question: the question's id.
    text: the answer.
    """

    subject: Bytes32
    question: Bytes32
    text: Words
