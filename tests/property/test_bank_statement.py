"""Property tests: a bank's table in any layout is read correctly, unless the program asks the user a
question about it.
"""

from datetime import date, timedelta
from random import Random

import pytest
from hypothesis import given
from hypothesis import strategies as st

from folkmoot.formats.file_formats.accounts.bank_file import mark_payments, read_bank_file
from folkmoot_protocol.errors import Malformed

AMOUNTS = (31000, 31000, 41000, 27550, 5000, 10000, -300, -999, -5000, -8890, -10000, -20925)
"""Amounts of payments, in cents. Many are equal or round, as contributions are, so that sums often agree by chance."""
SIGNS = (("D", "K"), ("S", "H"), ("X", "Y"), ("1", "2"), ("out", "in"))


def build_statement(rng: Random) -> tuple[str, list[tuple[str, int]]]:
    """Return a bank statement in a random layout, and the day and amount of each payment in it."""
    kind, balance_column = (
        rng.choice(["signed", "apart", "word", "card", "behind", "sided"]),
        rng.choice(["after", "before", "none"]),
    )
    day, balance, rows, expected = (
        date(2026, rng.randint(1, 12), rng.randint(1, 28)),
        rng.choice([0, 100000, 123456]),
        [],
        [],
    )
    date_format, signs, fees = (
        rng.choice(["%Y-%m-%d", "%d.%m.%Y", "%d/%m/%Y", "%m/%d/%Y"]),
        rng.choice(SIGNS),
        rng.random() < 0.2,
    )
    sided, frame = rng.choice(["DR", ""]), rng.random()
    for _ in range(rng.choice([1, 2, 3, 4, 6, 12])):
        day += timedelta(rng.choice([0, 0, 1, 2, 9]))
        amount, fee = rng.choice(AMOUNTS), rng.choice([0, 0, 50]) if fees else 0
        if kind == "card" and sum(one > 0 for _, one in expected) * 2 >= len(expected):
            amount = -abs(amount)  # cards have more purchases than refunds
        size = f"{abs(amount) / 100:.2f}"
        cells = {
            "signed": [f"{amount / 100:.2f}"],
            "card": [f"{-amount / 100:.2f}"],
            "apart": [size, ""] if amount > 0 else ["", size],
            "word": [size, signs[amount > 0]],
            "behind": [f"{size}{'' if amount > 0 else '-'}"],
            "sided": [f"{size} {'CR' if amount > 0 else sided}".strip()],
        }[kind]
        before, balance = balance, balance + amount - fee
        sums = {"after": [balance], "before": [before], "none": []}[balance_column]
        rows.append(
            [
                day.strftime(date_format),
                "Anna",
                *cells,
                *([f"{fee / 100:.2f}"] if fees else []),
                *(f"{one / 100:.2f}" for one in sums),
            ]
        )
        expected.append((day.isoformat(), amount - fee))
    if rng.random() < 0.5:
        rows, expected = rows[::-1], expected[::-1]
    heads = {"apart": ["Money in", "Money out"], "word": ["Amount", "Way"]}.get(kind, ["Amount"])
    names = [
        "Date",
        "Who",
        *heads,
        *(["Fee"] if fees else []),
        *({"after": ["Balance"], "before": ["Was"], "none": []}[balance_column]),
    ]
    known = rng.random()
    header = [names] if known < 0.6 else [[f"c{one}" for one in range(len(names))]] if known < 0.8 else []
    title = [["Our account", "DE12 3456 7890 1234 5678 90"], []] if frame < 0.3 else []
    total = [["", "Total", f"{sum(amount for _, amount in expected) / 100:.2f}"]] if 0.2 < frame < 0.5 else []
    return "\n".join(",".join(row) for row in [*title, *header, *rows, *total]), expected


@given(st.integers(0, 2**32))
def test_a_table_is_read_correctly_or_its_meaning_is_asked_for(seed: int) -> None:
    text, expected = build_statement(Random(seed))
    try:
        statement = read_bank_file(text.encode(), "EUR", now=date(2027, 12, 31))
    except Malformed:
        return
    assert statement.choices or [(one.day, one.amount) for one in statement.payments] == expected, text
    if not statement.choices:
        assert not any((statement.notices.gaps, statement.notices.rows_without_amount, statement.missing)), text


PAYMENTS = st.lists(
    st.tuples(st.sampled_from(["Anna", "Ben"]), st.sampled_from(["50.00", "-9.99"]), st.sampled_from(["Verified", ""])),
    min_size=1,
    max_size=6,
)


@given(PAYMENTS)
def test_a_status_is_never_the_payer_and_recorded_lines_keep_their_hashes(rows: list[tuple[str, str, str]]) -> None:
    text = "Date,Name,Amount,Counterparty Status\n" + "".join(f"2026-05-14,{','.join(row)}\n" for row in rows)
    payments = read_bank_file(text.encode(), "EUR").payments
    assert all(one.who == name for one, (name, _, status) in zip(payments, rows, strict=True) if status)
    # Under this heading, the column is read as version 0.5.0 read the statuses.
    misread = read_bank_file(text.replace(" Status", "").encode(), "EUR").payments
    recorded = [mark for _, mark in mark_payments(misread)]
    assert [mark for _, mark in mark_payments(payments, recorded)] == recorded
    assert len({mark for _, mark in mark_payments(payments)}) == len(rows)


@given(st.lists(st.sampled_from(["IN", "OUT", "NEUTRAL"]), min_size=1, max_size=8))
def test_money_that_stays_in_the_account_is_never_offered_as_a_payment(directions: list[str]) -> None:
    rows = [f"2026-05-{13 + day},{word},Anna,{day + 1}.50\n" for day, word in enumerate(["OUT", *directions])]
    data = "".join(["Date,Direction,Name,Amount\n", *rows]).encode()
    if "NEUTRAL" in directions:
        with pytest.raises(Malformed, match="NEUTRAL"):
            read_bank_file(data, "EUR")
    else:
        statement = read_bank_file(data, "EUR")
        readings = [[one.amount > 0 for one in reading.payments] for reading in statement.choices or [statement]]
        assert [False, *(word == "IN" for word in directions)] in readings
