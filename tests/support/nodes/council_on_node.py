"""A simulated council that is copied to a node, for tests of queries and messages."""

from dataclasses import dataclass, field
from typing import Any

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.submission_result import Accepted
from folkmoot.views.queries.ballots import ballots
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot.views.schemas.votes import CastAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_did_key
from folkmoot_protocol.log.operation import Content
from tests.support.councils.small_councils import Person, Teller, World, wire

ADA, BEN, CLEO, DAN = (Person(name) for name in ("Ada", "Ben", "Cleo", "Dan"))
TELLERS = tuple(Teller(name) for name in ("north", "east", "south", "west"))
HOUR = 3_600_000


@dataclass
class CouncilOnNode:
    """A council of Ada, Ben and Cleo for tests, simulated in a `World` and copied to a node.

    awake: the only tellers that sign anything.
    """

    service: CouncilService
    world: World
    clock: list[int]
    awake: list[Teller]
    offices: dict[bytes, TellerTasks] = field(default_factory=dict)
    received_at: dict[bytes, int] = field(default_factory=dict)
    given: int = 0

    def received(self, operation: bytes) -> int | None:
        return self.received_at.get(operation)

    def in_contact(self) -> int:
        return len(self.world.tellers) - 1

    @property
    def council(self) -> Council:
        """The simulated council as the node holds it."""
        return self.service.get_council(self.world.council.id)

    async def give(self) -> None:
        """Submit to the node everything that was signed in the simulated council since the last call."""
        for envelope in self.world.said[self.given :]:
            self.received_at[envelope.operation.id] = self.clock[0]
            (outcome,) = await self.service.submit([wire(envelope)])
            assert isinstance(outcome, Accepted), outcome
        self.given = len(self.world.said)

    async def settle(self, at: int | None = None) -> None:
        """Let the council's tellers that are awake sign everything that is due at this time, in ms.

        Without one, the clock stays as it is.
        """
        self.clock[0] = self.clock[0] if at is None else at
        await self.give()
        while any([self._poll_teller(teller) for teller in self.awake]):  # noqa: C419  # a list, so that every teller is polled
            await self.give()

    def _poll_teller(self, teller: Teller) -> bool:
        tasks = self.offices.setdefault(teller.key, TellerTasks(self.world.council, teller.seed, self))
        action = tasks.poll(self.clock[0])
        if action is None:
            return False
        contents = tuple(Content(b"", part) for part in action.parts)
        deps = action.needs if action.alone else None
        envelope = self.world.draft(teller.seed, action.kind, action.body, action.needs, contents=contents, deps=deps)
        self.world.insert(envelope)
        self.received_at[envelope.operation.id] = self.clock[0]
        return True

    async def open(self, **changes: Any) -> bytes:
        """Let Ada open a ballot that lasts an hour, and return its id. changes: fields of the operation's body."""
        body: dict[str, Any] = {
            "epoch": self.world.council.head.digest,
            "question": {"rule": "majority-simple/1"},
            "title": 0,
            "deadline": self.clock[0] + HOUR,
            **changes,
        }
        ballot = self.world.say(ADA, "ballot.open", body, texts=("Heat the hall?",))
        await self.settle()
        return ballot

    def cast(self, who: Person, ballot: bytes, choice: Any, **more: Any) -> bytes:
        body = {"ballot": ballot, "revision": 0, "choice": choice, **more}
        needs = (ballot, *([body["replaces"]] if "replaces" in body else []))
        return self.world.say(who, "ballot.cast", body, needs)

    async def end(self, ballot: bytes) -> None:
        """Advance the clock until the ballot is counted and its result has taken effect."""
        deadline = self.world.council.ballot_box.ballots[ballot].current.deadline
        for later in (0, 11_000, 20_000, 40_000):
            await self.settle(deadline + later)

    def shown(self, ballot: bytes) -> BallotAnswer:
        return ballots.build_ballot_answer(self.service, self.council, self.council.ballot_box.ballots[ballot])

    def shown_cast(self, ballot: bytes, who: Person) -> CastAnswer:
        votes = {vote.voter.person: vote.cast for vote in self.shown(ballot).votes}
        cast = votes[format_did_key(who.key)]
        assert cast is not None
        return cast
