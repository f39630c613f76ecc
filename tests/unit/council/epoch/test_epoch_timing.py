"""Tests of version 4 of the council's rules: the effect of a decision does not depend on when the tellers sign it."""

from typing import Any

import pytest

from folkmoot_protocol.council.epoch.draft import MAX_EPOCH_DECISIONS
from tests.attacks.councils import found_with_members, leave, membership, remove
from tests.support.councils.account_entries import write_entry
from tests.support.councils.changing_rolls import NIGHTS, RULES, assert_converges, readmit
from tests.support.councils.deciding_councils import V3World
from tests.support.councils.roll_changes import enrol
from tests.support.councils.small_councils import Person, World
from tests.vectors.council_histories import charter_change, decide, run_tellers

ADA, BEN, CYD, DOV, EVE = PEOPLE = [Person(name) for name in ("Ada", "Ben", "Cyd", "Dov", "Eve")]
TILL = ("place", "till")


def found_house(many: int = 5, **charter: Any) -> World:
    """Found a council with the first `many` people, in which Ben manages the money. charter: terms of its charter."""
    world = found_with_members(*(person.name for person in PEOPLE[1:many]), **{**RULES, **charter})[0]
    decide(world, PEOPLE[:many], treasurer_effect(world, BEN))
    sign_due_epochs(world)
    return world


def office_effect(world: World, name: str, *who: Person) -> dict[str, Any]:
    return {"kind": "office", "office": name, "members": [membership(world, one) for one in who]}


def treasurer_effect(world: World, who: Person) -> dict[str, Any]:
    return office_effect(world, "treasurer", who)


def sign_due_epochs(world: World) -> None:
    while world.epoch():
        pass


def take_money(world: World, deps: tuple[bytes, ...] | None = None) -> bytes:
    """Let Ben take money out of the common fund, and return the id of the accounting entry.

    deps: the operations on which it builds, if not the latest ones.
    """
    return write_entry(world, BEN, (TILL, 500), (BEN, -500), unit="EUR", deps=deps)


def build_on(world: World, operation: bytes) -> None:
    """Let Ben comment on `operation` at once, so that it comes early in the order of operations."""
    world.say(BEN, "comment.write", {"on": operation, "text": 0}, deps=(operation,), texts=("Hello",))


def settle_and_check_money(world: World) -> bool:
    """Let the teller sign everything that is due, and return whether the accounts contain money.

    Also check that all copies of the council agree.
    """
    sign_due_epochs(world)
    assert_converges(world)
    return bool(world.council.book.balances("EUR"))


# --- honest bills ---------------------------------------------------------------------------------


@NIGHTS
def test_a_purchase_before_an_absent_members_deciding_assent_counts(awake: bool) -> None:
    """Cyd is to replace Ben as treasurer, which takes three assents, whether or not Dov is absent.

    Two members had assented when Ben went to the bakery.
    """
    world = found_house()
    world.say(DOV, "member.absent", {})
    sign_due_epochs(world)
    motion = decide(world, [ADA, CYD], treasurer_effect(world, CYD))
    if awake:
        assert world.epoch() is None
    take_money(world)
    world.assent(DOV, motion)
    assert settle_and_check_money(world)
    assert world.council.book.keepers() == {membership(world, CYD)}


def test_treasurers_entry_counts_whichever_assent_completed_her_election() -> None:
    """Two of four members had assented to Cyd as treasurer. Ben is absent, so two of three are enough.

    Cyd assents again from her new phone.
    """
    world = found_house(4)
    enrol(world, CYD, CYD.device_seed(1))
    sign_due_epochs(world)
    motion = decide(world, [ADA, CYD], treasurer_effect(world, CYD))
    take_money(world)
    world.say(BEN, "member.absent", {})
    sign_due_epochs(world)
    assert world.council.book.keepers() == {membership(world, BEN)}
    world.say(CYD, "motion.assent", {"motion": motion}, (motion,), device=1)
    assert settle_and_check_money(world)
    assert world.council.book.keepers() == {membership(world, CYD)}


# --- a night with more decisions than one epoch has room for --------------------------------------


@pytest.mark.slow
@NIGHTS
def test_a_replaced_treasurer_cannot_take_money_while_the_epoch_is_full(awake: bool) -> None:
    """The tellers can only sign a limited number of decisions at once, so the election of a new treasurer waits.

    The entry for the money that Ben, the old one, took on an earlier night stays valid.
    """
    world = found_house(3)
    take_money(world)
    world.say(ADA, "member.absent", {})
    sign_due_epochs(world)
    world.say(ADA, "member.return", {})
    sign_due_epochs(world)
    for number in range(MAX_EPOCH_DECISIONS):
        decide(world, [ADA, CYD], office_effect(world, f"Task {number}", ADA))
    decide(world, [ADA, CYD], treasurer_effect(world, CYD))
    if awake:
        sign_due_epochs(world)
    take_money(world)
    world.epoch()
    assert world.council.book.balances("EUR")  # a reader between two epochs sees the same balances as afterwards
    assert settle_and_check_money(world)
    assert sorted(world.council.book.balances("EUR").values()) == [-500, 500]


