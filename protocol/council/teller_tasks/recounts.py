"""Tell when a teller has to ask for the members' answers to a question from above to be counted again (7.14).

These are duties, so a later release can change them. The node knows which questions are open above, and signs.
"""

from collections.abc import Callable
from typing import Final

from ...time_units import DAY_MS
from ..core import CoreCouncil
from ..operations.seats import Recount
from ..voting.ballot import Ballot

__all__ = ["compute_closing_time", "compute_recount_delay", "is_recount_due", "is_tally_due"]

_LONGEST_DELAY: Final = 300_000
_SHORTEST_DELAY: Final = 1_000


def compute_closing_time(council: CoreCouncil, ballot: Ballot) -> int:
    """Return until when the members below can answer an accepted ballot of `council` with lists, in ms.

    Its length is taken from its tellers. The opener's own time could move the closing time beyond the deadline.
    """
    accepted: dict[bytes, int] = {}
    for id, (teller, _) in ballot.accepts.items():
        accepted[teller] = min(council.time_of(id), accepted.get(teller, council.time_of(id)))
    length = ballot.body.deadline - sorted(accepted.values())[ballot.profile.f]
    return ballot.body.deadline - min(DAY_MS, length // 4)


def compute_recount_delay(deadline: int, now: int) -> int:
    """Return how long a teller waits after it has found that a count is due, in ms.

    If it has just been switched on, it still has to fetch the answers that others kept for it.
    """
    return max(_SHORTEST_DELAY, min(_LONGEST_DELAY, (deadline - now) // 4))


def is_recount_due(council: CoreCouncil, parent: bytes, ballot: bytes) -> bool:
    """Return whether a count would change the lead on a question, or has to keep its answers from growing too old."""
    return council.charter.behaviour.tellers_recount and council.fold.unabsorbed.preview().needs_recount(parent, ballot)


def is_tally_due(
    council: CoreCouncil, parent: bytes, ballot: bytes, closing: int, received: Callable[[bytes], int | None]
) -> bool:
    """Return whether a teller has to ask for the tally of a question whose closing time has passed.

    A council without seats records only one, since the difference between two would show single answers.

    received: returns when an operation reached the teller, ms.
    """
    if not council.charter.behaviour.answers_tallied:
        return False
    preview = council.fold.unabsorbed.preview()
    if council.head.seats or (parent, ballot) not in preview.state().tallies:
        return preview.has_new_tally(parent, ballot)
    # It also asks if that adds no entry. Otherwise the first late answer would cause one.
    tellers = {teller.key for teller in council.head.tellers}
    wanted = Recount(parent, ballot, tally=True)
    counts = [id for id, one in council.fold.recounts.items() if one.body == wanted and one.author in tellers]
    return all(_leaves_out_timely(council, count, closing, received) for count in reversed(counts))


def _leaves_out_timely(
    council: CoreCouncil, count: bytes, closing: int, received: Callable[[bytes], int | None]
) -> bool:
    """Return whether an operation that arrived before the closing time is not in the past of `count`.

    Its time proves nothing: a dishonest teller can sign it after the closing time, on only its friends' answers.
    """
    dag = council.dag
    waiting = list(council.heads())
    seen = set(waiting)
    while waiting:
        id = waiting.pop()
        if id == count or dag.builds_on(count, [id]):
            continue
        if (received(id) or closing) < closing:
            return True
        deps = {dag.ids[row] for row in dag.deps(dag.rows[id])} - seen
        seen |= deps
        waiting += sorted(deps)
    return False
