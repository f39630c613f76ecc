"""Test helpers for councils that decide: motions, votes, and tellers that are offline for a while."""

from typing import Any

from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.log.operation import Content
from folkmoot_protocol.tellers.votes_hidden_until_close import compute_commitment, seal_boxes
from tests.attacks.councils import found_with_members, membership
from tests.support.councils.small_councils import Person, seed
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, decide, open_ballot, run_tellers

__all__ = ["CASHIER", "PLAIN", "V3World", "cashier_effect"]

PLAIN = {"rule": "majority-simple/1"}
CASHIER = {"rule": "approval/1", "options": ["Ben", "Cyd"]}


class V3World:
    """A council of Ada and `others` (by default Ben, Cyd, Dov and Eve) with one teller,
    for `folkmoot/3` or newer rules.
    """

    def __init__(self, *others: str, **charter: Any) -> None:
        terms = {"durations": {"discussion": 0, "notice": 0}, **charter}
        self.world, self.people = found_with_members(*(others or ("Ben", "Cyd", "Dov", "Eve")), **terms)
        self.duty = [TellerTasks(self.world.council, self.world.teller.seed, PunctualWitness())]
        self.ids = {person.name: membership(self.world, person) for person in self.people}

    def decide(self, count: int, effect: dict[str, Any]) -> bytes:
        """Let the first `count` people agree to a motion with this effect, which the teller has not applied yet; return
        its id.
        """
        return decide(self.world, self.people[:count], effect)

    def sleep(self) -> list[str]:
        """Let the teller sign every change that became due while it was offline; return the kinds of these changes, in
        order.
        """
        kinds: list[str] = []
        while (record := self.world.epoch()) is not None:
            kinds += [effect["kind"] for effect in record.effects]
        return kinds

    def holder(self) -> str:
        """Return the names of the members who have the office of cashier, separated by spaces."""
        names = {id: name for name, id in self.ids.items()}
        return " ".join(names[who] for who in self.world.council.head.offices.get("Cashier", ()))

    def names(self) -> list[str]:
        """Return the names of the current members."""
        return [name for name, who in self.ids.items() if who in self.world.council.head.members]

    def vote(self, effect: dict[str, Any] | None, *needs: bytes, **question: Any) -> bytes:
        """Open a ballot as Ada, in which everyone can vote for ten minutes; return its id.

        effect: what an adopted ballot changes, if anything.
        needs: the operations to which it refers.
        question: the fields of the question, such as its options; by default, people answer yes or no.
        """
        more = {} if effect is None else {"effect": effect}
        ballot = open_ballot(self.world, self.duty, question or PLAIN, needs, **more)
        assert ballot not in self.world.council.without_effect, self.world.council.without_effect[ballot]
        return ballot

    def say(self, ballot: bytes, *choices: Any) -> None:
        for person, choice in zip(self.people, choices, strict=False):
            cast_in_ballot(self.world, ballot, person, choice)

    def tell_accepted(self) -> None:
        """Let the teller of this council do its tasks until it has agreed to count a ballot."""
        run_tellers(self.world, self.duty, 0, "teller.accept")

    def hide(self, ballot: bytes, person: Person, choice: str) -> None:
        """Cast a vote as `person` in a ballot that hides its votes until it ends."""
        salt = seed("salt", person.name)[:16]
        boxes = Content(b"", seal_boxes((self.world.teller.key,), salt, choice))
        body = {
            "ballot": ballot,
            "revision": 0,
            "choice": None,
            "commitment": compute_commitment(salt, choice),
            "boxes": 0,
        }
        envelope = self.world.draft(person.device_seed(), "ballot.cast", body, (ballot,), contents=(boxes,))
        assert isinstance(self.world.insert(envelope), InsertedOperation)

    def end(self, ballot: bytes) -> dict[str, Any]:
        """Let the ballot end and the teller count it; return what its result changes in the council."""
        run_tellers(self.world, self.duty, 900)
        (certified,) = self.world.council.ballot_box.ballots[ballot].certified.values()
        return self.world.council.settled[certified.operation][1]

    def record(self, ballot: bytes) -> dict[str, Any]:
        (certified,) = self.world.council.ballot_box.ballots[ballot].certified.values()
        return read_decision(certified.record)


def cashier_effect(street: V3World, *names: str) -> dict[str, Any]:
    """Return the decision that gives these people the office of cashier, as the data that a motion contains."""
    return {"kind": "office", "office": "Cashier", "members": [street.ids[name] for name in names]}
