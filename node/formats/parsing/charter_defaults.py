"""The values that commands, programs and pages use for a part that someone adds to a charter."""

from typing import Any, Final

DEFAULT_PARTS: Final[dict[str, dict[str, Any]]] = {
    "mandates": {"term": 365 * 86_400, "terms": 2, "notice": 3_600, "petition": ["at_least", 1, 5]},
    "endorsement": {"threshold": ["more_than", 1, 2], "notice": 7 * 86_400},
    "check": {"questions": 5, "stay": 14 * 86_400},
}
