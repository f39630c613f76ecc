"""Tests of what both councils are told about a split seat, and of the repair that members are offered."""

from itertools import count

import pytest

from folkmoot.engine.councils.lost_epochs import list_lost_epochs
from folkmoot.engine.federation.seat_applications import build_application
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.views.pending.registry import get_member_actions
from folkmoot.views.queries.federation.seat_repair import QUIET_MS, build_repair
from folkmoot.views.queries.federation.seats import build_seats
from folkmoot.views.queries.federation.unheard_seats import list_believable_epochs
from folkmoot_protocol.codec import decode
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.attacks.councils import copy_council, forge_epoch, new_tellers
from tests.support.councils.restored_councils import back_up, build_resume, carry_all, replace_teller
from tests.support.councils.small_councils import Teller, World
from tests.support.federations.federation_ballots import YES, FederationBallot
from tests.support.federations.federations import (
    VALLEY,
    build_mandate,
    decide,
    deliver_epochs,
    epochs_from,
    found_parent,
    found_test_commune,
    pack_seals,
    seat_council,
    submit_application,
)
from tests.support.nodes.homes import open_service
from tests.vectors.rule_cases import office_effect
from tests.vectors.waiting_cases import WaitingCases

pytestmark = pytest.mark.slow

NO = [[1, 1, "no"]]
NOTICE = "Mill Lane's decisions do not count in The valley."


class Restore(FederationBallot):
    """`child` makes the decisions that are lost, and `restored` goes on from a backup."""

    def __init__(self, folder, **more):
        super().__init__(**more)
        self.folders = (folder / str(number) for number in count())
        self.restored = back_up(self.child)
        self.other_parents = []

    def effect(self, kind, **fields):
        return {"kind": kind, "parent": self.parent.council.id, **fields}

    def lose(self, *effects):
        for effect in effects:
            assert decide(self.child, self.people, effect)["kind"] == effect["kind"]
        self.bring()

    def forge(self, *entries):
        """Let the teller show the parent an epoch that no member has agreed to."""
        record = forge_epoch(self.child, list(entries)).data
        deliver_epochs(
            self.parent, self.parent.teller.seed, self.seat, [(record, pack_seals(record, self.child.teller), None)]
        )
        self.parent.epoch()

    def join_coast(self, **charter):
        self.other_parents.append(coast := found_parent(name="The coast", **charter))
        return coast, seat_council(coast, self.child, self.people)

    def repair(self):
        for who in self.people:
            self.press(who)
        self.carry(self.restored)
        assert self.parent.council.head.seats[self.seat].digest == self.restored.council.head.digest

    def diverge(self, effect=None):
        self.restored.clock = self.parent.clock + 1
        cook = {"kind": "office", "office": "cook", "members": [self.restored.council.id]}
        motion = self.restored.move(self.people[0], effect or cook)
        for who in self.people[1:]:
            self.restored.assent(who, motion)
        World.epoch(self.restored, self.restored.clock)
        self.parent.clock = self.restored.clock + 1
        self.carry(self.restored)

    def carry(self, world):
        start = self.parent.council.fold.seats.carried[self.seat].links[-1].number + 1
        deliver_epochs(self.parent, self.parent.teller.seed, self.seat, epochs_from(world, start), after=self.seat)
        self.parent.epoch()

    def ask(self, query, *args, above=False):
        (folder := next(self.folders)).mkdir()
        worlds = [self.parent] if above else [self.parent, *self.other_parents, self.restored]
        with open_service(folder, *worlds) as service:
            service.clock = lambda: self.parent.clock
            service.set_earliest_clock(service.clock)
            return query(service, service.councils[worlds[-1].council.id], *args)

    def membership(self, who):
        return next(id for id, member in self.restored.council.head.members.items() if member.person == who.key)

    def cards(self, who=None):
        items = self.ask(list_inbox_items, who and self.membership(who), above=who is None)
        return [(item.kind, item.title) for item in items if item.page == "unheard" or item.kind == "motion"]

    def press(self, who):
        """Sign what the page offers to a member, and return the kinds of these effects."""
        kinds = []
        for step in self.ask(build_repair, self.membership(who)).steps:
            effect = decode(bytes.fromhex(step.effect), 10_000)
            if step.to_sign:
                kinds.append(effect["kind"])
                if step.motion:
                    self.restored.assent(who, parse_operation_id(step.motion))
                else:
                    self.restored.move(who, effect)
        World.epoch(self.restored, self.restored.clock)
        return kinds


@pytest.fixture
def valley(tmp_path):
    return Restore(tmp_path)


