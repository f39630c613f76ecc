"""A simulated ballot without a network, for benchmarks: four tellers share a log, in which everything arrives at once,
and the clock jumps.
"""

from collections.abc import Callable
from typing import Any, Final

from bench._village import BenchCouncil, seed
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.teller_tasks.next_action import TellerAction, TellerTasks
from folkmoot_protocol.keys import derive_public_key
from folkmoot_protocol.log.operation import Content, Draft, Envelope

__all__ = ["TELLERS", "TellerGroup", "build_ballot_body", "sign_operation"]

TELLERS: Final = 4


class TellerGroup:
    """Four tellers that share one log, in which everything arrives at once. Their clock is advanced and never runs by
    itself.
    """

    def __init__(self, village: BenchCouncil) -> None:
        self.village = village
        self.council = village.council
        self.now = 1_790_000_000_000
        self.said: dict[bytes, Envelope] = {bytes(envelope.operation.id): envelope for envelope in village.envelopes}
        self._at: dict[bytes, int] = {}
        self._tellers = [TellerTasks(self.council, village.teller_seed(number), self) for number in range(TELLERS)]

    def received(self, operation: bytes) -> int | None:
        """Return when an operation arrived, in ms by the tellers' clock, or None if it did not."""
        return self._at.get(operation)

    def in_contact(self) -> int:
        """Return the number of other tellers, since all are in contact."""
        return TELLERS - 1

    def has_words(self, operation: bytes, index: int) -> bool:
        """Return True, since everything arrives at once."""
        return True

    def say(self, author: bytes, deed: TellerAction) -> bytes:
        """Sign an operation with the seed `author`, add it to the log, and return its id.

        deed: the content of the operation.
        """
        envelope = sign_operation(self.council, author, deed, self.now)
        self.council.insert(envelope, verified=True)
        self.said[envelope.operation.id] = envelope
        self._at[envelope.operation.id] = self.now
        return envelope.operation.id

    def wait(self, done: Callable[[], object]) -> None:
        """Advance the clock, and let the tellers work, until `done` returns something true."""
        while not done():
            self.settle()
            self.now += 250

    def settle(self) -> None:
        """Let the tellers write operations for the ballot until none of them has anything to do at this time."""
        while any(self._poll_teller(teller) for teller in self._tellers):
            pass

    def _poll_teller(self, teller: TellerTasks) -> bool:
        action = teller.poll(self.now)
        if action is not None:
            self.say(teller.seed, action)
        return action is not None


def build_ballot_body(council: Council, deadline: int) -> dict[str, Any]:
    """Return the body of the operation that opens a yes-or-no ballot until `deadline`, ms.

    council: the council that votes.
    """
    return {"epoch": council.head.digest, "question": {"rule": "majority-simple/1"}, "title": 0, "deadline": deadline}


def sign_operation(council: Council, author: bytes, action: TellerAction, at: int) -> Envelope:
    """Return an operation with the content `action` that is signed with the seed `author` at the time `at` (ms) and
    builds on the newest ones in the council's log.
    """
    heads = council.draft(action.needs)
    deps = action.needs if action.alone else heads.deps  # type: ignore[union-attr]  # no operation is missing
    depth = 1 + max(council.dag.depth[council.dag.rows[dep]] for dep in deps)
    title = (Content(seed("salt")[:16], b"Heat the hall?"),) if action.kind == "ballot.open" else ()
    contents = title + tuple(Content(b"", part) for part in action.parts)
    draft = Draft(council.id, derive_public_key(author), depth, tuple(deps), at, action.kind, action.body, contents)
    return draft.signed(author)
