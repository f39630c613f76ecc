"""Tests of version 4 of the council's rules: decisions affect money, rotas and reports as soon as they are made.

This holds even if the tellers, which sign the changes, are offline.
"""

import pytest

from folkmoot_protocol.council.accounting.closed_periods import compute_balances_digest
from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.council.operations.kinds import parse_body
from folkmoot_protocol.log.operation import Content
from tests.attacks.councils import found_with_members, leave, membership, remove, revoke
from tests.support.councils.account_entries import confirm_entries, lines_of, write_entry
from tests.support.councils.changing_rolls import NIGHTS, RULES, assert_converges
from tests.support.councils.deciding_councils import V3World
from tests.support.councils.roll_changes import enrol
from tests.support.councils.small_councils import Person, World
from tests.unit.council.accounting.test_closed_periods import write_report
from tests.unit.council.household.test_rota import cooks_by_day, write_plan
from tests.vectors.council_histories import decide, run_tellers

ADA, BEN, CYD, DOV = PEOPLE = [Person(name) for name in ("Ada", "Ben", "Cyd", "Dov")]
TILL = ("place", "till")


@pytest.fixture
def world() -> World:
    """A council in which Ben manages the money."""
    world = found_with_members("Ben", "Cyd", "Dov", **RULES)[0]
    decide(world, PEOPLE, treasurer_effect(world, BEN))
    sign_due_epochs(world)
    return world


def treasurer_effect(world: World, who: Person, office: str = "treasurer") -> dict:
    return {"kind": "office", "office": office, "members": [membership(world, who)]}


def sign_due_epochs(world: World) -> None:
    while world.epoch():
        pass


def settle_and_check_money(world: World) -> bool:
    """Sign all due epochs before and after one more decision, and return whether the accounts contain money."""
    sign_due_epochs(world)
    decide(world, PEOPLE, {"kind": "office", "office": "Cook", "members": [membership(world, DOV)]})
    sign_due_epochs(world)
    assert_converges(world)
    return bool(world.council.book.balances("EUR"))


# --- whose entries count --------------------------------------------------------------------------


@pytest.mark.slow
@NIGHTS
@pytest.mark.parametrize("help", ["none", "old deps", "a friend", "a late yes"])
def test_a_replaced_treasurer_takes_nothing_out_of_the_common_fund(world: World, awake: bool, help: str) -> None:
    old = (world.council.branch.links[-1].operation,)
    motion = decide(world, PEOPLE[:3], treasurer_effect(world, CYD))
    if awake:
        sign_due_epochs(world)
    entry = write_entry(world, BEN, (TILL, 500), (BEN, -500), unit="EUR", deps=None if help == "none" else old)
    if help == "a friend":
        world.say(DOV, "comment.write", {"on": entry, "text": 0}, deps=(entry,), texts=("Fine",))
    if help == "a late yes":  # Ben builds on this assent at once, so that it sorts early.
        yes = world.say(DOV, "motion.assent", {"motion": motion}, deps=tuple(sorted((motion, entry))))
        world.say(BEN, "comment.write", {"on": entry, "text": 0}, deps=(yes,), texts=("Fine",))
    assert not settle_and_check_money(world)


@NIGHTS
def test_entries_before_the_last_assent_count(world: World, awake: bool) -> None:
    """Ada proposes Cyd as treasurer on Monday, Ben, the present one, buys bread on Tuesday, and the others assent on
    Wednesday.
    """
    motion = world.move(ADA, treasurer_effect(world, CYD))
    write_entry(world, BEN, (TILL, 5), (BEN, -5), unit="EUR")
    for who in (CYD, DOV):
        world.assent(who, motion)
    if awake:
        sign_due_epochs(world)
    sign_due_epochs(world)
    world.assent(BEN, motion)  # too late to change anything
    assert settle_and_check_money(world)


def test_an_entry_written_offline_waits_for_the_new_treasurer(world: World) -> None:
    old = (world.council.branch.links[-1].operation,)
    decide(world, PEOPLE, treasurer_effect(world, CYD))
    entry = write_entry(world, BEN, (TILL, 5), (BEN, -5), unit="EUR", deps=old)
    assert not settle_and_check_money(world)
    confirm_entries(world, CYD, entry)
    assert world.council.book.balances("EUR")


@NIGHTS
def test_entries_by_the_new_treasurer_before_the_epoch_count(world: World, awake: bool) -> None:
    decide(world, PEOPLE, treasurer_effect(world, CYD))
    if awake:
        sign_due_epochs(world)
    write_entry(world, CYD, (TILL, -5), (("ours", ""), 5), unit="EUR")
    assert settle_and_check_money(world)


