"""Which answers count for a lead. It depends neither on the order of their arrival, nor on which teller is silent."""

from collections import Counter
from random import Random

import pytest

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from tests.attacks.councils import copy_council
from tests.support.councils.four_tellers import HALLS, MINUTE, Network
from tests.support.councils.real_charters import HOUR, PLAIN, EarlyWitness
from tests.support.councils.restored_councils import back_up, build_resume
from tests.support.federations.leads import LEAD_RULES, Cedar, build_answer, found_commune
from tests.support.harness.repetitions import repetitions
from tests.vectors.council_histories import run_tellers

pytestmark = pytest.mark.slow


def build_office(us, name):
    return {"kind": "office", "office": name, "members": [us.council.id]}


def get_lead(us, question=None):
    lead = us.council.head.leads.get((us.valley.id, question or us.question))
    return None if lead is None else lead.choices[0]


def press(us, place, choice, **more):
    effect = us.build_answer(choice)
    motion = next((one.id for one in us.council.pending().motions.values() if one.effect.data() == effect), None)
    person = us.people[place]
    return us.world.move(person, effect, **more) if motion is None else us.world.assent(person, motion)


@pytest.mark.parametrize("number", repetitions(range(12), quick=2, long=0))
def test_members_who_are_apart_and_change_their_minds_end_up_with_their_lead(number):
    us = Cedar(18)
    dice = Random(number)
    seen = [tuple(us.council.heads())]
    last = {}
    latest = {}
    for step in range(45):
        place = dice.randrange(9) if step < 42 else step - 42
        deps = tuple(sorted({*dice.choice(seen), *last.get(place, ())}))
        if step < 42 and place in latest and dice.random() < 0.25:
            answer, _ = latest.pop(place)
            signed = us.world.say(us.people[place], "motion.withdraw", {"assent": answer}, (answer,))
        else:
            choice = dice.choice(["yes", "no", "abstain"]) if step < 42 else "no"
            signed = us.world.move(us.people[place], us.build_answer(choice), deps=deps)
            latest[place] = signed, choice
        last[place] = (signed,)
        seen.append(tuple(us.council.heads()))
        unabsorbed = us.council.fold.unabsorbed.method
        preview = list(unabsorbed.effects())
        may_be_due = unabsorbed.may_be_due()
        if dice.random() < 0.3:
            record = us.world.epoch()
            assert preview == ([] if record is None else list(record.effects))
            assert may_be_due or record is None
    counts = Counter(choice for _, choice in latest.values())
    for place in range(9, 9 + max(0, max(counts["yes"], counts["abstain"]) - counts["no"] + 1)):
        press(us, place, "no")
    us.world.epoch()
    first, *others = us.world.said
    copy = copy_council(us.world, [first, *sorted(others, key=lambda one: (one.operation.depth, dice.random()))])
    assert copy.head.digest == us.council.head.digest
    assert us.count("yes") == "no"


def test_one_member_who_keeps_changing_her_mind_makes_few_epochs():
    us = Cedar(18)
    us.answer(range(3), "yes")
    us.answer(range(3, 6), "no")
    first = us.council.head.number
    began = us.world.clock
    for number in range(100):
        press(us, 6, ("yes", "no")[number % 2])
        run_tellers(us.world, us.home.tellers, 1)
    run_tellers(us.world, us.home.tellers, 61)
    assert us.council.head.number - first <= (us.world.clock - began) // 60_000 + 1
    assert us.count("yes") == "no"


@pytest.mark.parametrize("silent", repetitions(range(4), quick=1, long=1))
def test_three_of_four_tellers_record_each_lead_and_only_pause_far_from_the_deadline(silent):
    us = Cedar(12)
    keys = [one.keys(us.council.id) for one in HALLS]
    us.home.decide({"kind": "tellers", "profile": "4", "tellers": keys, "replaces": us.council.head.tellers_digest()})
    us.world.tellers = HALLS
    us.world.clock = us.ballot.body.deadline - 12 * MINUTE
    network = Network(us.world, HALLS[silent].key, find_closing_time=us.find_closing_time)

    def record_lead(places, choice, span):
        for place in places:
            network.send(press(us, place, choice))
        network.run(span)
        return get_lead(us)

    assert record_lead(range(3), "yes", 30_000) == "yes"
    assert record_lead(range(3, 7), "no", 20_000) == "yes"
    assert record_lead((), None, 10 * MINUTE) == "no"
    assert record_lead(range(7, 9), "yes", 30_000) == "yes"
    assert record_lead(range(9, 11), "no", 30_000) == "no"
    us.home.tellers = []
    assert us.count("yes") == "no"


