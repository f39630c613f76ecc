"""A few answers do not get past what many have said. Each test also has a half in which a lead does bind."""

import pytest

from tests.attacks.councils import leave
from tests.support.councils.real_charters import DAY
from tests.support.federations.lead_questions import Commune, Question
from tests.support.federations.leads import (
    LEAD_RULES,
    Cedar,
    answer,
    approve_through,
    build_answer,
    federate,
    found_commune,
    hear_answers,
)

pytestmark = pytest.mark.slow

THOSE_WHO_VOTE = {"ballots": {"quorum": ["at_least", 1, 5]}}


def hold_ballot(question, choice, yes=(), no=(), *, is_secret=False):
    commune = question.commune
    ballot = commune.open_ballot(question.build_answer(choice), is_secret=is_secret)
    for places, vote in ((yes, "yes"), (no, "no")):
        for place in places:
            commune.cast(ballot, commune.people[place], vote)
    commune.end(ballot)


# --- abstentions ---


@pytest.mark.parametrize("abstaining", [5, 6])
def test_members_who_abstain_change_no_more_than_members_who_stay_silent(abstaining):
    outcomes = []
    for is_approval, choice in ((False, "no"), (True, "yes")):
        question = Question(Commune(30), is_approval=is_approval)
        question.answer(range(5), choice)
        question.answer(range(5, 5 + abstaining), "abstain")
        outcomes.append(question.count("yes"))
    assert outcomes == ["no", True]


@pytest.mark.parametrize("above", ["folkmoot/8", LEAD_RULES])
def test_abstentions_do_not_void_a_ballot_of_the_commune(above):
    question = Question(Commune(30), [above], is_approval=True)
    question.answer(range(21, 30), "abstain")
    hold_ballot(question, "yes", range(9), range(9, 15))
    assert question.count()
    question = Question(Commune(30), is_approval=True)
    question.answer(range(9), "yes")
    assert question.count()


def test_the_delegate_decides_a_tie_and_abstentions_make_none():
    counted = []
    for yes, no, abstain in ((5, 5, 0), (5, 6, 4), (0, 4, 7)):
        question = Question(Commune(30))
        for first, number, choice in ((0, yes, "yes"), (10, no, "no"), (20, abstain, "abstain")):
            question.answer(range(first, first + number), choice)
        counted.append(question.count("yes"))
    assert counted == ["yes", "no", "yes"]


# --- votes of the commune ---


@pytest.mark.parametrize("is_secret", [False, True])
@pytest.mark.parametrize("answers_first", [False, True])
def test_five_do_not_approve_what_twenty_have_voted_down(is_secret, answers_first):
    outcomes = []
    for noes in (range(10, 30), range(28, 30)):
        question = Question(Commune(30), is_approval=True)
        question.answer(range(5) if answers_first else (), "yes")
        hold_ballot(question, "yes", no=noes, is_secret=is_secret)
        question.answer(() if answers_first else range(5), "yes")
        outcomes.append(question.count())
    assert outcomes == [False, True]


@pytest.mark.parametrize("is_secret", [False, True])
def test_noes_count_however_the_ballot_writes_the_whole_vote(is_secret):
    outcomes = []
    for noes in (range(3, 12), range(11, 12)):
        question = Question(Commune(12), is_approval=True)
        commune = question.commune
        ballot = commune.open_ballot({**question.build_answer("yes"), "split": [[2, 2, "yes"]]}, is_secret=is_secret)
        for place in noes:
            commune.cast(ballot, commune.people[place], "no")
        commune.end(ballot)
        question.answer(range(3), "yes")
        outcomes.append(question.count())
    assert outcomes == [False, True]


def test_a_lead_ends_when_its_own_supporters_vote_against_it():
    counted = []
    for noes in ([0, 1, 2], [0]):
        question = Question(Commune(12))
        question.answer(range(4), "yes")
        hold_ballot(question, "yes", no=noes)
        counted.append(question.count("no"))
    assert counted == ["no", "yes"]


def test_a_secret_no_does_not_help_the_other_side():
    counted = []
    for noes in ((), range(6)):
        question = Question(Commune(30, **THOSE_WHO_VOTE))
        question.answer(range(13), "no")
        hold_ballot(question, "yes", range(13, 21), noes, is_secret=True)
        counted.append(question.count("abstain"))
    assert counted == ["no", "no"]


