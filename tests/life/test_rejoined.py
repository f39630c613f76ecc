"""Tests with simulated members who leave and rejoin with the same recovery words: earlier agreements are kept."""

from folkmoot.features.money.debts_queries import list_debts
from folkmoot.views.queries.ballots.ballot_results import build_ballot_result
from tests.life.commune import Commune
from tests.life.stories import commune_after

PAID = "Ada pay; Ben yes 1; Cyd pay; Dov yes 3; Ben keep_even"
"""The steps of simulated people after which Ben owes Ada €12, and Dov owes Cyd €12. Ben then saves the suggested
payments: Ben pays Cyd, and Dov pays Ada.
"""
RULES = "folkmoot/5"
"""The suggested payments depend on the members' ids, and these on the charter."""
BACK = "Dov leave; Eve invite; Ada agree {0}; Cyd agree {0}; Ben agree {0}"
ELECTED = "Ada ask_whom; Ada vote 1 1; Ben vote 1 1; Cyd vote 1 1; Dov vote 1 1; Ada a_day - 2"
"""The steps of simulated people in which everyone votes for Ben as treasurer."""


def list_named_debts(c: Commune) -> set[tuple[str, str, int]]:
    return {(c.called(who), c.called(whom), amount) for who, whom, _, amount in list_debts(c.council)}


def test_saved_payments_stay_when_a_member_rejoins() -> None:
    before = list_named_debts(commune_after(PAID, 5, rules=RULES))
    assert before == {("Ben", "Cyd", 1200), ("Dov", "Ada", 1200)}
    assert list_named_debts(commune_after(f"{PAID}; {BACK.format(7)}", 5, rules=RULES)) == before


def test_a_settled_debt_does_not_return_when_another_member_rejoins() -> None:
    paid = f"{PAID}; Ben repay; Cyd yes 6"
    assert list_named_debts(commune_after(paid, 5, rules=RULES)) == {("Dov", "Ada", 1200)}
    assert list_named_debts(commune_after(f"{paid}; {BACK.format(9)}", 5, rules=RULES)) == {("Dov", "Ada", 1200)}


def test_an_election_says_that_the_elected_member_left_and_rejoined() -> None:
    c = commune_after(f"{ELECTED}; Ben leave; Ada invite; Ada agree 8; Cyd agree 8")
    assert "Ben" in c.here()
    answer = build_ballot_result(c.shelf, c.council, c.council.ballot_box.ballots[c.made[1]])
    assert answer is not None
    assert "Ben left and rejoined, and has to be elected again" in answer.words


def test_an_election_says_that_the_elected_member_left() -> None:
    c = commune_after(f"{ELECTED}; Ben leave")
    answer = build_ballot_result(c.shelf, c.council, c.council.ballot_box.ballots[c.made[1]])
    assert answer is not None
    assert "Ben is no longer a member" in answer.words
