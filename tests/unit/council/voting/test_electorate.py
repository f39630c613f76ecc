"""Tests of version 4 of the council's rules: which members can vote if some join, leave or return during the vote."""

from typing import Any

import pytest

from folkmoot_protocol.council.operations.members import revocation_message
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.keys import REVOCATION_DOMAIN, sign
from tests.attacks.councils import leave, membership, remove, revoke
from tests.support.councils.changing_rolls import NIGHTS, RULES, assert_converges, assert_verifiable, readmit
from tests.support.councils.deciding_councils import PLAIN, V3World
from tests.support.councils.roll_changes import enrol, rekey
from tests.support.councils.secret_ballots import SecretCouncil
from tests.support.councils.small_councils import Person
from tests.support.harness.repetitions import repetitions
from tests.vectors.council_histories import charter_change, decide, open_ballot

HALF = {"rule": "majority-absolute/1"}


def create_street(*others: str, **charter: Any) -> V3World:
    return V3World(*others, **{**RULES, **charter})


def count_ballot(street: V3World, ballot: bytes) -> tuple[int, int, int]:
    """End a ballot, check that all copies of the council agree, and return the numbers of voters, yes and no votes."""
    street.end(ballot)
    record = street.record(ballot)
    answers = dict(record["result"]["rounds"][0]["answers"])
    assert_verifiable(street.world.council, street.world.said, ballot)
    assert_converges(street.world)
    return record["people"], answers["yes"], answers["no"]


def admit_person(street: V3World, name: str) -> bytes:
    """Let all members assent to admitting a person, without a new epoch, and return the id of the request to join."""
    request = street.world.request(street.world.invite(street.people[0]), Person(name))
    decide(street.world, street.people, {"kind": "admit", "request": request}, (request,))
    return request


# --- who left -------------------------------------------------------------------------------------


@NIGHTS
def test_departed_members_are_counted_on_neither_side(awake: bool) -> None:
    street = create_street()
    ballot = street.vote(None, **HALF)
    street.say(ballot, "yes", "yes", "no", "no", "no")
    for who in street.people[3:]:
        leave(street.world, who)
        if awake:
            street.sleep()
    assert count_ballot(street, ballot) == (3, 2, 1)
    assert street.record(ballot)["result"]["elected"] == [0]
    held = street.world.council.ballot_box.ballots[ballot]
    assert (len(held.roll), held.gone()) == (3, 2)


@pytest.mark.slow
@NIGHTS
def test_removed_members_are_counted_on_neither_side(awake: bool) -> None:
    street = create_street()
    ballot = street.vote(None, **HALF)
    street.say(ballot, "yes", "yes", "yes", "no", "no")
    remove(street.world, street.people[4], *street.people[:4])
    if awake:
        street.sleep()
    assert count_ballot(street, ballot) == (4, 3, 1)


def test_the_quorum_is_computed_from_remaining_members() -> None:
    street = create_street("Ben", "Cyd", "Dov", "Eve", "Fay")
    ballot = street.vote(None)
    street.say(ballot, "yes")
    for who in street.people[2:]:
        leave(street.world, who)
    street.sleep()
    assert count_ballot(street, ballot) == (2, 1, 0)
    assert street.world.council.ballot_box.ballots[ballot].gone() == 4


def test_nothing_is_decided_if_all_voters_have_left() -> None:
    street = create_street("Ben")
    request = admit_person(street, "Cyd")
    street.sleep()
    ballot = street.vote(None)
    street.say(ballot, "yes", "yes")
    late = Person("Dov")
    decide(
        street.world,
        [*street.people, Person("Cyd")],
        {"kind": "admit", "request": (asked := street.world.request(street.world.invite(street.people[0]), late))},
        (asked,),
    )
    street.sleep()
    for who in (*street.people, Person("Cyd")):
        leave(street.world, who)
    street.sleep()
    assert request not in street.world.council.head.members
    street.end(ballot)
    assert (street.record(ballot)["people"], street.record(ballot)["outcome"]) == (0, "no quorum")


