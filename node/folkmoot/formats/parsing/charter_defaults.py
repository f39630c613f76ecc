"""The values that commands, programs and pages use for a part that someone adds to a charter."""

from typing import Any, Final

from folkmoot_protocol.time_units import DAY_SECONDS

DEFAULT_PARTS: Final[dict[str, dict[str, Any]]] = {
    "mandates": {"term": 365 * DAY_SECONDS, "terms": 2, "notice": 3_600, "petition": ["at_least", 1, 5]},
    "endorsement": {"threshold": ["more_than", 1, 2], "notice": 7 * DAY_SECONDS},
    "check": {"questions": 5, "stay": 14 * DAY_SECONDS},
}
