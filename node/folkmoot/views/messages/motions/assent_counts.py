"""Say how many members agree to a proposal or a motion, and in which classes it still needs a majority."""

from collections.abc import Sequence

from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.reader_context import StatusText


def add_classes_note(text: str, classes: Sequence[str], language: Language) -> str:
    return f"{text} {describe_lacking_classes(classes, language)}".rstrip()


def describe_lacking_classes(classes: Sequence[str], language: Language) -> str:
    """Say in which classes a motion still needs a majority. Empty if there are none."""
    if not classes:
        return ""
    return language.gettext("It still needs a majority among: %(classes)s.", classes=language.format_list(classes))


def describe_own_assent(agree: int, needed: int, language: Language, forming: bool) -> StatusText:
    """Return a status such as `You and 2 others agree. It is decided once 5 agree.`, with the action to retract.

    agree, needed: how many members agree to the motion, including the reader, and how many have to.
    forming: whether more members have to join first, however many agree. The sentence then has no numbers.
    """
    if forming:
        return StatusText("agreed", language.gettext("You agree. Now it is up to the others."), ("take-back",))
    others = agree - 1
    text = language.ngettext(
        "You and %(others)s other agree. It is decided once %(needed)s agree.",
        "You and %(others)s others agree. It is decided once %(needed)s agree.",
        others,
        others=others,
        needed=needed,
    )
    if not others:
        text = language.gettext("You agree. It is decided once %(needed)s agree.", needed=needed)
    return StatusText("agreed", text, ("take-back",))


def describe_support(agree: int, needed: int, language: Language, forming: bool) -> str:
    if forming:
        return language.gettext("It can be decided once enough people have joined.")
    if not agree:
        return language.gettext("No one has agreed yet. It is decided once %(needed)s agree.", needed=needed)
    return language.ngettext(
        "%(agree)s of us agrees. It is decided once %(needed)s agree.",
        "%(agree)s of us agree. It is decided once %(needed)s agree.",
        agree,
        agree=agree,
        needed=needed,
    )
