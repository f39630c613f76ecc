"""API types for questions to which every member can add ideas."""

from typing import Literal

from folkmoot.views.schemas import CommentAnswer, FileAnswer
from folkmoot.views.schemas.annotations import FoldingAnswer
from folkmoot.views.schemas.base import Answer
from folkmoot.views.schemas.people import PersonAnswer
from folkmoot_protocol.council.operations.quick_questions import AnswerChoice

IdeaPlace = Literal["shown", "more", "surplus", "replaced", "erased", "copy"]


class IdeaMarks(Answer, frozen=True):
    """The members who rated one idea yes, OK or no, as three lists, and the reader's own rating."""

    yes: list[PersonAnswer]
    """The members who like the idea. This includes its author, until they say otherwise."""
    if_need_be: list[PersonAnswer]
    """The members for whom the idea is OK."""
    no: list[PersonAnswer]
    """The members who could not accept the idea."""
    mine: AnswerChoice | None
    """The reader's own answer to the idea. Null if there is none."""
    marked: int | None
    """The time at which the reader answered yes, no or OK to the idea. Null if they did not."""


class IdeaAnswer(Answer, frozen=True):
    """An idea that a member suggested in answer to a question, with its text, author, ratings and comments."""

    idea: str
    title: str | None
    """The idea itself. Null if it was erased, or has not arrived yet."""
    text: str | None
    text_erased: bool
    """True if its author has deleted what `text` said, perhaps after others said what they think of the idea."""
    files: list[FileAnswer]
    by: PersonAnswer
    time: int
    state: IdeaPlace
    """`shown`: one of those that everyone sees first. `more`: it takes part, too.
    `surplus`: its author has five others. `replaced`: its author wrote a newer one instead.
    `copy`: another idea says the same, and the answers count for that one.
    """
    made_from: list[str]
    """The ids of the earlier ideas from which this one was made."""
    replaced_by: list[str]
    marks: IdeaMarks
    """The members' answers to the idea.

    Empty if the idea does not take part, for example because its author replaced it.
    """
    only: int
    """The number of people who like this idea and none of the others that are shown."""
    comments: list[CommentAnswer]
    folding: FoldingAnswer | None
    """The members' opinions on hiding its text; null if no one gave one."""


class IdeaQuestionAnswer(Answer, frozen=True):
    """A brainstorming question, with its deadline, the members' ranked ideas, and who has not answered yet.

    Every member can add ideas and rate them. The question decides nothing.
    """

    ask: str
    title: str | None
    text: str | None
    files: list[FileAnswer]
    by: PersonAnswer
    time: int
    until: int
    """The time at which the question ends, or at which its author ended it early."""
    grew_from: str | None
    """The id of the operation, such as another question, from which this question resulted. Null if there is none."""
    back: bool
    """True if the author has withdrawn the question, or erased its title."""
    over: bool
    """True if the question's time is over. New ideas and answers still count."""
    ideas: list[IdeaAnswer]
    """The ideas that take part, in the order of the page: first those that everyone sees, and then the others."""
    others: list[IdeaAnswer]
    """The ideas that do not take part, because their authors replaced them or have five others."""
    unchanged: IdeaMarks
    """The members' answers to leaving everything as it is."""
    to_mark: list[str]
    """Up to twelve ideas that the reader has not answered (yes, OK or no), in an order of the reader's own."""
    people: int
    """The number of people who are asked to answer, without those who are away and have not answered."""
    missing: list[PersonAnswer]
    """The people who have neither added an idea nor said what they think of one."""
    late: list[PersonAnswer]
    """The people who said what they think of ideas after the end. Their answers count, since a phone may have had no
    connection.
    """
    enough: bool
    """True if half of the people who are asked have answered, or if the question's time is over."""
    waits: bool
    """True if the reader is still asked to answer."""