@pytest.mark.parametrize("by", ["each", "shares"])
def test_one_class_does_not_answer_for_the_other(by):
    counted = []
    for has_classes in (True, False):
        commune = Commune(18)
        if has_classes:
            commune.divide(by, 3)
        question = Question(commune)
        question.answer(range(3, 6), "yes")
        counted.append(question.count("no"))
    assert counted == ["no", "yes"]


def test_heads_do_not_void_a_ballot_that_is_counted_by_classes():
    commune = Commune(18)
    commune.divide("shares", 3)
    question = Question(commune)
    question.answer(range(3, 10), "no")
    hold_ballot(question, "yes", range(5), range(5, 12))  # All workers and two users, against seven users.
    question.answer(range(10, 12), "no")
    assert question.count("abstain") == "yes"
    question = Question(Commune(18))
    question.answer(range(3, 10), "no")
    assert question.count("abstain") == "no"


def test_a_commune_that_has_become_too_small_is_not_stuck_with_its_lead():
    counted = []
    for leaving in (2, 1):
        commune = Commune(12, size={"min": 11, "max": 50, "reason": "a street"})
        question = Question(commune)
        question.answer(range(4), "yes")
        for person in commune.people[5 : 5 + leaving]:
            leave(commune.world, person)
        commune.world.epoch()
        question.answer(range(4 if leaving == 2 else 1), "no")
        counted.append(question.count("abstain"))
    assert counted == ["abstain", "yes"]


@pytest.mark.parametrize("by", ["answer", "withdrawal", "vote"])
def test_a_commune_that_returns_to_older_rules_is_not_stuck_with_its_lead(by):
    us = Cedar(12)
    signed = us.answer(range(3), "yes")
    us.home.decide(us.home.build_charter_change(rules=["folkmoot/8"]))
    assert us.council.head.leads
    if by == "answer":
        us.answer([3], "no")
    elif by == "withdrawal":
        us.withdraw(0, signed[0])
    else:
        us.hold_ballot("yes", yes=(), no=[3])
    assert us.count("no") == "no"


def test_the_tellers_notice_an_answer_that_ends_a_lead_under_older_rules():
    us = Cedar(12)
    us.answer(range(3), "yes")
    us.home.decide(us.home.build_charter_change(rules=["folkmoot/8"]))
    us.world.move(us.people[3], us.build_answer("no"))
    assert us.council.fold.unabsorbed.method.may_be_due()


def test_a_lead_can_still_be_changed_after_the_federation_has_returned_to_older_rules():
    outcomes = []
    for noes in (range(3, 9), ()):
        commune = found_commune("Cedar", 12)
        valley = federate(commune)
        ballot = valley.ask(valley.adopt()[1], deadline=valley.world.clock + 5 * DAY)
        answer(commune, range(3), build_answer(valley, ballot, "yes"))
        assert valley.enact(valley.build_charter_change(rules=["folkmoot/8"]))["kind"] == "charter"
        answer(commune, noes, build_answer(valley, ballot, "no"))
        valley.world.clock += 4 * DAY
        outcomes.append(hear(valley, ballot, 0))
    assert outcomes == [False, True]


# --- asking again ---


def found_valley(notice=86_400):
    rule = {"threshold": ["at_least", 2, 3], "notice": notice}
    return federate(*(found_commune(name, 12) for name in ("Cedar", "Birch")), endorsement=rule)


def ask(valley, subject, *, by_delegate=False, lasts=DAY + 60_000):
    """Return the ballot, or None if the teller does not accept it."""
    who = valley.people[1].device_seed() if by_delegate else None
    ballot = valley.ask(subject, who=who, deadline=valley.world.clock + lasts)
    return ballot if valley.world.council.ballot_box.ballots[ballot].accepted() else None


def hear(valley, ballot, number, choice="yes"):
    for place, commune in enumerate(valley.below if ballot else ()):
        answer(
            commune, range(12 - number, 12) if choice == "no" else range(number), build_answer(valley, ballot, choice)
        )
        valley.bring(place)
        valley.tells(place, ballot)
    if ballot:
        valley.world.clock = max(
            valley.world.clock, valley.world.council.ballot_box.ballots[ballot].body.deadline - 60_000
        )
        valley.count(ballot)
    return ballot is not None and valley.came_of(ballot)["kind"] == "in-force"


