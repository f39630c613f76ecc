"""What follows if tellers report that they have lost their keys for a secret ballot, as after a restore (17.3).

This guides honest tellers and readers. No operation's validity depends on it.
"""

from typing import Final

from .ballot import Ballot

__all__ = ["LOST_KEY_RULE", "has_usable_turn", "lacks_keys", "list_awaited_key_holders", "list_keyless_tellers"]

LOST_KEY_RULE: Final = "lost key"
"""The rule of such a report. A teller that declines with `key` may still have its own, and accept the ballot later."""


def list_keyless_tellers(ballot: Ballot) -> set[bytes]:
    """Return the tellers that have reported the loss of their key for this ballot."""
    return set(ballot.map_declines(LOST_KEY_RULE).values())


def lacks_keys(ballot: Ballot) -> bool:
    """Return whether a ballot's votes are still sealed, and fewer tellers than a quorum have their keys."""
    votes = ballot.votes
    if votes is None or len(votes.tellers) - len(list_keyless_tellers(ballot)) >= votes.q:
        return False
    return all(turn.place + 1 < votes.q for turn in votes.turns.values())


def has_usable_turn(ballot: Ballot, teller: bytes) -> bool:
    """Return whether a teller has had its turn in a quorum in which no one has reported a loss."""
    votes = ballot.votes
    keyless = list_keyless_tellers(ballot)
    assert votes is not None
    return any(one.teller == teller and keyless.isdisjoint(votes.quorums[one.quorum]) for one in votes.turns.values())


def list_awaited_key_holders(ballot: Ballot) -> list[bytes]:
    """List the tellers that a closed ballot waits for because others have lost their keys. Empty if none has."""
    votes = ballot.votes
    keyless = list_keyless_tellers(ballot)
    if votes is None or not keyless or lacks_keys(ballot):
        return []
    holders = set(votes.tellers) - keyless
    present = holders & {close.teller for close in ballot.current.closes.values()}
    done = {turn.quorum: turn.place + 1 for turn in sorted(votes.turns.values(), key=lambda turn: turn.place)}
    rests = (quorum[done.get(number, 0) :] for number, quorum in enumerate(votes.quorums))
    rest = min(filter(present.issuperset, rests), key=len, default=None)
    return sorted(holders - present) if rest is None else list(rest[:1])
