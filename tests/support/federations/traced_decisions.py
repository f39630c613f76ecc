"""Test helpers for a hierarchy of councils, in which a decision at the top can be traced to the votes at the base."""

from collections.abc import Iterator, Sequence
from itertools import pairwise
from typing import Any

from folkmoot_protocol.council.federation.trace_legs import build_first_leg, build_next_leg
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.light_client.trace import TRACE_FORMAT, Trace, TraceStep, VerifiedTrace, verify_leg, verify_trace
from folkmoot_protocol.light_client.trace_leg import TraceLeg
from folkmoot_protocol.log.operation import Envelope
from tests.attacks.councils import found_with_members
from tests.support.councils.small_councils import Person, Teller
from tests.support.federations.federation_ballots import SIMPLE, YES
from tests.support.federations.federations import build_mandate, decide, deliver_epochs, epochs_from, submit_application
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, open_ballot, run_tellers

__all__ = ["ChainLevel", "CouncilChain", "require_valid_trace"]


class ChainLevel:
    """One council of a `CouncilChain`: three people, its tellers, and the id under which the council below is a
    member of it.

    halls: how many tellers.
    """

    def __init__(self, name: str, halls: int = 1) -> None:
        tellers = tuple(Teller(f"{name} {number}") for number in range(halls))
        first, *others = (f"{name} {who}" for who in ("Ada", "Ben", "Cyd"))
        low = {"admission": ["at_least", 1, 2], "adoption": ["at_least", 1, 2]}
        terms: dict[str, Any] = {"name": f"The {name}", "durations": {"notice": 0, "discussion": 0}, "thresholds": low}
        self.name = name
        self.world, self.people = found_with_members(*others, founder=Person(first), halls=tellers, **terms)
        self.seat = b""
        """The seat of the council below."""

    @property
    def id(self) -> bytes:
        """The council's id."""
        return self.world.council.id

    @property
    def duties(self) -> list[TellerTasks]:
        """The tasks of the council's tellers, as if their nodes had just started."""
        return [TellerTasks(self.world.council, teller.seed, PunctualWitness()) for teller in self.world.tellers]

    def load(self, id: bytes) -> Envelope:
        """Return the operation with this id in the council's log."""
        return next(envelope for envelope in self.world.said if envelope.operation.id == id)

    def heard(self, step: TraceStep) -> Iterator[Envelope]:
        """Return the operations in this council's log that were counted in one step of a trace."""
        return (envelope for envelope in self.world.said if envelope.operation.id in step.voices)


class CouncilChain:
    """Several councils from the top down. Each is a member of the one above it, where Ben is its delegate."""

    def __init__(self, *floors: ChainLevel) -> None:
        self.floors = floors
        for above, below in pairwise(floors):
            join = {"kind": "join", "parent": above.id}
            decide(below.world, below.people, join)
            decide(below.world, below.people, build_mandate(below.world, above.world, below.people[1]))
            above.seat = submit_application(above.world, above.people[0], below.world)
            effect = decide(above.world, above.people, {"kind": "seat", "application": above.seat}, above.seat)
            assert effect["kind"] == "seat", effect

    def bring(self, above: ChainLevel, below: ChainLevel) -> None:
        """Deliver the new signed decisions of the council `below` to the one above, and apply them there."""
        last_epoch = above.world.council.head.seats[above.seat].number
        deliver_epochs(above.world, above.people[0].device_seed(), above.seat, epochs_from(below.world, last_epoch + 1))
        assert above.world.epoch() is not None

    def tells(self, above: ChainLevel, ballot: bytes) -> None:
        """Report to a ballot in the council `above` how the council below it votes."""
        body = {"ballot": ballot, "seat": above.seat}
        above.world.insert(above.world.draft(above.people[0].device_seed(), "seat.tell", body, (ballot,)))

    def decide(
        self, split: Sequence[Any] = YES, *, names_question: bool = False, title: str = "Shall we?"
    ) -> list[bytes]:
        """Open a ballot in every council, and let everyone vote yes; return the ballots' ids from the top down.

        split: how each council votes in the one above it.
        names_question: whether each council instructs on the ballot at the top, instead of that of its parent.
        """
        ballots: list[bytes] = []
        more: dict[str, Any] = {}
        for floor in self.floors:
            ballots.append(open_ballot(floor.world, floor.duties, SIMPLE, title=title, **more))
            subject = ballots[0] if names_question else ballots[-1]
            more = {"effect": {"kind": "instruct", "parent": floor.id, "ballot": subject, "split": list(split)}}
        for level in reversed(range(len(self.floors))):
            self.count(level, ballots[level])
            if level:
                self.bring(self.floors[level - 1], self.floors[level])
                self.tells(self.floors[level - 1], ballots[level - 1])
        return ballots

    def count(self, place: int, ballot: bytes) -> None:
        """Let the people of the council `floors[place]` vote yes, and let its tellers count the ballot."""
        floor = self.floors[place]
        for person in floor.people:
            cast_in_ballot(floor.world, ballot, person, "yes")
        run_tellers(floor.world, floor.duties, 1000)
        assert floor.world.council.ballot_box.ballots[ballot].certified

    def legs(self, ballot: bytes) -> list[TraceLeg]:
        """Return each council's part of the trace of a decision at the top, from the top down.

        A trace is the chain of votes that connects the decision to the people at the base.
        """
        top = self.floors[0]
        legs: list[TraceLeg] = []
        step: TraceStep | None = None
        for level, floor in enumerate(self.floors):
            if step is None:
                leg = build_first_leg(floor.world.council, floor.load, top.world.council.ballot_box.ballots[ballot])
            else:
                leg = build_next_leg(floor.world.council, floor.load, step, self.floors[level - 1].heard(step))
            assert isinstance(leg, TraceLeg), leg
            verified = verify_leg(step, leg)
            assert isinstance(verified, TraceStep), verified
            legs.append(leg)
            step = verified
        return legs

    def trace(self, ballot: bytes, who: int = 0) -> Trace:
        """Return the chain of votes that connects a ballot at the top to the vote of one person at the base.

        who: that person's index in the lowest council.
        """
        legs = self.legs(ballot)
        step: TraceStep | None = None
        for leg in legs:
            verified = verify_leg(step, leg)
            assert isinstance(verified, TraceStep), verified
            step = verified
        assert step is not None
        base = self.floors[-1]
        own_vote = next(
            envelope for envelope in base.heard(step) if envelope.operation.author == base.people[who].device()
        )
        return Trace(1, TRACE_FORMAT, legs, own_vote.bare().encode())


def require_valid_trace(trace: Trace) -> VerifiedTrace:
    """Return the verified form of a trace, the chain of votes that led to a decision; fail if it is not valid."""
    verified = verify_trace(trace)
    assert isinstance(verified, VerifiedTrace), verified
    return verified
