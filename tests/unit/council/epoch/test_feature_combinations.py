"""Tests of how pairs of features interact under version 3 of the council's rules."""

from functools import partial
from typing import Any

import pytest

from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import leave, remove, revoke
from tests.support.councils.deciding_councils import CASHIER, PLAIN, V3World, cashier_effect
from tests.support.councils.roll_changes import enrol, rekey, sign_due_changes
from tests.support.councils.small_councils import Person, World, small_charter
from tests.unit.council.epoch.test_committees import ROADS, CommitteeCouncil
from tests.vectors.council_histories import cast_in_ballot, charter_change, decide, run_tellers


@pytest.fixture(autouse=True)
def in_turn(monkeypatch: pytest.MonkeyPatch) -> None:
    """Found every council in this module with version 3 of the rules."""
    monkeypatch.setattr("tests.attacks.councils.small_charter", partial(small_charter, rules=["folkmoot/3"]))


@pytest.fixture
def street() -> V3World:
    return V3World()


def sign_epoch_kinds(world: World) -> list[str]:
    record = world.epoch()
    return [] if record is None else [effect["kind"] for effect in record.effects]


# --- a motion and a vote on the same effect ---------------------------------------------------


def test_a_rejected_motion_is_not_decided_by_one_late_assent(street: V3World) -> None:
    ada, ben, cyd, *_ = street.people
    effect = {"kind": "remove", "membership": street.ids["Eve"]}
    motion = street.world.move(ada, effect)
    street.world.assent(ben, motion)
    ballot = street.vote(effect)
    street.say(ballot, "no", "no", "no", "no", "no")  # Ada and Ben too
    assert street.end(ballot)["kind"] == "decision"
    street.world.assent(cyd, motion)
    assert sign_epoch_kinds(street.world) == []


# --- two motions on one subject while the teller is offline -----------------------------------

PARENT = bytes([7]) * 32


def remit_effect(_: V3World, text: str) -> dict[str, Any]:
    return {"kind": "reform", "committee": ROADS, "remit": text}


def hand_up_effect(_: V3World, handed: str) -> dict[str, Any]:
    return {"kind": "hand-up", "parent": PARENT, "matter": "water", "handed": handed == "handed up"}


@pytest.mark.parametrize(
    ("about", "first", "second"),
    [
        (cashier_effect, ["Ben"], ["Cyd"]),
        (cashier_effect, ["Ben"], []),  # The second motion vacates the office.
        (remit_effect, ["up to 9000"], ["up to 100"]),
        (hand_up_effect, ["handed up"], ["taken back"]),
    ],
    ids=["another", "nobody", "remit", "matter"],
)
def test_the_last_decision_of_all_members_is_valid(
    street: V3World, about: Any, first: list[str], second: list[str]
) -> None:
    """Four of five members assent to the first motion, all five to the second, which contradicts it.

    The second is valid, even if the teller was offline.
    """

    def play(*, awake: bool) -> Any:
        here = V3World()
        world, people = here.world, here.people
        members = [here.ids["Ben"], here.ids["Cyd"]]
        decide(world, people, {"kind": "form", "committee": ROADS, "remit": "?", "members": members})
        decide(world, people, {"kind": "join", "parent": PARENT})
        world.epoch()
        for who, args in ((people[:4], first), (people, second)):
            decide(world, list(who), about(here, *args))
            if awake:
                world.epoch()
        world.epoch()
        head = world.council.head
        return head.offices, head.committees[ROADS].remit, head.matters

    assert play(awake=False) == play(awake=True)


# --- one member acts against a running vote ---------------------------------------------------


def test_withdrawing_a_proposal_does_not_undo_its_vote(street: V3World) -> None:
    proposal = street.world.proposal(street.people[1])
    ballot = street.vote({"kind": "adopt", "proposal": proposal, "version": proposal}, proposal)
    street.say(ballot, "yes", "no", "yes", "yes", "yes")
    street.world.say(street.people[1], "proposal.withdraw", {"proposal": proposal}, (proposal,))
    assert street.end(ballot)["kind"] == "adopt"


def test_erasing_a_text_does_not_undo_its_vote(street: V3World) -> None:
    proposal = street.world.proposal(street.people[1])
    ballot = street.vote({"kind": "adopt", "proposal": proposal, "version": proposal}, proposal)
    street.say(ballot, "yes", "no", "yes", "yes", "yes")
    street.world.say(street.people[1], "talk.erase", {"operation": proposal, "attachments": [1]}, (proposal,))
    assert street.end(ballot)["kind"] == "adopt"


def test_one_member_does_not_undo_a_vote_by_withdrawing_the_invitation(street: V3World) -> None:
    invitation = street.world.invite(street.people[0])
    request = street.world.request(invitation, Person("Fay"))
    ballot = street.vote({"kind": "admit", "request": request}, request)
    street.say(ballot, "yes", "yes", "yes", "yes", "no")
    street.world.say(street.people[4], "council.uninvite", {"invitation": invitation.id}, (invitation.id,))
    assert street.end(ballot)["kind"] == "admit"


