"""Read payments from bank statements in unknown table formats.

The meaning of the columns is inferred from the balances in the table. Failing that, the user chooses from a preview.
"""

import csv
import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from datetime import date
from fractions import Fraction
from itertools import pairwise
from typing import Final

from folkmoot.formats.file_formats.accounts.balances import find_currency
from folkmoot.formats.file_formats.accounts.bank_headings import (
    AMBIGUOUS_TOTAL_WORDS,
    BOOKING_DATE_HEADINGS,
    INCOMING_WORDS,
    NON_PAYMENT_WORDS,
    OUTGOING_WORDS,
    PENDING_WORDS,
    is_balance,
    is_status_heading,
)
from folkmoot.formats.file_formats.accounts.bank_statement import (
    Balance,
    Notices,
    Payment,
    Statement,
    TableInterpretation,
    join_notices,
    to_smallest_unit,
)
from folkmoot.formats.file_formats.accounts.known_headings import has_clear_headings
from folkmoot.formats.file_formats.accounts.partial_dates import complete_dates
from folkmoot.formats.file_formats.accounts.payment_grid import (
    PARTS_PER_UNIT,
    PaymentGrid,
    check_amount_columns,
    check_day_column,
    check_has_payments,
    check_ignored_columns,
    check_undated_rows,
    list_grids,
)
from folkmoot.formats.file_formats.accounts.table_notices import (
    Mark,
    count_undated_pending,
    list_own_accounts,
    list_pending_marks,
    list_rows_without_amount,
    list_undated_rows,
    quote_rows,
    select_account_rows,
)
from folkmoot.formats.file_formats.accounts.table_readings import (
    AmountLayout,
    ConfirmedLayout,
    compute_amounts,
    contradicts_headings,
    find_closing_balance,
    find_labelled_balance,
    is_incoming_word,
    list_accounts_by_balances,
    list_gaps,
    list_layouts,
    list_proofs,
    measure_balance_fit,
)
from folkmoot.formats.file_formats.accounts.unreadable_tables import check_directions, check_sections
from folkmoot.formats.file_formats.spreadsheets.text_tables import Row, clean_cell, collect_rows
from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words, parse_phrases
from folkmoot.support.text_files import raise_file_error
from folkmoot.support.white_space import collapse_spaces
from folkmoot_protocol.council.units import is_money
from folkmoot_protocol.errors import Malformed

_DELIMITERS: Final = ";,\t|"
_PROVEN_SUFFIX: Final = " proved"
_ACCOUNT_NUMBER: Final = re.compile(r"[A-Z]{2}\d\d[\dA-Z ]{8,}|[\d ./*-]{6,}")
"""An account number. A cell that matches is used as the counterparty only if no other cell has a name."""
_CURRENCY_SIGN: Final = re.compile(r"(?<![^\W\d_])(?:[A-Za-z]{1,2}\$|\$|¥|[Kk]r|Kč|zł|Ft|lei)(?![^\W\d_])")
_CURRENCIES_BY_SIGN: Final = {
    "$": "USD CAD AUD NZD SGD HKD TWD MXN ARS CLP COP UYU",
    "us$": "USD",
    "c$": "CAD",
    "ca$": "CAD",
    "a$": "AUD",
    "au$": "AUD",
    "nz$": "NZD",
    "r$": "BRL",
    "¥": "JPY CNY",
    "kr": "SEK NOK DKK ISK",
    "kč": "CZK",
    "zł": "PLN",
    "ft": "HUF",
    "lei": "RON",
}
"""Currency signs that several countries share, or that are words -> the possible currencies."""
_OTHER_POUNDS: Final = frozenset({"EGP", "FKP", "GIP", "LBP", "SDG", "SHP", "SSP", "SYP"})
_NAME_HEADINGS: Final = parse_phrases("name | nom | naam | nombre | nome | název | nazwa | namn | navn | nimi | adı")
"""Headings of names, if one column has the account and another the name."""
_NAME_KINDS: Final = ("who", "payer", "payee", "called")
_CENTS: Final = re.compile(r"\d[.,]\d\d?(?!\d)")
_MIN_ROWS: Final = 3
_MIN_LETTERS: Final = 3
"""The minimum number of letters in a name. Cells with fewer letters are codes or reference numbers."""
_DAYS_PER_MONTH: Final = 31
_MONTH_FIRST_CURRENCIES: Final = ("USD", "CAD", "PHP")
_DAY_FIRST_CURRENCIES: Final = ("GBP", "AUD", "NZD", "INR", "ZAR", "SGD")
"""Currencies of English-speaking countries that write the day before the month."""
_DAY_FIRST_WORDS: Final = parse_phrases("""
    montant | libellé | solde | opération | betrag | buchungstag | buchungsdatum | buchung | umsatz | datum | saldo | fecha | importe | concepto | data |
    importo | descrizione | valor | descrição | bedrag | omschrijving | kwota | opis | částka | tarih | tutar | belopp | beløp | beløb | dato | summa | összeg
""")
"""Words in languages whose countries never write the month first."""
_MAX_CHOICES: Final = 4
"""The maximum number of readings that the user can choose from."""
_MAX_GAPS: Final = 10
"""The maximum number of gaps in a running balance that are named."""