def test_an_entry_from_before_a_treasurers_election_does_not_count(world: World) -> None:
    old = (world.council.branch.links[-1].operation,)
    decide(world, PEOPLE, treasurer_effect(world, CYD))
    write_entry(world, CYD, (TILL, -5), (("ours", ""), 5), unit="EUR", deps=old)
    assert not settle_and_check_money(world)


@pytest.mark.slow
@pytest.mark.parametrize("when", ["while it runs", "once it is over", "with his own certificate"])
def test_a_replaced_treasurers_entries_count_only_until_the_vote_ends(when: str) -> None:
    street = V3World(**RULES)
    world, (_, ben, *_), ids = street.world, street.people, street.ids
    decide(world, street.people, {"kind": "office", "office": "treasurer", "members": [ids["Ben"]]})
    street.sleep()
    old = (world.council.branch.links[-1].operation,)
    ballot = street.vote({"kind": "office", "office": "treasurer", "members": [ids["Cyd"]]})
    street.say(ballot, "yes", "no", "yes", "yes", "yes")
    if when == "while it runs":
        write_entry(world, ben, (TILL, 5), (ben, -5), unit="EUR")
    run_tellers(world, street.duty, 900, "teller.certify")
    if when != "while it runs":
        entry = write_entry(world, ben, (TILL, 500), (ben, -500), unit="EUR", deps=old)
    if when == "with his own certificate":  # Of two certificates, the one with the lower id comes first.
        (theirs,) = [one for one in world.said if one.operation.kind == "teller.certify"]
        body = dict(theirs.operation.body)
        assert parse_body(theirs.operation)
        parts = tuple(Content(b"", one.data) for one in theirs.contents if one is not None)
        deps = tuple(sorted({*theirs.operation.deps, entry}))
        mine = theirs
        while mine.operation.id >= theirs.operation.id:
            mine = world.draft(ben.device_seed(), "teller.certify", body, deps=deps, contents=parts)
        assert isinstance(world.insert(mine), InsertedOperation)
    street.sleep()
    assert world.council.head.offices["treasurer"] == (ids["Cyd"],)
    decide(world, street.people, {"kind": "office", "office": "Cook", "members": [ids["Dov"]]})
    street.sleep()
    assert bool(world.council.book.balances("EUR")) is (when == "while it runs")
    assert_converges(world)


@pytest.mark.slow
@NIGHTS
@pytest.mark.parametrize("help", [False, True], ids=["", "old deps"])
def test_an_entry_from_a_revoked_phone_does_not_count(world: World, awake: bool, help: bool) -> None:
    """Ben revokes his phone; the thief who has it records that Ben gave Ada an hour. This must not count."""
    enrol(world, BEN, BEN.device_seed(1))
    sign_due_epochs(world)
    write_entry(world, BEN, (ADA, 20), (BEN, -20))
    before = tuple(world.council.heads())
    revoke(world, BEN, 0, carrier=ADA)
    comment = world.say(CYD, "comment.write", {"on": before[0], "text": 0}, (before[0],), texts=("Did you hear?",))
    if awake:
        sign_due_epochs(world)
    entry = write_entry(world, BEN, (ADA, 60), (BEN, -60), deps=before if help or awake else (comment,))
    world.say(CYD, "comment.write", {"on": entry, "text": 0}, (entry,), texts=("So much?",))
    sign_due_epochs(world)
    assert_converges(world)
    assert sorted(world.council.book.balances().values()) == [-20, 20]


@NIGHTS
def test_a_removed_member_confirms_nothing_afterwards(world: World, awake: bool) -> None:
    old, lines = tuple(world.council.heads()), lines_of(world, (ADA, 60), (DOV, -60))
    remove(world, DOV, ADA, BEN, CYD)
    if awake:
        sign_due_epochs(world)
    world.say(DOV, "book.entry", {"day": "2027-03-01", "unit": "min", "lines": lines}, deps=old)
    sign_due_epochs(world)
    assert_converges(world)
    assert not world.council.book.balances()


