"""Set one rule in a charter's plain data, and say why a council cannot have the result."""

from copy import deepcopy
from typing import Any, Final

from msgspec import inspect

from folkmoot.errors import Refused
from folkmoot.formats.i18n.english import Language, gettext_noop
from folkmoot.formats.parsing.charter_defaults import DEFAULT_PARTS
from folkmoot.views.messages.motions.charter_notes import describe_size_conflict
from folkmoot.views.messages.motions.charter_sentences import Rule
from folkmoot_protocol.council.charter import ASSEMBLY_RULES, SHARES_RULES, Charter, parse_charter
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.motions import can_decide_while_forming
from folkmoot_protocol.council.operations.kinds import CharterChange
from folkmoot_protocol.errors import Malformed

ANYONE: Final = ["at_least", 1, 1_000_000]
"""A quorum that one person meets."""
_PRESETS: Final[dict[str, dict[str, Any]]] = {**DEFAULT_PARTS, "second": {"after": 1800, "quorum": ANYONE}}
_OMITTED_IF_EMPTY: Final = ("ballots.openers", "size.reason")
NEEDS_MAJORITY: Final = gettext_noop("This rule needs more than half, so that a minority cannot decide for everyone.")
_FAULTS: Final = {
    "charter-name": gettext_noop("We need a name."),
    "charter-size": gettext_noop("A size below 25 or above 50 needs a reason."),
    "charter-thresholds": NEEDS_MAJORITY,
    "charter-check": gettext_noop("A reviewer is only possible while decisions wait for the communes."),
    "charter-assembly": gettext_noop("Assemblies cannot be combined with classes of members, or with communes."),
}
_OTHER_FAULT: Final = gettext_noop("A value is too large, too small or too long. Choose another.")


def get_preset(field: str) -> Any:
    """Return the value with which a field starts if its part of the charter is added, or None."""
    *_, part, key = ["", *field.split(".")]
    return _PRESETS.get(part, {}).get(key)


def get_range(field: str) -> tuple[int, int]:
    """Return the protocol's limits for a field that is a number, or for the length of one that is a text."""
    kind = inspect.type_info(Charter)
    for key in field.split("."):
        assert isinstance(kind, inspect.StructType)
        kind = next(one.type for one in kind.fields if one.name == key)
        kind = kind.types[0] if isinstance(kind, inspect.UnionType) else kind
    if isinstance(kind, inspect.StrType):
        return kind.min_length or 0, kind.max_length or 0
    assert isinstance(kind, inspect.IntType)
    return kind.ge or 0, kind.le or 0


def set_rule(charter: dict[str, Any], rule: Rule, value: Any) -> dict[str, Any]:
    """Return a copy of a charter with a rule set to `value`. None removes the part to which the rule belongs."""
    data = deepcopy(charter)
    (*path, key) = rule[0].split(".")
    if path == ["rules"]:
        return _set_option(data, key, is_on=value is not None)
    parent = part = data
    for step in path:
        if step == "*":
            part = dict(part)[rule[1]]
            continue
        if step not in part:
            # With shares, each quorum has to say what it counts.
            part[step] = deepcopy(_PRESETS[step]) | ({"of": "heads"} if "of" in part else {})
        parent = part
        part = part[step]
    if not value and rule[0] in _OMITTED_IF_EMPTY:
        part.pop(key, None)
    elif value is None:
        del parent[path[-1]]
    else:
        part[key] = value
    return data


def _set_option(data: dict[str, Any], option: str, *, is_on: bool) -> dict[str, Any]:
    if is_on:
        return data if option in data["rules"] else {**data, "rules": [*data["rules"], option]}
    options = {option}
    if option == ASSEMBLY_RULES:
        data = {key: part for key, part in data.items() if key not in ("assembly", "shares")}
        options.add(SHARES_RULES)
    return {**data, "rules": [one for one in data["rules"] if one not in options]}


def check_charter(council: Council, data: dict[str, Any], language: Language) -> Charter:
    """Parse a proposed charter. Raise `Refused` with a sentence for members if it could not take effect today."""
    state = council.coming()
    if data == state.charter.data():
        return state.charter
    if state.forming and not can_decide_while_forming(state.charter, CharterChange(data, state.charter.digest())):
        words = language.gettext("There are too few of you to decide anything yet: more people have to join first.")
        raise Refused("charter", words)
    if conflict := describe_size_conflict(council, data["size"]["min"], data["size"]["max"], language):
        raise Refused("charter", conflict)
    try:
        return parse_charter(data)
    except Malformed as error:
        rule = error.rule if data["name"] else "charter-name"
        raise Refused("charter", language.gettext(_FAULTS.get(rule, _OTHER_FAULT))) from error
