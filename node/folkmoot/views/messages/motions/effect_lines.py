"""Lay out an effect's rows as plain lines, for minutes and other texts without markup. Nothing is cut."""

from collections.abc import Iterable

from folkmoot.formats.i18n.english import Language
from folkmoot.views.messages.reader_context import capitalize
from folkmoot.views.schemas.effects import EffectRow
from folkmoot.views.schemas.news import DecidedAnswer


def format_row(row: EffectRow, language: Language) -> list[str]:
    """Return the lines of one row. A rule needs no label, since it is a whole sentence."""
    label = [row.label] if row.label and row.sort != "rule" else []
    if not row.after:
        return [language.gettext("No longer: %(text)s", text=row.before)]
    if not row.before:
        return [language.gettext("%(label)s: %(text)s", label=row.label, text=row.after) if label else row.after]
    before = language.gettext("Before: %(text)s", text=row.before)
    return [*label, before, language.gettext("After: %(text)s", text=row.after)]


def list_row_lines(rows: Iterable[EffectRow], language: Language) -> list[str]:
    """Return the lines of all rows."""
    return [line for row in rows for line in format_row(row, language)]


def join_new_sentences(rows: Iterable[EffectRow], language: Language) -> str:
    """Join a charter's new and dropped sentences, without the last full stop."""
    return " ".join(row.after or format_row(row, language)[0] for row in rows).removesuffix(".")


def format_decided_title(decision: DecidedAnswer, language: Language) -> str:
    """Return a decision's heading in a meeting's minutes. Texts and votes keep their own titles."""
    if decision.title is not None or decision.effect_title is None:
        return decision.title or capitalize(decision.words, language)
    is_referred = decision.waits or decision.kind == "referred"
    return decision.effect_title if is_referred else language.gettext("Decided: %(title)s", title=decision.effect_title)


def list_decided_lines(decision: DecidedAnswer, language: Language) -> list[str]:
    """Return the lines below that heading. A vote gets its effect's title too, since an opener can call it anything."""
    title = [decision.effect_title] if decision.effect_title and decision.sort == "ballot" else []
    return [*title, *list_row_lines(decision.effect_rows, language)]