def test_an_empty_class_weighs_nothing() -> None:
    """Eve, the landlord, is the only member of a class that has half of the weight. She leaves during the vote."""
    street = create_street()
    eve = format_operation_id(street.ids["Eve"])
    classes = {
        "by": "shares",
        "of": [{"name": "house", "members": [eve], "share": [1, 2]}, {"name": "we", "share": [1, 2]}],
    }
    ballot = open_ballot(street.world, street.duty, PLAIN, classes=classes)
    street.say(ballot, "yes", "yes", "yes", "no", "no")
    leave(street.world, street.people[4])
    street.sleep()
    assert count_ballot(street, ballot) == (4, 3, 1)


def test_a_candidate_who_left_is_not_elected() -> None:
    street = create_street()
    effect = {"kind": "elect", "office": "Cashier", "candidates": [street.ids["Ben"], street.ids["Eve"]]}
    ballot = street.vote(effect, rule="approval/1", options=["Ben", "Eve"])
    street.say(ballot, [1], [1], [0], [1], [1])
    leave(street.world, street.people[4])
    street.sleep()
    assert street.end(ballot)["kind"] == "lapse"
    assert_verifiable(street.world.council, street.world.said, ballot)
    assert_converges(street.world)


def test_a_committees_vote_counts_only_its_remaining_members() -> None:
    street = create_street()
    members = [street.ids[name] for name in ("Ada", "Ben", "Eve")]
    decide(street.world, street.people, {"kind": "form", "committee": "Roads", "remit": "Roads", "members": members})
    street.sleep()
    ballot = open_ballot(street.world, street.duty, PLAIN, committee="Roads")
    street.say(ballot, "yes", "no")
    # A reader would refuse a certificate that listed this later device of someone who then leaves.
    enrol(street.world, street.people[4], street.people[4].device_seed(1))
    street.sleep()
    assert cast_vote(street, ballot, street.people[4], device=1, choice="no") == ""
    assert cast_vote(street, ballot, street.people[2]) == "cast-roll"
    request = admit_person(street, "Gil")
    leave(street.world, street.people[4])
    street.sleep()
    assert cast_vote(street, ballot, Person("Gil")) == "cast-roll"
    assert request not in street.world.council.ballot_box.ballots[ballot].roll
    assert count_ballot(street, ballot) == (2, 1, 1)


def cast_vote(street: V3World, ballot: bytes, who: Person, device: int = 0, choice: str = "yes") -> str:
    """Vote in a ballot; return the rule that the vote breaks, or an empty string if it takes effect.

    device: the number of the voter's device.
    """
    body = {"ballot": ballot, "revision": 0, "choice": choice}
    envelope = street.world.draft(who.device_seed(device), "ballot.cast", body, (ballot,))
    street.world.insert(envelope)
    refusal = street.world.council.without_effect.get(envelope.operation.id)
    return "" if refusal is None else refusal.rule


# --- who came -------------------------------------------------------------------------------------


@pytest.mark.slow
@NIGHTS
def test_members_admitted_before_the_vote_can_vote(awake: bool) -> None:
    street = create_street()
    gil = admit_person(street, "Gil")
    if awake:
        street.sleep()
    ballot = street.vote(None)
    street.sleep()
    assert gil in street.world.council.ballot_box.ballots[ballot].roll
    assert cast_vote(street, ballot, Person("Gil")) == ""
    street.say(ballot, "yes", "no", "no")
    assert count_ballot(street, ballot) == (6, 2, 2)


@pytest.mark.slow
@pytest.mark.parametrize("friend", [False, True], ids=["alone", "with a friend"])
def test_no_one_can_add_voters_to_an_open_vote(friend: bool) -> None:
    """Ada's assent admits Gil and does not refer to the open vote. Gil still counts as admitted after the vote began.

    friend: whether Ben builds on the assent at once.
    """
    street = create_street()
    world, (ada, ben, cyd, *_) = street.world, street.people
    request = world.request(world.invite(ada), Person("Gil"))
    motion = world.move(ben, {"kind": "admit", "request": request}, (request,))
    second = world.assent(cyd, motion)
    ballot = street.vote(None)
    street.say(ballot, "yes", "yes", "no", "no")
    yes = world.say(ada, "motion.assent", {"motion": motion}, deps=(motion, second))
    if friend:
        world.say(ben, "comment.write", {"on": yes, "text": 0}, deps=(yes,), texts=("So do I",))
    street.sleep()
    assert request in world.council.head.members
    assert request not in world.council.ballot_box.ballots[ballot].roll
    assert cast_vote(street, ballot, Person("Gil")) == ""  # the voters are determined at the end
    assert count_ballot(street, ballot) == (5, 2, 2)


