"""Tests: which part of a member council's log its federation lacks, and how much of it one operation delivers."""

from collections.abc import Callable
from typing import Any

import pytest

from folkmoot_protocol.codec import decode
from folkmoot_protocol.council.epoch.signatures import pack_signatures, sign_replacement
from folkmoot_protocol.council.federation.carried_epochs import MAX_CARRIED
from folkmoot_protocol.council.federation.epochs_to_carry import (
    build_seat_application,
    count_missing_epochs,
    find_next_carriage,
    list_unreported_standpoints,
)
from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.council.rules import RULES_BY_VERSION
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.log.operation import MAX_PARTS, Content, Envelope
from tests.attacks.councils import copy_council, forge_epoch, new_tellers
from tests.support.councils.small_councils import Person, Teller, World, build_epoch_operation, default_rules, seed
from tests.support.federations.federation_ballots import SIMPLE, YES, FederationBallot
from tests.support.federations.federations import (
    VALLEY,
    decide,
    deliver_epochs,
    found_parent,
    found_test_commune,
    pack_seals,
    seat_council,
    submit_application,
)
from tests.vectors.council_histories import open_ballot, run_tellers

NODE = seed("node", "mill 0")


def parts_of(child: World) -> Callable[[bytes], tuple[bytes, bytes]]:
    """Return a function that finds the record and the signatures of an epoch in the child council's log."""
    envelopes: dict[bytes, Envelope] = {envelope.operation.id: envelope for envelope in child.said}

    def parts(operation: bytes) -> tuple[bytes, bytes]:
        record, signatures = envelopes[operation].parts()
        return record, signatures

    return parts


def bring(parent: World, child: World, at: bytes, author: bytes = NODE) -> list[list[Any]]:
    """Deliver all signed states of a member council that its parent lacks, as a node of the member council does.

    at: the id of its membership. author: the seed of the node. Return the states in each operation.
    """
    out = []
    while (carriage := find_next_carriage(parent.council, child.council, at, parts_of(child))) is not None:
        body = {"seat": at, "epochs": 0} | ({} if carriage.after is None else {"after": carriage.after})
        needs = () if carriage.after is None else (carriage.after,)
        part = Content(b"", carriage.epochs)
        envelope = parent.draft(author, "seat.carry", body, needs, contents=(part,))
        assert isinstance(parent.insert(envelope), InsertedOperation)
        assert envelope.operation.id not in parent.council.without_effect
        out.append(decode(carriage.epochs, MAX_PARTS))
        assert len(out[-1]) == carriage.last - carriage.first + 1
    return out


def seat_commune() -> tuple[World, World, list[Person], bytes]:
    parent, (child, people) = found_parent(), found_test_commune("mill")
    return parent, child, people, seat_council(parent, child, people)


def toggle_absence(child: World, who: Person, times: int) -> None:
    """Let the tellers of the council sign this many changes, in which someone is absent and returns in turn.

    These do not change how the council is represented elsewhere.
    """
    for number in range(times):
        child.say(who, "member.return" if number % 2 else "member.absent", {})
        child.epoch()


def test_many_missing_epochs_of_a_child_are_carried_in_parts() -> None:
    parent, child, people, at = seat_commune()
    toggle_absence(child, people[0], MAX_CARRIED + 2)
    assert count_missing_epochs(parent.council, child.council, at) == MAX_CARRIED + 2
    brought = bring(parent, child, at)
    assert [len(epochs) for epochs in brought] == [MAX_CARRIED, 2]
    assert count_missing_epochs(parent.council, child.council, at) == 0
    # No member joined or left, so no roll is attached, and the parent needs no epoch for this alone.
    assert {epoch[2] for epochs in brought for epoch in epochs} == {None}
    assert parent.council.compose() is None
    child.admit(Person("Eve"), *people)
    submit_application(
        parent, parent.founder, found_test_commune("barn")[0]
    )  # Another council's application makes no difference.
    (epochs,) = bring(parent, child, at)
    assert epochs[-1][2] is not None
    assert parent.epoch() is not None
    link = parent.council.head.seats[at]
    assert (link.number, link.people, link.counted) == (child.council.head.number, 4, link.number)
    toggle_absence(child, people[0], 2)
    assert bring(parent, child, at)[-1][-1][2] is None