def split_by_delimiter(lines: Sequence[str]) -> Iterator[list[Row]]:
    """Parse lines as CSV once for each of `;`, `,`, tab and `|` that occurs in them, and yield the rows of each try."""
    for delimiter in _DELIMITERS:
        if any(delimiter in line for line in lines):
            reader = csv.reader((f"{line}\n" for line in lines), delimiter=delimiter, skipinitialspace=True)
            rows = list[Row]()
            start = 1
            for row in reader:
                rows.append((start, [clean_cell(cell) for cell in row]))
                start = reader.line_num + 1
            yield collect_rows(rows)


def read_tables(
    splits: Iterable[Sequence[Row]], unit: str | None, layout_text: str | None, now: date, account: str | None = None
) -> Statement | None:
    """Return the bank statement in a file whose lines can be split into cells in several ways.

    The result comes from the split that the file's balances confirm, or else from the one with the most payments.
    Return None if no row has a date and an amount.

    splits: the rows that result from each split.
    unit: the currency, if the file names none.
    layout_text: the `layout_text` of the reading that the user chose, if any.
    now: no payment can be later.
    account: the only one to read, if the file has several.
    """
    splits = [rows for rows in splits if rows]
    statements = [statement for rows in splits if (statement := _read_table(rows, unit, layout_text, now)) is not None]
    if not statements:
        completed = [dated for rows in splits if (dated := complete_dates(rows)) is not None]
        statements = [
            statement for dated in completed if (statement := _read_table(dated, unit, layout_text, now)) is not None
        ]
    if not statements:
        for rows in splits:
            booked = [(line, row) for line, row in rows if PENDING_WORDS.isdisjoint(map(normalize_words, row))]
            check_day_column(booked)
            check_has_payments(booked)
        return None
    notices = [statement.notices for statement in statements]
    notices += [choice.notices for statement in statements for choice in statement.choices]
    accounts = join_notices(notices).accounts
    if account is not None:
        return read_tables([select_account_rows(rows, accounts, account) for rows in splits], unit, layout_text, now)
    best = max(statements, key=lambda statement: (not statement.choices, len(statement.payments)))
    return best._replace(notices=best.notices._replace(accounts=accounts))


