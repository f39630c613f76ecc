"""Choose the language of terminal output, and build the `Reader` that words messages for the terminal's user."""

import os
from copy import copy
from typing import Final

from folkmoot.cli.terminal.advice import is_read_at_terminal
from folkmoot.cli.terminal.formatting import now_ms
from folkmoot.formats.i18n.english import PRINTED_LANGUAGE, SCREEN_LANGUAGE, SOURCE_LANGUAGE
from folkmoot.formats.i18n.languages import Language, load_language, parse_accept_language
from folkmoot.views.messages.reader_context import Reader

_LOCALE_VARIABLES: Final = ("LC_ALL", "LC_MESSAGES", "LANG")
"""The environment variables for the language of messages in POSIX. The first one that is set counts."""


def terminal_language() -> Language:
    """Return the language that this terminal asks for, as in `LANG=de_DE.UTF-8`, or English if it is not available."""
    locale = next((value for name in _LOCALE_VARIABLES if (value := os.environ.get(name))), "")
    code = parse_accept_language(locale.partition(".")[0].partition("@")[0])
    if code != SOURCE_LANGUAGE:
        return load_language(code)
    return SCREEN_LANGUAGE if is_read_at_terminal() else PRINTED_LANGUAGE


def terminal_reader(me: str | None = None) -> Reader:
    """Return the `Reader` for whom texts are worded at this terminal: the current time and the terminal's language.

    me: the id of the membership that texts address as "you", if any.
    """
    return Reader(now_ms(), me, terminal_language())


def format_moment(at: int) -> str:
    """Put a time (ms) into words: `8 pm on 24 December`, or for midnight, `the start of 25 December`."""
    hour = PRINTED_LANGUAGE.hour(at)
    date = PRINTED_LANGUAGE.date(at, now_ms())
    return f"the start of {date}" if hour == "midnight" else f"{hour} on {date}"


def table_reader() -> Reader:
    """Return the `Reader` for a sentence in a table, whose times have the same form as those in the other columns."""
    language = copy(terminal_language())
    language.has_numeric_times = True
    return Reader(now_ms(), None, language)
