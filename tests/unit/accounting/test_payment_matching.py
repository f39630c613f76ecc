import pytest

from folkmoot.features.accounts.payment_matching import BankEntry, CounterAccount, MatchedPayment, match_payments
from folkmoot.formats.file_formats.accounts.bank_file import mark_payments
from folkmoot.formats.file_formats.accounts.bank_statement import Payment
from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words
from tests.support.harness.step_counter import count_instructions
from tests.support.harness.table_tests import for_each_row

FLAT, ATTIC, HOUSE = (
    CounterAccount("home", b"flat 07"),
    CounterAccount("home", b"flat 07 attic"),
    CounterAccount("ours", b"house", "insurance"),
)
FINN, BILL = CounterAccount("member", b"f" * 32), CounterAccount("member", b"b" * 32)
ACCOUNTS = {"flat 07": FLAT, "flat 07 attic": ATTIC, "finn": FINN, "bill": BILL, "3": CounterAccount("home", b"3")}


def match_one(payment: Payment, *entries: BankEntry) -> MatchedPayment:
    (matched,) = match_payments(
        [(payment, b"1")],
        {"sure insurance": HOUSE, "finn air": HOUSE, "n novak": FLAT, "credit": FLAT},
        ACCOUNTS,
        entries,
    )
    return matched


def make_payment(amount: int, who: str, text: str = "", day: str = "2027-05-03") -> Payment:
    return Payment(day, "EUR", amount, who, text)


@pytest.mark.parametrize(
    ("payment", "guess"),
    [
        (make_payment(12000, "Finn Rail", "refund"), FINN),
        (make_payment(-3090, "Waterworks", "water bill April"), BILL),
        (make_payment(-1290, "DIY", "3 lamps"), CounterAccount("home", b"3")),
        (make_payment(5000, "Somebody", "May, Flat 07"), FLAT),
        (make_payment(5000, "Flat 07 (attic)"), ATTIC),
        (make_payment(5000, "Somebody", "flat 071"), None),
    ],
)
def test_a_name_in_a_payment_is_only_suggested(payment: Payment, guess: CounterAccount | None) -> None:
    assert (match_one(payment).side, match_one(payment).guess) == (None, guess)


def test_known_payer_is_matched_to_the_same_account_as_before() -> None:
    assert match_one(make_payment(-9600, "SURE Insurance")).side == HOUSE
    assert match_one(make_payment(5000, "N. Novák", "flat 07, May")).side == FLAT
    assert match_one(make_payment(8000, "Finn Air", "refund")).side == HOUSE, "whatever a member is called"
    assert match_one(make_payment(5000, "N. Novák", "for flat 07 attic")) == MatchedPayment(
        make_payment(5000, "N. Novák", "for flat 07 attic"), b"1", guess=ATTIC
    ), "once for somebody else"


def test_names_that_differ_in_their_vowels_are_two_payers() -> None:
    for known, other in (("नीना", "नाना"), ("สุดา", "สีดา"), ("மீனா", "மோனா"), ("か", "が")):
        payments = [(make_payment(5000, who), b"1") for who in (known, other)]
        matches = match_payments(payments, {normalize_words(known): FLAT}, {}, [])
        assert [one.side for one in matches] == [FLAT, None], known


def test_payment_marks_stay_stable_across_releases() -> None:
    """A mark identifies a payment from a bank's file. Existing accounts contain these marks.

    If the mark of a payment changed, the payment would be imported again.
    """
    payments = [
        make_payment(5000, "नीना शर्मा", "मई"),
        make_payment(5000, "Zoë Ôz", "flat 07, May"),
        make_payment(5000, "สุดา"),
    ]
    assert [mark.hex()[:16] for _, mark in mark_payments(payments)] == [
        "11998f00b4dc50a6",
        "157c090265a46b86",
        "5ad00d193366efc6",
    ]


def test_generic_word_for_incoming_payments_is_not_matched_as_a_payer() -> None:
    assert match_one(make_payment(41000, "CREDIT", "O. OHM")).side is None


def test_an_entry_recorded_by_hand_is_not_recorded_again() -> None:
    near, nearer, far = (
        BankEntry(name, day, "EUR", 5000)
        for name, day in (("a", "2027-04-30"), ("b", "2027-05-04"), ("c", "2027-05-20"))
    )
    assert match_one(make_payment(5000, "Somebody"), near, nearer, far).entry == "b"
    assert match_one(make_payment(-5000, "Somebody"), near, nearer).entry is None
    two = match_payments([(make_payment(5000, "x"), bytes([one])) for one in range(3)], {}, {}, [near, nearer, far])
    assert [one.entry for one in two] == ["b", "a", None]


