"""The small print of a motion: what its heading and its sentences do not say exactly.

A member can put any field into a motion, so each one has to be shown.
"""

import re
from collections.abc import Iterator, Mapping
from typing import Any, Final

from node.api.messages.motions.charter_diff import find_charter_data
from node.api.messages.motions.rule_changes import FIELD_TEXTS, describe_rule_changes, get_value, list_changed_paths
from node.api.messages.people import PeopleNames
from node.api.messages.phrases import format_member_names
from node.api.messages.reader_context import MAX_NAMED_PEOPLE
from node.i18n.languages import Language, gettext_noop
from node.serialization.effect_code import format_effect_code
from protocol.council.charter import ASSEMBLY_RULES, SECRET_RULES
from protocol.council.council import Council

_CODED_KINDS: Final = ("erase", "overrule", "rekey", "tellers")
_UNITS: Final = {"durations": 86_400, "limits": 1 << 20}
"""Part of a charter -> the unit to which sentences round its values."""
_RULE_TEXTS: Final = {
    SECRET_RULES: (gettext_noop("Votes can no longer be secret."), gettext_noop("Votes can then be secret.")),
    ASSEMBLY_RULES: (
        gettext_noop("General assemblies can no longer decide here."),
        gettext_noop("General assemblies can then decide here."),
    ),
}
"""A name in a charter's `rules` -> the sentences for removing it and for adding it."""
_VERSION_TEXTS: Final = (
    gettext_noop("We drop version %(number)s of Folkmoot’s rules."),
    gettext_noop("We move to version %(number)s of Folkmoot’s rules."),
)


def list_terms(council: Council, names: PeopleNames, effect: Mapping[str, Any], *, in_full: bool = False) -> list[str]:
    """Return the small print for an effect, which is given as plain data.

    in_full: True if the page does not have the sentences for a charter's changes yet.
    """
    kind, lines = effect["kind"], []
    if kind == "charter":
        return list(_list_charter_terms(council, names, effect, in_full))
    if kind == "office" and len(effect["members"]) > MAX_NAMED_PEOPLE:
        lines.append(format_member_names(names, effect["members"]))
    if kind in _CODED_KINDS:
        lines.append(names.language.gettext("Code: %(code)s", code=format_effect_code(effect)))
    return lines


def _list_charter_terms(
    council: Council, names: PeopleNames, effect: Mapping[str, Any], in_full: bool
) -> Iterator[str]:
    old, new = find_charter_data(council, effect["replaces"]) or council.charter.data(), effect["charter"]
    for path in list_changed_paths(old, new):
        before, after = get_value(old, path), get_value(new, path)
        is_rounded = any(isinstance(value, int) and value % _UNITS.get(path[0], 1) for value in (before, after))
        if path == ("rules",) and (sentences := describe_rule_names(before, after, names.language)):
            yield sentences
        elif path not in FIELD_TEXTS or is_rounded or (None in (before, after) and path != ("size", "reason")):
            yield f"{'.'.join(path)}: {format_value(after)}"
        elif in_full:
            for name in reversed(path):
                before, after = {name: before}, {name: after}
            yield from describe_rule_changes(before, after, len(council.head.members), names.language)


def describe_rule_names(before: object, after: object, language: Language) -> str:
    """Say what a charter's `rules` lose and gain, as charter_words.js does. Empty unless each name has a sentence."""
    if not (isinstance(before, list) and isinstance(after, list)):
        return ""
    sentences = []
    for name in (*before, *after):
        if (is_added := name in after) and name in before:
            continue
        if version := re.fullmatch("folkmoot/([0-9]+)", str(name)):
            sentences.append(language.gettext(_VERSION_TEXTS[is_added], number=version[1]))
        elif texts := _RULE_TEXTS.get(str(name)):
            sentences.append(language.gettext(texts[is_added]))
        else:
            return ""
    return " ".join(sentences)


def format_value(value: object) -> str:
    """Write a signed value exactly, as charter_words.js does."""
    match value:
        case None:
            return "–"
        case bool():
            return str(value).lower()
        case bytes():
            return value.hex()
        case list() | tuple():
            return f"[{', '.join(map(format_value, value))}]"
        case dict():
            return f"({'; '.join(f'{name}: {format_value(value[name])}' for name in sorted(value))})"
        case _:
            return str(value)
