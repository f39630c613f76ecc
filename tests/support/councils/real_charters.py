"""Councils with the charters that new councils get, and short ways to open ballots in them."""

from collections.abc import Sequence
from typing import Any

from folkmoot.engine.councils.founding_rules import create_founding_charter
from folkmoot.engine.councils.minimum_size import compute_minimum_size
from folkmoot_protocol.council.charter import NEWEST_RULES, Charter, create_charter
from folkmoot_protocol.council.teller_tasks.early_close import may_end_early
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.council.voting.decision_record import read_decision
from tests.attacks.councils import QuorumWorld, membership
from tests.support.councils.small_councils import Person, Teller, World
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, decide, run_tellers

HOUR, DAY = 3_600_000, 86_400_000
PLAIN = {"rule": "majority-simple/1"}
FOUR_TELLERS = tuple(Teller(name) for name in ("barn", "mill", "forge", "school"))


class EarlyWitness(PunctualWitness):
    """A teller's node that received everything long ago, so that it confirms votes at once.

    With a `PunctualWitness`, a teller never confirms them, and looks again every five seconds: slow in a long ballot.
    """

    def received(self, operation: bytes) -> int | None:
        return 1


class TimedWitness(EarlyWitness):
    """Receives the answers in a ballot that may end early when they are signed, so that the end takes ten minutes."""

    def __init__(self, world: World) -> None:
        self._world = world

    def received(self, operation: bytes) -> int | None:
        council = self._world.council
        for ballot in filter(may_end_early, council.ballot_box.running.values()):
            if operation in (ballot.standpoints.told if ballot.endorsing else ballot.casts):
                return min(council.time_of(operation), self._world.clock)  # A phone's clock can be ahead.
        return super().received(operation)


def build_setup_charter(people: int = 6, **changes: Any) -> Charter:
    """Return the charter of the browser's setup, and of `moot council found --people`."""
    size = {"min": compute_minimum_size(people), "max": 50, "reason": "so many said they would join"}
    return create_charter("commune", "Mill Street", "", **{"rules": [NEWEST_RULES], "size": size, **changes})


def build_hosted_charter() -> Charter:
    return create_founding_charter("Mill Street", "A group of friends that starts small")


def build_adoption(text: bytes) -> dict[str, Any]:
    return {"kind": "adopt", "proposal": text, "version": text}


class Street:
    """A council that Ada has founded. At first, her computer is the only teller. `tellers` are honest."""

    def __init__(self, charter: Charter, size: int = 1) -> None:
        self.world = QuorumWorld(charter=charter, named=True)
        self.council, self.people = self.world.council, [self.world.founder]
        self.witness = EarlyWitness()
        self.start_tellers()
        self.grow(size)

    def start_tellers(self) -> None:
        self.tellers = [TellerTasks(self.council, one.seed, self.witness) for one in self.world.tellers]

    def grow(self, size: int) -> None:
        while len(self.people) < size:
            person = Person(f"Neighbour {len(self.people)}")
            request = self.world.request(self.world.invite(self.people[0]), person)
            self.agree({"kind": "admit", "request": request}, request)
            self.people.append(person)
        assert len(self.council.head.members) >= size

    def agree(self, effect: dict[str, Any], *needs: bytes) -> None:
        """Let everyone agree to a motion, and the tellers sign the epoch."""
        decide(self.world, self.people, effect, needs)
        assert self.world.epoch() is not None

    def choose_four_tellers(self, tellers: tuple[Teller, ...] = FOUR_TELLERS) -> None:
        keys = [one.keys(self.council.id) for one in tellers]
        self.agree({"kind": "tellers", "profile": "4", "tellers": keys, "replaces": self.council.head.tellers_digest()})
        self.world.tellers = tellers
        self.start_tellers()

    def id(self, person: Person) -> bytes:
        return membership(self.world, person)

    def wait(self, span: int) -> None:
        run_tellers(self.world, self.tellers, span // 1000)

    def open(self, who: Person, question: dict[str, Any], *needs: bytes, lasts: int = DAY + HOUR, **more: Any) -> bytes:
        body = {"title": 0, "epoch": self.council.head.digest, "question": question, **more}
        ballot = self.world.say(who, "ballot.open", {**body, "deadline": self.world.clock + lasts}, needs, texts=("?",))
        self.wait(20_000)
        return ballot

    def vote(self, ballot: bytes, voters: Sequence[Person], choice: Any) -> None:
        for person in voters:
            cast_in_ballot(self.world, ballot, person, choice)

    def ask_to_withdraw(self, ballot: bytes, voters: Sequence[Person]) -> None:
        for person in voters:
            self.world.say(person, "ballot.withdraw", {"ballot": ballot}, (ballot,))

    def record(self, ballot: bytes) -> dict[str, Any]:
        return read_decision(self.council.ballot_box.ballots[ballot].final.record)

    def entry(self, ballot: bytes) -> dict[str, Any]:
        """Return what an epoch has recorded about a ballot's result."""
        return next(one for link in self.council.branch.links for one in link.effects if one.get("ballot") == ballot)

    def holders(self, office: str) -> list[bytes]:
        return list(self.council.head.offices.get(office, ()))
