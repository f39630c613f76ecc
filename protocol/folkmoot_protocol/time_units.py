"""The lengths of a day and an hour. Charters state periods in seconds, and operations state times in milliseconds."""

from typing import Final

__all__ = ["DAY_MS", "DAY_SECONDS", "HOUR_MS", "HOUR_SECONDS"]

DAY_SECONDS: Final = 86_400
"""A period of 24 hours. A day in a local calendar is shorter or longer when the clocks change."""
DAY_MS: Final = DAY_SECONDS * 1000
HOUR_SECONDS: Final = 3600
HOUR_MS: Final = HOUR_SECONDS * 1000
