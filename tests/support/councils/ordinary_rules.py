"""The versions of the rules that differ for a council without seats."""

from typing import Final

from protocol.council.rules import NEWEST_RULES, RULES_BY_VERSION

__all__ = ["ORDINARY_RULES"]

ORDINARY_RULES: Final = {
    name: rules
    for name, rules in RULES_BY_VERSION.items()
    if rules.ticket_version <= RULES_BY_VERSION[NEWEST_RULES].ticket_version
}
"""The oldest first. Seeds choose among these, so a version for federations changes no story of a single council."""
