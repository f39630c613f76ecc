"""List all ways to read a table of payments, and find those that its own balances prove.

Most banks state the balance after each payment, or the opening and closing balance around the table. Columns, signs and
dates are right if each balance follows from the one before. Headings alone are only a guess.
"""

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from itertools import pairwise
from typing import Final, NamedTuple

from folkmoot.formats.file_formats.accounts.bank_headings import (
    COLUMN_HEADINGS,
    INCOMING_WORDS,
    NON_PAYMENT_WORDS,
    OUTGOING_WORDS,
)
from folkmoot.formats.file_formats.accounts.payment_grid import PaymentGrid
from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words

_MIN_DIGITS: Final = 4
"""The number of matching digits that cannot be a coincidence. A column with the heading of a balance counts as two."""
_MIN_BALANCE_FIT: Final = 0.7
_MIN_HEADED_FIT: Final = 0.5
"""The share of balances that have to follow from another one, if their heading says what they are."""
_ACCOUNT_OR_CURRENCY: Final = re.compile(r"[A-Z]{3}|[A-Z]{2}\d\d[\dA-Z ]{9,}|[\dX*-]{6,}")
"""A currency, or an account number."""
_MAX_EDGE_ROWS: Final = 4
"""The maximum number of rows at the end that can be balances and totals."""