@pytest.mark.slow
@NIGHTS
def test_a_vote_opened_on_an_old_epoch_leaves_no_one_out(awake: bool) -> None:
    street = create_street()
    world, (ada, ben, *_) = street.world, street.people
    old = tuple(world.council.heads())
    body = {"title": 0, "question": PLAIN, "epoch": world.council.head.digest, "deadline": world.clock + 600_000}
    gil = admit_person(street, "Gil")
    world.say(ben, "comment.write", {"on": gil, "text": 0}, (gil,), texts=("Welcome!",))
    if awake:
        street.sleep()
    ballot = world.say(ada, "ballot.open", body, deps=old, texts=("Shall we?",))
    street.tell_accepted()
    assert cast_vote(street, ballot, Person("Gil"), choice="no") == ""
    street.say(ballot, "yes", "yes", "yes")
    assert count_ballot(street, ballot) == (6, 3, 1)


# --- who came back --------------------------------------------------------------------------------


@pytest.mark.slow
@NIGHTS
@pytest.mark.parametrize("anew", [False, True], ids=["with her old vote", "with a new one"])
def test_a_member_readmitted_before_the_end_can_vote(awake: bool, anew: bool) -> None:
    """Three members vote yes and three no. Two of the latter leave and are admitted again before the end."""
    street = create_street("Ben", "Cyd", "Dov", "Eve", "Fay")
    world, people = street.world, street.people
    ballot, invitation = street.vote(None), world.invite(people[0], 2)
    street.say(ballot, "yes", "yes", "yes", "no", "no", "no")
    for who in people[4:]:
        leave(world, who)
        if awake:
            street.sleep()
    for who in people[4:]:
        readmit(world, who, 1, *people[:4], invitation=invitation)
        if awake:
            street.sleep()
    street.sleep()
    if anew:
        assert cast_vote(street, ballot, people[4], 1) == ""
    assert len(world.council.ballot_box.ballots[ballot].roll) == 6
    assert count_ballot(street, ballot) == ((6, 4, 2) if anew else (6, 3, 3))
    state = world.council.ballot_box.ballots[ballot]
    assert state.roll is state.roll, "it is reckoned once"
    old_id, new_id = street.ids[people[4].name], membership(world, people[4])
    assert (state.now(old_id), state.place(new_id), new_id in state.roll, old_id in state.roll) == (
        new_id,
        old_id,
        True,
        False,
    )


@pytest.mark.slow
@pytest.mark.parametrize("again", [False, True], ids=["her second", "her third"])
def test_the_last_vote_of_a_member_who_returned_twice_counts(again: bool) -> None:
    street = create_street()
    world, (*others, eve) = street.world, street.people
    ballot, invitation = street.vote(None), world.invite(others[0], 2)
    street.say(ballot, "yes", "yes", "yes", "no", "yes")
    leave(world, eve)
    street.sleep()
    readmit(world, eve, 1, *others, invitation=invitation)
    street.sleep()
    assert cast_vote(street, ballot, eve, 1, "no") == ""
    leave(world, eve, device=1)
    street.sleep()
    now = readmit(world, eve, 2, *others, invitation=invitation)
    street.sleep()
    state = world.council.ballot_box.ballots[ballot]
    assert [one.choice for one in state.own(now)] == ["no"]
    if again:
        assert cast_vote(street, ballot, eve, 2, "yes") == ""
    assert count_ballot(street, ballot) == ((5, 4, 1) if again else (5, 3, 2))


@pytest.mark.slow
def test_a_member_who_returns_keeps_her_class() -> None:
    street = create_street()
    world, (*others, eve) = street.world, street.people
    classes = {
        "by": "each",
        "of": [{"name": "owners", "members": [format_operation_id(street.ids["Eve"])]}, {"name": "tenants"}],
    }
    ballot, invitation = open_ballot(world, street.duty, PLAIN, classes=classes), world.invite(others[0])
    street.say(ballot, "yes", "yes", "yes", "yes", "yes")
    leave(world, eve)
    street.sleep()
    readmit(world, eve, 1, *others, invitation=invitation)
    street.sleep()
    assert cast_vote(street, ballot, eve, 1, "no") == ""
    assert count_ballot(street, ballot) == (5, 4, 1)
    assert [name for name, _, _, result in street.record(ballot)["classes"] if not result["elected"]] == ["owners"]