def _read_table(rows: Sequence[Row], unit: str | None, layout_text: str | None, now: date) -> Statement | None:
    grids = list(list_grids(rows))
    # Read an ambiguous date such as `3/12/2026` so that it is not in the future.
    grids = [grid for grid in grids if max(grid.days) <= now] or grids
    max_rows = max((len(grid.rows) for grid in grids), default=0)
    longest = [grid for grid in grids if len(grid.rows) == max_rows]
    if layout_text is None:
        longest = _drop_unlikely_date_order(longest, unit)
    grids = [grid for grid in longest if grid.figures]
    if not grids:
        if longest:
            check_sections(rows, longest[0])
            check_amount_columns(longest[0])
        return None
    check_undated_rows(rows, grids[0])
    proofs = [(grid, proof) for grid in grids for proof in list_proofs(grid)]
    if not proofs:
        _check_readable(rows, grids[0])
    readings = _list_distinct(_list_proven(proofs, unit))
    is_doubtful = any(
        grid.is_card or proof.is_weak or contradicts_headings(grid, proof.layout) for grid, proof in proofs
    )
    layout_key = _get_layout_key(grids[0])
    if len(readings) != 1 or is_doubtful:
        check_ignored_columns(grids[0])
        by_headings = _read_by_headings(grids, unit)
        if by_headings is not None and all(_has_same_payments(by_headings, reading) for reading in readings):
            return _build_statement(next(iter(readings), by_headings), layout_key, [])
        if is_doubtful or not readings:
            readings = _list_distinct([*((99.0, reading) for reading in readings), *_list_guesses(grids, unit)])
        readings = [reading for reading in readings if reading.layout_text == layout_text] or readings[:_MAX_CHOICES]
        if not readings:
            check_amount_columns(grids[0])
            return None
        if readings[0].layout_text != layout_text:
            return _build_statement(readings[0], layout_key, readings)
    return _build_statement(readings[0], layout_key, [])


def _check_readable(rows: Sequence[Row], grid: PaymentGrid) -> None:
    """Raise `Malformed` with the cause if no layout can give the payments of a table."""
    check_sections(rows, grid)
    likeliest = max(list_layouts(grid), key=lambda layout: _score_layout(grid, layout), default=None)
    if likeliest is not None:
        check_directions(grid, likeliest)


def _drop_unlikely_date_order(grids: list[PaymentGrid], unit: str | None) -> list[PaymentGrid]:
    """Drop the readings of a table with month-first dates if its language or currency suggests day-first dates.

    Return all readings if month-first dates would put the payments closer together.

    grids: the same table, read with each date order.
    """
    by_order = {grid.month_first: grid for grid in grids}
    if len(by_order) < 2 or not by_order[False].figures:
        return grids
    grid = by_order[False]
    currency = _find_row_currency(grid, grid.rows[0][1], _list_currency_columns(grid)) or unit
    words = {word for heading in grid.header for word in normalize_words(heading).split()}
    day_first_span, month_first_span = (
        (max(candidate.days) - min(candidate.days)).days for candidate in (grid, by_order[True])
    )
    if words & _DAY_FIRST_WORDS or currency in _DAY_FIRST_CURRENCIES:
        is_day_first = day_first_span <= month_first_span
    else:  # Many countries use dollars, and a monthly fee has the same day each month.
        amounts = next(iter(grid.figures.values()))
        is_day_first = (
            currency not in (None, *_MONTH_FIRST_CURRENCIES)
            and day_first_span <= _DAYS_PER_MONTH < month_first_span
            and len(set(amounts)) * 2 > len(amounts)
        )
    return [candidate for candidate in grids if not candidate.month_first] if is_day_first else grids


def _read_by_headings(grids: Sequence[PaymentGrid], unit: str | None) -> TableInterpretation | None:
    """Parse a bank statement's payments, using its column headings to find the amounts.

    Return None if the headings allow no interpretation or several, or if there are no payments.

    unit: the currency, if the file names none.
    """
    scored = (
        (_score_layout(grid, layout), _read_by_layout(grid, layout, unit))
        for grid in grids
        for layout in list_layouts(grid)
        if has_clear_headings(grid, layout)
    )
    readings = _list_distinct(scored)
    return readings[0] if len(readings) == 1 and readings[0].payments else None


def _has_same_payments(first: TableInterpretation, second: TableInterpretation) -> bool:
    return [payment[:3] for payment in first.payments] == [payment[:3] for payment in second.payments]


def _build_statement(reading: TableInterpretation, layout_key: str, choices: list[TableInterpretation]) -> Statement:
    return Statement(
        reading.payments,
        reading.pending,
        balance=reading.balance,
        missing=reading.missing,
        layout_key=layout_key,
        choices=choices,
        notices=reading.notices,
    )


