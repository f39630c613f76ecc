"""Word a federation's items so that no member of a commune takes "we" for her own council.

Sentences about votes, proposals and motions are written for a council of people. Each one that says who agrees or has
decided has a counterpart here, which speaks of the delegates.
"""

from copy import copy
from dataclasses import replace
from typing import Final

from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.views.messages.reader_context import ONE_MORE_YES, Reader, StatusText

DELEGATE_TEXTS: Final = {
    "We are voting on this text %(until)s.": gettext_noop("The delegates are voting on this text %(until)s."),
    "We voted on this text, and too few of us were in favour.": gettext_noop("The delegates voted on this text, and too few were in favour."),
    "We decided this": gettext_noop("The delegates decided this"),
    "We decided this %(day)s, in a vote.": gettext_noop("The delegates decided this %(day)s, in a vote."),
    "We decided this %(day)s: %(yes)s of us agreed.": gettext_noop("The delegates decided this %(day)s, with %(yes)s in favour."),
    "Decided %(day)s: %(agreed)s of us agreed.": gettext_noop("The delegates decided this %(day)s, with %(agreed)s in favour."),
    "Decided: %(yes)s of us agreed.": gettext_noop("The delegates decided this, with %(yes)s in favour."),
    "We decided this %(day)s. It is not in force yet. Councils that agree: %(endorsed)s of the %(needed)s needed.": gettext_noop("The delegates decided this %(day)s. It is not in force yet. Councils that agree: %(endorsed)s of the %(needed)s needed."),
    "We decided this, but it is not in force: too few of our communes agreed.": gettext_noop("The delegates decided this, but it is not in force: too few of the communes agreed."),
    "This is decided here, and comes into force once enough of our communes agree.": gettext_noop("The delegates decided this. It comes into force once enough of the communes agree."),
    "This text is in force. A change that we decided %(day)s is not in force yet.": gettext_noop("This text is in force. A change that the delegates decided %(day)s is not in force yet."),
    "%(agree)s of us agrees. It is decided once %(needed)s agree.": gettext_noop("Delegates who agree: %(agree)s of the %(needed)s needed."),
    "Enough of us agree. It is decided as soon as the counting computer has received this.": gettext_noop("Enough delegates agree. It is decided as soon as the counting computer has received this."),
    ONE_MORE_YES: gettext_noop("Enough delegates agree now. One more yes decides it, even from one who has already agreed."),
    "Most of those who voted want this, but too few of us overall.": gettext_noop("Most of those who voted want this, but too few of the delegates overall."),
    "This only takes effect if at least %(needed)s of today’s %(people)s members vote for it.": gettext_noop("This only takes effect if at least %(needed)s of today’s %(people)s communes vote for it."),
    "This vote only asks %(asked)s of today’s %(people)s members. It has to ask more than half, so it will have no effect. Start a new vote.": gettext_noop("This vote only asks %(asked)s of today’s %(people)s communes. It has to ask more than half, so it will have no effect. Start a new vote."),
    "we have since decided otherwise": gettext_noop("the delegates have since decided otherwise"),
    "at least as many of us have since decided otherwise": gettext_noop("the delegates have since decided otherwise"),
}  # fmt: skip
"""A text, or the singular of one -> its counterpart, which fits every number."""


def name_those_asked(federation: str | None, number: int = 2) -> str:
    """Return the terminal's word for those who decide in a council: its members, or a `federation`'s delegates.

    number: how many are meant. It chooses between the singular and the plural.
    """
    noun = "member" if federation is None else "delegate"
    return noun if number == 1 else f"{noun}s"


def name_voter(federation: str | None) -> str:
    """Return the terminal's word for one on a ballot's roll. A `federation` asks communes, with or without delegate."""
    return "member" if federation is None else "commune"


def adapt_language(language: Language, federation: str | None) -> Language:
    """Return a language in which sentences speak of the delegates. Without a `federation`, it is unchanged."""
    if federation is None:
        return language
    adapted = copy(language)
    adapted.replacements = DELEGATE_TEXTS
    return adapted


def adapt_reader(reader: Reader, federation: str | None) -> Reader:
    """Return the reader with the result of `adapt_language`."""
    return reader if federation is None else replace(reader, language=adapt_language(reader.language, federation))


def lead_with_federation(status: StatusText, federation: str | None) -> StatusText:
    """Put the federation's name before a status, if there is one."""
    return status if federation is None else status._replace(words=f"{federation}: {status.words}")
