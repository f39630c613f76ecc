"""How the members' answers to a question from above stand, under rules in which a lead or a tally counts."""

from typing import Any, Literal

from folkmoot.views.schemas.base import Answer

TallyState = Literal["open", "due", "short", "recorded", "decided", "none"]
OwnPart = Literal["given", "counted", "earlier", "left out", "none", "members"]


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


class TallyStanding(Answer, frozen=True):
    """Where a tally stands, which shares a council's vote above equally among its members' lists. It is no decision."""

    state: TallyState
    """`open`: before `closing`. After it, `due`: the tellers have yet to record the lists; `short`: there are too few,
    and later ones still count; `recorded`: a commune takes no more. `decided`: a decision takes its place. `none`:
    voting ended without one."""
    parents: list[str]
    """The federations for which an answer is signed. There is one for each way to the ballot."""
    closing: int
    """When the tellers count the lists (ms), which is up to a day before the ballot's deadline."""
    deadline: int | None
    """By when to answer (ms): `closing`, or later while there are too few; null once no answer is taken."""
    minimum: int
    """How many members have to give a list."""
    answers: int
    """How many members give one, or have one in the recorded tally."""
    is_over: bool
    """True once the ballot takes no more votes."""
    of_seats: bool
    """True in a middle tier. It adds up its member councils again whenever one of them changes."""
    own: OwnPart | None
    """The list of the member who was asked about: `given` or `none`, and once recorded `counted`, `left out`, `none`,
    or `earlier` if she has changed it since. In a middle tier, `members` if the council that she represents has
    answered, and else null. Null also without a member."""
    terms: str = ""
    """What an answer does, and who reads it, in sentences. Empty once no answer is taken, or after a decision."""
    summary: str = ""
    """The state with its numbers, in sentences. Empty after a decision."""
    own_words: str = ""
    """A sentence to follow `summary`, on whether that member's list is in the recorded tally; otherwise empty."""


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
    """True if a lead or a tally is the commune's vote in this ballot, or was at its end. False after a decision."""
    summary: str = ""
    """The lead or the tally with its numbers, or why there is none, in sentences. Empty unless `counts`."""
    tally: TallyStanding | None = None
    """Null unless the vote can be shared among the members' lists. Then there is no `lead` while voting goes on, and
    `minimum` and `deadline` are the tally's."""