def _get_layout_key(grid: PaymentGrid) -> str:
    """Return a key that is equal for all statements from one bank, under which the user's choice of layout is saved.

    It consists of the table's headings, or else of the number and types of its columns.
    """
    if grid.header:
        return "|".join(map(normalize_words, grid.header))
    return f"{max(len(row) for _, row in grid.rows)}:{grid.day_columns}:{list(grid.figures)}"


def _list_distinct(scored: Iterable[tuple[float, TableInterpretation]]) -> list[TableInterpretation]:
    """Sort the possible interpretations of a bank statement, the most likely first, and drop duplicates.

    Two interpretations are duplicates if they yield the same payments.

    scored: each interpretation with its score, which is higher if it is more likely.
    """
    distinct: dict[tuple[object, ...], TableInterpretation] = {}
    for _, reading in sorted(scored, key=lambda pair: -pair[0]):
        distinct.setdefault(tuple(payment[:3] for payment in reading.payments), reading)
    return list(distinct.values())


def _list_proven(
    proofs: Sequence[tuple[PaymentGrid, ConfirmedLayout]], unit: str | None
) -> Iterator[tuple[float, TableInterpretation]]:
    errors = list[Malformed]()
    count = 0
    for grid, proof in proofs:
        try:
            yield _score_layout(grid, proof.layout), _read_by_proof(grid, proof, unit)
            count += 1
        except Malformed as error:  # For example, `27,550` yen cannot mean 27.55.
            errors.append(error)
    if errors and not count:
        raise errors[0]


def _read_by_proof(grid: PaymentGrid, proof: ConfirmedLayout, unit: str | None) -> TableInterpretation:
    payments = list(_list_payments(grid, proof.layout, proof.rows, proof.values, unit))
    day = max(grid.days[row] for row in proof.rows)
    closing = to_smallest_unit(Fraction(proof.closing, PARTS_PER_UNIT), payments[0].unit, 0)
    # If only the balances show that some rows are not payments, the next file has to prove it again.
    layout_text = _format_layout(grid, proof.layout) + _PROVEN_SUFFIX * (
        _list_payment_rows(grid, proof.layout) != list(proof.rows)
    )
    notices = _collect_notices(grid, proof.layout, proof.rows, payments, unit, proof.accounts)
    pending = proof.pending + count_undated_pending(grid, proof.layout)
    return TableInterpretation(
        layout_text, payments, pending, Balance(day.isoformat(), payments[0].unit, closing), notices=notices
    )


def _format_layout(grid: PaymentGrid, layout: AmountLayout) -> str:
    """Return the fields of `layout`, the date order and the decimal separator of a table, joined by spaces.

    This is the `layout_text` with which the bank's next file can be read in the same way.
    """
    return " ".join(str(value) for value in (*layout, grid.month_first, grid.point))


def _list_guesses(grids: Sequence[PaymentGrid], unit: str | None) -> Iterator[tuple[float, TableInterpretation]]:
    scored = ((_score_layout(grid, layout), grid, layout) for grid in grids for layout in _list_possible_layouts(grid))
    errors = list[Malformed]()
    count = 0
    for score, grid, layout in sorted(scored, key=lambda item: -item[0])[:40]:
        if score > 0:
            try:
                yield score, _read_by_layout(grid, layout, unit)
                count += 1
            except Malformed as error:  # The currency has no such amounts, so this is the wrong column.
                errors.append(error)
    if errors and not count:
        raise errors[0]


def _list_possible_layouts(grid: PaymentGrid) -> Iterator[AmountLayout]:
    fees = [None, *(column for column in grid.figures if grid.has_heading(column, "fee"))]
    are_whole = all(not value % PARTS_PER_UNIT for values in grid.figures.values() for value in values)
    amount_cells = (row[column] for _, row in grid.rows for column in grid.figures if column < len(row))
    has_no_cents = are_whole and not any(map(_CENTS.search, amount_cells))
    for layout in list_layouts(grid):
        for fee in fees:
            if fee is None or fee not in (layout.amount, layout.outgoing):
                yield layout._replace(fee=fee)
                if has_no_cents:
                    yield layout._replace(fee=fee, is_in_cents=True)


