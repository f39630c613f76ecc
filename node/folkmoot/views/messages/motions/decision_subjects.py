"""Find the subject of a decision, such as an office or the charter, in order to detect conflicts.

Of several decisions on one subject, the last one wins. Members are therefore warned about open motions and ballots on
the same subject.
"""

from collections.abc import Mapping
from typing import Any, Final

from folkmoot.support.name_matching import normalized_name

_SUBJECT_FIELDS: Final = {
    "admit": "request",
    "remove": "membership",
    "adopt": "proposal",
    "office": "office",
    "elect": "office",
    "form": "committee",
    "reform": "committee",
    "dissolve": "committee",
    "mandate": "parent",
    "elect-delegates": "parent",
    "recall": "parent",
    "charter": None,
    "tellers": None,
}
"""Kind of change that a decision makes (effect) -> the field that names what it changes.

None if a council has only one, such as its charter.
"""
_EQUIVALENT_KINDS: Final = {
    "elect": "office",
    "reform": "form",
    "dissolve": "form",
    "elect-delegates": "mandate",
    "recall": "mandate",
}
"""Kind of change that a decision makes -> another kind that changes the same thing in a different way."""


def find_decision_subject(effect: Mapping[str, Any] | None) -> tuple[str, str] | None:
    """Return the subject that a decision changes, as a pair of its kind and its id or name: `("office", "treasurer")`.

    Of two changes with the same subject, the later one replaces the earlier one. None for changes that cannot conflict
    with others.

    effect: the change, as plain data.
    """
    if effect is None or effect["kind"] not in _SUBJECT_FIELDS:
        return None
    kind = effect["kind"]
    field = _SUBJECT_FIELDS[effect["kind"]]
    name = "" if field is None else str(effect[field])
    return _EQUIVALENT_KINDS.get(kind, kind), normalized_name(name) if field in ("office", "committee") else name