def test_the_carried_epochs_fit_into_one_operation() -> None:
    parent, child, people, at = seat_commune()
    toggle_absence(child, people[0], 5)
    large = find_next_carriage(parent.council, child.council, at, lambda _: (bytes(MAX_PARTS // 3), b""))
    assert large is not None
    assert (large.last - large.first + 1, len(large.epochs) < MAX_PARTS) == (2, True)


def test_a_teller_replacement_by_members_is_carried_with_their_roll() -> None:
    parent, child, people, at = seat_commune()
    record = child.council.compose_replacement(new_tellers(child.council, Teller("hall")))
    assert not isinstance(record, Refusal)
    signed = [(who.device(), sign_replacement(who.device_seed(), record.digest)) for who in people]
    assert isinstance(
        child.insert(build_epoch_operation(child.council, record, signed, people[0].device_seed())), InsertedOperation
    )
    ((epoch,),) = bring(parent, child, at)
    assert epoch[1] == pack_signatures(0, sorted(signed))
    assert decide(parent, VALLEY, {"kind": "believe", "seat": at, "epoch": record.digest})["kind"] == "believe"
    assert parent.epoch() is not None
    assert parent.council.head.seats[at].digest == record.digest


def test_the_proof_is_carried_if_the_parent_accepted_another_epoch() -> None:
    parent, child, people, at = seat_commune()
    lie = forge_epoch(child, [{"kind": "join", "parent": seed("elsewhere")}]).data
    deliver_epochs(parent, NODE, at, [(lie, pack_seals(lie, child.teller), None)])
    decide(parent, VALLEY, {"kind": "office", "office": "Clerk", "members": [parent.council.id]})
    assert parent.council.head.seats[at].number == child.council.head.number + 1
    toggle_absence(child, people[0], 2)
    assert count_missing_epochs(parent.council, child.council, at) == 2
    assert len(bring(parent, child, at)) == 1
    (rivals,) = parent.council.fold.seats.rivals(at)
    assert len(rivals) == 2


def test_nothing_is_carried_for_an_unknown_seat() -> None:
    parent, child, _, _ = seat_commune()
    other, _ = found_test_commune("barn")
    assert count_missing_epochs(parent.council, other.council, seed("nothing")) == 0
    assert find_next_carriage(parent.council, child.council, seed("nothing"), parts_of(child)) is None


def test_an_application_contains_all_epochs_and_can_be_updated() -> None:
    parent, (child, people) = found_parent(), found_test_commune("mill")
    early = build_seat_application(child.council, child.said[0], parts_of(child))
    asked = submit_application(parent, parent.founder, child, founding=early.founding, epochs=early.epochs[0])
    decide(child, people, {"kind": "join", "parent": parent.council.id})
    toggle_absence(child, people[0], MAX_CARRIED)
    assert len(build_seat_application(child.council, child.said[0], parts_of(child)).epochs) == 2
    assert len(bring(parent, child, asked, parent.teller.seed)) == 2
    assert decide(parent, VALLEY, {"kind": "seat", "application": asked}, asked)["kind"] == "seat"


def test_a_council_without_epochs_can_apply() -> None:
    world = World()
    application = build_seat_application(world.council, world.said[0], parts_of(world))
    assert application.epochs == (b"\x80",)


def list_unreported(valley: FederationBallot, later: int = 0) -> list[tuple[bytes, Membership]]:
    return list(list_unreported_standpoints(valley.parent.council, valley.parent.clock + later))


def test_changes_to_a_seats_vote_are_delivered_to_the_ballot_once() -> None:
    valley = FederationBallot()
    here = [(valley.ballot, Membership(valley.seat))]
    assert list_unreported(valley) == []
    effect = {"kind": "instruct", "parent": valley.parent.council.id, "ballot": valley.ballot, "split": YES}
    decide(valley.child, valley.people, effect)
    valley.bring()
    assert list_unreported(valley) == here
    assert list_unreported(valley, later=10_000_000) == here, "a sole teller takes reports until it closes"
    valley.tells()
    assert list_unreported(valley) == []
    # A new member of the commune does not change the seat's vote.
    valley.child.admit(Person("Eve"), *valley.people)
    valley.bring()
    assert list_unreported(valley) == []
    recall = {"kind": "recall", "parent": valley.parent.council.id, "person": valley.ben.key}
    decide(valley.child, valley.people, recall)
    valley.bring()
    assert list_unreported(valley) == here


@pytest.mark.slow
@pytest.mark.parametrize("version", RULES_BY_VERSION)
def test_a_recall_alone_is_delivered_and_cancels_the_delegates_vote(version: str) -> None:
    with default_rules(version):
        valley = FederationBallot()
    body = {"ballot": valley.ballot, "revision": 0, "choice": "no"}
    valley.parent.say(valley.ben, "ballot.cast", body, (valley.ballot,), device=5)
    recall = {"kind": "recall", "parent": valley.parent.council.id, "person": valley.ben.key}
    decide(valley.child, valley.people, recall)
    valley.bring()
    assert list_unreported(valley) == [(valley.ballot, Membership(valley.seat))]
    valley.tells()
    assert list_unreported(valley) == []
    run_tellers(valley.parent, valley.tellers, 10_000)
    certified = valley.parent.council.ballot_box.ballots[valley.ballot].certified
    assert read_decision(certified[max(certified)].record)["voted"] == 0


def test_instructions_that_cannot_count_are_not_delivered() -> None:
    with default_rules("folkmoot/6"):  # Later rules have no hidden ballots where there are seats.
        hidden = FederationBallot(SIMPLE, hidden=True)
    recall = {"kind": "recall", "parent": hidden.parent.council.id, "person": hidden.ben.key}
    decide(hidden.child, hidden.people, recall)
    hidden.bring()
    assert list_unreported(hidden) == []
    valley = FederationBallot(until=1000)
    decide(valley.parent, VALLEY, {"kind": "suspend", "seat": valley.seat, "suspended": True})
    valley.ballot = open_ballot(valley.parent, valley.tellers, SIMPLE)
    barn, people = found_test_commune("barn")
    assert seat_council(valley.parent, barn, people)
    assert list_unreported(valley) == []


def test_no_epochs_are_missing_from_an_incomplete_child_log() -> None:
    parent, child, people, at = seat_commune()
    toggle_absence(child, people[0], 4)
    bring(parent, child, at)
    epochs = [index for index, envelope in enumerate(child.said) if envelope.operation.kind == "council.epoch"]
    half = copy_council(child, child.said[: epochs[-2] + 1])
    assert half.head.number == child.council.head.number - 1
    assert count_missing_epochs(parent.council, half, at) == 0
    assert find_next_carriage(parent.council, half, at, parts_of(child)) is None
