"""A council whose first teller was replaced, and whose founder still has its key and an old copy of the log."""

from collections.abc import Sequence
from copy import copy
from typing import Any

from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from tests.attacks.councils import copy_council, new_tellers
from tests.support.councils.real_charters import DAY, FOUR_TELLERS, HOUR, PLAIN, Street, build_setup_charter
from tests.support.councils.small_councils import Person, Teller, World
from tests.vectors.council_histories import cast_in_ballot, run_tellers

BARN = FOUR_TELLERS[0]
LAST_WITHOUT_DOOR = "folkmoot/6"


def copy_world(world: World) -> World:
    """Return a copy of a council as it is now, in which someone can work unseen."""
    other = copy(world)
    other.said, other.council = [*world.said], copy_council(world)
    return other


class GrownStreet(Street):
    """A council of six. `old` is a copy from when it had `early` members and its first teller.

    tellers: the present ones. None stands for the first teller.
    """

    def __init__(
        self, tellers: Sequence[Teller | None] = (BARN,), rules: str = LAST_WITHOUT_DOOR, early: int = 3
    ) -> None:
        super().__init__(build_setup_charter(rules=[rules]), early)
        self.old, self.first_teller = copy_world(self.world), self.world.teller
        self.grow(6)
        self.choose_tellers(*(one or self.first_teller for one in tellers))
        self.old.clock = self.world.clock

    def choose_tellers(self, *tellers: Teller) -> None:
        self.agree(new_tellers(self.council, *tellers, profile=str(len(tellers))).data())
        self.world.tellers = tellers
        self.start_tellers()

    def build_removal(self) -> dict[str, Any]:
        return {"kind": "remove", "membership": self.id(self.people[-1])}

    def vote_in_old_copy(self, effect: Any, voters: Sequence[Person], *needs: bytes, question: Any = PLAIN) -> bytes:
        """Let the first teller certify a ballot in the old copy, without signing an epoch. Return the ballot's id."""
        ballot = self.open_in_old_copy(effect, *needs, question=question)
        self.certify_in_old_copy(ballot, voters)
        return ballot

    def open_in_old_copy(self, effect: Any, *needs: bytes, question: Any = PLAIN) -> bytes:
        old = self.old
        body = {"title": 0, "epoch": old.council.head.digest, "question": question, "effect": effect}
        body["deadline"] = old.clock + DAY + HOUR
        ballot = old.say(self.people[0], "ballot.open", body, needs, texts=("A <small> matter",))
        run_tellers(old, [TellerTasks(old.council, self.first_teller.seed, self.witness)], 20)
        return ballot

    def certify_in_old_copy(self, ballot: bytes, voters: Sequence[Person]) -> None:
        old = self.old
        tasks = [TellerTasks(old.council, self.first_teller.seed, self.witness)]
        for person in voters:
            cast_in_ballot(old, ballot, person, "yes")
        run_tellers(old, tasks, 2 * DAY // 1000, "teller.certify")
        assert old.said[-1].operation.kind == "teller.certify"

    def take_in(self, other: World) -> None:
        """Hand a copy's operations to the council, and let the founder refer to them."""
        for envelope in other.said:
            if envelope.operation.id not in self.council:
                self.world.insert(envelope)
        self.world.say(self.people[0], "merge", {}, (other.said[-1].operation.id,))

    def forge(self, effect: Any, *needs: bytes, voters: int = 2, question: Any = PLAIN) -> bytes:
        """Hand in a certificate from the old copy, for which the first members voted. Return the ballot's id."""
        ballot = self.vote_in_old_copy(effect, self.people[:voters], *needs, question=question)
        self.take_in(self.old)
        return ballot
