"""Tests of a company's board whose members are councils, with a third of the votes each for workers, users and the
authority.

Each council decides how its delegate votes.
"""

from fractions import Fraction
from typing import Any

import pytest

from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.council.voting.certificate import build_certificate, verify_certificate
from folkmoot_protocol.council.voting.decision_record import is_decision_adopted, read_decision
from folkmoot_protocol.ids import Membership, format_operation_id
from folkmoot_protocol.log.operation import Envelope
from tests.attacks.councils import leave
from tests.support.councils.small_councils import Person, World, seed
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
from tests.vectors.council_histories import PunctualWitness, charter_change, run_tellers

PLAIN = {"rule": "majority-simple/1"}
BELOW = ("depot", "garage", "riders", "town")
"""The councils that are members of the board: two of workers, one of users, and the town."""
ANSWERS = {"yes": [[1, 1, "yes"]], "no": [[1, 1, "no"]], "half": [[1, 2, "yes"], [1, 4, "no"]]}


class Board:
    """A bus company's board. Its members are four councils, represented by the first member of each."""

    def __init__(self, by: str) -> None:
        self.world = found_parent()
        self.councils: dict[str, tuple[World, list[Person]]] = {name: found_test_commune(name) for name in BELOW}
        self.seats = {name: seat_council(self.world, *council) for name, council in self.councils.items()}
        for name, (child, people) in self.councils.items():
            decide(child, people, build_mandate(child, self.world, people[0]))
            self.bring(name)
        self.duty = [TellerTasks(self.world.council, self.world.teller.seed, PunctualWitness())]
        change = self.world.move(
            VALLEY[0], charter_change(self.world, ballots={**self.ballots, "classes": self.classes(by)})
        )
        for person in VALLEY[1:]:
            self.world.assent(person, change)
        for _, people in self.councils.values():
            self.world.assent(people[0], change, device=5)
        self.world.epoch()
        for person in VALLEY:
            leave(self.world, person)
        self.world.epoch()
        assert self.world.council.head.members.keys() == set(self.seats.values())

    @property
    def ballots(self) -> dict[str, Any]:
        ballots: dict[str, Any] = self.world.council.charter.data()["ballots"]
        return ballots

    def classes(self, by: str) -> dict[str, Any]:
        """Return the charter's classes of members: a third of the votes each for the workers, the users and the
        authority.

        Newcomers would be users. by: how the classes are counted.
        """
        share = {"share": [1, 3]} if by == "shares" else {}
        workers = sorted(format_operation_id(self.seats[name]) for name in ("depot", "garage"))
        return {
            "by": by,
            "of": [
                {"name": "authority", "members": [format_operation_id(self.seats["town"])], **share},
                {"name": "users", **share},
                {"name": "workers", "members": workers, **share},
            ],
        }

    def bring(self, name: str) -> None:
        """Deliver this council's new decisions to the board, whose teller applies them."""
        held = self.world.council.head.seats[self.seats[name]].number
        node = seed("node", self.councils[name][0].teller.name)
        deliver_epochs(self.world, node, self.seats[name], epochs_from(self.councils[name][0], held + 1))
        self.world.epoch()

    def ask(self, **answers: str) -> tuple[dict[str, Any], str]:
        """Let a delegate open a ballot of the board, and let councils decide how they vote in it.

        answers: the answer of each council, by name. Return the record of the result and the kind of change that it
        makes.
        """
        (proposal,) = (
            self.world.say(self.speaker, "proposal.open", {"title": 0, "text": 1}, texts=("A", "B"), device=5),
        )
        effect = {"kind": "adopt", "proposal": proposal, "version": proposal}
        terms = {"epoch": self.world.council.head.digest, "question": PLAIN, "deadline": self.world.clock + 600_000}
        body = {"title": 0, **terms, "effect": effect}
        ballot = self.world.say(self.speaker, "ballot.open", body, (proposal,), texts=("Night buses?",), device=5)
        assert ballot not in self.world.council.without_effect, self.world.council.without_effect[ballot]
        run_tellers(self.world, self.duty, 0, "teller.accept")
        for name, answer in answers.items():
            child, people = self.councils[name]
            instruct = {"kind": "instruct", "parent": self.world.council.id, "ballot": ballot, "split": ANSWERS[answer]}
            decide(child, people, instruct)
            self.bring(name)
            report = {"ballot": ballot, "seat": self.seats[name]}
            node = seed("node", child.teller.name)
            self.world.insert(self.world.draft(node, "seat.tell", report, (ballot,)))
        run_tellers(self.world, self.duty, 700)
        self.ballot = self.world.council.ballot_box.ballots[ballot]
        (certified,) = self.ballot.certified.values()
        return read_decision(certified.record), self.world.council.settled[certified.operation][1]["kind"]

    @property
    def speaker(self) -> Person:
        """The delegate of the depot's council on the board."""
        return self.councils["depot"][1][0]


