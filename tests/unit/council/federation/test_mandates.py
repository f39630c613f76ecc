"""Tests of delegates: who represents a council in another one, until when, and who substitutes for them."""

from typing import Any

import pytest
from msgspec import to_builtins

from folkmoot_protocol.council.operations.base import LATEST
from folkmoot_protocol.council.operations.seats import Mandated
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.light_client.epoch_link import EpochLink
from folkmoot_protocol.light_client.mandate import Mandate, read_mandate, remove_delegate
from tests.attacks.councils import copy_council, forge_epoch, leave
from tests.support.councils.operation_delivery import comparable_state
from tests.support.councils.small_councils import Person, World, broken_rule, seed
from tests.support.federations.federations import (
    VALLEY,
    build_mandate,
    decide,
    deliver_epochs,
    epochs_from,
    epochs_of,
    found_parent,
    found_test_commune,
    make_delegate,
    new_light_client,
    pack_seals,
    seat_council,
    submit_application,
)
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, open_ballot, run_tellers

NODE = seed("node", "mill 0")
NOTHING = seed("nothing")


def seat_commune() -> tuple[World, World, list[Person], bytes]:
    """Return a parent council, its child council, the child's members, and the id of the child's membership."""
    parent = found_parent()
    child, people = found_test_commune("mill")
    return parent, child, people, seat_council(parent, child, people)


def bring(parent: World, child: World, seat_id: bytes) -> None:
    """Deliver the child council's new decisions to the parent, whose teller applies them."""
    deliver_epochs(parent, NODE, seat_id, epochs_from(child, parent.council.head.seats[seat_id].number + 1))
    assert parent.epoch() is not None


def get_devices(parent: World, seat_id: bytes) -> frozenset[bytes]:
    return parent.council.head.members[Membership(seat_id)].devices


def test_a_delegate_represents_her_council() -> None:
    parent, child, people, seat_id = seat_commune()
    ben, cyd = people[1], people[2]
    effect = decide(child, people, build_mandate(child, parent, ben, cyd, since=1, until=2_000_000_000_000))
    assert effect["kind"] == "mandate"
    assert child.council.data()["mandates"] == [
        [parent.council.id, [[ben.key, ben.device(5)], [cyd.key, cyd.device(5)]], 1, 2_000_000_000_000]
    ]
    bring(parent, child, seat_id)
    member = parent.council.head.members[Membership(seat_id)]
    assert member.devices == {ben.device(5)}
    assert member.seat is not None
    assert member.seat.until == 2_000_000_000_000
    proposal = parent.say(ben, "proposal.open", {"title": 0, "text": 1}, texts=("t", "u"), device=5)
    assert parent.council.membership_of(proposal) == seat_id
    motion = parent.move(VALLEY[0], {"kind": "adopt", "proposal": proposal, "version": proposal}, (proposal,))
    parent.assent(ben, motion, device=5)
    standing = parent.council.count(parent.council.pending().motions[motion])
    assert (len(standing.yes), standing.of) == (2, 5)
    assert comparable_state(copy_council(parent)) == comparable_state(parent.council)


def test_an_alternate_replaces_a_recalled_delegate() -> None:
    parent, child, people, seat_id = seat_commune()
    _, ben, cyd = people
    decide(child, people, build_mandate(child, parent, ben, cyd))
    bring(parent, child, seat_id)
    recall = {"kind": "recall", "parent": parent.council.id, "person": ben.key}
    assert decide(child, people, recall)["kind"] == "recall"
    bring(parent, child, seat_id)
    assert get_devices(parent, seat_id) == {cyd.device(5)}
    assert broken_rule(parent.council.insert(parent.draft(ben.device_seed(5), "merge", {}))) == "standing"
    assert decide(child, people, recall)["why"] == "the person has no mandate there"
    decide(child, people, {**recall, "person": cyd.key})
    bring(parent, child, seat_id)
    member = parent.council.head.members[Membership(seat_id)]
    assert (member.devices, member.seat and member.seat.until) == (frozenset(), None)
    # A re-elected delegate needs another device, because a key that has ended cannot be used again.
    decide(child, people, build_mandate(child, parent, ben))
    bring(parent, child, seat_id)
    assert get_devices(parent, seat_id) == frozenset()
    decide(child, people, build_mandate(child, parent, ben, device=6))
    bring(parent, child, seat_id)
    assert get_devices(parent, seat_id) == {ben.device(6)}
    # A consecutive term keeps the same device.
    decide(child, people, build_mandate(child, parent, ben, device=6, until=9))
    bring(parent, child, seat_id)
    assert get_devices(parent, seat_id) == {ben.device(6)}


