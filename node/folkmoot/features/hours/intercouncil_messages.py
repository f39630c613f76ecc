"""Sentences about the hours of help that councils with the same parent council give each other.

The parent council's accounts record these hours, and so do each council's own.
"""

from typing import Final

from folkmoot.features.accounts.amounts_messages import format_duration
from folkmoot.features.hours.intercouncil_schemas import AboveHours, ApartAnswer, BesideAnswer
from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.messages.reader_context import Reader, join_names

INSTRUCTIONS: Final = gettext_noop(
    "Did someone from another commune help one of us, or one of us help there? Record it like any other help. Communes that help each other in a circle owe nothing."
)


def describe_balance(answer: AboveHours, reader: Reader) -> str:
    """Describe our council's balance of hours of help with the other councils that have the same parent council.

    An example is `We have given the others 3 hours more than we have received.`
    """
    language = reader.language
    minutes = answer.balance
    if not minutes:
        return language.gettext("We have given the others as much as we have received.")
    if minutes < 0:
        return language.gettext(
            "We have %(long)s to give back to the others.", long=format_duration(-minutes, language)
        )
    return language.gettext(
        "We have given the others %(long)s more than we have received.", long=format_duration(minutes, language)
    )


def describe_help(entry: ApartAnswer, other: BesideAnswer, reader: Reader) -> str:
    """Describe in a sentence which council helped which, when, and for how long.

    entry: an accounting entry about hours between our council and the council `other`.
    """
    language = reader.language
    values = {
        "name": other.name,
        "long": format_duration(abs(entry.minutes), language),
        "date": language.format_calendar_day(entry.day, reader.now),
    }
    if entry.minutes > 0:
        return language.gettext("%(name)s helped us for %(long)s on %(date)s.", **values)
    return language.gettext("We helped %(name)s for %(long)s on %(date)s.", **values)


def describe_missing_in_parent(answer: AboveHours, reader: Reader) -> str:
    """Return the heading for our time bank entries that the parent council has not recorded yet."""
    return reader.language.gettext("Not recorded in %(council)s yet:", council=answer.parent_name)


def describe_delegates(answer: AboveHours, reader: Reader) -> str:
    """Name our delegates, who can record or confirm hours of help between councils in the parent council's accounts.

    If we have none, ask the reader to choose one.
    """
    language = reader.language
    if not answer.speaks:
        return language.gettext("No one represents us there. Choose a delegate, who can then do this.")
    return language.gettext("%(people)s can do this on our behalf.", people=join_names(answer.speaks, language))


def describe_questions(answer: AboveHours, reader: Reader) -> str:
    """Return the heading for hours of help that another council recorded in the parent council, for us to confirm."""
    return reader.language.gettext("In %(council)s, we are asked to confirm this:", council=answer.parent_name)


def describe_differences(answer: AboveHours, reader: Reader) -> str:
    """Name the sibling councils for which our record of exchanged hours differs from the parent council's.

    If there are none, say that the records match.
    """
    language = reader.language
    differing = [other for other in answer.beside if other.apart]
    if not differing:
        return language.gettext("Our own records match.")
    return language.gettext(
        "Our own records differ: %(what)s. Talk about it, and add what is missing.",
        what=language.format_list(
            [f"{other.name} ({format_duration(abs(other.apart), language)})" for other in differing]
        ),
    )


def describe_missing_in_child(answer: AboveHours, reader: Reader) -> str:
    """Return the heading for hours of help between councils that are in the parent council's accounts but not ours."""
    language = reader.language
    return language.gettext(
        "%(council)s has this entry, but our own records differ. Which of us was it?", council=answer.parent_name
    )
