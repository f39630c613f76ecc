"""Test helpers for a ballot in a council of which another council is a member, from its opening to the certified
result.
"""

from typing import Any, Final

from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.council.voting.decision_record import read_decision
from tests.attacks.councils import copy_council
from tests.support.councils.operation_delivery import comparable_state
from tests.support.councils.small_councils import Person, seed
from tests.support.federations.federations import (
    VALLEY,
    build_mandate,
    decide,
    deliver_epochs,
    epochs_from,
    found_parent,
    found_test_commune,
    seat_council,
)
from tests.vectors.council_histories import PunctualWitness, accept_anyway, cast_in_ballot, open_ballot, run_tellers

__all__ = ["SIMPLE", "YES", "FederationBallot"]

NODE: Final = seed("node", "mill 0")
YES: Final[list[Any]] = [[1, 1, "yes"]]
SIMPLE: Final[dict[str, Any]] = {"rule": "majority-simple/1"}


class FederationBallot:
    """A council with another council, the child, as a member, and an open ballot. The child's delegate is Ben; his
    substitute is Cyd.
    """

    def __init__(self, question: dict[str, Any] = SIMPLE, *, until: int | None = None, **more: Any) -> None:
        # Newer rules allow no hidden votes where there are seats.
        self.parent = found_parent(rules=["folkmoot/6"]) if more.get("hidden") else found_parent()
        self.child, self.people = found_test_commune("mill")
        self.seat = seat_council(self.parent, self.child, self.people)
        self.ben, self.cyd = self.people[1], self.people[2]
        ends = {} if until is None else {"until": self.parent.clock + until}
        decide(self.child, self.people, build_mandate(self.child, self.parent, self.ben, self.cyd, **ends))
        self.bring()
        self.tellers = [TellerTasks(self.parent.council, self.parent.teller.seed, PunctualWitness())]
        self.ballot = open_ballot(self.parent, self.tellers, question, **more)
        if more.get("hidden"):
            accept_anyway(self.parent, self.tellers, self.ballot)

    def bring(self) -> None:
        """Deliver the child's new signed decisions to its parent council, and apply them there."""
        applied = self.parent.council.head.seats[self.seat].number
        deliver_epochs(self.parent, NODE, self.seat, epochs_from(self.child, applied + 1))
        assert self.parent.epoch() is not None

    def tells(
        self, who: bytes = NODE, ballot: bytes | None = None, seat: bytes | None = None, *, dep: bool = True
    ) -> bytes:
        """Report to the parent's ballot how the child decided to vote and who its delegate is; return the operation's
        id.

        who: the seed that signs the report.
        ballot, seat: other ids to name in it.
        dep: whether the report must build on the ballot.
        """
        ballot = ballot or self.ballot
        body = {"ballot": ballot, "seat": seat or self.seat}
        envelope = self.parent.draft(
            who, "seat.tell", body, (ballot,) if dep else (), deps=None if dep else tuple(self.parent.council.heads())
        )
        self.parent.insert(envelope)
        return envelope.operation.id

    def instruct(self, *, split: list[Any] | None = None, allowed: list[Any] | None = None) -> bytes:
        """Let the child decide how it votes in the parent's ballot, and let its node report that; return the id of the
        report.

        split: the part of its votes that each answer gets.
        allowed: the answers from which the delegate may choose.
        """
        instruction = {name: value for name, value in (("split", split), ("allowed", allowed)) if value is not None}
        effect = {"kind": "instruct", "parent": self.parent.council.id, "ballot": self.ballot, **instruction}
        assert decide(self.child, self.people, effect)["kind"] == "instruct"
        self.bring()
        return self.tells()

    def says(self, choice: Any, who: Person | None = None, **more: Any) -> bytes:
        """Cast a vote for the child council in its parent's ballot, as its delegate or as `who`; return the operation's
        id.
        """
        needs = (self.ballot, *([more["replaces"]] if "replaces" in more else []))
        body = {"ballot": self.ballot, "revision": 0, "choice": choice, **more}
        return self.parent.say(who or self.ben, "ballot.cast", body, needs, device=5)

    def result(self) -> dict[str, Any]:
        """Return the certified result of the finished ballot as data; every node must derive the same."""
        run_tellers(self.parent, self.tellers, 1000)
        (certified,) = self.parent.council.ballot_box.ballots[self.ballot].certified.values()
        assert comparable_state(copy_council(self.parent)) == comparable_state(self.parent.council)
        return read_decision(certified.record)

    def answers(self) -> dict[str, Any]:
        """Let the four people who founded the parent council vote no, and end the ballot.

        Return the number of voters (`voted`), and the weight of each answer that someone gave.
        """
        for who in VALLEY:
            cast_in_ballot(self.parent, self.ballot, who, "no")
        record = self.result()
        answers = dict(record["result"]["rounds"][0]["answers"])
        return {"voted": record["voted"], **{name: weight for name, weight in answers.items() if weight}}
