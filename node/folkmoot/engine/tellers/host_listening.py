"""What a host measures once for all its councils, whose processes are too short-lived to have witnesses of their own.

The host's witnesses are the nodes that use its gateway. Its councils see them as one. Times are in ms since 1970.
"""

from collections.abc import Collection
from typing import Final

import msgspec

from folkmoot.engine.tellers.presence import Presence, Presences
from folkmoot.engine.tellers.ways import CALLERS, Way, get_start_of_use
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot

HOSTS_WITNESSES: Final = b"host's witnesses"
"""The key under which a hosted council keeps `HostListening.witnesses`."""


class HostListening(msgspec.Struct, frozen=True):
    """How a host has listened up to now.

    program: the presence of the process that accepts the connections.
    witnesses: that of all its witnesses together.
    proven_at: when the latest question was sent that one of them has answered.
    callers: the presence of those who connect from outside. They can end a wait, but never start one.
    called_at: when the latest of them did so.
    """

    program: Presence = msgspec.field(default_factory=Presence)
    witnesses: Presence = msgspec.field(default_factory=Presence)
    proven_at: int = 0
    callers: Presence = msgspec.field(default_factory=Presence)
    called_at: int = 0

    @property
    def is_reached(self) -> bool:
        """Whether someone outside the local network is there."""
        return self.witnesses.is_here or self.callers.is_here


def merge_presences(presences: Collection[Presence]) -> Presence:
    """Return the presence of a group of witnesses, of which any one is enough."""
    here = [one for one in presences if one.is_here]
    return Presence(
        seen_at=max((one.outside_at for one in presences), default=0),
        lasting_at=max((one.lasting_at for one in presences), default=0),
        since=min((one.since for one in here), default=0),
        back_at=min((one.back_at for one in here), default=0),
        is_here=bool(here),
    )


def list_hosted_ways(council: Council, ballot: Ballot, presences: Presences) -> list[Way]:
    """Return the ways of a hosted council's ballot. All its votes come from outside, so only a witness is needed."""
    has_witness = presences.get(HOSTS_WITNESSES).lasting_at >= get_start_of_use(council, ballot)
    return [Way("connection", {HOSTS_WITNESSES, CALLERS})] if has_witness else []
