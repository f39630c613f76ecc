"""Put the differences between two texts into plain lines, for terminals and emails."""

from collections.abc import Iterator, Sequence
from typing import Final

from folkmoot.formats.i18n.languages import Language
from folkmoot.formats.texts.changes import Differences, format_parts
from folkmoot.formats.texts.places import Place
from folkmoot.formats.texts.text_diff import DiffPart

NOT_ARRIVED: Final = "A part of this has not arrived on this computer yet, so you cannot read all of it."


def format_differences(found: Differences, language: Language, *, marked: bool = False) -> list[str]:
    """Return each change under its place, as `Before:` and `After:`. Members' words never begin a line.

    marked: whether changed words stand out, as `[-20-]` and `{+2000+}`.
    """
    lines = [language.gettext("Title:"), *_format_sides(found.title, language, marked)] if found.title else []
    unchanged = language.gettext("Unchanged below it:")
    for change in found.changes:
        place = _describe_place(change.place, language)
        if change.origin is not None:
            lines.append(language.gettext("Moved from: %(place)s", place=_describe_place(change.origin, language)))
            place = language.gettext("Moved to: %(place)s", place=place)
        lines += [place, *_format_sides(change.parts, language, marked)]
        lines += [f"  {unchanged} {line}" for line in change.context.split("\n") if line]
    if not found.is_known:
        lines.append(
            language.gettext("The texts cannot be compared here: one is too long, deleted, or has not arrived yet.")
        )
    for label, names in (
        (language.gettext("New file:"), found.added),
        (language.gettext("Removed file:"), found.removed),
    ):
        lines += [f"{label} " + (name or language.gettext("without a name")) for name in names]
    if found.matters:
        old, new = (matter or language.gettext("No subject: for all communes") for matter in found.matters)
        lines += [
            language.gettext("Which subject is it about?"),
            *_format_sides([("gone", old), ("new", new)], language, marked),
        ]
    return lines or [language.gettext("The words are the same.")]


def _describe_place(place: Place, language: Language) -> str:
    parts = [language.gettext("In %(place)s", place=place.section)] if place.section else []
    parts += [language.gettext("Below %(paragraph)s", paragraph=place.after)] if place.after else []
    return " · ".join(parts) or language.gettext("At the beginning")


def _format_sides(parts: Sequence[DiffPart], language: Language, marked: bool) -> Iterator[str]:
    for label, other in ((language.gettext("Before:"), "new"), (language.gettext("After:"), "gone")):
        side = [part for part in parts if part[0] != other]
        words = format_parts(side) if marked else "".join(text for _, text in side)
        words = words.strip("\n") or language.gettext("(nothing)")
        yield from (f"  {label} {line}" for line in words.split("\n"))
