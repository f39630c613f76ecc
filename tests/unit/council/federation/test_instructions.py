"""Tests of instructions: a council's decision is its vote in the federation, however its delegate votes."""

from typing import Any

import pytest

from folkmoot_protocol.council.rules import Rules
from folkmoot_protocol.council.teller_tasks.ballots import ATTENDANCE_PERIOD
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.council.voting.certificate import build_certificate
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.ids import digest, format_operation_id
from folkmoot_protocol.light_client.epoch_link import EpochLink
from folkmoot_protocol.light_client.epoch_record import read_record
from folkmoot_protocol.light_client.instruction import MAX_INSTRUCTIONS, Instruction, apply_instruction
from folkmoot_protocol.log.operation import Envelope
from tests.support.councils.small_councils import default_rules, seed
from tests.support.federations.federation_ballots import SIMPLE, YES, FederationBallot
from tests.support.federations.federations import (
    VALLEY,
    decide,
    epochs_of,
    found_parent,
    found_test_commune,
    new_light_client,
)
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, open_ballot, run_tellers

NOTHING = seed("nothing")


def test_without_an_instruction_the_delegate_decides() -> None:
    valley = FederationBallot()
    valley.says("yes")
    valley.tells()
    assert valley.answers() == {"voted": 5, "yes": 1, "no": 4}


def test_an_instruction_is_the_cast_whatever_the_delegate_says() -> None:
    for choice in (None, "no"):
        valley = FederationBallot()
        if choice is not None:
            valley.says(choice)
        valley.instruct(split=YES)
        assert valley.answers() == {"voted": 5, "yes": 1, "no": 4}


@pytest.mark.slow
@pytest.mark.usefixtures("each_version")
def test_the_later_instruction_counts() -> None:
    valley = FederationBallot()
    valley.instruct(split=YES)
    valley.instruct(split=[[1, 1, "abstain"]])
    assert valley.answers() == {"voted": 5, "abstain": 1, "no": 4}


def test_a_council_may_instruct_by_a_ballot_of_its_own() -> None:
    valley = FederationBallot()
    tellers = [TellerTasks(valley.child.council, valley.child.teller.seed, PunctualWitness())]
    effect = {"kind": "instruct", "parent": valley.parent.council.id, "ballot": valley.ballot, "split": YES}
    own = open_ballot(valley.child, tellers, SIMPLE, effect=effect)
    for person in valley.people:
        cast_in_ballot(valley.child, own, person, "yes")
    run_tellers(valley.child, tellers, 700)
    (certified,) = valley.child.council.ballot_box.ballots[own].certified.values()
    (instruction,) = read_record(epochs_of(valley.child.council, valley.child.said)[-1][0]).effects
    assert (instruction["ballot"], instruction["record"]) == (valley.ballot, digest(certified.record))
    valley.bring()
    valley.tells()
    assert valley.answers() == {"voted": 5, "yes": 1, "no": 4}


def test_an_instruction_delivered_by_several_counts_once() -> None:
    valley = FederationBallot()
    first = valley.instruct(split=YES)
    second = valley.tells(VALLEY[1].device_seed())
    third = valley.tells(valley.parent.teller.seed)
    points = valley.parent.council.ballot_box.ballots[valley.ballot].standpoints
    assert points.told.keys() == {first, second, third}
    assert len(points.named([first, second, third, NOTHING])) == 2
    assert valley.answers() == {"voted": 5, "yes": 1, "no": 4}


def test_a_seats_weight_is_split_and_the_rest_abstains() -> None:
    valley = FederationBallot()
    valley.instruct(split=[[1, 2, "yes"], [1, 4, "no"]])
    valley.says("no")
    assert valley.answers() == {"voted": 5, "yes": "1/2", "no": "17/4"}


