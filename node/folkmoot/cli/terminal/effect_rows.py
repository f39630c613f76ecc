"""Show an effect's rows at a terminal, as a difference."""

from collections.abc import Iterable

from folkmoot.cli.terminal.formatting import clean_text, print_lines, print_notes, reveal_text
from folkmoot.formats.i18n.english import TERMINAL_LANGUAGE
from folkmoot.views.messages.effect_lines import list_marked_lines
from folkmoot.views.schemas.effects import EffectRow

_COLOURS = {"- ": "red", "+ ": "green", "! ": "yellow"}


def print_rows(rows: Iterable[EffectRow], notes: Iterable[str] = (), *, err: bool = False) -> None:
    """Print rows and notes below their title. Wrapped lines are indented further, so that none can pose as a row."""
    show = print_notes if err else print_lines
    for mark, text in (*list_marked_lines(rows), *(("! ", note) for note in notes)):
        line = f"  {mark}{clean_text(reveal_text(text))}".rstrip(" ")
        if mark:
            show(line, fg=_COLOURS[mark])
        else:
            show(line)


def format_title(kind: str, **values: object) -> str:
    """Return the table's title for an effect that the node cannot word, such as that of a text that is not sent yet."""
    from folkmoot.views.messages.motions.charter_sentences import quote_words
    from folkmoot.views.messages.motions.effect_sentences import word_title

    if "title" in values:
        values["title"] = quote_words(str(values["title"]), TERMINAL_LANGUAGE)
    return word_title(kind, lambda name: str(values[name]), TERMINAL_LANGUAGE)
