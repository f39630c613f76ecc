"""Tests of ballots with classes of members, elections to offices and drawing lots, from question to effect."""

from typing import Any

import pytest

from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.council.voting.certificate import build_certificate, read_certificate, verify_certificate
from folkmoot_protocol.council.voting.decision_record import is_decision_adopted, read_decision
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.ids import Membership, format_operation_id
from folkmoot_protocol.log.operation import Envelope
from tests.attacks.councils import found_with_members, leave, membership
from tests.support.councils.small_councils import Person, World
from tests.vectors.council_histories import (
    PunctualWitness,
    cast_in_ballot,
    charter_change,
    decide,
    open_ballot,
    run_tellers,
)

PLAIN = {"rule": "majority-simple/1"}
OFFICE = "Treasurer"


class CouncilWithClasses:
    """A council of Ada, Ben, Cyd and Dov with one teller. Ada and Ben are the workers."""

    def __init__(self) -> None:
        self.world, self.people = found_with_members("Ben", "Cyd", "Dov", durations={"discussion": 0, "notice": 0})
        self.ids = {person.name: membership(self.world, person) for person in self.people}
        self.duty = [TellerTasks(self.world.council, self.world.teller.seed, PunctualWitness())]
        self.workers = sorted(format_operation_id(self.ids[name]) for name in ("Ada", "Ben"))

    @property
    def each(self) -> dict[str, Any]:
        return {"by": "each", "of": [{"name": "users"}, {"name": "workers", "members": self.workers}]}

    @property
    def shares(self) -> dict[str, Any]:
        """Classes of members, in the charter's format, in which Dov alone has half of the voting weight."""
        dov = [format_operation_id(self.ids["Dov"])]
        return {
            "by": "shares",
            "of": [{"name": "authority", "members": dov, "share": [1, 2]}, {"name": "others", "share": [1, 2]}],
        }

    @property
    def office(self) -> dict[str, Any]:
        return {"kind": "office", "office": OFFICE, "members": [self.ids["Cyd"]]}

    def ballot(self, question: dict[str, Any], choices: dict[str, Any], **more: Any) -> tuple[dict[str, Any], str]:
        """Hold a ballot, and return the fields of its result and the kind of change that it made in the council.

        choices: each member's vote, by name.
        more: other fields of the ballot.
        """
        ballot = open_ballot(self.world, self.duty, question, **more)
        assert ballot not in self.world.council.without_effect, self.world.council.without_effect[ballot]
        for name, choice in choices.items():
            cast_in_ballot(self.world, ballot, Person(name), choice)
        run_tellers(self.world, self.duty, 700)
        council = self.world.council
        state = council.ballot_box.ballots[ballot]
        certified = state.certified[0]
        envelopes: dict[bytes, Envelope] = {envelope.operation.id: envelope for envelope in self.world.said}
        proof = build_certificate(state, certified, envelopes.__getitem__, casts=True)
        findings = verify_certificate(read_certificate(proof.encode()), frozenset(state.tellers))
        assert findings.refusal is None, findings
        effect = council.settled[certified.operation][1]
        assert effect["ballot"] == ballot
        return read_decision(certified.record), effect["kind"]

    def refused(self, question: dict[str, Any] | None = None, **more: Any) -> str:
        ballot = open_ballot(self.world, self.duty, question or PLAIN, **more)
        return self.world.council.without_effect[ballot].rule

    def charter(self, **ballots: Any) -> None:
        current = self.world.council.charter.data()["ballots"]
        decide(self.world, self.people, charter_change(self.world, ballots={**current, **ballots}))
        run_tellers(self.world, self.duty, 1)
        assert self.world.council.charter.data()["ballots"] == {**current, **ballots}


@pytest.fixture
def mill() -> CouncilWithClasses:
    return CouncilWithClasses()


def build_choices(**choices: Any) -> dict[str, Any]:
    return choices


# --- a majority in each class -----------------------------------------------------------------