def test_split_vote_counts_with_weights_and_in_classes() -> None:
    valley = FederationBallot()
    ada, seat = valley.parent.council.id, format_operation_id(valley.seat)
    classes = {"by": "each", "of": [{"name": "people"}, {"name": "seats", "members": [seat]}]}
    for more in ({"weights": [[ada, 3, 1]]}, {"classes": classes}):
        valley.ballot = open_ballot(valley.parent, valley.tellers, SIMPLE, **more)
        valley.instruct(split=[[1, 2, "yes"], [1, 2, "no"]])
        cast_in_ballot(valley.parent, valley.ballot, VALLEY[0], "yes")
        cast_in_ballot(valley.parent, valley.ballot, VALLEY[1], "no")
        record = valley.result()
        result = dict(record["result"]["rounds"][0]["answers"])
        if "classes" in more:
            assert (result["yes"], result["no"]) == ("3/2", "3/2")
            (_, people, voted, _), (name, size, seats, own) = record["classes"]
            assert (people, voted, name, size, seats) == (4, 2, "seats", 1, 1)
            assert dict(own["rounds"][0]["answers"])["yes"] == "1/2"
        else:
            equal = dict(record["equal"]["rounds"][0]["answers"])
            assert (result["yes"], equal["yes"]) == ("7/2", "3/2")


def test_a_delegate_is_free_among_the_allowed_choices() -> None:
    for choice, voted in (("yes", {"voted": 5, "yes": 1, "no": 4}), ("no", {"voted": 4, "no": 4})):
        valley = FederationBallot()
        valley.instruct(allowed=["yes", "abstain"])
        valley.says(choice)
        assert valley.answers() == voted


def test_an_instruction_unknown_to_the_voting_rule_is_an_abstention() -> None:
    valley = FederationBallot()
    valley.instruct(split=[[1, 1, "perhaps"]])
    valley.says("no")
    assert valley.answers() == {"voted": 4, "no": 4}


def test_a_recalled_delegates_votes_lapse_and_the_alternate_votes() -> None:
    for cyd_too in (False, True):
        valley = FederationBallot()
        first = valley.says("yes")
        decide(
            valley.child,
            valley.people,
            {"kind": "recall", "parent": valley.parent.council.id, "person": valley.ben.key},
        )
        valley.bring()
        valley.tells()
        if cyd_too:
            valley.says("abstain", valley.cyd, revision=1, replaces=first)
        voted = {"voted": 5, "no": 4, "abstain": 1} if cyd_too else {"voted": 4, "no": 4}
        assert valley.answers() == voted


def test_without_a_mandate_only_the_instruction_counts() -> None:
    valley = FederationBallot(until=1000)
    assert valley.parent.council.without_effect[valley.says("no")].rule == "cast-mandate"
    valley.instruct(split=YES)
    assert valley.answers() == {"voted": 5, "yes": 1, "no": 4}


def test_an_instruction_after_the_close_is_late() -> None:
    valley = FederationBallot()
    late = PunctualWitness()
    delivery = valley.instruct(split=YES)
    received = {delivery: valley.parent.clock + 10_000_000}
    valley.tellers = [TellerTasks(valley.parent.council, valley.parent.teller.seed, LateReceiver(late, received))]
    assert valley.answers() == {"voted": 4, "no": 4}


class LateReceiver:
    """A stand-in for a teller's node that received some operations at given times, and all others in time."""

    def __init__(self, rest: PunctualWitness, received: dict[bytes, int]) -> None:
        self._rest, self._received = rest, received

    def received(self, operation: bytes) -> int | None:
        return self._received.get(operation, self._rest.received(operation))

    def in_contact(self) -> int:
        return self._rest.in_contact()


def test_a_delegates_many_votes_do_not_displace_an_instruction() -> None:
    valley = FederationBallot()
    last = valley.says("no")
    ballot = valley.parent.council.ballot_box.ballots[valley.ballot]
    for revision in range(1, ballot.share):
        last = valley.says("no", revision=revision, replaces=last)
    valley.instruct(split=YES)
    assert valley.answers() == {"voted": 5, "yes": 1, "no": 4}


def test_a_ballot_with_seats_has_a_certificate_without_evidence() -> None:
    valley = FederationBallot()
    valley.instruct(split=YES)
    valley.answers()
    ballot = valley.parent.council.ballot_box.ballots[valley.ballot]
    by_id: dict[bytes, Envelope] = {envelope.operation.id: envelope for envelope in valley.parent.said}
    proof = build_certificate(ballot, ballot.certified[0], by_id.__getitem__, casts=True)
    assert (proof.roll, proof.casts) == (None, None)


