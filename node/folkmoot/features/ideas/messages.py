"""Sentences about idea questions, to which every member can add ideas: how people like each idea, and the result."""

from typing import Final

from folkmoot.features.ideas.schemas import IdeaAnswer, IdeaMarks, IdeaQuestionAnswer
from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages import hooks
from folkmoot.views.messages.hooks import OperationTexts
from folkmoot.views.messages.reader_context import Reader


def is_readable(idea: IdeaAnswer) -> bool:
    """Return whether other pages can quote an idea: its text has arrived, and is not hidden.

    If more people like an idea than want it hidden, it is quoted. Otherwise, a single person could keep the best idea
    out of a vote.
    """
    if idea.title is None or idea.folding is None or not idea.folding.folded:
        return bool(idea.title)
    author = idea.by.membership
    hide_votes = sum(vote.hidden and vote.member.membership != author for vote in idea.folding.words)
    return sum(member.membership != author for member in idea.marks.yes) > hide_votes


def describe_marks(marks: IdeaMarks, reader: Reader) -> str:
    """Describe what people think of an idea, in the words on the buttons: `4 yes · 3 OK · 1 no`."""
    language = reader.language
    return language.gettext(
        "%(yes)s yes · %(ok)s OK · %(no)s no",
        yes=language.number(len(marks.yes)),
        ok=language.number(len(marks.if_need_be)),
        no=language.number(len(marks.no)),
    )


def describe_result(question: IdeaQuestionAnswer, reader: Reader) -> str:
    """Describe the best-ranked idea for a question, with its ratings: `Picnic: 4 yes · 3 OK · 1 no`.

    Ideas that are hidden or have not arrived are skipped. If no idea is left, describe the number of ideas instead.
    """
    best = next(filter(is_readable, question.ideas), None)
    if best is None:
        return describe_number(len(question.ideas), reader.language)
    return f"{collapse_spaces(best.title or '')}: {describe_marks(best.marks, reader)}"


def describe_number(count: int, language: Language) -> str:
    """Describe how many ideas members have added to a question."""
    if not count:
        return language.gettext("No ideas yet")
    return language.ngettext("%(number)s idea", "%(number)s ideas", count, number=language.number(count))


SIGNED: Final = hooks.operation_texts.provide({
    "topic.ask": OperationTexts("asked for everyone's ideas", gettext_noop("You asked for everyone’s ideas")),
    "topic.end": OperationTexts("ended a question", gettext_noop("You ended a question")),
    "topic.hide": OperationTexts("said whether an idea should be hidden", gettext_noop("You said whether an idea should be hidden")),
    "topic.idea": OperationTexts("added an idea", gettext_noop("You added an idea")),
    "topic.mark": OperationTexts("said what they think of some ideas", gettext_noop("You said what you think of some ideas")),
})  # fmt: skip
