"""Types and helpers for status messages: who reads a message, what it says, and which actions it offers."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Final, NamedTuple

from folkmoot.formats.i18n.languages import Language, gettext_noop

MAX_NAMED_PEOPLE: Final = 4
"""The largest number of people who are named in a sentence. The others are counted."""

COUNTED: Final = gettext_noop("Counted, but not confirmed yet.")
FINAL_NOTE: Final = gettext_noop("This is final.")

ACTION_LABELS: Final = {
    "agree": gettext_noop("Agree"),
    "agree-anew": gettext_noop("Ask again"),
    "answer": gettext_noop("Decide our answer"),
    "ask": gettext_noop("Ask"),
    "ask-councils": gettext_noop("Ask the communes"),
    "change-vote": gettext_noop("Change my vote"),
    "change-text": gettext_noop("Change the text"),
    "disagree": gettext_noop("I disagree"),
    "invite": gettext_noop("Invite someone"),
    "keep-folded": gettext_noop("Keep it hidden"),
    "look": gettext_noop("Have a look"),
    "look-again": gettext_noop("Look again"),
    "propose-anew": gettext_noop("Propose it again"),
    "propose-else": gettext_noop("Propose something else"),
    "read-why": gettext_noop("Read why"),
    "reply": gettext_noop("Reply"),
    "say": gettext_noop("Say what you think"),
    "see-count": gettext_noop("See the count"),
    "see-new": gettext_noop("See the changes"),
    "show": gettext_noop("Show it again"),
    "take-back": gettext_noop("Withdraw my agreement"),
    "tell": gettext_noop("Give an update"),
    "vote": gettext_noop("Vote"),
    "vote-again": gettext_noop("Vote again"),
    "vote-anew": gettext_noop("Ask again"),
    "vote-later": gettext_noop("Ask with more time"),
    "vote-stands": gettext_noop("Keep my vote"),
    "whose": gettext_noop("Whose is it?"),
}
"""Action -> the label of its button."""


@dataclass(frozen=True, slots=True)
class Reader:
    """The person for whom a message is worded, which determines its language, relative times, and who is "you".

    now: the time of reading, in ms.
    me: the reader's membership, if they are a member.
    """

    now: int
    me: str | None = None
    language: Language = field(default_factory=Language)


ONE_MORE_YES: Final = gettext_noop(
    "Enough of us agree now. One more yes decides it, even from someone who has already agreed."
)
"""The text for a motion that has enough support only because someone left or the rules changed.

Such a motion is not decided until one more member agrees.
"""


class StatusText(NamedTuple):
    """A status message about a ballot, a proposal or a council, with the actions that its reader can take."""

    name: str
    """The name of the state, for programs and tests."""
    words: str
    """The status in whole sentences."""
    can: tuple[str, ...] = ()
    """The actions that the reader can take, as keys of `ACTION_LABELS`, the most likely one first."""
    more: tuple[str, ...] = ()
    """Further sentences, shown below."""

    def __str__(self) -> str:
        return " ".join((self.words, *self.more))


def remove_final_note(status: StatusText, language: Language) -> StatusText:
    """Return a status without the sentence `This is final.`, for pages on which no one would doubt it."""
    return status._replace(more=tuple(note for note in status.more if note != language.gettext(FINAL_NOTE)))


def button_label(action: str, language: Language) -> str:
    """Return the label of the button for an action in `ACTION_LABELS`."""
    return language.gettext(ACTION_LABELS[action])


def join_names(names: Sequence[str], language: Language) -> str:
    """Join names: `Ana, Ben and Mei`. If there are many, name the first ones and count the others."""
    if len(names) <= MAX_NAMED_PEOPLE:
        return language.format_list(names)
    rest = len(names) - MAX_NAMED_PEOPLE + 1
    others = language.ngettext("%(number)s other", "%(number)s others", rest, number=rest)
    return language.format_list([*names[: MAX_NAMED_PEOPLE - 1], others])


def capitalize(text: str, language: Language | None = None) -> str:
    """Capitalize the first letter of a sentence.

    language: its language; None for English.
    """
    first = text[:1]  # Slicing preserves the type of a string that is marked as safe HTML.
    return (language.capitalize_letter(first) if language is not None else first.upper()) + text[1:]