def _score_layout(grid: PaymentGrid, layout: AmountLayout) -> float:
    """Score a guess (`layout`) at which columns of a bank statement hold the amounts. Higher is more plausible.

    Matching headings and balances raise the score, and amounts of 0 lower it. It is used if no balances confirm a
    layout. Only layouts with a score above 0 are offered to the user.
    """
    if grid.has_heading(layout.amount, "after") or grid.has_heading(layout.outgoing, "after"):
        return 0
    values = compute_amounts(grid, layout)
    score = 6 - 10 * values.count(0) / len(values) + 8 * measure_balance_fit(grid, layout)
    if layout.outgoing is not None:
        if contradicts_headings(grid, layout):
            return 0
        score += 6 + 4 * (grid.has_heading(layout.amount, "in") + grid.has_heading(layout.outgoing, "out"))
        score += 3 * ((min(grid.figures[layout.outgoing]) < 0) - (min(grid.figures[layout.amount]) < 0))
    elif layout.sign is not None:
        score += {True: 8, None: -2, False: -5}[is_incoming_word(grid.signs[layout.sign], layout.plus)]
    else:
        fits_card = grid.is_card and sum(value > 0 for value in values) * 2 <= len(values)
        score += 4 * (min(values) < 0 < max(values)) - 3 * layout.is_inverted + 4 * (layout.is_inverted and fits_card)
        if grid.has_heading(layout.amount, "out") != grid.has_heading(layout.amount, "in"):
            score += -8 if contradicts_headings(grid, layout) else 8
    ordered = sum(day <= next_day for day, next_day in pairwise(grid.days))
    score += abs(2 * ordered - len(grid.days) + 1) / len(grid.days)
    return (
        score
        + 6 * grid.has_heading(layout.amount, "amount")
        + 0.5 * (layout.fee is not None)
        - 2 * layout.is_in_cents
        - 0.3 * grid.month_first
    )


def _read_by_layout(grid: PaymentGrid, layout: AmountLayout, unit: str | None) -> TableInterpretation:
    values = compute_amounts(grid, layout)
    rows = _list_payment_rows(grid, layout)
    payments = list(_list_payments(grid, layout, rows, [values[row] for row in rows], unit))
    pending = _list_pending(grid).count("pending") + count_undated_pending(grid, layout)
    ends = find_closing_balance(grid, layout, rows) if payments else None
    if ends is None and len({payment.unit for payment in payments}) == 1:
        ends = find_labelled_balance(grid, layout, rows)
    accounts = list_accounts_by_balances(grid, layout)
    notices = _collect_notices(grid, layout, rows, payments, unit, accounts)
    if not accounts:
        gaps = list_gaps(grid, layout, rows)[:_MAX_GAPS]
        notices = notices._replace(gaps=quote_rows(grid.rows[row] for row in gaps))
    if ends is None:
        return TableInterpretation(_format_layout(grid, layout), payments, pending, notices=notices)
    closing, missing = (to_smallest_unit(Fraction(value, PARTS_PER_UNIT), payments[0].unit, 0) for value in ends)
    balance = Balance(max(payment.day for payment in payments), payments[0].unit, closing)
    return TableInterpretation(_format_layout(grid, layout), payments, pending, balance, missing, notices)


def _list_payment_rows(grid: PaymentGrid, layout: AmountLayout) -> list[int]:
    """Return the indexes of a bank statement's rows that are booked payments, and not balances, totals or zero."""
    marks = _list_pending(grid)
    values = compute_amounts(grid, layout)
    return [
        row for row, value in enumerate(values) if value and marks[row] is None and not _is_total_row(grid, row, values)
    ]


