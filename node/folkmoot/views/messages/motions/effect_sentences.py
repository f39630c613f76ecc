"""Word an effect as a title and rows, from effect_sentences.json, which phones read too.

A text in `titles` or `sentences` is a string, a singular and a plural (counted by `number`), or a choice. A choice
takes the first text whose key is `*`, or names only values that are not empty.
A text with an unknown placeholder is unknown.

`unsaid` has the plan for each kind:
- `values`: name -> a format, and the effect's field that it gets, if any. A value is unknown if that field is absent.
- `state`: the same, for values that need the council's state. Phones may leave these unknown.
- `rows`: `label`, `before` and `after` each name a sentence or a value. A row is left out if its `after` is unknown,
  and its `before` if that is the same. `each` names a list of further values, and repeats the row for each item.
- `about`: the field with the operation that pages link to.
"""

import json
import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, Final, Literal, NamedTuple

from folkmoot.formats.i18n.english import Language
from folkmoot.support.own_files import read_own_text
from folkmoot.views.schemas.effects import EffectRow

TABLE: Final = json.loads(read_own_text(Path(__file__).with_name("effect_sentences.json")))
_PLACEHOLDER: Final = re.compile(r"%\((\w+)\)s")

Lookup = Callable[[str], Any]
"""Returns the value with a name, or None if it is unknown."""


class EffectWording(NamedTuple):
    """What an effect does.

    title: never conjugated, and without a full stop.
    about: the id of the text, comment or ballot that it concerns.
    is_readable: False for a charter that cannot be put into words, to which no one should be asked to agree.
    """

    title: str
    rows: list[EffectRow]
    about: bytes | None = None
    is_readable: bool = True

    def summarize(self, language: Language) -> str:
        """Return the result of `summarize_effect`."""
        return summarize_effect(self.title, self.rows, language)


def summarize_effect(title: str, rows: Sequence[EffectRow], language: Language) -> str:
    """Return one line for lists: the title or, for a charter, its first new sentence and the number
    of other changes.
    """
    first = next((row.after for row in rows if row.sort == "rule" and row.after), "").removesuffix(".")
    if not first or len(rows) == 1:
        return first or title
    delegates = language.gettext("Our delegates")
    if [(row.label, bool(row.before)) for row in rows] == [(delegates, True), *3 * [(delegates, False)]]:
        # A charter cannot limit terms without these three rules.
        return language.gettext("%(rule)s, with rules on taking turns and on recalls", rule=first)
    more = len(rows) - 1
    return language.ngettext(
        "%(rule)s, and %(number)s more change", "%(rule)s, and %(number)s more changes", more, rule=first, number=more
    )


def format_question(title: str, language: Language) -> str:
    """Add a question mark to a title, for cards."""
    return language.gettext("%(title)s?", title=title)


def word_sentence(key: str, language: Language, **values: object) -> str:
    """Return one of the table's plain sentences."""
    return language.gettext(TABLE["sentences"][key], **values)


def word_title(kind: str, lookup: Lookup, language: Language, elsewhere: str = "") -> str:
    """Return an effect's title. elsewhere: the name of the deciding council, for readers in another one."""
    title = _word(TABLE["titles"][kind], lookup, language)
    assert title is not None
    if not elsewhere or "council" in TABLE["unsaid"][kind]["values"]:
        return title
    return word_sentence("elsewhere", language, council=elsewhere, title=title)


def word_rows(kind: str, lookup: Lookup, language: Language) -> Iterator[EffectRow]:
    """Yield an effect's rows."""
    for plan in TABLE["unsaid"][kind]["rows"]:
        for item in (lookup(plan["each"]) or ()) if "each" in plan else [{}]:
            label, before, after = (
                _word_cell(plan.get(cell, ""), item, lookup, language) for cell in ("label", "before", "after")
            )
            if after is None:
                continue
            if before == after:
                before = ""
            sort: Literal["value", "rule", "code"] = "value"
            if "section" in item:
                sort = "rule"
            elif plan["after"] == "code":
                sort = "code"
            yield EffectRow(label=label or "", before=before or "", after=after, sort=sort)


def _word_cell(name: str, item: Mapping[str, Any], lookup: Lookup, language: Language) -> str | None:
    def find(value: str) -> Any:
        return item[value] if value in item else lookup(value)

    return _word(TABLE["sentences"][name], find, language) if name in TABLE["sentences"] else find(name)


def _word(text: Any, lookup: Lookup, language: Language) -> str | None:
    if isinstance(text, dict):
        text = next((one for key, one in text.items() if key == "*" or all(map(lookup, key.split()))), None)
    values = {name: lookup(name) for name in _PLACEHOLDER.findall(str(text))}
    if text is None or None in values.values():
        return None
    if isinstance(text, list):
        return language.ngettext(text[0], text[1], values["number"], **values)
    return language.gettext(text, **values)
