"""List all ways to read a table of payments, and find those that its own balances prove.

Most banks state the balance after each payment, or the opening and closing balance around the table. Columns, signs and
dates are right if each balance follows from the one before. Headings alone are only a guess.
"""

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from itertools import pairwise
from typing import Final, NamedTuple

from node.accounting.importers.bank_headings import COLUMN_HEADINGS, INCOMING_WORDS, NON_PAYMENT_WORDS, OUTGOING_WORDS
from node.accounting.importers.payment_grid import PaymentGrid
from node.spreadsheets.word_matching import normalize_words
from protocol.council.accounting.units import is_money

_MIN_DIGITS: Final = 4
"""The number of matching digits that cannot be a coincidence. A column with the heading of a balance counts as two."""
_MIN_BALANCE_FIT: Final = 0.7
_ACCOUNT_OR_CURRENCY: Final = re.compile(r"[A-Z]{3}|[A-Z]{2}\d\d[\dA-Z ]{9,}|[\dX*-]{6,}")
"""A currency, or an account number."""
_MAX_EDGE_ROWS: Final = 4
"""The highest number of rows at the end that can be balances and totals."""


class AmountLayout(NamedTuple):
    """The columns of a bank's table that have the amounts of payments, and how their signs are meant.

    amount: the column of the amounts, or of the incoming ones if outgoing ones are separate.
    outgoing: the column of the outgoing amounts, if separate.
    is_inverted: whether incoming amounts are negative; with two columns, whether a minus is ignored.
    sign, plus: the column that shows the direction, and its value for incoming amounts.
    fee: the column of fees, which are deducted too.
    is_in_cents: whether amounts are in the smallest part of the unit.
    """

    amount: int
    outgoing: int | None = None
    is_inverted: bool = False
    sign: int | None = None
    plus: str = ""
    fee: int | None = None
    is_in_cents: bool = False


class Proof(NamedTuple):
    """A layout of a bank's table that is confirmed because its amounts add up to the balances in the table.

    rows: the indexes of the rows with payments.
    values: the amount of each, negative if outgoing.
    closing: the balance after the last payment.
    pending: the number of rows without a balance.
    is_weak: whether the match may be a coincidence, or leaves some rows unexplained. The layout is then only suggested
        to the user as the first choice.
    """

    layout: AmountLayout
    rows: tuple[int, ...]
    values: tuple[int, ...]
    closing: int
    pending: int = 0
    is_weak: bool = False


