"""The API's answers about reviews: texts that another council reviews, as the charter requires."""

from typing import Literal

from folkmoot.views.schemas.base import Answer


class ReviewQuestion(Answer, frozen=True):
    """A question that a reviewing council asks about another council's proposal or new charter, with the answer.

    While the question is open, that text cannot come into force.
    """

    question: str
    """The question's id, 64 hex digits, to which the answer refers."""
    text: str
    """The question."""
    state: Literal["coming", "open", "answered", "void"]
    """`coming`: the question has not reached the council that has to answer it yet.

    `void`: it delays nothing, because it came too late or exceeds the number that the charter allows.
    """
    answer: str | None
    """The answer; null if there is none yet."""
    epoch: int | None
    """The number of the council's signed state (epoch) in which the question was answered; null if it was not."""


class SecondReading(Answer, frozen=True):
    """A repeated vote of the member councils on a text, after the council that reviews the text has sent it back.

    Their earlier votes on it do not count any more.
    """

    why: str | None
    """The reviewing council's reason; null if that council has left since."""
    epoch: int | None
    """The number of the council's signed state (epoch) in which the text was sent back.

    Null while that has not taken effect.
    """
    ballot: str | None
    """The ballot in which the member councils are asked again; null until there is one."""
    until: int | None
    """The time at which the ballot in `ballot` ends."""


class ReviewAnswer(Answer, frozen=True):
    """The status of a proposal or a new charter that a second council reviews before it comes into force.

    The reviewing council has no vote on it, but can delay it: with questions that have to be answered, and by sending
    it back once for another vote.
    """

    council: str
    """The id of the council that the text belongs to."""
    council_name: str
    """The name of the council that the text belongs to."""
    reviewer: str
    """The id of the council that reviews the text."""
    reviewer_name: str
    """The name of the council that reviews the text, as the charter requires."""
    subject: str
    """The text that is reviewed: the id of a proposal's version, or a charter's digest."""
    proposal: str | None
    """The proposal with this text; null for a charter."""
    words: str
    """The name of the text: `version 2 of 'Heat the workshop'`, or `the new charter`."""
    state: Literal["proposed", "waiting", "returned", "endorsed", "in force"]
    """`waiting`: the member councils have to agree to it. `returned`: they did not.

    `endorsed`: they did, but questions of the reviewing council are still unanswered.
    """
    questions: list[ReviewQuestion]
    """The reviewing council's questions, with their answers."""
    most: int
    """The number of questions that the charter allows about one text. Further ones delay nothing."""
    time: int
    """The minimum time that the member councils have to answer when they are asked again, in seconds."""
    again: SecondReading | None
    """The second reading of the text; null if it was not sent back. That can happen only once."""
