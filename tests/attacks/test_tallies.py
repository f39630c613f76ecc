"""A few friends, with one teller of four, get only their share of a commune's vote under `folkmoot/10`."""

from fractions import Fraction

import msgspec
import pytest

from folkmoot.formats.parsing.pledges import build_pledge_question
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.teller_tasks.ballot_queues import MAX_MEMBER_BALLOTS
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.council.teller_tasks.recounts import is_tally_due
from tests.attacks.councils import copy_council, leave, new_tellers
from tests.support.councils.real_charters import DAY, HOUR, PLAIN, EarlyWitness
from tests.support.councils.small_councils import Teller
from tests.support.federations.federations import decide
from tests.support.federations.tallies import DELEGATE, TALLY_RULES, Tree, found_commune, found_federation
from tests.vectors.council_histories import cast_in_ballot, run_tellers

pytestmark = pytest.mark.versions(TALLY_RULES)

ROOFERS = {"rule": "approval/1", "options": ["Adler", "Birk", "Cato", "Dorn"]}
HONEST = [[0], [1], [0, 1]]
FRIENDS = [[3], [2, 3], [1, 3]]
LIAR = 3


def ask(question=ROOFERS, tellers=4):
    top = found_federation("Valley")
    mill = found_commune("Mill", top, 8, tellers=tellers)
    tree = Tree(top)
    return tree, mill, tree.ask(question)


def answer_all(mill, ballot, choices, first):
    for place, choice in enumerate(choices, first):
        mill.answer(place, ballot, choice)


def count(tree, mill):
    tree.count()
    return tree.find_shares(mill)


def test_an_early_count_does_not_stand_because_the_other_tellers_slept_until_the_closing_time():
    tree, mill, ballot = ask()
    answer_all(mill, ballot, FRIENDS, 0)
    tree.go_to(tree.closing + HOUR)  # All that follows only reaches the honest tellers when these wake up.
    mill.recount(ballot, teller=LIAR)
    answer_all(mill, ballot, HONEST, 3)
    assert len(count(tree, mill)) == 6


def test_a_request_on_an_old_past_completes_a_tally_of_all_answers():
    _, mill, ballot = ask()
    answer_all(mill, ballot, FRIENDS, 0)
    past = tuple(mill.council.heads())
    answer_all(mill, ballot, HONEST, 3)
    lie = mill.recount(ballot, teller=LIAR, deps=past)
    mill.recount(ballot)
    assert mill.council.compose([lie]) is None
    mill.world.epoch()
    assert [entry["of"] for entry in mill.list_entries()] == [6]


def test_one_teller_cannot_have_the_tally_counted_again_without_someone_who_left():
    tree, mill, ballot = ask()
    answer_all(mill, ballot, HONEST + FRIENDS, 1)
    tree.close()
    leave(mill.world, mill.people[1])
    mill.recount(ballot, teller=LIAR)
    mill.recount(ballot, teller=LIAR)
    assert len(count(tree, mill)) == 6
    assert len(mill.list_entries()) == 1


@pytest.mark.parametrize(("tellers", "first", "later"), [(3, [0], [1]), (4, [0, 1], [2, LIAR])])
def test_tellers_that_have_not_seen_the_tally_cause_no_second_one(tellers, first, later):
    tree, mill, ballot = ask(tellers=tellers)
    answer_all(mill, ballot, HONEST, 1)
    tree.go_to(tree.closing)
    past = tuple(mill.council.heads())
    for teller in first:
        assert is_tally_due(mill.council, tree.top.id, ballot, mill.world.tellers[teller].key)
        mill.recount(ballot, teller=teller)
    mill.world.epoch()
    late = mill.world.move(mill.people[4], mill.build_answer(ballot, [2]), deps=past)
    for teller in later:
        mill.recount(ballot, teller=teller, deps=(late,))
    mill.world.epoch()
    assert [entry["of"] for entry in mill.list_entries()] == [3]


def test_a_request_outlasts_epochs_but_not_its_teller():
    tree, mill, ballot = ask()
    halls = mill.world.tellers
    answer_all(mill, ballot, HONEST, 1)
    mill.recount(ballot, teller=LIAR)
    decide(mill.world, mill.people, new_tellers(mill.council, *halls[:3], Teller("barn"), profile="4").data())
    mill.recount(ballot)
    mill.answer(4, ballot, [2])
    assert not mill.council.coming().tallies
    assert [is_tally_due(mill.council, tree.top.id, ballot, hall.key) for hall in halls[:2]] == [False, True]
    decide(mill.world, mill.people, new_tellers(mill.council, halls[0]).data())
    assert is_tally_due(mill.council, tree.top.id, ballot, halls[0].key)
    assert len(count(tree, mill)) == 4
    assert copy_council(mill.world).digest() == mill.council.digest()