def test_an_adopted_text_can_be_amended_despite_its_authors_withdrawal(street: V3World) -> None:
    world, (_, ben, cyd, *_) = street.world, street.people
    proposal = world.proposal(ben)
    offline_heads = tuple(world.council.heads())  # Ben goes offline here.
    decide(world, street.people, {"kind": "adopt", "proposal": proposal, "version": proposal}, (proposal,))
    assert sign_due_changes(world) == ["adopt"]
    world.say(ben, "proposal.withdraw", {"proposal": proposal}, deps=offline_heads)
    body = {"proposal": proposal, "replaces": proposal, "text": 0}
    version = world.say(cyd, "proposal.amend", body, (proposal,), texts=("Two stoves.",))
    decide(
        world,
        street.people,
        {"kind": "adopt", "proposal": proposal, "version": version, "replaces": proposal},
        (version,),
    )
    assert sign_due_changes(world) == ["adopt"]


# --- a lost phone -----------------------------------------------------------------------------


def test_an_assent_from_a_revoked_phone_does_not_count(street: V3World) -> None:
    world, (ada, ben, cyd, _, eve) = street.world, street.people
    enrol(world, ben, ben.device_seed(1))
    sign_due_changes(world)
    motion = remove(world, eve, ada, cyd)
    revoke(world, ben, 0, carrier=ada)
    world.assent(ben, motion)  # signed by the thief who has the phone, after the revocation
    assert sign_epoch_kinds(world) == ["revoke-device"]


def test_a_rekey_invalidates_the_lost_phones_vote(street: V3World) -> None:
    world, (ada, ben, cyd, dov, eve) = street.world, street.people
    ballot = street.vote(None)
    cast_in_ballot(world, ballot, ben, "no")  # signed by the thief who has the phone
    decide(world, [ada, cyd, dov, eve], rekey(world, ben, Person("Ben", 1)))
    assert sign_due_changes(world) == ["rekey"]
    cast_in_ballot(world, ballot, ada, "yes")
    cast_in_ballot(world, ballot, cyd, "yes")
    cast_in_ballot(world, ballot, dov, "yes")
    street.end(ballot)
    assert dict(street.record(ballot)["result"]["rounds"][0]["answers"])["no"] == 0


# --- an older vote and a newer decision -------------------------------------------------------


def test_an_older_election_does_not_undo_a_newer_choice(street: V3World) -> None:
    ben, cyd = street.ids["Ben"], street.ids["Cyd"]
    ballot = street.vote({"kind": "elect", "office": "Cashier", "candidates": [ben, cyd]}, **CASHIER)
    street.say(ballot, [0], [0], [0])
    decide(street.world, street.people, {"kind": "office", "office": "Cashier", "members": [cyd]})  # Ben took money
    assert sign_due_changes(street.world) == ["office"]
    street.end(ballot)
    assert street.world.council.head.offices["Cashier"] == (cyd,)


def test_a_vote_of_a_replaced_committee_lapses() -> None:
    lane = CommitteeCouncil()
    assert lane.decide(lane.form("Ben", "Cyd")) == ["form"]
    ballot = lane.ballot("Ben")
    lane.cast(ballot, Ben="yes", Cyd="yes")
    assert lane.decide({"kind": "reform", "committee": ROADS, "members": lane.members("Ada", "Dov")}) == ["reform"]
    assert lane.certify(ballot)["kind"] == "lapse"


# --- members who leave, and erased texts ------------------------------------------------------


def test_a_vote_does_not_lapse_when_the_council_falls_below_its_minimum(street: V3World) -> None:
    world = street.world
    decide(world, street.people, charter_change(world, size={"min": 5, "max": 24, "reason": "few"}))
    assert sign_due_changes(world) == ["charter"]
    proposal = world.proposal(street.people[1])
    ballot = street.vote({"kind": "adopt", "proposal": proposal, "version": proposal}, proposal)
    street.say(ballot, "yes", "yes", "yes", "yes", "yes")
    leave(world, street.people[4])
    assert sign_due_changes(world) == ["leave"]
    assert street.end(ballot)["kind"] != "lapse"  # motions wait until there are enough members again


def test_elections_continue_after_the_last_member_of_a_class_has_left(street: V3World) -> None:
    world = street.world
    classes = {
        "by": "each",
        "of": [{"name": "Owners", "members": [format_operation_id(street.ids["Eve"])]}, {"name": "Tenants"}],
    }
    ballots = {**world.council.charter.data()["ballots"], "classes": classes}
    decide(world, street.people, charter_change(world, ballots=ballots))
    assert sign_due_changes(world) == ["charter"]
    leave(world, street.people[4])
    assert sign_due_changes(world) == ["leave"]
    street.vote({"kind": "elect", "office": "Cashier", "candidates": [street.ids["Ben"], street.ids["Cyd"]]}, **CASHIER)


def test_a_text_that_a_committee_decided_on_cannot_be_erased() -> None:
    lane = CommitteeCouncil()
    assert lane.decide(lane.form("Ben", "Cyd")) == ["form"]
    world = lane.world
    proposal = world.proposal(Person("Dov"))
    terms = {"epoch": world.council.head.digest, "question": PLAIN, "deadline": world.clock + 600_000, "title": 0}
    body = {**terms, "committee": ROADS, "proposal": proposal, "pins": [proposal]}
    ballot = world.say(Person("Ben"), "ballot.open", body, (proposal,), texts=("Shall we?",))
    run_tellers(world, lane.duty, 0, "teller.accept")
    lane.cast(ballot, Ben="yes", Cyd="yes")
    assert lane.certify(ballot)["kind"] == "decision"
    world.say(Person("Dov"), "talk.erase", {"operation": proposal, "attachments": [0, 1]}, (proposal,))
    assert world.council.erased(proposal) == set()