@NIGHTS
def test_a_replaced_treasurer_cannot_take_money_while_the_rules_change(awake: bool) -> None:
    world = found_house(3, rules=["folkmoot/3"])
    decide(world, PEOPLE[:3], charter_change(world, rules=["folkmoot/4"]))
    decide(world, [ADA, CYD], treasurer_effect(world, CYD))
    if awake:
        sign_due_epochs(world)
    take_money(world)
    assert not settle_and_check_money(world)


# --- what the new treasurer signs -----------------------------------------------------------------


def pay_common_bill(world: World) -> None:
    """Let Cyd pay a common bill from the common fund."""
    write_entry(world, CYD, (TILL, -5), (("ours", ""), 5), unit="EUR")


@pytest.mark.slow
@NIGHTS
@pytest.mark.parametrize("away", [False, True], ids=["here", "away"])
def test_the_new_treasurers_entries_count_despite_an_assent_she_had_not_received(awake: bool, away: bool) -> None:
    world = found_house(4 if away else 5)
    if away:  # Two of the three remaining members are enough.
        world.say(DOV, "member.absent", {})
        sign_due_epochs(world)
    motion = decide(world, [ADA, CYD] if away else [ADA, CYD, EVE], treasurer_effect(world, CYD))
    if awake:
        sign_due_epochs(world)
    pay_common_bill(world)
    build_on(world, world.say(DOV, "motion.assent", {"motion": motion}, deps=(motion,)))
    assert settle_and_check_money(world)


@NIGHTS
def test_a_treasurers_confirmation_counts_after_her_reelection(awake: bool) -> None:
    world = found_house()
    for first in True, False:
        decide(world, [ADA, CYD, EVE], treasurer_effect(world, CYD))
        if awake:
            sign_due_epochs(world)
        if first:
            pay_common_bill(world)
    assert settle_and_check_money(world)


@NIGHTS
def test_the_new_treasurers_entries_count_though_another_was_chosen_before_her(awake: bool) -> None:
    """Members choose Dov as treasurer, then change to version 4 of the rules, then choose Cyd.

    The tellers must sign the change of the rules before the decisions that follow it.
    """
    world = found_house(rules=["folkmoot/3"])
    for effect in (
        treasurer_effect(world, DOV),
        charter_change(world, rules=["folkmoot/4"]),
        treasurer_effect(world, CYD),
    ):
        decide(world, PEOPLE, effect)
        if awake:
            sign_due_epochs(world)
    pay_common_bill(world)
    assert settle_and_check_money(world)


def test_entries_signed_an_epoch_before_the_election_do_not_count() -> None:
    """Cyd paid from the fund when three members had assented to her as treasurer, of whom Dov had withdrawn
    his assent.
    """
    world = found_house()
    motion = world.move(ADA, treasurer_effect(world, CYD))
    world.say(DOV, "motion.withdraw", {"assent": world.assent(DOV, motion)})
    world.assent(CYD, motion)
    pay_common_bill(world)
    world.say(BEN, "member.absent", {})
    sign_due_epochs(world)
    world.assent(EVE, motion)
    assert not settle_and_check_money(world)
    assert world.council.book.keepers() == {membership(world, CYD)}


def test_an_elected_treasurer_signs_from_the_election_on() -> None:
    street = V3World(**RULES)
    world = street.world
    decide(world, street.people, treasurer_effect(world, BEN))
    street.sleep()
    ballot = street.vote(treasurer_effect(world, CYD))
    street.say(ballot, *["yes"] * 5)
    run_tellers(world, street.duty, 900, "teller.certify")
    pay_common_bill(world)
    assert settle_and_check_money(world)


# --- friends with old deps ------------------------------------------------------------------------


@pytest.mark.slow
@NIGHTS
@pytest.mark.parametrize("since", ["before", "that night"])
def test_a_member_who_returns_does_not_undo_a_decision(awake: bool, since: str) -> None:
    """Dov, one of four members, is away, so two assents are enough to elect a treasurer; with him it takes three.

    since: on which operations his return builds.
    """
    world = found_house(4)
    gone = world.say(DOV, "member.absent", {})
    if awake or since == "before":
        sign_due_epochs(world)
    old = (gone, world.council.branch.links[-1].operation)
    decide(world, [ADA, CYD], treasurer_effect(world, CYD))
    if awake:
        sign_due_epochs(world)
    take_money(world, tuple(sorted(old)))
    build_on(world, world.say(DOV, "member.return", {}, deps=tuple(sorted(old))))
    assert not settle_and_check_money(world)
    assert world.council.book.keepers() == {membership(world, CYD)}


