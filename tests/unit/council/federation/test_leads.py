"""Under `folkmoot/9`, the answer that leads among the members binds their delegate.

Each test has a half that fails under `folkmoot/7` and `/8`. Its other half checks the limit of the new power.
"""

import pytest

from folkmoot_protocol.council.federation.trace_legs import build_first_leg, build_next_leg
from folkmoot_protocol.light_client.trace import verify_leg
from tests.attacks.councils import copy_council, leave
from tests.support.councils.real_charters import PLAIN
from tests.support.councils.roll_changes import enrol
from tests.support.councils.small_councils import Person, seed
from tests.support.federations.federations import submit_application
from tests.support.federations.lead_questions import TREES
from tests.support.federations.leads import (
    Cedar,
    answer,
    approve_through,
    build_answer,
    federate,
    found_commune,
    hear_answers,
)
from tests.vectors.council_histories import run_tellers

pytestmark = pytest.mark.slow

THOSE_WHO_VOTE = {"ballots": {"quorum": ["at_least", 1, 5]}}


def count(answers, delegate, **terms):
    """Return Cedar's vote after its members, one group after the other, gave these `(number, choice)` answers."""
    us = Cedar(**terms)
    first = 0
    for number, choice in answers:
        us.answer(range(first, first + number), choice)
        first += number
    return us.count(delegate)


def test_thirteen_of_thirty_bind_their_delegate_and_can_correct_themselves():
    us = Cedar()
    us.answer(range(8), "yes")
    us.report()
    us.run_until(168.9)
    us.answer(range(5, 13), "no")
    assert us.count("yes") == "no"


@pytest.mark.parametrize(("size", "fewest"), [(6, 3), (8, 3), (18, 3), (19, 4), (30, 5)])
def test_it_takes_a_sixth_and_at_least_three(size, fewest):
    assert [count([(number, "no")], "yes", size=size) for number in (fewest - 1, fewest)] == ["yes", "no"]


def test_the_delegate_is_free_again_if_too_few_answers_are_left():
    counted = []
    for withdrawn in (1, 2):
        us = Cedar()
        signed = us.answer(range(6), "yes")
        us.report()
        for place in range(withdrawn):
            us.withdraw(place, signed[place])
        counted.append(us.count("no"))
    assert counted == ["yes", "no"]


def test_in_a_vote_by_consent_objections_are_added_up():
    consent = {"question": {"rule": "consent/1"}}
    assert count([(6, "agree"), (5, "disagree"), (4, "block")], "block", **consent) == "block"
    assert count([(6, "agree"), (3, "disagree"), (2, "block")], "block", **consent) == "agree"


def test_a_commune_keeps_its_own_threshold():
    strict = {"thresholds": {"adoption": ["at_least", 2, 3]}}
    assert [count([(6, "yes"), (noes, "no")], "no", **strict) for noes in (3, 4)] == ["yes", "no"]


def test_a_choice_binds_if_most_answers_are_the_same():
    assert count([(5, [0]), (4, [1]), (4, [2])], [1], question=TREES) == [1]
    assert count([(7, [0]), (3, [1]), (3, [2])], [1], question=TREES) == [0]


@pytest.mark.parametrize("above", ["folkmoot/7", "folkmoot/8"])
def test_under_an_older_federation_nothing_changes(above):
    assert count([(5, "yes")], [1], question=TREES, above=above) == [1]
    assert count([(13, "no")], "yes", above=above) == "yes"
    assert count([(16, "no")], "yes", above=above) == "no"
    assert count([(5, "yes")], [1], question=TREES) == [1]
    assert count([(13, "no")], "yes") == "no"


def test_a_few_answers_do_not_overturn_a_vote_of_the_commune_nor_a_few_votes_the_answers():
    us = Cedar()
    us.answer(range(5), "yes")
    us.hold_ballot("yes", range(20))
    us.answer(range(22, 28), "no")
    assert us.count("no") == "yes"
    us = Cedar(**THOSE_WHO_VOTE)
    us.answer(range(13), "no")
    us.hold_ballot("yes", range(13, 21), range(6))
    assert us.count("yes") == "no"


