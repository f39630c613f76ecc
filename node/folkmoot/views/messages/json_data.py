"""Convert the contents of operations, and the changes that decisions make, to JSON."""

import json
import re
from collections.abc import Mapping
from fractions import Fraction
from typing import TYPE_CHECKING, Any, Final

from folkmoot.support.name_matching import normalized_name
from folkmoot_protocol.ids import format_did_key, format_node_key, format_operation_id
from folkmoot_protocol.time_units import DAY_MS

if TYPE_CHECKING:
    from folkmoot_protocol.council.council import Council

ID_FIELDS = {"ballot", "membership", "on", "operation", "parent", "proposal", "seat", "version"}
"""Fields that always hold an id, even if it is that of another council, or of an operation that is not here."""
_SPELLED_FIELDS: Final = {
    "office": "office",
    "form": "committee",
    "hand-up": "matter",
    "ask": "text",
    "seat": "application",
}
_REASON_FIELDS: Final = {"instruct": "why", "stay": "text"}
_DIRECTION_MARK: Final = re.compile(r"[\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]")
_MIN_TERM_SHIFT_MS: Final = 600_000
_MAX_TERM_SHIFT_MS: Final = 14 * DAY_MS
KEY_FORMATS = {"device": format_did_key, "person": format_did_key, "node": format_node_key}


def to_json_value(value: Any) -> Any:
    """Convert a value of an operation's body to what JSON can represent, with bytes as hex."""
    if isinstance(value, bytes):
        return value.hex()
    if isinstance(value, Mapping):
        return {str(key): to_json_value(item) for key, item in value.items()}
    if isinstance(value, list | tuple):
        return [to_json_value(item) for item in value]
    return value


def effect_data(effect: Mapping[str, Any]) -> dict[str, Any]:
    """Convert a change that a decision makes (`effect`) to what JSON can represent."""
    return {key: to_json_value(value) for key, value in effect.items()}


def format_ids(council: "Council", fields: Mapping[str, Any]) -> dict[str, Any]:
    """Convert the fields of an operation or an effect to JSON, with ids and keys as the rest of the API writes them.

    Other bytes, such as hashes and signatures, are in hex.
    """

    def convert(name: str, value: Any) -> Any:
        if isinstance(value, Mapping):
            return format_ids(council, value)
        if isinstance(value, list | tuple):
            return [convert(name, item) for item in value]
        if isinstance(value, bytes) and len(value) == 32:
            if name in ID_FIELDS or value in council.dag.rows:
                return format_operation_id(value)
            if name in KEY_FORMATS:
                return KEY_FORMATS[name](value)
        return to_json_value(value)

    return {str(name): convert(name, value) for name, value in fields.items()}


def is_same_effect(first: Mapping[str, Any], second: Mapping[str, Any]) -> bool:
    """Return whether two changes that members propose, as the API shows them, are the same.

    They give the same people the same power. The spelling of a new name, the order of people and the reasons do not
    matter. Terms may differ a little, so this is not transitive: always compare with what the member has read.
    """
    if first["kind"] == second["kind"] == "mandate":
        return _is_same_mandate(first, second)
    return _normalize_effect(first) == _normalize_effect(second)


def build_effect_key(effect: Mapping[str, Any]) -> str:
    """Return a text that is equal for changes that are the same by `is_same_effect`. It ignores a mandate's term."""
    fields = {name: value for name, value in _normalize_effect(effect).items() if name not in ("since", "until")}
    return json.dumps(fields, sort_keys=True, default=str)


def get_spelling(effect: Mapping[str, Any]) -> object:
    """Return the field of a change in which equal changes must not differ, or both could take effect.

    That is a name or a question as it was typed, or the id of an application for a seat. None for other changes.
    """
    return effect.get(_SPELLED_FIELDS.get(effect["kind"], ""))


def get_reason(effect: Mapping[str, Any]) -> str:
    """Return the mover's reason that would be recorded as a part of a change, or an empty text."""
    return str(effect.get(_REASON_FIELDS.get(effect["kind"], ""), ""))


def _is_same_mandate(first: Mapping[str, Any], second: Mapping[str, Any]) -> bool:
    """Return whether two proposed mandates are the same. A mandate lets a person represent the council in another.

    Each begins when its motion was made, so they match if they end at the same time, or last equally long and end
    within a tenth of that length (ten minutes to 14 days). Terms of a week or more can end less than a day apart,
    as the same date does in different time zones.
    """
    lengths = [int(effect["until"]) - int(effect["since"]) for effect in (first, second)]
    distance = abs(int(first["until"]) - int(second["until"]))
    has_same_parties = all(first[name] == second[name] for name in ("parent", "delegates"))
    max_shift = min(max(lengths[0] // 10, _MIN_TERM_SHIFT_MS), _MAX_TERM_SHIFT_MS)
    is_repeated = lengths[0] == lengths[1] and distance <= max_shift
    ends_together = distance < (DAY_MS if min(lengths) >= 7 * DAY_MS else 1)
    return has_same_parties and (is_repeated or ends_together)


def _normalize_words(text: str) -> str:
    """Return words without their spelling, unless they have direction marks, which can turn 109 into 901."""
    return text if _DIRECTION_MARK.search(text) else normalized_name(text)


def _normalize_effect(effect: Mapping[str, Any]) -> dict[str, Any]:
    normalized = dict(effect)
    if effect["kind"] in ("office", "form", "reform", "dissolve"):
        if name := _SPELLED_FIELDS.get(effect["kind"]):  # Two existing committees can differ in spelling alone.
            normalized[name] = _normalize_words(normalized[name])
        if normalized.get("remit") is not None:
            normalized["remit"] = normalized["remit"].casefold().split()
        if normalized.get("members") is not None:
            normalized["members"] = sorted(normalized["members"])
    elif effect["kind"] == "shares":
        normalized["shares"] = sorted(effect["shares"])
    elif effect["kind"] == "tellers":
        normalized["tellers"] = sorted((teller["key"], teller["node"]) for teller in effect["tellers"])
    elif effect["kind"] == "instruct":
        normalized = {
            **normalized,
            "why": "",
            "split": _sum_shares(effect.get("split", ())),
            "allowed": sorted(set(map(repr, effect.get("allowed", ())))),
        }
    elif effect["kind"] in ("ask", "answer"):
        normalized["text"] = _normalize_words(effect["text"])
    elif effect["kind"] == "hand-up" and effect["handed"]:  # Only its exact spelling takes a subject back.
        normalized["matter"] = _normalize_words(effect["matter"])
    elif effect["kind"] == "stay":
        normalized["text"] = ""  # The reason does not matter.
    return normalized


def _sum_shares(split: Any) -> dict[str, Fraction]:
    """Return the fraction of a member council's vote that goes to each choice, keyed by the choice's `repr`.

    split: `(numerator, denominator, choice)` items. Fractions for the same choice are added up.
    """
    shares: dict[str, Fraction] = {}
    for numerator, denominator, choice in split:
        shares[repr(choice)] = shares.get(repr(choice), Fraction(0)) + Fraction(numerator, denominator)
    return shares
