"""The bodies (fields) of operations about quick questions: the question, the members' responses, and its end."""

from typing import Annotated, Final, Literal

import msgspec

from .base import Body, Bytes32, Index, Time

__all__ = ["QUICK_BODIES", "QUICK_KINDS", "AnswerChoice", "QuickAsk", "QuickEnd", "QuickSay"]

_MAX_ANSWERS: Final = 20
"""The highest number of answers that a question can offer."""

AnswerChoice = Literal["yes", "if need be", "no"]


class QuickAsk(Body, frozen=True):
    """`quick.ask`: a question with a deadline. Without answers it is a yes-or-no question.

    days: whether each answer is a day, `2027-03-01` or `2027-03-01 19:00`.
    several: whether members respond to every answer, as they do for days. Otherwise each chooses one.
    """

    title: Index
    until: Time
    answers: Annotated[
        list[Annotated[str, msgspec.Meta(min_length=1, max_length=100)]], msgspec.Meta(max_length=_MAX_ANSWERS)
    ] = msgspec.field(default_factory=list)
    days: bool = False
    several: bool = False


class QuickSay(Body, frozen=True):
    """`quick.say`: a member's responses to a quick question.

    ask: the id of the question.
    says: `[position of an answer, response]` pairs, where a response is `yes`, `if need be` or `no`. For example,
        `[[0, "no"], [2, "yes"]]` rejects the first of the offered answers and accepts the third. In a yes-or-no
        question the position is 0.
    """

    ask: Bytes32
    says: Annotated[
        list[tuple[Annotated[int, msgspec.Meta(ge=0, lt=_MAX_ANSWERS)], AnswerChoice]],
        msgspec.Meta(min_length=1, max_length=_MAX_ANSWERS),
    ]


class QuickEnd(Body, frozen=True):
    """`quick.end`: the author of an informal poll (quick question) closes it.

    ask: the id of the question.
    back: whether the author also withdraws it, so that no one is shown the responses.
    """

    ask: Bytes32
    back: bool = False


QUICK_KINDS: Final[dict[str, type[Body]]] = {"quick.ask": QuickAsk, "quick.say": QuickSay, "quick.end": QuickEnd}

QUICK_BODIES: Final = (QuickAsk, QuickSay, QuickEnd)
