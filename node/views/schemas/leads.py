"""How the members' answers to a question from above stand, under rules in which the leading answer counts."""

from typing import Any

from node.views.schemas.base import Answer


class SupportedAnswer(Answer, frozen=True):
    """One answer to a question from above, and how many members give it."""

    choice: Any
    """The answer as it is signed. Null if it is no valid answer to the question."""
    words: str
    """The same for people to read."""
    count: int
    """How many members give it."""


class LeadNotice(Answer, frozen=True):
    """The recorded lead on a question that a member has yet to answer."""

    answer: SupportedAnswer
    """The leading answer."""
    sides: int | None
    """How many take a side; null if only the recorded supporters of `answer` are known."""


class AnswerStanding(Answer, frozen=True):
    """How a commune's answers to one question stand. A lead is no decision: later answers can change it."""

    decision: str | None
    """How the commune has decided to vote, in words; null if it has not."""
    lead: SupportedAnswer | None
    """The leading answer that the tellers have recorded. Once voting is over, the one that the ballot received."""
    lead_sides: int | None
    """How many took a side where `lead` has its count; null if only its recorded supporters are known."""
    answers: list[SupportedAnswer]
    """The answers that stand, recorded or not, the best supported first."""
    sides: int
    """How many take a side: those who do not abstain, and those who voted against the best supported answer."""
    is_waiting: bool
    """True if newer answers change the lead, or make a decision, once the tellers have recorded them."""
    minimum: int
    """How many have to give the same answer before it leads."""
    threshold: str | None
    """The share of `sides` that a lead needs, such as `at least 2/3`; null if more than half is enough."""
    deadline: int | None
    """By when to answer (ms), which leaves some minutes for recording; null once voting is over."""
    counts: bool
    """True if a lead is the commune's vote in this ballot, or was when voting ended. False after a decision."""
    summary: str = ""
    """The lead with its numbers, or why there is none, in sentences. Empty unless `counts`."""
