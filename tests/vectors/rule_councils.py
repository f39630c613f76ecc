"""The test vectors `rules-*.json` and `limits-*.json`: councils whose steps each break one rule, or depend on one."""

from collections.abc import Callable
from typing import Any

from tests.vectors.agreement_rules import agreement_rules
from tests.vectors.decision_rules import decision_rules
from tests.vectors.federation_rules import parent_rules, seat_rules
from tests.vectors.limits import large_council, long_promise, room_in_turn, room_of_first_rules
from tests.vectors.newer_rules import newer_rules
from tests.vectors.opening_rules import opening_rules
from tests.vectors.record_rules import record_rules
from tests.vectors.references import references
from tests.vectors.sealed_vote_rules import sealed_vote_rules
from tests.vectors.turn_rules import turn_rules

__all__ = ["RULE_COUNCILS"]

RULE_COUNCILS: dict[str, Callable[[], dict[str, Any]]] = {
    "rules-references": references,
    "rules-records": record_rules,
    "rules-decisions": decision_rules,
    "rules-order": turn_rules,
    "rules-newer": newer_rules,
    "rules-parents": parent_rules,
    "rules-seats": seat_rules,
    "rules-ballot-terms": opening_rules,
    "rules-ballot-counts": agreement_rules,
    "rules-secret": sealed_vote_rules,
    "limits-members": large_council,
    "limits-promise": long_promise,
    "limits-room": room_of_first_rules,
    "limits-room-in-order": room_in_turn,
}
"""The function that builds each vector, by file name without `.json`."""