def test_those_who_answered_can_change_their_minds_in_a_vote():
    counted = []
    for voters in (range(20, 26), range(7)):
        us = Cedar(**THOSE_WHO_VOTE)
        us.answer(range(7), "no")
        us.hold_ballot("yes", voters)
        counted.append(us.count("abstain"))
    assert counted == ["no", "yes"]


def test_two_devices_that_disagree_count_for_nothing_until_she_answers_again():
    counted = []
    for again in ([], [0]):
        us = Cedar(12)
        enrol(us.world, us.people[0], us.people[0].device_seed(1))
        us.answer([1, 2], "no")
        heads = tuple(us.council.heads())
        us.world.move(us.people[0], us.build_answer("no"), deps=heads, device=1)
        us.world.move(us.people[0], us.build_answer("yes"), deps=heads)
        us.world.epoch()
        us.answer(again, "no")
        counted.append(us.count("yes"))
    assert counted == ["yes", "no"]


def test_answers_that_were_signed_offline_count_together():
    us = Cedar(12)
    heads = tuple(us.council.heads())
    us.answer(range(3), "yes")
    for place in range(3, 7):
        us.world.move(us.people[place], us.build_answer("no") | {"why": f"Reason {place}"}, deps=heads)
    us.world.epoch()
    assert us.count("yes") == "no"


def test_a_newcomer_counts_and_someone_who_has_left_does_not():
    us = Cedar(12)
    us.answer(range(1, 5), "yes")
    us.answer(range(5, 8), "no")
    leave(us.world, us.people[1])
    newcomer = Person("Newcomer")
    us.world.admit(newcomer, us.people[0], *us.people[2:])
    us.world.move(newcomer, us.build_answer("no"))
    us.world.epoch()
    assert us.count("yes") == "no"


@pytest.mark.long
def test_a_commune_that_only_answers_can_do_so_for_ever():
    us = Cedar(9)
    for number in range(260):
        answer(us.home, range(3), build_answer(us.valley, seed("an earlier vote", number), "yes"))
        if number % 16 == 0:
            us.valley.bring(0)
    us.answer(range(4), "no")
    assert us.count("yes") == "no"


def test_a_trace_leads_to_the_answers_that_counted():
    us = Cedar(12)
    us.answer(range(3), "yes")
    outdated = copy_council(us.world)
    noes = us.answer(range(3, 7), "no")
    assert us.count("yes") == "no"
    us.answer(range(7, 10), "yes")
    top, home = ({one.operation.id: one for one in world.said}.__getitem__ for world in (us.top, us.world))
    above = verify_leg(None, build_first_leg(us.top.council, top, us.ballot))
    assert set(verify_leg(above, build_next_leg(us.council, home, above)).voices) == set(noes)
    assert build_next_leg(outdated, home, above).rule == "trace-seat"


# --- approvals ---------------------------------------------------------------------------------------


def test_the_first_answers_do_not_end_an_approval_but_count_at_its_end():
    us = Cedar(is_approval=True)
    us.answer(range(5), "yes")
    us.report()
    us.run_until(160)
    assert us.ballot.final is None
    us.count()
    assert us.valley.came_of(us.question)["kind"] == "in-force"


def propose_charter(federation):
    return federation.decide(federation.build_charter_change(endorsement=None))["charter"]


def propose_seat(federation):
    birch = found_commune("Birch", 3)
    birch.decide({"kind": "join", "parent": federation.id})
    application = submit_application(federation.world, federation.world.founder, birch.world)
    return federation.decide({"kind": "seat", "application": application}, application)["subject"]


def propose_removal(federation):
    members = federation.world.council.head.members
    person = next(one.membership for one in members.values() if one.seat is None and one.since)
    return federation.decide({"kind": "remove", "membership": person})["subject"]


def propose_leaving(federation):
    return federation.decide({"kind": "part", "parent": seed("Region")})["subject"]


@pytest.mark.parametrize("propose", [propose_charter, propose_seat, propose_removal, propose_leaving])
def test_a_minority_approves_a_text_but_no_change_of_who_decides(propose):
    valley = federate(found_commune("Cedar", 12))
    assert hear_answers(valley, valley.ask(valley.adopt()[1]), [3]) == "in-force"
    assert hear_answers(valley, valley.ask(propose(valley)), [6]) == "returned"
    assert hear_answers(valley, valley.ask(propose_charter(valley)), [7]) == "charter"