def get_answer_weights(result: dict[str, Any]) -> dict[str, Any]:
    """Return the weight of each answer that was given in the board's ballot. result: the record of the result."""
    return {answer: weight for answer, weight in result["rounds"][0]["answers"] if weight}


@pytest.fixture(scope="module")
def each() -> Board:
    return Board("each")


@pytest.fixture(scope="module")
def thirds() -> Board:
    return Board("shares")


def test_every_class_has_to_adopt_the_text(each: Board) -> None:
    record, effect = each.ask(depot="yes", garage="yes", riders="yes", town="no")
    assert get_answer_weights(record["result"]) == {"yes": 3, "no": 1}
    assert [(name, get_answer_weights(result)) for name, _, _, result in record["classes"]] == [
        ("authority", {"no": 1}),
        ("users", {"yes": 1}),
        ("workers", {"yes": 2}),
    ]
    assert not is_decision_adopted(record)
    assert effect == "decision"


def test_a_split_instruction_counts_by_its_shares_in_each_class(each: Board) -> None:
    record, effect = each.ask(depot="half", garage="half", riders="yes", town="half")
    assert get_answer_weights(record["result"]) == {"yes": "5/2", "no": "3/4"}
    name, people, voted, result = record["classes"][2]
    assert (name, people, voted, get_answer_weights(result)) == ("workers", 2, 2, {"yes": 1, "no": "1/2"})
    assert is_decision_adopted(record)
    assert effect == "adopt"


def test_each_third_weighs_a_third_and_the_equal_result_is_shown_too(thirds: Board) -> None:
    record, effect = thirds.ask(depot="no", garage="no", riders="yes", town="half")
    # With four seats, a third weighs 4/3. Each of the two workers' councils has half of that.
    assert {name: thirds.ballot.weight(Membership(seat)) for name, seat in thirds.seats.items()} == {
        "depot": Fraction(2, 3),
        "garage": Fraction(2, 3),
        "riders": Fraction(4, 3),
        "town": Fraction(4, 3),
    }
    assert get_answer_weights(record["result"]) == {"yes": 2, "no": "5/3"}
    assert get_answer_weights(record["equal"]) == {"yes": "3/2", "no": "9/4"}
    assert (record["result"]["elected"], record["equal"]["elected"]) == ([0], [])
    assert effect == "adopt"  # The weights come from the charter, not from the opener, so they are binding.


def test_the_certificate_contains_the_weights_of_votes(thirds: Board) -> None:
    thirds.ask(depot="yes", riders="yes")
    envelopes: dict[bytes, Envelope] = {envelope.operation.id: envelope for envelope in thirds.world.said}
    (certified,) = thirds.ballot.certified.values()
    proof = build_certificate(thirds.ballot, certified, envelopes.__getitem__, casts=True)
    assert verify_certificate(proof, frozenset(thirds.ballot.tellers)).refusal is None
    # The weights can be read without the roll.
    assert proof.roll is None
    assert proof.fields()["weights"] == [["authority", 1, "4/3"], ["users", 1, "4/3"], ["workers", 2, "2/3"]]