@pytest.mark.slow
@NIGHTS
def test_a_thief_with_a_replaced_key_has_no_vote(awake: bool) -> None:
    """Eve's recovery words were stolen, and the council gave her new keys.

    The thief is admitted as another member with Eve's old key, and votes.
    """
    street = create_street()
    world, (*others, eve) = street.world, street.people
    ballot, invitation = street.vote(None), world.invite(others[0], 2)
    fresh = Person("Eve", 1)
    decide(world, others, rekey(world, eve, fresh))
    if awake:
        street.sleep()
    thief = readmit(world, eve, 1, *others, invitation=invitation)
    street.sleep()
    assert thief in world.council.head.members
    assert cast_vote(street, ballot, eve, 1, "no") == ""
    street.say(ballot, "yes", "yes")
    assert cast_vote(street, ballot, fresh) == ""
    assert count_ballot(street, ballot) == (5, 3, 0)


@pytest.mark.slow
@pytest.mark.parametrize(("by_thief", "yes"), [(True, 3), (False, 2)])
def test_only_the_new_key_can_revoke_a_new_phone_during_a_vote(by_thief: bool, yes: int) -> None:
    """Eve gets new keys while a vote is open, and votes. Another member publishes a revocation of her new phone."""
    street = create_street()
    world, (*others, eve) = street.world, street.people
    ballot, fresh = street.vote(None), Person("Eve", 1)
    decide(world, others, rekey(world, eve, fresh))
    street.sleep()
    street.say(ballot, "yes", "yes", "no")
    assert cast_vote(street, ballot, fresh) == ""
    who, phone = membership(world, fresh), fresh.device(0)
    grant = sign((eve if by_thief else fresh).seed, REVOCATION_DOMAIN, revocation_message(world.council.id, who, phone))
    world.say(others[0], "device.revoke", {"membership": who, "device": phone, "grant": grant})
    street.sleep()
    assert count_ballot(street, ballot) == (5, yes, 1)


def test_a_person_who_joins_and_leaves_before_an_epoch_has_no_vote() -> None:
    """Gil is admitted to the council and leaves before the teller signs his admission;
    later he is admitted for good.
    """
    street = create_street()
    world, people = street.world, street.people
    invitation, gil = world.invite(people[0], 2), Person("Gil")
    first = readmit(world, gil, 0, *people, invitation=invitation)
    remove_effect = {"kind": "remove", "membership": first}
    decide(world, people, remove_effect)
    street.sleep()
    assert first not in world.council.head.members
    second = readmit(world, gil, 1, *people, invitation=invitation)
    street.sleep()
    ballot = street.vote(None)
    assert second in world.council.ballot_box.ballots[ballot].roll
    assert cast_vote(street, ballot, gil, 1) == ""
    assert cast_vote(street, ballot, people[0]) == ""
    assert cast_vote(street, ballot, people[1]) == ""
    assert count_ballot(street, ballot) == (6, 3, 0)


def test_vote_from_a_phone_revoked_before_the_end_is_not_counted() -> None:
    """Eve revokes the phone with which she voted. A revocation of a stranger's phone changes nothing."""
    street = create_street()
    world, (ada, *_, eve) = street.world, street.people
    enrol(world, eve, eve.device_seed(1))
    street.sleep()
    ballot = street.vote(None)
    street.say(ballot, "yes", "yes", "no", "no", "no")
    stranger = {"membership": bytes(32), "device": bytes(32), "grant": bytes(64)}
    world.say(ada, "device.revoke", stranger)
    revoke(world, eve, 0, carrier=ada)
    street.sleep()
    assert count_ballot(street, ballot) == (5, 2, 2)


# --- removals -------------------------------------------------------------------------------------


@pytest.mark.slow
@NIGHTS
def test_three_members_cannot_remove_the_other_three_one_by_one(awake: bool) -> None:
    street = create_street("Ben", "Cyd", "Dov", "Eve", "Fay")
    ada, ben, cyd, dov, eve, fay = street.people
    for who, by in ((fay, (ada, ben, cyd, dov)), (eve, (ada, ben, cyd)), (dov, (ada, ben, cyd))):
        remove(street.world, who, *by)
        if awake:
            street.sleep()
    street.sleep()
    assert sorted(street.names()) == ["Ada", "Ben", "Cyd", "Dov", "Eve"]
    assert_converges(street.world)