def test_invalid_instructions_have_no_effect() -> None:
    valley = FederationBallot()

    def why(operation: bytes) -> str:
        return valley.parent.council.without_effect[operation].rule

    assert why(valley.tells(dep=False)) == "ballot"
    assert why(valley.tells(ballot=valley.parent.council.heads()[0])) == "ballot"
    assert why(valley.tells(seat=NOTHING)) == "tell-seat"
    assert why(valley.tells(seat=valley.parent.council.id)) == "tell-seat"
    decide(valley.parent, VALLEY, {"kind": "suspend", "seat": valley.seat, "suspended": True})
    valley.ballot = open_ballot(valley.parent, valley.tellers, SIMPLE)
    assert why(valley.tells()) == "tell-seat"
    with default_rules("folkmoot/6"):  # Later rules have no hidden ballots where there are seats.
        hidden = FederationBallot(hidden=True)
    assert hidden.parent.council.without_effect[hidden.tells()].rule == "tell-seat"


def test_a_seat_that_left_gets_no_more_instructions() -> None:
    valley = FederationBallot()
    decide(valley.child, valley.people, {"kind": "part", "parent": valley.parent.council.id})
    valley.bring()
    delivery = valley.tells(VALLEY[0].device_seed())
    assert valley.parent.council.without_effect[delivery].rule == "tell-seat"


# --- whether delegates follow their instructions -----------------------------------------------------


def get_verdict(sitting: FederationBallot) -> tuple[str, list[Any]]:
    """Return the verdict on whether the delegate voted as his council decided, and his choices that contradict it."""
    (report,) = sitting.parent.council.ballot_box.ballots[sitting.ballot].obedience().values()
    assert {cast.id for cast in report.against} <= {cast.id for cast in report.last_votes}
    return report.verdict, [cast.choice for cast in report.against]


@pytest.mark.slow
@pytest.mark.usefixtures("each_version")
def test_all_members_see_whether_a_delegate_followed_the_instruction() -> None:
    sitting = FederationBallot()
    ballot = sitting.parent.council.ballot_box.ballots[sitting.ballot]
    assert ballot.obedience() == {}
    sitting.tells()
    assert get_verdict(sitting) == ("silent", [])
    first = sitting.says("no")
    assert get_verdict(sitting) == ("free", [])
    sitting.instruct(allowed=["yes", "abstain"])
    assert get_verdict(sitting) == ("differs", ["no"])
    sitting.instruct(split=YES)
    assert get_verdict(sitting) == ("differs", ["no"])
    sitting.says("yes", revision=1, replaces=first)
    assert get_verdict(sitting) == ("as told", [])
    recall = {"kind": "recall", "parent": sitting.parent.council.id, "person": sitting.ben.key}
    decide(sitting.child, sitting.people, recall)
    sitting.bring()
    sitting.tells()
    assert get_verdict(sitting) == ("silent", ["yes"])


def test_a_vote_in_place_of_a_discarded_one_changes_the_verdict() -> None:
    """The ballot has as many votes as when the verdict was last read."""
    sitting = FederationBallot()
    sitting.instruct(split=YES)
    vote = sitting.says("no")
    assert get_verdict(sitting) == ("differs", ["no"])
    sitting.parent.council.ballot_box.discard(vote, sitting.ballot)
    sitting.says("yes")
    assert get_verdict(sitting) == ("as told", [])


@pytest.mark.slow
@pytest.mark.usefixtures("each_version")
def test_after_certification_only_votes_that_were_on_time_are_shown() -> None:
    for late in (False, True):
        sitting = FederationBallot()
        delivery = sitting.instruct(split=YES)
        if late:
            received = {delivery: sitting.parent.clock + 10_000_000}
            sitting.tellers = [
                TellerTasks(
                    sitting.parent.council, sitting.parent.teller.seed, LateReceiver(PunctualWitness(), received)
                )
            ]
        assert get_verdict(sitting) == ("silent", [])
        sitting.answers()
        verdicts = [
            one.verdict for one in sitting.parent.council.ballot_box.ballots[sitting.ballot].obedience().values()
        ]
        assert verdicts == ([] if late else ["silent"])