def test_a_delegate_who_leaves_her_council_loses_the_mandate() -> None:
    parent, child, people, seat_id = seat_commune()
    _, ben, cyd = people
    decide(child, people, build_mandate(child, parent, ben, cyd))
    bring(parent, child, seat_id)
    leave(child, ben)
    record = child.epoch()
    assert record is not None
    assert [effect["kind"] for effect in record.effects] == ["leave", "recall"]
    assert "reason" not in record.effects[1]
    bring(parent, child, seat_id)
    assert get_devices(parent, seat_id) == {cyd.device(5)}


def test_a_mandate_ends_on_time_without_anyone_acting() -> None:
    parent, child, people, seat_id = seat_commune()
    ben = people[1]
    decide(child, people, build_mandate(child, parent, ben, until=parent.clock + 60_000))
    bring(parent, child, seat_id)
    counted = []
    for _ in range(2):
        proposal = parent.proposal(VALLEY[0])
        motion = parent.move(VALLEY[0], {"kind": "adopt", "proposal": proposal, "version": proposal}, (proposal,))
        parent.assent(ben, motion, device=5)
        standing = parent.council.count(parent.council.pending().motions[motion])
        counted.append((len(standing.yes), standing.of))
        parent.clock += 120_000
    assert counted == [(2, 5), (1, 5)]