def _is_total_row(grid: PaymentGrid, index: int, values: Sequence[int]) -> bool:
    """Return whether a row is a total or a balance, and not a payment, judging by its words.

    If the word could be a name, the row must also have fewer cells than others, or be the sum of all others.

    index: the row's index.
    values: the amounts of all rows.
    """
    cells = [normalize_words(cell) for cell in grid.rows[index][1]]
    words = NON_PAYMENT_WORDS.intersection(cells)
    if not words or words - AMBIGUOUS_TOTAL_WORDS:
        return bool(words) or any(map(is_balance, cells))
    filled_counts = sorted(sum(map(bool, row)) for _, row in grid.rows)
    return sum(map(bool, grid.rows[index][1])) < filled_counts[len(filled_counts) // 2] or values[index] * 2 == sum(
        values
    )


def _list_pending(grid: PaymentGrid) -> list[Mark]:
    """Return, for each row, whether the bank has yet to book its payment. None if it is booked.

    A row is pending if it is marked as such, or if its cell for the booking date is empty.
    """
    booking_columns = [
        column
        for column in grid.day_columns
        if column < len(grid.header) and normalize_words(grid.header[column]) in BOOKING_DATE_HEADINGS
    ]

    return [
        "pending" if any(column >= len(row) or not row[column] for column in booking_columns) else mark
        for (_, row), mark in zip(grid.rows, list_pending_marks(grid, grid.rows), strict=True)
    ]


def _list_payments(
    grid: PaymentGrid, layout: AmountLayout, rows: Sequence[int], values: Sequence[int], unit: str | None
) -> Iterator[Payment]:
    names = _list_names(grid, rows, values)
    currency_columns = _list_currency_columns(grid)
    for index, value in zip(rows, values, strict=True):
        line, row = grid.rows[index]
        currency = (
            _find_own_currency(grid, row, layout)
            or _find_row_currency(grid, row, currency_columns)
            or _find_currency_by_sign(grid, row, unit)
        )
        if currency is None:
            raise_file_error(line, "bank.unit", "the currency is missing. Add it, such as EUR.")
        amount = to_smallest_unit(Fraction(value, PARTS_PER_UNIT), currency, line)
        yield Payment(grid.days[index].isoformat(), currency, amount, *names[index])


def _list_names(
    grid: PaymentGrid, rows: Sequence[int], values: Sequence[int]
) -> dict[int, tuple[str, str, tuple[str, str] | None]]:
    """Map each index in `rows` to the `who`, `text` and `misread_as` of its payment. A status is never the payer."""
    statuses = {column for column, heading in enumerate(grid.header) if is_status_heading(heading)}

    def hide_statuses(row: Sequence[str]) -> list[str]:
        return ["" if column in statuses else cell for column, cell in enumerate(row)]

    # Entries store hashes of what all columns give, so that has to stay as it is.
    with_statuses = dict(_read_names(grid, rows, values))
    misread = {
        index
        for index, (who, _) in with_statuses.items()
        if who
        and any(cell.split() == who.split() for column, cell in enumerate(grid.rows[index][1]) if column in statuses)
    }
    corrected = with_statuses
    if misread:
        hidden = [(line, hide_statuses(row)) for line, row in grid.rows]
        corrected = dict(_read_names(replace(grid, header=hide_statuses(grid.header), rows=hidden), rows, values))
    return {
        index: (*corrected[index], names) if index in misread and corrected[index] != names else (*names, None)
        for index, names in with_statuses.items()
    }


def _read_names(grid: PaymentGrid, rows: Sequence[int], values: Sequence[int]) -> Iterator[tuple[int, tuple[str, str]]]:
    """Yield each index in `rows` with the counterparty and the purpose of its payment."""
    name_columns, purpose_columns, text_columns = _find_text_columns(grid)
    for index, value in zip(rows, values, strict=True):
        _, row = grid.rows[index]
        names = [row[column] for column in name_columns[value > 0] if column < len(row) and row[column]]
        name = next((cell for cell in names if not _ACCOUNT_NUMBER.fullmatch(cell)), next(iter(names), ""))
        texts = (
            row[column]
            for column in (purpose_columns if name else [*purpose_columns, *text_columns])
            if column < len(row)
        )
        text = next((cell for cell in texts if cell and cell != name), "")
        name = collapse_spaces(name)
        text = collapse_spaces(text)
        yield index, (name or text, text if name else "")