class AmountLayout(NamedTuple):
    """The columns of a bank's table that have the amounts of payments, and how their signs are meant.

    amount: the column of the amounts, or of the incoming ones if outgoing ones are separate.
    outgoing: the column of the outgoing amounts, if separate.
    is_inverted: whether incoming amounts are negative; with two columns, whether a minus is ignored.
    sign, plus: the column that shows the direction, and its value for incoming amounts, if it has any.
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


class ConfirmedLayout(NamedTuple):
    """A layout of a bank's table that is confirmed because its amounts add up to the balances in the table.

    rows: the indexes of the rows with payments.
    values: the amount of each, negative if outgoing.
    closing: the balance after the last payment, of the first of `accounts` if there are several.
    pending: the number of rows without a balance.
    is_weak: whether the match may be a coincidence, or leaves some rows unexplained. The layout is then only suggested
        to the user as the first choice.
    accounts: the cells that name the accounts or currencies, if the balances add up only for each of them apart.
    """

    layout: AmountLayout
    rows: tuple[int, ...]
    values: tuple[int, ...]
    closing: int
    pending: int = 0
    is_weak: bool = False
    accounts: tuple[str, ...] = ()


def compute_amounts(grid: PaymentGrid, layout: AmountLayout) -> list[int]:
    """Return the amount of each payment in a table, negative if outgoing.

    layout: the columns that have the amounts.
    """
    amounts = grid.figures[layout.amount]
    if layout.outgoing is not None:
        pairs = zip(_remove_signs(amounts), _remove_signs(grid.figures[layout.outgoing]), strict=True)
        values = [abs(credit) - abs(debit) if layout.is_inverted else credit - debit for credit, debit in pairs]
    elif layout.sign is not None:
        signs = grid.signs[layout.sign]
        values = [value if sign == layout.plus else -value for value, sign in zip(amounts, signs, strict=True)]
    else:
        values = [-value for value in amounts] if layout.is_inverted else list(amounts)
    if layout.is_in_cents:
        values = [value // 100 for value in values]
    if layout.fee is None:
        return values
    fees = grid.figures[layout.fee]
    fee_sign = 1 if min(fees) < 0 else -1  # Some banks write fees with a minus.
    return [value + fee_sign * fee for value, fee in zip(values, fees, strict=True)]


def _remove_signs(amounts: Sequence[int]) -> Sequence[int]:
    """Return amounts without a minus, if all of them have one.

    Some banks write a minus in a separate column for outgoing amounts, and others do not.
    """
    return [-amount for amount in amounts] if max(amounts) <= 0 else amounts


def is_incoming_word(words: Iterable[str], plus: str) -> bool | None:
    """Return whether `plus` marks incoming payments in a column that contains two `words`, such as credit and debit.

    Returns None if neither word is known, or if both indicate the same direction.
    """
    others = set(words) - {plus}
    is_in = plus in INCOMING_WORDS or bool(others & OUTGOING_WORDS)
    is_out = plus in OUTGOING_WORDS or bool(others & INCOMING_WORDS)
    return None if is_in == is_out else is_in


def list_layouts(grid: PaymentGrid) -> Iterator[AmountLayout]:
    """Yield the possible layouts of a table: which columns have the amounts, and what their signs mean.

    Columns with the heading of a balance are not amounts.
    """
    figures = {column: values for column, values in grid.figures.items() if not grid.has_heading(column, "after")}
    for column, values in figures.items():
        yield AmountLayout(column)
        yield AmountLayout(column, is_inverted=True)
        if min(values) >= 0:
            for sign, words in grid.signs.items():
                yield from (AmountLayout(column, sign=sign, plus=plus) for plus in sorted(set(words)))
                if set(words) <= OUTGOING_WORDS - {"-"}:  # No row is incoming. A dash may only fill an empty cell.
                    yield AmountLayout(column, sign=sign)
        for other, other_values in figures.items():
            if other != column and not any(a and b for a, b in zip(values, other_values, strict=True)):
                yield AmountLayout(column, outgoing=other)
                if any(min(column) < 0 < max(column) for column in (values, other_values)):
                    yield AmountLayout(column, outgoing=other, is_inverted=True)


def list_proofs(grid: PaymentGrid) -> list[ConfirmedLayout]:
    """Return the ways to read a bank's table in which the amounts add up to the balances that the table states.

    Ways that result in the same payments are returned once.
    """
    sample = grid.take_first_rows()
    layouts = list(list_layouts(grid))
    proofs: dict[tuple[tuple[int, ...], tuple[int, ...]], ConfirmedLayout] = {}
    for layout in layouts:
        for fee in (None, *grid.figures):
            with_fee = layout._replace(fee=fee)
            if fee is None or _is_fee_column(sample, layout, fee):
                for balance in grid.figures:
                    if balance not in (layout.amount, layout.outgoing, fee) and _fits_first_rows(
                        sample, with_fee, balance
                    ):
                        proof = _prove_by_running_balance(grid, with_fee, balance) or _prove_by_running_balance(
                            grid, with_fee, balance, before=True
                        )
                        if proof is not None:
                            proofs.setdefault((proof.rows, proof.values), proof)
    if not proofs:
        for layout in layouts:
            proof = (
                None
                if not _has_clear_direction(grid, layout)
                else _prove_by_edge_rows(grid, layout) or _prove_by_surrounding_balances(grid, layout)
            )
            if proof is not None:
                proofs.setdefault((proof.rows, proof.values), proof)
    return list(proofs.values())


def _is_fee_column(grid: PaymentGrid, layout: AmountLayout, column: int) -> bool:
    """Return whether a column could contain the fees of the payments.

    It could if its heading says so, or if each of its amounts is smaller than the payment in the same row.
    """
    if column in (layout.amount, layout.outgoing) or grid.has_heading(column, "after") or not any(grid.figures[column]):
        return False
    pairs = zip(grid.figures[column], compute_amounts(grid, layout), strict=True)
    return grid.has_heading(column, "fee") or all(not fee or abs(fee) < abs(value) for fee, value in pairs)


def _fits_first_rows(grid: PaymentGrid, layout: AmountLayout, balance_column: int) -> bool:
    """Return whether at least half of the steps between consecutive balances equal the amount of a payment.

    This is a quick test on a table's first rows (`grid`), which rules out most wrong guesses about its columns.

    layout: the guess about which columns have the amounts.
    """
    values = compute_amounts(grid, layout)
    balances = grid.figures[balance_column]
    rows = _list_balance_rows(grid, balance_column)
    matches = sum(abs(balances[a] - balances[b]) in (abs(values[a]), abs(values[b])) for a, b in pairwise(rows))
    return len(rows) > 1 and matches * 2 >= len(rows) - 1


def measure_balance_fit(grid: PaymentGrid, layout: AmountLayout) -> float:
    """Return the fraction of payments whose amount leads from one balance in the table to the next.

    It is nearly 1 if only a few lines are missing.

    layout: the columns that have the amounts.
    """
    return min(max(_measure_columns(grid, layout, compute_amounts(grid, layout)).values(), default=0.0), 1.0)


def _measure_columns(grid: PaymentGrid, layout: AmountLayout, values: Sequence[int]) -> dict[int, float]:
    """Map each column that could hold the running balance to how well it matches the payments, from 0 to about 1.

    The score is the fraction of payments whose amount is the difference between their row's balance and another row's.

    layout: the columns that have the amounts.
    values: the amount of each row.
    """
    fits = {}
    for column, balances in grid.figures.items():
        rows = _list_balance_rows(grid, column)
        if column not in (layout.amount, layout.outgoing, layout.fee) and len(rows) > 2:
            after = {balances[row] for row in rows}
            matches = sum(
                not after.isdisjoint((balances[row] - values[row], balances[row] + values[row]))
                for row in rows
                if values[row]
            )
            fits[column] = matches / (len(rows) - 1)
    return fits


def find_closing_balance(grid: PaymentGrid, layout: AmountLayout, rows: Sequence[int]) -> tuple[int, int] | None:
    """Return `(closing balance, discrepancy)` for a bank statement with a column of running balances.

    The discrepancy is the change in the balance minus the sum of the payments, so 0 if no payment is missing.

    Returns None if most of the balances do not fit the payments.

    layout: the columns that have the amounts.
    rows: the indexes of the payments.
    """
    values = compute_amounts(grid, layout)
    payments = set(rows)
    for balance, fit in sorted(_measure_columns(grid, layout, values).items(), key=lambda column: -column[1]):
        balances = grid.figures[balance]
        stated = [row for row in _list_balance_rows(grid, balance) if row in payments]
        is_fitting = len(stated) >= 4 and fit >= _MIN_BALANCE_FIT
        if not is_fitting and not _is_headed_balance(grid, balance, rows, values):
            continue
        if any(_group_by_account(grid, stated)):
            return None  # The last balance would cover only one of the accounts.
        distinct = set(balances)
        matches = [sum(balances[row] + sign * values[row] in distinct for row in stated) for sign in (-1, 1)]
        balances = _list_closing_balances(balances, values, matches[1] > matches[0])
        orders = _list_orders(grid, stated)
        gaps = [len(_find_gaps(grid, order, values, balances)) for order in orders]
        order = orders[gaps.index(min(gaps))]
        first = order[0]
        last = order[-1]
        # Include the rows without a balance, because some banks state it only once a day.
        change = sum(values[row] for row in rows if stated[0] <= row <= stated[-1])
        return balances[last], balances[last] - balances[first] + values[first] - change
    return None


def find_labelled_balance(grid: PaymentGrid, layout: AmountLayout, rows: Sequence[int]) -> tuple[int, int] | None:
    """Return what `find_closing_balance` does, for a table whose balances only their labels identify.

    That is one opening and one closing balance around the payments in `rows`, or the balance beside an only payment.
    """
    if grid.is_card or layout.is_inverted or layout.is_in_cents:
        return None
    values = compute_amounts(grid, layout)
    others = sorted(set(range(len(values))) - set(rows))
    labelled = [(normalize_words(" ".join(grid.rows[row][1])), values[row]) for row in others if values[row]]
    labelled += grid.surrounding_amounts
    openings = [*{amount for words, amount in labelled if _mentions_heading(words, "before")}]
    closings = [*{amount for words, amount in labelled if _mentions_heading(words, "after all")}]
    if len(openings) == len(closings) == 1:
        return closings[0], closings[0] - openings[0] - sum(values[row] for row in rows)
    columns = grid.list_plain_balances()
    if len(rows) == len(columns) == 1 and rows[0] in _list_balance_rows(grid, columns[0]):
        return grid.figures[columns[0]][rows[0]], 0
    return None


def _is_headed_balance(grid: PaymentGrid, column: int, rows: Sequence[int], values: Sequence[int]) -> bool:
    """Return whether a column is called the balance, and behaves like the one after each of the payments in `rows`.

    In a short table, one missing row spoils too many of the balances for them to show that alone.
    """
    if grid.is_card or not grid.has_heading(column, "after") or grid.days[rows[0]] == grid.days[rows[-1]]:
        return False
    balances = grid.figures[column]
    is_repeated = any(balances[row] == balances[following] for row, following in pairwise(rows))
    if is_repeated or not set(rows) <= set(_list_balance_rows(grid, column)):
        return False
    after = {balances[row] for row in rows}
    links = sum(balances[row] - values[row] in after for row in rows)
    return links >= _MIN_HEADED_FIT * (len(rows) - 1)


def list_gaps(grid: PaymentGrid, layout: AmountLayout, rows: Sequence[int]) -> list[int]:
    """Return the indexes of the rows whose running balance does not follow from the one before it in time.

    Of all ways to read the balances, the one with the fewest gaps counts. Empty if the table has none.

    rows: the indexes of the payments.
    """
    amounts = compute_amounts(grid, layout)
    payments = set(rows)
    values = [amount if row in payments else 0 for row, amount in enumerate(amounts)]
    fits = _measure_columns(grid, layout, amounts)
    readings = []
    for column, figures in grid.figures.items():
        stated = [row for row in _list_balance_rows(grid, column) if row in payments or not amounts[row]]
        is_fitting = len(stated) >= 4 and fits.get(column, 0) >= _MIN_BALANCE_FIT
        # Some banks repeat today's balance in every row.
        if not (is_fitting or grid.has_heading(column, "after")) or len({figures[row] for row in stated}) < 2:
            continue
        if _find_last_balance(grid, stated, values, figures) is not None:
            return []
        debts = [-figure for figure in figures]
        for balances in (figures, _list_closing_balances(figures, values, before=True), debts):
            readings += [_find_gaps(grid, order, values, balances) for order in _list_orders(grid, stated)]
    return min(readings, key=len, default=[])


def _list_orders(grid: PaymentGrid, rows: list[int]) -> list[list[int]]:
    """Return `rows` with the oldest first. If they begin and end on one day, both directions are possible."""
    return [order for order in (rows, rows[::-1]) if grid.days[order[0]] <= grid.days[order[-1]]]


def _find_gaps(grid: PaymentGrid, rows: Sequence[int], values: Sequence[int], balances: Sequence[int]) -> list[int]:
    """Return those of `rows` whose balance is not the previous one plus the payments since.

    rows: the indexes of the rows that state a balance, the oldest first.
    """
    # Some banks repeat a day's last balance in each of its rows.
    ends = [
        row
        for row, following in pairwise(rows)
        if (grid.days[row], balances[row]) != (grid.days[following], balances[following])
    ]
    gaps = []
    for previous, row in pairwise([*ends, rows[-1]]):
        since = values[previous + 1 : row + 1] if previous < row else values[row:previous]
        if balances[previous] + sum(since) != balances[row]:
            gaps.append(row)
    return gaps


def _list_balance_rows(grid: PaymentGrid, column: int) -> list[int]:
    """Return the indexes of a bank table's rows that state a running balance (any number) in `column`.

    Pending payments have none. Empty if the column's heading shows that it contains payments or fees, not balances.
    """
    if any(grid.has_heading(column, kind) for kind in ("amount", "in", "out", "fee")):
        return []
    return [
        index for index, (_, row) in enumerate(grid.rows) if column < len(row) and any(map(str.isdecimal, row[column]))
    ]


def _prove_by_running_balance(
    grid: PaymentGrid, layout: AmountLayout, balance_column: int, before: bool = False
) -> ConfirmedLayout | None:
    """Check a guess about a bank table's amount columns (`layout`) against a column with the running balance.

    Return a `ConfirmedLayout` if each balance is the previous one plus the row's payment, otherwise None.

    before: whether the balances are those before each payment, as some Dutch banks state them.
    """
    values = compute_amounts(grid, layout)
    rows = _list_balance_rows(grid, balance_column)
    balances = _list_closing_balances(grid.figures[balance_column], values, before)
    closing = None
    accounts: tuple[str, ...] = ()
    for groups in ({"": rows}, *_group_by_account(grid, rows)):
        ends = [_find_last_balance(grid, part, values, balances) for part in groups.values()]
        if all(end is not None for end in ends):
            closing = ends[0]
            accounts = tuple(filter(None, groups))
            break
    others = [
        column for column in grid.figures if column not in (layout.amount, layout.outgoing, layout.fee, balance_column)
    ]
    has_other_amounts = any(not values[row] and any(grid.figures[column][row] for column in others) for row in rows)
    payment_rows = tuple(row for row in rows if values[row])
    after = {balances[row] for row in rows}
    links = [values[row] for row in rows if values[row] and balances[row] - values[row] in after]
    has_heading = not before and grid.has_heading(balance_column, "after")
    # Without a heading, equal amounts count only once: row numbers beside a quantity of 1 would look like balances.
    digits = 2 + sum(map(_count_digits, ([link] for link in links))) if has_heading else _count_digits(links)
    if closing is None or has_other_amounts or not links:
        return None
    has_few_digits = digits < _MIN_DIGITS or (not has_heading and len(links) == 1)
    pending = sum(value != 0 for value in values) - len(payment_rows)
    # No balance precedes the first payment, so its sign is unproven unless the file writes signs. If all payments are
    # on one day, the balances could be those before or after them, and all signs could be reversed.
    is_unsigned = layout.outgoing is None and layout.sign is None and min(grid.figures[layout.amount]) >= 0
    # If the payments add up to 0, the balances before them cannot be distinguished from the balances after them.
    is_circular = not has_heading and not sum(values[row] for row in payment_rows)
    is_weak = has_few_digits or is_unsigned or is_circular or len({grid.days[row] for row in rows}) == 1
    if before and is_weak:
        return None
    return ConfirmedLayout(
        layout, payment_rows, tuple(values[row] for row in payment_rows), closing, pending, is_weak, accounts
    )


def _list_closing_balances(balances: Sequence[int], amounts: Sequence[int], before: bool) -> Sequence[int]:
    """Return a bank account's balance after each payment, given the balances that its statement lists.

    before: whether `balances` are those before each payment, so that `amounts` has to be added to them.
    """
    return [balance + value for balance, value in zip(balances, amounts, strict=True)] if before else balances


def _find_last_balance(
    grid: PaymentGrid, rows: Sequence[int], values: Sequence[int], balances: Sequence[int]
) -> int | None:
    """Return the balance after the last payment in `rows`, or None if the balances do not match the payments.

    They match if each payment but the first starts from the balance that another one left. Payments of one day can be
    in any order.

    values, balances: the amount in each row of the table, and the balance after it.
    """
    before = Counter(balances[row] - values[row] for row in rows)
    after = Counter(balances[row] for row in rows)
    begins = before - after
    ends = after - before
    days = [grid.days[row] for row in rows]
    if len(rows) < 2 or begins.total() > 1:
        return None
    if not begins:
        return balances[max(rows, key=lambda row: grid.days[row])]
    begin = next(iter(begins))
    end = next(iter(ends))
    starts = any(balances[row] - values[row] == begin and grid.days[row] == min(days) for row in rows)
    closes = any(balances[row] == end and grid.days[row] == max(days) for row in rows)
    return end if starts and closes else None


def _group_by_account(grid: PaymentGrid, rows: Sequence[int]) -> Iterator[dict[str, list[int]]]:
    """Yield the indexes in `rows` grouped by bank account or currency, once for each column that seems to name one.

    Yields nothing if the table covers a single account.
    """
    for column in range(min((len(grid.rows[row][1]) for row in rows), default=0)):
        groups: dict[str, list[int]] = {}
        for row in rows:
            groups.setdefault(grid.rows[row][1][column], []).append(row)
        if (
            column not in grid.day_columns
            and 1 < len(groups) <= max(2, len(rows) // 3)
            and all(map(_ACCOUNT_OR_CURRENCY.fullmatch, groups))
        ):
            yield groups


def list_accounts_by_balances(grid: PaymentGrid, layout: AmountLayout) -> tuple[str, ...]:
    """Return the accounts or currencies of a table whose running balances add up for each, but not for all together.

    Unlike a proof, this allows accounts whose rows alternate, or that have only one.
    """
    values = compute_amounts(grid, layout)

    def count_beginnings(rows: Sequence[int], balances: Sequence[int]) -> int:
        before = Counter(balances[row] - values[row] for row in rows)
        return (before - Counter(balances[row] for row in rows)).total()

    for column, balances in grid.figures.items():
        rows = _list_balance_rows(grid, column) if grid.has_heading(column, "after") else []
        if len(rows) > 2 and count_beginnings(rows, balances) > 1:
            for groups in _group_by_account(grid, rows):
                if all(count_beginnings(part, balances) <= 1 for part in groups.values()):
                    return tuple(groups)
    return ()


def contradicts_headings(grid: PaymentGrid, layout: AmountLayout) -> bool:
    """Return whether the headings of a table contradict a guess about which amounts are incoming and which outgoing.

    If so, the balances may match the guess by coincidence.

    layout: the guess.
    """
    if layout.outgoing is not None:
        return grid.has_heading(layout.amount, "out") or grid.has_heading(layout.outgoing, "in")
    if layout.sign is not None:
        return is_incoming_word(grid.signs[layout.sign], layout.plus) is False
    is_out, is_in = (grid.has_heading(layout.amount, kind) for kind in ("out", "in"))
    if is_out != is_in:
        # An amount with a minus is outgoing, whatever the heading says.
        return layout.is_inverted != (is_out and min(grid.figures[layout.amount]) >= 0)
    return layout.is_inverted and grid.has_heading(layout.amount, "amount")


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


def _prove_by_edge_rows(grid: PaymentGrid, layout: AmountLayout) -> ConfirmedLayout | None:
    """Check a guess about a bank table's amount columns (`layout`) against balances in its first and last rows.

    Return a `ConfirmedLayout` if the opening balance plus all payments equals the closing balance, otherwise None. The
    first and last rows may also include totals.
    """
    values = compute_amounts(grid, layout)
    all_rows = list(range(len(values)))
    for groups in ({"": all_rows}, *_group_by_account(grid, all_rows)):
        ends = [_split_edge_rows(grid, part, values) for part in groups.values()]
        if all(end is not None for end in ends):
            payment_rows = sorted(index for end in ends if end is not None for index in end[0] if values[index])
            outer = [row for index, (_, row) in enumerate(grid.rows) if index not in payment_rows and values[index]]
            is_labeled = all(not NON_PAYMENT_WORDS.isdisjoint(map(normalize_words, row)) for row in outer)
            if payment_rows and (is_labeled or _count_digits(values[index] for index in payment_rows) >= _MIN_DIGITS):
                _, closing = next(filter(None, ends))
                return ConfirmedLayout(
                    layout,
                    tuple(payment_rows),
                    tuple(values[index] for index in payment_rows),
                    closing,
                    is_weak=not is_labeled,
                    accounts=tuple(filter(None, groups)),
                )
    return None


def _split_edge_rows(grid: PaymentGrid, rows: Sequence[int], values: Sequence[int]) -> tuple[Sequence[int], int] | None:
    """Return `(indexes of the payments, closing balance)` if some first or last rows of a bank's table are balances.

    They are if the amount in one of them plus all payments equals the amount in a later one. Otherwise return None.

    rows: the indexes of the rows to check.
    values: the amount in each row of the table.
    """
    for first in range(2):
        for last in range(2 - first, min(_MAX_EDGE_ROWS, len(rows) - first) + 1):
            inner = rows[first : len(rows) - last]
            outer = [*rows[:first], *rows[len(rows) - last :]]
            total = sum(values[row] for row in inner)
            for opening, closing in ((a, b) for a in outer for b in outer if (grid.days[a], a) < (grid.days[b], b)):
                if values[opening] + total == values[closing] and _has_distinct_column(grid, inner, outer):
                    return inner, values[closing]
    return None


def _has_distinct_column(grid: PaymentGrid, inner: Sequence[int], outer: Sequence[int]) -> bool:
    """Return whether some column is empty in all rows of `outer`, and filled in all rows of `inner`.

    Such a column distinguishes a bank table's payments (`inner`) from the balance rows around them (`outer`).
    """

    def get_cell(index: int, column: int) -> str:
        row = grid.rows[index][1]
        return row[column] if column < len(row) else ""

    columns = range(max(len(row) for _, row in grid.rows))
    return any(
        not any(get_cell(a, column) for a in outer) and all(get_cell(b, column) for b in inner) for column in columns
    )


def _prove_by_surrounding_balances(grid: PaymentGrid, layout: AmountLayout) -> ConfirmedLayout | None:
    """Check a guess about a bank table's amount columns (`layout`) against the balances above and below the table.

    Return a `ConfirmedLayout` if the opening balance plus all payments equals the closing balance, otherwise None.
    """
    values = compute_amounts(grid, layout)
    before = [amount for words, amount in grid.surrounding_amounts if _mentions_heading(words, "before")]
    after = {amount for words, amount in grid.surrounding_amounts if _mentions_heading(words, "after all")}
    closing = next((opening + sum(values) for opening in before if opening + sum(values) in after), None)
    if closing is None or not sum(values) or _count_digits(values) < _MIN_DIGITS:
        return None
    rows = tuple(row for row, value in enumerate(values) if value)
    return ConfirmedLayout(layout, rows, tuple(values[row] for row in rows), closing)


def _mentions_heading(words: str, kind: str) -> bool:
    return any(f" {heading} " in f" {words} " for heading in COLUMN_HEADINGS[kind])


def _count_digits(values: Iterable[int]) -> int:
    """Return the total number of significant digits in the distinct amounts: 4 for `[1250, -1250, 700]`.

    The more digits, the less likely it is that the amounts add up to a bank balance by coincidence.
    """
    return sum(len(str(amount).rstrip("0")) for amount in {abs(value) for value in values if value})
