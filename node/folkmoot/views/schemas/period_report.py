"""The report on the decisions of a period, with what a council and its delegate answered to each."""

from typing import Literal

import msgspec

from folkmoot.views.schemas.answer_totals import Measure, OptionTotal
from folkmoot.views.schemas.base import Answer
from folkmoot.views.schemas.head_counts import HeadCounts
from folkmoot.views.schemas.leads import SupportedAnswer
from folkmoot.views.schemas.news import DecidedAnswer
from folkmoot.views.schemas.posts import PostAnswer, PostResult


class DelegateStep(Answer, frozen=True):
    """A delegate's vote on a question, or their agreement to it without a vote."""

    name: str
    """The delegate's name."""
    commune: str | None
    """The name of the council that they represented; null for the one whose report this is."""
    time: int
    """The time at which they signed, by their own clock."""
    choice: str | None = None
    """The vote, in words; null for an agreement."""
    reason: str | None = None
    """The reason that they gave with the vote, or null."""
    differs: bool = False
    """True if the vote is not the one that counted for their council."""
    voted_first: bool = False
    """True if an instruction that overruled the vote arrived after it. Only set in the report of their own council."""
    decided_later: bool = False
    """True if that instruction was also decided after the vote."""


class OwnPart(Answer, frozen=True):
    """What a council answered in one ballot above it. It names no member."""

    answer: str | None
    """The answer that counted there, in words; null if none did, if the vote was shared, or if that is unknown."""
    source: Literal["decision", "lead", "shared", "delegate", "none"] | None
    """Whose answer that was, as in `HeadRow`. Null if that ballot is not here, or did not ask this council."""
    votes: list[DecidedAnswer]
    """The council's own votes on what to answer."""
    answers: list[SupportedAnswer]
    """The answers that members gave without a vote, the best supported first."""
    people: int
    """The number of members who had a vote at the end."""
    is_earlier: bool = False
    """True if the ballot was the delegates' vote before the communes were asked."""
    measure: Measure | None = None
    """What the totals in `options` are, as in `AnswerTotals`; null without any."""
    options: list[OptionTotal] = msgspec.field(default_factory=list)
    """In a vote among options, what `answers` add up to for each. The highest total comes first."""


class ReportEntry(Answer, frozen=True):
    """A decision in a report, a question that ended without one, or a member council's departure (kind `carried`)."""

    decision: DecidedAnswer
    """The outcome and its time."""
    wording: list[str | None] = msgspec.field(default_factory=list)
    """The whole question and the texts that it is about. Null stands for one that was deleted, or is not here."""
    options: list[str] = msgspec.field(default_factory=list)
    """The options of a vote."""
    costs: list[int] = msgspec.field(default_factory=list)
    """The cost of each option, if the vote shared out a budget."""
    budget: int | None = None
    """The money that the vote shared out, or null."""
    left: int | None = None
    """What the vote left of that money, or null."""
    ballot: str | None = None
    """The id of the ballot; null without one. It is the same in a commune's report and in its federation's."""
    asked: int | None = None
    """The time at which the ballot was opened; null without one."""
    heads: HeadCounts | None = None
    """For a federation's ballot, each commune's answer and the members behind it; otherwise null."""
    counted_in: str | None = None
    """The name of the council that `heads` is about, if it only passed the question on; otherwise null."""
    ours: list[OwnPart] = msgspec.field(default_factory=list)
    """For a question from above, this council's part in each ballot, the oldest first."""
    delegates: list[DelegateStep] = msgspec.field(default_factory=list)
    """What this council's delegates signed, the oldest first. For a federation's own question, all delegates."""
    seal: str | None = None
    """The seal with which to check the decision; null if the deciding council's log is not here."""
    late_end: int | None = None
    """As in `ResultLine`, for the ballot that decided."""
    post_result: PostResult | None = None
    """For an election to a federation's post, what it did to that post; otherwise null."""


class PeriodReport(Answer, frozen=True):
    """The decisions of a period, with those of the councils above."""

    council_name: str
    """The name of the council whose report this is."""
    time: int
    """The time at which the report was made."""
    entries: list[ReportEntry]
    """The decisions, the oldest first."""
    max_reported: int | None
    """If the log of a council above is not here, how many of its latest results can be known; otherwise null."""
    unreadable: int
    """The number of decisions that could not be read, and are missing."""
    posts: list[PostAnswer] = msgspec.field(default_factory=list)
    """As in `CouncilAnswer`, but at the end of the period."""
