"""A federation that decides one question a week, for as long as a test or a benchmark likes."""

from typing import Any, Final

from folkmoot.views.queries.federation.matters import is_bound_by
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from tests.attacks.councils import QuorumWorld
from tests.support.councils.small_councils import Person, Teller, World, seed, template_charter
from tests.support.federations.delegate_federations import DELEGATE_DEVICE
from tests.support.federations.endorsing_federations import TieredWorld, found_federation
from tests.support.federations.federation_starts import ADA, enter, found_commune, join, sign_steps
from tests.support.federations.federations import deliver_epochs
from tests.vectors.council_histories import PunctualWitness, run_tellers

__all__ = ["AgedFederation"]

_DAY: Final = 86_400


class _Witness(PunctualWitness):
    def received(self, operation: bytes) -> int:
        return 1  # Tellers take 0 for an unknown time, and would wait for ever.


class AgedFederation(TieredWorld):
    """The Valley: communes of one person each, who is their delegate. It has the only seat in the `region`."""

    def __init__(self, communes: int = 5, tellers: int = 4) -> None:
        endorsement = {"threshold": ["at_least", 2, 3], "notice": _DAY}
        size = {"min": 2, "max": 60, "reason": "a test"}
        charter = template_charter("federation", "Valley", "", endorsement=endorsement, tellers=str(tellers), size=size)
        world = QuorumWorld(ADA, charter, tuple(Teller(f"Commune {n}") for n in range(tellers)))
        self.communes = [join(found_commune(f"Commune {n}"), world) for n in range(communes)]
        super().__init__(world, [commune.founder for commune in self.communes])
        self.tellers = [TellerTasks(world.council, teller.seed, _Witness()) for teller in world.tellers]
        self.below = [TieredWorld(commune, [commune.founder]) for commune in self.communes]
        self.seats = [enter(world, commune) for commune in self.communes]
        sign_steps(world, [*({"kind": "seat", "application": seat} for seat in self.seats), None])
        world.epoch()
        self.weeks = 0
        self.region = found_federation(self, name="The region")
        self._carried = len(world.said)

    @property
    def worlds(self) -> tuple[World, World, World]:
        """The councils on the first commune's node, from the bottom up."""
        return self.communes[0], self.world, self.region.world

    def decide(self, effect: dict[str, Any], *needs: bytes) -> dict[str, Any]:
        """Let the delegates agree to a change; return it as the tellers record it."""
        motion = self.world.move(self.people[0], effect, needs, device=DELEGATE_DEVICE)
        for who in self.people[1:]:
            self.world.assent(who, motion, device=DELEGATE_DEVICE)
        run_tellers(self.world, self.tellers, 20)
        return self.world.council.settled[motion][1]

    def answer(self, place: int, ballot: bytes, answer: str, **more: Any) -> None:
        """Let a commune answer, and the tellers record that in an epoch of its own."""
        commune = self.communes[place]
        commune.clock = self.world.clock
        effect = {"kind": "instruct", "parent": self.id, "ballot": ballot, "split": [[1, 1, answer]], **more}
        commune.move(commune.founder, effect)
        commune.epoch(commune.clock)
        node = seed("node", commune.teller.name)
        deliver_epochs(self.world, node, self.seats[place], [(*commune.said[-1].parts(), None)])
        run_tellers(self.world, self.tellers, 20)
        self.tells(place, ballot)
        run_tellers(self.world, self.tellers, 20)

    def pass_week(self) -> None:
        """Decide a question. In turn: a text, a text of the region, a decision other than a text, and a plain vote."""
        end = self.world.clock + 7000 * _DAY
        (self._endorse_text, self._relay_text, self._endorse_effect, self._vote)[self.weeks % 4]()
        self.weeks += 1
        for world in self.worlds:
            world.clock = end

    def put_question(self) -> bytes:
        """Let the delegates adopt a text, and return the ballot that asks the communes."""
        text = self._propose(self.world, self.people[0], DELEGATE_DEVICE)
        self.decide({"kind": "adopt", "proposal": text, "version": text, "replaces": None}, text)
        return self.ask(text, deadline=self._deadline())

    def open_vote(self, question: dict[str, Any]) -> bytes:
        """Let the first delegate open a vote of the delegates, and return its id."""
        terms = {"epoch": self.world.council.head.digest, "question": question}
        body, texts = {**terms, "title": 0, "deadline": self._deadline()}, (f"Question {self.weeks}",)
        return self.world.say(self.people[0], "ballot.open", body, texts=texts, device=DELEGATE_DEVICE)

    def _propose(self, world: World, who: Person, device: int) -> bytes:
        texts = (f"Question {self.weeks}", "One boat.")
        return world.say(who, "proposal.open", {"title": 0, "text": 1}, texts=texts, device=device)

    def _deadline(self, days: int = 4) -> int:
        return self.world.clock + 1000 * days * _DAY

    def _hear_communes(self, ballot: bytes) -> str:
        """Count the answers, and return the outcome. A fifth of the communes is silent;
        every seventh question fails.
        """
        run_tellers(self.world, self.tellers, 20)
        for place in range(len(self.communes)):
            if len(self.communes) < 5 or (place + self.weeks + 1) % 5:
                self.answer(place, ballot, "no" if self.weeks % 7 == 6 else "yes")
        run_tellers(self.world, self.tellers, 4 * _DAY + 400)
        return str(self.came_of(ballot)["kind"])

    def _endorse_text(self) -> None:
        assert self._hear_communes(self.put_question()) in ("in-force", "returned")

    def _endorse_effect(self) -> None:
        handed = not is_bound_by(self.world.council, self.region.id, "water")
        entry = self.decide({"kind": "hand-up", "parent": self.region.id, "matter": "water", "handed": handed})
        assert self._hear_communes(self.ask(entry["subject"], deadline=self._deadline())) in ("hand-up", "returned")

    def _vote(self) -> None:
        self._hear_communes(self.open_vote({"rule": "majority-simple/1"}))

    def _relay_text(self) -> None:
        region = self.region
        text = self._propose(region.world, region.people[0], 0)
        region.decide({"kind": "adopt", "proposal": text, "version": text, "replaces": None}, text)
        asking = region.ask(text, deadline=self._deadline(6))
        effect = {"kind": "instruct", "parent": region.id, "ballot": asking}
        self._hear_communes(self.ask(text, effect=effect, deadline=self._deadline()))
        region.world.clock = self.world.clock
        said, self._carried = self.world.said[self._carried :], len(self.world.said)
        records = dict(one.parts() for one in said if one.operation.kind == "council.epoch")
        epochs = [(record, signatures, None) for record, signatures in records.items()]
        deliver_epochs(region.world, seed("node", self.world.teller.name), region.seats[0], epochs)
        run_tellers(region.world, region.tellers, 20)
        region.tells(0, asking)
        run_tellers(region.world, region.tellers, 2 * _DAY)
        assert region.came_of(asking)["kind"] in ("in-force", "returned", "lapse")
