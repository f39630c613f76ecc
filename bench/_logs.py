"""Measure the logs that one person's node stores.

These are her council's log and that of the council above, in full, and a part of a trace (a file that proves how a
decision follows from votes) for each further tier of councils. The councils are real, and every rule of the log
applies: 25 people with a node each, four tellers who agree by messages, and one ballot; and a council with 25 others as
members, each of which decided how it votes.
"""

from collections.abc import Sequence
from typing import Any, Final

from bench._commonwealth import CouncilTree, ParentBallot
from bench._count import TELLERS, TellerGroup, build_ballot_body
from bench._village import BenchCouncil, seed
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.teller_tasks.next_action import TellerAction
from folkmoot_protocol.tellers.signatures import pack_signatures

__all__ = ["measure_stored_data"]

SIZE: Final = 25
_FOUNDER: Final = seed("device", 0)


def measure_stored_data(legs: Sequence[int]) -> list[dict[str, Any]]:
    """Return how much data one person's node stores for a decision: one row for each number of tiers, with the number
    of operations, the bytes, and what is added with this tier.

    legs: the sizes, in bytes, of the parts of a trace (a file that proves how a decision follows from votes), from the
    highest council down.
    """
    operations, size = _measure_log(_simulate_primary_council())
    rows = [{"tiers": 1, "operations": operations, "bytes": size, "what": "her own council's log, after one ballot"}]
    parent_operations, parent_size = _measure_log(_simulate_parent_council())
    operations, size = operations + parent_operations, size + parent_size
    rows.append({"tiers": 2, "operations": operations, "bytes": size, "what": "and that of the council above"})
    for tier, leg in enumerate(legs[-3::-1], 3):
        size += leg
        rows.append({"tiers": tier, "operations": operations, "bytes": size, "what": "and a part of each trace"})
    return rows


def _measure_log(count: TellerGroup) -> tuple[int, int]:
    """Return the number of operations in the log of a simulated council (`count`), and their size in bytes."""
    return len(count.said), sum(len(envelope.encode()) for envelope in count.said.values())


def _open(count: TellerGroup) -> bytes:
    """Open a ballot among all members of a simulated council (`count`) as its founder, let the tellers agree to count
    it, and return its id.
    """
    ballot = count.say(_FOUNDER, TellerAction("ballot.open", build_ballot_body(count.council, count.now + 600_000)))
    count.settle()
    assert count.council.ballot_box.ballots[ballot].accepted()
    return ballot


def _close(count: TellerGroup, ballot: bytes, vote_count: int) -> None:
    state = count.council.ballot_box.ballots[ballot]
    count.now = state.body.deadline
    count.wait(lambda: state.certified)
    (certified,) = state.certified.values()
    assert len(state.counted(state.instances[0], next(iter(state.instances[0].values)))) == vote_count, certified


def _simulate_primary_council() -> TellerGroup:
    """Create a council of 25 people, hold a ballot in it, and return it."""
    count = TellerGroup(BenchCouncil(SIZE, TELLERS))
    ballot = _open(count)
    for member in range(SIZE):
        body = {"ballot": ballot, "revision": 0, "choice": "yes" if member % 3 else "no"}
        count.say(seed("device", member), TellerAction("ballot.cast", body, (ballot,)))
    _close(count, ballot, SIZE)
    return count


def _simulate_parent_council() -> TellerGroup:
    """Create a council with 25 others as members, let them vote in a ballot, and return it."""
    count = TellerGroup(BenchCouncil(1, TELLERS))
    council, children = count.council, CouncilTree((SIZE, SIZE))
    founded = [children.found((number,), council.id) for number in range(SIZE)]
    seats = []
    for child in founded:
        epochs = encode([[child.joined, pack_signatures(0, child.seal(child.joined)[1]), None]])
        application = count.say(
            _FOUNDER, TellerAction("seat.apply", {"founding": 0, "epochs": 1}, (), (child.founding, epochs))
        )
        count.say(
            _FOUNDER,
            TellerAction("motion.move", {"effect": {"kind": "seat", "application": application}}, (application,)),
        )
        seats.append(application)
    count.wait(lambda: len(council.head.seats) == SIZE)
    ballot = _open(count)
    for child, seat in zip(founded, seats, strict=True):
        below = children.ask(child, [], ParentBallot(council.id, ballot))
        (own,) = children.vote([below])
        (result,) = children.count([below], own=own)
        assert result.said is not None
        epochs = encode([[below.record, pack_signatures(0, child.seal(below.record)[1]), None], [*result.said, None]])
        count.say(_FOUNDER, TellerAction("seat.carry", {"seat": seat, "epochs": 0}, (), (epochs,)))
    count.wait(lambda: _count_instructed_seats(council, ballot) == SIZE)
    for seat in seats:
        count.say(_FOUNDER, TellerAction("seat.tell", {"ballot": ballot, "seat": seat}, (ballot,)))
    _close(count, ballot, SIZE)
    return count


def _count_instructed_seats(council: Council, ballot: bytes) -> int:
    return sum((council.id, ballot) in link.instructions for link in council.head.seats.values())