def test_one_press_each_repeats_a_lost_recall_and_instruction(valley):
    valley.says("yes")
    valley.lose(
        valley.effect("instruct", ballot=valley.ballot, split=YES),
        valley.effect("instruct", ballot=valley.ballot, split=NO),
        valley.effect("instruct", ballot=bytes(32), split=NO),
        valley.effect("recall", person=valley.ben.key),
        valley.effect("hand-up", matter="roads", handed=True),
    )
    assert valley.cards(valley.cyd) == valley.cards() == [], "the epochs may still arrive"
    valley.diverge()
    assert len(valley.ask(build_repair, None).lost) == 5
    assert valley.press(valley.people[0]) == ["recall", "instruct", "resume"]
    assert valley.cards(valley.cyd) == [("resume", NOTICE)]
    assert valley.cards(valley.people[0]) == valley.cards() == [("seat-split", NOTICE)]
    for who in valley.people[1:]:
        valley.press(who)
    valley.carry(valley.restored)
    valley.tells()
    decide(valley.child, valley.people, valley.effect("recall", person=valley.cyd.key))
    valley.carry(valley.child)  # The old computer wakes up.
    assert valley.cards(valley.cyd) == valley.cards() == []
    assert valley.answers() == {"voted": 5, "no": 5}


def test_what_was_decided_anew_is_not_repeated(valley):
    valley.lose(valley.effect("instruct", ballot=valley.ballot, split=YES))
    valley.diverge(valley.effect("instruct", ballot=valley.ballot, split=NO))
    assert valley.press(valley.cyd) == ["resume"]


def test_a_lost_mandate_is_repeated_without_those_who_were_recalled(valley):
    ana = valley.people[0]
    valley.lose(
        build_mandate(valley.child, valley.parent, valley.ben, ana), valley.effect("recall", person=valley.ben.key)
    )
    valley.diverge()
    for who in valley.people:
        valley.press(who)
    valley.carry(valley.restored)
    head = valley.parent.council.head
    assert head.seats[valley.seat].digest == valley.restored.council.head.digest
    assert head.members[valley.seat].devices == {ana.device(5)}


def test_a_subject_is_taken_back_again(valley):
    valley.lose(valley.effect("hand-up", matter="roads", handed=True))
    valley.restored = back_up(valley.child)
    valley.lose(valley.effect("hand-up", matter="roads", handed=False))
    valley.diverge()
    assert valley.press(valley.cyd) == ["hand-up", "resume"]


def test_a_delegate_cannot_get_the_resume_ahead_of_his_recall(valley):
    valley.lose(valley.effect("recall", person=valley.ben.key))
    valley.diverge()
    alone = valley.restored.move(valley.ben, {"kind": "resume", "after": valley.child.council.head.digest})
    actions = valley.ask(get_member_actions, format_operation_id(alone), valley.membership(valley.cyd))
    assert "motion.assent" not in actions.allowed
    for who in valley.people:
        if who is not valley.ben:
            valley.press(who)
    kinds = [entry["kind"] for link in valley.restored.council.branch.links for entry in link.effects]
    assert kinds[-2:] == ["recall", "resume"]


def test_repetitions_are_still_offered_after_a_resume(valley):
    valley.lose(valley.effect("recall", person=valley.ben.key))
    valley.diverge({"kind": "resume", "after": valley.child.council.head.digest})
    assert valley.cards(valley.cyd) == [("resume", None)]
    assert valley.press(valley.cyd) == ["recall"]


def test_no_repair_while_the_lost_chain_grows(valley):
    valley.instruct(split=YES)
    valley.diverge()
    valley.lose(valley.effect("recall", person=valley.ben.key))
    repair = valley.ask(build_repair, None)
    assert (repair.steps, "Another computer still signs" in repair.obstacle) == ([], True)
    valley.parent.clock += QUIET_MS
    assert valley.press(valley.cyd) == ["recall", "instruct", "resume"], "the vote above is in overtime"


def test_older_rules_report_the_split_and_the_way_out(tmp_path):
    valley = Restore(tmp_path, hidden=True)
    valley.lose(valley.effect("recall", person=valley.ben.key))
    valley.diverge()
    assert valley.cards(valley.cyd) == valley.cards() == [("seat-split", NOTICE)]
    repair = valley.ask(build_repair, None)
    assert (repair.steps, repair.needs_rules) == ([], format_operation_id(valley.parent.council.id))


def test_a_former_teller_does_not_hold_up_the_members_replacement(valley):
    child, thief = valley.child, valley.restored
    valley.lose({"kind": "tellers", **new_tellers(child.council, Teller("barn")).data()})
    decide(thief, valley.people, build_resume(valley.parent, valley.seat))
    carry_all(valley.parent, thief, valley.seat)
    valley.restored = child
    assert valley.cards(valley.cyd) == [], "the members are not asked to vouch for the thief"
    replace_teller(child, valley.people, "shed")
    carry_all(valley.parent, child, valley.seat)
    assert list_believable_epochs(valley.parent.council, valley.seat) == [child.council.head.digest]
    assert valley.cards() == [("believe", NOTICE)]
    assert valley.cards(valley.cyd) == [("unbelieved", NOTICE)]


