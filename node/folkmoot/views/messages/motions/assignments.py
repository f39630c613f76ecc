"""Sentences about the members who carry out a decision, their deadline and their progress."""

from typing import Final

from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.messages.reader_context import Reader, join_names
from folkmoot.views.schemas.annotations import UndertakingAnswer

_PROGRESS_TEXTS: Final = {
    "going": gettext_noop("It is under way."),
    "stuck": gettext_noop("It is stuck."),
    "done": gettext_noop("It is done."),
}


def describe_assignment(answer: UndertakingAnswer | None, reader: Reader) -> str:
    """Say who carries out a decision, and its progress: `Tom will do this by 1 March. It is under way.`

    answer: None if no one has taken the task on.
    """
    language = reader.language
    if answer is None:
        return language.gettext("No one has taken this on yet.")
    names = join_names([person.name for person in answer.people], language) if answer.people else ""
    count = len(answer.people)
    is_done = answer.stands == "done"
    sentences = [] if answer.stands is None else [language.gettext(_PROGRESS_TEXTS[answer.stands])]
    if is_done and names:
        sentences = [language.gettext("Done by %(people)s.", people=names)]
    elif names and answer.by is not None:
        day = language.format_calendar_day(answer.by, reader.now)
        sentence = language.ngettext(
            "%(people)s will do this by %(day)s.", "%(people)s will do this by %(day)s.", count, people=names, day=day
        )
        sentences.insert(0, sentence)
    elif names:
        sentences.insert(
            0, language.ngettext("%(people)s is doing this.", "%(people)s are doing this.", count, people=names)
        )
    elif answer.by is not None and not is_done:
        day = language.format_calendar_day(answer.by, reader.now)
        sentences.insert(0, language.gettext("This is due by %(day)s, and no one has taken it on yet.", day=day))
    return " ".join([*sentences, *([review] if (review := describe_review(answer, reader)) else [])])


def describe_review(answer: UndertakingAnswer | None, reader: Reader) -> str:
    """Say on which day the council will reconsider a decision. Empty if no such day was set."""
    if answer is None or answer.again is None:
        return ""
    day = reader.language.format_calendar_day(answer.again, reader.now)
    return reader.language.gettext("We will look at this again on %(day)s.", day=day)