def compute_amounts(grid: PaymentGrid, way: AmountLayout) -> list[int]:
    """Return the amount of each payment in a table, negative if outgoing.

    way: the columns that have the amounts.
    """
    amounts = grid.figures[way.amount]
    if way.outgoing is not None:
        both = zip(_remove_signs(amounts), _remove_signs(grid.figures[way.outgoing]), strict=True)
        found = [abs(came) - abs(went) if way.is_inverted else came - went for came, went in both]
    elif way.sign is not None:
        signs = grid.signs[way.sign]
        found = [one if sign == way.plus else -one for one, sign in zip(amounts, signs, strict=True)]
    else:
        found = [-one for one in amounts] if way.is_inverted else list(amounts)
    if way.is_in_cents:
        found = [one // 100 for one in found]
    if way.fee is None:
        return found
    fees = grid.figures[way.fee]
    cost = 1 if min(fees) < 0 else -1  # some write it with a minus
    return [one + cost * fee for one, fee in zip(found, fees, strict=True)]


def _remove_signs(amounts: Sequence[int]) -> Sequence[int]:
    """Return amounts without a minus, if all of them have one.

    Some banks write a minus in a separate column for outgoing amounts, and others do not.
    """
    return [-one for one in amounts] if max(amounts) <= 0 else amounts


def is_incoming_word(words: Iterable[str], plus: str) -> bool | None:
    """Return whether `plus` marks incoming payments in a column that contains two `words`, such as credit and debit.

    Returns None if neither word is known, or if both indicate the same direction.
    """
    others = set(words) - {plus}
    came, went = (
        plus in INCOMING_WORDS or bool(others & OUTGOING_WORDS),
        plus in OUTGOING_WORDS or bool(others & INCOMING_WORDS),
    )
    return None if came == went else came


def list_layouts(grid: PaymentGrid) -> Iterator[AmountLayout]:
    """Yield the possible layouts of a table: which columns have the amounts, and what their signs mean.

    Columns with the heading of a balance are not amounts.
    """
    figures = {one: values for one, values in grid.figures.items() if not grid.has_heading(one, "after")}
    for one, values in figures.items():
        yield AmountLayout(one)
        yield AmountLayout(one, is_inverted=True)
        if min(values) >= 0:
            for sign, words in grid.signs.items():
                yield from (AmountLayout(one, sign=sign, plus=plus) for plus in sorted(set(words)))
        for other, more in figures.items():
            if other != one and not any(a and b for a, b in zip(values, more, strict=True)):
                yield AmountLayout(one, outgoing=other)
                if any(min(column) < 0 < max(column) for column in (values, more)):
                    yield AmountLayout(one, outgoing=other, is_inverted=True)


def list_proofs(grid: PaymentGrid) -> list[Proof]:
    """Return the ways to read a bank's table in which the amounts add up to the balances that the table states.

    Ways that result in the same payments are returned once.
    """
    first, ways = grid.take_first_rows(), list(list_layouts(grid))
    found: dict[tuple[tuple[int, ...], tuple[int, ...]], Proof] = {}
    for way in ways:
        for fee in (None, *grid.figures):
            costs = way._replace(fee=fee)
            if fee is None or _is_fee_column(first, way, fee):
                for balance in grid.figures:
                    if balance not in (way.amount, way.outgoing, fee) and _fits_first_rows(first, costs, balance):
                        proof = _prove_by_running_balance(grid, costs, balance) or _prove_by_running_balance(
                            grid, costs, balance, before=True
                        )
                        if proof is not None:
                            found.setdefault((proof.rows, proof.values), proof)
    if not found:
        for way in ways:
            proof = (
                None
                if not _has_clear_direction(grid, way)
                else _prove_by_edge_rows(grid, way) or _prove_by_surrounding_balances(grid, way)
            )
            if proof is not None:
                found.setdefault((proof.rows, proof.values), proof)
    return list(found.values())


def _is_fee_column(grid: PaymentGrid, layout: AmountLayout, column: int) -> bool:
    """Return whether a column could contain the fees of the payments.

    It could if its heading says so, or if each of its amounts is smaller than the payment in the same row.
    """
    if column in (layout.amount, layout.outgoing) or grid.has_heading(column, "after") or not any(grid.figures[column]):
        return False
    both = zip(grid.figures[column], compute_amounts(grid, layout), strict=True)
    return grid.has_heading(column, "fee") or all(not cost or abs(cost) < abs(value) for cost, value in both)


def _fits_first_rows(grid: PaymentGrid, layout: AmountLayout, balance_column: int) -> bool:
    """Return whether at least half of the steps between consecutive balances equal the amount of a payment.

    This is a quick test on a table's first rows (`grid`), which rules out most wrong guesses about its columns.

    layout: the guess about which columns have the amounts.
    """
    values, balances = compute_amounts(grid, layout), grid.figures[balance_column]
    rows = _list_balance_rows(grid, balance_column)
    matches = sum(
        abs(balances[one] - balances[other]) in (abs(values[one]), abs(values[other])) for one, other in pairwise(rows)
    )
    return len(rows) > 1 and matches * 2 >= len(rows) - 1


def measure_balance_fit(grid: PaymentGrid, way: AmountLayout) -> float:
    """Return the fraction of payments whose amount leads from one balance in the table to the next.

    It is nearly 1 if only a few lines are missing.

    way: the columns that have the amounts.
    """
    return min(max(_measure_columns(grid, way, compute_amounts(grid, way)).values(), default=0.0), 1.0)


def _measure_columns(grid: PaymentGrid, way: AmountLayout, values: Sequence[int]) -> dict[int, float]:
    """Map each column that could hold the running balance to how well it matches the payments, from 0 to about 1.

    The score is the fraction of payments whose amount is the difference between their row's balance and another row's.

    way: the columns that have the amounts.
    values: the amount of each row.
    """
    fits = {}
    for balance, sums in grid.figures.items():
        rows = _list_balance_rows(grid, balance)
        if balance not in (way.amount, way.outgoing, way.fee) and len(rows) > 2:
            after = {sums[place] for place in rows}
            matches = sum(
                not after.isdisjoint((sums[one] - values[one], sums[one] + values[one])) for one in rows if values[one]
            )
            fits[balance] = matches / (len(rows) - 1)
    return fits


def find_closing_balance(grid: PaymentGrid, way: AmountLayout, rows: Sequence[int]) -> tuple[int, int] | None:
    """Return `(last balance, the part of it that the payments do not explain)` for a bank's table.

    Returns None if most of the balances do not fit the payments.

    way: the columns that have the amounts.
    rows: the indexes of the payments.
    """
    values, payments = compute_amounts(grid, way), set(rows)
    for balance, fit in sorted(_measure_columns(grid, way, values).items(), key=lambda column: -column[1]):
        sums = grid.figures[balance]
        told = [place for place in _list_balance_rows(grid, balance) if place in payments]
        if len(told) < 4 or fit < _MIN_BALANCE_FIT:
            continue
        if any(_group_by_account(grid, told)):
            return None  # the last balance is only that of one account
        there = set(sums)
        matches = [sum(sums[place] + sign * values[place] in there for place in told) for sign in (-1, 1)]
        sums = _list_closing_balances(sums, values, matches[1] > matches[0])
        down = grid.days[told[0]] > grid.days[told[-1]]
        last, first = (told[0], told[-1]) if down else (told[-1], told[0])
        moved = sum(values[place] for place in rows if told[0] <= place <= told[-1])  # some state it once a day
        return sums[last], sums[last] - sums[first] + values[first] - moved
    return None


def _list_balance_rows(grid: PaymentGrid, balance: int) -> list[int]:
    """Return the indexes of the rows with a number in the column `balance`. Pending payments have none.

    Empty if the column's heading shows that it contains payments or fees, not balances.
    """
    if any(grid.has_heading(balance, sort) for sort in ("amount", "in", "out", "fee")):
        return []
    return [
        place
        for place, (_, row) in enumerate(grid.rows)
        if balance < len(row) and any(map(str.isdecimal, row[balance]))
    ]


def _prove_by_running_balance(
    grid: PaymentGrid, layout: AmountLayout, balance_column: int, before: bool = False
) -> Proof | None:
    """Check a guess about a bank table's amount columns (`layout`) against a column with the running balance.

    Return a `Proof` if each balance is the previous one plus the row's payment, otherwise None.

    before: whether the balances are those before each payment, as some Dutch banks state them.
    """
    values, rows = compute_amounts(grid, layout), _list_balance_rows(grid, balance_column)
    balances = _list_closing_balances(grid.figures[balance_column], values, before)
    closing = None
    for parts in ([rows], *_group_by_account(grid, rows)):
        ends = [_find_last_balance(grid, part, values, balances) for part in parts]
        if all(end is not None for end in ends):
            closing = _add_closing_balances(grid, parts, [end for end in ends if end is not None])
            break
    others = [one for one in grid.figures if one not in (layout.amount, layout.outgoing, layout.fee, balance_column)]
    bare = any(not values[place] and any(grid.figures[one][place] for one in others) for place in rows)
    moved = tuple(place for place in rows if values[place])
    after = {balances[place] for place in rows}
    links = [values[place] for place in rows if values[place] and balances[place] - values[place] in after]
    named = not before and grid.has_heading(
        balance_column, "after"
    )  # Row numbers grow evenly too, and a column beside them may say `1` piece.
    led = 2 + sum(map(_count_digits, ([one] for one in links))) if named else _count_digits(links)
    if closing is None or bare or not links:
        return None
    few = led < _MIN_DIGITS or (not named and len(links) == 1)
    pending = sum(value != 0 for value in values) - len(moved)
    # Nothing leads to the first payment, so its sign is only as certain as that of the others if the file writes signs.
    # And on a single day, nothing shows whether the balances are those before or after the payments, and all signs
    # could be reversed.
    bare_signs = layout.outgoing is None and layout.sign is None and min(grid.figures[layout.amount]) >= 0
    # If the first and the last balance are the same, balances before and after each payment are the same ones too.
    circle = not named and not sum(values[place] for place in moved)
    weak = few or bare_signs or circle or len({grid.days[place] for place in rows}) == 1
    if before and weak:
        return None
    return Proof(layout, moved, tuple(values[place] for place in moved), closing, pending, weak)


def _list_closing_balances(balances: Sequence[int], amounts: Sequence[int], before: bool) -> Sequence[int]:
    """Return the balance after each payment.

    before: whether `balances` are those before each payment.
    """
    return [one + value for one, value in zip(balances, amounts, strict=True)] if before else balances


def _find_last_balance(
    grid: PaymentGrid, rows: Sequence[int], values: Sequence[int], balances: Sequence[int]
) -> int | None:
    """Return the balance after the last payment in `rows`, or None if the balances do not match the payments.

    They match if each payment but the first starts from the balance that another one left. Payments of one day can be
    in any order.

    values, balances: the amount in each row of the table, and the balance after it.
    """
    before = Counter(balances[place] - values[place] for place in rows)
    after = Counter(balances[place] for place in rows)
    begins, ends = before - after, after - before
    days = [grid.days[place] for place in rows]
    if len(rows) < 2 or begins.total() > 1:
        return None
    if not begins:
        return balances[max(rows, key=lambda place: grid.days[place])]
    begin, end = next(iter(begins)), next(iter(ends))
    starts = any(balances[one] - values[one] == begin and grid.days[one] == min(days) for one in rows)
    closes = any(balances[one] == end and grid.days[one] == max(days) for one in rows)
    return end if starts and closes else None


def _group_by_account(grid: PaymentGrid, rows: Sequence[int]) -> Iterator[list[list[int]]]:
    """Yield the indexes in `rows` grouped by bank account or currency, once for each column that seems to name one.

    Yields nothing if the table covers a single account.
    """
    for column in range(min((len(grid.rows[place][1]) for place in rows), default=0)):
        parts: dict[str, list[int]] = {}
        for place in rows:
            parts.setdefault(grid.rows[place][1][column], []).append(place)
        if (
            column not in grid.day_columns
            and 1 < len(parts) <= max(2, len(rows) // 3)
            and all(map(_ACCOUNT_OR_CURRENCY.fullmatch, parts))
        ):
            yield list(parts.values())


def _add_closing_balances(grid: PaymentGrid, parts: Sequence[Sequence[int]], ends: Sequence[int]) -> int:
    """Return the total closing balance of a statement that covers one or more bank accounts.

    Accounts whose currency differs from that of the first are left out.

    parts: the row indexes of each account.
    ends: the closing balance of each account.
    """
    monies = [{cell for cell in grid.rows[part[0]][1] if is_money(cell)} for part in parts]
    return sum(end for end, money in zip(ends, monies, strict=True) if money == monies[0])


def contradicts_headings(grid: PaymentGrid, way: AmountLayout) -> bool:
    """Return whether the headings of a table contradict a guess about which amounts are incoming and which outgoing.

    If so, the balances may match the guess by coincidence.

    way: the guess.
    """
    if way.outgoing is not None:
        return grid.has_heading(way.amount, "out") or grid.has_heading(way.outgoing, "in")
    if way.sign is not None:
        return is_incoming_word(grid.signs[way.sign], way.plus) is False
    out, came = (grid.has_heading(way.amount, sort) for sort in ("out", "in"))
    if out != came:
        return way.is_inverted != (
            out and min(grid.figures[way.amount]) >= 0
        )  # an amount with a minus is outgoing, whatever the heading
    return way.is_inverted and grid.has_heading(way.amount, "amount")


def _has_clear_direction(grid: PaymentGrid, layout: AmountLayout) -> bool:
    """Return whether the headings, words or minus signs in a bank's table show which payments are outgoing.

    Totals alone cannot show that, because they also match if all signs are reversed.
    """
    if layout.is_inverted:
        return False
    if layout.outgoing is not None:
        return grid.has_heading(layout.amount, "in") and grid.has_heading(layout.outgoing, "out")
    if layout.sign is not None:
        return is_incoming_word(grid.signs[layout.sign], layout.plus) is True
    return min(grid.figures[layout.amount]) < 0


def _prove_by_edge_rows(grid: PaymentGrid, layout: AmountLayout) -> Proof | None:
    """Check a guess about a bank table's amount columns (`layout`) against balances in its first and last rows.

    Return a `Proof` if the opening balance plus all payments equals the closing balance, otherwise None. The first and
    last rows may also include totals.
    """
    values = compute_amounts(grid, layout)
    everything = list(range(len(values)))
    for parts in ([everything], *_group_by_account(grid, everything)):
        ends = [_split_edge_rows(grid, part, values) for part in parts]
        if all(end is not None for end in ends):
            kept = sorted(place for end in ends if end is not None for place in end[0] if values[place])
            outer = [row for place, (_, row) in enumerate(grid.rows) if place not in kept and values[place]]
            named = all(not NON_PAYMENT_WORDS.isdisjoint(map(normalize_words, row)) for row in outer)
            if kept and (named or _count_digits(values[place] for place in kept) >= _MIN_DIGITS):
                closing = _add_closing_balances(grid, parts, [end[1] for end in ends if end is not None])
                return Proof(layout, tuple(kept), tuple(values[place] for place in kept), closing, is_weak=not named)
    return None


def _split_edge_rows(grid: PaymentGrid, rows: Sequence[int], values: Sequence[int]) -> tuple[Sequence[int], int] | None:
    """Return `(indexes of the payments, closing balance)` if some first or last rows of a bank's table are balances.

    They are if the amount in one of them plus all payments equals the amount in a later one. Otherwise return None.

    rows: the indexes of the rows to check.
    values: the amount in each row of the table.
    """
    for first in range(2):
        for last in range(2 - first, min(_MAX_EDGE_ROWS, len(rows) - first) + 1):
            inner, outer = (rows[first : len(rows) - last], [*rows[:first], *rows[len(rows) - last :]])
            total = sum(values[place] for place in inner)
            for one, other in ((a, b) for a in outer for b in outer if (grid.days[a], a) < (grid.days[b], b)):
                if values[one] + total == values[other] and _has_distinct_column(grid, inner, outer):
                    return inner, values[other]
    return None


def _has_distinct_column(grid: PaymentGrid, inner: Sequence[int], outer: Sequence[int]) -> bool:
    """Return whether some column is empty in all rows of `outer`, and filled in all rows of `inner`.

    Such a column distinguishes a bank table's payments (`inner`) from the balance rows around them (`outer`).
    """

    def cell(place: int, column: int) -> str:
        row = grid.rows[place][1]
        return row[column] if column < len(row) else ""

    columns = range(max(len(row) for _, row in grid.rows))
    return any(not any(cell(a, one) for a in outer) and all(cell(b, one) for b in inner) for one in columns)


def _prove_by_surrounding_balances(grid: PaymentGrid, layout: AmountLayout) -> Proof | None:
    """Check a guess about a bank table's amount columns (`layout`) against the balances above and below the table.

    Return a `Proof` if the opening balance plus all payments equals the closing balance, otherwise None.
    """
    values = compute_amounts(grid, layout)
    before = [amount for words, amount in grid.surrounding_amounts if _mentions_heading(words, "before")]
    after = {amount for words, amount in grid.surrounding_amounts if _mentions_heading(words, "after all")}
    closing = next((one + sum(values) for one in before if one + sum(values) in after), None)
    if closing is None or not sum(values) or _count_digits(values) < _MIN_DIGITS:
        return None
    rows = tuple(place for place, value in enumerate(values) if value)
    return Proof(layout, rows, tuple(values[place] for place in rows), closing)


def _mentions_heading(words: str, sort: str) -> bool:
    return any(f" {one} " in f" {words} " for one in COLUMN_HEADINGS[sort])


def _count_digits(values: Iterable[int]) -> int:
    """Return the total number of digits in the distinct amounts, without signs and trailing zeros."""
    return sum(len(str(one).rstrip("0")) for one in {abs(value) for value in values if value})
