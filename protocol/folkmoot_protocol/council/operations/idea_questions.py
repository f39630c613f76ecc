"""The bodies (fields) of operations about idea questions, with which a council collects ideas without deciding.

One member asks a question, the others suggest and rate ideas, and the asker ends it.
"""

from typing import Annotated, Final

import msgspec

from .base import Body, Bytes32, Index, Time
from .quick_questions import AnswerChoice

__all__ = ["MAX_SOURCES", "TOPIC_BODIES", "TOPIC_KINDS", "TopicAsk", "TopicEnd", "TopicHide", "TopicIdea", "TopicMark"]

MAX_SOURCES: Final = 8
"""The highest number of earlier ideas that one idea can name as its sources."""
_MAX_MARKS: Final = 20

Files = Annotated[list[Index], msgspec.Meta(max_length=16)]


class TopicAsk(Body, frozen=True):
    """`topic.ask`: a question with a deadline, to which every member can add ideas.

    origin: the id of an operation that prompted the question. In the log this field is called `from`, which is a Python
        keyword.
    """

    title: Index
    until: Time
    text: Index | None = None
    files: Files | None = None
    origin: Bytes32 | None = msgspec.field(default=None, name="from")


class TopicIdea(Body, frozen=True):
    """`topic.idea`: a member suggests an idea as an answer to an open question.

    ask: the id of the question.
    sources: the sorted ids of earlier ideas on which the new one is based. It replaces any of them that the same member
        wrote. In the log this field is called `from`.
    """

    ask: Bytes32
    title: Index
    text: Index | None = None
    files: Files | None = None
    sources: Annotated[list[Bytes32], msgspec.Meta(min_length=1, max_length=MAX_SOURCES)] | None = msgspec.field(
        default=None, name="from"
    )


class TopicMark(Body, frozen=True):
    """`topic.mark`: a member says which of the ideas suggested for a question she could accept.

    ask: the id of the question.
    marks: `[idea id, answer]` pairs, sorted by id, where an answer is `yes`, `if need be` or `no`. The question's own
        id, in place of an idea's, stands for leaving everything as it is.
    """

    ask: Bytes32
    marks: Annotated[list[tuple[Bytes32, AnswerChoice]], msgspec.Meta(min_length=1, max_length=_MAX_MARKS)]


class TopicEnd(Body, frozen=True):
    """`topic.end`: the member who asked a question to collect ideas closes it.

    ask: the id of the question.
    back: True if she withdraws the question instead.
    """

    ask: Bytes32
    back: bool = False


class TopicHide(Body, frozen=True):
    """`topic.hide`: a member asks for the text of a suggested idea to be hidden, or to be shown again.

    on: the id of the idea.
    reason: the index of the attachment with her reason, which is public.
    """

    on: Bytes32
    hidden: bool
    reason: Index | None = None


TOPIC_KINDS: Final[dict[str, type[Body]]] = {
    "topic.ask": TopicAsk,
    "topic.idea": TopicIdea,
    "topic.mark": TopicMark,
    "topic.end": TopicEnd,
    "topic.hide": TopicHide,
}

TOPIC_BODIES: Final = (TopicAsk, TopicIdea, TopicMark, TopicEnd, TopicHide)
