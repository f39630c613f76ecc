"""Word a charter as one sentence for each field, and a change as the sentences that differ.

The sentences are in charter_sentences.json, which phones read too (static/words/charter_sentences.js). There, a field
maps a value, as JSON, to its sentence: `null` if the field is absent, and `*` for any other value. A pair is a singular
and a plural. The name of a placeholder says how to write the value. Nothing is rounded. `unsaid` has the values
that need no sentence, and `with classes` the sentences that differ in a charter with classes of members.
`with several tellers` has the sentence for a share that `is_admission_easier_by_vote`.
"""

import json
import re
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import Any, Final, NamedTuple

from folkmoot.formats.documents.assembly_notice import add_clock_change
from folkmoot.formats.i18n.english import Language, gettext_noop
from folkmoot.formats.texts.direction_marks import reveal_marks
from folkmoot.support.own_files import read_own_text
from folkmoot_protocol.council.charter import TELLER_PROFILES, VERSIONS, Charter

TABLE: Final = json.loads(read_own_text(Path(__file__).with_name("charter_sentences.json")))
SECTIONS: Final = {
    "communes": gettext_noop("Communes"),
    "agreeing": gettext_noop("Agreeing"),
    "votes": gettext_noop("Votes"),
    "delegates": gettext_noop("Our delegates"),
    "assemblies": gettext_noop("Assemblies"),
    "us": gettext_noop("Who we are"),
    "rare": gettext_noop("Rarely needed"),
}
"""The table's sections, by their names in addresses."""
_ROWS: Final = {field: (section, row) for section, rows in TABLE["sections"].items() for field, row in rows.items()}
_ORDER: Final = list(_ROWS)
_PLACEHOLDER: Final = re.compile(r"%\((\w+)\)s")
_UNQUOTABLE: Final = re.compile('[\x00-\x1f\x7f-\x9f"“”„«»⟨\u2028-\u202e\u2066-\u2069]')
"""What could end a quotation or a line, or reorder the words around it."""

Rule = tuple[str, str]
"""A field of the table, and the name of the majority or class that it belongs to, or an empty text."""
NameOf = Callable[[str], str]
"""Returns the name for the id of a member or a council."""


class RuleChange(NamedTuple):
    """A rule that differs between two charters. A sentence is empty if that charter lacks the rule.

    note: what it means for today's members, if the change comes from `charter_notes.describe_changes`.
    """

    rule: Rule
    section: str
    before: str
    after: str
    note: str = ""


def word_charter(charter: Charter, language: Language, name_of: NameOf = str) -> dict[Rule, str]:
    """Return the sentence for each rule, in reading order."""
    values = list_values(charter)
    return {
        rule: word_rule(rule, values[rule], language, name_of, charter=charter)
        for rule in sorted(values, key=get_position)
    }


def word_changes(old: Charter, new: Charter, language: Language, name_of: NameOf = str) -> list[RuleChange]:
    """Return the changed rules. Values are compared, so neither a translation nor a namesake can hide a row."""
    sides = (list_values(old), list_values(new))
    changes = []
    for rule in sorted(find_changed_rules(old, new), key=get_position):
        before, after = (
            word_rule(rule, side[rule], language, name_of, charter=charter) if rule in side else ""
            for side, charter in zip(sides, (old, new), strict=True)
        )
        if before == after:
            before, after = (
                word_rule(rule, side[rule], language, lambda id: f"{name_of(id)} (…{id[-8:]})") for side in sides
            )
        changes.append(RuleChange(rule, language.gettext(_ROWS[rule[0]][0]), before, after))
    return changes


def find_changed_rules(old: Charter, new: Charter) -> set[Rule]:
    """Return the rules whose values differ."""
    before = list_values(old)
    after = list_values(new)
    return {rule for rule in before.keys() | after.keys() if before.get(rule) != after.get(rule)}


def get_position(rule: Rule) -> tuple[int, str]:
    """Return the key that sorts rules into reading order."""
    return _ORDER.index(rule[0]), rule[1]


def get_section(field: str) -> str:
    """Return the key in `SECTIONS` of a field's section."""
    return next(key for key, title in SECTIONS.items() if title == _ROWS[field][0])


def get_value_kind(field: str) -> str:
    """Return the placeholder for a field's value, `count` if its sentence has a plural,
    or `choice` if it has neither.
    """
    text = _ROWS[field][1].get("*", "")
    if isinstance(text, list):
        return "count"
    return next((str(kind) for kind in _PLACEHOLDER.findall(text) if kind != "name"), "choice")


def list_named_values(field: str) -> list[Any]:
    """List the values of a field that have a sentence of their own."""
    return [json.loads(key) for key in _ROWS[field][1] if key != "*"]


