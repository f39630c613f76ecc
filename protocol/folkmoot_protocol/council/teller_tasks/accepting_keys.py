"""Check the tellers' keys that the opener of a secret ballot has chosen."""

from math import comb
from typing import Final

from ...tellers.secret_votes import MAX_QUORUMS
from ...time_units import DAY_MS
from ..core import CoreCouncil
from ..voting.ballot import Ballot

__all__ = ["KEY_SHARING_PERIOD", "can_share_key", "is_teller_left_out"]

KEY_SHARING_PERIOD: Final = 7 * DAY_MS
"""How far apart the deadlines of ballots with the same key may be, ms. The key is kept until the last one is over."""


def can_share_key(first: Ballot, second: Ballot, now: int) -> bool:
    """Return whether a teller that has accepted `first` can use the same key for `second`.

    now: the teller's clock, ms.
    """
    return now < first.current.deadline and abs(first.body.deadline - second.body.deadline) <= KEY_SHARING_PERIOD


def is_teller_left_out(council: CoreCouncil, ballot: Ballot, now: int) -> bool:
    """Return whether a secret ballot names no usable key of a teller that has an unused one.

    With fewer tellers, the last one to decrypt can read the result and withhold it. Only keys that arrived before the
    ballot count, so a teller cannot stop a ballot by publishing its key late, or never.

    now: the teller's clock, ms.
    """
    assert ballot.votes is not None
    register = council.ballot_box.keys
    rows = council.dag.rows
    named = ballot.votes.keys
    ready = {
        teller
        for id, (teller, key) in register.all.items()
        if teller in ballot.tellers and rows[id] < rows[ballot.id] and not _list_earlier(council, key, ballot)
    }
    if ready - named.keys() and comb(len(named) + 1, ballot.profile.q) <= MAX_QUORUMS:
        return True
    return any(
        other.withdrawn() or not can_share_key(other, ballot, now)
        for teller in sorted(ready & named.keys())
        for other in _list_earlier(council, named[teller], ballot)
    )


def _list_earlier(council: CoreCouncil, key: bytes, ballot: Ballot) -> list[Ballot]:
    """Return the ballots that name a key and arrived before `ballot`."""
    ballot_box = council.ballot_box
    rows = council.dag.rows
    return [
        ballot_box.ballots[id]
        for id in ballot_box.keys.ballots_of(key)
        if id in ballot_box.ballots and rows[id] < rows[ballot.id]
    ]