def _list_currency_columns(grid: PaymentGrid) -> list[int]:
    """Return the columns where every row names its currency, those with a known heading first."""
    columns = list[int]()
    for column in range(min(len(row) for _, row in grid.rows)):
        cells = (row[column].upper() for _, row in grid.rows)
        if all(is_money(cell) and find_currency(cell) for cell in cells):
            columns.append(column)
    return sorted(columns, key=lambda column: not grid.has_heading(column, "money"))


def _find_own_currency(grid: PaymentGrid, row: Sequence[str], layout: AmountLayout) -> str | None:
    """Return the currency in the amount's own cell or heading. Other columns can hold prices paid abroad."""
    columns = [column for column in (layout.amount, layout.outgoing) if column is not None]
    texts = [cells[column] for cells in (row, grid.header) for column in columns if column < len(cells)]
    if any(cell in _OTHER_POUNDS and grid.has_heading(column, "money") for column, cell in enumerate(row)):
        texts = [text.replace("£", "") for text in texts]  # The sign does not say which pound is meant.
    return next(filter(None, map(find_currency, texts)), None)


def _find_row_currency(grid: PaymentGrid, row: Sequence[str], currency_columns: Sequence[int]) -> str | None:
    if currency_columns:
        return find_currency(row[currency_columns[0]].upper())
    cells = [row[column] for column in grid.figures if column < len(row)]
    headings = [grid.header[column] for column in grid.figures if column < len(grid.header)]
    surrounding = [words.upper() for words, _ in grid.surrounding_amounts]
    return next((code for text in (*cells, *headings, *surrounding) if (code := find_currency(text))), None)


def _find_currency_by_sign(grid: PaymentGrid, row: Sequence[str], default_currency: str | None) -> str | None:
    """Return the currency of a row, judging by symbols such as £ in its amounts or in the headings.

    This is `default_currency` unless a symbol contradicts it, and otherwise the first currency with that symbol. Return
    None for `kr`, which several countries use, and for dollars if there is no default.
    """
    cells = [*(row[column] for column in grid.figures if column < len(row)), *grid.header]
    signs = {sign.casefold() for cell in cells for sign in _CURRENCY_SIGN.findall(cell)} & _CURRENCIES_BY_SIGN.keys()
    candidates = [_CURRENCIES_BY_SIGN[sign].split() for sign in sorted(signs)]
    if all(default_currency in codes for codes in candidates):
        return default_currency
    return None if "kr" in signs or (default_currency is None and len(candidates[0]) > 1) else candidates[0][0]


def _collect_notices(
    grid: PaymentGrid,
    layout: AmountLayout,
    rows: Sequence[int],
    payments: Sequence[Payment],
    unit: str | None,
    proven_accounts: Sequence[str],
) -> Notices:
    """Return what one reading of a table leaves out or guesses.

    rows: the index of each payment's row.
    proven_accounts: the accounts or currencies that have balances of their own.
    """
    currency_columns = _list_currency_columns(grid)
    sources = list[tuple[str, str]]()
    for index, payment in zip(rows, payments, strict=True):
        column = _find_currency_source(grid, grid.rows[index][1], layout, currency_columns, unit)
        if column is not None:
            sources.append((payment.unit, _get_heading(grid, column) or str(column + 1)))
    accounts = list_own_accounts(grid, proven_accounts)
    without_amount = list_rows_without_amount(grid, layout, list(map(bool, _list_pending(grid))))
    return Notices(accounts, list_undated_rows(grid, layout, rows), tuple(dict.fromkeys(sources)), without_amount)


def _get_heading(grid: PaymentGrid, column: int) -> str:
    return grid.header[column] if column < len(grid.header) else ""


