"""Sentences about accounting entries that count without a confirmation if no one objects."""

from collections.abc import Sequence

from node.api.messages.reader_context import Reader, join_names
from node.api.schemas.accounts import SilenceAnswer
from node.api.schemas.people import PersonAnswer


def describe_objection_time(answer: SilenceAnswer, whose: PersonAnswer | None, reader: Reader) -> str:
    """Say when an unconfirmed accounting entry will count if no one objects to it.

    whose: the person whose confirmation is missing, if known.
    """
    language, mine = reader.language, whose is not None and whose.membership == reader.me
    if answer.away and whose is not None:
        if mine:
            return language.gettext("It counts three days after you are back, unless you object.")
        return language.gettext("It counts three days after %(name)s is back, unless someone objects.", name=whose.name)
    if answer.until is None:
        if mine:
            return language.gettext("It counts in three days, unless you object.")
        return language.gettext("It counts in three days, unless someone objects.")
    until = language.until(answer.until, reader.now)
    if mine:
        return language.gettext("You can object %(until)s. Otherwise it counts.", until=until)
    return language.gettext("It counts if no one objects %(until)s.", until=until)


def describe_unconfirmed(whose: Sequence[PersonAnswer], reader: Reader) -> str:
    """Say who did not confirm an accounting entry that counts anyway, because no one objected to it.

    whose: the people who did not confirm it. If there are none, the result is empty.
    """
    language = reader.language
    names = [one.name for one in whose if one.membership != reader.me]
    if len(names) < len(whose):
        names.append(language.gettext("you"))
    if not names:
        return ""
    return language.gettext("No one objected, but %(people)s did not confirm it.", people=join_names(names, language))