@pytest.mark.parametrize("by_charter", [False, True])
def test_decision_needs_a_majority_in_each_class(mill: CouncilWithClasses, by_charter: bool) -> None:
    terms: dict[str, Any] = {"effect": mill.office}
    if by_charter:
        mill.charter(classes=mill.each)
    else:
        terms["classes"] = mill.each
    record, effect = mill.ballot(PLAIN, build_choices(Ada="yes", Ben="abstain", Cyd="yes", Dov="no"), **terms)
    assert record["result"]["elected"] == [0]
    assert [row[:3] for row in record["classes"]] == [["users", 2, 2], ["workers", 2, 2]]
    assert [row[3]["elected"] for row in record["classes"]] == [[], [0]]
    assert not is_decision_adopted(record)
    assert effect == "decision"
    record, effect = mill.ballot(PLAIN, build_choices(Ada="yes", Ben="yes", Cyd="yes"), **terms)
    assert is_decision_adopted(record)
    assert effect == "office"


def test_decision_fails_unless_both_the_classes_and_the_whole_council_agree(mill: CouncilWithClasses) -> None:
    qualified = {"rule": "majority-qualified/1", "settings": {"threshold": ["at_least", 3, 4], "base": "roll"}}
    record, effect = mill.ballot(
        qualified, build_choices(Ada="yes", Cyd="yes", Dov="yes", Ben="no"), classes=mill.each, effect=mill.office
    )
    assert record["result"]["elected"] == [0]
    assert effect == "decision"
    record, _ = mill.ballot(PLAIN, build_choices(Ada="yes", Cyd="no", Dov="no"), classes=mill.each)
    assert record["result"]["elected"] == []
    assert not is_decision_adopted(record)


def test_election_ignores_the_charters_majority_in_each_class(mill: CouncilWithClasses) -> None:
    mill.charter(classes=mill.each)
    record, _ = mill.ballot({"rule": "approval/1", "options": ["A", "B"]}, build_choices(Ada=[1], Cyd=[1]))
    assert record["result"]["elected"] == [1]
    assert "classes" not in record


# --- shares -----------------------------------------------------------------------------------


def test_shares_set_only_by_the_opening_cannot_apply_an_effect(mill: CouncilWithClasses) -> None:
    record, effect = mill.ballot(
        PLAIN, build_choices(Dov="yes", Ada="no", Ben="no"), classes=mill.shares, effect=mill.office
    )
    assert record["result"]["rounds"][0]["answers"] == [["yes", 2], ["no", "4/3"], ["abstain", 0]]
    assert record["equal"]["rounds"][0]["answers"] == [["yes", 1], ["no", 2], ["abstain", 0]]
    assert is_decision_adopted(record)
    assert effect == "decision"


def test_shares_set_by_the_charter_apply_effects_except_removals(mill: CouncilWithClasses) -> None:
    mill.charter(classes=mill.shares)
    record, effect = mill.ballot(PLAIN, build_choices(Dov="yes", Ada="no", Ben="no"), effect=mill.office)
    assert record["equal"]["elected"] == []
    assert effect == "office"
    # A removal still needs a majority of all members, with one vote each.
    remove = {"kind": "remove", "membership": mill.ids["Ada"]}
    record, effect = mill.ballot(PLAIN, build_choices(Dov="yes", Ada="no", Ben="no"), effect=remove)
    assert record["result"]["elected"] == [0]
    assert effect == "decision"


def test_members_missing_in_the_charter_are_in_the_remaining_class(mill: CouncilWithClasses) -> None:
    mill.charter(classes=mill.shares)
    leave(mill.world, Person("Ben"))
    run_tellers(mill.world, mill.duty, 1)
    ballot = mill.world.council.ballot_box.ballots[open_ballot(mill.world, mill.duty, PLAIN)]
    weights = {name: ballot.weight(Membership(mill.ids[name])) for name in ("Ada", "Cyd", "Dov")}
    assert {name: str(weight) for name, weight in weights.items()} == {"Ada": "3/4", "Cyd": "3/4", "Dov": "3/2"}
    assert not ballot.stated
    leave(mill.world, Person("Dov"))
    run_tellers(mill.world, mill.duty, 1)
    assert mill.refused() == "ballot-classes"  # the class "authority" is empty


# --- what is refused --------------------------------------------------------------------------


