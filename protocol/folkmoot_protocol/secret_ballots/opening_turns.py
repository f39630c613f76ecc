"""Determine which teller is next in decrypting the votes of a secret ballot.

The tellers take turns: each shuffles the votes and removes its layer of encryption. Every teller works out whose turn
it is from the log, the times at which operations arrived, and its own clock. So tellers may disagree for a while. That
costs a wasted turn, but never leads to a wrong result: every quorum decrypts the same votes, and what was published
stays valid.
"""

from collections.abc import Mapping, Sequence
from collections.abc import Set as AbstractSet

__all__ = ["TurnPosition", "find_agreed_value", "find_next_turn", "find_turn_and_deadline"]

TurnPosition = tuple[int, int]
"""The position of a turn in opening the votes (one teller's shuffle): the number of the group of tellers (quorum) that
opens them, and how many of the group had their turn before.
"""


def find_agreed_value(precommits: Mapping[tuple[int, bytes], AbstractSet[bytes]], q: int) -> bytes | None:
    """Return the hash of the set of votes that the tellers agreed to decrypt, or None unless there is exactly one.

    A hash is agreed if a quorum of tellers gave it their final vote in one round. Dishonest tellers can get two hashes
    agreed by keeping the others apart, and decrypting both sets would reveal the votes by which they differ. So once
    there is a result, wait for the charter's `grace` and call this again before decrypting.

    precommits: (round, hash) -> the tellers that gave it their final vote.
    q: how many tellers are a quorum.
    """
    values = {value for (_, value), tellers in precommits.items() if len(tellers) >= q}
    return values.pop() if len(values) == 1 else None


def find_next_turn(
    quorums: Sequence[Sequence[bytes]],
    arrival_times: Mapping[TurnPosition, int],
    begun: int,
    now: int,
    grace: int,
    away: AbstractSet[bytes] = frozenset(),
    liars: AbstractSet[bytes] = frozenset(),
) -> TurnPosition | None:
    """Return which teller is next to shuffle the votes and remove its layer of encryption, as
    `(quorum, position in it)`.

    Return None once a quorum is complete, or if none can be completed any more. A teller that lets `grace` pass is left
    out of the next quorum. When no quorum is left, all are asked again, with more time.

    quorums: the tellers of each quorum, in the order of their turns.
    arrival_times: when each valid turn arrived here, ms.
    begun: when the first turn can begin, which is `grace` after the tellers agreed on the value, ms.
    now: ms.
    grace: how long to wait for each turn, ms.
    away: the tellers that did not close the ballot.
    liars: those whose turn was not valid. They are not asked again.
    """
    turn = find_turn_and_deadline(quorums, arrival_times, begun, now, grace, away, liars)
    return None if turn is None else turn[0]


def find_turn_and_deadline(
    quorums: Sequence[Sequence[bytes]],
    arrival_times: Mapping[TurnPosition, int],
    begun: int,
    now: int,
    grace: int,
    away: AbstractSet[bytes] = frozenset(),
    liars: AbstractSet[bytes] = frozenset(),
) -> tuple[TurnPosition, int] | None:
    """Return which teller is next in decrypting a secret ballot's votes, and until when to wait for it.

    The result is `((index in quorums, teller's position in that quorum), deadline in ms)`. It is None once all tellers
    of a quorum have taken their turns, or if no quorum can do so any more. `find_next_turn` describes the arguments.
    """
    if any((number, len(quorum) - 1) in arrival_times for number, quorum in enumerate(quorums)):
        return None
    candidates: list[tuple[int, int, Sequence[bytes]]] = []
    for number, quorum in enumerate(quorums):
        done = sum((number, position) in arrival_times for position in range(len(quorum)))
        if liars.isdisjoint(quorum[done:]):
            candidates.append((number, done, quorum[done:]))
    if not candidates:
        return None
    silent = set(away)
    since = begun
    while True:
        candidate = next((candidate for candidate in candidates if silent.isdisjoint(candidate[2])), None)
        if candidate is None:
            silent = set()
            grace = 2 * grace
            continue
        number, done, remaining = candidate
        since = max([since, *(arrival_times[number, position] for position in range(done))])
        if now < since + grace:
            return (number, done), since + grace
        silent.add(remaining[0])
        since += grace
