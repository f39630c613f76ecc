"""The versions of the rules among which the random stories of a single council choose."""

from typing import Final

from folkmoot_protocol.council.rules import NEWEST_RULES, RETIRED_RULES, RULES_BY_VERSION

__all__ = ["ORDINARY_RULES"]

ORDINARY_RULES: Final = {
    name: rules for name, rules in RULES_BY_VERSION.items() if name in {*RETIRED_RULES, NEWEST_RULES}
}
"""The oldest first. The newest stands for all that have the door, so that a new version changes no seed's choice."""
