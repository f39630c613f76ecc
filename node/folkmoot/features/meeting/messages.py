"""Format the texts about a meeting: its time and place, who comes, and who confirms its minutes."""

from collections.abc import Iterable
from typing import Final

from folkmoot.features.meeting.schemas import HoldAnswer, MeetingLine, MinutesAnswer, PointAnswer, RepliesAnswer
from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.formats.parsing.dates import today
from folkmoot.views.messages import hooks
from folkmoot.views.messages.failure_reasons import PAGE_OUTDATED
from folkmoot.views.messages.hooks import OperationTexts
from folkmoot.views.messages.reader_context import Reader, join_names
from folkmoot_protocol.time_units import DAY_MS

_YEAR: Final = 366 * DAY_MS
REPLY_TEXTS: Final = {
    "yes": gettext_noop("I’m coming"),
    "from home": gettext_noop("From home"),
    "no": gettext_noop("I can’t"),
}
"""The possible answers to whether someone takes part in a meeting, and their buttons."""


def build_paper_reader(at: int, language: Language) -> Reader:
    """Return the `Reader` for printed sheets, which people can read on any day, even years later.

    So the sheets never say "today", and each date has its year.

    at: the time of the meeting, ms.
    """
    return Reader(at + 2 * _YEAR, None, language)


def format_meeting_time(at: int, now: int, language: Language) -> str:
    """Format a time (`at`, ms) as `Thursday 24 December, 7 pm`, in the council's time zone.

    now: the time of reading, in ms. The year is added if it is another one.
    """
    day = language.format_weekday_date(today(at, language.zone).isoformat(), now)
    return language.gettext("%(day)s, %(hour)s", day=day, hour=language.hour(at))


def format_time_and_place(line: MeetingLine, now: int, language: Language) -> str:
    """Format when and where a meeting is: `Thursday 24 December, 7 pm, Kitchen`. The place may be missing.

    now: the time of reading, in ms. The year is added if it is another one.
    """
    return ", ".join(filter(None, (format_meeting_time(line.at, now, language), line.where)))


def list_reply_texts(language: Language) -> list[tuple[str, str]]:
    """Return the possible answers to whether someone comes to a meeting, each with the label of its button."""
    return [(answer, language.gettext(label)) for answer, label in REPLY_TEXTS.items()]


def find_own_reply(replies: RepliesAnswer, me: str | None) -> str | None:
    """Return whether a member said that they come to a meeting: `yes`, `from home` or `no`. None if they have not said.

    me: the id of the membership.
    """
    answers = zip(REPLY_TEXTS, (replies.yes, replies.from_home, replies.no), strict=True)
    return next((answer for answer, people in answers if any(person.membership == me for person in people)), None)


def describe_replies(replies: RepliesAnswer, reader: Reader) -> str:
    """Describe how many people take part in a meeting, and the reader's own answer."""
    language = reader.language
    own = find_own_reply(replies, reader.me)
    turnout = describe_turnout(replies, language)
    if own is None:
        return turnout
    own_text = language.gettext("Your answer: %(answer)s", answer=language.gettext(REPLY_TEXTS[own]))
    return f"{turnout}. {own_text}"


def describe_turnout(replies: RepliesAnswer, language: Language) -> str:
    """Describe how many people take part in a meeting: `5 coming, 1 from home`."""
    coming = language.ngettext(
        "%(number)s coming", "%(number)s coming", len(replies.yes), number=language.number(len(replies.yes))
    )
    home = language.ngettext(
        "%(number)s from home",
        "%(number)s from home",
        len(replies.from_home),
        number=language.number(len(replies.from_home)),
    )
    return language.join_parts([coming, home] if replies.from_home else [coming])


def describe_sufficiency(replies: RepliesAnswer, language: Language) -> str:
    """Say whether enough members have signed up for a meeting to decide proposals there, or how many are missing."""
    missing = replies.needed - len(replies.yes) - len(replies.from_home)
    if missing <= 0:
        return language.gettext("That is enough to decide proposals at the meeting.")
    return language.ngettext(
        "To decide proposals at the meeting, %(number)s more has to take part.",
        "To decide proposals at the meeting, %(number)s more have to take part.",
        missing,
        number=language.number(missing),
    )


