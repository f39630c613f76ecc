"""A council in memory whose tellers take a ballot from its opening to its certificate."""

from typing import Any

from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.council.voting.certificate import Certificate, build_certificate
from folkmoot_protocol.log.operation import Content, Envelope
from tests.support.councils.small_councils import Person, Teller, World, small_charter

ADA, BEN, CYD = Person("Ada"), Person("Ben"), Person("Cyd")
HOUR = 3_600_000


class BallotCouncil:
    """A council whose tellers all see one log, with a clock that jumps to the tellers' next task."""

    def __init__(self, profile: str, tellers: int, **charter_changes: Any) -> None:
        keys = tuple(Teller(f"teller {n}") for n in range(tellers))
        changes = {"durations": {"notice": 0, "discussion": 0}, **charter_changes}
        charter = small_charter(tellers=profile, **changes)
        self.world = World(charter=charter, tellers=keys)
        self.now = self.world.clock
        self.seen: dict[bytes, int] = {}
        self.effectless: list[object] = []
        self.tellers = [(teller, TellerTasks(self.world.council, teller.seed, self)) for teller in keys]

    def received(self, operation: bytes) -> int | None:
        return self.seen.get(operation)

    def in_contact(self) -> int:
        return len(self.tellers) - 1

    def opening(self, cast: bytes) -> tuple[bytes, Any] | None:
        return None

    def note(self) -> None:
        for envelope in self.world.said:
            self.seen.setdefault(envelope.operation.id, self.now)

    def until(self, end: int) -> None:
        """Let the council's tellers do what is due up to `end`, in ms."""
        while True:
            self.note()
            acted = [self._act(*pair) for pair in self.tellers]  # a list, so that every teller acts
            if any(acted):
                continue
            wake_times = [tasks.wake for _, tasks in self.tellers if tasks.wake is not None]
            next_time = max(self.now + 1, min(wake_times)) if wake_times else end + 1
            if next_time > end:
                self.now = max(self.now, end)
                return
            self.now = next_time

    def _act(self, teller: Teller, tasks: TellerTasks) -> bool:
        action = tasks.poll(self.now)
        if action is None:
            return False
        deps = action.needs if action.alone else None
        parts = tuple(Content(b"", part) for part in action.parts)
        envelope = self.world.draft(teller.seed, action.kind, action.body, action.needs, contents=parts, deps=deps)
        outcome = self.world.insert(envelope)
        assert isinstance(outcome, InsertedOperation), (action.kind, outcome)
        refusal = self.world.council.without_effect.get(envelope.operation.id)
        assert refusal is None, (action.kind, refusal)
        self.note()
        return True

    def admit(self, who: Person, *by: Person) -> None:
        request = self.world.request(self.world.invite(by[0]), who)
        motion = self.world.move(by[0], {"kind": "admit", "request": request}, (request,))
        for other in by[1:]:
            self.world.assent(other, motion)
        self.until(self.now + HOUR)
        assert request in self.world.council.head.members

    def cast(self, who: Person, ballot: bytes, choice: object) -> None:
        cast = self.world.say(who, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": choice}, (ballot,))
        assert cast not in self.world.council.without_effect
        self.note()


def open_adoption_ballot(hall: BallotCouncil) -> tuple[bytes, bytes]:
    """Open a ballot of one hour on the adoption of a new proposal; return the ids of the proposal and the ballot."""
    world = hall.world
    proposal = world.proposal(BEN)
    hall.now = max(hall.now, world.clock)
    body = {
        "epoch": world.council.head.digest,
        "question": {"rule": "majority-simple/1"},
        "title": 0,
        "deadline": hall.now + HOUR,
        "proposal": proposal,
        "pins": [proposal],
        "effect": {"kind": "adopt", "proposal": proposal, "version": proposal},
    }
    ballot = world.say(ADA, "ballot.open", body, (proposal,), texts=("Adopt it?",))
    assert ballot not in world.council.without_effect
    hall.until(hall.now + 1000)
    return proposal, ballot


def get_certificate(hall: BallotCouncil, *, casts: bool) -> Certificate:
    """Return the certificate (the signed proof of the result) of the only ballot.

    casts: whether the certificate contains the votes.
    """
    (ballot,) = hall.world.council.ballot_box.ballots.values()
    envelopes: dict[bytes, Envelope] = {envelope.operation.id: envelope for envelope in hall.world.said}
    return build_certificate(ballot, ballot.certified[max(ballot.certified)], envelopes.__getitem__, casts=casts)