def test_the_press_joins_no_motion_that_only_looks_like_the_lost_one(valley):
    valley.lose(valley.effect("instruct", ballot=valley.ballot, split=[[1, 1, 1]]))
    valley.diverge()
    valley.restored.move(valley.ben, valley.effect("instruct", ballot=valley.ballot, split=[[1, 1, True]]))
    assert [step.motion for step in valley.ask(build_repair, None).steps] == [None, None]


def test_the_reason_of_a_repeated_instruction_is_shown(valley):
    valley.forge(valley.effect("instruct", ballot=valley.ballot, split=NO, why="Birch steals"))
    valley.diverge()
    assert "Birch steals" in valley.ask(build_repair, None).steps[0].words


def test_invalid_lost_entries_neither_hide_an_instruction_nor_block_the_repair(valley):
    valley.forge(
        valley.effect("instruct", ballot=valley.ballot, split=NO),
        valley.effect("instruct", ballot=valley.ballot, split=YES + YES),
        valley.effect("instruct", ballot=valley.ballot, split=[[1, 1, "x" * 20_000]]),
    )
    valley.diverge()
    valley.repair()
    valley.tells()
    assert valley.answers() == {"voted": 5, "no": 5}


def test_a_quiet_commune_is_offered_the_repair_once_its_administrator_goes_on(valley):
    def give_up(service, council):
        service.save_fact(list_lost_epochs(service, council)[0].given_up_fact, b"")
        return build_repair(service, council, None).steps

    valley.lose(valley.effect("recall", person=valley.ben.key))
    for step in valley.ask(give_up):
        valley.restored.move(valley.cyd, decode(bytes.fromhex(step.effect), 1000))
    assert valley.cards(valley.people[0]) == [("resume", NOTICE)], "on another node"
    valley.repair()
    assert valley.parent.council.head.members[valley.seat].devices == {valley.cyd.device(5)}


def test_a_recall_survives_two_restores_in_a_row(valley):
    backup = back_up(valley.child)
    valley.lose(valley.effect("recall", person=valley.ben.key))
    for restored in (valley.restored, backup):
        valley.restored = restored
        valley.diverge()
        valley.repair()
        assert valley.parent.council.head.members[valley.seat].devices == {valley.cyd.device(5)}


@pytest.mark.parametrize("rules", ["folkmoot/6", "folkmoot/7"])
def test_each_of_two_parents_follows_as_soon_as_its_own_rules_allow(valley, rules):
    coast, seat = valley.join_coast(rules=[rules])
    valley.restored = back_up(valley.child)
    valley.lose(valley.effect("recall", person=valley.ben.key))
    carry_all(coast, valley.child, seat)
    coast.epoch()
    valley.instruct(split=NO)
    valley.diverge()
    valley.repair()
    if rules == "folkmoot/6":
        carry_all(coast, valley.restored, seat)
        assert valley.ask(build_repair, None).needs_rules == format_operation_id(coast.council.id)
        charter = coast.council.charter
        newer = charter.data() | {"rules": ["folkmoot/7"]}
        decide(coast, VALLEY, {"kind": "charter", "charter": newer, "replaces": charter.digest()})
    carry_all(coast, valley.restored, seat)
    coast.epoch()
    assert coast.council.head.seats[seat].digest == valley.restored.council.head.digest
    assert valley.cards(valley.cyd) == []


def test_a_lost_join_is_decided_again_before_the_repair(valley):
    coast, _ = valley.join_coast()
    valley.lose(valley.effect("recall", person=valley.ben.key))
    valley.diverge()
    assert "join The coast was lost" in valley.ask(build_repair, None).obstacle
    valley.diverge({"kind": "join", "parent": coast.council.id})
    valley.repair()


def test_the_repair_is_offered_again_if_its_epoch_changed_the_tellers(valley):
    valley.instruct(split=NO)
    valley.diverge()
    mill, barn = valley.restored, Teller("barn")
    for effect in (build_resume(valley.parent, valley.seat), new_tellers(mill.council, barn).data()):
        motion = mill.move(valley.people[0], effect)
        for who in valley.people[1:]:
            mill.assent(who, motion)
    assert [entry["kind"] for entry in mill.epoch().effects] == ["resume", "tellers"]
    assert valley.press(valley.people[0]) == ["instruct", "resume"]