@NIGHTS
def test_an_absent_friends_late_assent_does_not_backdate_an_entry(awake: bool) -> None:
    """Cyd is to replace Ben as treasurer. With Dov's assent, which was signed after Ben's payment, it takes three;
    without it, two.
    """
    world = found_house(4)
    old = (world.say(DOV, "member.absent", {}),)
    if awake:
        sign_due_epochs(world)
    motion = world.move(ADA, treasurer_effect(world, CYD))
    world.assent(CYD, motion)
    if awake:
        sign_due_epochs(world)
    entry = take_money(world, old)
    build_on(world, world.say(DOV, "motion.assent", {"motion": motion}, deps=tuple(sorted((motion, entry)))))
    assert not settle_and_check_money(world)


@NIGHTS
def test_a_concurrent_admission_does_not_undo_a_decision(awake: bool) -> None:
    """Three of five members choose Cyd as treasurer. Then Dov gives the last assent to Gil's admission; with six
    members it takes four.
    """
    world = found_house()
    request = world.request(world.invite(ADA), Person("Gil"))
    admission = world.move(ADA, {"kind": "admit", "request": request}, (request,))
    second = world.assent(CYD, admission)
    old = tuple(world.council.heads())
    decide(world, [ADA, CYD, EVE], treasurer_effect(world, CYD))
    if awake:
        sign_due_epochs(world)
    take_money(world, old)
    build_on(world, world.say(DOV, "motion.assent", {"motion": admission}, deps=tuple(sorted((admission, second)))))
    assert not settle_and_check_money(world)
    assert len(world.council.head.members) == 6


@NIGHTS
def test_a_returning_member_does_not_undo_a_removal(awake: bool) -> None:
    """Gus, one of seven members, is away, so four assents are enough to remove someone; with him it takes five."""
    world, (ada, ben, cyd, dov, eve, _, gus) = found_with_members("Ben", "Cyd", "Dov", "Eve", "Fay", "Gus", **RULES)
    removed = membership(world, ben)
    world.say(gus, "member.absent", {})
    sign_due_epochs(world)
    old = (world.council.branch.links[-1].operation,)
    remove(world, ben, ada, cyd, dov, eve)
    if awake:
        sign_due_epochs(world)
    build_on(world, world.say(gus, "member.return", {}, deps=old))
    sign_due_epochs(world)
    assert_converges(world)
    assert removed not in world.council.head.members


def test_a_founder_decides_nothing_alone_while_the_others_are_being_admitted() -> None:
    """Before the new members are admitted, there are too few to decide at all."""
    world, (ada,) = found_with_members(**RULES, size={"min": 3, "max": 24, "reason": "few"})
    world.move(ada, charter_change(world, purpose="mine"))
    invitation = world.invite(ada, uses=2)
    for person in BEN, CYD:
        request = world.request(invitation, person)
        world.move(ada, {"kind": "admit", "request": request}, (request,))
    sign_due_epochs(world)
    assert len(world.council.head.members) == 3
    assert world.council.charter.purpose != "mine"


# --- what still makes a difference ----------------------------------------------------------------


@NIGHTS
@pytest.mark.parametrize("how", ["takes it back", "leaves"])
def test_a_supporter_can_undo_a_decision_until_an_epoch_contains_it(awake: bool, how: str) -> None:
    world = found_house()
    motion = world.move(ADA, treasurer_effect(world, CYD))
    yes = world.assent(DOV, motion)
    world.assent(CYD, motion)
    if awake:
        sign_due_epochs(world)
    if how == "leaves":
        leave(world, DOV, deps=(yes,))
    else:
        world.say(DOV, "motion.withdraw", {"assent": yes}, deps=(yes,))
    sign_due_epochs(world)
    assert_converges(world)
    assert world.council.book.keepers() == {membership(world, CYD if awake else BEN)}


@NIGHTS
def test_entries_of_a_treasurer_whom_no_epoch_recorded_do_not_count(awake: bool) -> None:
    world = found_house()
    decide(world, PEOPLE, treasurer_effect(world, CYD))
    if awake:
        sign_due_epochs(world)
    pay_common_bill(world)
    if awake:
        sign_due_epochs(world)
    decide(world, PEOPLE, treasurer_effect(world, DOV))
    assert settle_and_check_money(world) is awake


# --- elections ------------------------------------------------------------------------------------


@NIGHTS
def test_a_candidate_who_left_and_is_back_is_elected(awake: bool) -> None:
    street = V3World(**RULES)
    world, (*others, eve) = street.world, street.people
    invitation = world.invite(ADA, 2)
    election = {"kind": "elect", "office": "Cashier", "candidates": [street.ids["Ben"], street.ids["Eve"]]}
    ballot = street.vote(election, rule="approval/1", options=["Ben", "Eve"])
    leave(world, eve)
    if awake:
        street.sleep()
    readmit(world, eve, 1, *others, invitation=invitation)
    street.sleep()
    street.say(ballot, *[[1]] * 4)
    assert street.end(ballot)["kind"] == "office"
    street.sleep()
    assert_converges(world)
    assert world.council.head.offices["Cashier"] == (membership(world, eve),)