def test_one_teller_cannot_fill_the_records_with_invented_questions():
    _, mill, _ = ask()
    answer_all(mill, bytes(32), FRIENDS, 0)
    mill.recount(bytes(32), teller=LIAR)
    assert not mill.council.coming().tallies


def test_one_delegates_votes_do_not_push_a_tally_out_of_the_records():
    top = found_federation("Valley")
    found_commune("Barn", top, 1)
    mill = found_commune("Mill", top, 8)
    tree = Tree(top)
    ballot = tree.ask(ROOFERS)
    answer_all(mill, ballot, HONEST, 3)
    body = {"title": 0, "epoch": top.council.head.digest, "question": ROOFERS, "deadline": tree.now + 7 * DAY + HOUR}
    for _ in range(MAX_MEMBER_BALLOTS):
        junk = top.world.say(mill.people[0], "ballot.open", body, texts=("?",), device=DELEGATE)
        for friend, choice in zip(mill.people, FRIENDS, strict=False):
            mill.world.move(friend, mill.build_answer(junk, choice))
    run_tellers(top.world, tree.tasks, 60)
    tree.close()
    tree.go_to(tree.closing + 2 * HOUR)
    tree.work()
    tree.work()
    assert len(mill.list_entries()) == MAX_MEMBER_BALLOTS + 1
    assert (top.id, ballot) in top.council.head.seats[mill.seat].tallies


def test_one_teller_cannot_tally_pledges_which_the_others_would_never_count_again():
    pledges = msgspec.to_builtins(build_pledge_question([("", 900)], 1, secret=False))
    tree, mill, ballot = ask({key: value for key, value in pledges.items() if value})
    size = len(pledges["options"])
    tree.cast(mill, [10] * size)
    answer_all(mill, ballot, [[amount] * size for amount in (700, 800, 900)], 5)
    mill.recount(ballot, teller=LIAR)
    answer_all(mill, ballot, [[amount] * size for amount in (0, 10, 20, 30, 40)], 0)
    assert count(tree, mill) == [(1, [10] * size)]


@pytest.mark.parametrize("choice", ["abstain", []])
def test_voting_against_an_abstention_does_not_make_the_commune_abstain(choice):
    tree, mill, ballot = ask(tellers=1)
    world = mill.world
    body = {"title": 0, "epoch": mill.council.head.digest, "question": PLAIN, "deadline": world.clock + 2 * DAY}
    home = world.say(mill.people[0], "ballot.open", body | {"effect": mill.build_answer(ballot, choice)}, texts=("?",))
    for person in mill.people[1:]:
        cast_in_ballot(world, home, person, "no")
    answer_all(mill, ballot, HONEST, 1)
    assert count(tree, mill) == [(Fraction(1, 3), one) for one in HONEST]


@pytest.mark.parametrize("by_ballot", [False, True])
def test_a_majority_of_a_middle_tiers_delegates_ends_no_ones_part(by_ballot):
    top = found_federation("Top")
    found_commune("Mill", top, 1)
    north = found_federation("North", top)
    barn, *silent = [found_commune(f"Barn {number}", north, 7 if number == 0 else 1) for number in range(4)]
    tree = Tree(top)
    ballot = tree.ask(ROOFERS)
    answer_all(barn, ballot, HONEST, 1)
    for commune, choice in zip(silent, ([2], [3], [3]), strict=True):
        commune.answer_above(ballot, choice)
    if by_ballot:
        world = north.world
        body = {"title": 0, "epoch": north.council.head.digest, "question": PLAIN, "deadline": world.clock + 4 * DAY}
        body["effect"] = north.build_answer(ballot, [3])
        home = world.say(barn.people[0], "ballot.open", body, texts=("?",), device=DELEGATE)
        for commune in (barn, *silent[1:]):
            vote = {"ballot": home, "revision": 0, "choice": "yes"}
            world.say(commune.people[0], "ballot.cast", vote, (home,), device=DELEGATE)
        run_tellers(world, [TellerTasks(north.council, world.teller.seed, EarlyWitness())], 5 * 86_400)
        assert north.list_entries("instruct")
    else:
        barn.answer_above(ballot, [3])
    shares = {encode(choice): 12 * share for share, choice in count(tree, north)}
    assert shares == {encode([0]): 1, encode([1]): 1, encode([0, 1]): 1, encode([2]): 3, encode([3]): 6}
