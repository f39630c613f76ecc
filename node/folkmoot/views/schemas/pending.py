"""The JSON that the API returns for a member's to-do list, such as ballots to vote in and tasks to do."""

from typing import Literal

import msgspec

from folkmoot.views.schemas.base import Answer
from folkmoot.views.schemas.leads import LeadNotice
from folkmoot.views.schemas.people import PersonAnswer

Section = Literal["waiting", "news", "day"]


class TurnAnswer(Answer, frozen=True):
    """An item on a member's to-do list, such as a ballot to vote in, a question to answer or a task to do."""

    kind: str
    """The kind of what the member is asked, such as `vote`."""
    urgency: int
    """The place in the list of everything that the member is asked; 1 comes first.

    1: someone's keys. 2: votes that end within a day. 3: what changed after the member answered. 4: questions from
    parent councils. 5: other votes, requests to join, other motions. 6: what the member took on, decisions to look at
    again, hours and money. 7: hidden comments, and new proposals.
    """
    council: str
    """The id of the council in which the member answers."""
    council_name: str
    id: str
    """The id of the ballot, proposal, motion or request; the name of a question; or the key of a new phone."""
    title: str | None
    """The title of a vote or a proposal."""
    words: str
    """The change that a motion would make, or the question that is asked, in words.

    For a vote, the former delegates who voted before this one. For a text, the member's comment on the previous
    version.
    """
    who: PersonAnswer | None
    """The person who asks for something or proposes it; for `keys`, the owner of the keys."""
    time: int
    until: int | None
    """The time at which a vote ends."""
    agree: int | None
    """The number of members who agree to a motion."""
    needed: int | None
    """The number of members who have to agree."""
    how: str | None
    """The format in which a voter types an answer."""
    idle: bool = False
    """True if enough members agree, but one more signature is needed, from anyone."""
    says: str = ""
    """What the member is asked to do, in English, with placeholders for `name`, `until` and `words`."""
    can: list[str] = msgspec.field(default_factory=list)
    """The possible actions, the most likely one first."""
    page: str = ""
    """The page on which members answer, relative to the address of the council's pages."""
    command: str = ""
    """The command with which members answer in a terminal."""
    section: Section = "waiting"
    """The section of the council's first page that shows it.

    `waiting`: an answer is missing. `news`: it only informs. `day`: it takes place today.
    """
    warning: str = ""
    """For a vote that would undo a decision, the sentence that says so."""
    lead: LeadNotice | None = None
    """For a question from above, the answer that is the commune's vote unless others object."""
    latest_end: int | None = None
    """For a vote, when answers stop counting even if its only teller has not closed it at `until`."""
    version: str | None = None
    """The id of the version of a text to which the member is asked to agree; null for anything else."""

    def is_past_deadline(self, now: int) -> bool:
        """Return whether it is a vote in overtime. Members can still answer, but get no reminders."""
        return self.latest_end is not None and self.until is not None and self.until <= now