def test_an_absent_members_late_assent_that_raises_the_threshold_changes_nothing(world: World) -> None:
    """Ben, the treasurer, is replaced. Dov is away, so two of three members are enough.

    Dov's late assent, signed after Ben's entry, would raise that to three.
    """
    world.say(DOV, "member.absent", {})
    sign_due_epochs(world)
    terms = {"thresholds": {**world.council.charter.data()["thresholds"]}}
    assert terms["thresholds"]["adoption"] == ["more_than", 1, 2]
    old = (world.council.branch.links[-1].operation,)
    motion = world.move(ADA, treasurer_effect(world, CYD))
    world.assent(CYD, motion)
    entry = write_entry(world, BEN, (TILL, 500), (BEN, -500), unit="EUR", deps=old)
    yes = world.say(DOV, "motion.assent", {"motion": motion}, deps=tuple(sorted((motion, entry))))
    world.say(BEN, "comment.write", {"on": entry, "text": 0}, deps=(yes,), texts=("Fine",))
    sign_due_epochs(world)
    assert_converges(world)
    assert world.council.book.keepers() == {membership(world, CYD)}
    assert not world.council.book.balances("EUR")


def test_the_last_elected_treasurer_counts_in_any_capitalization(world: World) -> None:
    decide(world, PEOPLE, treasurer_effect(world, CYD, "Treasurer"))
    sign_due_epochs(world)
    assert world.council.book.keepers() == {membership(world, CYD)}
    decide(world, PEOPLE, {"kind": "office", "office": "TREASURER", "members": []})
    sign_due_epochs(world)
    assert not world.council.book.keepers()


# --- lists and reports ----------------------------------------------------------------------------


@NIGHTS
def test_the_last_adopted_rota_is_valid(world: World, awake: bool) -> None:
    week, march = world.proposal(BEN), world.proposal(ADA)
    write_plan(world, BEN, week, BEN, BEN, first="2027-03-02")
    write_plan(world, ADA, march, ADA, ADA, ADA, ADA)
    for text in (march, week):
        decide(world, PEOPLE, {"kind": "adopt", "proposal": text, "version": text}, (text,))
        if awake:
            sign_due_epochs(world)
    sign_due_epochs(world)
    assert cooks_by_day(world) == {"1": "Ada", "2": "Ben", "3": "Ben", "4": "Ada"}


@NIGHTS
def test_a_report_adopted_before_the_one_that_it_follows_closes_nothing(world: World, awake: bool) -> None:
    write_entry(world, ADA, (BEN, 60), (ADA, -60))
    first, close = write_report(world)
    second = world.proposal(ADA, "The second year")
    balances = compute_balances_digest(world.council.book.closing(()).balances)
    world.say(ADA, "book.close", {"on": second, "balances": balances, "after": close}, (second, close))
    for text in (second, first):
        decide(world, PEOPLE, {"kind": "adopt", "proposal": text, "version": text}, (text,))
        if awake:
            sign_due_epochs(world)
    sign_due_epochs(world)
    assert len(world.council.book.periods()) == 1


@pytest.mark.parametrize("named", [{}, {"matter": "heat"}], ids=["plain", "for a matter"])
def test_a_rejected_text_is_not_adopted_by_one_more_assent(named: dict) -> None:
    street = V3World(**RULES)
    text = street.world.proposal(street.people[0])
    effect = {"kind": "adopt", "proposal": text, "version": text}
    motion = street.world.move(street.people[0], {**effect, **named}, (text,))
    street.world.assent(street.people[1], motion)
    ballot = street.vote(effect, text)
    street.say(ballot, *["no"] * 5)
    street.end(ballot)
    street.world.assent(street.people[2], motion)
    street.sleep()
    assert text not in street.world.council.head.adopted


@NIGHTS
def test_departed_members_do_not_count_as_supporters(awake: bool) -> None:
    """Four of six members chose Ben as cook, and three of the four left. The three who are still there choose Cyd.

    They did not know of the earlier choice. Those who left must not count as supporters of Ben.
    """
    street = V3World("Ben", "Cyd", "Dov", "Eve", "Fay", **RULES)
    world, people, ids = street.world, street.people, street.ids
    before = tuple(world.council.heads())
    first = world.move(people[0], cook_effect(ids["Ben"]))
    for who in people[3:]:
        world.assent(who, first)
    if awake:
        street.sleep()
    for who in people[4:]:
        leave(world, who)
        if awake:
            street.sleep()
    other = world.say(people[1], "motion.move", {"effect": cook_effect(ids["Cyd"])}, deps=before)
    for who in people[2:4]:
        world.say(who, "motion.assent", {"motion": other}, deps=(other,))
    street.sleep()
    assert world.council.head.offices["Cook"] == (ids["Cyd"],)


def cook_effect(who: bytes) -> dict:
    return {"kind": "office", "office": "Cook", "members": [who]}
