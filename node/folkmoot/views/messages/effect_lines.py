"""An effect's rows as lines of plain text, which show a difference."""

from collections.abc import Iterable, Iterator

from folkmoot.views.schemas.effects import EffectRow


def list_marked_lines(rows: Iterable[EffectRow]) -> Iterator[tuple[str, str]]:
    """Yield each line with its mark: `- ` for what goes, `+ ` for what comes, or none."""
    section = ""
    for row in rows:
        if row.sort != "rule" and not row.before:
            yield "", f"{row.label}: {row.after}" if row.label else row.after
            continue
        if row.label and (row.sort != "rule" or row.label != section):
            yield "", f"In {row.label}" if row.sort == "rule" else row.label
        section = row.label
        yield from ((mark, text) for mark, text in (("- ", row.before), ("+ ", row.after)) if text)
