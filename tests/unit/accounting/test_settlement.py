"""Tests: shared costs are settled to the last cent."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from folkmoot.features.accounts.bill_splitting import split_bill
from folkmoot.features.accounts.settlement import (
    Debts,
    Transfer,
    compute_debts,
    list_fewest_payments,
    merge_household_debts,
    settle_balances,
    sum_balances,
)

PEOPLE = st.sampled_from("abcdefgh")
BILLS = st.lists(st.tuples(PEOPLE, st.integers(1, 100_000), st.sets(PEOPLE, min_size=1)), max_size=20)
ANA, BEN, CEM, DIA = b"Ana", b"Ben", b"Cem", b"Dia"


def list_transfers(bills: list[tuple[str, int, set[str]]]) -> list[Transfer]:
    """Return the transfers that these bills amount to: from each payer to everyone who shared the cost.

    bills: the payer, the amount, and the people who share it.
    """
    return [
        Transfer(payer.encode(), who.encode(), part)
        for payer, amount, sharers in bills
        for who, part in split_bill(amount, payer, sharers).items()
        if who != payer and part
    ]


@given(st.integers(0, 10**12), PEOPLE, st.sets(PEOPLE, min_size=1))
def test_parts_add_up_to_the_bill_and_differ_by_one_cent_at_most(amount: int, payer: str, people: set[str]) -> None:
    shares = split_bill(amount, payer, people)
    assert (shares.keys(), sum(shares.values())) == (people, amount)
    assert max(shares.values()) - min(shares.values()) <= 1
    assert shares.get(payer, max(shares.values())) == max(shares.values()), "the odd cent is theirs first who paid"


@given(BILLS)
def test_few_payments_settle_all_balances(bills: list[tuple[str, int, set[str]]]) -> None:
    transfers = list_transfers(bills)
    payments = settle_balances(sum_balances(transfers))
    assert len(payments) <= max(0, sum(map(bool, sum_balances(transfers).values())) - 1)
    assert not {one.who for one in payments} & {one.whom for one in payments}
    assert all(one.amount > 0 for one in payments)
    assert not any(sum_balances([*transfers, *payments]).values())
    assert sorted(list_fewest_payments(compute_debts(transfers))) == sorted(payments)
    assert compute_debts([*transfers, *payments]) == compute_debts(transfers, payments, payments) == ({}, {})


@given(BILLS, BILLS, BILLS)
def test_debts_add_up_and_name_no_new_people(
    before: list[tuple[str, int, set[str]]],
    late: list[tuple[str, int, set[str]]],
    after: list[tuple[str, int, set[str]]],
) -> None:
    first, unknown, then = list_transfers(before), list_transfers(late), list_transfers(after)
    fixed = settle_balances(sum_balances(first))
    for debts, transfers in (
        (compute_debts(first), first),
        (compute_debts([*first, *unknown], fixed, then), [*first, *unknown, *then]),
    ):
        repayments = [Transfer(who, whom, amount) for group in debts for (who, whom), amount in group.items()]
        assert not any(sum_balances([*transfers, *repayments]).values()), "whoever gives back what they owe is even"
        assert not any(sum_balances([*transfers, *list_fewest_payments(debts)]).values()), (
            "so is everybody after few payments"
        )
    for debts, transfers in ((compute_debts(first), first), (compute_debts(first, fixed, then), then)):
        assert {frozenset(pair) for pair in debts.pairs} <= {frozenset(one[:2]) for one in transfers}


def test_uneven_bill_is_split_and_settled_to_the_cent() -> None:
    """A bill that cannot be divided evenly is split to the cent, and two payments settle it."""
    assert split_bill(1000, "Cem", {"Ana", "Ben", "Cem"}) == {"Cem": 334, "Ana": 333, "Ben": 333}
    assert settle_balances({ANA: 666, BEN: -333, CEM: -333}) == [Transfer(BEN, ANA, 333), Transfer(CEM, ANA, 333)]
    with pytest.raises(ValueError, match="differ"):
        settle_balances({ANA: 1})


def test_equal_debts_and_credits_are_matched() -> None:
    assert settle_balances({ANA: 500, BEN: -300, CEM: 300, DIA: -500}) == [
        Transfer(BEN, CEM, 300),
        Transfer(DIA, ANA, 500),
    ]


def test_circular_debts_cancel_out() -> None:
    circle = [Transfer(ANA, BEN, 10), Transfer(BEN, CEM, 10), Transfer(CEM, ANA, 10)]
    assert compute_debts(circle[:2]).pairs == {(BEN, ANA): 10, (CEM, BEN): 10}
    assert compute_debts(circle).pairs == {}


def test_payments_that_were_fixed_stay_as_they_are() -> None:
    transfers, fixed = [Transfer(ANA, BEN, 10), Transfer(BEN, CEM, 10)], [Transfer(CEM, ANA, 10)]
    assert compute_debts(transfers, fixed) == ({}, {(CEM, ANA): 10})
    assert compute_debts(transfers, fixed, [Transfer(CEM, ANA, 4), Transfer(CEM, ANA, 3, is_bill_share=True)]) == (
        {(ANA, CEM): 3},
        {(CEM, ANA): 6},
    )
    assert compute_debts(transfers, fixed, [Transfer(CEM, ANA, 12)]) == ({(ANA, CEM): 2}, {})


def test_a_payment_of_exactly_another_debt_settles_that_debt() -> None:
    """Ana owes Ben two amounts: one from a saved list of payments, and one from a later bill. She pays back exactly one
    of them. This settles that debt and not the other, whichever is larger.
    """
    for fixed, other in ((20, 10), (10, 20), (10, 10)):
        before, since = [Transfer(ANA, BEN, fixed)], Transfer(ANA, BEN, other, is_bill_share=True)
        kept, back = [Transfer(BEN, ANA, fixed)], Transfer(BEN, ANA, other)
        assert compute_debts(before, kept, [since, back._replace(is_unassigned=True)]) == ({}, {(BEN, ANA): fixed})
        named = compute_debts(before, kept, [since, Transfer(BEN, ANA, fixed)])
        assert named == ({(BEN, ANA): other}, {})


def test_fewest_payments_keep_the_fixed_payments() -> None:
    assert list_fewest_payments(Debts({(ANA, DIA): 5}, {(BEN, CEM): 10})) == [
        Transfer(BEN, CEM, 10),
        Transfer(ANA, DIA, 5),
    ]
    assert list_fewest_payments(Debts({(BEN, CEM): 5}, {(BEN, CEM): 10})) == [Transfer(BEN, CEM, 15)]
    assert list_fewest_payments(Debts({(CEM, BEN): 4}, {(BEN, CEM): 10})) == [Transfer(BEN, CEM, 6)]
    assert list_fewest_payments(Debts({(CEM, BEN): 10}, {(BEN, CEM): 10})) == []


def test_households_owe_what_their_people_owe_together() -> None:
    debts = Debts({(ANA, CEM): 10, (CEM, BEN): 4, (ANA, BEN): 7, (DIA, CEM): 1}, {(BEN, CEM): 3, (CEM, ANA): 20})
    household, cem, dia = frozenset({ANA, BEN}), frozenset({CEM}), frozenset({DIA})
    assert merge_household_debts(debts, [household]) == {(cem, household): 11, (dia, cem): 1}
    assert merge_household_debts(debts, [household, frozenset({CEM, DIA})]) == {(frozenset({CEM, DIA}), household): 11}


def test_a_departed_members_debts_stay_between_the_two_people() -> None:
    """After someone has left the council, their debts are settled only with the people concerned.

    Otherwise the remaining members would wait for money that someone who has left should have paid.
    """
    debts = Debts({(ANA, BEN): 50, (DIA, ANA): 50, (BEN, DIA): 10}, {})
    assert Transfer(DIA, BEN, 40) in list_fewest_payments(debts)
    assert sorted(list_fewest_payments(debts, {DIA})) == [
        Transfer(ANA, BEN, 50),
        Transfer(BEN, DIA, 10),
        Transfer(DIA, ANA, 50),
    ]
