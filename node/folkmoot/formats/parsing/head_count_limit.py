"""The size from which a commune tells its federation how many members gave its answer."""

from typing import Final

MIN_COUNTED_PEOPLE: Final = 10
"""Among fewer people, that number would suggest how each of them answered."""