def test_a_delegate_votes_only_in_ballots_that_end_within_her_mandate() -> None:
    parent, child, people, seat_id = seat_commune()
    ben = people[1]
    decide(child, people, build_mandate(child, parent, ben, until=parent.clock + 60_000))
    bring(parent, child, seat_id)
    for late in (False, True):
        body = {
            "epoch": parent.council.head.digest,
            "question": {"rule": "majority-simple/1"},
            "title": 0,
            "deadline": parent.clock + (90_000 if late else 20_000),
        }
        ballot = parent.say(VALLEY[0], "ballot.open", body, texts=("Shall we?",))
        cast = parent.say(ben, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": "yes"}, (ballot,), device=5)
        assert (parent.council.ballot_box.ballots[ballot].casts.keys() == {cast}) is not late
        if late:
            assert parent.council.without_effect[cast].rule == "cast-mandate"
            assert parent.council.without_effect.keys() == {cast}


def test_a_suspended_seat_can_comment_but_not_decide() -> None:
    parent, child, people, seat_id = seat_commune()
    ben = people[1]
    decide(child, people, build_mandate(child, parent, ben))
    bring(parent, child, seat_id)
    decide(parent, VALLEY, {"kind": "suspend", "seat": seat_id, "suspended": True})
    proposal = parent.say(ben, "proposal.open", {"title": 0, "text": 1}, texts=("t", "u"), device=5)
    motion = parent.move(VALLEY[0], {"kind": "adopt", "proposal": proposal, "version": proposal}, (proposal,))
    parent.assent(ben, motion, device=5)
    standing = parent.council.count(parent.council.pending().motions[motion])
    assert (len(standing.yes), standing.of) == (1, 4)
    decide(parent, VALLEY, {"kind": "suspend", "seat": seat_id, "suspended": False})
    assert get_devices(parent, seat_id) == {ben.device(5)}
    standing = parent.council.count(parent.council.pending().motions[motion])
    assert (len(standing.yes), standing.of) == (2, 5)


def test_a_members_device_cannot_also_be_a_delegates() -> None:
    parent, child, people, seat_id = seat_commune()
    # Eva is a member of the valley herself, and uses the same device as a delegate.
    ben = people[1]
    eva = Person("Eva")
    parent.admit(eva, *VALLEY)
    child.admit(eva, *people)
    decide(child, people, build_mandate(child, parent, eva, ben, device=0))
    bring(parent, child, seat_id)
    assert get_devices(parent, seat_id) == frozenset()


def test_a_delegate_chosen_before_the_seat_exists_represents_it_from_the_beginning() -> None:
    parent = found_parent()
    child, people = found_test_commune("mill")
    decide(child, people, {"kind": "join", "parent": parent.council.id})
    decide(child, people, build_mandate(child, parent, people[0]))
    seat_id = seat_again(parent, child)
    assert get_devices(parent, seat_id) == {people[0].device(5)}


def seat_again(parent: World, child: World) -> bytes:
    asked = submit_application(parent, parent.founder, child)
    decide(parent, VALLEY, {"kind": "seat", "application": asked}, asked)
    return asked


def elect_delegates(
    child: World, people: list[Person], candidates: list[Any], votes: list[Any], **more: Any
) -> list[dict[str, Any]]:
    """Hold an election of two delegates in the child council, and return the changes that it makes.

    people: the voters. candidates: what can be chosen, or None for nobody. votes: one for each voter. more: other terms
    of the ballot, with `parent`.
    """
    tellers = [TellerTasks(child.council, child.teller.seed, PunctualWitness())]
    options = [f"option {number}" for number in range(len(candidates))]
    question = {"rule": more.pop("rule", "approval/1"), "options": options, "seats": 2}
    plain = [None if one is None else to_builtins(one, builtin_types=(bytes,)) for one in candidates]
    effect = {"kind": "elect-delegates", "parent": more.pop("parent"), "candidates": plain, "since": 0, "until": LATEST}
    before = child.council.head.number
    ballot = open_ballot(child, tellers, question, effect=effect, **more)
    for who, vote in zip(people, votes, strict=True):
        cast_in_ballot(child, ballot, who, vote)
    run_tellers(child, tellers, 1000)
    links = child.council.branch.links[before + 1 :]
    return [effect for link in links for effect in link.effects]


def test_delegates_are_elected_by_any_rule_with_the_runner_up_as_alternate() -> None:
    parent, child, people, _ = seat_commune()
    child_id, parent_id = child.council.id, parent.council.id
    one, two, three = (make_delegate(who, child_id, parent_id) for who in people)
    votes = [[0, 2], [2], [0, 1, 2]]
    (effect,) = elect_delegates(child, people, [one, two, three], votes, parent=parent_id)
    assert (effect["kind"], [who["person"] for who in effect["delegates"]]) == ("mandate", [three.person, one.person])
    mandated = child.council.head.mandates[parent_id]
    assert [person for person, _ in mandated.delegates] == [three.person, one.person]
    # No mandate results if only the 'nobody' options win, or if the opener's weights change who comes first.
    (effect,) = elect_delegates(child, people, [None, two, None], [[0, 2]] * 3, parent=parent_id)
    assert effect["kind"] == "decision"
    weights = [[membership, 9, 1] for membership in [child.council.id]]
    (effect,) = elect_delegates(child, people, [one, two], [[0], [1], [1]], parent=parent_id, weights=weights)
    assert effect["kind"] == "decision"


@pytest.mark.parametrize("fault", ["rule", "number", "twice", "nobody"])
def test_invalid_elections_of_delegates_are_refused(fault: str) -> None:
    parent, child, people, _ = seat_commune()
    one = make_delegate(people[0], child.council.id, parent.council.id)
    several: dict[str, list[Any]] = {"twice": [one, one], "nobody": [None, None]}
    candidates = several.get(fault, [one])
    plain = [None if each is None else to_builtins(each, builtin_types=(bytes,)) for each in candidates]
    effect = {"kind": "elect-delegates", "parent": parent.council.id, "candidates": plain, "since": 0, "until": 1}
    question: dict[str, Any] = {"rule": "approval/1", "options": ["a"] if fault == "number" else ["a", "b"]}
    if fault == "rule":
        question = {"rule": "majority-simple/1"}
    if fault == "number":
        effect["candidates"] = plain * 2
    body = {"epoch": child.council.head.digest, "question": question, "title": 0, "deadline": child.clock + 60_000}
    ballot = child.say(people[0], "ballot.open", {**body, "effect": effect}, texts=("Who?",))
    assert child.council.without_effect[ballot].rule == "ballot-election"


def test_invalid_mandates_lapse_with_a_reason() -> None:
    """The decision to send someone as delegate lapses if it is invalid, with the reason."""
    parent, child, people, _ = seat_commune()
    ben, stranger = people[1], Person("a stranger")

    def why(effect: dict[str, Any]) -> str:
        return str(decide(child, people, effect)["why"])

    assert why({**build_mandate(child, parent, ben), "parent": NOTHING}) == "the council does not belong to that one"
    assert why(build_mandate(child, parent, ben, since=5, until=5)) == "the mandate would end before it begins"
    nobody = "nobody of the delegates is a member, or speaks here for one as long, and proven; or one is named twice"
    assert why(build_mandate(child, parent, stranger)) == nobody
    assert why(build_mandate(child, parent, ben, ben)) == nobody
    elsewhere = make_delegate(ben, child.council.id, NOTHING)
    assert why(Mandated(parent.council.id, [elsewhere], 0, 1).data()) == nobody
    recall = {"kind": "recall", "parent": parent.council.id, "person": ben.key}
    assert why(recall) == "the person has no mandate there"
    granted = decide(child, people, build_mandate(child, parent, stranger, ben))
    assert [one["person"] for one in granted["delegates"]] == [ben.key]
    assert why({**recall, "person": stranger.key}) == "the person has no mandate there"
    # A council's mandates end when it leaves its parent.
    decide(child, people, {"kind": "part", "parent": parent.council.id})
    assert "mandates" not in child.council.data()
    chain = new_light_client(child.said[0])
    for epoch in epochs_of(child.council, child.said):
        assert isinstance(chain.take(*epoch), EpochLink)
    assert chain.tip.mandates == {}
    assert chain.links[-2].mandates != {}


@pytest.mark.parametrize("effect", [{}, {"parent": NOTHING, "delegates": [], "since": 0, "until": 1}])
def test_invalid_mandates_are_ignored(effect: dict[str, Any]) -> None:
    assert read_mandate(NOTHING, effect) is None


def test_invalid_mandates_signed_by_tellers_change_nothing() -> None:
    _, child, people, _ = seat_commune()
    chain = new_light_client(child.said[0])
    for epoch in epochs_of(child.council, child.said):
        chain.take(*epoch)
    effects: list[dict[str, Any]] = [
        {"kind": "mandate", "parent": NOTHING},
        {"kind": "recall", "parent": NOTHING},
        {"kind": "join", "parent": "a council"},
        {"kind": "part", "parent": 7},
    ]
    record = forge_epoch(child, effects).data
    taken = chain.take(record, pack_seals(record, *child.tellers))
    assert isinstance(taken, EpochLink)
    assert (taken.mandates, taken.parents) == ({}, chain.links[-2].parents)
    assert people


def test_a_person_without_a_mandate_cannot_be_recalled() -> None:
    mandates = {NOTHING: Mandate(((NOTHING, NOTHING),), 0, 1)}
    for parent, person in ((None, NOTHING), (NOTHING, None), (seed("other"), NOTHING)):
        remove_delegate(mandates, parent, person)
    assert mandates
