"""The limit on the pause between attempts to connect, on which tellers rely too."""

from typing import Final

MAX_DELAY: Final = 300.0
"""The longest time between attempts to connect to a peer, in seconds."""