def test_one_delegate_and_a_few_friends_do_not_put_a_refused_text_into_force():
    valley = found_valley()
    proposal, text = valley.adopt()
    assert not hear(valley, ask(valley, text), 9, "no")
    assert not hear(valley, ask(valley, text, by_delegate=True), 3)
    assert hear(valley, ask(valley, text, by_delegate=True), 7)
    assert hear(valley, ask(valley, valley.adopt(proposal)[1]), 3)


def test_a_teller_who_asks_again_does_not_let_a_few_put_a_refused_text_into_force():
    valley = found_valley()
    _, text = valley.adopt()
    assert not hear(valley, ask(valley, text), 9, "no")
    assert not hear(valley, ask(valley, text), 3)
    assert hear(valley, ask(valley, text), 7)


def test_a_few_friends_do_not_approve_within_a_minute():
    valley = found_valley(notice=0)
    assert not hear(valley, ask(valley, valley.adopt()[1], by_delegate=True, lasts=60_000), 3)
    assert hear(valley, ask(valley, valley.adopt()[1]), 3)


def test_a_delegate_who_asks_before_the_teller_does_not_take_the_leads_away():
    valley = found_valley()
    _, text = valley.adopt()
    ballots = ask(valley, text, by_delegate=True), ask(valley, text)
    assert hear(valley, next(filter(None, ballots)), 3)


def test_a_second_relay_does_not_let_a_few_undo_the_no_of_the_majorities():
    outcomes = []
    for number in (3, 7):
        top = federate(found_valley(notice=0), name="Region")
        (middle,) = top.below
        _, text = top.adopt()
        ballot = top.ask(text)
        for terms in ((9, "no"), (number, "yes")):
            relay = middle.ask(text, effect={"kind": "instruct", "parent": top.id, "ballot": ballot})
            hear(middle, relay, *terms)
            top.bring(0)
            top.tells(0, ballot)
        top.count(ballot)
        outcomes.append(top.came_of(ballot)["kind"])
    assert outcomes == ["returned", "in-force"]
    assert approve_through(top, top.adopt()[1], [3, 3]) == "in-force"


def test_a_second_relay_does_not_let_a_few_undo_the_yes_of_the_majorities():
    outcomes = []
    for number in (3, 7):
        top = federate(found_valley(notice=0), name="Region")
        (middle,) = top.below
        _, text = top.adopt()
        ballot = top.ask(text)
        for terms in ((9, "yes"), (number, "no")):
            relay = middle.ask(text, effect={"kind": "instruct", "parent": top.id, "ballot": ballot})
            hear(middle, relay, *terms)
            top.bring(0)
            top.tells(0, ballot)
        top.count(ballot)
        outcomes.append(top.came_of(ballot)["kind"])
    assert outcomes == ["in-force", "returned"]


# --- what cannot be undone ---


@pytest.mark.parametrize("kind", ["erase", "resume"])
def test_a_minority_neither_erases_a_text_in_force_nor_rolls_the_federation_back(kind):
    valley = federate(found_commune("Cedar", 12))
    _, text = valley.adopt()
    assert hear_answers(valley, valley.ask(text), [3]) == "in-force"
    effect = (
        {"kind": "erase", "operation": text, "attachment": 1}
        if kind == "erase"
        else {"kind": "resume", "after": bytes(32)}
    )
    outcomes = [hear_answers(valley, valley.ask(valley.decide(effect, text)["subject"]), [n]) for n in (6, 7)]
    assert outcomes == ["returned", kind]


def test_a_relay_that_needs_the_people_of_a_leading_commune_changes_no_charter():
    sizes = {"Fir": 3, "Yew": 3, "Box": 24}
    top = federate(federate(*(found_commune(*one) for one in sizes.items()), name="Valley"), name="Region")
    subject = top.decide(top.build_charter_change(purpose="Roads"))["charter"]
    assert approve_through(top, subject, [2, 2, 4]) == "returned"
    assert approve_through(top, top.adopt()[1], [2, 2, 4]) == "in-force"