def _find_currency_source(
    grid: PaymentGrid, row: Sequence[str], layout: AmountLayout, currency_columns: Sequence[int], unit: str | None
) -> int | None:
    """Return the other column from which a row's amount takes its currency, if any.

    A column of currencies belongs to the amount if it is headed `Currency`, or has no heading.
    """
    if _find_own_currency(grid, row, layout):
        return None
    if currency_columns:
        first = currency_columns[0]
        return first if _get_heading(grid, first) and not grid.has_heading(first, "money") else None
    cells = [(column, texts[column]) for texts in (row, grid.header) for column in grid.figures if column < len(texts)]
    if _find_row_currency(grid, row, ()):
        return next((column for column, cell in cells if find_currency(cell)), None)
    if _find_currency_by_sign(grid, row, unit) == unit:
        return None
    signed = [column for column, cell in (*cells, *enumerate(grid.header)) if _CURRENCY_SIGN.search(cell)]
    return None if layout.amount in signed or layout.outgoing in signed else next(iter(signed), None)


def _has_few_letters(cells: Sequence[str]) -> bool:
    return sum(sum(map(str.isalpha, cell)) for cell in cells) < _MIN_LETTERS * sum(map(bool, cells))


def _list_direction_columns(grid: PaymentGrid) -> set[int]:
    """Return those of `grid.signs` that hold no names or purposes. A column with only two payers looks the same."""
    named = {index for index in range(len(grid.header)) if any(grid.has_heading(index, kind) for kind in _NAME_KINDS)}
    described = {
        index for index in range(len(grid.header)) if grid.has_heading(index, "text") or grid.has_heading(index, "more")
    }
    columns = set[int]()
    for index, words in grid.signs.items():
        known = [word in INCOMING_WORDS or word in OUTGOING_WORDS for word in set(words)]
        if index in named:
            is_direction = all(known)
        elif index in described:
            is_direction = any(known)
        else:
            is_direction = any(known) or bool(named or described) or _has_few_letters(words)
        if is_direction:
            columns.add(index)
    return columns


def _find_text_columns(grid: PaymentGrid) -> tuple[tuple[list[int], list[int]], list[int], list[int]]:
    """Return the indexes of the columns of a bank's table that may have the counterparty and the purpose of a payment.

    The result is `((counterparty if outgoing, counterparty if incoming), purpose, all columns with text)`, each a list
    with the most likely column first. Headings decide first, then how varied the cells are and the number of letters.
    """
    directions = _list_direction_columns(grid)

    def find_columns(*kinds: str) -> list[int]:
        return [
            index
            for kind in kinds
            for index in range(len(grid.header))
            if grid.has_heading(index, kind) and index not in directions
        ]

    others = [
        index
        for index in range(max(len(row) for _, row in grid.rows))
        if index not in grid.figures and index not in directions and index not in grid.day_columns
    ]
    cells = {index: [row[index] for _, row in grid.rows if index < len(row)] for index in others}
    # A column with the same text in most rows, such as `transfer`, is neither the counterparty nor the purpose.
    ranked = sorted(
        others,
        key=lambda index: (
            len(set(cells[index])) * 2 <= len(cells[index]),
            _has_few_letters(cells[index]),
            -len(set(cells[index])),
            -sum(sum(map(str.isalpha, cell)) for cell in cells[index]),
        ),
    )
    # A name that is the same in each row is that of the account's owner.
    names = [
        index
        for index in find_columns("called")
        if len(set(cells.get(index, ()))) > 1 or not find_columns("who", "payer", "payee")
    ]
    # A description that is the same in each row describes the account and not the payment.
    texts = [
        index
        for index in find_columns("text", "more")
        if len(cells.get(index, ())) < _MIN_ROWS or len(set(cells[index])) > 1
    ]
    texts.sort(key=lambda index: index not in cells or _has_few_letters(cells[index]))  # A reference may be a number.
    # Some banks only have a column for the payer, and give it that name no matter who paid.
    payer = find_columns("payer")
    payee = find_columns("payee")
    others = sorted(
        find_columns("who"), key=lambda index: _NAME_HEADINGS.isdisjoint(normalize_words(grid.header[index]).split())
    )
    return (([*others, *(payee or payer), *names], [*others, *(payer or payee), *names]), texts or ranked, ranked)