@default_rules("folkmoot/4")
def test_a_lapsed_ballot_lists_no_votes() -> None:
    sitting = FederationBallot()
    sitting.instruct(split=YES)
    ballot = sitting.parent.council.ballot_box.ballots[sitting.ballot]
    assert ballot.listed() is None
    while not ballot.certified:
        # The teller misses every deadline.
        sitting.parent.clock = ballot.current.deadline + ATTENDANCE_PERIOD + 1
        run_tellers(sitting.parent, sitting.tellers, 30)
    assert read_decision(ballot.certified[max(ballot.certified)].record)["outcome"] == "lapsed"
    assert ballot.listed() is None
    assert get_verdict(sitting) == ("silent", [])


def test_voting_only_half_of_a_split_instruction_is_a_deviation() -> None:
    sitting = FederationBallot()
    sitting.instruct(split=[[1, 2, "yes"], [1, 2, "no"]])
    sitting.says("yes")
    assert get_verdict(sitting) == ("differs", ["yes"])


# --- the instruction itself --------------------------------------------------------------------------


def test_invalid_instructions_lapse_or_are_refused() -> None:
    """A council's decision how to vote in a ballot of its federation lapses if it is invalid, with the reason."""
    parent = found_parent()
    child, people = found_test_commune("mill")
    effect = {"kind": "instruct", "parent": parent.council.id, "ballot": NOTHING, "split": YES}
    assert decide(child, people, effect)["why"] == "the council does not belong to that one"
    broken: list[dict[str, Any]] = [
        {"split": []},
        {"allowed": ["yes"]},
        {"split": [[2, 3, "yes"], [1, 2, "no"]]},
        {"split": [[1, 1, "a" * 2048]]},
    ]
    for change in broken:
        motion = child.move(people[0], {**effect, **change})
        assert child.council.without_effect[motion].rule == "instruction"


def test_a_light_client_reads_instructions() -> None:
    valley = FederationBallot()
    valley.instruct(split=[[1, 3, "yes"]])
    chain = new_light_client(valley.child.said[0])
    for epoch in epochs_of(valley.child.council, valley.child.said):
        assert isinstance(chain.take(*epoch), EpochLink)
    instruction = chain.tip.instructions[(valley.parent.council.id, valley.ballot)]
    assert (instruction.number, instruction.choices) == (chain.tip.number, ("yes",))


@pytest.mark.parametrize("effect", [{}, {"parent": NOTHING, "ballot": NOTHING, "split": YES, "allowed": ["no"]}])
def test_an_incomplete_instruction_changes_nothing(effect: dict[str, Any]) -> None:
    before: dict[tuple[bytes, bytes], Instruction] = {}
    assert apply_instruction(before, 1, effect) is before


def test_the_oldest_instruction_is_dropped_at_the_limit() -> None:
    """A council stores a limited number of instructions for its votes in a federation."""
    held = {(NOTHING, seed(n)): Instruction(n, (), ("yes",)) for n in range(MAX_INSTRUCTIONS)}
    after = apply_instruction(held, 999, {"parent": NOTHING, "ballot": NOTHING, "split": YES})
    assert len(after) == MAX_INSTRUCTIONS
    assert (NOTHING, seed(0)) not in after
    assert (NOTHING, NOTHING) in after


def test_standpoints_are_dropped_with_the_operations_that_delivered_them() -> None:
    valley = FederationBallot()
    delivery = valley.instruct(split=YES)
    points = valley.parent.council.ballot_box.ballots[valley.ballot].standpoints
    assert points.told.keys() == {delivery}
    point = points.of(delivery)
    assert point is not None
    assert points.telling(point.seat, point.number) == [delivery]
    assert points.telling(point.seat, point.number + 1) == []
    valley.parent.council.ballot_box.discard(delivery, valley.ballot)
    assert not points.told
    assert points.of(delivery) is not None
    assert points.of(NOTHING) is None


@pytest.mark.slow
def test_some_rules_decline_a_ballot_if_a_seat_is_suspended_before_tellers_see_it(each_version: Rules) -> None:
    valley = FederationBallot()
    world = valley.parent
    body = {"epoch": world.council.head.digest, "question": SIMPLE, "deadline": world.clock + 600_000, "title": 0}
    ballot = world.say(world.founder, "ballot.open", body, texts=("A bridge?",))
    decide(world, VALLEY, {"kind": "suspend", "seat": valley.seat, "suspended": True})
    run_tellers(world, valley.tellers, 30)
    is_accepted = each_version.ballots_follow_roll and not each_version.delegates_only_propose
    assert world.council.ballot_box.ballots[ballot].accepted() is is_accepted
