"""A few friends, with one teller of four, get only their share of a commune's vote under `folkmoot/10`."""

from fractions import Fraction

import msgspec
import pytest

from node.formats.parsing.pledges import build_pledge_question
from protocol.council.teller_tasks.recounts import is_tally_due
from protocol.light_client.tally import MAX_TALLIES
from tests.attacks.councils import copy_council, leave, new_tellers
from tests.support.councils.real_charters import DAY, HOUR, PLAIN
from tests.support.councils.small_councils import Teller
from tests.support.federations.federations import decide
from tests.support.federations.tallies import TALLY_RULES, Tree, found_commune, found_federation
from tests.vectors.council_histories import cast_in_ballot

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


def test_invented_questions_do_not_push_a_tally_out_of_the_records():
    tree, mill, ballot = ask()
    tree.cast(mill, [3])
    answer_all(mill, ballot, HONEST, 3)
    tree.close()
    for number in range(MAX_TALLIES):
        invented = bytes([number]) * 32
        for friend, choice in zip(mill.people, FRIENDS, strict=False):
            mill.world.move(friend, mill.build_answer(invented, choice))
        mill.recount(invented, teller=LIAR)
    mill.world.epoch()
    assert (tree.top.id, ballot) in mill.council.head.tallies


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