def test_a_founder_does_not_hold_up_the_members_replacement(valley):
    thief, _ = found_test_commune("mill")
    thief.said = thief.said[:1]
    thief.council = copy_council(thief)
    replace_teller(thief, valley.people[:1], "den")
    decide(thief, valley.people[:1], build_resume(valley.parent, valley.seat))
    carry_all(valley.parent, thief, valley.seat)
    assert list_believable_epochs(valley.parent.council, valley.seat) == [thief.council.head.digest]
    replace_teller(valley.child, valley.people, "shed")
    carry_all(valley.parent, valley.child, valley.seat)
    assert list_believable_epochs(valley.parent.council, valley.seat) == [valley.child.council.head.digest]


def test_a_middle_council_resumes_after_its_communes_have_endorsed_the_repetitions(valley):
    top, middle = valley.parent, WaitingCases.federate("oak")

    def endorse():
        middle.base = middle.council.branch.links[-1].operation
        for subject in list(middle.council.head.pending):
            middle.answer(subject, oak="yes")
            middle.epoch()

    def enact(kind, **fields):
        middle.refer(valley.effect(kind, **fields))
        endorse()

    enact("join")
    enact("hand-up", matter="roads", handed=True)
    seat = submit_application(top, top.founder, middle)
    decide(top, VALLEY, {"kind": "seat", "application": seat}, seat)
    valley.restored = back_up(middle)
    enact("hand-up", matter="roads", handed=False)
    carry_all(top, middle, seat)
    top.epoch()
    middle = valley.restored
    middle.enact(office_effect("Cook", middle.council.id))
    top.clock += 2 * QUIET_MS
    for kind in ("hand-up", "resume"):
        assert valley.press(middle.founder) == [kind]
        assert valley.press(middle.founder) == []
        endorse()
    carry_all(top, middle, seat)
    top.epoch()
    assert (top.council.head.seats[seat].digest, top.council.head.seats[seat].matters) == (
        middle.council.head.digest,
        set(),
    )


def apply_again(valley):
    (epochs,) = valley.ask(build_application).epochs
    application = submit_application(valley.parent, valley.parent.founder, valley.restored, epochs=epochs)
    *_, answer = valley.ask(build_seats, above=True).applications
    assert answer.application == format_operation_id(application)
    return application, answer


def resume_ended_seat(valley):
    _, stuck = apply_again(valley)
    assert (stuck.belongs, stuck.replaced, valley.press(valley.cyd)) == (False, [], [])
    valley.restored.move(valley.cyd, {"kind": "resume", "after": bytes.fromhex(stuck.ended_at)})
    assert valley.cards(valley.ben) == [("resume", None)]
    for who in valley.people:
        valley.press(who)


def grant(valley, application):
    return decide(valley.parent, VALLEY, {"kind": "seat", "application": application}, application)


@pytest.mark.parametrize("cause", [Restore.lose, Restore.forge])
def test_a_council_returns_after_a_departure_that_it_does_not_know(valley, cause):
    cause(valley, valley.effect("part"))
    resume_ended_seat(valley)
    valley.seat, answer = apply_again(valley)
    assert (answer.belongs, answer.ended_at) == (True, None)
    assert grant(valley, valley.seat)["epoch"] == valley.restored.council.head.digest
    assert not valley.parent.council.head.members[valley.seat].devices, "a spent key stays spent"

    replayed = back_up(valley.restored)
    decide(valley.restored, valley.people, valley.effect("part"))
    valley.carry(valley.restored)
    assert grant(valley, submit_application(valley.parent, valley.parent.founder, replayed))["kind"] == "lapse"


def test_an_ousted_teller_cannot_outrun_a_new_application(valley):
    parent, ousted = valley.parent, valley.child
    replace_teller(valley.restored, valley.people, "shed")
    valley.instruct(split=YES)
    decide(valley.restored, valley.people, build_resume(parent, valley.seat))
    valley.instruct(split=NO)
    carry_all(parent, valley.restored, valley.seat)
    assert list_believable_epochs(parent.council, valley.seat) == [], "the resumed epoch is no longer the last"

    decide(parent, VALLEY, {"kind": "remove", "membership": valley.seat})
    submit_application(parent, parent.founder, ousted)
    resume_ended_seat(valley)
    (application, answer), epoch = apply_again(valley), valley.restored.council.head.digest
    assert (answer.belongs, answer.replaced) == (False, [epoch.hex()])
    decide(ousted, valley.people, valley.effect("recall", person=valley.cyd.key))
    assert carry_all(parent, ousted, application), "by an accomplice"
    submit_application(parent, parent.founder, ousted)
    decide(parent, VALLEY, {"kind": "believe", "seat": application, "epoch": epoch})
    assert [one.application for one in valley.ask(build_seats, above=True).applications] == [answer.application]
    assert grant(valley, application)["epoch"] == epoch
    decide(ousted, valley.people, build_resume(parent, application))
    carry_all(parent, ousted, application)
    parent.epoch()
    assert parent.council.head.seats[application].digest == epoch