def build_office(federation):
    return {"kind": "office", "office": "cook", "members": [federation.id]}


def test_a_minority_does_not_bind_the_delegate_on_a_change_of_who_decides():
    assert count([(5, "yes")], "no", effect=lambda valley: valley.build_charter_change(endorsement=None)) == "no"
    assert count([(5, "yes")], "no", effect=build_office) == "yes"


def found_three_tiers(**top):
    middle = federate(*(found_commune(name, 9) for name in ("Cedar", "Birch", "Alder")), name="Valley")
    return federate(middle, name="Region", **top)


def test_the_same_holds_two_tiers_up():
    top = found_three_tiers()
    assert approve_through(top, top.adopt()[1], [3, 3, 0]) == "in-force"
    assert approve_through(top, propose_charter(top), [5, 4, 4]) == "returned"
    assert approve_through(top, propose_charter(top), [5, 5, 3]) == "charter"


def test_a_middle_tier_does_not_pass_a_minority_off_as_a_majority_to_an_older_federation():
    old = found_three_tiers(rules="folkmoot/8")
    new = found_three_tiers()
    assert approve_through(old, propose_charter(old), [3, 3, 3]) == "returned"
    assert approve_through(old, old.adopt()[1], [5, 5, 0]) == "in-force"
    assert approve_through(new, new.adopt()[1], [3, 3, 3]) == "in-force"


@pytest.mark.parametrize(("proposed", "counted"), [("yes", "no"), ([1], "yes")])
def test_a_lead_on_a_question_above_counts_in_the_middle_tier_if_that_is_about_a_word(proposed, counted):
    def count_in_middle(choice):
        question = seed("a vote further up")
        effect = {"kind": "instruct", "parent": seed("Region"), "ballot": question, "split": [[1, 1, choice]]}
        us = Cedar(12, question=PLAIN, effect=lambda valley: effect)
        answer(us.home, range(3), build_answer(us.valley, question, "no"))
        us.delegate_votes("yes")
        us.report()
        points = us.ballot.standpoints
        (cast,) = points.chosen([*points.told.values(), *us.ballot.casts], us.ballot.casts, us.ballot.body.question)
        return cast.choice

    assert (count_in_middle(proposed), count_in_middle("abstain")) == (counted, "no")


def test_a_commune_that_leaves_during_a_relay_takes_its_decision_with_it():
    outcomes = []
    for propose in (lambda top: top.adopt()[1], propose_charter):
        top = found_three_tiers()
        (middle,) = top.below
        subject = propose(top)
        ballot = top.ask(subject)
        relay = middle.ask(subject, effect={"kind": "instruct", "parent": top.id, "ballot": ballot})
        for place, number in enumerate([3, 5, 5]):
            answer(middle.below[place], range(number), build_answer(middle, relay, "yes"))
            middle.bring(place)
            middle.tells(place, relay)
        run_tellers(middle.world, middle.tellers, 1200, "teller.close")
        middle.below[2].decide({"kind": "part", "parent": middle.id})
        middle.bring(2)
        middle.count(relay)
        top.bring(0)
        top.tells(0, ballot)
        top.count(ballot)
        outcomes.append(top.came_of(ballot)["kind"])
    assert outcomes == ["in-force", "returned"]


def test_a_delegates_answer_in_the_middle_tier_does_not_end_the_lead_of_its_relay():
    middle = federate(found_commune("Cedar", 7))
    top = federate(middle, name="Region")
    _, text = top.adopt()
    ballot = top.ask(text)
    relay = middle.ask(text, effect={"kind": "instruct", "parent": top.id, "ballot": ballot})
    assert hear_answers(middle, relay, [3]) == "lead"
    answer(middle, [0], build_answer(top, ballot, "no"))
    top.bring(0)
    top.tells(0, ballot)
    top.count(ballot)
    assert top.came_of(ballot)["kind"] == "in-force"