@pytest.mark.parametrize("case", ["deadline", "restart", "late close", "second question", "no log", "early end"])
def test_no_lead_waits_while_its_ballot_above_may_close(case):
    us = Cedar(12, is_approval=case == "early end")

    def record_lead(places, choice, question=us.question):
        for place in places:
            us.world.move(us.people[place], build_answer(us.valley, question, choice))
        run_tellers(us.world, us.home.tellers, 1)
        return get_lead(us, question)

    assert record_lead(range(3), "yes") == "yes"
    assert record_lead(range(3, 7), "no") == "yes"
    if case == "second question":
        body = {"title": 0, "epoch": us.top.council.head.digest, "question": PLAIN, "deadline": us.world.clock + MINUTE}
        second = us.top.say(us.top.founder, "ballot.open", body, texts=("A pier?",))
        assert record_lead(range(3), "no", second) == "no"
    elif case == "no log":
        us.home.tellers = [TellerTasks(us.council, us.world.teller.seed, EarlyWitness())]
    elif case == "early end":
        us.answer(range(12), "yes")
        us.report()
        assert us.find_closing_time(us.valley.id, us.question) == 0
        return
    else:
        us.world.clock = us.ballot.body.deadline + (MINUTE if case == "late close" else -50_000)
    if case == "restart":
        us.start_teller()
    assert record_lead((), None) == "no"
    assert record_lead(range(7, 9), "yes") == ("no" if case == "second question" else "yes")


def test_the_closing_time_is_that_of_the_direct_parent_until_its_ballot_has_closed():
    us = Cedar(6)
    further_up = bytes(32)
    assert us.find_closing_time(us.council.id, us.question) == us.find_closing_time(us.valley.id, further_up) == 0
    end = us.ballot.body.deadline - 36 * HOUR
    body = {"title": 0, "epoch": us.top.council.head.digest, "question": PLAIN, "deadline": end}
    effect = {"kind": "instruct", "parent": bytes([1]) * 32, "ballot": further_up, "split": [[1, 1, "yes"]]}
    us.top.say(us.top.founder, "ballot.open", {**body, "effect": effect}, texts=("?",))
    assert us.find_closing_time(us.valley.id, further_up) == end
    us.count()
    assert us.find_closing_time(us.valley.id, us.question) is None


def test_a_motion_that_was_made_old_does_not_take_the_answers_with_it():
    us = Cedar(12, durations={"motion_epochs": 3})

    def decide_something_else():
        us.home.decide(build_office(us, f"cook {us.council.head.number}"))

    press(us, 0, "no")
    decide_something_else()
    decide_something_else()
    for place in range(1, 5):
        press(us, place, "no")
    decide_something_else()
    us.answer(range(5, 8), "yes")
    assert us.count("yes") == "no"


def test_after_a_restore_the_answers_of_the_restored_commune_count():
    us = Cedar(12)
    us.answer(range(2), "no")
    backup = back_up(us.world)
    us.answer(range(2, 6), "yes")
    us.report()
    us.world = us.home.world = backup
    us.council = backup.council
    us.home.tellers = []
    us.answer([6], "no")
    us.home.decide(build_resume(us.top, us.valley.seats[0]))
    assert us.count("yes") == "no"


def test_a_flood_of_changed_answers_does_not_hold_up_other_decisions():
    us = Cedar(18)
    us.answer(range(3), "yes")
    us.answer(range(3, 6), "no")
    for number in range(600):
        press(us, 6, ("yes", "no")[number % 2])
    motion = us.world.move(us.people[0], build_office(us, "cook"))
    for person in us.people[1:10]:
        us.world.assent(person, motion)
    run_tellers(us.world, us.home.tellers, 90)
    assert "cook" in us.council.head.offices
    assert us.count("yes") == "no"


def test_answers_from_before_the_upgrade_count_with_the_next_one():
    us = Cedar(12, rules="folkmoot/7")
    us.answer(range(4), "no")
    us.home.decide(us.home.build_charter_change(rules=[LEAD_RULES], purpose="Gardens"))
    us.answer([4], "yes")
    assert us.count("yes") == "no"


def test_answers_that_have_grown_old_stay_out_of_the_count():
    counted = []
    for decisions in (2, 3):
        us = Cedar(12, durations={"motion_epochs": 3})
        us.world.move(us.people[0], build_office(us, "gardener"))
        signed = [press(us, place, "no") for place in range(3)]
        for number in range(decisions):  # No epoch comes in between, so the old motion is still open.
            motion = us.world.move(us.people[0], build_office(us, f"cook {number}"))
            for person in us.people[1:7]:
                us.world.assent(person, motion)
        us.world.say(us.people[2], "motion.withdraw", {"assent": signed[2]}, (signed[2],))
        us.answer([3], "no")
        counted.append(us.count("yes"))
    assert counted == ["no", "yes"]


def test_a_count_includes_abstentions_and_answers_that_are_not_recorded():
    us = Cedar(12)
    for place, choice in enumerate(["yes", "yes", "yes", "no", "abstain"]):
        press(us, place, choice)
    count = us.council.count_answers(us.valley.id, us.question)
    assert [len(count.groups[encode(choice)]) for choice in ("yes", "no", "abstain")] == [3, 1, 1]
    assert (count.sides, count.lead) == (4, encode("yes"))
    assert not us.council.head.leads


def test_in_a_council_with_seats_an_answer_neither_leads_nor_ends_another():
    us = Cedar(12)
    us.home.seat(found_commune("Twig", 3))
    earlier = press(us, 0, "yes")
    us.answer(range(4), "no")
    assert not us.council.pending().motions[earlier].withdrawn
    assert us.count("yes") == "yes"
