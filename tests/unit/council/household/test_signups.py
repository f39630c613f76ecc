"""Tests of sign-up lists: who has a place, in whatever order operations arrive, and whatever their authors claim."""

from random import Random
from typing import Any

import pytest

from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.household.signups_seen import find_signup_confirmation
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from tests.attacks.councils import found_with_members, leave, membership, new_tellers
from tests.support.councils.council_replicas import Computers
from tests.support.councils.operation_delivery import build_replica
from tests.support.councils.small_councils import Person, Teller, World
from tests.vectors.council_histories import PunctualWitness, replace_tellers, run_tellers
from tests.vectors.signups import signups_history

ADA, BEN, CYD, DOV = PEOPLE = [Person(name) for name in ("Ada", "Ben", "Cyd", "Dov")]


class SignupScenario:
    """A council of four, in which Ada offers places. on: the offer."""

    def __init__(self, *places: int, tellers: int = 1) -> None:
        halls = tuple(Teller(f"hall {number}") for number in range(tellers))
        self.world: World = found_with_members("Ben", "Cyd", "Dov", rules=["folkmoot/5"], halls=halls)[0]
        self.names = {membership(self.world, who): who.name for who in PEOPLE}
        body = {"title": 0, "day": "2027-03-01", "places": list(places)}
        self.on = self.world.say(ADA, "signup.offer", body, texts=("The lake",))

    def answer(self, who: Person, says: str = "place", slot: int = 0, **more: Any) -> bytes:
        return self.world.say(who, "signup.answer", {"on": self.on, "slot": slot, "says": says}, (self.on,), **more)

    def join(self, *people: Person) -> None:
        for who in people:
            self.answer(who)
            self.confirm()

    def change(self, **fields: Any) -> None:
        self.world.say(ADA, "signup.change", {"on": self.on, **fields}, (self.on,))
        self.confirm()

    def confirm(self, teller: Teller | None = None) -> None:
        run_tellers(
            self.world, [TellerTasks(self.world.council, (teller or self.world.teller).seed, PunctualWitness())], 0
        )

    def read(self, council: Council, slot: int = 0) -> str:
        """Return who has a place, who waits and who was late; `?` follows those who are not confirmed."""
        _, *groups = council.signups.find(self.on).list_slots(council.head.members)[slot]
        return " | ".join(
            " ".join(self.names[one.member] + ("" if one.is_confirmed else "?") for one in group) for group in groups
        ).strip(" |")

    def show(self, slot: int = 0) -> str:
        """Return the same as `read`, after checking that a node which gets the operations in another order agrees."""
        founding, *envelopes = self.world.said
        Random(len(envelopes)).shuffle(envelopes)
        shown = self.read(self.world.council, slot)
        assert self.read(build_replica(founding, envelopes), slot) == shown
        return shown


def test_next_member_moves_up_after_a_cancellation_or_a_departure() -> None:
    trip = SignupScenario(1, 1)
    trip.join(BEN, CYD, DOV, BEN)
    trip.answer(DOV, slot=1)
    assert (trip.show(), trip.show(1)) == ("Ben | Cyd Dov", "Dov?")
    assert trip.world.council.signups.all() == [trip.world.council.signups.find(trip.on)]
    trip.answer(BEN, "no")
    trip.join(BEN)
    assert trip.show() == "Cyd | Dov Ben"
    leave(trip.world, CYD)
    trip.world.epoch()
    assert trip.show() == "Dov | Ben"


def test_backdated_signup_does_not_push_out_a_confirmed_one() -> None:
    trip = SignupScenario(1)
    trip.world.proposal(ADA)
    trip.join(BEN)
    trip.world.clock = 0
    trip.answer(DOV, deps=(trip.on,))
    assert trip.show() == "Ben | Dov?"
    trip.confirm()
    assert trip.show() == "Ben | Dov"


def test_signups_that_are_not_confirmed_can_be_overtaken() -> None:
    trip = SignupScenario(1)
    trip.world.proposal(ADA)
    trip.answer(BEN)
    assert trip.show() == "Ben?"
    trip.answer(DOV, deps=(trip.on,))
    trip.confirm()
    assert trip.show() == "Dov | Ben"


def test_organiser_changes_closes_reopens_and_cancels() -> None:
    trip = SignupScenario(2)
    trip.join(BEN, CYD)
    trip.change(places=[1], state="closed")
    trip.answer(DOV, deps=(trip.on,))
    trip.join(CYD)
    assert trip.show() == "Ben | Cyd | Dov"
    trip.change(state="open")
    assert trip.show() == "Ben | Cyd Dov"
    trip.change(state="cancelled")
    trip.change(state="open")
    council = trip.world.council
    assert council.signups.find(trip.on).is_cancelled(council.head.members)
    assert council.signups.find(council.id) is None


def test_confirmations_outlast_their_teller_but_its_key_cannot_add_any() -> None:
    trip, new = SignupScenario(1), Teller("new")
    world = trip.world
    world.proposal(ADA)
    trip.join(BEN)
    replace_tellers(world, PEOPLE, new)
    backdated = trip.answer(DOV, deps=(trip.on,))
    deps = tuple(sorted((trip.on, backdated)))
    forged = world.draft(world.teller.seed, "teller.signups", {"on": trip.on, "seen": [backdated]}, deps=deps)
    world.insert(forged)
    world.say(DOV, "comment.write", {"on": forged.operation.id, "text": 0}, (forged.operation.id,), texts=("Kept",))
    assert trip.show() == "Ben | Dov?"
    assert find_signup_confirmation(world.council, world.teller.key) is None
    trip.confirm(new)
    assert trip.show() == "Ben | Dov"


def test_teller_confirms_waiting_signups_before_it_hands_over() -> None:
    trip = SignupScenario(1)
    world = trip.world
    trip.answer(BEN)
    motion = world.move(ADA, new_tellers(world.council, Teller("new")).data())
    for who in (BEN, CYD, DOV):
        world.assent(who, motion)
    trip.confirm()
    assert world.council.head.tellers[0].key == Teller("new").key
    assert trip.show() == "Ben"


@pytest.mark.parametrize("tellers", [3, 4])
def test_teller_that_was_cut_off_cannot_let_a_later_signup_in_first(tellers: int) -> None:
    trip = SignupScenario(1, tellers=tellers)
    net, body = Computers(trip.world), {"on": trip.on, "slot": 0, "says": "place"}
    net["t0"].side = 1
    net.say("t1", ADA, "proposal.open", {"title": 0, "text": 0}, texts=("Something else",))
    net.say("t1", BEN, "signup.answer", body, trip.on)
    net.run(1)
    net.say("t0", DOV, "signup.answer", body, trip.on)
    net.run(1)
    assert [trip.read(net[name].council) for name in ("t0", "t1")] == ["Dov?", "Ben"]
    net["t0"].side = net["t1"].side
    net.sync()
    net.run(1)
    assert {trip.read(one.council) for one in net.all.values()} == {"Ben | Dov"}


def test_invalid_signup_operations_name_the_broken_rule() -> None:
    founding, envelopes = signups_history()
    refused = build_replica(founding, envelopes).without_effect
    assert [refused[one.operation.id].rule for one in envelopes if one.operation.id in refused] == [
        "signup-day", "signup-day", "signup-slot", "signup", "signup", "voice", "signup-seen", "teller-only",
        "signup-slot", "signup-by",
    ]  # fmt: skip
