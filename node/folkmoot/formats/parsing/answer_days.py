"""How many days the top of a federation should allow for endorsements."""

from typing import Final

ANSWER_DAYS: Final = (7, 14, 21, 28)
"""For two to five tiers. Each tier in between passes on two thirds of the time, and communes need about a week."""


def suggest_answer_days(tiers: int) -> int:
    """Return the days for a federation with this many tiers, including the communes and itself."""
    return ANSWER_DAYS[min(max(tiers - 2, 0), len(ANSWER_DAYS) - 1)]
