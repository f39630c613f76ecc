"""Carry a proposed change of the charter over to a charter that was decided in the meantime."""

from typing import Any

from folkmoot_protocol.council.charter import VERSIONS, Charter, parse_charter
from folkmoot_protocol.errors import Malformed


class _Overlap(Exception):
    """Both changes set one field, to different values."""


def carry_over(base: Charter, proposed_charter: Charter, current: Charter) -> Charter | None:
    """Apply the change from `base` to `proposed_charter` to `current`. None if they overlap, or are invalid together.

    Every node gets the same bytes, so members who agree again on different nodes sign the same effect.
    """
    try:
        data = _merge(_split_rules(base), _split_rules(proposed_charter), _split_rules(current))
        return parse_charter({**data, "rules": sorted(data["rules"].values())})
    except (_Overlap, Malformed):
        return None


def _split_rules(charter: Charter) -> dict[str, Any]:
    options = {name: name for name in charter.rules if name not in VERSIONS}
    return {**charter.data(), "rules": {"version": charter.behaviour.version, **options}}


def _merge(base: Any, proposed: Any, current: Any) -> Any:
    if proposed in (base, current):
        return current
    if current == base:
        return proposed
    if not all(isinstance(part, dict) for part in (base, proposed, current)):
        raise _Overlap
    merged = {key: _merge(base.get(key), proposed.get(key), current.get(key)) for key in {**current, **proposed}}
    return {key: value for key, value in merged.items() if value is not None}
