"""The limits for comparing this computer's clock with those of its peers."""

from typing import Final

from folkmoot_protocol.time_units import DAY_MS

RECENT_MS: Final = 600_000
"""The age up to which a contact with another node counts as recent, in ms. An idle node has at least one."""
MAX_OFFSET_MS: Final = 60_000
"""The most, in ms, that this clock may differ from those of most other nodes."""
MAX_MEMBER_OFFSET_MS: Final = 600_000
"""The most, in ms, that a teller's clock may differ from those of most members. Some people set theirs by hand."""
MEMBER_CLOCK_LIFETIME_MS: Final = 14 * DAY_MS
"""How long a member's report of her clock counts, how long such reports can stop a count, and how long a person's
confirmation overrules them, in ms.
"""