def test_same_month_in_another_format_is_not_recorded_again() -> None:
    """In the bank's two files, the day and the amount of a payment are the same; names are written differently."""
    rent, tools = (
        BankEntry("a", "2027-05-03", "EUR", 5000, "N. Novák"),
        BankEntry("b", "2027-05-03", "EUR", 5000, "Otto Ohm"),
    )
    other = [
        (make_payment(5000, "OHM OTTO"), b"1"),
        (make_payment(5000, "Cleo"), b"2"),
        (make_payment(5000, "NOVAK N"), b"3"),
    ]
    assert [one.entry for one in match_payments(other, {}, {}, [rent, tools])] == ["b", None, "a"]
    assert match_one(make_payment(5000, "N. Novák", day="2027-05-04"), rent).entry is None, "the next day it is another"


def test_named_household_that_paid_its_exact_charge_is_matched() -> None:
    def match_rent(amount: int, text: str) -> MatchedPayment:
        (one,) = match_payments(
            [(make_payment(amount, "N. Novak", text), b"1")], {}, ACCOUNTS, [], {}, {"flat 07": 5000}
        )
        return one

    assert match_rent(5000, "flat 07 May").side == FLAT
    assert (match_rent(6000, "flat 07 May").side, match_rent(6000, "flat 07 May").guess) == (None, FLAT)
    assert match_rent(-5000, "repair in flat 07").side is None


@for_each_row(
    "name, who, text, is_clear",
    [
        ["4", "P. Quist", "workshop for 4 evenings", False],
        ["4", "P. Quist", "invoice of 4.11.2027", False],
        ["4", "Studio 4", "hall hire", False],
        ["2 1", "P. Quist", "party on 2.1.2027", False],
        ["a", "P. Quist", "for a ladder", False],
        ["4 b", "P. Quist", "seat 4 B", False],
        ["garden", "P. Quist", "garden party", False],
        ["4", "P. Quist", "4", True],
        ["4", "P. Quist", "Whg. Nr. 4, Mai", True],
        ["a", "P. Quist", "May, flat A", True],
        ["quist", "P. Quist", "May", True],
        ["4 left", "P. Quist", "May, 4 left", True],
    ],
)
def test_a_short_name_of_a_household_has_to_be_clear(name: str, who: str, text: str, is_clear: bool) -> None:
    home = CounterAccount("home", name.encode())
    (match,) = match_payments([(make_payment(5000, who, text), b"1")], {}, {name: home}, [], {}, {name: 5000})
    assert (match.side, match.guess) == ((home, None) if is_clear else (None, home))


def test_sum_and_its_payments_are_recorded_once() -> None:
    """Banks export a statement with the day's sum, and a second file with the single payments. Only one is recorded."""
    parts = [(make_payment(5000, "N. Novak"), b"1"), (make_payment(6050, "O. Otto"), b"2")]
    whole = BankEntry("sum", "2027-05-03", "EUR", 11050, "Collective credit")
    assert [one.entry for one in match_payments(parts, {}, {}, [whole], {b"1": 11050, b"2": 11050})] == ["sum", "sum"]
    assert [one.entry for one in match_payments(parts, {}, {}, [whole])] == [None, None]
    entries = [BankEntry(name, "2027-05-03", "EUR", amount, "x") for name, amount in (("a", 5000), ("b", 6050))]
    assert [one.entry for one in match_payments([(make_payment(11050, "Sum"), b"3")], {}, {}, entries)] == ["a"]
    assert [one.entry for one in match_payments([(make_payment(11051, "Sum"), b"3")], {}, {}, entries)] == [None]


@pytest.mark.parametrize(("amount", "who"), [(5000, ""), (5000, "Al"), (5000, "Bo"), (7, "Bo")])
def test_matching_takes_linear_work(amount: int, who: str) -> None:
    def count_steps(size: int) -> int:
        lines = [(make_payment(5000, "Al", "flat"), bytes([number])) for number in range(size)]
        entries = [BankEntry(str(number), "2027-05-03", "EUR", amount, who) for number in range(size)]
        accounts = {f"flat {number}": FLAT for number in range(size)}
        with count_instructions() as counter:
            match_payments(lines, {}, accounts, entries)
        return counter.steps

    count_steps(1)  # Fill any caches.
    assert count_steps(40) < 5 * count_steps(10)