def list_vote_warnings(points: Iterable[PointAnswer], language: Language) -> list[str]:
    """Name the votes on an agenda, for whoever moves or cancels its meeting. Their deadlines cannot follow."""
    return [
        language.gettext("The vote “%(title)s” keeps its deadline.", title=point.title)
        for point in points
        if point.sort == "vote"
    ]


def describe_attendance(record: HoldAnswer, roll: int, language: Language) -> str:
    """Describe how many people were at a meeting, and who recorded that.

    roll: the number of members.
    """
    if record.room is None:
        return language.gettext("%(name)s recorded when it ended.", name=record.by.name)
    values = {"room": language.number(record.room), "roll": language.number(roll), "name": record.by.name}
    if not record.elsewhere:
        return language.gettext("In the room: %(room)s of %(roll)s. Counted by %(name)s.", **values)
    return language.gettext(
        "In the room: %(room)s of %(roll)s. From elsewhere: %(elsewhere)s. Counted by %(name)s.",
        elsewhere=language.number(record.elsewhere),
        **values,
    )


def describe_confirmations(minutes: MinutesAnswer, reader: Reader) -> list[str]:
    """Describe which participants of a meeting confirm its minutes.

    Those who confirmed them before something was added to the minutes are listed separately.
    """
    language = reader.language
    sentences = list[str]()
    names = [attest.who.name for attest in minutes.attests if not attest.since]
    earlier = [attest.who.name for attest in minutes.attests if attest.since]
    if names:
        sentences.append(
            language.ngettext(
                "%(people)s was there and confirms the minutes.",
                "%(people)s were there and confirm the minutes.",
                len(names),
                people=join_names(names, language),
            )
        )
    if earlier:
        sentences.append(
            language.ngettext(
                "%(people)s confirmed the minutes before something was added.",
                "%(people)s confirmed the minutes before something was added.",
                len(earlier),
                people=join_names(earlier, language),
            )
        )
    return sentences


def list_confirming_members(minutes: MinutesAnswer, reader: Reader) -> list[str]:
    """Return who confirmed a meeting's minutes, as up to two texts of joined names.

    The first names those who confirmed the current minutes. The second names those who confirmed them before something
    was added, and says so.
    """
    language = reader.language
    names = [attest.who.name for attest in minutes.attests if not attest.since]
    earlier = [attest.who.name for attest in minutes.attests if attest.since]
    listed = [join_names(names, language)] if names else []
    if earlier:
        people = join_names(earlier, language)
        listed.append(language.gettext("%(people)s, before something was added", people=people))
    return listed


REFUSED: Final = hooks.refusal_messages.provide(
    {
        "meeting-lead": gettext_noop("Only the chair can do that."),
        "meeting-over": gettext_noop("This meeting is not in progress. Reload the page."),
        "meeting-point": PAGE_OUTDATED,
        "meeting-whose": gettext_noop("Only whoever called a meeting can move or cancel it. You can call another."),
    }
)
SIGNED: Final = hooks.operation_texts.provide({
    "meet.attest": OperationTexts("was at a meeting, and confirmed its minutes", gettext_noop("You were at a meeting and confirmed its minutes")),
    "meet.call": OperationTexts("called, moved or cancelled a meeting", gettext_noop("You called, moved or cancelled a meeting")),
    "meet.say": OperationTexts("said whether they are coming to a meeting", gettext_noop("You said whether you are coming to a meeting")),
    "meet.hold": OperationTexts("recorded when a meeting began or ended", gettext_noop("You recorded when a meeting began or ended")),
    "meet.note": OperationTexts("wrote in the minutes of a meeting", gettext_noop("You wrote in the minutes of a meeting"), text_fields=("text",)),
    "meet.point": OperationTexts("added something to discuss at a meeting", gettext_noop("You added something to discuss at a meeting"), text_fields=("title", "text")),
})  # fmt: skip
