"""The known addresses of a peer, and the delays between attempts to connect."""

import math
from dataclasses import dataclass, field
from typing import Final

import trio

from folkmoot.support.dial_delay import MAX_DELAY

FIRST_DELAY: Final = 0.5
"""The time between the first and the second attempt to connect to a peer, in seconds."""
# The delay doubles up to this limit, or up to `_SECONDS_PER_PEER` for each dialled peer if that is more.
_DOUBLING_LIMIT_SECONDS: Final = 8.0
_SECONDS_PER_PEER: Final = 0.25
_GROWTH_FACTOR: Final = 1.05
_MAX_OPTIONAL_DELAY: Final = 1800.0
_SECONDS_PER_OPTIONAL_PEER: Final = 60.0
_RECORD_RESET_SECONDS: Final = 600.0
MOST_ADDRESSES: Final = 16
ADDRESS_SOURCES: Final = ("settings", "person", "record", "ticket", "roll", "mdns", "met", "proposal", "claimed")
"""The sources from which a peer's addresses can come, the most trusted first.

`record`: the peer's address record. `ticket`: an invitation. `roll`: the list of a council's members and nodes. `met`:
an earlier connection. `claimed`: the peer's own answer, if it was connected from another network. `proposal`: a
proposed change of tellers; such addresses serve for one visit, and are not kept.
"""
_PEER_SOURCES: Final = ("record", "claimed")


@dataclass(slots=True)
class PeerRoute:
    """How to reach one peer: its addresses by source, whether it is being dialled, and why the last attempt failed."""

    addresses: dict[str, tuple[str, ...]] = field(default_factory=dict)
    """The peer's addresses by source (see `ADDRESS_SOURCES`), as multiaddrs without PeerId."""
    reached_at: str | None = None
    """The address at which this node has last dialled the peer with success, since it started."""
    seen: int | None = None
    last_error: str | None = None
    version_error: str | None = None
    """Why this node cannot exchange data with the peer although they are connected, or None."""
    known_rules: tuple[str, ...] | None = None
    """The rules, such as `folkmoot/5`, that the peer's program knows. None until it has sent them."""
    awaits_rules: bool = False
    """Whether a survey has asked for `known_rules`, and the peer has not sent them since."""
    synced: dict[bytes, trio.Event] = field(default_factory=dict)
    """Council for which the peer was visited -> an event that is set after a complete sync."""
    record_reset_at: float = -math.inf
    """When an address record last reset the delays between attempts, by trio's clock."""
    tried_at: float = -math.inf
    """When it last connected, or an attempt failed, by trio's clock."""
    dialling: bool = False
    has_failed: bool = False
    """Whether the last attempt brought no direct connection, so that another neighbour is needed in its place."""
    changed: trio.Event = field(default_factory=trio.Event)
    resets_delay: bool = True
    """Whether the delays between attempts start again from the shortest, because a change makes a connection likely."""

    def dial_now(self, *, resets_delay: bool = True) -> None:
        """Wake the task that connects to this peer, so that it tries now instead of waiting for its next attempt.

        resets_delay: whether the delays between attempts start again from the shortest.
        """
        self.resets_delay = resets_delay
        self.changed.set()
        self.changed = trio.Event()

    def set_record(self, addresses: tuple[str, ...]) -> None:
        """Replace the addresses from the peer's address record, and dial at once if one is new.

        The delays start again from the shortest at most every ten minutes, since the peer can name any computer.
        """
        is_new = not set(addresses) <= set(self.addresses.pop("record", ()))
        if addresses:
            self.addresses["record"] = addresses
        if is_new:
            may_reset = trio.current_time() >= self.record_reset_at + _RECORD_RESET_SECONDS
            if may_reset:
                self.record_reset_at = trio.current_time()
            self.dial_now(resets_delay=may_reset)

    def list_claimed_addresses(self) -> set[str]:
        """Return the addresses that only the peer itself has named, without a trace in any log."""
        others = {text for source, texts in self.addresses.items() if source not in _PEER_SOURCES for text in texts}
        return set(self.list_addresses()) - others

    def list_addresses(self) -> tuple[str, ...]:
        """Return up to `MOST_ADDRESSES` distinct addresses of the peer, in the order of `ADDRESS_SOURCES`.

        Those from the most trusted source, this node's own settings, come first.
        """
        unique = dict.fromkeys(address for source in ADDRESS_SOURCES for address in self.addresses.get(source, ()))
        return tuple(unique)[:MOST_ADDRESSES]


def compute_next_delay(delay: float, peer_count: int) -> float:
    """Return how many seconds to wait after the next attempt to connect, if that attempt fails too.

    Delays first double, and after a few seconds each is a twentieth longer than the last. So a peer that was away for
    an hour is tried again within about five minutes of its return, and a phone does not pay for all those that are away
    for days.

    delay: the seconds before that attempt.
    peer_count: the number of peers to which this node tries to connect.
    """
    limit = max(_DOUBLING_LIMIT_SECONDS, _SECONDS_PER_PEER * peer_count)
    return min(limit, delay * 2) if delay < limit else min(max(limit, MAX_DELAY), delay * _GROWTH_FACTOR)


def compute_optional_delay(delay: float, peer_count: int) -> float:
    """Return the next delay for a direct connection that this node can do without, and that may never be possible.

    Delays grow fourfold, up to half an hour. With many peers, they grow until there is one attempt a minute in all.
    The arguments are those of `compute_next_delay`.
    """
    return min(delay * 4, max(_MAX_OPTIONAL_DELAY, _SECONDS_PER_OPTIONAL_PEER * peer_count))