def test_ballots_with_invalid_classes_or_weights_are_refused(mill: CouncilWithClasses) -> None:
    weights = [[mill.ids["Ada"], 2, 1]]
    assert mill.refused(classes={**mill.each, "of": mill.each["of"][::-1]}) == "ballot-classes"
    assert mill.refused(classes=mill.shares, weights=weights) == "ballot-weights"
    assert mill.refused({"rule": "approval/1", "options": ["A"]}, classes=mill.each) == "ballot-classes"
    mill.charter(classes=mill.each)
    assert mill.refused(classes=mill.each) == "ballot-classes"
    assert mill.refused(weights=weights) == "ballot-weights"


def test_invalid_elections_to_an_office_are_refused(mill: CouncilWithClasses) -> None:
    ada, ben = mill.ids["Ada"], mill.ids["Ben"]
    irv = {"rule": "irv/1", "options": ["Ada", "Ben"]}

    def elect(*candidates: bytes | None, office: str = "Chair") -> dict[str, Any]:
        return {"effect": {"kind": "elect", "office": office, "candidates": list(candidates)}}

    assert mill.refused(irv, **elect(ada)) == "ballot-election"
    assert mill.refused(PLAIN, **elect(ada)) == "ballot-election"
    assert mill.refused(irv, **elect(ada, ada)) == "ballot-election"
    assert mill.refused(irv, **elect(None, None)) == "ballot-election"
    assert mill.refused(irv, **elect(ada, bytes(32))) == "ballot-election"
    assert mill.refused(irv, **elect(ada, ben, office=" ")) == "ballot-election"
    assert mill.refused(irv, effect=mill.office) == "ballot-effect"


# --- offices ----------------------------------------------------------------------------------


def get_office_holders(world: World) -> dict[str, list[bytes]]:
    return {name: list(members) for name, members in world.council.head.offices.items()}


def test_the_elected_member_gets_the_office(mill: CouncilWithClasses) -> None:
    names = ["Ada", "Ben", "Nobody", "Dov"]
    candidates = [mill.ids.get(name) for name in names]
    board = {"kind": "elect", "office": "Board", "candidates": candidates}
    stv = {"rule": "stv-scottish/1", "options": names, "seats": 2}
    ranks = build_choices(Ada=[[3]], Ben=[[3], [0]], Cyd=[[0]], Dov=[[3]])
    _, effect = mill.ballot(stv, ranks, effect=board)
    assert effect == "office"
    assert get_office_holders(mill.world) == {"Board": [mill.ids["Dov"], mill.ids["Ada"]]}
    _, effect = mill.ballot({**stv, "seats": 1}, build_choices(Ada=[[2]], Ben=[[2]]), effect=board)
    assert effect == "decision"  # no member was elected, so the holders stay
    leave(mill.world, Person("Dov"))
    run_tellers(mill.world, mill.duty, 1)
    assert get_office_holders(mill.world) == {"Board": [mill.ids["Ada"]]}
    leave(mill.world, Person("Ada"))
    run_tellers(mill.world, mill.duty, 1)
    assert get_office_holders(mill.world) == {}


def test_weights_from_the_opening_alone_elect_no_one(mill: CouncilWithClasses) -> None:
    irv = {"rule": "irv/1", "options": ["Ada", "Ben"]}
    chair = {"kind": "elect", "office": "Chair", "candidates": [mill.ids["Ada"], mill.ids["Ben"]]}
    weights = [[mill.ids["Ada"], 5, 1]]
    choices = build_choices(Ada=[[0]], Ben=[[1]], Cyd=[[1]])
    record, effect = mill.ballot(irv, choices, effect=chair, weights=weights)
    assert (record["result"]["elected"], record["equal"]["elected"], effect) == ([0], [1], "decision")
    record, effect = mill.ballot(irv, {**choices, "Cyd": [[0]]}, effect=chair, weights=weights)
    assert (record["result"]["elected"], effect) == ([0], "office")