def word_gap(rule: Rule, language: Language) -> str:
    """Return a rule's sentence with a gap for its value, as the label of a form."""
    text = _ROWS[rule[0]][1]["*"]
    if isinstance(text, list):
        return language.ngettext(text[0], text[1], 5, number="…")
    gaps = {"name": quote_words(rule[1], language), get_value_kind(rule[0]): "…"}
    return language.gettext(text, **gaps).replace("….", "…")


def list_values(charter: Charter) -> dict[Rule, Any]:
    """Return the value of each rule that has a sentence. It is None for a rule that is absent."""
    absent = {(field, ""): None for field, (_, row) in _ROWS.items() if "null" in row}
    return absent | dict(_walk(charter.data(), "", ""))


def _walk(part: Mapping[str, Any], prefix: str, name: str) -> Iterator[tuple[Rule, Any]]:
    for key, value in part.items():
        field = prefix + key
        if field == "rules":  # Only the newest version has any effect, and the order has none.
            yield (field, ""), max(int(one.partition("/")[2]) for one in value if one in VERSIONS)
            yield from (((f"rules.{one}", ""), True) for one in value if one not in VERSIONS)
        elif field == "assembly.majorities":
            for label, settings in value:
                yield from _walk(settings, f"{field}.*.", label)
        elif field == "ballots.classes.of":
            for group in value:
                yield from _walk({"members": [], **group}, f"{field}.*.", group["name"])
        elif isinstance(value, dict):
            yield from _walk(value, f"{field}.", name)
        elif field != "ballots.classes.of.*.name" and TABLE["unsaid"].get(field) != value:
            yield (field, name), value


def word_rule(
    rule: Rule,
    value: Any,
    language: Language,
    name_of: NameOf = str,
    mark: Callable[[str], str] = str,
    *,
    charter: Charter | None = None,
) -> str:
    """Return the sentence for a rule with this value.

    mark: is applied to the words for each placeholder.
    charter: the one that has the rule, since its classes and tellers limit some rules.
    """
    row = _ROWS[rule[0]][1]
    if charter is not None and charter.ballots.classes:
        row = row | TABLE["with classes"].get(rule[0], {})
    if charter is not None and rule[0] == "thresholds.admission" and is_admission_easier_by_vote(charter, value):
        row = TABLE["with several tellers"][rule[0]]
    text = row.get(json.dumps(value, separators=(",", ":"))) or row["*"]
    if isinstance(text, list):
        return language.ngettext(text[0], text[1], value, number=mark(str(value)))
    formats: dict[str, Callable[[], str]] = {
        "name": lambda: quote_words(rule[1], language),
        "text": lambda: quote_words(value, language),
        "number": lambda: str(value),
        "share": lambda: format_share(value, language),
        "part": lambda: format_share(["at_least", *value], language),
        "time": lambda: format_amount(value, "time", language),
        "notice": lambda: _format_notice(value, language),
        "bytes": lambda: format_amount(value, "bytes", language),
        "council": lambda: quote_words(name_of(value), language),
        "people": lambda: language.format_list([quote_words(name_of(one), language) for one in value]),
    }
    return language.gettext(text, **{kind: mark(formats[kind]()) for kind in _PLACEHOLDER.findall(text)})


def is_admission_easier_by_vote(charter: Charter, share: list[Any]) -> bool:
    """Return whether a vote needs fewer than this share for admissions. It holds wherever one teller could cheat."""
    _, part, whole = share
    return bool(2 * part > whole) and TELLER_PROFILES[charter.tellers].f > 0


def quote_words(text: str, language: Language) -> str:
    """Quote a member's words so that they cannot end the quotation or the line."""
    text = _UNQUOTABLE.sub(lambda found: f"⟨U+{ord(found[0]):04X}⟩", text)
    text = reveal_marks(text)  # Programs and documents get this wording too, and not through a page.
    # Terminals otherwise get single quotation marks, which any apostrophe would end.
    return f'"{text}"' if language.is_precise else language.gettext("“%(text)s”", text=text)


def format_share(share: list[Any], language: Language) -> str:
    """Word a threshold, given as plain data: `two thirds`."""
    sort, a, b = share
    return language.gettext(TABLE["shares"].get(f"{sort} {a} {b}") or TABLE["shares"][sort], a=a, b=b)


def _format_notice(seconds: int, language: Language) -> str:
    whole = add_clock_change(seconds, seconds)
    return format_amount(whole, "time" if whole == seconds else "calendar", language)


def format_amount(amount: int, kind: str, language: Language) -> str:
    """Word seconds or bytes exactly. kind: a key of the table's `units`."""
    parts: list[str] = []
    for size, one, many in TABLE["units"][kind]:
        number, amount = divmod(amount, size)
        if number or (size == 1 and not parts):
            parts.append(language.ngettext(one, many, number, number=number))
    return language.format_list(parts)
