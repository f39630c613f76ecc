"""The bodies (fields) of operations about surveys.

In a survey, a council asks the people in its member councils what they think of some statements. Each member council
replies with its totals, signed by its tellers.
"""

from typing import Annotated, Final

import msgspec

from .base import Body, Bytes32, Index, Time

__all__ = ["SURVEY_BODIES", "SURVEY_KINDS", "SurveyAsk", "SurveyEnd", "SurveySum"]


class SurveyAsk(Body, frozen=True):
    """`survey.ask`: starts a survey, which asks the people in all member councils what they think of some statements.

    title, text: the indices of the attachments with the title and the description.
    until: the deadline, ms.
    """

    title: Index
    statements: Annotated[
        list[Annotated[str, msgspec.Meta(min_length=1, max_length=200)]], msgspec.Meta(min_length=2, max_length=12)
    ]
    until: Time
    text: Index | None = None


class SurveyEnd(Body, frozen=True):
    """`survey.end`: the member who started a survey ends it.

    ask: the id of the survey.
    back: whether she withdraws the survey, instead of only closing it.
    """

    ask: Bytes32
    back: bool = False


class SurveySum(Body, frozen=True):
    """`survey.sum`: the totals of a member council's answers to a survey, with a proof that readers verify.

    The fields from `founding` on are indices into the operation's contents.

    ask, seat: the id of the survey, and that council's membership in this one.
    founding, epochs: that council's founding operation and epochs, which show who its tellers are.
    record, signatures: the result of the ballot in which its members answered, and the tellers' signatures of it.
    opening: the operation that opened that ballot.
    """

    ask: Bytes32
    seat: Bytes32
    founding: Index
    epochs: Index
    record: Index
    signatures: Index
    opening: Index


SURVEY_KINDS: Final[dict[str, type[Body]]] = {"survey.ask": SurveyAsk, "survey.end": SurveyEnd, "survey.sum": SurveySum}

SURVEY_BODIES: Final = (SurveyAsk, SurveyEnd, SurveySum)