def test_motion_fills_and_empties_an_office(mill: CouncilWithClasses) -> None:
    def move(*members: bytes, office: str = OFFICE) -> bytes:
        effect = {"kind": "office", "office": office, "members": list(members)}
        motion = decide(mill.world, mill.people[:3], effect)
        run_tellers(mill.world, mill.duty, 1)
        return motion

    cyd, dov = mill.ids["Cyd"], mill.ids["Dov"]
    move(cyd, dov)
    assert get_office_holders(mill.world) == {OFFICE: [cyd, dov]}
    for wrong in (move(cyd, cyd), move(cyd, office=" ")):
        assert mill.world.council.without_effect[wrong] == Refusal(
            "motion-office", "the office has no name, or someone would hold it twice."
        )
    leave(mill.world, Person("Dov"))
    run_tellers(mill.world, mill.duty, 1)
    gone = move(dov)
    assert mill.world.council.settled[gone][1]["why"] == "nobody of them is a member any more"
    assert get_office_holders(mill.world) == {OFFICE: [cyd]}
    move()
    assert get_office_holders(mill.world) == {}


def test_charter_can_reserve_opening_ballots_for_an_office(mill: CouncilWithClasses) -> None:
    mill.charter(openers="Chair")
    assert mill.world.council.charter.data()["ballots"]["openers"] == "Chair"
    mill.ballot(PLAIN, build_choices(Ada="yes"))  # the office is still vacant
    decide(mill.world, mill.people, {"kind": "office", "office": "Chair", "members": [mill.ids["Ben"]]})
    run_tellers(mill.world, mill.duty, 1)
    assert mill.refused() == "ballot-opener"
    terms = {"epoch": mill.world.council.head.digest, "question": PLAIN, "deadline": mill.world.clock + 600_000}
    opened = mill.world.say(Person("Ben"), "ballot.open", {"title": 0, **terms}, texts=("Shall we?",))
    assert opened in mill.world.council.ballot_box.ballots


# --- lots -------------------------------------------------------------------------------------


def test_jury_is_drawn_by_lot_from_each_class(mill: CouncilWithClasses) -> None:
    names = ["Ada", "Ben", "Cyd", "Dov"]
    lots = {"classes": ["workers", "workers", "users", "users"], "shares": [["users", 1, 2], ["workers", 1, 2]]}
    question = {"rule": "sortition/1", "options": names, "seats": 2, "settings": lots}
    jury = {"kind": "elect", "office": "Jury", "candidates": [mill.ids[name] for name in names]}
    record, effect = mill.ballot(question, {}, effect=jury)
    assert (record["outcome"], record["voted"], effect) == ("decided", 0, "office")
    first, second = record["result"]["elected"]
    assert names[first] in ("Cyd", "Dov")
    assert names[second] in ("Ada", "Ben")
    assert get_office_holders(mill.world)["Jury"] == [mill.ids[names[first]], mill.ids[names[second]]]


def test_votes_are_refused_where_lots_are_drawn(mill: CouncilWithClasses) -> None:
    question = {"rule": "sortition/1", "options": ["Ada", "Ben"]}
    ballot = open_ballot(mill.world, mill.duty, question)
    cast = cast_in_ballot(mill.world, ballot, Person("Ada"), "yes")
    assert mill.world.council.without_effect[cast].rule == "choice"
    assert mill.refused(question, hidden=True) == "ballot-lot"
    assert mill.refused(question, weights=[[mill.ids["Ada"], 2, 1]]) == "ballot-lot"
    assert mill.refused(question, classes=mill.shares) == "ballot-lot"
    mill.charter(classes=mill.shares)
    record, _ = mill.ballot(question, {})
    assert "equal" not in record


@pytest.mark.parametrize(
    ("settings", "rule"),
    [
        ({"classes": "a"}, "question-setting"),
        ({"classes": ["a", 2]}, "question-setting"),
        ({"shares": 5}, "question-setting"),
        ({"shares": [["a", 1]]}, "question-setting"),
        ({"shares": [[1, 1, 2]]}, "question-setting"),
        ({"shares": [["a", "1", 2]]}, "question-setting"),
        ({"shares": [["a", 1, 0]]}, "question-setting"),
        ({"shares": [["a", 1, "2"]]}, "question-setting"),
        ({"classes": ["a", "a"]}, "sortition.shares"),
        ({"classes": ["a", "b"], "shares": [["a", 3, 4], ["b", 1, 4]]}, "sortition.class"),
    ],
)
def test_invalid_pools_for_a_lot_are_refused(mill: CouncilWithClasses, settings: dict[str, Any], rule: str) -> None:
    question = {"rule": "sortition/1", "options": ["Ada", "Ben"], "seats": 2, "settings": settings}
    assert mill.refused(question) == rule
