"""The API's response types for a council's meetings: time and place, who is coming, the agenda and the minutes."""

from typing import Literal

from folkmoot.views.schemas.annotations import FoldingAnswer
from folkmoot.views.schemas.base import Answer
from folkmoot.views.schemas.news import DecidedAnswer
from folkmoot.views.schemas.people import PersonAnswer

Sort = Literal["vote", "join", "motion", "text", "again", "point"]


class MeetingLine(Answer, frozen=True):
    """A meeting's summary for lists: its time and place, who called it, and whether it is upcoming, running or over."""

    meeting: str
    at: int
    """The time at which the meeting begins."""
    where: str | None
    """The place, or the name of the meeting."""
    by: PersonAnswer
    """The member who called the meeting, or who last moved it."""
    called: int
    """The time at which someone first called the meeting."""
    stage: Literal["called", "on", "held", "off", "missed"]
    """The state of the meeting.

    `called`: it is still to come; `on`: it is in progress; `held`: it is over; `off`: it was cancelled; `missed`: its
    time has passed, and no one started it.
    """
    begun: int | None
    ended: int | None


class RepliesAnswer(Answer, frozen=True):
    """The members who will attend a meeting in person or from home, who have declined, and who have not replied.

    The member who called it counts as coming by default.
    """

    yes: list[PersonAnswer]
    from_home: list[PersonAnswer]
    no: list[PersonAnswer]
    missing: list[PersonAnswer]
    """The members who have not said whether they come. No one waits for members who are away."""
    needed: int
    """The number of members who have to agree to a proposal, so that it can be decided at the meeting."""


class PointAnswer(Answer, frozen=True):
    """An item on a meeting's agenda, such as an open ballot or proposal, with its title, status and page."""

    id: str
    """The id of what is discussed: a ballot, a request to join, a motion, a proposal, or a `meet.point` operation."""
    sort: Sort
    title: str
    words: str
    """The present state of the point, as a sentence."""
    page: str
    """The path of the page about the point, below the council's address. Empty for a point that a member added."""
    about: str
    """The id to which notes about the point refer: for a proposal the version that members are asked about,
    otherwise the same as `id`.
    """
    by: PersonAnswer | None = None
    """The member who added the point."""
    agree: int | None = None
    """The number of members who agree, if members decide it by agreeing."""
    needed: int | None = None
    author: PersonAnswer | None = None
    """For a proposal, the author of the version `about`."""
    closed: bool = False
    """True if the point was decided or withdrawn during the meeting. It stays, so that all keep their numbers."""


class NoteAnswer(Answer, frozen=True):
    """A note that a member wrote for the minutes of a meeting, with its text, author and time."""

    note: str
    text: str | None
    """The text of the note. Null if it was erased, or has not arrived yet."""
    erased: bool
    by: PersonAnswer
    time: int
    folding: FoldingAnswer | None = None


class TopicAnswer(Answer, frozen=True):
    """One topic in a meeting's minutes, with the notes that were taken on it."""

    about: str | None
    """The id to which the notes (operations `meet.note`) refer. Null for notes about nothing in particular."""
    title: str | None
    """The title that the subject had at that time. Null if there is none."""
    notes: list[NoteAnswer]


class HoldAnswer(Answer, frozen=True):
    """The time of a meeting and the number of people there, as one member recorded them.

    room, elsewhere: how many people were in the room, and how many took part from elsewhere. Null if no one counted.
    """

    held: str
    by: PersonAnswer
    begun: int
    ended: int
    room: int | None
    elsewhere: int | None


class AttestAnswer(Answer, frozen=True):
    """A participant who has confirmed a meeting's minutes as correct, and whether they have changed since."""

    who: PersonAnswer
    since: bool
    """True if a note, a decision, its assignment or the place was added or changed after their confirmation."""


class MinutesAnswer(Answer, frozen=True):
    """The minutes of a meeting: its times and attendance, decisions, notes by topic, and who has confirmed them.

    The decisions are taken from the council's log.
    """

    begun: int
    ended: int | None
    held: HoldAnswer | None
    """When the meeting took place, and how many people were there. Null until someone has recorded when it ended."""
    roll: int
    """The number of members that the council had at the time of the meeting."""
    decided: list[DecidedAnswer]
    """The decisions during the meeting, in order."""
    topics: list[TopicAnswer]
    attests: list[AttestAnswer]
    others: list[HoldAnswer]
    """Other records of when the meeting took place.

    Members say which record is correct with the operation `meet.attest`, by which they confirm the minutes.
    """
    saw: str
    """The digest of the current notes as hex.

    A member's confirmation of the minutes (`meet.attest`) refers to it.
    """


class MeetingAnswer(Answer, frozen=True):
    """A meeting with its agenda and its minutes."""

    line: MeetingLine
    points: list[PointAnswer]
    """The agenda, if the meeting is to come or in progress.

    It is created automatically from what is waiting for an answer.
    """
    minutes: MinutesAnswer | None = None
    """The minutes. Left out until the meeting has begun."""
    replies: RepliesAnswer | None = None
    """Who takes part in the meeting. Left out once it has begun."""
