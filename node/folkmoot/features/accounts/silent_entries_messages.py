"""Sentences about accounting entries that count without a confirmation if no one objects."""

from collections.abc import Sequence

from folkmoot.features.accounts.schemas import SilenceAnswer
from folkmoot.views.messages.reader_context import Reader, join_names
from folkmoot.views.schemas.people import PersonAnswer


def describe_objection_time(answer: SilenceAnswer, person: PersonAnswer | None, reader: Reader) -> str:
    """Say when an unconfirmed accounting entry will count if no one objects to it.

    person: the person whose confirmation is missing, if known.
    """
    language = reader.language
    is_reader = person is not None and person.membership == reader.me
    if answer.away and person is not None:
        if is_reader:
            return language.gettext("It counts three days after you are back, unless you object.")
        return language.gettext(
            "It counts three days after %(name)s is back, unless someone objects.", name=person.name
        )
    if answer.until is None:
        if is_reader:
            return language.gettext("It counts in three days, unless you object.")
        return language.gettext("It counts in three days, unless someone objects.")
    until = language.until(answer.until, reader.now)
    if is_reader:
        return language.gettext("You can object %(until)s. Otherwise it counts.", until=until)
    return language.gettext("It counts if no one objects %(until)s.", until=until)


def describe_unconfirmed(people: Sequence[PersonAnswer], reader: Reader) -> str:
    """Say who did not confirm an accounting entry that counts anyway, because no one objected to it.

    people: the people who did not confirm it. If there are none, the result is empty.
    """
    language = reader.language
    names = [person.name for person in people if person.membership != reader.me]
    if len(names) < len(people):
        names.append(language.gettext("you"))
    if not names:
        return ""
    return language.gettext("No one objected, but %(people)s did not confirm it.", people=join_names(names, language))