@pytest.mark.slow
@pytest.mark.parametrize(
    "share", [["at_least", 2, 3], ["at_least", 1, 1], ["more_than", 1, 2]], ids=["two thirds", "all", "half"]
)
@pytest.mark.parametrize("sizes", repetitions([(3, 4, 5), (6, 7)], quick=1, long=0), ids=str)
def test_a_removal_takes_as_many_assents_as_votes(share: list[Any], sizes: tuple[int, ...]) -> None:
    """All other members together are always enough to remove someone, but neither of two members can remove the other.

    share: the part of the members that the charter demands.
    """
    thresholds = {**create_street().world.council.charter.data()["thresholds"], "removal": share}

    def removes(size: int, yes: int, *, by_vote: bool) -> bool:
        """Return whether `yes` of `size` members can remove one of them.

        by_vote: whether they use a ballot instead of assents to a motion.
        """
        street = create_street(*("Ben", "Cyd", "Dov", "Eve", "Fay", "Gil")[: size - 1], thresholds=thresholds)
        gone = street.people[-1]
        if by_vote:
            ballot = street.vote({"kind": "remove", "membership": membership(street.world, gone)})
            street.say(ballot, *["yes"] * yes, *["no"] * (size - yes))
            street.end(ballot)
        else:
            remove(street.world, gone, *street.people[:yes])
        street.sleep()
        return gone.name not in street.names()

    assert not removes(2, 1, by_vote=False)
    assert not removes(2, 1, by_vote=True)
    for size in sizes:
        enough = next(yes for yes in range(1, size) if removes(size, yes, by_vote=False))
        assert removes(size, enough, by_vote=True)
        assert enough == 1 or not removes(size, enough - 1, by_vote=True)


# --- files, secrets, other rules ------------------------------------------------------------------


def test_a_vote_from_a_phone_enrolled_later_is_in_the_certificate() -> None:
    street = create_street()
    ballot = street.vote(None)
    street.say(ballot, "yes", "no", "yes")
    enrol(street.world, street.people[3], street.people[3].device_seed(1))
    street.sleep()
    assert cast_vote(street, ballot, street.people[3], 1) == ""
    assert count_ballot(street, ballot) == (5, 3, 1)


@pytest.mark.slow
@pytest.mark.parametrize("profile", ["1", "3-absence"])
def test_a_departed_members_secret_vote_is_not_opened(profile: str) -> None:
    rules = ["folkmoot/4", "folkmoot/secret/1"]
    council = SecretCouncil("Ben", "Cyd", "Dov", "Eve", profile=profile, rules=rules)
    ballot = council.open(PLAIN)
    for who, choice in zip(council.people, ["yes", "yes", "no", "no", "no"], strict=True):
        council.vote(ballot, who, choice)
    leave(council.world, council.people[4])
    council.run(900)
    record = council.result(ballot)
    assert (record["people"], record["voted"], record["outcome"]) == (4, 4, "decided")
    assert dict(record["result"]["rounds"][0]["answers"]) == {"yes": 2, "no": 2, "abstain": 0}
    assert_verifiable(council.council, council.world.said, ballot.id)
    assert_converges(council.world)


def test_council_can_switch_to_version_4_of_the_rules_and_back() -> None:
    street = create_street(rules=["folkmoot/3"])
    world, people = street.world, street.people
    running = street.vote(None, **HALF)
    street.say(running, "yes", "yes", "no")
    decide(world, people, charter_change(world, rules=["folkmoot/4"]))
    street.decide(5, {"kind": "office", "office": "Cook", "members": [street.ids["Ben"]]})
    record = world.epoch()
    assert record is not None
    assert [effect["kind"] for effect in record.effects] == ["charter"], "the rest waits for the new rules"
    street.sleep()
    leave(world, people[4])
    street.sleep()
    newer = street.vote(None, **HALF)
    street.say(newer, "yes", "yes", "no", "no")
    leave(world, people[3])
    street.sleep()
    street.end(newer)
    assert street.record(running)["people"] == 5, "what was asked under the older rules is counted by these"
    assert (street.record(newer)["people"], street.record(newer)["result"]["elected"]) == (3, [0])
    decide(world, people[:3], charter_change(world, rules=["folkmoot/3"]))
    street.sleep()
    assert not world.council.charter.behaviour.ballots_follow_roll
    assert_converges(world)
